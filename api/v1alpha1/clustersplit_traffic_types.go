package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// SplitTrafficStatus reports what the operator has measured. Rates are in messages per second. A small change of a rate does not
// update the status.
type SplitTrafficStatus struct {
	// Forecast estimates from the source's traffic whether the plan adds capacity. It is unset until messages have been counted.
	// +optional
	Forecast *SplitForecast `json:"forecast,omitempty"`
	// Cutovers compares the traffic before and after the latest cutover of each class.
	// +listType=map
	// +listMapKey=class
	// +optional
	Cutovers []CutoverTraffic `json:"cutovers,omitempty"`
	// Crossings are the five heaviest flows from a publisher to the queues of another cluster.
	// +listType=atomic
	// +optional
	Crossings []SplitCrossing `json:"crossings,omitempty"`
	// CrossingsReadAt is when the crossings were measured.
	// +optional
	CrossingsReadAt *metav1.Time `json:"crossingsReadAt,omitempty"`
	// Unconsumed names up to ten moved queues that have a backlog and no consumer at their home.
	// +listType=atomic
	// +optional
	Unconsumed []string `json:"unconsumed,omitempty"`
}

// SplitForecast is the expected effect of a plan. It does not enter the plan's hash.
type SplitForecast struct {
	// ReadAt is when the traffic was measured.
	ReadAt metav1.Time `json:"readAt"`
	// Gain is how many times the source's traffic the clusters can carry, if each is as large as the source.
	Gain float64 `json:"gain"`
	// LowestGain is the gain if all publishers that could not be identified use the least suitable target.
	LowestGain float64 `json:"lowestGain"`
	// CrossingPercent is the share of messages whose queue will be on another cluster than their publisher.
	CrossingPercent int32 `json:"crossingPercent"`
	// Publishers are the ten busiest publishers for which the plan names a Service or a cluster.
	// +listType=atomic
	// +optional
	Publishers []SplitPublisher `json:"publishers,omitempty"`
}

// SplitPublisher names the address that a publisher should use.
type SplitPublisher struct {
	// Application is its connection name, user and address.
	Application string `json:"application"`
	// Use is the Service that it should connect to, or the cluster if its class has no Service.
	Use string `json:"use"`
}

// CutoverTraffic compares the steady traffic of a class before and after its cutover.
type CutoverTraffic struct {
	// Class is the name of the class.
	Class string `json:"class"`
	// Steady is the number of flows that were steady before the cutover.
	Steady int32 `json:"steady"`
	// Resumed is the number of them that have been seen again.
	Resumed int32 `json:"resumed"`
	// Flows lists up to ten of them: the missing ones, and then the heaviest.
	// +listType=atomic
	// +optional
	Flows []CutoverFlow `json:"flows,omitempty"`
	// Unknown is which traffic could not be compared, and why.
	// +optional
	Unknown string `json:"unknown,omitempty"`
}

// CutoverFlow is the messages that one user publishes, or that one queue receives or has acknowledged.
type CutoverFlow struct {
	// Name describes the flow.
	Name string `json:"name"`
	// State is Awaited, Resumed, or Released if the cutover no longer waits for the flow.
	State FlowState `json:"state"`
	// Before is the rate before the cutover.
	Before float64 `json:"before"`
	// After is the rate after the cutover. It is unset while it is unknown.
	// +optional
	After *float64 `json:"after,omitempty"`
}

// FlowState is whether a flow has resumed after a cutover.
type FlowState string

// The states of a flow.
const (
	FlowAwaited  FlowState = "Awaited"
	FlowResumed  FlowState = "Resumed"
	FlowReleased FlowState = "Released"
)

// SplitCrossing is the messages that one publisher sends through relays to one class. Both clusters queue each of them.
type SplitCrossing struct {
	// From is the cluster that the publisher is connected to.
	From string `json:"from"`
	// To is the home of the queues.
	To string `json:"to"`
	// Publisher is unset if the broker's counters do not identify it.
	// +optional
	Publisher string `json:"publisher,omitempty"`
	// Estimated is true if the publisher was inferred from equal rates.
	// +optional
	Estimated bool `json:"estimated,omitempty"`
	// Queues names the first three queues, and counts the others.
	Queues string `json:"queues"`
	// Rate counts a message once for each queue.
	Rate float64 `json:"rate"`
	// Remedy is the change that keeps these messages on one cluster.
	Remedy string `json:"remedy"`
}

// AcceptFailedLogins is the entry of AnnotationAcceptMissing that lets a cutover end although more logins fail than before.
const AcceptFailedLogins = "failed-logins"
