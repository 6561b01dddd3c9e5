//go:build api

package controllers_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// relayedSplit is a split of two queues behind one exchange, under an operator of its own. The target rest is in another namespace.
type relayedSplit struct {
	t       *testing.T
	s       *v1alpha1.ClusterSplit
	rest    *v1alpha1.WorkloadCluster
	servers map[string]*brokertest.Server
	apis    map[string]broker.Client
	clock   *clock
	stop    func() error
}

func newRelayedSplit(t *testing.T) *relayedSplit {
	namespace, other := createNamespace(t), createNamespace(t)
	r := &relayedSplit{t: t, clock: &clock{}, apis: map[string]broker.Client{}}
	r.rest = newCluster(other, "rest", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Plugins, c.Spec.Access.MigrationNamespaces = split.LinkPlugins(), []string{namespace}
	})
	r.s = newSplit(namespace, func(s *v1alpha1.ClusterSplit) {
		s.Spec.Migration.Quiet.Duration = 15 * time.Second
		s.Spec.Relays = v1alpha1.RelaysAuto
		s.Spec.Classes[0].Service, s.Spec.AllowUnmirrored = true, true
		s.Spec.Classes[1].Target.ClusterRef.Namespace, s.Spec.Classes[1].RollBack = other, true
	})
	managers.reserved.Store(namespace, true)
	managers.reserved.Store(other, true)
	r.start()
	t.Cleanup(func() { must(t, r.stop()) })
	runtime := newCluster(namespace, "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Plugins = split.LinkPlugins() })
	r.servers = map[string]*brokertest.Server{"outside": outside(t, namespace, "outside", brokertest.V3),
		"runtime": startCluster(t, runtime, brokertest.V4), "rest": startCluster(t, r.rest, brokertest.V4)}
	for name, server := range r.servers {
		if r.apis[name] = admin(t, server); name != "outside" {
			withShovel(t, server)
		}
	}
	old := r.servers["outside"]
	old.AddExchange(broker.Exchange{VHost: "/", Name: "events", Type: "topic", Durable: true})
	for _, name := range []string{"runtime.a", "mail"} {
		old.AddQueue(broker.Queue{VHost: "/", Name: name, Durable: true})
		old.AddBinding(broker.Binding{VHost: "/", Source: "events", Destination: name, RoutingKey: "#"})
	}
	must(t, kube.Create(t.Context(), connectionSecret(namespace, "outside."+namespace+".svc:15671", "secret")))
	must(t, kube.Create(t.Context(), r.s))
	splitIs(t, r.s, v1alpha1.ConditionExecutable, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "")
	return r
}

func (r *relayedSplit) start() {
	var err error
	r.stop, err = managers.start([]string{r.s.Namespace, r.rest.Namespace}, r.clock.get, ownWorkers)
	must(r.t, err)
}

func (r *relayedSplit) restart() {
	must(r.t, r.stop())
	r.start()
}

// until moves the operator's clock ahead while it waits.
func (r *relayedSplit) until(what string, check func() error) {
	r.t.Helper()
	eventually(r.t, what, func() error {
		r.clock.advance(time.Second)
		return check()
	})
}

func (r *relayedSplit) is(condition string, status metav1.ConditionStatus, reason string) {
	r.t.Helper()
	r.until(condition+" has reason "+reason, func() error {
		must(r.t, get(r.t, r.s.Namespace, r.s.Name, r.s))
		if r.s.Status.ObservedGeneration != r.s.Generation {
			return fmt.Errorf("generation %d is not observed", r.s.Generation)
		}
		return conditionIs(r.s.Status.Conditions, condition, status, reason)
	})
}

// parts lists the shovels, users and inlets of links as "kind queue@cluster". A user is named by the queue that it may read.
func (r *relayedSplit) parts() (out []string) {
	for _, name := range slices.Sorted(maps.Keys(r.servers)) {
		shovels, err := r.apis[name].Shovels(r.t.Context())
		must(r.t, err)
		for _, shovel := range shovels {
			out = append(out, "shovel "+shovel.Source.Queue+"@"+name)
		}
		logins, err := r.apis[name].Logins(r.t.Context())
		must(r.t, err)
		for user, login := range logins {
			for _, may := range login.Permissions {
				if ownership.OfName(user) == ownership.Split {
					out = append(out, "user "+may.Read+"@"+name)
				}
			}
		}
		for _, b := range r.servers[name].Bindings("/") {
			if ownership.OfName(b.Source) == ownership.Split && strings.HasSuffix(b.Source, link.InletSuffix) {
				out = append(out, "inlet "+b.Destination+"@"+name)
			}
		}
	}
	slices.Sort(out)
	return out
}

func (r *relayedSplit) has(want ...string) {
	r.t.Helper()
	slices.Sort(want)
	r.until("the links have their parts", func() error {
		if got := r.parts(); !slices.Equal(got, want) {
			return fmt.Errorf("got %q, want %q", got, want)
		}
		return nil
	})
}

