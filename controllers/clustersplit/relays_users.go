package clustersplit

import (
	"context"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// narrowUsers limits link users that may read a whole vhost, as earlier releases created them, to their one queue. Their links keep
// running. It checks a split once after the operator starts, or until all its clusters respond.
func (r *Reconciler) narrowUsers(ctx context.Context, s *v1alpha1.ClusterSplit, all members) error {
	is := r.relays.Get(s.UID)
	if is.narrowed {
		return nil
	}
	ctx = writelog.WithReason(ctx, "the user of a link needs only its queue")
	queues, complete := map[string]string{}, true
	for _, m := range all {
		complete = complete && (m.seen.Unreadable == "" || m.seen.Gone)
		for _, v := range m.seen.VHosts {
			for name, shovel := range v.Shovels {
				if strings.HasPrefix(name, relay.Owner(s)) {
					queues[name] = shovel.Queue
				}
			}
		}
	}
	for _, m := range all {
		if m.seen.Unreadable == "" && len(queues) > 0 {
			if err := narrow(ctx, m, queues); err != nil {
				return err
			}
		}
	}
	is.narrowed = complete
	r.relays.Set(s.UID, is)
	return nil
}

// narrow checks the users of one cluster. queues are those of the links, by name.
func narrow(ctx context.Context, m *member, queues map[string]string) error {
	logins, err := m.Logins(ctx)
	for name, login := range logins {
		for _, may := range login.Permissions {
			if err == nil && queues[name] != "" && may.Read == ".*" {
				err = m.PermitReading(ctx, name, may.VHost, queues[name])
			}
		}
	}
	return err
}
