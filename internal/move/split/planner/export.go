package planner

import (
	"fmt"
	"strconv"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func init() {
	meanings[split.SourceUnsupported] = meaning{split.AboutClusters, split.Blocks, fmt.Sprintf("Warren moves queues only from RabbitMQ %s to %s, and this "+
		"plan assumes the nearest of these versions. The source must run one of them before the plan is executed. To plan for that "+
		"version now, pass --source-version.", broker.OldestLine, broker.NewestLine)}
	meanings[split.SingleVHost] = meaning{split.AboutVHosts, split.Notes, "The export covers a single vhost, so the plan omits the queues of all others, " +
		"while the operator plans the whole broker. Export the whole broker to see them."}
}

func (p *planner) exportFindings() {
	e := p.in.Source.Export
	if e.Unsupported != "" {
		p.find(split.SourceUnsupported, p.plan.Source+" (RabbitMQ "+e.Unsupported+")")
	}
	switch {
	case e.VHostAssumed:
		p.find(split.SingleVHost, strconv.Quote(e.VHost)+" (assumed, because the export does not name it; set it with --vhost)")
	case e.VHost != "":
		p.find(split.SingleVHost, e.VHost)
	}
}
