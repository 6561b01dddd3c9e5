//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/cluster"
)

// TestTheLayoutOfASplitChanges: a node of 3.13 is split into two clusters and deleted. Then a class is added, a target of 3.13 is replaced
// by one of 4.1, which is rolled back and repeated, two classes are merged, and the clusters that are left over are deleted. Spring AMQP,
// Node.js and Celery run throughout, and the operator is killed in every cutover. No confirmed message is lost, and after each step every
// cluster routes as the source did before the split.
func TestTheLayoutOfASplitChanges(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make split-long")
	}
	const namespace = "e2e-layout"
	shareMachine(t, namespace)
	haveVersions(t, "3.13", "4.1")
	createAll(t, single(namespace, "legacy", "3.13"))
	installStock(t)
	on := func(name string) *cluster.Rabbit { return k.Rabbit(namespace, name) }
	legacy, orders, next, notify, tasks := on("legacy"), on("orders"), on("orders-next"), on("notify"), on("tasks")
	s := newServiceSplit(t, legacy, springOrders.class, nodeNotify.class, celeryTasks.class, "producer")
	probe := newRoutingProbe(t, legacy, "orders", "notify", "tasks")
	shared := classWithService(nodeNotify.class, templateOf(1))
	shared.Queues = append(shared.Queues, `^tasks\.`)
	s.create(map[string]string{"managementUri": fmt.Sprintf("http://legacy.%s.svc:15672", namespace)},
		classWithService(springOrders.class, templateWith("3.13")), shared)
	s.alias("celery", nodeNotify.class)
	run := startStock(t, func(class string) []string {
		address := s.address("amqp", class, 5672)
		if class == celeryTasks.class {
			address = strings.Replace(address, "shop-tasks", "celery", 1)
		}
		return []string{address, fmt.Sprintf("SOURCE_URL=amqp://producer:%s@%s:5672", stockPassword, serviceHost(namespace, nodeNotify.class))}
	}, springOrders, nodeNotify, celeryTasks)
	run.openLedger()
	step := func(title string, homes ...*cluster.Rabbit) {
		t.Helper()
		s.killInCutover()
		s.settles()
		run.flows()
		probe.compare(homes...)
		t.Logf("%s done: %s", time.Now().Format(time.TimeOnly), title)
	}

	s.patch(types.MergePatchType, `{"spec": {"sourceRetention": "0s"}}`)
	s.approve(7)
	step("the split", orders, notify, notify)
	s.isTrue(v1alpha1.ConditionOldQueuesRemoved)
	s.rejectsAsTarget(legacy)
	kubectlIn(t, namespace, "delete", "wlc/legacy", "secret/shop", "--timeout=3m")

	untouched := slices.Concat(connectionsOf(t, orders, springOrders.class), connectionsOf(t, notify, nodeNotify.class))
	s.edit(func(classes []v1alpha1.SplitClass) []v1alpha1.SplitClass {
		return slices.Insert(classes, 0, classWithService(celeryTasks.class, templateOf(1)))
	})
	s.says(v1alpha1.ConditionExecutable, "True", "no blockers")
	s.alias("celery", celeryTasks.class)
	if plan := s.approve(2); !hasFinding(plan, split.ConsumersChangeService, celeryTasks.queue) {
		t.Errorf("the plan does not name the consumer that changes its Service: %+v", plan.Findings)
	}
	step("a class is added", orders, notify, tasks)
	s.consumesOnly(celeryTasks, tasks, notify)
	if now := slices.Concat(connectionsOf(t, orders, springOrders.class), connectionsOf(t, notify, nodeNotify.class)); !slices.Equal(now, untouched) {
		t.Errorf("the consumers of the other classes were closed: %q, and then %q", untouched, now)
	}

	createAll(t, relayTarget(namespace, next.Name, "4.1"))
	s.edit(func(classes []v1alpha1.SplitClass) []v1alpha1.SplitClass {
		classes[1].Target = existing(next)
		return classes
	})
	s.approve(3)
	step("a target is replaced", next, notify, tasks)
	s.consumesOnly(springOrders, next, orders)
	s.patch(types.JSONPatchType, `[{"op": "add", "path": "/spec/classes/1/rollBack", "value": true}]`)
	step("the rollback", orders, notify, tasks)
	s.consumesOnly(springOrders, orders, next)
	s.patch(types.JSONPatchType, `[{"op": "remove", "path": "/spec/classes/1/rollBack"}]`)
	step("the target is replaced again", next, notify, tasks)

	s.edit(func(classes []v1alpha1.SplitClass) []v1alpha1.SplitClass {
		classes[0].Target = existing(next)
		return classes
	})
	s.approve(2)
	step("two classes are merged", next, notify, next)
	s.consumesOnly(celeryTasks, next, tasks)

	for _, r := range []*cluster.Rabbit{orders, tasks} {
		s.await(r.Name+" can be deleted", func(is *v1alpha1.ClusterSplit) bool {
			return slices.Contains(is.Status.Clusters, v1alpha1.SplitClusterStatus{Name: namespace + "/" + r.Name, Deletable: true})
		})
		kubectlIn(t, namespace, "delete", "wlc/"+r.Name, "--timeout=3m")
	}
	killWarren(t)
	s.await("the status has two clusters", func(is *v1alpha1.ClusterSplit) bool { return len(is.Status.Clusters) == 2 })
	s.isTrue(v1alpha1.ConditionReady)
	probe.compare(next, notify, next)
	run.closeLedger()
}

