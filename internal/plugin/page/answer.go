package page

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/printable"
)

// splitAnswer writes what a person on call needs first: whether messages flow, whether a cluster is overloaded, and what to do.
func splitAnswer(out io.Writer, s *v1alpha1.ClusterSplit, clusters []v1alpha1.WorkloadCluster) {
	load, overloaded := loadOf(clusters)
	next := nextStep(s)
	if overloaded != nil {
		next = "find the cause: " + Call("advise", overloaded.Namespace, overloaded.Name)
	}
	writeAnswer(out, flowOf(s)+" "+load, next)
}

// clusterAnswer writes the same for a cluster. Its status has no counts of messages, so the answer is about its service.
func clusterAnswer(out io.Writer, c v1alpha1.WorkloadCluster) {
	ready := condition(c.Status.Conditions, v1alpha1.ConditionReady)
	load, overloaded := loadOf([]v1alpha1.WorkloadCluster{c})

	next := "nothing; to check its queues and clients: " + Call("advise", c.Namespace, c.Name)
	switch {
	case overloaded != nil:
		next = "find the cause: " + Call("advise", c.Namespace, c.Name)
	case c.Spec.Paused:
		next = Call("resume", c.Namespace, c.Name)
	case ready.Status == metav1.ConditionFalse:
		next = "read the conditions below, and the logs: " + Call("logs", c.Namespace, c.Name)
	case ready.Status != metav1.ConditionTrue:
		next = Call("status --watch", c.Namespace, c.Name)
	case c.Status.PendingUpdate != "":
		next = "approve the rolling restart: " + Call("approve", c.Namespace, c.Name)
	}
	writeAnswer(out, serviceOf(c)+" "+load, next)
}

func writeAnswer(out io.Writer, answer, next string) {
	fmt.Fprintf(out, "%s\nNext: %s\n\n", printable.Line(strings.TrimSpace(answer)), printable.Line(next))
}

func serviceOf(c v1alpha1.WorkloadCluster) string {
	ready := condition(c.Status.Conditions, v1alpha1.ConditionReady)
	switch ready.Status {
	case metav1.ConditionTrue:
		return "All nodes serve clients."
	case metav1.ConditionFalse:
		return "The cluster is not ready: " + ready.Message + "."
	}
	return "The state of the cluster is not known yet."
}

func flowOf(s *v1alpha1.ClusterSplit) string {
	ready := condition(s.Status.Conditions, v1alpha1.ConditionReady)
	relays := condition(s.Status.Conditions, v1alpha1.ConditionRelaysHealthy)

	switch {
	case s.Status.ObservedGeneration != s.Generation:
		return "The status is not current."
	case relays.Reason == v1alpha1.ReasonRelaysDegraded:
		return "Some messages may not reach their consumers: " + relays.Message + "."
	case ready.Reason == v1alpha1.ReasonClientsMissing:
		return "Some applications have not returned after their move."
	case s.Status.Traffic != nil && len(s.Status.Traffic.Unconsumed) > 0:
		return "Messages reach their queues, but some wait for a consumer."
	case ready.Status == metav1.ConditionTrue || relays.Status == metav1.ConditionTrue:
		return "Messages flow."
	case s.Spec.ApprovedPlan == "":
		return "Nothing has moved yet."
	}
	return "The split is not ready, and reports no stuck messages."
}

// loadOf also returns the first overloaded cluster; nil for none. A status shows alarms and connection limits, but not the use of CPU.
func loadOf(clusters []v1alpha1.WorkloadCluster) (answer string, overloaded *v1alpha1.WorkloadCluster) {
	var unknown []string
	for i, c := range clusters {
		alarms := condition(c.Status.Conditions, v1alpha1.ConditionAlarmsClear)
		switch {
		case alarms.Reason == v1alpha1.ReasonAlarm:
			return "Cluster " + c.Name + " is overloaded: " + alarms.Message + ".", &clusters[i]
		case meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionConnectionsAvailable):
			return "Cluster " + c.Name + " is at its connection limit.", &clusters[i]
		case alarms.Status != metav1.ConditionTrue:
			unknown = append(unknown, c.Name)
		}
	}

	switch {
	case len(unknown) > 0:
		return "The load of " + strings.Join(slices.Compact(unknown), ", ") + " is unknown.", nil
	case len(clusters) == 0:
		return "", nil
	case len(clusters) == 1:
		return "Cluster " + clusters[0].Name + " has no alarm, and is below its connection limit.", nil
	}
	return "No WorkloadCluster has an alarm or is at its connection limit.", nil
}
