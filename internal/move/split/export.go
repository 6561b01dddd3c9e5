package split

import (
	"fmt"
	"strconv"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Findings on what the command line was given as the source.
const (
	SourceUnsupported Code = "SourceUnsupported"
	SingleVHost       Code = "SingleVHost"
)

// Export is what limits a plan that the command line makes. The operator's sources have the zero value.
type Export struct {
	// Unsupported is the version of the source if Warren does not support it. Source.Capabilities are then the nearest supported ones.
	Unsupported string
	// VHost is set if the export covers only that vhost; VHostAssumed if its name is not known.
	VHost        string
	VHostAssumed bool
}

func init() {
	meanings[SourceUnsupported] = meaning{clusters, Blocks, fmt.Sprintf("Warren moves queues only from RabbitMQ %s to %s, and this "+
		"plan assumes the nearest of these versions. The source must run one of them before the plan is executed. To plan for that "+
		"version now, pass --source-version.", broker.OldestLine, broker.NewestLine)}
	meanings[SingleVHost] = meaning{vhosts, Notes, "The export covers a single vhost, so the plan omits the queues of all others, " +
		"while the operator plans the whole broker. Export the whole broker to see them."}
}

func (p *planner) exportFindings() {
	e := p.in.Source.Export
	if e.Unsupported != "" {
		p.find(SourceUnsupported, p.plan.Source+" (RabbitMQ "+e.Unsupported+")")
	}
	switch {
	case e.VHostAssumed:
		p.find(SingleVHost, strconv.Quote(e.VHost)+" (assumed, because the export does not name it; set it with --vhost)")
	case e.VHost != "":
		p.find(SingleVHost, e.VHost)
	}
}
