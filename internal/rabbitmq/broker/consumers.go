package broker

import "context"

// ConsumerReader lists consumers in bulk.
type ConsumerReader interface {
	// Consumers of a vhost by queue, up to 5 s late. It needs statistics. User and Connection are empty if a consumer's channel has
	// no statistics yet, or is gone.
	Consumers(ctx context.Context, vhost string) (map[string][]Consumer, error)
}
