package retirement

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// warnings has one entry for each retired cluster that still takes clients in a vhost without all its relays.
func warnings(snap *snapshot.Snapshot) (all []string) {
	for _, c := range snap.Clusters {
		var open []string
		for _, v := range snap.VHosts {
			if dropsMessages(v.Site(c.Key)) {
				open = append(open, v.Name)
			}
		}
		if len(open) > 0 {
			all = append(all, stillOpen(c.Name, open))
		}
	}
	return all
}

func stillOpen(cluster string, vhosts []string) string {
	where := fmt.Sprintf("vhost %q", vhosts[0])
	if len(vhosts) > 1 {
		where += fmt.Sprintf(" and %d more", len(vhosts)-1)
	}
	command := shell.Command("rabbitmqctl", "set_vhost_limits", "-p", vhosts[0], `{"max-connections": 0}`)
	return fmt.Sprintf("%s has retired but still takes clients in %s, where RabbitMQ confirms and drops messages for the "+
		"queues that have moved: point occasional publishers at a target, and delete the cluster or close the vhost with %s",
		cluster, where, command)
}

func dropsMessages(s *snapshot.Site) bool {
	if !s.Retired || !s.Readable() {
		return false
	}
	if s.Admission.Failure != "" || s.Admission.Refuses(s.Parent.Name) {
		return false
	}

	lacksRelay := func(q *snapshot.Queue) bool { return q.Relayed(s) && q.On(s) == nil }
	return !(site{Site: s}).hasRelays() || slices.ContainsFunc(s.Parent.Queues, lacksRelay)
}
