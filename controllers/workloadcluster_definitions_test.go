//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

const exported = `{"rabbit_version":"3.10.8",
	"users":[{"name":"shop","password":"hunter2","tags":""},{"name":"warren","password":"hunter2","tags":""}],
	"vhosts":[{"name":"/"},{"name":"orders"}],
	"permissions":[{"user":"shop","vhost":"orders","configure":"","write":".*","read":".*"}],
	"policies":[
		{"vhost":"orders","name":"ha-all","pattern":".*","definition":{"ha-mode":"all"}},
		{"vhost":"orders","name":"limits","pattern":"^new","definition":{"ha-mode":"all","max-length":5}},
		{"vhost":"/","name":"owned","pattern":"^other","definition":{"max-length":1}}],
	"exchanges":[{"vhost":"orders","name":"events","type":"topic","durable":true}],
	"queues":[
		{"vhost":"orders","name":"new","durable":true,"arguments":{"x-queue-type":"quorum"}},
		{"vhost":"orders","name":"there","durable":true,"arguments":{"x-queue-type":"quorum"}}],
	"bindings":[{"vhost":"orders","source":"events","destination":"new","destination_type":"queue","routing_key":"order.new"}]}`

// definitionsSay waits until DefinitionsInForce has the status and the reason, and says all words.
func definitionsSay(t *testing.T, c *v1alpha1.WorkloadCluster, status metav1.ConditionStatus, reason string, words ...string) {
	t.Helper()
	eventually(t, "DefinitionsInForce is "+reason, func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		condition := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionDefinitionsInForce)
		if condition == nil {
			return errors.New("no condition")
		}
		said := fmt.Sprintf("%s %s: %s", condition.Status, condition.Reason, condition.Message)
		if condition.Status != status || condition.Reason != reason {
			return errors.New(said)
		}
		for _, word := range words {
			if !strings.Contains(said, word) {
				return errors.New(said)
			}
		}
		return nil
	})
}

func TestDefinitionsAreKeptTrue(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.DefinitionsFrom = &v1alpha1.DefinitionsSource{SecretRef: &v1alpha1.LocalReference{Name: "old"}}
	})
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "old"}, StringData: map[string]string{"export": exported}}
	must(t, kube.Create(t.Context(), c))
	must(t, kube.Create(t.Context(), newPolicy(c, "owned")))
	server := brokertest.New(t, brokertest.V4)
	server.AddQueue(broker.Queue{VHost: "orders", Name: "there", Type: broker.Classic, Durable: true})
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)
	definitionsSay(t, c, metav1.ConditionFalse, v1alpha1.ReasonSourceMissing, "definitionsFrom: Secret old does not exist")
	must(t, kube.Create(t.Context(), secret))

	stays := `queue "there" in vhost "orders" exists with type classic instead of quorum`
	definitionsSay(t, c, metav1.ConditionFalse, v1alpha1.ReasonDiffers, stays)
	eventually(t, "a queue in another form does not make the cluster unready", func() error { return ready(t, c) })
	adapted := strings.Join(c.Status.Definitions.Adapted, "\n")
	for _, words := range []string{
		`policy "ha-all" in vhost "orders" is skipped: it contains only ha-mode`, `policy "limits" in vhost "orders" is created without ha-mode`,
		`user "warren" is skipped`, `policy "owned" in vhost "/" is managed by QueuePolicy`,
	} {
		if !strings.Contains(adapted, words) {
			t.Errorf("status.definitions.adapted does not say %q:\n%s", words, adapted)
		}
	}
	if strings.Contains(fmt.Sprint(c.Status), "hunter2") {
		t.Error("the status has a password")
	}
	if policies := server.Policies("orders"); len(policies) != 1 || !broker.EqualDefinitions(policies[0].Definition, map[string]any{"max-length": 5}) {
		t.Errorf("policies %+v", policies)
	}
	if bindings := server.Bindings("orders"); len(bindings) != 1 || bindings[0].Destination != "new" {
		t.Errorf("bindings %+v", bindings)
	}
	eventually(t, "the QueuePolicy has its own", func() error {
		if len(server.Policies("/")) != 1 {
			return errors.New("no policy")
		}
		return nil
	})
	server.ForgetRequests()
	throughout(t, "nothing is written while nothing changes", func() error {
		if n := server.Writes(); n > 0 {
			return fmt.Errorf("%d writes", n)
		}
		return nil
	})

	server.RemoveQueue("orders", "new")
	server.SetPolicy(broker.Policy{VHost: "orders", Name: "limits", Pattern: "^new", Definition: map[string]any{"max-length": 6}})
	eventually(t, "drift is repaired", func() error {
		policies, bindings := server.Policies("orders"), server.Bindings("orders")
		if len(bindings) != 1 || !broker.EqualDefinitions(policies[0].Definition, map[string]any{"max-length": 5}) {
			return fmt.Errorf("%+v %+v", policies, bindings)
		}
		return nil
	})

	// What the broker does not take is tried, named, and then left alone.
	edit(t, secret, func() {
		secret.Data = map[string][]byte{"definitions.json": []byte(`{"vhosts":[{"name":"orders"}],"queues":[
			{"vhost":"orders","name":"bad","durable":true,"arguments":{"x-message-ttl":"abc"}},{"vhost":"orders","name":"good","durable":true}]}`)}
	})
	definitionsSay(t, c, metav1.ConditionFalse, v1alpha1.ReasonNotInForce, `1 of 3 objects`, `queue "bad" in vhost "orders" is missing`)
	eventually(t, "it rests", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		if c.Status.Definitions.Refused == "" || !strings.Contains(fmt.Sprint(c.Status.Definitions.NotInForce), "invalid arg 'x-message-ttl'") {
			return fmt.Errorf("%+v", c.Status.Definitions)
		}
		return nil
	})
	server.ForgetRequests()
	throughout(t, "what is refused is not sent again at once", func() error {
		if n := server.Writes(); n > 0 {
			return fmt.Errorf("%d writes", n)
		}
		return nil
	})
	edit(t, secret, func() { secret.Data = map[string][]byte{"definitions.json": []byte(`{"queues":`)} })
	definitionsSay(t, c, metav1.ConditionFalse, v1alpha1.ReasonInvalidSpec, "definitionsFrom: Secret old: not a definitions export: it ends too early")
}
