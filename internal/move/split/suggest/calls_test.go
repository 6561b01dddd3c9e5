package suggest

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestACallerAndItsServerShareAClass(t *testing.T) {
	in := input("shop.orders", "prices.rpc", "mail.out", "replies")
	in.consumes("shop", "shop.orders", "replies").consumes("prices", "prices.rpc").consumes("mail", "mail.out")
	for i, published := range []int64{5, 40, 9000, 40} {
		in.Source.Has.Queues[i].Published = &published
	}
	in.Source.Has.Queues[3].Exclusive = true
	in.Source.Clients = &broker.Clients{ByVHost: map[string][]broker.ClientConnection{"/": {
		{Name: "shop", Counted: true, Delivered: 45, Published: 40},
		{Name: "prices", Counted: true, Delivered: 40, Published: 40},
		{Name: "mail", Counted: true, Delivered: 9000, Published: 9000},
	}}}
	s, err := Make(*in)
	if err != nil || len(s.Classes) != 2 || s.Classes[1].Name != "mail" ||
		!slices.Contains(s.Classes[0].Reasons, "an RPC caller and its server") {
		t.Errorf("got %+v, %v", s, err)
	}
}

func TestALastingReplyQueueStaysWithItsServer(t *testing.T) {
	in := input("reply_1f", "compute", "mail.out").argument("x-expires", int64(9000), "reply_1f")
	in.consumes("caller", "reply_1f").consumes("server", "compute").Source.Has.Queues[0].Published = new(int64(40))
	in.Source.Clients = &broker.Clients{ByVHost: map[string][]broker.ClientConnection{"/": {
		{Name: "caller", Counted: true, Delivered: 40, Published: 40}, {Name: "server", Counted: true, Delivered: 40, Published: 40},
	}}}
	if s, err := Make(*in); err != nil || summary(s) != `compute=^compute$,^reply_ mail=^mail\.` {
		t.Errorf("got %s, %v", summary(s), err)
	}
}
