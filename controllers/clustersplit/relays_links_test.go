package clustersplit

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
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

func TestAUserWhoseDeletionFailedIsDeletedLater(t *testing.T) {
	s, r := someSplit(), newStorage(t).operator()
	s.DeletionTimestamp = new(metav1.Now())
	runner, _ := fakeMember(t, "runner")
	peer, _ := fakeMember(t, "peer")
	peer.Where.Hosts = []string{"peer:5672"}
	all, working := members{runner, peer}, peer.Client

	name := snapshot.Names{Owner: relay.Owner(s), VHost: "/"}.Link("events", "peer", "runner")
	l := relay.Link{Name: name, VHost: "/", From: "peer", To: "runner", Federation: true, Exchange: "events", Helper: "helper"}

	for _, step := range []struct {
		name, fails      string
		decision         relay.Decision
		hasUser, unswept bool
	}{
		{name: "the creation of the link", decision: relay.Decision{Link: []relay.Link{l}}, hasUser: true},
		{name: "its removal", fails: "DeleteUser", decision: relay.Decision{Unlink: []relay.Link{l}}, hasUser: true},
		{name: "a second failure", fails: "DeleteUser", hasUser: true, unswept: true},
		{name: "the end of the failures"},
	} {
		peer.Client = refusing{working, step.fails}
		out := &Relayed{Decision: step.decision}
		err := r.writeRelays(t.Context(), s, &execution.Course{Plan: &split.Plan{}}, all, followingDecision{}, 0, out)

		_, hasUser := loginsOn(t, peer)[name]
		if hasUser != step.hasUser || out.Unswept != step.unswept || (err != nil) != (step.fails != "") {
			t.Errorf("after %s, the user exists: %t, a deletion waits: %t, and the failure is %v", step.name, hasUser, out.Unswept, err)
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

func TestNoLinkIsCreatedWhereEventsDiscloseItsPassword(t *testing.T) {
	runner, server := fakeMember(t, "runner")
	peer, _ := fakeMember(t, "peer")
	runner.seen.Discloses = "an application reads the events"

	for _, federation := range []bool{false, true} {
		l := relay.Link{Name: "link", VHost: "/", Queue: "orders", From: "peer", To: "runner", Federation: federation}
		if err := (members{runner, peer}).link(t.Context(), l); err == nil || server.Writes() > 0 {
			t.Errorf("%d writes, and the failure is %v", server.Writes(), err)
		}
	}
}

func TestOnlyALinkToTheSourceLogsInToPublish(t *testing.T) {
	target, server := fakeMember(t, "a")
	source, old := fakeMember(t, relay.Source)
	source.Where.Hosts = []string{"source:5672"}
	server.AddQueue(broker.Queue{VHost: "/", Name: "orders", Durable: true})
	old.AddQueue(broker.Queue{VHost: "/", Name: "orders", Durable: true})
	all := members{source, target}

	for _, l := range []relay.Link{{From: "a", To: relay.Source}, {From: relay.Source, To: "a"}} {
		l.Name, l.VHost, l.Queue = "link", "/", "orders"
		check(t, all.link(t.Context(), l))
		login, exists := loginsOn(t, source)[l.Name]
		if !exists || slices.Contains(login.Tags, "impersonator") != (l.To == relay.Source) {
			t.Errorf("the user of the link to %q is %+v", l.To, login)
		}

		check(t, all.unlink(t.Context(), l))
		if shovels, err := target.Shovels(t.Context()); err != nil || len(shovels) > 0 {
			t.Errorf("the shovels are %+v: %v", shovels, err)
		}
	}
}

// shovelLog notes whether a shovel is deleted while another one starts.
type shovelLog struct {
	broker.Client
	mu                sync.Mutex
	starts, deletions int
	overlapped        bool
}

func (c *shovelLog) during(counter *int) {
	c.mu.Lock()
	*counter++
	c.overlapped = c.overlapped || (c.starts > 0 && c.deletions > 0)
	c.mu.Unlock()

	time.Sleep(5 * time.Millisecond)

	c.mu.Lock()
	*counter--
	c.mu.Unlock()
}

func (c *shovelLog) PutFetch(context.Context, broker.Fetch) error {
	c.during(&c.starts)
	return nil
}

func (c *shovelLog) DeleteShovel(_ context.Context, _, name string) error {
	if strings.HasPrefix(name, "declared") {
		c.during(&c.deletions)
	}
	return nil
}

func TestNoShovelStartsWhileAnotherIsDeleted(t *testing.T) {
	m, server := fakeMember(t, "a")
	server.AddQueue(broker.Queue{VHost: "/", Name: "orders", Durable: true})
	log := &shovelLog{Client: m.Client}
	m.Client = log
	m.can.ShovelDeletionsRace = true
	m.seen.VHosts = map[string]*relay.VHost{"/": {Shovels: map[string]relay.Shovel{}}}

	w := &relayWrites{members: members{m}, decision: &relay.Decision{}}
	for i := range 20 {
		l := relay.Link{Name: fmt.Sprint("new", i), VHost: "/", Queue: "orders", From: "a", To: "a"}
		if i%2 == 0 {
			l.Name = fmt.Sprint("declared", i)
			m.seen.VHosts["/"].Shovels[l.Name] = relay.Shovel{Declared: true}
		}
		w.decision.Link = append(w.decision.Link, l)
	}

	linked := w.writeLinks(nil)
	check(t, w.run(t.Context(), time.Now))
	if log.overlapped || !linked.Succeeded() {
		t.Errorf("a start met a deletion: %t", log.overlapped)
	}
}