// leadsTo checks where the Service and the variables of class runtime lead.
func (r *relayedSplit) leadsTo(cluster string) {
	r.t.Helper()
	host := func(name string) string { return name + "." + r.s.Namespace + ".svc" }
	told(r.t, r.s, "RMQ_REST_HOSTS="+host("outside")+":5672", "RMQ_RUNTIME_HOSTS="+host(cluster)+":5672")
	var service corev1.Service
	if must(r.t, get(r.t, r.s.Namespace, r.s.Name+"-runtime", &service)); !strings.HasPrefix(service.Spec.ExternalName, host(cluster)) {
		r.t.Errorf("the Service leads to %s", service.Spec.ExternalName)
	}
}

// The parts of the links of each queue, by its home. Links to the source run on the targets, with users who may only publish.
var (
	mailOnSource = []string{"shovel mail@runtime", "shovel mail@rest", "inlet mail@outside", "inlet mail@outside",
		"user ^$@outside", "user ^$@outside"}
	runtimeOnSource = []string{"shovel runtime.a@runtime", "shovel runtime.a@rest", "inlet runtime.a@outside", "inlet runtime.a@outside",
		"user ^$@outside", "user ^$@outside"}
	runtimeOnTarget = []string{"shovel runtime.a@runtime", "shovel runtime.a@runtime", "inlet runtime.a@runtime", "inlet runtime.a@runtime",
		`user ^runtime\.a\z@outside`, `user ^runtime\.a\z@rest`}
)

func TestASplitWithRelays(t *testing.T) {
	t.Parallel()
	r := newRelayedSplit(t)
	s, old := r.s, r.servers["outside"]
	r.leadsTo("outside")
	if parts := r.parts(); len(parts) > 0 || old.Writes() > 0 {
		t.Fatalf("before the approval there are %q, and %d writes to the source", parts, old.Writes())
	}

	old.SetCounts("/", "runtime.a", 7, 0, 0)
	approve(t, s)
	r.has(slices.Concat(mailOnSource, runtimeOnTarget)...)
	r.is(v1alpha1.ConditionMoved, metav1.ConditionFalse, v1alpha1.ReasonMoving)
	r.restart()
	throughout(t, "the class waits for its backlog", func() error {
		r.clock.advance(time.Second)
		if must(t, get(t, s.Namespace, s.Name, s)); s.Status.Classes[0].Phase != v1alpha1.CutoverDraining || s.Status.Moved != "0/2" {
			return fmt.Errorf("the status is %+v", s.Status)
		}
		return nil
	})
	r.servers["runtime"].RunShovels(old)
	r.is(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRolledBack)
	r.is(v1alpha1.ConditionRelaysHealthy, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
	r.leadsTo("runtime")
	if n := r.servers["runtime"].Ready("/", "runtime.a"); n != 7 || s.Status.Moved != "1/2" || migrationsOf(t, s) != "" {
		t.Fatalf("%d messages have arrived; the status is %+v, and there are migrations %q", n, s.Status, migrationsOf(t, s))
	}
	r.servers["runtime"].SetCounts("/", "runtime.a", 0, 0, 0)

	old.ForgetRequests()
	r.restart()
	throughout(t, "a restarted operator writes nothing to the source", func() error {
		if old.Writes() > 0 {
			return fmt.Errorf("the requests are %+v", old.Requests())
		}
		return nil
	})

	old.SetCounts("/", "runtime.a", 3, 0, 0) // no shovel of the fake takes them
	r.is(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded)
	old.SetCounts("/", "runtime.a", 0, 0, 0)
	r.is(v1alpha1.ConditionRelaysHealthy, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)

	edit(t, s, func() { s.Spec.Classes[0].RollBack = true })
	r.has(slices.Concat(mailOnSource, runtimeOnSource)...)
	r.is(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRolledBack)
	r.leadsTo("outside")

	edit(t, r.rest, func() { r.rest.Spec.Access.MigrationNamespaces = nil })
	r.has("inlet mail@outside", "inlet mail@outside", "inlet runtime.a@outside", "inlet runtime.a@outside")
	r.is(v1alpha1.ConditionRelaysHealthy, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded)
	edit(t, r.rest, func() { r.rest.Spec.Access.MigrationNamespaces = []string{s.Namespace} })
	r.has(slices.Concat(mailOnSource, runtimeOnSource)...)

	edit(t, s, func() { s.Spec.Classes[0].RollBack, s.Spec.Classes[1].RollBack = false, false })
	r.is(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)

	edit(t, s, func() { s.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: "true"} })
	must(t, kube.Delete(t.Context(), s))
	r.until("the split is gone", func() error { return gone(t, s) })
	r.has()
	for cluster, want := range map[string][]string{"outside": nil, "runtime": {"runtime.a"}, "rest": {"mail"}} {
		queues, err := r.apis[cluster].Queues(t.Context(), "/")
		must(t, err)
		if len(queues) != 2 {
			t.Errorf("%s lacks a placeholder: %+v", cluster, queues)
		}
		queues = slices.DeleteFunc(queues, broker.IsPlaceholder)
		if !slices.EqualFunc(queues, want, func(q broker.Queue, name string) bool { return q.Name == name && !ownership.IsRelay(&q) }) {
			t.Errorf("%s has %+v", cluster, queues)
		}
	}
}
