package broker

import "context"

// The limits of ClientReader.
const (
	// MostConnections and MostChannels that a cluster may have for its clients to be read.
	MostConnections = 25_000
	MostChannels    = 50_000
	// MostChannelDetails is how many channels are read one by one.
	MostChannelDetails = 200
)

// ClientReader reads what the connections of a cluster do.
type ClientReader interface {
	// Clients lists the connections of applications to all vhosts, up to 5 s late, in three requests. With details, and if the broker's
	// rates_mode is detailed, it also reads up to MostChannelDetails channels that have published or polled.
	Clients(ctx context.Context, details bool) (Clients, error)
	// ConnectionNames lists the connections of all protocols in one request, with only their name, node and protocol. Without statistics,
	// the protocol may be missing.
	ConnectionNames(ctx context.Context) ([]Connection, error)
	// CloseConnectionWithReason is CloseConnection with a text in ASCII, which the client receives and the broker logs.
	CloseConnectionWithReason(ctx context.Context, name, reason string) error
}

// Clients are the connections of applications to a cluster.
type Clients struct {
	// ByVHost is nil if they were not read.
	ByVHost map[string][]ClientConnection
	// Unknown is why they were not read, or why none of them has counters; "" if they have.
	Unknown string
}

// ClientConnection is a connection with the sums of its open channels.
type ClientConnection struct {
	// Name is the broker's name for it, and ClientName the one that the client gave it.
	Name, User, Host, ClientName string
	Wire                         Wire
	Handshake                    Handshake
	// Opened is when the broker accepted the connection, in Unix milliseconds, or 0 if the broker does not report it.
	Opened int64
	// GlobalQoS is whether one of its channels has a global prefetch limit.
	GlobalQoS bool
	// Counted: the broker counts its messages. Otherwise all fields below are unknown.
	Counted bool
	// Published, Delivered and Dropped count messages, the last those that it published to no queue. Polls counts basic.get.
	Published, Delivered, Dropped, Polls int64
	// PublishRate and DropRate are in messages per second.
	PublishRate, DropRate float64
	// Unconfirmed: it has published on a channel without confirms or transactions.
	Unconfirmed bool
	// DirectReplies is whether it receives replies by direct reply-to; nil if that is unknown. No broker lists such a consumer, so
	// it is inferred from the bytes that a connection without consumers receives.
	DirectReplies *bool
	// UnexplainedWrites is a lower bound for how often the broker has sent it something that no channel counts, such as a direct reply.
	UnexplainedWrites int64
	// Detailed: Exchanges are all that it has published to, and Polled all queues that it has polled.
	Detailed          bool
	Exchanges, Polled []string
}
