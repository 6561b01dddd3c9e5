//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// approve the plan that a split has now, as a person does who has read it.
func approve(t *testing.T, s *v1alpha1.ClusterSplit) {
	t.Helper()
	must(t, get(t, s.Namespace, s.Name, s))
	pluginSays(t, s.Namespace, "csplit/"+s.Name+" "+s.Status.Plan.Hash, "approve", "csplit/"+s.Name)
	pluginRefuses(t, s.Namespace, "review it again", "approve", "csplit/"+s.Name, "12345678")
	pluginSays(t, s.Namespace, "approved", "approve", "csplit/"+s.Name, s.Status.Plan.Hash)
	must(t, get(t, s.Namespace, s.Name, s))
}

// told waits until the variables of applications have these lines.
func told(t *testing.T, s *v1alpha1.ClusterSplit, lines ...string) {
	t.Helper()
	eventually(t, "applications are told "+strings.Join(lines, ", "), func() error {
		var routes corev1.ConfigMap
		if err := get(t, s.Namespace, s.Name+"-routes", &routes); err != nil {
			return err
		}
		var have []string
		for name, value := range routes.Data {
			have = append(have, name+"="+value)
		}
		slices.Sort(have)
		if !slices.Equal(have, lines) {
			return fmt.Errorf("variables are %v, the file %s", have, routes.BinaryData["routes.json"])
		}
		return nil
	})
}

// migrationsOf a split by name, with their queues and ledgers.
func migrationsOf(t *testing.T, s *v1alpha1.ClusterSplit) string {
	t.Helper()
	var list v1alpha1.QueueMigrationList
	must(t, kube.List(t.Context(), &list, client.InNamespace(s.Namespace), client.MatchingLabels{v1alpha1.LabelSplit: s.Name}))
	var out []string
	for _, m := range list.Items {
		var names []string
		for _, q := range m.Spec.Queues {
			names = append(names, q.Name)
		}
		out = append(out, fmt.Sprintf("%s(%s %s)", m.Name, strings.Join(names, " "), m.Status.Ledger))
	}
	slices.Sort(out)
	return strings.Join(out, " ")
}

