package expiry

import (
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// history is what is known of the use of a queue.
type history struct {
	stage stage
	// since is when the stage began, or the queue was last seen in use. read is the time of this reading.
	since, read time.Time
	// consumed: it has been seen consumed or polled. delays: it has not, and dead-letters its messages after a TTL.
	consumed, delays bool
	// away: this reading is the first, or shows a consumer or a poll on another cluster than its home.
	away bool
	// onlyDeclared: it has outlived a test since it was last consumed or polled.
	onlyDeclared bool
	// delivered and asked count the deliveries and the polls at home, and polled the polls of the other copies.
	delivered, asked, polled int64
	// renewed is when Warren last kept each copy alive, by cluster key.
	renewed map[string]time.Time
	trials  map[string]trial
	// unchecked are the copies that may lapse before their next reading, by cluster key.
	unchecked map[string]bool
}

// lease is a queue with x-expires in this reading.
type lease struct {
	*history
	snap   *snapshot.Snapshot
	queue  *snapshot.Queue
	health map[string]link.Health
	// length is its x-expires.
	length time.Duration
	// used: this reading shows a consumer or a poller.
	used bool
	// doubtful are the copies that may have lapsed since their last reading, by cluster key.
	doubtful map[string]bool
}

// observe continues the history of a queue with this reading.
func (l *lease) observe(previous *history, out *effects.List) {
	l.history = &history{stage: previous.stage, since: previous.since, read: l.snap.Now,
		renewed: map[string]time.Time{}, trials: map[string]trial{}}
	for _, s := range l.queue.VHost.Sites {
		l.renewed[s.Key] = l.lastRenewal(s, previous)
	}

	l.observeUse(previous)
	l.consumed = previous.consumed || l.used
	l.delays = !l.consumed && (split.Delays(l.queue.AnyCopy()) || l.queue.DelaysEverywhere())

	l.observeLapses(previous)
	l.observeTrials(previous)
	l.reportExpiredCopies(out)

	// The queue is named from the first test that it survives until it is used or expires.
	if !l.used && !l.dormant() {
		l.onlyDeclared = previous.onlyDeclared || l.survived()
	}
	if l.onlyDeclared {
		out.Warn("queue %s has no consumer, and only declarations keep it alive. Let all its publishers declare it: its copies expire in "+
			"turn, so a publisher that does not can lose messages", l.queue)
	}
}

// observeUse looks for consumers, and for counters that have grown.
func (l *lease) observeUse(previous *history) {
	q := l.queue
	if home := q.AtHome(); home != nil {
		l.delivered = snapshot.OrZero(home.Delivered)
		l.asked = snapshot.OrZero(home.Polled)
	}

	consumedAway := false
	for _, s := range q.VHost.Sites {
		if s != q.Home && q.On(s) != nil {
			l.polled += snapshot.OrZero(q.On(s).Polled)
			consumedAway = consumedAway || s.Consumed(q.Name)
		}
	}

	// The deliveries of a home with an outbox may be those to the outbox.
	delivers := l.delivered > previous.delivered && q.Home.Outbox(q.Name) == nil
	usedAtHome := q.Home.Consumed(q.Name) || l.asked > previous.asked || delivers
	usedAway := consumedAway || l.polled > previous.polled

	l.used = usedAtHome || usedAway
	l.away = usedAway || previous.read.IsZero()
}

// recordedOn reports whether a site had a copy at its last reading.
func (l *lease) recordedOn(s *snapshot.Site) bool {
	entry := l.snap.Record.VHosts[l.queue.VHost.Name][record.QueueID(l.queue.Name)]
	return entry != nil && entry.Copies[s.Key].Shape != ""
}
