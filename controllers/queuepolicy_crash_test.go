package controllers_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/queuepolicy"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// life of a Warren with a clock of its own, that may die before and after each write.
type life struct {
	t       *testing.T
	kube    client.WithWatch
	time    time.Time
	dies    func() bool
	events  *events.FakeRecorder
	story   []string
	started time.Time
	deleted metav1.Time
}

// mortal is Warren with one QueuePolicy and one broker.
type mortal struct {
	life
	server *brokertest.Server
	api    broker.Client // of somebody else
	warren *queuepolicy.Reconciler
	writes int
}

// death is what a panic at a boundary carries.
type death struct{}

const mortalPoll = 30 * time.Second

// newLife in a Kubernetes with these objects, whose statuses are written apart.
func newLife(t *testing.T, index func(*fake.ClientBuilder), objects ...client.Object) life {
	t.Helper()
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{corev1.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			t.Fatal(err)
		}
	}
	builder := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).WithStatusSubresource(&v1alpha1.QueuePolicy{}, &v1alpha1.QueueMigration{})
	index(builder)
	begun := time.Date(2027, 3, 1, 9, 0, 0, 0, time.UTC)
	return life{t: t, kube: builder.Build(), time: begun, started: begun, dies: func() bool { return false }}
}

// rabbit is the Secret of a broker that Warren does not run.
func rabbit(name string) *corev1.Secret {
	return &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "apps", Name: name}, Data: map[string][]byte{
		"managementUri": []byte("http://" + name + ":15672"), "username": []byte("warren"), "password": []byte("secret"),
	}}
}

func newMortal(t *testing.T, version string) *mortal {
	t.Helper()
	m := &mortal{server: brokertest.New(t, version)}
	m.server.SetNodes(brokertest.Node("rabbit@a"), brokertest.Node("rabbit@b"), brokertest.Node("rabbit@c"))
	m.server.SetCredentials("warren", "secret")
	m.life = newLife(t, func(builder *fake.ClientBuilder) {
		for name, values := range observe.PolicyIndexes {
			builder.WithIndex(&v1alpha1.QueuePolicy{}, name, func(o client.Object) []string { return values(o.(*v1alpha1.QueuePolicy)) })
		}
	}, rabbit("rabbit"))
	var err error
	if m.api, err = m.server.Connector().Connect(m.server.Target("somebody")); err != nil {
		t.Fatal(err)
	}
	m.begin()
	return m
}

// begin is a new process, that remembers nothing.
func (m *mortal) begin() {
	m.warren = &queuepolicy.Reconciler{Options: m.options(mortalConnector{m.server.Connector(), m})}
}

// options of a new process.
func (m *life) options(connector broker.Connector) reconciler.Options {
	cached := interceptor.NewClient(m.kube, interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, into client.Object, options ...client.GetOption) error {
			err := c.Get(ctx, key, into, options...)
			if err == nil && into.GetDeletionTimestamp() != nil {
				into.SetDeletionTimestamp(&m.deleted) // by the clock of the test
			}
			return err
		},
	})
	m.events = events.NewFakeRecorder(10_000)
	return reconciler.Options{
		Reader: observe.Reader{Cached: cached, Direct: m.kube, Connector: connector, Snapshots: observe.NewSnapshots(m.now, mortalPoll)},
		Writer: apply.Writer{Client: interceptor.NewClient(m.kube, interceptor.Funcs{
			Patch: func(ctx context.Context, c client.WithWatch, object client.Object, patch client.Patch, options ...client.PatchOption) error {
				defer m.boundary()()
				return c.Patch(ctx, object, patch, options...)
			},
			SubResourcePatch: func(ctx context.Context, c client.Client, name string, object client.Object, patch client.Patch, options ...client.SubResourcePatchOption) error {
				defer m.boundary()()
				return c.SubResource(name).Patch(ctx, object, patch, options...)
			},
		})},
		Connector: connector, Events: m.events, Now: m.now, PollInterval: mortalPoll, Concurrency: 1,
	}
}

