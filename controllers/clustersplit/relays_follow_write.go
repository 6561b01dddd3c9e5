package clustersplit

import (
	"context"
	"fmt"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/follow"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/retries"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

// writeFollowed keeps the order of each cluster's writes, and returns the last. They come after the record, but do not need it: a
// revocation does not wait for Kubernetes, and with an outdated record, a restarted operator adopts or names what was written.
func (w *relayWrites) writeFollowed(followed followingDecision, recorded *writes.Write) map[string]*writes.Write {
	w.Known(followed.unread)

	ended := map[string]*writes.Write{}
	for _, c := range followed.clusters {
		m := w.members.at(c.Key)
		ended[c.Key] = recorded

		// The relays get their turn whatever happens here, so these writes have half of the time, and a failure stops only them.
		add := func(reason string, send func(context.Context) error) *writes.Write {
			ended[c.Key] = w.add(reason, send).To("the users of " + c.Key).Within(w.writeFor / 2).After(ended[c.Key])
			return ended[c.Key]
		}

		for _, vhost := range followed.VHosts[c.Key] {
			add("the cluster has lost the vhost", func(ctx context.Context) error { return m.addVHosts(ctx, w.split, []string{vhost}) })
		}

		var added []*writes.Write
		decided := followed.Writes[c.Key]
		for i, needs := range follow.Prerequisites(decided) {
			write := add(decided[i].Why, func(ctx context.Context) error { return m.sendFollowed(ctx, w.split, decided[i], c.Logins) })
			for _, earlier := range needs {
				write.Needs(added[earlier])
			}
			added = append(added, write)
		}
	}
	return ended
}

// sendFollowed also outdates the shared readings of the user, because a write that has failed may have taken effect.
func (m *member) sendFollowed(ctx context.Context, s *v1alpha1.ClusterSplit, write follow.Write, logins map[string]broker.Login) error {
	err := writeFollowedObject(ctx, m.Client, write, logins[write.User])
	m.WroteUser(relay.Owner(s))
	m.WroteUser(write.User)
	return err
}

// writeFollowedObject executes one write. login is what the cluster has of its user.
func writeFollowedObject(ctx context.Context, api broker.Client, write follow.Write, login broker.Login) error {
	if write.Kind == follow.User {
		return withoutQuote(write.Key, sendUser(ctx, api, write, login))
	}
	if write.Value == follow.Absent {
		return broker.UnlessGone(deleteFollowed(ctx, api, write))
	}

	content := write.Value.Content()
	switch write.Kind {
	case follow.Policy:
		return api.PutPolicy(ctx, write.Value.Policy(write.Key))
	case follow.OperatorPolicy:
		return api.PutOperatorPolicy(ctx, write.Value.Policy(write.Key))
	case follow.Permission:
		return api.PutPermission(ctx, write.User, broker.Permission{VHost: write.VHost, Configure: content.Configure, Read: content.Read,
			Write: content.Write + keptGrants(login, write.VHost, content.Write)})
	case follow.TopicPermission:
		return putTopicPermission(ctx, api, write)
	default:
		return api.PutLimit(ctx, limitOf(write))
	}
}

func deleteFollowed(ctx context.Context, api broker.Client, write follow.Write) error {
	switch write.Kind {
	case follow.Policy:
		return api.DeletePolicy(ctx, write.VHost, write.Name)
	case follow.OperatorPolicy:
		return api.DeleteOperatorPolicy(ctx, write.VHost, write.Name)
	case follow.Permission:
		return api.DeletePermission(ctx, write.User, write.VHost)
	case follow.TopicPermission:
		return api.DeleteTopicPermission(ctx, write.User, write.VHost, write.Name)
	default:
		return api.DeleteLimit(ctx, limitOf(write))
	}
}

func limitOf(write follow.Write) broker.Limit {
	return broker.Limit{OfUser: write.Kind == follow.UserLimit, Of: write.User + write.VHost, Name: write.Name, Value: write.Value.Content().Limit}
}

func sendUser(ctx context.Context, api broker.Client, write follow.Write, login broker.Login) error {
	if err := broker.Unprotect(ctx, api, write.User, &login); err != nil {
		return err
	}
	if write.Value == follow.Absent {
		return broker.UnlessGone(api.DeleteUser(ctx, write.User))
	}

	content := write.Value.Content()
	return api.PutUserHash(ctx, broker.User{Name: write.User, Hash: content.Hash, Tags: content.Tags})
}

// withoutQuote drops the broker's own words, which may contain the password hash.
func withoutQuote(key follow.Key, err error) error {
	if err == nil {
		return nil
	}
	return &broker.Error{Kind: broker.KindOf(err), Op: fmt.Sprint("write ", key), Reason: "see the broker's log for the cause"}
}

// keptGrants returns the inlet grants that a new write permission certainly justifies. The next reconcile adds any other that is due.
func keptGrants(login broker.Login, vhost, write string) string {
	if write == "" { // it matches nothing, but as an alternative it would match everything
		return ""
	}

	for _, p := range login.Permissions {
		if p.VHost == vhost && (definitions.WithoutInletGrants(p.Write) == write || retries.ReachesEveryQueue(write)) {
			return strings.Join(definitions.InletGrants(p.Write), "")
		}
	}
	return ""
}

// putTopicPermission explains a rejection by RabbitMQ 4.3. Warren cannot declare the exchange, whose arguments it does not know.
func putTopicPermission(ctx context.Context, api broker.Client, write follow.Write) error {
	content := write.Value.Content()
	err := api.PutTopicPermission(ctx, write.User, broker.TopicPermission{VHost: write.VHost, Exchange: write.Name, Write: content.Write, Read: content.Read})
	if broker.IsNotFound(err) {
		return fmt.Errorf("%w: a target accepts a topic permission only if its exchange exists, so declare the exchange", err)
	}
	return err
}
