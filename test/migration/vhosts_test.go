//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// After the source has retired, a vhost is added, stopped and deleted. Then the target that runs 3.13 passes the checks of its upgrade.
func TestVersionsOfVHostsAfterTheSource(t *testing.T) {
	versionsLong(t)
	m := layout{source: "3.13.7", target: "4.1.3", targets: map[string]string{"a": "3.13.7"}, plugins: allPlugins, sourcePlugins: allPlugins}.
		start(t, "vhosts", v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true},
			v1alpha1.SplitClass{Name: "b", Queues: []string{`^b\.`}, Service: true})
	first := newTenant(t, m.brokers[source], "first")
	must(t, first.api.PermitAll(t.Context(), first.at.Username, first.vhost))
	first.queue("a.q", nil, "amq.fanout", "")
	first.queue("b.q", nil, "amq.fanout", "")
	m.object.Spec.SourceRetention = &metav1.Duration{}
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady, v1alpha1.ConditionOldQueuesRemoved)

	onA, onB := m.addVHost("later")
	m.hasRoutesFile("routes-later.json")
	messages := letters(40, "amq.fanout", "key", "")
	onA.send(messages[:20])
	onB.send(messages[20:])
	onA.gets("a.q", 40, "key")
	onB.gets("b.q", 40, "key")

	m.onTargets("rabbitmqctl", "eval", `application:set_env(rabbit, vhost_process_reconciliation_enabled, false), `+
		`{ok, Pid} = rabbit_vhost_sup_sup:get_vhost_sup(<<"first">>), `+
		`{parent, Wrapper} = process_info(Pid, parent), ok = supervisor:terminate_child(rabbit_vhost_sup_sup, Wrapper).`)
	m.awaitCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded)
	m.onTargets("rabbitmqctl", "restart_vhost", "-p", "first")

	must(t, onA.api.DeleteVHost(t.Context(), "first"))
	m.degraded(`"first"`, "delete it there too")
	must(t, onB.api.DeleteVHost(t.Context(), "first"))
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	onA.hasNothingOf("first")
	onB.hasNothingOf("first")

	m.beginUpgrade("a", "4.0")
	onA.hasInterimLimit("b.q")
	onA.send(letters(20, "amq.fanout", "key", ""))
	onB.gets("b.q", 20, "key")
}

// addVHost creates a vhost with a queue of each class on one target, and waits for its relays.
func (m *mesh) addVHost(name string) (onA, onB *tenant) {
	onA = newTenant(m.t, m.brokers["a"], name)
	onA.queue("a.q", nil, "amq.fanout", "")
	onA.queue("b.q", table{"x-queue-type": "quorum"}, "amq.fanout", "")

	api := admin(m.t, m.brokers["b"])
	until(m.t, "the other target has the vhost and its queues", func() bool {
		queues, _ := api.Queues(m.t.Context(), name)
		return len(queues) == 2
	})
	m.awaitTrue(v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	return onA, newTenant(m.t, m.brokers["b"], name)
}

func (m *mesh) hasRoutesFile(name string) {
	files := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: m.object.Namespace, Name: m.object.Name + "-routes"}}
	await(m.t, files, "the routes have "+name, func() bool { return files.BinaryData[name] != nil })
}

func (m *mesh) onTargets(command ...string) {
	for _, class := range m.object.Spec.Classes {
		_, err := m.brokers[class.Name].Run(command...)
		must(m.t, err)
	}
}

// beginUpgrade returns when the StatefulSet of a cluster has another release series. Its broker stays as it is.
func (m *mesh) beginUpgrade(cluster, series string) {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: m.object.Namespace, Name: cluster}}
	must(m.t, lab.Kube.Get(m.t.Context(), client.ObjectKeyFromObject(c), c))
	before := c.DeepCopy()
	c.Spec.Version = series
	must(m.t, lab.Kube.Patch(m.t.Context(), c, client.MergeFrom(before)))
	defer func() { m.t.Logf("the conditions of %s: %+v", cluster, c.Status.Conditions) }()

	await(m.t, c, "the upgrade begins", func() bool {
		var sets appsv1.StatefulSetList
		must(m.t, lab.Kube.List(m.t.Context(), &sets, client.InNamespace(c.Namespace)))
		return slices.ContainsFunc(sets.Items, func(set appsv1.StatefulSet) bool {
			return strings.HasPrefix(set.Name, cluster) && set.Annotations[v1alpha1.AnnotationLine] == series
		})
	})
}

// hasInterimLimit checks the policy of a relay, because RabbitMQ 3.13 reports the effective definition only with its next statistics.
func (v *tenant) hasInterimLimit(relay string) {
	policies, err := v.api.Policies(v.t.Context(), v.vhost)
	must(v.t, err)

	name := *v.listed(relay).Policy
	applied := slices.DeleteFunc(policies, func(p broker.Policy) bool { return p.Name != name })
	if len(applied) == 0 || !broker.EqualValues(applied[0].Definition["delivery-limit"], broker.InterimDeliveryLimit) {
		v.t.Errorf("the upgrade has begun while the relay has the policy %+v", applied)
	}
}

// hasNothingOf checks that a deleted vhost has not come back on the tenant's cluster, and that the users of its links are gone.
func (v *tenant) hasNothingOf(vhost string) {
	vhosts, err := v.api.VHosts(v.t.Context())
	if err != nil || slices.Contains(vhosts, vhost) {
		v.t.Errorf("the vhosts are %q: %v", vhosts, err)
	}

	logins, err := v.api.Logins(v.t.Context())
	must(v.t, err)
	for name, login := range logins {
		if ownership.OfName(name) == ownership.Split && len(login.Permissions) == 0 {
			v.t.Errorf("user %s is left", name)
		}
	}
}