// now moves on with every look at it.
func (m *life) now() time.Time {
	m.time = m.time.Add(time.Millisecond)
	return m.time
}

// boundary is before a write, and what it answers after it.
func (m *life) boundary() (after func()) {
	die := func() {
		if m.dies() {
			panic(death{})
		}
	}
	die()
	return die
}

func (m *life) tell(format string, args ...any) {
	m.story = append(m.story, m.time.Sub(m.started).Round(time.Second).String()+" "+fmt.Sprintf(format, args...))
}

// pass once over the QueuePolicy, and let the time go by that Warren asks for.
func (m *mortal) pass(p *v1alpha1.QueuePolicy) { m.reconcile(m.warren, p, m.begin) }

// reconcile an object once. begin is called when Warren dies meanwhile.
func (m *life) reconcile(warren reconcile.Reconciler, object client.Object, begin func()) {
	defer func() {
		switch r := recover(); r.(type) {
		case nil:
		case death:
			m.tell("dies")
			begin()
			m.time = m.time.Add(time.Second)
		default:
			panic(r)
		}
	}()
	result, err := warren.Reconcile(m.t.Context(), ctrl.Request{NamespacedName: client.ObjectKeyFromObject(object)})
	if err != nil {
		m.tell("error: %v", err)
	}
	if result.RequeueAfter == 0 {
		result.RequeueAfter = time.Second
	}
	m.time = m.time.Add(result.RequeueAfter)
}

type mortalConnector struct {
	broker.Connector
	m *mortal
}

func (c mortalConnector) Connect(target broker.Target) (broker.Client, error) {
	api, err := c.Connector.Connect(target)
	return mortalClient{api, c.m}, err
}

// mortalClient may be the last that a process does.
type mortalClient struct {
	broker.Client
	m *mortal
}

func (c mortalClient) write(what string, do func() error) error {
	defer c.m.boundary()()
	c.m.writes++
	err := do()
	c.m.tell("%s: %v", what, err)
	return err
}

func (c mortalClient) PutPolicy(ctx context.Context, p broker.Policy) error {
	return c.write(fmt.Sprintf("put %s %s %d %s", p.Name, p.Pattern, p.Priority, policy.Describe(p.Definition)), func() error { return c.Client.PutPolicy(ctx, p) })
}

func (c mortalClient) DeletePolicy(ctx context.Context, vhost, name string) error {
	return c.write("delete "+name, func() error { return c.Client.DeletePolicy(ctx, vhost, name) })
}

func (c mortalClient) PutOperatorPolicy(ctx context.Context, p broker.Policy) error {
	return c.write(fmt.Sprintf("put operator %s %s %s", p.Name, p.Pattern, policy.Describe(p.Definition)), func() error { return c.Client.PutOperatorPolicy(ctx, p) })
}

func (c mortalClient) DeleteOperatorPolicy(ctx context.Context, vhost, name string) error {
	return c.write("delete operator "+name, func() error { return c.Client.DeleteOperatorPolicy(ctx, vhost, name) })
}

func (c mortalClient) PutExchange(ctx context.Context, e broker.Exchange) error {
	return c.write("declare exchange "+e.Name, func() error { return c.Client.PutExchange(ctx, e) })
}

func (c mortalClient) PutQueue(ctx context.Context, q broker.Queue) error {
	return c.write("declare queue "+q.Name, func() error { return c.Client.PutQueue(ctx, q) })
}

func (c mortalClient) PutBinding(ctx context.Context, b broker.Binding) error {
	return c.write("bind "+b.Destination, func() error { return c.Client.PutBinding(ctx, b) })
}

func (c mortalClient) DeleteBinding(ctx context.Context, b broker.Binding) error {
	return c.write("unbind "+b.Destination, func() error { return c.Client.DeleteBinding(ctx, b) })
}

func (c mortalClient) DeleteUnusedExchange(ctx context.Context, vhost, name string) error {
	return c.write("delete exchange "+name, func() error { return c.Client.DeleteUnusedExchange(ctx, vhost, name) })
}

