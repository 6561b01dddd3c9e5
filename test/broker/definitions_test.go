package broker_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// testDefinitions: what an import makes, what it changes, and what it leaves as it is.
func testDefinitions(t *testing.T, s *subject) {
	ctx, client := context.Background(), s.client(t)
	vhost, user := s.vhost(t, client, "/defs"), fmt.Sprintf("%suser-%d", prefix, serial.Add(1))
	t.Cleanup(func() { s.raw(t, http.MethodDelete, "/api/users/"+user, "") })
	const password = "hunter2"
	want := definitions.Document{
		Version:          "3.10.8",
		Users:            []definitions.User{{Name: user, Password: password, Tags: []string{"management"}}},
		VHosts:           []definitions.VHost{{Name: vhost, Description: "of the test"}},
		Permissions:      []definitions.Permission{{User: user, VHost: vhost, Configure: "^a", Write: ".*", Read: ""}},
		TopicPermissions: []definitions.TopicPermission{{User: user, VHost: vhost, Exchange: "x", Write: "^a", Read: ".*"}},
		Exchanges: []broker.Exchange{
			{VHost: vhost, Name: "x", Type: "topic", Durable: true, Arguments: map[string]any{"alternate-exchange": "i"}},
			{VHost: vhost, Name: "i", Type: "fanout", Durable: true, Internal: true},
		},
		Policies:         []broker.Policy{{VHost: vhost, Name: "p", Pattern: "^q", ApplyTo: broker.ApplyToQueues, Priority: 3, Definition: map[string]any{"max-length": 50}}},
		OperatorPolicies: []broker.Policy{{VHost: vhost, Name: "o", Pattern: "^q", Definition: map[string]any{"max-length": 40}}},
		Parameters:       []definitions.Parameter{{VHost: vhost, Component: "vhost-limits", Name: "limits", Value: map[string]any{"max-queues": 50}}},
		Queues: []broker.Queue{
			{VHost: vhost, Name: "q1", Durable: true, Arguments: map[string]any{"x-max-length": 5}},
			{VHost: vhost, Name: "q2", Type: broker.Quorum, Durable: true},
		},
		Bindings: []broker.Binding{
			{VHost: vhost, Source: "x", Destination: "q1", RoutingKey: "k.#", Arguments: map[string]any{"n": 1}},
			{VHost: vhost, Source: "x", Destination: "i", ToExchange: true},
			{VHost: vhost, Source: "amq.direct", Destination: "q2", RoutingKey: "ö"},
		},
	}
	put := func(d definitions.Document) error {
		t.Helper()
		text, err := d.JSON()
		must(t, err)
		return client.Import(ctx, text)
	}
	compare := func() definitions.Difference {
		t.Helper()
		text, err := client.Definitions(ctx)
		must(t, err)
		have, err := definitions.Parse(text)
		must(t, err)
		return definitions.Compare(want, have)
	}
	if n := len(compare().Why); n != want.Len()-1 { // the vhost is there
		t.Errorf("%d of %d are missing before: %v", n, want.Len(), compare().Why)
	}
	must(t, put(want))
	must(t, put(want))
	left := fmt.Sprint(compare().Why)
	hidden := s.version.Line() == broker.NewestLine
	if !hidden && left != "[]" || hidden && left != fmt.Sprintf("[exchange \"i\" in vhost %q is missing]", vhost) {
		t.Errorf("after the import: %s (from 4.3.3 on, internal exchanges are not exported)", left)
	}
	exchanges, err := client.Exchanges(ctx, vhost)
	must(t, err)
	if exchanges[len(exchanges)-2].Name != "i" || !exchanges[len(exchanges)-2].Internal {
		t.Errorf("the internal exchange is not there: %+v", exchanges)
	}
	if _, err := connect(t, broker.Target{Key: "user", URL: s.url, Username: user, Password: password}, management.Options{CallTimeout: time.Minute}).Overview(ctx); err != nil {
		t.Errorf("the user cannot log in: %v", err)
	}

	changed := want
	changed.Policies = []broker.Policy{want.Policies[0]}
	changed.Policies[0].Definition = map[string]any{"max-length": 51}
	changed.Queues = []broker.Queue{{VHost: vhost, Name: "q1", Type: broker.Quorum, Durable: true}}
	changed.Exchanges = []broker.Exchange{{VHost: vhost, Name: "x", Type: "direct", Durable: true}}
	must(t, put(changed))
	diff := compare()
	if len(diff.Fixed) > 0 || !strings.Contains(fmt.Sprint(diff.Why), `policy "p" in vhost "`+vhost+`" differs in definition`) {
		t.Errorf("a policy changes, and queues and exchanges do not: %v %v", diff.Why, diff.Fixed)
	}
	testImportRefusals(t, s, vhost, put, client)
}

// testImportRefusals: one that is refused leaves a part behind, and one that is not may do so too.
func testImportRefusals(t *testing.T, s *subject, vhost string, put func(definitions.Document) error, client broker.Client) {
	queue := func(name string, arguments map[string]any) broker.Queue {
		return broker.Queue{VHost: vhost, Name: name, Type: broker.Classic, Durable: true, Arguments: arguments}
	}
	err := put(definitions.Document{Queues: []broker.Queue{queue("a", nil), queue("bad", map[string]any{"x-message-ttl": "abc"}), queue("b", nil)}})
	s.wantKind(t, err, broker.Invalid)
	if !strings.Contains(fmt.Sprint(err), "invalid arg 'x-message-ttl' for queue 'bad'") {
		t.Errorf("the refusal says %q", err)
	}
	eventually(t, func() (bool, string) { // it answers before all are made
		_, first := client.Queue(t.Context(), vhost, "a")
		_, second := client.Queue(t.Context(), vhost, "b")
		return first == nil && second == nil, fmt.Sprint(errors.Join(first, second))
	})
	policy := func(name, key string) broker.Policy {
		return broker.Policy{VHost: vhost, Name: name, Pattern: "^none$", Definition: map[string]any{key: 1}}
	}
	s.wantKind(t, put(definitions.Document{Policies: []broker.Policy{policy("a", "max-length"), policy("bad", "max-lenght"), policy("z", "max-length")}}), broker.Invalid)
	policies, err := client.Policies(t.Context(), vhost)
	must(t, err)
	if names := fmt.Sprint(policies); !strings.Contains(names, " a ^none$") || strings.Contains(names, " z ^none$") {
		t.Errorf("policies are taken up to the one that is wrong, and not after it: %s", names)
	}
	err = put(definitions.Document{Bindings: []broker.Binding{{VHost: vhost, Source: "x", Destination: "absent"}}})
	if told := s.caps.DeprecatedFeatures; !told && err != nil || told && !broker.IsInvalid(err) {
		t.Errorf("a binding to nothing: %v (from 3.13 on it says so)", err)
	}
	s.wantKind(t, client.Import(t.Context(), []byte("{")), broker.Invalid)
}
