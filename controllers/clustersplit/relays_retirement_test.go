package clustersplit

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/retirement"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func TestTheLimitOfARetiringSource(t *testing.T) {
	ctx := t.Context()
	server := brokertest.New(t, brokertest.V4)
	api, err := server.Connector().Connect(server.Target("test"))
	if err != nil {
		t.Fatal(err)
	}
	m := &member{seen: &relay.Cluster{VHosts: map[string]*relay.VHost{"/": {}}, Key: relay.Source}}
	m.Client = api
	change := retirement.Result{Close: []string{"/"}, Open: []string{"/"}, Closures: map[string]record.Closure{"/": {Previous: new(7)}}}
	run := func(add func(*relayWrites)) error {
		w := &relayWrites{members: members{m}, decision: &relay.Decision{Retirement: change}}
		add(w)
		return w.run(ctx, time.Now)
	}
	closeSource := func(w *relayWrites) { w.closeSource(nil) }

	server.FailNext(1, http.StatusForbidden)
	if err := run(closeSource); err != nil {
		t.Errorf("a denied limit is a failure: %v", err)
	}
	server.FailNext(1, http.StatusForbidden)
	if got := m.readAdmission(ctx, false); got.Failure != "" || got.MayClose("/") {
		t.Errorf("a denied reading gives %+v", got)
	}

	err = run(closeSource)
	if err != nil || !m.readAdmission(ctx, true).Refuses("/") {
		t.Errorf("the vhost is not closed: %v", err)
	}
	err = run(func(w *relayWrites) { w.reopenSource(nil) })
	if limit := m.readAdmission(ctx, true).Limits["/"]; limit == nil || *limit != 7 {
		t.Errorf("the limit is not restored: %v", err)
	}

	m.Behind = &v1alpha1.WorkloadCluster{}
	m.Behind.Spec.Limits = &v1alpha1.LimitsSpec{VHosts: []v1alpha1.VHostLimits{{Name: "/", MaxConnections: new(int32(7))}}}
	if m.readAdmission(ctx, false).MayClose("/") {
		t.Error("the split would overwrite spec.limits")
	}
}

func TestTheStatusSaysThatARetiringSourceIsNotFollowed(t *testing.T) {
	for _, retiring := range []bool{false, true} {
		d := &Relayed{Retiring: retiring, Decision: relay.Decision{LeftOn: map[string]int{relay.Source: 1}}}
		warnings := strings.Join(summaryOf(d, time.Now()).Warnings, " ")
		if strings.Contains(warnings, "no longer reach the targets") != retiring {
			t.Errorf("retiring is %t, and the warnings are %q", retiring, warnings)
		}
	}
}

func TestLimitsAreReadOnlyWhereAVHostMayCloseOrOpen(t *testing.T) {
	for name, c := range map[string]struct {
		retiring, closed, read bool
		unreadable             string
	}{
		"a cluster in use":      {},
		"a retiring cluster":    {retiring: true, read: true},
		"a closed source":       {closed: true, read: true},
		"an unreadable cluster": {retiring: true, unreadable: "no route to host"},
	} {
		m, _ := fakeMember(t, relay.Source)
		m.seen.Unreadable = c.unreadable
		var previous relay.Record
		if c.closed {
			previous.Closures = map[string]record.Closure{"/": {}}
		}

		observeAdmission(t.Context(), members{m}, map[string]bool{relay.Source: c.retiring}, previous)
		if read := m.seen.Admission.Limits != nil; read != c.read {
			t.Errorf("%s: the limits were read: %t", name, read)
		}
	}
}

func TestLimitsThatCannotBeReadAreUnknown(t *testing.T) {
	m, server := fakeMember(t, relay.Source)
	server.FailNext(1, http.StatusForbidden)
	if got := m.readAdmission(t.Context(), true); got.Failure == "" || got.Limits != nil {
		t.Errorf("the reading is %+v", got)
	}
}
