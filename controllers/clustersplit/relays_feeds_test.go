package clustersplit

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestListingsShowTheDeclarationsOfApplications(t *testing.T) {
	m, server := fakeMember(t, "a")
	cluster := &listener{api: m.Client, vhosts: []string{"/"}}
	queue := func(vhost, name string) func() {
		return func() { server.AddQueue(broker.Queue{VHost: vhost, Name: name, Durable: true}) }
	}
	binding := func(key string) func() {
		return func() {
			server.AddBinding(broker.Binding{VHost: "/", Source: "amq.topic", Destination: "orders", RoutingKey: key})
		}
	}
	server.AddVHost("other")

	var listings comparison
	for _, step := range []struct {
		name  string
		do    func()
		found bool
	}{
		{"the first listing", queue("/", "orders"), false},
		{"a binding", binding("one"), true},
		{"nothing", func() {}, false},
		{"another key", binding("two"), true},
		{"a queue", queue("/", "mail"), true},
		{"an outbox", queue("/", "warren-0123456789ab-0123456789abcdef-relay-out"), false},
		{"a vhost outside the split", queue("other", "mail"), false},
		{"a failed listing", func() {
			binding("three")()
			server.FailNext(1, http.StatusForbidden)
		}, false},
		{"the listing after that", func() {}, true},
	} {
		step.do()
		declared, _ := listings.fetch(t.Context(), cluster)
		if found := len(cluster.vhostsOf(declared)) > 0; found != step.found {
			t.Errorf("%s: the declarations are %v", step.name, declared)
		}
	}

	listings.took = time.Second
	if listings.wait() != listingRest*time.Second {
		t.Errorf("a slow broker rests for %s", listings.wait())
	}
}

func TestARetiringClusterIsFollowedOnlyWhileApplicationsUseIt(t *testing.T) {
	all := members{
		{seen: &relay.Cluster{Key: "target"}, eventVHost: "events"},
		{seen: &relay.Cluster{Key: "down", Unreadable: "no answer"}},
		{seen: &relay.Cluster{Key: "unused"}, eventVHost: "events"},
		{seen: &relay.Cluster{Key: "used", Connections: []broker.Connection{{User: "app"}}}, eventVHost: "events"},
	}

	var got []string
	for _, m := range all.followed(map[string]bool{"unused": true, "used": true}) {
		got = append(got, m.seen.Key+":"+m.eventVHost)
	}
	if !slices.Equal(got, []string{"target:events", "used:"}) {
		t.Errorf("%q are followed", got)
	}
}
