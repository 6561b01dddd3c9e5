package clustersplit

import (
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// restartedDuringHold returns an operator that knows only from the stored record that the default vhost of the server is held.
func restartedDuringHold(t *testing.T, s *v1alpha1.ClusterSplit, server *brokertest.Server) *Reconciler {
	held := relay.Record{Version: record.Version, Holds: map[string]map[string]record.Hold{"n/a": {"/": {Stage: record.Stopped}}}}
	packed, err := held.Encode()
	scheme := runtime.NewScheme()
	if err := errors.Join(err, clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}

	login := server.Target("")
	admin := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: desired.AdminSecretName("a")},
		Data:       map[string][]byte{desired.KeyAdminUser: []byte(login.Username), desired.KeyAdminPassword: []byte(login.Password)},
	}
	cluster := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "a", UID: "a"}}
	page := split.Page(s, split.Copies, 0, split.KeyCopies, packed)
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(s, cluster, admin, page).Build()

	return &Reconciler{Options: reconciler.Options{
		Reader: observe.Reader{Cached: api, Direct: api, Connector: server.Connector(), Snapshots: observe.NewSnapshots(time.Now, time.Minute)},
		Writer: apply.Writer{Client: api}, Events: events.NewFakeRecorder(10), Now: time.Now,
	}}
}

func TestADeletedSplitAbandonsItsHolds(t *testing.T) {
	const unlimited = -1

	for name, c := range map[string]struct {
		previous             *int
		foreign, unreachable bool
		want                 int
	}{
		"no previous limit":          {want: unlimited},
		"a previous limit":           {previous: new(500), want: 500},
		"closed by a QueueMigration": {foreign: true, want: 0},
		"an unreachable cluster":     {unreachable: true, want: 0},
	} {
		t.Run(name, func(t *testing.T) {
			s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "split"}}
			owner := relay.Owner(s)
			if c.foreign {
				owner = "another"
			}

			server := brokertest.New(t, brokertest.V4)
			server.AddExchange(closure.Exclusive(owner, c.previous).Marker("/"))
			api, err := server.Connector().Connect(server.Target("test"))
			if err == nil {
				err = api.PutLimit(t.Context(), broker.Limit{Of: "/", Name: broker.MaxConnections})
			}
			if err != nil {
				t.Fatal(err)
			}

			r := restartedDuringHold(t, s, server)
			server.Unavailable(c.unreachable)
			if _, err := r.finalize(t.Context(), s); err != nil {
				t.Fatalf("the deletion is blocked: %v", err)
			}
			server.Unavailable(false)

			limits, err := api.VHostLimits(t.Context())
			got := unlimited
			if limit := closure.LimitIn(limits, "/"); limit != nil {
				got = *limit
			}
			if err != nil || got != c.want {
				t.Errorf("the limit is %d, want %d: %v", got, c.want, err)
			}
			if reasons := closure.Of(server.Exchanges("/")); (reasons != nil) != (c.want == 0) {
				t.Errorf("the reasons are %+v", reasons)
			}
			if warnings := len(r.Events.(*events.FakeRecorder).Events); (warnings > 0) != c.unreachable {
				t.Errorf("there are %d events", warnings)
			}
		})
	}
}

func TestARevocationOpensOnlyTheVHostsThatTheSplitHolds(t *testing.T) {
	m, server := fakeMember(t, "a")
	server.AddVHost("other")
	check(t, m.vhost("/").Close(t.Context(), "split"))
	check(t, m.vhost("other").Close(t.Context(), "migration"))

	server.FailNext(1, http.StatusForbidden)
	if err := openAll(t.Context(), m.Broker, "split"); err == nil {
		t.Error("a failed listing of the limits is no failure")
	}

	check(t, openAll(t.Context(), m.Broker, "split"))
	for vhost, want := range map[string]bool{"/": false, "other": true} {
		if _, closed := server.VHostLimit(vhost, broker.MaxConnections); closed != want {
			t.Errorf("vhost %s is closed: %t", vhost, closed)
		}
	}
}

func TestAHoldDisconnectsOnlyTheClientsOfItsVHosts(t *testing.T) {
	m, server := fakeMember(t, "a")
	var inOther atomic.Bool
	server.Clients("shop", "/", func() {})
	server.Clients("billing", "other", func() { inOther.Store(true) })

	server.FailNext(1, http.StatusForbidden)
	if err := disconnectApplications(t.Context(), m.Client, []string{"/"}); err == nil {
		t.Error("a failed listing of the connections is no failure")
	}

	server.ForgetRequests()
	check(t, disconnectApplications(t.Context(), m.Client, []string{"/"}))
	if closes := server.Writes(); closes != 1 || inOther.Load() {
		t.Errorf("%d connections were closed; that of the other vhost: %t", closes, inOther.Load())
	}
}

func TestASplitIsNotDeletedWhileItsHoldsAreUnknown(t *testing.T) {
	s := someSplit()
	held := relay.Record{Version: record.Version, Holds: map[string]map[string]record.Hold{"n/gone": {"/": {Stage: record.Stopped}}}}
	packed, err := held.Encode()
	check(t, err)

	for _, fails := range []string{"get", "list", ""} {
		k := newStorage(t, split.Page(s, split.Copies, 0, split.KeyCopies, packed))
		k.fails = fails
		r, warnings := k.operator(), events.NewFakeRecorder(1)
		r.Events = warnings

		if err := r.abandonHolds(t.Context(), s); errors.Is(err, errRefused) != (fails != "") || len(warnings.Events) > 0 {
			t.Errorf("when %q fails, there are %d events, and the failure is %v", fails, len(warnings.Events), err)
		}
	}
}

func TestWithoutAHoldNoConnectionIsRead(t *testing.T) {
	m, server := fakeMember(t, "a")
	w := &relayWrites{split: someSplit(), members: members{m}, decision: &relay.Decision{}}
	w.beginHolds()
	check(t, w.run(t.Context(), time.Now))

	if requests := server.Requests(); len(requests) > 0 {
		t.Errorf("the requests are %+v", requests)
	}
}
