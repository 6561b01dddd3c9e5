package management

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

type connectionReply struct {
	broker.Connection
	handshakeReply
	TLS bool `json:"ssl"`
	// Heartbeat is in seconds, ConnectedAt in Unix milliseconds, and Sent in bytes to the client, which took Writes to the socket.
	Heartbeat   int64         `json:"timeout"`
	ConnectedAt int64         `json:"connected_at"`
	Sent        broker.Number `json:"send_oct"`
	Writes      broker.Number `json:"send_cnt"`
}

type rateReply struct {
	Rate float64 `json:"rate"`
}

// countersReply lacks the counters of what has never happened.
type countersReply struct {
	Published   int64     `json:"publish"`
	Confirmed   int64     `json:"confirm"`
	Delivered   int64     `json:"deliver_get"`
	Dropped     int64     `json:"drop_unroutable"`
	Returned    int64     `json:"return_unroutable"`
	Got         int64     `json:"get"`
	GotAutoAck  int64     `json:"get_no_ack"`
	GotEmpty    int64     `json:"get_empty"`
	PublishRate rateReply `json:"publish_details"`
	DropRate    rateReply `json:"drop_unroutable_details"`
}

func (r countersReply) polls() int64 { return r.Got + r.GotAutoAck + r.GotEmpty }

type channelReply struct {
	Name       string `json:"name"`
	Connection struct {
		Name string `json:"name"`
	} `json:"connection_details"`
	Confirm       bool          `json:"confirm"`
	Transactional bool          `json:"transactional"`
	Consumers     int64         `json:"consumer_count"`
	GlobalLimit   broker.Number `json:"global_prefetch_count"`
	Stats         countersReply `json:"message_stats"`
}

// Clients implements broker.ClientReader. It reads each list in one request, because pages can miss a connection.
func (c *client) Clients(ctx context.Context, details bool) (out broker.Clients, err error) {
	totals, err := c.Totals(ctx)
	switch {
	case err != nil:
		return out, err
	case totals.StatisticsOff:
		return broker.Clients{Unknown: "the broker collects no statistics"}, nil
	case totals.Objects.Connections.Value > broker.MostConnections || totals.Objects.Channels.Value > broker.MostChannels:
		return broker.Clients{Unknown: fmt.Sprintf("the broker has more than %d connections or %d channels",
			broker.MostConnections, broker.MostChannels)}, nil
	case totals.RatesMode == "none":
		out.Unknown = "the broker counts no messages, because management.rates_mode is none"
	}
	out.ByVHost, err = c.connectionsByVHost(ctx, totals.RatesMode, details)
	if broker.KindOf(err) == broker.Unauthorized || broker.IsNotFound(err) || broker.IsInvalid(err) { // a retry would not help
		return broker.Clients{Unknown: err.Error()}, nil
	}
	return out, err
}

func (c *client) connectionsByVHost(ctx context.Context, ratesMode string, details bool) (map[string][]broker.ClientConnection, error) {
	connections, err := unpaged[connectionReply](ctx, c, survey("connections",
		"name,vhost,user,peer_host,client_properties.connection_name,protocol,frame_max,ssl,timeout,connected_at,send_oct,send_cnt"+handshakeColumns))
	if err != nil {
		return nil, err
	}
	channels, err := c.channelsByConnection(ctx)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(connections, func(a, b connectionReply) int { return cmp.Compare(a.Name, b.Name) })
	out, budget := map[string][]broker.ClientConnection{}, broker.MostChannelDetails
	for _, reply := range connections {
		if !reply.OfApplication() {
			continue
		}
		one := reply.client(channels[reply.Name], ratesMode != "none", time.Now())
		if details && one.Counted && ratesMode == "detailed" {
			if err := c.addDetails(ctx, &one, channels[reply.Name], &budget); err != nil {
				return nil, err
			}
		}
		out[reply.VHost] = append(out[reply.VHost], one)
	}
	return out, nil
}

func (c *client) channelsByConnection(ctx context.Context) (map[string][]channelReply, error) {
	all, err := unpaged[channelReply](ctx, c, survey("channels",
		"name,connection_details.name,confirm,transactional,consumer_count,global_prefetch_count",
		"publish", "confirm", "deliver_get", "drop_unroutable", "return_unroutable", "get", "get_no_ack", "get_empty",
		"publish_details.rate", "drop_unroutable_details.rate"))
	out := map[string][]channelReply{}
	for _, channel := range all {
		out[channel.Connection.Name] = append(out[channel.Connection.Name], channel)
	}
	return out, err
}

