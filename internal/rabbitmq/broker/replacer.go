package broker

import (
	"context"
	"net/url"
)

// Replacer is what is needed to put another queue in the place of one while nobody is connected to its vhost. All of it needs an administrator.
type Replacer interface {
	Accounts
	Fetcher
	// Permitted are the users that the broker knows itself who may connect to a vhost, sorted.
	Permitted(ctx context.Context, vhost string) ([]string, error)
	// Connections lists the AMQP connections of the whole cluster, up to 5 s late. It is empty where statistics are switched off.
	Connections(ctx context.Context) ([]Connection, error)
	// Disconnect closes the connections that a user has to the cluster, whatever their vhost. When it answers, none of them publishes any more. A user without
	// any, or who does not exist, is success.
	Disconnect(ctx context.Context, user string) error
	// DeleteUnusedQueue deletes a classic queue unless the broker finds a message or a consumer in it at that moment: an error of kind Invalid.
	DeleteUnusedQueue(ctx context.Context, vhost, name string) error
}

// Within is the address by which a shovel finds a vhost of its own cluster. It needs no user.
func Within(vhost string) string { return "amqp:///" + url.PathEscape(vhost) }
