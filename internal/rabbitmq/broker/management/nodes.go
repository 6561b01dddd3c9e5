package management

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Overview implements broker.NodeReader.
func (c *client) Overview(ctx context.Context) (broker.Overview, error) {
	totals, err := c.overview(ctx, false)
	return totals.Overview, err
}

var smp = regexp.MustCompile(`\[smp:\d+:(\d+)\]`)

func (c *client) overview(ctx context.Context, long bool) (broker.Totals, error) {
	const op = "read the overview"
	var reply struct {
		broker.Totals
		Erlang string `json:"erlang_full_version"`

		Listeners []listenerReply `json:"listeners"`
	}
	if err := c.read(ctx, call{op: op, path: at("overview"), long: long}, &lenient{&reply}); err != nil {
		return broker.Totals{}, err
	}
	if reply.RabbitMQVersion == "" {
		return broker.Totals{}, &broker.Error{Kind: broker.Unavailable, Op: op,
			Reason: "the response has no RabbitMQ version: check that the URL is that of the management API"}
	}
	if found := smp.FindStringSubmatch(reply.Erlang); found != nil {
		_ = reply.Schedulers.UnmarshalJSON([]byte(found[1])) // it never fails
	}
	reply.TLSPort = tlsPort(reply.Listeners)
	return reply.Totals, nil
}

type listenerReply struct {
	Protocol string `json:"protocol"`
	Port     int    `json:"port"`
}

// tlsPort returns broker.Overview.TLSPort.
func tlsPort(listeners []listenerReply) (port *int) {
	for _, l := range listeners {
		switch l.Protocol {
		case "amqp/ssl":
			return &l.Port
		case "amqp":
			port = new(0)
		}
	}
	return port
}

type nodeReply struct {
	Name            string          `json:"name"`
	Running         bool            `json:"running"`
	MemoryUsed      json.RawMessage `json:"mem_used"`
	MemoryLimit     json.RawMessage `json:"mem_limit"`
	DiskFree        json.RawMessage `json:"disk_free"`
	DiskFreeLimit   json.RawMessage `json:"disk_free_limit"`
	MemoryAlarm     json.RawMessage `json:"mem_alarm"`
	DiskAlarm       json.RawMessage `json:"disk_free_alarm"`
	BeingDrained    json.RawMessage `json:"being_drained"`
	Uptime          json.RawMessage `json:"uptime"`
	QueuesCreated   json.RawMessage `json:"queue_created"`
	FilesUsed       broker.Number   `json:"fd_used"`
	FilesLimit      broker.Number   `json:"fd_total"`
	SocketsUsed     broker.Number   `json:"sockets_used"`
	SocketsLimit    broker.Number   `json:"sockets_total"`
	ProcessesUsed   broker.Number   `json:"proc_used"`
	ProcessesLimit  broker.Number   `json:"proc_total"`
	EnabledPlugins  []string        `json:"enabled_plugins"`
	RabbitMQVersion string          `json:"rabbitmq_version"`
	ErlangVersion   string          `json:"erlang_version"`
	Applications    []struct {
		Name    string `json:"name"`
		Version string `json:"version"`
	} `json:"applications"`
}

// Nodes implements broker.NodeReader. Before 4.2.4 a node's version is read from its list of applications.
func (c *client) Nodes(ctx context.Context) ([]broker.Node, error) {
	const op = "list the nodes"
	var replies []nodeReply
	if err := c.get(ctx, op, at("nodes"), nil, &replies); err != nil {
		return nil, err
	}
	if len(replies) == 0 {
		return nil, &broker.Error{Kind: broker.Unavailable, Op: op, Reason: "the response lists no nodes"}
	}
	nodes := make([]broker.Node, 0, len(replies))
	for _, reply := range replies {
		nodes = append(nodes, reply.node())
	}
	slices.SortFunc(nodes, func(a, b broker.Node) int { return strings.Compare(a.Name, b.Name) })
	return nodes, nil
}

func (r nodeReply) node() broker.Node {
	version := r.RabbitMQVersion
	var applications []string
	for _, application := range r.Applications {
		applications = append(applications, application.Name)
		if version == "" && application.Name == "rabbit" {
			version = application.Version
		}
	}
	return broker.Node{
		Name: r.Name, Running: r.Running,
		MemoryUsed: optional[int64](r.MemoryUsed), MemoryLimit: optional[int64](r.MemoryLimit),
		// disk_free is a text when the broker cannot measure it.
		DiskFree: optional[int64](r.DiskFree), DiskFreeLimit: optional[int64](r.DiskFreeLimit),
		MemoryAlarm: optional[bool](r.MemoryAlarm), DiskAlarm: optional[bool](r.DiskAlarm),
		BeingDrained: optional[bool](r.BeingDrained), Uptime: optional[int64](r.Uptime),
		EnabledPlugins: r.EnabledPlugins, Applications: applications,
		RabbitMQVersion: version, ErlangVersion: r.ErlangVersion,
		Files: usage(r.FilesUsed, r.FilesLimit), Sockets: usage(r.SocketsUsed, r.SocketsLimit),
		Processes: usage(r.ProcessesUsed, r.ProcessesLimit), QueuesCreated: optional[int64](r.QueuesCreated),
	}
}

func usage(used, limit broker.Number) broker.Usage {
	if !used.Known {
		return broker.Usage{}
	}
	return broker.Usage{Used: int(used.Value), Limit: int(limit.Value)}
}
