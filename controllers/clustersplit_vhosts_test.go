//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func TestASplitOfManyVHosts(t *testing.T) {
	t.Parallel()
	r := newRelayedSplit(t)
	r.addTenants()
	approve(t, r.s)
	r.is(v1alpha1.ConditionRelaysHealthy, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
	source := r.servers["outside"]

	// The events of the first declarations have their vhosts read, which can outlast the condition.
	r.awaitReadings(6 * pollInterval)

	// No controller asks for a single vhost, in as many polls as the rarest check needs.
	r.awaitReadings(12 * pollInterval)
	for name, server := range r.servers {
		if single := requestsFor(server, "tenant-"); len(single) > 0 {
			t.Errorf("%s got the requests %q", name, single)
		}
	}

	// An event overtakes a reconcile that has already read the bindings.
	release := holdReading(t, source)
	r.bindWithEvent("tenant-0")
	if other := requestsFor(source, "tenant-1"); len(other) > 0 {
		t.Errorf("the event has caused the requests %q", other)
	}

	source.ForgetRequests()
	release()
	eventually(t, "the reconcile reads the vhost again, instead of taking the binding for removed", func() error {
		if len(requestsFor(source, "/api/bindings/tenant-0")) == 0 {
			return errors.New("it has not")
		}
		return nil
	})
}

// awaitReadings forgets the requests so far, and waits for three readings of the source and for at least a period of the clock.
func (r *relayedSplit) awaitReadings(period time.Duration) {
	for _, server := range r.servers {
		server.ForgetRequests()
	}

	began := r.clock.get()
	r.until("several readings and plans have passed", func() error {
		if len(requestsFor(r.servers["outside"], "/api/bindings")) < 3 || r.clock.get().Sub(began) < period {
			return errors.New("not yet")
		}
		return nil
	})
}

// addTenants gives the source events and more vhosts, and waits for their plan. No class moves.
func (r *relayedSplit) addTenants() {
	source := r.servers["outside"]
	source.PublishEventsTo(broker.PrivateEventVHost)

	for i := range broker.ManyVHosts {
		vhost := fmt.Sprint("tenant-", i)
		must(r.t, r.apis["outside"].PutVHost(r.t.Context(), vhost))
		source.AddExchange(broker.Exchange{VHost: vhost, Name: "events", Type: "topic", Durable: true})
		source.AddQueue(broker.Queue{VHost: vhost, Name: "runtime.a", Durable: true})
		source.AddBinding(broker.Binding{VHost: vhost, Source: "events", Destination: "runtime.a", RoutingKey: "old"})
	}

	r.clock.advance(10 * pollInterval) // a plan reuses recent readings
	edit(r.t, r.s, func() { r.s.Spec.Classes[0].RollBack = true })
	r.is(v1alpha1.ConditionExecutable, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
}

// bindWithEvent adds a binding on the source, and waits for its copy.
func (r *relayedSplit) bindWithEvent(vhost string) {
	source := r.servers["outside"]
	source.AddBinding(broker.Binding{VHost: vhost, Source: "events", Destination: "runtime.a", RoutingKey: "new"})
	if !source.ReportDeclaration(relay.EventQueue(r.s, relay.Source), vhost) {
		r.t.Fatal("the operator does not follow the events")
	}

	eventually(r.t, "the target has the binding", func() error {
		all := r.servers["runtime"].Bindings(vhost)
		if !slices.ContainsFunc(all, func(b broker.Binding) bool { return b.RoutingKey == "new" }) {
			return fmt.Errorf("it has %+v", all)
		}
		return nil
	})
}

// holdReading returns when a reading of the relays waits at its listing of consumers, which follows that of the queues.
func holdReading(t *testing.T, server *brokertest.Server) (release func()) {
	released := make(chan struct{})
	release = sync.OnceFunc(func() { close(released) })
	t.Cleanup(release)

	var afterQueues, held atomic.Bool
	server.Observe(func(r brokertest.Request) {
		switch {
		case r.Path == "/api/queues" || r.Path == "/api/policies":
			afterQueues.Store(r.Path == "/api/queues")
		case r.Path == "/api/consumers" && r.Query == "" && afterQueues.Load():
			held.Store(true)
			<-released
		}
	})
	eventually(t, "a reading is held", func() error {
		if !held.Load() {
			return errors.New("none has begun")
		}
		return nil
	})
	return release
}

func requestsFor(server *brokertest.Server, part string) (found []string) {
	for _, request := range server.Requests() {
		if strings.Contains(request.Path, part) {
			found = append(found, request.Method+" "+request.Path)
		}
	}
	return found
}
