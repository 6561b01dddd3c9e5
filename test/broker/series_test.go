package broker_test

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// testShovelArguments checks that a broker rejects x-cancel-on-ha-failover exactly where the capabilities say so, and names the argument.
func testShovelArguments(t *testing.T, s *subject) {
	client := s.client(t)
	vhost := s.vhost(t, client, "")
	must(t, client.PutQueue(t.Context(), broker.Queue{VHost: vhost, Name: "q", Durable: true}))
	fetch := broker.Fetch{VHost: vhost, Name: "warren-contract", From: []string{broker.Within(vhost)}, Queue: "q", Exchange: "amq.fanout",
		Relay: true, Prefetch: 1, Target: s.caps}
	must(t, client.PutFetch(t.Context(), fetch))
	if declared, err := client.Shovels(t.Context()); err != nil || len(declared) != 1 || !declared[0].FailoverSafe {
		t.Errorf("a shovel that takes one message at a time is %+v: %v", declared, err)
	}
	must(t, client.DeleteShovel(t.Context(), vhost, fetch.Name))
	fetch.CancelOnFailover = true
	switch err := client.PutFetch(t.Context(), fetch); {
	case s.caps.ShovelsCancelOnFailover:
		must(t, err)
		must(t, client.DeleteShovel(t.Context(), vhost, fetch.Name))
	case !broker.IsInvalid(err) || !strings.Contains(err.Error(), broker.CancelOnFailover):
		t.Errorf("the answer is %v", err)
	}
}

// testMissingObjects checks that the client never sends the requests that some versions crash on, and that an unchecked one does.
func testMissingObjects(t *testing.T, s *subject) {
	client := s.client(t)
	vhost := s.vhost(t, client, "")
	before := s.leaks(t)
	_, err := client.HoldsNothing(t.Context(), vhost, "absent")
	s.wantKind(t, err, broker.NotFound)
	_, err = client.Declarations(t.Context(), vhost, "absent")
	s.wantKind(t, err, broker.NotFound)
	_, err = client.Tell(t.Context(), vhost, "absent", "text")
	s.wantKind(t, err, broker.NotFound)
	s.wantKind(t, client.Enqueue(t.Context(), vhost, "absent", "text"), broker.NotFound)

	must(t, client.PutQueue(t.Context(), broker.Queue{VHost: vhost, Name: "q", Durable: true}))
	must(t, client.Enqueue(t.Context(), vhost, "q", "text"))
	if nothing, err := client.HoldsNothing(t.Context(), vhost, "q"); nothing || err != nil {
		t.Errorf("the message is not in its queue: %v", err)
	}
	if s.leaks(t) != before {
		t.Fatal("the broker has logged the password")
	}
	if s.version.Line() == "3.13" { // 4.0.5 is installed from Debian, whose build has the fix of 4.0.8
		s.raw(t, http.MethodPost, "/api/queues/"+url.PathEscape(vhost)+"/absent/get", `{"count": 1, "ackmode": "ack_requeue_true", "encoding": "auto"}`)
		eventually(t, func() (bool, string) { return s.leaks(t) > before, "an unchecked get has not logged the password" })
	}
}

// testLockedOperatorPolicies checks that a broker reports the lock, and rejects a write.
func testLockedOperatorPolicies(t *testing.T, s *subject) {
	client := s.client(t)
	vhost := s.vhost(t, client, "")
	writable := func() bool {
		overview, err := client.Overview(t.Context())
		must(t, err)
		return overview.OperatorPoliciesWritable == nil || *overview.OperatorPoliciesWritable
	}
	if !writable() {
		t.Fatal("operator policies are locked by default")
	}
	if s.oldest() { // it has no such setting
		return
	}
	s.lockOperatorPolicies(t, true)
	defer s.lockOperatorPolicies(t, false)
	err := client.PutOperatorPolicy(t.Context(), broker.Policy{VHost: vhost, Name: "p", Pattern: ".*", ApplyTo: broker.ApplyToQueues,
		Definition: map[string]any{"max-length": 1}})
	if s.wantKind(t, err, broker.Invalid); writable() {
		t.Error("the overview does not report the lock")
	}
	_, err = client.OperatorPolicies(t.Context(), vhost)
	must(t, err)
}

// testOwnPermissions checks that an administrator can read the permissions of one user.
func testOwnPermissions(t *testing.T, s *subject) {
	client := s.client(t)
	vhost := s.vhost(t, client, "")
	const user = prefix + "narrow"
	must(t, client.PutUser(t.Context(), broker.User{Name: user, Password: "its password"}))
	want := broker.Permission{VHost: vhost, Configure: "^a", Write: "^b", Read: "^c"}
	must(t, client.PutPermission(t.Context(), user, want))
	if got, err := client.PermissionsOf(t.Context(), user); err != nil || !slices.Equal(got, []broker.Permission{want}) {
		t.Errorf("the permissions are %+v: %v", got, err)
	}
	must(t, client.DeleteUser(t.Context(), user))
	_, err := client.PermissionsOf(t.Context(), user)
	s.wantKind(t, err, broker.NotFound)
}