func (c mortalClient) DeleteEmptyQueue(ctx context.Context, vhost, name string) error {
	return c.write("delete queue "+name, func() error { return c.Client.DeleteEmptyQueue(ctx, vhost, name) })
}

var (
	firstSeed = flag.Uint64("first-seed", 0, "the first of the lives of TestWhateverIsAskedNothingIsLost")
	seeds     = flag.Uint64("seeds", 12, "how many there are")
)

// mortalQueues hold messages that no policy of Warren may cost.
var mortalQueues = []string{"orders.1", "orders.2", "orders.3", "payments.1"}

// randomSpec is something that a person might ask for, without any acceptance of loss.
func randomSpec(chance *rand.Rand, spec *v1alpha1.QueuePolicySpec) {
	one := func(n int) bool { return chance.IntN(n) == 0 }
	length := func() *int64 { n := int64(700 + 100*chance.IntN(3)); return &n }
	spec.Pattern = []string{"^orders", `^orders\.[12]`, "^payments", ".*", `(?<!x)\.1$`}[chance.IntN(5)]
	spec.Priority = int32(chance.IntN(3))
	spec.Limits, spec.HardLimits, spec.DeadLetter, spec.Rollout, spec.Definition = nil, nil, nil, nil, nil
	if one(2) {
		spec.Limits = &v1alpha1.QueueLimits{MaxLength: length()}
	}
	if one(3) {
		spec.HardLimits = &v1alpha1.HardLimits{MaxLength: length()}
	}
	if one(3) {
		spec.DeadLetter = &v1alpha1.DeadLetterSpec{Exchange: "dlx", Queue: []string{"dead.a", "dead.b", "orders.dead"}[chance.IntN(3)]}
	}
	if one(3) {
		size := int32(1 + chance.IntN(3))
		spec.Rollout = &v1alpha1.RolloutSpec{BatchSize: size, Soak: &metav1.Duration{Duration: time.Second}}
	}
	if spec.Limits == nil && spec.HardLimits == nil && spec.DeadLetter == nil || one(4) {
		version := int32(2)
		spec.QueueVersion = &version
	} else {
		spec.QueueVersion = nil
	}
}

// Whatever a person asks for, one thing after another, and wherever Warren dies: no message is dropped that nobody agreed to lose,
// somebody else's policies stay, it comes to rest, and a deletion leaves nothing.
func TestWhateverIsAskedNothingIsLost(t *testing.T) {
	t.Parallel()
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		for _, version := range []string{brokertest.V3, brokertest.V4} {
			chance := rand.New(rand.NewPCG(seed, 7))
			m := newMortal(t, version)
			if fault := m.live(chance); fault != nil {
				t.Fatalf("seed %d, %s: %v\n%s", seed, version, fault, strings.Join(m.story, "\n"))
			}
		}
	}
}

// mine is a QueuePolicy for the broker of m.
func (m *mortal) mine(edit ...func(*v1alpha1.QueuePolicySpec)) *v1alpha1.QueuePolicy {
	two := int32(2)
	p := &v1alpha1.QueuePolicy{
		ObjectMeta: metav1.ObjectMeta{Namespace: "apps", Name: "mine", UID: "1", Generation: 1, CreationTimestamp: metav1.NewTime(m.time)},
		Spec: v1alpha1.QueuePolicySpec{
			ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: "rabbit"}, VHost: "/", Pattern: "^orders", QueueVersion: &two,
			Replication: v1alpha1.ReplicationSpec{Mode: v1alpha1.ReplicationNone}, AcceptMaskedKeys: true,
		},
	}
	for _, f := range edit {
		f(&p.Spec)
	}
	if err := m.kube.Create(m.t.Context(), p); err != nil {
		m.t.Fatal(err)
	}
	return p
}

// until it holds, passes are made.
func (m *mortal) until(p *v1alpha1.QueuePolicy, what string, holds func() bool) {
	m.t.Helper()
	for range 100 {
		if holds() {
			return
		}
		m.pass(p)
	}
	m.t.Fatalf("%s does not come true: %+v\n%s", what, m.read(p).Status, strings.Join(m.story, "\n"))
}

