package clustersplit

import (
	"errors"
	"net/http"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAFederationLinkIsRemovedFromTheClustersThatRespond(t *testing.T) {
	for name, c := range map[string]struct {
		unreadable, failing      string
		upstreamStays, userStays bool
	}{
		"both respond":             {},
		"the runner is unreadable": {unreadable: "runner", upstreamStays: true},
		"the peer is unreadable":   {unreadable: "peer", userStays: true},
		"the runner fails":         {failing: "runner", upstreamStays: true, userStays: true},
	} {
		runner, server := fakeMember(t, "runner")
		peer, _ := fakeMember(t, "peer")
		peer.Where.Hosts = []string{"peer:5672"}
		all := members{runner, peer}

		l := relay.Link{Name: "link", VHost: "/", From: "peer", To: "runner", Federation: true, Exchange: "events", Helper: "helper"}
		check(t, all.link(t.Context(), l))

		if c.unreadable != "" {
			all.at(c.unreadable).seen.Unreadable = "no route to host"
		}
		if c.failing != "" {
			server.FailNext(1, http.StatusForbidden)
		}
		err := all.unlink(t.Context(), l)
		if (err != nil) != (c.failing != "") {
			t.Errorf("%s: the failure is %v", name, err)
		}

		upstreams, err := runner.Upstreams(t.Context(), "/")
		check(t, err)
		_, hasUpstream := upstreams[l.Name]
		_, hasUser := loginsOn(t, peer)[l.Name]
		if hasUpstream != c.upstreamStays || hasUser != c.userStays {
			t.Errorf("%s: the upstream stays: %t, and the user: %t", name, hasUpstream, hasUser)
		}
	}
}

func TestUsersWithoutALinkAreDeletedAfterEachOutage(t *testing.T) {
	s, r := someSplit(), &Reconciler{}
	m, _ := fakeMember(t, "a")
	working := m.Client

	orphan := snapshot.Names{Owner: relay.Owner(s), VHost: "/"}.Link("orders", "a", "b")
	check(t, m.PutUserHash(t.Context(), broker.User{Name: "app", Hash: someHash}))

	for _, step := range []struct {
		name, unreadable, fails string
		deletes                 bool
	}{
		{name: "the first reading", deletes: true},
		{name: "a later reading"},
		{name: "an outage", unreadable: "no route to host"},
		{name: "a failed listing", fails: "Users"},
		{name: "a failed deletion", fails: "DeleteUser"},
		{name: "the end of the failures", deletes: true},
	} {
		check(t, m.PutUserHash(t.Context(), broker.User{Name: orphan, Hash: someHash}))
		m.seen.Unreadable = step.unreadable
		m.Client = refusing{working, step.fails}
		err := r.checkUsers(t.Context(), s, members{m})

		logins := loginsOn(t, m)
		_, hasOrphan := logins[orphan]
		_, hasApplication := logins["app"]
		if hasOrphan == step.deletes || !hasApplication || errors.Is(err, errRefused) != (step.fails != "") {
			t.Errorf("%s: the users are %v, and the failure is %v", step.name, logins, err)
		}
	}
}

func TestOnlyTheRejectionOfASubscriptionIsIgnored(t *testing.T) {
	for kind, ignored := range map[broker.ErrorKind]bool{broker.Invalid: true, broker.NotFound: true, broker.Unauthorized: false} {
		if err := unlessRejected(&broker.Error{Kind: kind}); (err == nil) != ignored {
			t.Errorf("%v gives %v", kind, err)
		}
	}
}
