package split

// LeastCrossing is the number of messages per second from which the status lists a crossing. A rarer one would come and go.
const LeastCrossing = 0.1

// ConversionCaveat follows the gain of a split that converts queues.
const ConversionCaveat = "The gain leaves out the conversion to quorum queues, whose replicas can cost more than the split adds."

// Load estimates from a sample of the source's traffic whether the split adds capacity. It does not enter the hash of a plan.
type Load struct {
	// Unknown is why there is no Forecast.
	Unknown  string    `json:"unknown,omitempty"`
	Forecast *Forecast `json:"forecast,omitempty"`
}

// Forecast is the sampled traffic on the clusters of a plan. Rates are per second, and shares are fractions of 1.
type Forecast struct {
	SampleSeconds float64 `json:"sampleSeconds"`
	// Rate counts a message once for each queue that it reaches.
	Rate float64 `json:"rate"`
	// Gain is how many times the source's traffic the clusters can carry, if each is as large as the source.
	Gain float64 `json:"estimatedGain"`
	// LowestGain is the gain if all unknown publishers use the least suitable target. Without any, it equals Gain.
	LowestGain float64 `json:"lowestGain"`
	// Crossing is the share of messages whose queue is on another cluster than their publisher.
	Crossing float64 `json:"crossingShare"`
	// Inferred is the share of messages whose publisher is estimated, and Unattributed that of those whose publisher is unknown.
	Inferred     float64       `json:"inferredShare"`
	Unattributed float64       `json:"unattributedShare"`
	Clusters     []ClusterLoad `json:"clusters"`
	// Gaps are sentences on what the sample has missed.
	Gaps []string `json:"gaps,omitempty"`
}

// ClusterLoad is the work of one cluster, as a share of the source's work today.
type ClusterLoad struct {
	Name string `json:"name"`
	// Today is the work for its queues. After includes the work for messages that cross.
	Today float64 `json:"shareToday"`
	After float64 `json:"shareAfter"`
	// Sends is the rate from its publishers to each cluster, in the order of Forecast.Clusters.
	Sends []float64 `json:"sends"`
}

// Sending is what an application published during the sample, per second.
type Sending struct {
	Messages float64 `json:"messages"`
	// Bytes includes frames and acknowledgements. It is nil if the broker did not report it.
	Bytes *float64 `json:"bytes,omitempty"`
	// Estimated: its queues were inferred from rates.
	Estimated bool `json:"estimated,omitempty"`
}

// ServiceName is the name of a class's Service.
func ServiceName(split, class string) string { return split + "-" + class }
