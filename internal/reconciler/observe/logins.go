package observe

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Logins are a broker's users by name, and its vhosts. They are shared and must not be changed.
type Logins struct {
	Users  map[string]broker.Login
	VHosts []string
}

// loginSnapshot shares one bulk read among all WorkloadUsers of a broker.
type loginSnapshot struct {
	Cell[Logins]
	writes sync.Mutex
	// written is when a user was last written, during the last poll interval.
	written map[string]time.Time
}

// SharedLogins returns the users as of at most maxAge ago, and after the last write to the named one. It also returns when they were read.
func (b Broker) SharedLogins(ctx context.Context, user string, maxAge time.Duration) (Logins, time.Time, error) {
	s, shared := b.snapshots, &b.shared.logins
	notOlderThan := s.now().Add(-min(maxAge, s.poll))
	shared.writes.Lock()
	if written := shared.written[user]; written.After(notOlderThan) {
		notOlderThan = written
	}
	shared.writes.Unlock()
	return shared.Get(ctx, s, notOlderThan, anything[Logins], func(ctx context.Context) (out Logins, err error) {
		shared.writes.Lock()
		maps.DeleteFunc(shared.written, func(_ string, at time.Time) bool { return s.now().Sub(at) > s.poll })
		shared.writes.Unlock()
		if out.Users, err = b.Logins(ctx); err == nil {
			out.VHosts, err = b.VHosts(ctx)
		}
		return out, err
	})
}

// WroteUser records that a user was written, or may have been.
func (b Broker) WroteUser(user string) {
	shared := &b.shared.logins
	shared.writes.Lock()
	defer shared.writes.Unlock()
	if shared.written == nil {
		shared.written = map[string]time.Time{}
	}
	shared.written[user] = b.snapshots.now()
}