// TestTheLayoutStartsWithoutASource: a ClusterSplit creates one cluster for each class, and relays what applications declare there later.
// A second ClusterSplit of one of those clusters is blocked.
func TestTheLayoutStartsWithoutASource(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make split-long")
	}
	const namespace = "e2e-day-one"
	shareMachine(t, namespace)
	haveVersions(t, "4.1")
	orders, billing := k.Rabbit(namespace, "orders"), k.Rabbit(namespace, "billing")
	first := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "shop"}}
	first.Spec.Classes = []v1alpha1.SplitClass{classWithService(orders.Name, templateOf(1)), classWithService(billing.Name, templateWith("4.1"))}
	createAll(t, first)
	approvePlan(t, first)
	waitSplit(t, first, v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	if to := kubectlIn(t, namespace, "get", "service/shop-billing", "-o", "jsonpath={.spec.externalName}"); !strings.HasPrefix(to, "billing.") {
		t.Errorf("the Service of class billing leads to %s", to)
	}
	probe := &bindingProbe{t: t, exchange: "amq.topic", queue: "orders.new", home: orders, clusters: []*cluster.Rabbit{orders, billing}}
	declareClassic(t, orders, 0, probe.queue)
	probe.bind(orders, "order.new")
	probe.routes("order.new")

	second := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "second"}}
	second.Spec.Source, second.Spec.Classes = endAt(orders), []v1alpha1.SplitClass{{Name: "busy", Queues: []string{".*"}, Target: templateOf(1)}}
	createAll(t, second)
	s := &serviceSplit{t: t, key: types.NamespacedName{Namespace: namespace, Name: second.Name}}
	s.says(v1alpha1.ConditionExecutable, "False", "AlreadySplit (1 vhost: / on orders (ClusterSplit shop))")
	waitSplit(t, first, v1alpha1.ConditionReady)
}

func haveVersions(t *testing.T, versions ...string) {
	t.Helper()
	if err := k.HaveRabbitMQ(t.Context(), versions...); err != nil {
		t.Fatal(err)
	}
}

func templateWith(version string) v1alpha1.SplitTarget {
	out := templateOf(1)
	out.Template.Spec.Raw = []byte(strings.Replace(string(out.Template.Spec.Raw), "4.3", version, 1))
	return out
}

// relayTarget is a cluster with what a template would get for the stock applications.
func relayTarget(namespace, name, version string) *v1alpha1.WorkloadCluster {
	c := single(namespace, name, version)
	c.Spec.Plugins = slices.Concat(split.ShovelPlugins, split.FederationPlugins, []string{broker.EventPlugin})
	c.Spec.Config = []v1alpha1.ConfigLine{{Key: broker.RelaxedRedeclarationKey, Value: "true"}, {Key: "max_message_size", Value: "134217728"},
		privateEvents}
	return c
}

func hasFinding(plan *v1alpha1.SplitPlan, code split.Code, example string) bool {
	return slices.ContainsFunc(plan.Findings, func(f v1alpha1.SplitFinding) bool {
		return f.Reason == string(code) && strings.Contains(strings.Join(f.Examples, " "), example)
	})
}

// alias points an application's own host name at the Service of a class.
func (s *serviceSplit) alias(name, class string) {
	s.t.Helper()
	host := serviceHost(s.key.Namespace, class) + ".cluster.local"
	service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: s.key.Namespace, Name: name}}
	if k.Client.Get(s.t.Context(), types.NamespacedName{Namespace: s.key.Namespace, Name: name}, service) == nil {
		kubectlIn(s.t, s.key.Namespace, "patch", "service/"+name, "-p", fmt.Sprintf(`{"spec": {"externalName": %q}}`, host))
		return
	}
	service.Spec = corev1.ServiceSpec{Type: corev1.ServiceTypeExternalName, ExternalName: host}
	createAll(s.t, service)
}

