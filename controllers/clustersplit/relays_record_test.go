package clustersplit

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// storage is a Kubernetes whose calls of one verb fail.
type storage struct {
	client.Client
	fails   string
	applies int
}

func newStorage(t *testing.T, objects ...client.Object) *storage {
	scheme := runtime.NewScheme()
	check(t, errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))

	k := &storage{}
	k.Client = fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).WithInterceptorFuncs(interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
			if k.fails == "get" {
				return errRefused
			}
			return c.Get(ctx, key, o, options...)
		},
		List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
			if k.fails == "list" {
				return errRefused
			}
			return c.List(ctx, list, options...)
		},
		Apply: func(ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, options ...client.ApplyOption) error {
			if k.fails == "apply" {
				return errRefused
			}
			k.applies++
			return c.Apply(ctx, o, options...)
		},
	}).Build()
	return k
}

// operator returns one that has just started.
func (k *storage) operator() *Reconciler {
	return &Reconciler{Options: reconciler.Options{
		Reader: observe.Reader{Cached: k, Direct: k}, Writer: apply.Writer{Client: k}, Events: &events.FakeRecorder{}, Now: time.Now,
	}}
}

func recordOfExchanges(n int) relay.Record {
	entries := map[string]*record.Entry{}
	for i := range n {
		entries[record.ExchangeID(fmt.Sprint(i))] = &record.Entry{Want: record.AnyShape}
	}
	return relay.Record{Version: record.Version, VHosts: map[string]map[string]*record.Entry{"/": entries}}
}

func storeCopies(t *testing.T, r *Reconciler, copies relay.Record) error {
	w := &relayWrites{split: someSplit(), decision: &relay.Decision{Record: copies}}
	r.storeRecord(w)
	return w.run(t.Context(), time.Now)
}

func TestTheRecordOfCopiesIsStoredWhenItChanges(t *testing.T) {
	k := newStorage(t)
	r := k.operator()

	for _, step := range []struct {
		name, fails      string
		exchanges        int
		applies, outlast int
	}{
		{name: "nothing to record"},
		{name: "a failed listing", fails: "list", exchanges: 2},
		{name: "a failed write", fails: "apply", exchanges: 2},
		{name: "the first record", exchanges: 2, applies: 1, outlast: 2},
		{name: "the same record", exchanges: 2, outlast: 2},
		{name: "a failed change", fails: "apply", exchanges: 3, outlast: 2},
		{name: "the change again", exchanges: 3, applies: 1, outlast: 3},
		{name: "an emptied record", applies: 1},
	} {
		k.fails, k.applies = step.fails, 0
		err := storeCopies(t, r, recordOfExchanges(step.exchanges))
		if errors.Is(err, errRefused) != (step.fails != "") || k.applies != step.applies {
			t.Errorf("%s: %d writes, and the failure is %v", step.name, k.applies, err)
		}

		recalled, err := k.operator().recallRelays(t.Context(), someSplit())
		if err != nil || recalled.record.Len() != step.outlast {
			t.Errorf("%s: a restarted operator knows %d entries: %v", step.name, recalled.record.Len(), err)
		}
	}
}

func TestARecordThatIsTooLargeLosesItsCopies(t *testing.T) {
	k := newStorage(t)
	if err := storeCopies(t, k.operator(), recordOfExchanges(relay.MostRecorded+1)); err == nil {
		t.Error("the loss is not reported")
	}

	recalled, err := k.operator().recallRelays(t.Context(), someSplit())
	if err != nil || recalled.record.Len() != 0 {
		t.Errorf("a restarted operator knows %d entries: %v", recalled.record.Len(), err)
	}
}

func TestOnlyARestartedOperatorReadsTheRecords(t *testing.T) {
	s := someSplit()
	damaged := []byte("damaged")
	k := newStorage(t, split.Page(s, split.Copies, 0, split.KeyCopies, damaged), followedSecret(s, damaged))
	r := k.operator()

	k.fails = "get"
	_, copiesErr := r.recallRelays(t.Context(), s)
	_, followedErr := r.recallFollowing(t.Context(), s)
	if copiesErr == nil || followedErr == nil {
		t.Errorf("a failed read is taken for a missing record: %v, %v", copiesErr, followedErr)
	}

	k.fails = ""
	copies, err := r.recallRelays(t.Context(), s)
	if err != nil || copies.stored != nil {
		t.Errorf("a damaged record of copies counts as stored: %v", err)
	}
	followed, err := r.recallFollowing(t.Context(), s)
	if err != nil || string(followed.stored) != string(damaged) {
		t.Errorf("the record of users and policies is %+v: %v", followed, err)
	}
	r.rememberRelays(s, copies, relay.Decision{})

	k.fails = "get"
	_, copiesErr = r.recallRelays(t.Context(), s)
	_, followedErr = r.recallFollowing(t.Context(), s)
	check(t, errors.Join(copiesErr, followedErr))
}

