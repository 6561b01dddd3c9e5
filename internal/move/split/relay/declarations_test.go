package relay_test

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestAnEventOnlyAddsToTheVHostsThatWereRead(t *testing.T) {
	bind := func(w *relaytest.World) { w.Bind(relay.Source, "events", "a.q", "new") }
	unbind := func(w *relaytest.World) { w.Unbind(w.On(relay.Source), relaytest.Bound("a.q", "k")) }

	for name, c := range map[string]struct {
		change func(*relaytest.World)
		read   []string
		// writes is a verb among those on cluster a; "" for no write at all.
		writes broker.ActionVerb
		done   bool
	}{
		"a binding":                  {bind, []string{"/"}, broker.Bind, true},
		"a binding of another vhost": {bind, nil, "", true},
		"nothing new":                {func(*relaytest.World) {}, []string{"/"}, "", true},
		"a queue":                    {func(w *relaytest.World) { w.Declare(relay.Source, "a.new") }, []string{"/"}, broker.DeclareQueue, false},
		"a new removal":              {unbind, []string{"/"}, "", false},
		"a removal that is reverted": {func(w *relaytest.World) {
			unbind(w)
			w.Step()
			w.Bind(relay.Source, "events", "a.q", "k")
		}, []string{"/"}, "", false},
		"a lost marker": {func(w *relaytest.World) {
			marker, _ := w.Names().Markers(relay.Source)
			source := w.On(relay.Source)
			source.Exchanges = slices.DeleteFunc(source.Exchanges, func(e broker.Exchange) bool { return e.Name == marker.Name })
		}, []string{"/"}, "", false},
		"an exchange of another type": {func(w *relaytest.World) {
			w.On(relay.Source).Exchanges[0].Type = "direct"
		}, []string{"/"}, "", false},
	} {
		t.Run(name, func(t *testing.T) {
			w := relaytest.New(t, true)
			c.change(w)
			w.Now = w.Now.Add(time.Minute)

			d, done := relay.CopyDeclarations(w.Input, c.read)

			hasVerb := slices.ContainsFunc(d.Actions["a"], func(a broker.Action) bool { return a.Verb == c.writes })
			recorded := !reflect.DeepEqual(d.Record, w.Record)
			if want := c.writes != ""; hasVerb != want || d.Writes() != want || recorded != want {
				t.Errorf("it writes %+v; the record changes: %t", d.Actions, recorded)
			}
			if touched := d.Touches(w.Record, "/"); done != c.done || touched != recorded {
				t.Errorf("done is %t, and touched %t", done, touched)
			}
		})
	}
}

func TestAnEventChangesNoMemory(t *testing.T) {
	begin := func() *relaytest.World {
		w := relaytest.New(t, true)
		w.Connect(relay.Source, broker.ClientConnection{Name: "worker"}, "a.q")
		w.Fill("a", "b.q", 10, 1000)
		w.CloseFirst()
		return w
	}
	w := begin()
	control := begin()

	w.Now = w.Now.Add(time.Hour)
	w.Fill("a", "b.q", 1000, 1000)
	w.Disconnect(relay.Source, "worker")
	control.Fill("a", "b.q", 1000, 1000) // the memory can point at a queue
	d, _ := relay.CopyDeclarations(w.Input, []string{"/"})

	if !reflect.DeepEqual(d.Memory, control.Memory) || !reflect.DeepEqual(w.Record, control.Record) {
		t.Error("a part of the decision has changed the previous memory or record in place")
	}
}
