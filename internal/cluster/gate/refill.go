package gate

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Volume is what a reconcile observes of the data of one node.
type Volume struct {
	Pod string
	// UID of the claim, or of the pod if it has no claim; "" if there is none.
	UID   string
	Ready bool
	// Emptied: the node has no data although its volume is the same, as after a reset or when a local disk was wiped.
	Emptied bool
	// FoundEmptyAt is when the pod's init container found no data; nil if it found some, or has not run.
	FoundEmptyAt *metav1.Time
	// Used: the claim records that RabbitMQ has run on it.
	Used bool
	// Inherited: the claim is older than the WorkloadCluster.
	Inherited bool
	// Refilled: the Job for the recorded refill has succeeded.
	Refilled bool
}

// NextVolumes returns the records of the volumes. A node is first recorded when it is ready. It needs a refill when its volume is another
// one than recorded, or was emptied. A single node has no other from which to refill.
func NextVolumes(before []v1alpha1.NodeVolume, volumes []Volume, now time.Time) (out []v1alpha1.NodeVolume) {
	if len(volumes) < 2 {
		return nil
	}
	for _, v := range volumes {
		i := slices.IndexFunc(before, func(r v1alpha1.NodeVolume) bool { return r.Name == v.Pod })
		switch {
		case i >= 0:
			out = append(out, nextRecord(before[i], v, now))
		case v.Emptied || (v.Ready && v.UID != ""):
			// A new node starts empty, which is no loss.
			first := v1alpha1.NodeVolume{Name: v.Pod, UID: v.UID, FoundEmptyAt: v.FoundEmptyAt}
			out = append(out, nextRecord(first, v, now))
		}
	}
	return out
}

// InheritedVolumes returns the first records of a cluster that is applied again on its volumes, and nil for a new cluster. All its nodes
// count as members, so one whose volume is missing or empty gets a refill.
func InheritedVolumes(volumes []Volume) (records []v1alpha1.NodeVolume) {
	hasRun := slices.ContainsFunc(volumes, func(v Volume) bool { return v.Inherited && v.Used })
	if !hasRun {
		return nil
	}

	for _, v := range volumes {
		// A pod that has outlived the status still repeats the report of its first start.
		records = append(records, v1alpha1.NodeVolume{Name: v.Pod, UID: v.UID, FoundEmptyAt: v.FoundEmptyAt})
	}
	return records
}

func nextRecord(previous v1alpha1.NodeVolume, v Volume, now time.Time) v1alpha1.NodeVolume {
	record := previous
	record.UID, record.RefillingSince = v.UID, nil

	// A pod repeats its report for as long as it exists, so only a report that the record lacks means a loss.
	newlyEmpty := v.FoundEmptyAt != nil && !v.FoundEmptyAt.Equal(previous.FoundEmptyAt)
	if newlyEmpty {
		record.FoundEmptyAt = v.FoundEmptyAt
	}

	refilling, replaced := previous.RefillingSince != nil, previous.UID != v.UID
	switch {
	case refilling && !replaced && !v.Refilled:
		record.RefillingSince = previous.RefillingSince
	case replaced || v.Emptied || newlyEmpty:
		record.RefillingSince = &metav1.Time{Time: now.Truncate(time.Second)}
		if !refilling {
			record.UnreplicatedQueues, record.LostQueues = "", record.UnreplicatedQueues
		}
	}
	return record
}

// Wiped reports whether the Raft members of a pod's node show that it has started without its data: a queue's member is empty, or it lacks
// the member of the stream coordinator that another node has. A node without a record is new, and RabbitMQ adds that member later.
// The count of a node that omits members proves nothing. Such a node has data from an earlier version, so it has not been wiped since.
func Wiped(records []v1alpha1.NodeVolume, members map[string]broker.RaftMembers, pod string) bool {
	own, most := members[pod], 0
	for _, other := range members {
		most = max(most, other.Internal)
	}
	lacksCoordinator := own.Internal < most && !own.Incomplete
	recorded := slices.ContainsFunc(records, func(r v1alpha1.NodeVolume) bool { return r.Name == pod })
	return own.Empty > 0 || (lacksCoordinator && recorded)
}

// Refilling names the pods whose nodes need a refill.
func Refilling(records []v1alpha1.NodeVolume) (pods []string) {
	for _, record := range records {
		if record.RefillingSince != nil {
			pods = append(pods, record.Name)
		}
	}
	return pods
}

// waitsForRefill reports whether a decision would stop a node that serves while another has not caught up. A pod that is not ready may be
// replaced during its own refill, which may need the new template.
func (f Facts) waitsForRefill(d Decision) bool {
	own := d.Verb == Replace && slices.Contains(f.Refilling, d.Pod)
	return len(f.Refilling) > 0 && d.Serves && !own
}

func refillCause(pods []string) string {
	return "the queue members in " + List(pods) + " have not caught up after a loss of data"
}
