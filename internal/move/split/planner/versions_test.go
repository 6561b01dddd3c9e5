package planner

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestALivePlanNamesTheChangesOfTheTargetsVersion(t *testing.T) {
	in, queue := crossing(t, definitions.Document{}), split.Object{VHost: "/", Name: "worker.a"}
	amqplib := broker.ClientConnection{Name: "old", User: "shop", Wire: broker.Wire{Protocol: "AMQP 0-9-1", FrameMax: broker.Known(4096)}}
	in.Source.Live, in.Source.Clients = true, &broker.Clients{ByVHost: map[string][]broker.ClientConnection{"/": {amqplib}}}
	if p := Make(in); !strings.Contains(finding(p, "ChangedFrameMax"), "user shop") || finding(p, split.ClientsCannotConnect) != "" {
		t.Errorf("a client that may stay on the source: %+v", p.Findings)
	}
	in.Source.Consumers = map[split.Object][]broker.Consumer{queue: {{Connection: "old", User: "shop"}}}
	if p := Make(in); !strings.Contains(finding(p, split.ClientsCannotConnect), "worker.a") || p.Executable {
		t.Errorf("a consumer that has to move: %+v", p.Findings)
	}
	in.Accepted = map[split.Object]bool{queue: true}
	if p := Make(in); finding(p, split.ClientsCannotConnect) != "" {
		t.Errorf("an approved plan: %+v", p.Findings)
	}
}

func TestAConsumerInAVHostThatMovesWholeHasToBeAccepted(t *testing.T) {
	in := crossing(t, definitions.Document{Queues: []broker.Queue{queue("q", func(q *broker.Queue) { q.VHost, q.AutoDelete = "rpc", true })}})
	old := broker.ClientConnection{Name: "old", User: "shop", Wire: broker.Wire{Protocol: "AMQP 0-9-1", FrameMax: broker.Known(4096)}}
	in.Source.Clients = &broker.Clients{ByVHost: map[string][]broker.ClientConnection{"rpc": {old}}}
	in.Source.Consumers = map[split.Object][]broker.Consumer{{VHost: "rpc", Name: "q"}: {{Connection: "old", User: "shop"}}}
	in.Classes[1].VHosts = []string{"/", "rpc"}
	if p := Make(in); finding(p, split.ClientsCannotConnect) != "old of user shop (vhost rpc)" || finding(p, "ChangedFrameMax") == "" {
		t.Errorf("the findings are %+v", p.Findings)
	}
}

func TestALossOfTheTargetsVersionIsNoRejectedConnection(t *testing.T) {
	for _, change := range changesOfAMove(broker.Version{Major: 4, Minor: 1}, broker.Version{Major: 4, Minor: 3}) {
		if change.Breaks && change.AffectsClient(broker.Wire{Protocol: "AMQP 1-0"}) {
			t.Errorf("a plan would report that %s keeps AMQP 1.0 consumers from connecting", change.Name)
		}
	}
}
