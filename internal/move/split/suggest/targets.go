package suggest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// usualNodes is the default size of a WorkloadCluster, and mostNodes its limit.
const (
	usualNodes = 3
	mostNodes  = 32
)

// Targets is what the clusters of all classes have in common.
type Targets struct {
	Capabilities broker.Capabilities
	Nodes        int
	// Upgraded: they run the newest release series, and classic queues become quorum queues.
	Upgraded bool
	// messageSize is the source's max_message_size.
	messageSize int64
}

func targetsOf(in Input, queues []*queue) Targets {
	if in.Upgrade {
		return Targets{Capabilities: split.Target{}.Suppose().Capabilities, Nodes: usualNodes, Upgraded: true}
	}

	source := in.Source
	return Targets{
		Capabilities: source.Capabilities, Nodes: nodesFor(queues, len(source.Nodes)),
		messageSize: cmp.Or(source.MessageSize, source.Capabilities.MaxMessageSize),
	}
}

// nodesFor returns enough nodes for every queue to keep its replicas. sourceNodes is 0 if they are unknown, as in an export.
func nodesFor(queues []*queue, sourceNodes int) int {
	available := min(cmp.Or(sourceNodes, mostNodes), mostNodes)
	nodes := min(available, usualNodes)
	for _, q := range queues {
		if sourceNodes > 0 || q.definition["ha-mode"] != "all" {
			nodes = max(nodes, split.Replicas(q.Queue, q.definition, available))
		}
	}

	if nodes%2 == 0 && nodes < available { // an odd number keeps a majority in a partition
		nodes++
	}
	return nodes
}

// comment states what the split changes besides the layout.
func (t Targets) comment() string {
	if t.Upgraded {
		return "# The targets run RabbitMQ " + broker.NewestLine + ", and classic queues become quorum queues. To only split, omit --upgrade."
	}
	return "# The targets run RabbitMQ " + t.Capabilities.Version.Line() + " like the source, and queues keep their type.\n" +
		"# They also keep their replicas, unless the plan names them in the note FewerReplicas."
}

const laterSteps = `
# To give one class quorum queues on RabbitMQ %[1]s after the split:
# 1. Apply a new cluster, with the resources and storage of the present one:
#      apiVersion: %[2]s
#      kind: WorkloadCluster
#      metadata: {name: %[3]s}
#      spec:
#        workloadClass: %[4]s
#        version: "%[1]s"
#        replicas: %[5]d
#        plugins: [%[6]s]
#        config:
#          - {key: %[7]s, value: "true"}
#          - {key: %[8]s, value: "true"}
#          - {key: max_message_size, value: "%[9]d"}
#          - {key: %[10]s, value: %[11]s}
# 2. Replace these fields of the class, apply this file, and approve the new plan:
#      queueType: Quorum # Classic only upgrades, but RabbitMQ 4 has no mirrors
#      target: {clusterRef: {name: %[3]s}}
# 3. To return the class to its previous cluster and queue type, add this before sourceRetention has passed:
#      rollBack: true
# To make all changes at once instead, run warren plan --suggest --upgrade.
`

// later explains with the first class how to upgrade and convert. It needs a new cluster, because RabbitMQ cannot be downgraded.
func (s Suggestion) later() string {
	if s.Targets.Upgraded {
		return ""
	}

	class := s.Classes[0].Name
	shipped, _ := s.pluginsOf(split.Target{}.Suppose().Capabilities)
	plugins := slices.Concat(split.RelayPlugins(), shipped)
	slices.Sort(plugins)

	return fmt.Sprintf(laterSteps, broker.NewestLine, v1alpha1.GroupVersion, class+"-next", plain(class), s.Targets.Nodes,
		strings.Join(slices.Compact(plugins), ", "), broker.RelaxedRedeclarationKey, broker.PermitKey("transient_nonexcl_queues"),
		s.Targets.messageSize, broker.KeyEventVHost, broker.PrivateEventVHost)
}
