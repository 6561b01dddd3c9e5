package gate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// mostUnreplicated is how many queues the record of a volume names.
const mostUnreplicated = 20

// WithUnreplicated returns the record of a volume with the queues that only its node has. ready is that of the node's pod.
func WithUnreplicated(record v1alpha1.NodeVolume, node string, ready bool, queues []broker.Queue) v1alpha1.NodeVolume {
	names := unreplicatedOn(node, queues)
	switch {
	case record.RefillingSince == nil:
		record.UnreplicatedQueues = names
	case !ready && names != "":
		// The other nodes list the lost queues until the node returns, also those that were declared after the last check.
		record.LostQueues = names
	}
	return record
}

func unreplicatedOn(node string, queues []broker.Queue) string {
	var names []string
	for i := range queues {
		q := &queues[i]
		here := q.Node == node || slices.Contains(q.Members, node)
		if here && q.HasOneCopy() && !ofSplit(q) { // a split reports its own queues
			names = append(names, Name(q))
		}
	}
	slices.Sort(names)

	if more := len(names) - mostUnreplicated; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:mostUnreplicated], ", "), more)
	}
	return strings.Join(names, ", ")
}
