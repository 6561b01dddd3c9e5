package migration

import (
	"fmt"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
)

// A shovel that ended, or that gets nothing done, is started anew. Where that is in vain it is left as it is, which may still come to itself, and people are
// told.

// shared tells whether a queue has consumers besides the shovel, who may have what it does not get.
func (p *pass) shared(queue string) bool {
	old := p.source[queue]
	return old != nil && old.Consumers != nil && *old.Consumers > 1
}

// watch a shovel that is declared, and tell whether it is to be started anew now, with the reason.
func (p *pass) watch(queue string, s Shovel) (why string, again bool) {
	heard, listened := p.out.Heard[queue]
	sample := link.Sample{Shovel: s, Queue: p.source[queue], Patience: p.patience(link.StuckAfter), Blocked: p.alarmed() != ""}
	is := heard.health.Observe(sample, p.in.Now)
	switch again = is.Restart(p.in.Now); {
	case is.Restarts == 0:
		heard.told = false
	case is.Fault != "" && !again && !heard.told && !p.shared(queue):
		p.out.Forsaken, heard.told = append(p.out.Forsaken, v1alpha1.BlockedQueue{Name: queue, Why: is.Fault}), true
	}
	if heard.health = is; listened { // to a queue that is gone nobody listens
		p.out.Heard[queue] = heard
	}
	return is.Fault, again
}

// forsaken says that the shovel is left alone that fetches from a queue; "" when it is not.
func (p *pass) forsaken(queue string) string {
	heard := p.out.Heard[queue]
	if !heard.told || p.shared(queue) && heard.hoarded(hoard) {
		return ""
	}
	return fmt.Sprintf("the shovel of %s to recover: it was restarted %d times, and %s. Check the log of the target's nodes; the next restart is at %s",
		queue, heard.health.Restarts, heard.health.Cause, heard.health.NextRestart().UTC().Format(time.RFC3339))
}
