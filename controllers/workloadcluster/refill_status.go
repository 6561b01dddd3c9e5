package workloadcluster

import (
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
)

// refilling describes the refill of the nodes that are ready. It is "" if there is none, or if a separate cluster has to be reported first.
func refilling(in state) string {
	pods := slices.DeleteFunc(gate.Refilling(in.Volumes), func(name string) bool {
		pod := in.pod(name)
		return pod == nil || !gate.Ready(pod) || desired.Apart(in.Object, name)
	})
	if len(pods) == 0 || len(in.Strays) > 0 {
		return ""
	}
	var lost string
	for _, record := range in.Volumes {
		if slices.Contains(pods, record.Name) && record.LostQueues != "" {
			lost += lostQueues(record) + "; "
		}
	}
	return strings.TrimSuffix(lost+"the nodes in these pods returned without their data, and no pod can be evicted until their members of quorum "+
		"queues and streams have caught up: "+gate.List(pods)+"; "+in.Refill, "; ")
}

// awaitingMember names the pods whose nodes have lost their data, while no node is ready that they could join.
func awaitingMember(in state) string {
	empty := gate.Refilling(in.Volumes)
	formsNewCluster := len(in.members()) == 0
	if len(empty) == 0 || readyPods(in.Pods) > 0 || formsNewCluster {
		return ""
	}
	return "; the nodes in these pods have lost their data, and start only when RabbitMQ runs on another node: " + gate.List(empty)
}