// client sums up the channels of a connection. Only AMQP 0-9-1 has channels with counters.
func (r connectionReply) client(channels []channelReply, counted bool, now time.Time) broker.ClientConnection {
	out := broker.ClientConnection{Name: r.Name, User: r.User, Host: r.Host, ClientName: r.Properties.Name, Opened: r.ConnectedAt,
		Wire: broker.Wire{Protocol: r.Protocol, FrameMax: r.FrameMax}, Counted: counted && strings.HasPrefix(r.Protocol, "AMQP 0-")}
	out.Handshake = r.handshake()
	out.GlobalQoS = slices.ContainsFunc(channels, func(one channelReply) bool { return one.GlobalLimit.Value > 0 })
	if !out.Counted {
		return out
	}
	var confirms, messages int64
	for _, channel := range channels {
		s := channel.Stats
		out.Published, out.Delivered, out.Dropped = out.Published+s.Published, out.Delivered+s.Delivered, out.Dropped+s.Dropped+s.Returned
		out.Polls, out.PublishRate, out.DropRate = out.Polls+s.polls(), out.PublishRate+s.PublishRate.Rate, out.DropRate+s.DropRate.Rate
		// A new channel reports its mode only after the next interval of statistics, but its counters at once.
		out.Unconfirmed = out.Unconfirmed || (s.Published > 0 && s.Confirmed == 0 && !channel.Confirm && !channel.Transactional)
		confirms, messages = confirms+s.Confirmed, messages+channel.Consumers+s.Delivered+s.Returned+s.polls()
	}
	out.UnexplainedWrites = r.unexplainedWrites(channels, now)
	if messages == 0 && out.Published > 0 && r.Sent.Known { // other messages would hide the replies
		out.DirectReplies = r.directReplies(out.Published, confirms, int64(len(channels)), now)
	}
	return out
}

// Sizes in bytes of what a broker sends to a client.
const (
	leastHandshake, mostHandshake, mostTLSHandshake = 500, 1000, 10_000
	heartbeatFrame, confirmFrame, channelFrames     = 8, 21, 28
	tlsRecord                                       = 29
	// leastReply is below the three frames of an empty reply, whose routing key is the long reply address.
	leastReply = 100
	// enoughReplies tell a caller from a client that has declared some queues.
	enoughReplies = 5
	// setupWrites are the most writes that opening a connection and a channel takes.
	setupWrites = 10
)

// directReplies compares what a connection has received, besides heartbeats and confirms, with one reply for each publish.
func (r connectionReply) directReplies(published, confirms, channels int64, now time.Time) *bool {
	var record int64
	handshake := int64(mostHandshake)
	if r.TLS {
		record, handshake = tlsRecord, mostTLSHandshake
	}
	heartbeats := r.mostHeartbeats(now)
	rest := int64(r.Sent.Value) - confirms*(confirmFrame+record) - channels*(channelFrames+2*record)
	switch idle := max(0, heartbeats-published); {
	case int64(r.Writes.Value) > 2*published+confirms+heartbeats+setupWrites*(1+channels): // channels that are closed had traffic too
	case published >= enoughReplies && rest-heartbeats*(heartbeatFrame+record)-handshake >= published*leastReply:
		return new(true)
	case rest-idle*(heartbeatFrame+record)-leastHandshake < leastReply+published*leastReply/5:
		return new(false)
	}
	return nil
}

// addDetails reads the channels of a connection that have published or polled, if the budget covers all of them.
func (c *client) addDetails(ctx context.Context, to *broker.ClientConnection, channels []channelReply, budget *int) error {
	channels = slices.DeleteFunc(slices.Clone(channels), func(one channelReply) bool { return one.Stats.Published+one.Stats.polls() == 0 })
	if len(channels) > *budget {
		return nil
	}
	*budget -= len(channels)
	type named struct{ Name string }
	var exchanges, polled []string
	for _, channel := range channels {
		var reply struct {
			Publishes  []struct{ Exchange named }
			Deliveries []struct {
				Queue named
				Stats countersReply
			}
		}
		err := c.get(ctx, fmt.Sprintf("read channel %q", channel.Name), at("channels").named(channel.Name), nil, &lenient{&reply})
		if err != nil { // one that has closed since leaves the details unknown
			return broker.UnlessGone(err)
		}
		for _, one := range reply.Publishes {
			exchanges = append(exchanges, one.Exchange.Name)
		}
		for _, one := range reply.Deliveries {
			if one.Stats.polls() > 0 {
				polled = append(polled, one.Queue.Name)
			}
		}
	}
	slices.Sort(exchanges)
	slices.Sort(polled)
	to.Exchanges, to.Polled = slices.Compact(exchanges), slices.Compact(polled)
	to.Detailed = (to.Published == 0 || len(exchanges) > 0) && (to.Polls == 0 || len(polled) > 0)
	return nil
}

// mostReason leaves room for the broker's prefix in the 255 bytes of an AMQP reply text.
const mostReason = 230

// ConnectionNames implements broker.ClientReader.
func (c *client) ConnectionNames(ctx context.Context) ([]broker.Connection, error) {
	return unpaged[broker.Connection](ctx, c, survey("connections", "name,node,protocol"))
}

// CloseConnectionWithReason implements broker.ClientReader.
func (c *client) CloseConnectionWithReason(ctx context.Context, name, reason string) error {
	header := http.Header{"X-Reason": {reason[:min(len(reason), mostReason)]}}
	api, result := c.write(ctx, call{op: fmt.Sprintf("close connection %q", name), header: header})
	return result(api.CloseConnection(name))
}
