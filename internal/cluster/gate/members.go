package gate

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Members names the pods whose nodes one with an empty disk has to join. There are none before a node has run, or if all have lost
// their data and none has returned: the nodes then have to form a new cluster.
func Members(records []v1alpha1.NodeVolume, volumes []Volume) (members []string) {
	formed := false
	for _, volume := range volumes {
		member, hasData := membership(records, volume)
		if member {
			members = append(members, volume.Pod)
			formed = formed || hasData || volume.Ready
		}
	}

	if !formed {
		return nil
	}
	return members
}

// membership relies on the claim if there is no record, as for a single node.
func membership(records []v1alpha1.NodeVolume, volume Volume) (member, hasData bool) {
	i := slices.IndexFunc(records, func(record v1alpha1.NodeVolume) bool { return record.Name == volume.Pod })
	if i >= 0 {
		return true, records[i].RefillingSince == nil
	}
	return volume.Used, volume.FoundEmptyAt == nil
}
