package snapshot

import (
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The suffixes of fixtures, which are the exchanges and queues that Warren declares for its own purposes.
const (
	OutboxSuffix = "-out"
	HelperSuffix = "-helper"
	TapSuffix    = "-tap"
	ReplySuffix  = "-reply"
)

// Owner begins the names of all that a split creates for its relays. It does not depend on the UID, so a restored split finds them.
func Owner(s *v1alpha1.ClusterSplit) string {
	return "warren-" + record.Digest(6, s.Namespace, s.Name) + "-"
}

// Names gives the names of what a split creates in a vhost. Warren recognises its objects by them, so they must not change.
type Names struct{ Owner, VHost string }

// Owns reports whether an object belongs to this split.
func (n Names) Owns(name string) bool { return strings.HasPrefix(name, n.Owner) }

// OwnsPolicy reports whether a policy, whose name may be unknown, belongs to this split.
func (n Names) OwnsPolicy(name *string) bool { return name != nil && n.Owns(*name) }

// Policy names a policy after its content.
func (n Names) Policy(content ...string) string {
	return n.Owner + record.Digest(8, content...) + "-relay"
}

// Fixture names a fixture after what it serves.
func (n Names) Fixture(suffix string, serves ...string) string { return n.Policy(serves...) + suffix }

// IsFixture reports whether a name is that of a fixture with this suffix.
func (n Names) IsFixture(name, suffix string) bool {
	return n.Owns(name) && strings.HasSuffix(name, suffix)
}

// Outbox names the outbox of a queue.
func (n Names) Outbox(queue string) string { return n.Fixture(OutboxSuffix, "outbox", queue) }

// Helper names the helper of an exchange. It differs between clusters, so federation tells apart clusters that have the same name.
func (n Names) Helper(cluster string, e *broker.Exchange) string {
	return n.Fixture(HelperSuffix, cluster, e.Name, e.Type)
}

// HelperOfBuffer returns the helper for which federation has declared a queue or an exchange; "" for any other name.
func (n Names) HelperOfBuffer(name string) string {
	// The helper follows the last colon. The name of an exchange has a space and a letter after it.
	helper, _, _ := strings.Cut(name[strings.LastIndex(name, ":")+1:], " ")
	if !strings.HasPrefix(name, "federation: ") || !n.IsFixture(helper, HelperSuffix) {
		return ""
	}
	return helper
}

// HoldsReplies reports whether replies wait in a queue for the link to another cluster.
func (n Names) HoldsReplies(queue string) bool {
	return n.IsFixture(queue, ReplySuffix) && queue != n.Fixture(ReplySuffix, "stamp")
}

// LinkPrefix begins the names of the links of a queue or a helper.
func (n Names) LinkPrefix(queue string) string {
	return n.Owner + record.Digest(8, n.VHost, queue) + "-relay-"
}

// Link names the link of a queue or a helper between two clusters.
func (n Names) Link(queue, from, to string) string {
	return n.LinkPrefix(queue) + ClusterHash(from) + "-" + ClusterHash(to)
}

// LinkEnds returns the hashes of the clusters in the name of a link. ok is false for any other name, and for a link of another split.
func (n Names) LinkEnds(name string) (from, to string, ok bool) {
	parts := strings.Split(name, "-")
	if len(parts) != 6 || !n.Owns(name) {
		return "", "", false
	}
	return parts[4], parts[5], true
}

// ClusterHash stands for a cluster in the name of a link.
func ClusterHash(key string) string { return record.Digest(3, key) }
