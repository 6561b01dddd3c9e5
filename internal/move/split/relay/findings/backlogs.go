package findings

import (
	"fmt"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/relay/traffic"
	"github.com/warren-mq/warren/internal/rabbitmq/symptoms"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const (
	// A queue without a consumer is reported after largeWait if it has a backlog by the rule of warren advise, and after growingWait if
	// it has grown at all. An autoscaler starts a consumer for a single message.
	largeWait   = time.Minute
	growingWait = 5 * time.Minute
)

// backlog is the state of a queue when it was first seen with messages and without a consumer.
type backlog struct {
	since               time.Time
	messages, delivered int64
}

func (r *Result) watchBacklogs(snap *snapshot.Snapshot, v *snapshot.VHost, previous map[snapshot.Place]backlog, polls *traffic.Result) {
	var overdue []*snapshot.Queue
	for _, q := range v.Queues {
		if !waitsAtHome(q) || polls.PolledAtHome(q) {
			continue
		}

		// A delivery shows a consumer that has come and gone between two readings.
		home := q.AtHome()
		place := q.Home.Place(q.Name)
		first, known := previous[place]
		if !known || first.delivered != snapshot.OrZero(home.Delivered) {
			first = backlog{since: snap.Now, messages: *home.Messages, delivered: snapshot.OrZero(home.Delivered)}
		}
		r.waiting[place] = first

		waited := snap.Age(first.since)
		large := symptoms.IsBacklog(float64(*home.Messages), float64(snapshot.OrZero(home.MessageBytes))) && waited >= largeWait
		growing := *home.Messages > first.messages && waited >= growingWait
		if large || growing {
			overdue = append(overdue, q)
		}
	}
	if len(overdue) == 0 {
		return
	}

	deadLetters := v.DeadLetters()
	consumedOn := map[*snapshot.Site]func(*topology.Reach) bool{}
	for _, q := range overdue {
		if consumedOn[q.Home] == nil {
			consumedOn[q.Home] = topology.Any(q.Home.Consumed)
		}
		if needsConsumer(q, deadLetters, consumedOn[q.Home]) {
			r.Unconsumed = append(r.Unconsumed, fmt.Sprintf("%s has a backlog and no consumer on %s: point its consumers and its autoscaler at %s",
				q, q.Home.Name, snap.AddressOf(q)))
		}
	}
}

// waitsAtHome reports whether a queue has left the source, and is known to have messages and no consumer.
func waitsAtHome(q *snapshot.Queue) bool {
	moved := q.Settled() && q.Home.Key != snapshot.Source && q.Reach != split.LocalCopies
	return moved && snapshot.HasMessages(q.AtHome()) && snapshot.IsZero(q.AtHome().Consumers)
}

// needsConsumer is false for a queue that is named or configured to hold failed or delayed messages.
func needsConsumer(q *snapshot.Queue, deadLetters snapshot.DeadLetters, consumed func(*topology.Reach) bool) bool {
	if _, expires := snapshot.Setting(q.AtHome(), "message-ttl"); expires || symptoms.NamedToHold(q.Name) {
		return false
	}

	// A work queue receives dead letters too, from its retry queue.
	receivers, passesOn := deadLetters.Reach[q.Name]
	collects := deadLetters.Receivers[q.Name] && !passesOn
	delays := consumed(receivers)
	return !collects && !delays
}
