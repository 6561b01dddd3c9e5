package delays

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// quietAfter is how long a copy receives nothing before the status names the time of its last expiry, which each message would change.
const quietAfter = time.Minute

// unknownTTL stands for the TTLs that messages have of their own, which may be the longest.
const unknownTTL = time.Duration(math.MaxInt64)

func ttlOn(q *snapshot.Queue, s *snapshot.Site) time.Duration {
	return *cmp.Or(delayOn(q, s).TTL, new(unknownTTL))
}

// waiting is a copy whose messages are left to expire.
type waiting struct {
	queue       *snapshot.Queue
	ttl         time.Duration
	lastArrival time.Time
}

func (w waiting) end() time.Time { return w.lastArrival.Add(w.ttl) }

// Warnings say for how long each cluster is needed by the delay queues of other clusters.
func (r *Result) Warnings() (all []string) {
	for _, c := range r.snap.Clusters {
		copies := r.waitingOn(c)
		if len(copies) == 0 {
			continue
		}

		longest := slices.MaxFunc(copies, func(a, b waiting) int { return cmp.Compare(a.ttl, b.ttl) })
		all = append(all, fmt.Sprintf("%s is needed %s, because delayed messages expire there, such as those of queue %s: keep it "+
			"running, or consume from the queue to move them now", c.Name, r.howLong(copies, longest.ttl), longest.queue))
	}
	return all
}

func (r *Result) howLong(copies []waiting, longestTTL time.Duration) string {
	if longestTTL == unknownTTL {
		return "for as long as the TTL of each message, which RabbitMQ does not report"
	}

	last := slices.MaxFunc(copies, func(a, b waiting) int { return a.end().Compare(b.end()) })
	receives := r.snap.Age(last.lastArrival) < quietAfter
	if receives || last.end().Before(r.snap.Now) {
		return fmt.Sprintf("for %s after the last publish there", longestTTL)
	}
	return "until about " + last.end().UTC().Format(time.RFC3339)
}

// waitingOn includes the delay queues that every cluster has for good, once the classes have left a cluster.
func (r *Result) waitingOn(c *snapshot.Cluster) (all []waiting) {
	_, left := snapshot.Left(r.snap.Split, r.snap.Plan, c.Key)

	for _, v := range r.snap.VHosts {
		s := v.Site(c.Key)
		for _, q := range v.Queues {
			leftBehind := left && q.Reach == split.LocalCopies && s != q.Home
			expires := q.ExpiresOn(s) || (leftBehind && delayOn(q, s).DeadLetters)
			if expires && snapshot.HasMessages(q.On(s)) {
				all = append(all, waiting{queue: q, ttl: ttlOn(q, s), lastArrival: r.Memory.copies[s.Place(q.Name)].lastArrival})
			}
		}
	}
	return all
}