func (m *mortal) read(p *v1alpha1.QueuePolicy) *v1alpha1.QueuePolicy {
	m.t.Helper()
	var out v1alpha1.QueuePolicy
	if err := m.kube.Get(m.t.Context(), client.ObjectKeyFromObject(p), &out); client.IgnoreNotFound(err) != nil {
		m.t.Fatal(err)
	}
	return &out
}

func (m *life) delete(objects ...client.Object) {
	m.t.Helper()
	m.deleted = metav1.NewTime(m.time)
	for _, object := range objects {
		if err := m.kube.Delete(m.t.Context(), object); err != nil {
			m.t.Fatal(err)
		}
	}
}

// E2: a connection Secret that goes with its QueuePolicy, as when a namespace is deleted, is still good for taking back what was made
// with it. A Warren that never saw it waits a minute, and says what stays.
func TestTheSecretGoesWithItsPolicy(t *testing.T) {
	for _, restarted := range []bool{false, true} {
		t.Run(fmt.Sprintf("Warren restarted %v", restarted), func(t *testing.T) {
			m := newMortal(t, brokertest.V4)
			p := m.mine()
			m.until(p, "the policy is there", func() bool { return len(m.server.Policies("/")) == 1 && m.read(p).Status.InForce != "" })
			m.delete(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "apps", Name: "rabbit"}}, p)
			if restarted {
				m.begin()
			}
			begun := m.time
			m.until(p, "the object is gone", func() bool { return m.read(p).Name == "" })
			if left := m.server.Policies("/"); restarted != (len(left) == 1) {
				t.Errorf("the broker has %+v", left)
			}
			if took := m.time.Sub(begun); took > 2*time.Minute {
				t.Errorf("it took %s", took)
			}
		})
	}
}

// A rollout with hard limits is taken back with them, and they come back when it took them away.
func TestHardLimitsAreRolledBack(t *testing.T) {
	m := newMortal(t, brokertest.V4)
	m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
	length := int64(1000)
	p := m.mine(func(spec *v1alpha1.QueuePolicySpec) {
		spec.HardLimits = &v1alpha1.HardLimits{MaxLength: &length}
		spec.Rollout = &v1alpha1.RolloutSpec{BatchSize: 5, Soak: &metav1.Duration{Duration: time.Second}}
	})
	edit := func(f func(*v1alpha1.QueuePolicySpec)) {
		p = m.read(p)
		f(&p.Spec)
		p.Generation++
		if err := m.kube.Update(t.Context(), p); err != nil {
			t.Fatal(err)
		}
	}
	is := func(rollout string) func() bool {
		return func() bool {
			return m.read(p).Status.Rollout == rollout && m.read(p).Status.ObservedGeneration == p.Generation
		}
	}
	m.until(p, "the rollout is done", is("done"))
	edit(func(spec *v1alpha1.QueuePolicySpec) { spec.HardLimits = nil })
	m.until(p, "the hard limits are gone", func() bool { return is("done")() && len(m.server.OperatorPolicies("/")) == 0 })
	edit(func(spec *v1alpha1.QueuePolicySpec) { spec.Rollout.RollBack = true })
	m.until(p, "it is taken back", is("rolled back"))
	if n := m.limitOf("orders.1"); n != length {
		t.Errorf("the limit is %d\n%s", n, strings.Join(m.story, "\n"))
	}
	edit(func(spec *v1alpha1.QueuePolicySpec) {
		spec.HardLimits, spec.Rollout.RollBack = &v1alpha1.HardLimits{Expires: &metav1.Duration{Duration: time.Hour}}, false
		spec.AcceptDataLoss = true
	})
	m.until(p, "others are there", is("done"))
	edit(func(spec *v1alpha1.QueuePolicySpec) { spec.Rollout.RollBack = true })
	m.until(p, "it is taken back", is("rolled back"))
	if got := m.server.OperatorPolicies("/"); len(got) != 1 || got[0].Definition["max-length"] != length || got[0].Definition["expires"] != nil {
		t.Errorf("the operator policies are %v\n%s", got, strings.Join(m.story, "\n"))
	}
}