func storeUsers(t *testing.T, r *Reconciler, s *v1alpha1.ClusterSplit, state *following) error {
	w := &relayWrites{split: s, decision: &relay.Decision{}}
	r.storeFollowing(w, followingDecision{state: state})
	return w.run(t.Context(), time.Now)
}

func TestTheRecordOfUsersIsStoredWhenItChanges(t *testing.T) {
	k := newStorage(t)
	state := &following{}

	for _, step := range []struct {
		name, fails, record string
		applies             int
	}{
		{name: "a failed read", fails: "get", record: "one"},
		{name: "the first record", record: "one", applies: 1},
		{name: "the same record", record: "one"},
		{name: "a failed change", fails: "apply", record: "two"},
		{name: "the change again", record: "two", applies: 1},
	} {
		k.fails, k.applies = step.fails, 0
		state.encoded = []byte(step.record)
		err := storeUsers(t, k.operator(), someSplit(), state)
		if errors.Is(err, errRefused) != (step.fails != "") || k.applies != step.applies {
			t.Errorf("%s: %d writes, and the failure is %v", step.name, k.applies, err)
		}
	}
}

func TestTheRecordOfUsersGoesOnlyWithTheRelays(t *testing.T) {
	for name, c := range map[string]struct {
		deleted, removeRelays, foreign, stays bool
		failure                               string
	}{
		"the relays are removed":       {deleted: true, removeRelays: true},
		"the relays stay":              {deleted: true, stays: true},
		"a foreign Secret, at the end": {deleted: true, removeRelays: true, foreign: true, stays: true},
		"a foreign Secret":             {foreign: true, stays: true, failure: "rename it"},
	} {
		s := someSplit()
		s.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: fmt.Sprint(c.removeRelays)}
		if c.deleted {
			s.DeletionTimestamp = new(metav1.Now())
		}
		secret := followedSecret(s, []byte("before"))
		if c.foreign {
			secret.Labels = nil
		}

		r := newStorage(t, secret).operator()
		err := storeUsers(t, r, s, &following{encoded: []byte("after")})
		if (err != nil) != (c.failure != "") || !strings.Contains(fmt.Sprint(err), c.failure) {
			t.Errorf("%s: the failure is %v", name, err)
		}

		live, err := r.findFollowed(t.Context(), s)
		check(t, err)
		if untouched := live != nil && string(live.Data[followedKey]) == "before"; untouched != c.stays {
			t.Errorf("%s: the Secret is %+v", name, live)
		}
	}
}

func TestAVHostJoinsThePlanOnlyAfterEveryWrite(t *testing.T) {
	for name, c := range map[string]struct {
		added                  []string
		brokerFails, kubeFails string
		amended                bool
	}{
		"no change":       {},
		"a new vhost":     {added: []string{"new"}, amended: true},
		"a broker fails":  {added: []string{"new"}, brokerFails: "PutVHost"},
		"the store fails": {added: []string{"new"}, kubeFails: "apply"},
	} {
		m, _ := fakeMember(t, "a")
		m.At.Cluster = &v1alpha1.WorkloadCluster{}
		check(t, m.PutUserHash(t.Context(), broker.User{Name: "warren", Hash: someHash}))
		m.Client = refusing{m.Client, c.brokerFails}
		k := newStorage(t)
		k.fails = c.kubeFails

		w := &relayWrites{split: someSplit(), members: members{m}, decision: &relay.Decision{}}
		w.decision.VHosts.Added = c.added
		w.decision.VHosts.Members = []*relay.Cluster{m.seen}
		approved := &execution.Course{Plan: &split.Plan{}}
		k.operator().amendVHosts(w, approved, nil)
		err := w.run(t.Context(), time.Now)

		amended := len(approved.Plan.WithoutQueues) > 0
		if amended != c.amended || (k.applies > 0) != c.amended || errors.Is(err, errRefused) != (c.brokerFails+c.kubeFails != "") {
			t.Errorf("%s: the plan is amended: %t, after %d writes, and the failure is %v", name, amended, k.applies, err)
		}
	}
}