// A plan from its approval to the end: the cluster of a template is made, targets get what their queues need before any begins, and queues move. Another queue
// on the source stops that until the new plan is approved. Deleting the split leaves nothing on the brokers but queues, and those of a class go back.
func TestASplitIsCarriedOut(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	old := outside(t, namespace, "outside", brokertest.V3)
	must(t, kube.Create(t.Context(), connectionSecret(namespace, "outside."+namespace+".svc:15671", "secret")))
	none := int64(0)
	for _, name := range []string{"runtime.a", "runtime.b", "mail"} {
		old.AddQueue(broker.Queue{VHost: "/", Name: name, Durable: true, Ready: &none, Consumers: &none})
	}
	source := admin(t, old)
	must(t, source.PutExchange(t.Context(), broker.Exchange{VHost: "/", Name: "calls", Type: "direct", Durable: true}))
	must(t, source.PutBinding(t.Context(), broker.Binding{VHost: "/", Source: "calls", Destination: "runtime.a", RoutingKey: "a"}))
	must(t, source.PutPolicy(t.Context(), broker.Policy{VHost: "/", Name: "limits", Pattern: "^runtime", Definition: map[string]any{"max-length": int64(5000), "ha-mode": "all"}}))
	must(t, source.PutUser(t.Context(), broker.User{Name: "app", Password: "p", Tags: []string{"administrator"}}))
	must(t, source.PermitAll(t.Context(), "app", "/"))
	runtimeBroker := startCluster(t, newCluster(namespace, "runtime", "4.3"), brokertest.V4)
	s := newSplit(namespace, func(s *v1alpha1.ClusterSplit) {
		s.Spec.Classes[1].Target = v1alpha1.SplitTarget{Template: &v1alpha1.ClusterTemplate{Spec: runtime.RawExtension{Raw: []byte(`{"version": "4.3", "replicas": 1}`)}}}
		s.Spec.Migration = v1alpha1.SplitMigration{Quiet: metav1.Duration{Duration: 15 * time.Second}}
		s.Spec.Classes[0].LoginSecretRef = &v1alpha1.LocalSecretReference{Name: "app"}
	})
	must(t, kube.Create(t.Context(), s))
	splitIs(t, s, v1alpha1.ConditionExecutable, metav1.ConditionFalse, v1alpha1.ReasonSecretMissing, "Secret app does not exist")
	login := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "app"}, StringData: map[string]string{"username": "app", "password": "p"}}
	must(t, kube.Create(t.Context(), login))
	bound := func(uri string) {
		t.Helper()
		eventually(t, "applications are bound to "+uri, func() error {
			var binding corev1.Secret
			if err := get(t, namespace, s.Name+"-runtime-binding", &binding); err != nil {
				return err
			}
			if is := string(binding.Data["uri"]); is != uri || string(binding.Data["username"]) != "app" {
				return fmt.Errorf("the Secret says %s", is)
			}
			return nil
		})
	}
	splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "has no blockers")
	before := "RMQ_REST_HOSTS=outside." + namespace + ".svc:5672"
	told(t, s, before, "RMQ_RUNTIME_HOSTS=outside."+namespace+".svc:5672")
	bound("amqp://app:p@outside." + namespace + ".svc:5672/%2F")
	if got := migrationsOf(t, s); got != "" || runtimeBroker.Writes() > 0 && len(runtimeBroker.Exchanges("/")) > 8 {
		t.Fatalf("something was done before the plan was approved: %s", got)
	}

	edit(t, s, func() { s.Spec.ApprovedPlan = "00000000" })
	splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonPlanStale, "approvedPlan is 00000000, but the current plan is "+s.Status.Plan.Hash)
	approve(t, s)
	hash := s.Spec.ApprovedPlan
	rest := &v1alpha1.WorkloadCluster{}
	eventually(t, "the cluster of the template is made", func() error { return get(t, namespace, "rest", rest) })
	if len(rest.OwnerReferences) > 0 || rest.Spec.WorkloadClass != "rest" || *rest.Spec.Replicas != 1 {
		t.Errorf("the cluster is %+v", rest)
	}
	old.ForgetRequests()
	eventually(t, "the plan is made again while that cluster starts", func() error {
		looks := 0
		for _, request := range old.Requests() {
			if strings.HasSuffix(request.Path, "/parameters/shovel") {
				looks++
			}
		}
		if looks < 3 {
			return fmt.Errorf("%d looks at the old cluster", looks)
		}
		return nil
	})
	splitIs(t, s, v1alpha1.ConditionExecutable, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "has no blockers")
	restBroker := brokertest.New(t, brokertest.V4)
	brokers.set(namespace, "rest", restBroker)
	playKubelet(t, rest, restBroker)
	eventually(t, "each class has its migration", func() error {
		if got := migrationsOf(t, s); !strings.Contains(got, "one-to-two-runtime-1(runtime.a runtime.b") || !strings.Contains(got, "one-to-two-rest-1(mail") {
			must(t, get(t, namespace, s.Name, s))
			return fmt.Errorf("there are %q, and the status is %+v", got, s.Status)
		}
		return nil
	})
	for _, c := range []struct {
		server *brokertest.Server
		queue  string
	}{{runtimeBroker, "runtime.b"}, {restBroker, "mail"}} {
		api := admin(t, c.server)
		if _, err := api.Queue(t.Context(), "/", c.queue); err != nil {
			t.Errorf("queue %s was not there before its migration: %v", c.queue, err)
		}
		users, err := api.Users(t.Context())
		must(t, err)
		if !slices.ContainsFunc(users, func(u broker.User) bool {
			return u.Name == "app" && slices.Equal(u.Tags, []string{"management", "monitoring", "policymaker"})
		}) {
			t.Errorf("users are %+v", users)
		}
	}
	policies, err := admin(t, runtimeBroker).Policies(t.Context(), "/")
	must(t, err)
	if len(policies) != 1 || policies[0].Definition["ha-mode"] != nil || policies[0].Definition["max-length"] != int64(5000) {
		t.Errorf("policies are %+v", policies)
	}

	old.AddQueue(broker.Queue{VHost: "/", Name: "late", Durable: true, Ready: &none, Consumers: &none})
	eventually(t, "the new queue has its migration", func() error {
		if got := migrationsOf(t, s); !strings.Contains(got, "one-to-two-rest-2(late") {
			return errors.New(got)
		}
		return nil
	})
	if s.Spec.ApprovedPlan != hash {
		t.Errorf("the new queue took the approval of plan %s", s.Spec.ApprovedPlan)
	}
	eventually(t, "all queues have moved", func() error { // they have to be quiet for a while
		must(t, get(t, namespace, s.Name, s))
		if s.Status.Moved != "4/4" {
			return fmt.Errorf("the status is %+v", s.Status)
		}
		return nil
	})
	splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "all queues of the plan are on their targets")
	told(t, s, "RMQ_REST_HOSTS=rest."+namespace+".svc:5672", "RMQ_RUNTIME_HOSTS=runtime."+namespace+".svc:5672")
	bound("amqp://app:p@runtime." + namespace + ".svc:5672/%2F")

	back := wayBack(t, s, "one-to-two-runtime-1")
	must(t, kube.Create(t.Context(), back))
	eventually(t, "the way back waits for the end of the split", func() error {
		must(t, get(t, namespace, back.Name, back))
		if c := meta.FindStatusCondition(back.Status.Conditions, v1alpha1.ConditionReady); c == nil || !strings.Contains(c.Message, "ClusterSplit one-to-two still exists: delete it") {
			return fmt.Errorf("the status is %+v", back.Status)
		}
		return nil
	})
	must(t, kube.Delete(t.Context(), s))
	eventually(t, "the split is gone, with its migrations", func() error {
		if err := get(t, namespace, s.Name, &v1alpha1.ClusterSplit{}); !apierrors.IsNotFound(err) || migrationsOf(t, s) != "" {
			return fmt.Errorf("%v, %s", err, migrationsOf(t, s))
		}
		return nil
	})
	must(t, get(t, namespace, "rest", rest))
	movesTo(t, back, "MM", "")
	told(t, s, "RMQ_REST_HOSTS=rest."+namespace+".svc:5672", "RMQ_RUNTIME_HOSTS=outside."+namespace+".svc:5672")
}

// wayBack of what a migration of a split has moved, as the guide makes it.
func wayBack(t *testing.T, s *v1alpha1.ClusterSplit, name string) *v1alpha1.QueueMigration {
	t.Helper()
	var forth v1alpha1.QueueMigration
	must(t, get(t, s.Namespace, name, &forth))
	back := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: "back-" + name}, Spec: v1alpha1.QueueMigrationSpec{
		Source: forth.Spec.Target, Target: forth.Spec.Source, VHost: forth.Spec.VHost, WorkloadClass: forth.Spec.WorkloadClass, UndoneSplit: s.Name,
		Strategy: forth.Spec.Strategy, DeadLetterExchanges: forth.Spec.DeadLetterExchanges, Quiet: forth.Spec.Quiet,
	}}
	for _, q := range forth.Spec.Queues {
		back.Spec.Queues = append(back.Spec.Queues, v1alpha1.MigratedQueue{Name: q.Name})
	}
	return back
}