// A deletion, or a narrower pattern, that would have another policy drop messages, or the queue, waits until somebody has agreed.
func TestNobodyLosesMessagesToThePolicyBelow(t *testing.T) {
	for _, c := range []struct{ way, key string }{{"deleted", "max-length"}, {"narrower", "max-length"}, {"deleted", "message-ttl"}, {"deleted", "expires"}, {"narrower", "expires"}} {
		way := c.way
		t.Run(way+" above "+c.key, func(t *testing.T) {
			m := newMortal(t, brokertest.V4)
			m.server.AddQueue(broker.Queue{VHost: "/", Name: "orders.1", Durable: true})
			p := m.mine(func(spec *v1alpha1.QueuePolicySpec) { spec.Priority = 1 })
			m.until(p, "the policy is in force", func() bool { return m.read(p).Status.InForce == "1/1" })
			m.server.SetPolicy(broker.Policy{VHost: "/", Name: "below", Pattern: ".*", ApplyTo: broker.ApplyToQueues, Definition: map[string]any{c.key: int64(10)}})
			m.server.Publish("/", "orders.1", 500)
			if way == "deleted" {
				m.delete(p)
			} else {
				p = m.read(p)
				p.Spec.Pattern, p.Generation = "^payments", 2
				if err := m.kube.Update(t.Context(), p); err != nil {
					t.Fatal(err)
				}
			}
			for range 6 {
				m.pass(p)
			}
			if q, err := m.api.Queue(t.Context(), "/", "orders.1"); err != nil || *q.Policy != "mine" || m.server.Ready("/", "orders.1") != 500 {
				t.Fatalf("the queue is left to %q with %d of 500 messages, %v", *q.Policy, m.server.Ready("/", "orders.1"), err)
			}
			said := ""
			for _, c := range m.read(p).Status.Conditions {
				said += c.Message
			}
			if !strings.Contains(said, c.key+` of policy "below"`) || !strings.Contains(said, "acceptDataLoss") {
				t.Errorf("nobody is told why: %s", said)
			}
			accepting := m.read(p)
			accepting.Spec.AcceptDataLoss = true
			accepting.Generation++
			if err := m.kube.Update(t.Context(), accepting); err != nil {
				t.Fatal(err)
			}
			m.until(p, "what was accepted happens", func() bool {
				q, err := m.api.Queue(t.Context(), "/", "orders.1")
				return err == nil && *q.Policy == "below" && (m.server.Ready("/", "orders.1") == 10) == (c.key == "max-length")
			})
		})
	}
}

func (m *mortal) live(chance *rand.Rand) error {
	for _, name := range mortalQueues {
		m.server.AddQueue(broker.Queue{VHost: "/", Name: name, Durable: true})
	}
	theirs := broker.Policy{VHost: "/", Name: "theirs", Pattern: ".*", Priority: -1, ApplyTo: broker.ApplyToQueues, Definition: map[string]any{"max-length": int64(100), "overflow": "reject-publish"}}
	drops := false
	switch chance.IntN(4) {
	case 0, 1:
		m.server.SetPolicy(theirs)
	case 2:
		drops = true
		delete(theirs.Definition, "overflow")
		m.server.SetPolicy(theirs)
	}
	foreign := m.server.Policies("/")
	p := m.mine(func(spec *v1alpha1.QueuePolicySpec) { randomSpec(chance, spec) })
	for range 4 {
		m.tell("spec: %s", describeSpec(p))
		over := m.rolloutOver(p)
		before := m.rolledOutPolicies()
		if err := m.rest(chance, p); err != nil {
			return err
		}
		if !drops {
			if err := m.drift(chance, p); err != nil {
				return err
			}
		}
		if clusters := m.read(p).Status.Clusters; p.Spec.Rollout != nil && clusters[0].Rollout != nil && chance.IntN(2) == 0 {
			if err := m.rollBack(chance, p, over, before); err != nil {
				return err
			}
		}
		for _, name := range mortalQueues {
			if !drops || m.limitOf(name) != 100 { // at that limit new messages are dropped, as its owner wants
				m.server.Publish("/", name, chance.IntN(600))
			}
		}
		if err := m.kube.Get(m.t.Context(), client.ObjectKeyFromObject(p), p); err != nil {
			return err
		}
		p.Generation++
		randomSpec(chance, &p.Spec)
		if err := m.kube.Update(m.t.Context(), p); err != nil {
			return err
		}
	}
	if drops { // a deletion would wait until somebody has done so
		for _, name := range mortalQueues {
			m.server.SetCounts("/", name, 0, 0, 0)
		}
	}
	m.tell("deleted")
	m.delete(p)
	if err := m.kube.Get(m.t.Context(), client.ObjectKeyFromObject(p), p); client.IgnoreNotFound(err) != nil {
		return err
	}
	if err := m.rest(chance, p); err != nil {
		return err
	}
	if left := m.server.Policies("/"); !slices.EqualFunc(left, foreign, func(a, b broker.Policy) bool { return policy.Same(a, &b) && a.Name == b.Name }) {
		return fmt.Errorf("policies left: %+v", left)
	}
	operators, err := m.api.OperatorPolicies(m.t.Context(), "/")
	if err != nil || len(operators) > 0 {
		return fmt.Errorf("operator policies left: %+v, %w", operators, err)
	}
	if left := m.server.Exchanges("/"); len(left) > 0 {
		return fmt.Errorf("exchanges left: %+v", left)
	}
	return nil
}

