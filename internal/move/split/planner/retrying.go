package planner

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/retries"
)

func init() {
	const cause = "A message that crosses clusters arrives from the exchange warren-…-in, and some frameworks, such as Celery, retry a " +
		"message by publishing it to the exchange that it came from. "

	meanings[split.RetriesDenied] = meaning{"consumers", split.Blocks, cause + "These users may not write to it, so they would lose such messages, " +
		"and Warren cannot permit it safely. Apply the named fix. A user that may write to it can reach that queue with any routing key. " +
		"If its applications never retry in that way, add retries:USER to spec.acceptedDifferences instead."}
	meanings[split.RetriesUnchecked] = meaning{"consumers", split.Notes, cause + "Warren cannot read or evaluate the permissions of these users. " +
		"If they retry in that way, check that they may write to it."}
	meanings[split.RetriesPermitted] = meaning{"consumers", split.Notes, cause + "So that retries keep working, Warren permits these users to " +
		"write to that exchange, for the queues to which they can already publish. It does so on all clusters, including the source, and " +
		"also for users that are not connected. If another tool resets their permissions, make the named change there. To leave a user " +
		"unchanged, add retries:USER to spec.acceptedDifferences."}
}

// judgeRetries reports each user once for each queue whose shovelled messages it could not retry.
func (v *vhost) judgeRetries(uses []*split.Use) {
	if v.in.Source.Access == nil {
		return
	}

	type consumer struct{ user, queue string }
	reported := map[consumer]bool{}
	needOf := v.retryNeeds()
	polled := PolledQueues(&v.has)

	for _, u := range uses {
		if slices.Contains(v.in.Options.AcceptedDifferences, retries.Waiver(u.User)) {
			continue
		}
		for _, name := range append(split.QueueNames(u.Consumes), mayPoll(u, polled)...) {
			at, exists := v.at[name]
			if key := (consumer{u.User, name}); exists && !reported[key] {
				reported[key] = true
				v.judgeRetry(u, v.queues[at], needOf(u.User, name))
			}
		}
	}
}

// mayPoll returns those of the polled queues of a vhost that the connection may be polling.
func mayPoll(u *split.Use, polled []string) []string {
	if u.Polls == 0 || u.Detailed {
		return u.Polled
	}
	return polled
}

// retryNeeds returns a lookup that evaluates each user once.
func (v *vhost) retryNeeds() func(user, queue string) retries.Need {
	permissions := retries.In(&v.has, v.in.Owner)
	needs := map[string]map[string]retries.Need{}

	return func(user, queue string) retries.Need {
		if needs[user] == nil {
			access, listed := permissions.Of(v.in.Source.Access[user])
			if !listed { // another backend authorises it
				return retries.Unknown
			}
			needs[user] = access.Needs
		}
		return needs[user][queue]
	}
}

func (v *vhost) judgeRetry(u *split.Use, q *split.Queue, need retries.Need) {
	relayed := q.Relay != "" && q.Relay != split.LocalCopies
	shovelled := v.plan.Relays == nil && v.in.Options.Shovel && q.Fate != split.Stays
	if need == retries.Nothing || (!relayed && !shovelled) {
		return
	}

	// The inlet of a QueueMigration is deleted before the backlog is consumed, so no permission would help.
	fix := "split with relays, or set migration.strategy: Drain"
	if relayed {
		fix = "append " + retries.Alternative(q.VHost, q.Name) + " to its write permission"
	}
	example := fmt.Sprintf("%s on %s (%s)", u.Identity(), v.named(q.Name), fix)

	switch {
	case need == retries.Unknown:
		v.find(split.RetriesUnchecked, example)
	case need == retries.Grant && relayed:
		v.find(split.RetriesPermitted, example)
	case v.yetToBeApproved(q):
		v.find(split.RetriesDenied, example)
	}
}

// yetToBeApproved reports whether a queue is in no approved plan, and has not begun to move.
func (v *vhost) yetToBeApproved(q *split.Queue) bool {
	return v.awaitsApproval(q) && !v.in.Begun[q.Object()]
}
