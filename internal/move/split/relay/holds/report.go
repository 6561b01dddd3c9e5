package holds

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func (s site) reportHold(hold record.Hold, out *effects.List) {
	lift := shell.Command("rabbitmqctl", "clear_vhost_limits", "-p", s.Parent.Name)
	out.Fail("%s refuses clients in vhost %q, because %s. If the operator is down, lift that with "+
		"%s, and set the vhost's max-queues again if it had one", s.Name, s.Parent.Name, s.cause(hold), lift)
}

func (s site) cause(hold record.Hold) string {
	switch hold.Stage {
	case record.Restoring:
		return "its lost queues and bindings are being restored"
	case record.Stopped:
		return "a node has lost its classic queues, which are restored once it has rejoined or left"
	}

	holdsMessages := func(q *broker.Queue) bool { return s.Parent.Queue(q.Name).Relayed(s.Site) && !link.Empty(q) }
	current := s.closed && s.snap.ReadAfter(s.Site, hold.Since) >= snapshot.StatisticsLag+s.SlowStatistics

	next := "its relays are empty, so you can delete its pod"
	if !current || slices.ContainsFunc(s.queuesOn(s.Doomed), holdsMessages) {
		next = "wait until its relays have forwarded their messages"
	}
	return "a node is about to lose its classic queues: " + next
}

func (s site) reportOverdue(out *effects.List) {
	out.Fail("%s takes clients in vhost %q again after %.0f minutes, although it is losing queues with a node's data, and RabbitMQ confirms "+
		"and drops the messages for a lost queue: stop the publishers there, and bring the node back", s.Name, s.Parent.Name, longestStage.Minutes())
}

func (s site) reportLoss(out *effects.List) {
	state := fmt.Sprintf("%s lacked the copies or bindings of %s, such as %s, after a node had stopped or the vhost was recreated. "+
		"Warren restores those that another cluster still has",
		s.Name, split.Counted(len(s.lost), "queues"), s.Parent.Describe(s.lost[0]))

	if s.closed {
		out.Notice("%s. Clients were held back, so only messages that the node still stored are lost", state)
		return
	}
	out.Notice("%s. RabbitMQ has confirmed and dropped any message that was published there for them meanwhile: publish those again. "+
		"The messages that a lost queue stored are gone too. If an application removed the queues or bindings, repeat the removal", state)
}