// rejectsAsTarget checks that the retired source is recognised as a WorkloadCluster, although the split knows it only by a Secret.
func (s *serviceSplit) rejectsAsTarget(source *cluster.Rabbit) {
	s.t.Helper()
	var before v1alpha1.SplitTarget
	s.edit(func(classes []v1alpha1.SplitClass) []v1alpha1.SplitClass {
		before, classes[0].Target = classes[0].Target, existing(source)
		return classes
	})
	s.says(v1alpha1.ConditionExecutable, "False", string(split.SourceIsTarget))
	s.edit(func(classes []v1alpha1.SplitClass) []v1alpha1.SplitClass {
		classes[0].Target = before
		return classes
	})
	s.settles()
}

func (s *serviceSplit) killInCutover() {
	s.t.Helper()
	s.await("a class switches", func(is *v1alpha1.ClusterSplit) bool {
		return slices.ContainsFunc(is.Status.Classes, func(c v1alpha1.SplitClassStatus) bool { return c.Phase == v1alpha1.CutoverSwitching })
	})
	killWarren(s.t)
}

// settles waits until every class is where the spec wants it, and its relays run.
func (s *serviceSplit) settles() {
	s.t.Helper()
	s.await("the classes have settled", func(is *v1alpha1.ClusterSplit) bool {
		ready := condition(is, is.Status.Conditions, v1alpha1.ConditionReady)
		return strings.HasPrefix(ready, "True") || strings.HasPrefix(ready, "False "+v1alpha1.ReasonRolledBack)
	})
	s.isTrue(v1alpha1.ConditionRelaysHealthy)
}

// connectionsOf returns the connections on which a user consumes.
func connectionsOf(t *testing.T, r *cluster.Rabbit, user string) (names []string) {
	t.Helper()
	eventually(t, time.Minute, user+" consumes on "+r.Name, func(ctx context.Context) (string, error) {
		var consumers []struct {
			Channel struct {
				User       string
				Connection string `json:"connection_name"`
			} `json:"channel_details"`
		}
		err := r.Call(ctx, http.MethodGet, "consumers/%2F", nil, &consumers)
		for _, c := range consumers {
			if c.Channel.User == user {
				names = append(names, c.Channel.Connection)
			}
		}
		if names == nil {
			return "there is no consumer", err
		}
		return "", err
	})
	slices.Sort(names)
	return names
}

// routingProbe has a queue for each class, behind a topic exchange, and compares what they get with what they got on the untouched source.
type routingProbe struct {
	bindingProbe
	classes []string
	// untouched are the keys that reached the queue of each class.
	untouched [][]string
}

func newRoutingProbe(t *testing.T, source *cluster.Rabbit, classes ...string) *routingProbe {
	t.Helper()
	p := &routingProbe{bindingProbe: bindingProbe{t: t, exchange: "amq.topic"}, classes: classes}
	for i, class := range classes {
		p.queue = class + ".probe"
		declareClassic(t, source, 0, p.queue)
		p.bind(source, class+".*", "*.all", classes[(i+1)%len(classes)]+".shared")
	}
	p.keys = []string{"nobody"}
	for _, class := range classes {
		p.keys = append(p.keys, class+".own", class+".shared", class+".too.long", class+".all")
	}
	p.on(source, func(c *amqp.Channel) error { return p.publish(c, "", p.keys) })
	for _, class := range classes {
		p.untouched = append(p.untouched, p.take(source, class))
	}
	return p
}

// take empties the queue of a class.
func (p *routingProbe) take(home *cluster.Rabbit, class string) (bodies []string) {
	p.t.Helper()
	p.on(home, func(c *amqp.Channel) error {
		message, found, err := c.Get(class+".probe", true)
		for ; found; message, found, err = c.Get(class+".probe", true) {
			bodies = append(bodies, string(message.Body))
		}
		return err
	})
	return bodies
}

// compare publishes on every home. They are given in the order of the classes.
func (p *routingProbe) compare(homes ...*cluster.Rabbit) {
	p.t.Helper()
	for _, r := range homes {
		p.on(r, func(c *amqp.Channel) error { return p.publish(c, "", p.keys) })
	}
	for i, class := range p.classes {
		var got []string
		want := slices.Sorted(slices.Values(slices.Repeat(p.untouched[i], len(homes))))
		eventually(p.t, time.Minute, class+".probe gets what it got on the untouched source", func(context.Context) (string, error) {
			got = append(got, p.take(homes[i], class)...)
			if slices.Sort(got); len(want) == 0 || !slices.Equal(got, want) {
				return fmt.Sprintf("got %q, want %q", got, want), nil
			}
			return "", nil
		})
	}
}
