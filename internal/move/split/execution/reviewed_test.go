package execution

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAnEditKeepsItsHashAndItsApprovalWhileQueuesAppear(t *testing.T) {
	for name, edit := range edits {
		r := newRetired(t)
		declare := func(queue string) {
			home := &r.clusters["n/"+queue[:1]].Has
			home.Queues = append(home.Queues, broker.Queue{VHost: "/", Name: queue, Type: broker.Quorum, Durable: true})
			home.Bindings = append(home.Bindings, broker.Binding{VHost: "/", Source: "events", Destination: queue})

			home.Exchanges = append(home.Exchanges, broker.Exchange{VHost: "/", Name: queue, Type: "fanout", Durable: true})
			home.Bindings = append(home.Bindings, broker.Binding{VHost: "/", Source: queue, Destination: queue})
		}
		r.s.Spec.Classes = edit.classes
		r.reviewed = r.plan()

		declare("a.busy2")
		declare("b.q2")
		now := r.plan()
		now.KeepHash(r.reviewed)
		if now.Hash != r.reviewed.Hash {
			t.Errorf("%s: plan %s became %s: %+v", name, r.reviewed.Hash, now.Hash, now.Queues)
		}

		r.approve()
		declare("b.q3")
		if got := Judge(r.s, r.approved, r.plan(), nil); !got.Stands {
			t.Errorf("%s: %s", name, got.Stale)
		}
	}
}
