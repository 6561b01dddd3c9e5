package broker

import (
	"strings"
	"testing"
)

func TestEachChangeBelongsToOneStep(t *testing.T) {
	seen := map[string]bool{}
	for i := range lines[1:] {
		from, _ := ParseVersion(lines[i])
		to, _ := ParseVersion(lines[i+1] + ".5")
		can, _ := CapabilitiesOf(to)
		for _, c := range ChangesBetween(from, to) {
			if seen[c.Name] || c.Since.Line() != to.Line() || (c.Remedy == "" && (!c.Kept || c.OfQueues() || c.OfClients())) {
				t.Errorf("%s to %s has %+v", from, to, c)
			}
			if seen[c.Name] = true; c.Config.Key != "" && !can.acceptsKey(c.Config.Key) {
				t.Errorf("%s does not accept %s", to, c.Config.Key)
			}
		}
		if same := ChangesBetween(to, Version{Major: to.Major, Minor: to.Minor, Patch: 9}); len(same) > 0 {
			t.Errorf("a patch release of %s has the changes %v", to, same)
		}
	}
	if len(seen) != len(changes) {
		t.Errorf("the steps have %d of %d changes", len(seen), len(changes))
	}
}

func TestWhatAChangeAffects(t *testing.T) {
	type table = map[string]any
	for _, one := range []struct {
		queue Queue
		wire  Wire
		want  string
	}{
		{Queue{Type: Classic}, Wire{"AMQP 0-9-1", Known(131072)}, ""},
		{Queue{Type: Classic}, Wire{"AMQP 0-9-1", Known(0)}, ""},
		{Queue{Type: Classic}, Wire{"AMQP 0-9-1", Known(4096)}, "frame-max"},
		{Queue{Type: Classic}, Wire{"AMQP 1-0", Known(4096)}, "amqp10-durable"},
		{Queue{Type: Classic}, Wire{Protocol: "MQTT 3.1.1"}, "mqtt-qos0"},
		{Queue{Type: Classic, Arguments: table{"x-queue-version": int64(1)}}, Wire{}, "queue-version-1"},
		{Queue{Type: Classic, Arguments: table{"x-consumer-timeout": int64(1)}}, Wire{}, "consumer-timeout-argument"},
		{Queue{Type: Quorum}, Wire{}, "delivery-limit"},
		{Queue{Type: Quorum, EffectiveDefinition: table{"delivery-limit": InterimDeliveryLimit}}, Wire{}, "delivery-limit"},
		{Queue{Type: Quorum, EffectiveDefinition: table{"delivery-limit": int64(0)}}, Wire{}, ""},
		{Queue{Type: Quorum, Arguments: table{"x-delivery-limit": int64(5)}}, Wire{}, ""},
	} {
		var broken []string
		for _, c := range changes {
			if c.Breaks && (c.AffectsQueue(&one.queue) || c.AffectsClient(one.wire)) {
				broken = append(broken, c.Name)
			}
		}
		if got := strings.Join(broken, " "); got != one.want {
			t.Errorf("%+v is broken by %q", one, got)
		}
	}
}

// The key of this limit exists only from 4.3.5, so no line may be rendered for it.
func TestTheStreamBatchSizeIsOnlyNamed(t *testing.T) {
	for _, c := range ChangesBetween(firstOf(4, 2), firstOf(4, 3)) {
		if c.AffectsQueue(&Queue{Type: Stream}) && !c.Kept && c.Config.Key == "" {
			return
		}
	}
	t.Error("no change names a stream")
}
