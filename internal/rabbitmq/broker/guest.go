package broker

import "context"

// VHost is what the broker said of a vhost.
type VHost struct {
	Name        string
	Description string
	Tags        []string
}

// Flow is how many objects of a vhost the broker slows down or blocks.
type Flow struct {
	ConnectionsInFlow, ConnectionsBlocked, ChannelsInFlow, QueuesInFlow int
}

// Alarm that is raised on a node.
type Alarm struct {
	Node, Resource string
}

// Resources that alarms are of, as RabbitMQ calls them. There may be others.
const (
	MemoryAlarm = "memory"
	DiskAlarm   = "disk space"
)

// Guest is what a temporary tenant of a broker does: it has a vhost and a user of its own, sees who else is there, and
// removes what it made. All of it needs an administrator.
type Guest interface {
	Accounts
	// DescribedVHosts lists the vhosts with their descriptions and tags, sorted by name.
	DescribedVHosts(ctx context.Context) ([]VHost, error)
	// PutDescribedVHost makes a vhost, or changes the description and tags of one.
	PutDescribedVHost(ctx context.Context, vhost VHost) error
	// Totals are those of the whole cluster.
	Totals(ctx context.Context) (Totals, error)
	AlarmReader
	// Connections lists the AMQP connections of the whole cluster. It is empty where statistics are switched off.
	Connections(ctx context.Context) ([]Connection, error)
	// FlowOf counts what is slowed down in a vhost.
	FlowOf(ctx context.Context, vhost string) (Flow, error)
}

// Scraper reads Prometheus endpoints of broker nodes.
type Scraper interface {
	// Scrape reads the page at url, as http://HOST:15692, with a path such as /metrics and its query.
	Scrape(ctx context.Context, url, path, query string) (Metrics, error)
}
