package broker

import (
	"context"
	"regexp"
	"strings"
)

// relayName matches the shovels, users, inlets, upstreams and policies of relays.
var relayName = regexp.MustCompile(`^warren-[0-9a-f]{12}-[0-9a-f]{16}-relay`)

// OfRelay reports whether a ClusterSplit created the object with this name for its relays.
func OfRelay(name string) bool { return relayName.MatchString(name) }

// Internal reports whether a connection belongs to a link of a relay, or to a plugin within the broker, which has no login.
func (c Connection) Internal() bool { return OfRelay(c.User) || c.Direct() }

// OfApplication reports whether a connection is neither Internal nor one that a plugin has opened for a user, as the management API does.
func (c Connection) OfApplication() bool {
	return !c.Internal() && !strings.HasPrefix(c.Protocol, "Direct")
}

// Direct reports whether a connection is that of a plugin within the broker, and so has no socket.
func (c Connection) Direct() bool { return c.User == "none" || c.User == "rmq-internal" }

// Upstream is a federation upstream.
type Upstream struct {
	VHost, Name string
	// Exchange of the other cluster whose messages it brings.
	Exchange string
	// URIs are the AMQP addresses of the other cluster, with credentials and vhost.
	URIs []string
}

// Linker connects the clusters of a split. All of it needs an administrator.
type Linker interface {
	// PermitPublishing lets a user publish to one exchange of a vhost, and do nothing else there.
	PermitPublishing(ctx context.Context, user, vhost, exchange string) error
	// PermitFederating lets a user federate one exchange of a vhost into the exchange named into, and do nothing else there.
	PermitFederating(ctx context.Context, user, vhost, exchange, into string) error
	// BindExclusive creates bindings, also to the exclusive queues of other connections. It is an import of definitions, after which the
	// node collects the garbage of all its processes. If a queue is gone, the error is of kind Invalid and the others are bound.
	BindExclusive(ctx context.Context, vhost string, bindings []Binding) error
	// CloseConnection closes a connection by name. One that is gone is an error of kind NotFound.
	CloseConnection(ctx context.Context, name string) error
	// DropExchange deletes an exchange even if it has bindings. One that is gone is an error of kind NotFound.
	DropExchange(ctx context.Context, vhost, name string) error
	// Declarations empties the queue of SubscribeToDeclarations. Without that queue, it returns an error of kind NotFound.
	// An empty queue costs one request, which need not renew its lease.
	Declarations(ctx context.Context, vhost, queue string) ([]Declaration, error)
	// BindingIDs returns the bindings of all vhosts in one request, including the one that each queue has from the default exchange.
	BindingIDs(ctx context.Context) (map[BindingID]bool, error)
	// EventOutlets returns the vhosts that have EventExchange. An administrator sees all of them, also without permissions there.
	EventOutlets(ctx context.Context) ([]EventOutlet, error)
	// Upstreams returns the federation upstreams of a vhost, by name. It needs the plugin rabbitmq_federation.
	Upstreams(ctx context.Context, vhost string) (map[string]Remote, error)
	// PutUpstream creates or replaces an upstream whose messages make one hop, and wait for an hour while its link is down.
	PutUpstream(ctx context.Context, upstream Upstream) error
	// DeleteUpstream returns an error of kind NotFound if there is none.
	DeleteUpstream(ctx context.Context, vhost, name string) error
}