// rolloutOver tells whether the object has no rollout on its way.
func (m *mortal) rolloutOver(p *v1alpha1.QueuePolicy) bool {
	clusters := m.read(p).Status.Clusters
	return len(clusters) == 0 || policy.RolloutOver(clusters[0].Rollout)
}

// limitOf a queue, as it is in force; 0 for none.
func (m *mortal) limitOf(name string) int64 {
	m.t.Helper()
	q, err := m.api.Queue(m.t.Context(), "/", name)
	if err != nil {
		m.t.Fatal(err)
	}
	limit, _ := q.EffectiveDefinition["max-length"].(int64)
	return limit
}

// rolledOutPolicies are the policies of both kinds, except those of dead-letter queues: a rollback keeps these queues.
func (m *mortal) rolledOutPolicies() []broker.Policy {
	all := append(m.server.Policies("/"), m.server.OperatorPolicies("/")...)
	return slices.DeleteFunc(all, func(p broker.Policy) bool { return strings.HasPrefix(p.Name, "warren-dead-letters-") })
}

// rollBack takes back what the spec asked for. If it was there whole, the broker has what it had before, or nothing changes since messages would be lost.
func (m *mortal) rollBack(chance *rand.Rand, p *v1alpha1.QueuePolicy, over bool, before []broker.Policy) error {
	p = m.read(p)
	done := over && len(p.Status.Clusters) > 0 && p.Status.Clusters[0].Rollout != nil && p.Status.Clusters[0].Rollout.ObservedGeneration == p.Generation &&
		p.Status.Clusters[0].Rollout.Phase == v1alpha1.RolloutDone
	p.Spec.Rollout.RollBack = true
	p.Generation++
	if err := m.kube.Update(m.t.Context(), p); err != nil {
		return err
	}
	m.tell("rollBack")
	if err := m.rest(chance, p); err != nil || !done {
		return err
	}
	rollout := m.read(p).Status.Clusters[0]
	now := m.rolledOutPolicies()
	same := slices.EqualFunc(now, before, func(a, b broker.Policy) bool { return policy.Same(a, &b) && a.Name == b.Name })
	if rollout.Reason != v1alpha1.ReasonNeedsAcceptDataLoss && (!same || rollout.Rollout.Phase != v1alpha1.RolloutRolledBack) {
		return fmt.Errorf("rolled back (%s, %s) to %+v, and before there was %+v", rollout.Rollout.Phase, rollout.Message, now, before)
	}
	return nil
}

