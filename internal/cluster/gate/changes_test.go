package gate

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestChangesThatBreakSomethingBlockAnUpgrade(t *testing.T) {
	from := broker.Version{Major: 3, Minor: 13, Patch: 7}
	target, _ := broker.CapabilitiesOf(broker.Version{Major: 4, Minor: 2})
	wire := broker.Wire{Protocol: "AMQP 0-9-1", FrameMax: broker.Known(4096)}
	amqplib := broker.ClientConnection{User: "shop", Host: "10.0.0.7", Wire: wire}
	none := map[string]any{}
	found := FindChanges(broker.ChangesBetween(from, target.Version), Usage{
		Queues: []broker.Queue{
			{VHost: "/", Name: "jobs", Type: broker.Quorum, OperatorPolicy: new(""), EffectiveDefinition: none},
			{VHost: "ready", Name: "jobs", Type: broker.Quorum, OperatorPolicy: new(broker.UnlimitedPolicy), EffectiveDefinition: none},
			{VHost: "other", Name: "capped", Type: broker.Quorum, OperatorPolicy: new("cap"), EffectiveDefinition: none},
			{VHost: "plain", Name: "mail", Type: broker.Classic},
		},
		Clients: broker.Clients{ByVHost: map[string][]broker.ClientConnection{"/": {amqplib, amqplib}}},
	})
	if limit := found[0]; len(limit.Affected) != 3 || !slices.Equal(limit.Unlimited, []string{"/"}) {
		t.Errorf("the delivery limit is %+v", limit)
	}
	f := Upgrade{Target: target, Found: &UpgradeFound{Changes: found}}
	blockers := f.InTheWay(from)
	if len(blockers) != 2 || !strings.Contains(blockers[0], "other/capped") ||
		!strings.HasSuffix(blockers[1], "affects user shop at 10.0.0.7") {
		t.Errorf("the blockers are %q", blockers)
	}
	if f.Accepted = []string{"frame-max", "delivery-limit"}; len(f.InTheWay(from)) > 0 {
		t.Errorf("accepted changes block the upgrade: %q", f.InTheWay(from))
	}
}

func TestClientsThatWereNotListedAreUnknown(t *testing.T) {
	changes := broker.ChangesBetween(broker.Version{Major: 4}, broker.Version{Major: 4, Minor: 1})
	if found := FindChanges(changes, Usage{Clients: broker.Clients{Unknown: "no statistics"}}); found[0].Unknown == "" {
		t.Errorf("%+v", found[0])
	}
}

func TestASilentLossBlocksAnUpgradeUnlessItIsPrevented(t *testing.T) {
	speaking := func(protocol string) broker.Clients {
		client := broker.ClientConnection{User: "shop", Wire: broker.Wire{Protocol: protocol}}
		return broker.Clients{ByVHost: map[string][]broker.ClientConnection{"/": {client}}}
	}
	unknown := broker.Clients{Unknown: "no statistics"}
	for _, one := range []struct {
		from, to string
		clients  broker.Clients
		accepted []string
		blocks   bool
	}{
		{from: "4.1.3", to: "4.2.5", clients: speaking("AMQP 1-0"), blocks: true},
		{from: "4.0.5", to: "4.2.5", clients: speaking("AMQP 1-0"), blocks: true},
		{from: "4.1.3", to: "4.2.5", clients: unknown, blocks: true},
		{from: "4.1.3", to: "4.2.5", clients: speaking("AMQP 1-0"), accepted: []string{"amqp10-durable"}},
		{from: "4.1.3", to: "4.2.5", clients: speaking("AMQP 0-9-1")},
		{from: "3.13.7", to: "4.2.5", clients: speaking("AMQP 1-0")},
		{from: "3.11.28", to: "3.12.13", clients: speaking("MQTT 3.1.1")},
		{from: "3.11.28", to: "3.12.13", clients: unknown},
	} {
		from, _ := broker.ParseVersion(one.from)
		to, _ := broker.ParseVersion(one.to)
		found := FindChanges(broker.ChangesBetween(from, to), Usage{Clients: one.clients})
		f := Upgrade{Found: &UpgradeFound{Changes: found}, Accepted: one.accepted}

		if reasons := append(f.breaking(), f.unchecked()...); (len(reasons) > 0) != one.blocks {
			t.Errorf("%+v is blocked by %q", one, reasons)
		}
	}
}