// drift is somebody who takes the policy or its limits away, while messages come that they had kept out. What was there returns, and costs
// none of them.
func (m *mortal) drift(chance *rand.Rand, p *v1alpha1.QueuePolicy) error {
	find := func() *broker.Policy { return topology.Find(m.server.Policies("/"), p.BrokerPolicyName()) }
	before := find()
	if before == nil || !meta.IsStatusConditionTrue(m.read(p).Status.Conditions, v1alpha1.ConditionInSync) || chance.IntN(2) == 0 {
		return nil
	}
	if alone := len(m.server.Policies("/"))+len(m.server.OperatorPolicies("/")) == 1; alone && chance.IntN(2) == 0 {
		m.tell("somebody removes the policy")
		m.server.RemovePolicy("/", before.Name)
	} else {
		m.tell("somebody takes its limits away")
		edited := *before
		edited.Definition = map[string]any{"overflow": "reject-publish"}
		m.server.SetPolicy(edited)
	}
	for _, name := range mortalQueues {
		m.server.Publish("/", name, chance.IntN(600))
	}
	if err := m.rest(chance, p); err != nil {
		return err
	}
	if after := find(); !policy.Same(*before, after) {
		return fmt.Errorf("what somebody changed does not return: %+v, not %+v", after, before)
	}
	return nil
}

func describeSpec(p *v1alpha1.QueuePolicy) string {
	s := p.Spec
	out := fmt.Sprintf("%s priority %d", s.Pattern, s.Priority)
	if s.Limits != nil {
		out += fmt.Sprintf(", limit %d", *s.Limits.MaxLength)
	}
	if s.HardLimits != nil {
		out += fmt.Sprintf(", hard limit %d", *s.HardLimits.MaxLength)
	}
	if s.DeadLetter != nil {
		out += ", dead letters to " + s.DeadLetter.Queue
	}
	if s.Rollout != nil {
		out += fmt.Sprintf(", batches of %d", s.Rollout.BatchSize)
	}
	return out
}

// rest passes until nothing is written any more, with deaths and busy queues on the way.
func (m *mortal) rest(chance *rand.Rand, p *v1alpha1.QueuePolicy) error {
	const most, quiet = 250, 12
	deaths, failures := 3, 5
	m.dies = func() bool {
		if deaths > 0 && chance.IntN(12) == 0 {
			deaths--
			return true
		}
		return false
	}
	idle := 0
	for range most {
		before := m.writes
		m.server.BusyQueues(chance.IntN(3) > 0 && idle == 0)
		if idle == 0 && failures > 0 && chance.IntN(8) == 0 {
			failures--
			m.server.FailNext(1+chance.IntN(3), []int{500, 503, 504}[chance.IntN(3)])
		}
		m.pass(p)
		if err := m.unharmed(); err != nil {
			return err
		}
		if err := m.kube.Get(m.t.Context(), client.ObjectKeyFromObject(p), &v1alpha1.QueuePolicy{}); apierrors.IsNotFound(err) {
			m.server.BusyQueues(false)
			return m.unharmed()
		}
		if idle++; m.writes > before || m.onItsWay(p) {
			idle = 0
		}
		if idle == quiet && p.DeletionTimestamp.IsZero() {
			return nil
		}
	}
	return errors.New("it does not come to rest")
}

// onItsWay tells whether the last pass waited for something that comes by itself: to wait for ever is no rest.
func (m *mortal) onItsWay(p *v1alpha1.QueuePolicy) bool {
	return slices.ContainsFunc(m.read(p).Status.Clusters, func(c v1alpha1.ClusterPolicyStatus) bool {
		return slices.Contains([]string{
			v1alpha1.ReasonUnreachable, v1alpha1.ReasonOverflowFirst, v1alpha1.ReasonNotYetApplied, v1alpha1.ReasonSoaking, v1alpha1.ReasonRollingOut, v1alpha1.ReasonRollingBack,
		}, c.Reason)
	})
}

func (m *mortal) unharmed() error {
	for _, name := range mortalQueues {
		if n := m.server.Dropped("/", name); n > 0 {
			return fmt.Errorf("queue %s dropped %d messages", name, n)
		}
	}
	return nil
}
