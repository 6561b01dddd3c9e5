//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

func (d *dayTwo) addVHost(t *testing.T) {
	tenant := brokerLogin{user: "tenant", password: firstPassword, vhost: "tenant"}
	d.applyWithTwin(t, "WorkloadUser/tenant", onAllClusters, workloadUserOf(tenant))
	eventually(t, spreadsWithin, "the vhost's user is Ready", notReady("WorkloadUser"))

	// A classic queue on orders could block a later scale-in, as it would without a split.
	quorum := amqp.Table{amqp.QueueTypeArg: amqp.QueueTypeQuorum}
	d.addQueue(t, &watchedQueue{name: "orders.tenant", class: "orders", owner: tenant, arguments: quorum})
	d.addQueue(t, &watchedQueue{name: "mail.tenant", class: "mail", owner: tenant})
	d.awaitSpread(t)
}

// deleteVHost deletes the vhost on every cluster.
func (d *dayTwo) deleteVHost(t *testing.T) {
	d.unwatch("orders.tenant")
	d.unwatch("mail.tenant")
	pruneInForeground(t, "WorkloadUser/tenant", "WorkloadUser/tenant-control")

	// The previous operation may have restarted a node. A split that sees the restart and the deletion in one reading keeps the vhost,
	// because the node may have lost it.
	d.awaitReading(t, "mail.earlier")

	var all v1alpha1.WorkloadClusterList
	succeed(t, k.Client.List(t.Context(), &all, client.InNamespace(dayTwoNamespace)))
	for _, c := range all.Items {
		succeed(t, k.Rabbit(c.Namespace, c.Name).Call(t.Context(), http.MethodDelete, "vhosts/tenant", nil, nil))
	}

	d.awaitReading(t, "mail.later")
	d.awaitAbsence(t, "vhosts/tenant")
}

// awaitReading declares a new queue and waits for its relays. They show that the split has read the brokers since, and still works.
func (d *dayTwo) awaitReading(t *testing.T, queue string) {
	t.Helper()
	d.addQueue(t, &watchedQueue{name: queue, class: "mail"})
	d.awaitSpread(t)
}

// declareUntypedQueue declares a queue of the Quorum class on another cluster, so Warren chooses its type at the home.
func (d *dayTwo) declareUntypedQueue(t *testing.T) {
	q := &watchedQueue{name: "orders.untyped", class: "orders"}
	q.declare(t, "shop-mail", "control")
	d.awaitReplicated(t, q.name)

	d.watch(q)
	d.awaitSpread(t)
}

// convertQueue declares such a queue at its home, where RabbitMQ makes it classic. The status has to name it until it is converted.
func (d *dayTwo) convertQueue(t *testing.T) {
	q := d.addCountedQueue(t, "orders.converted", "orders")
	d.wantWarning(t, q.name, true)

	d.apply(t, "QueueMigration/to-quorum",
		`{source: {clusterRef: {name: orders}}, strategy: Shovel, queues: [{name: orders.converted, type: Quorum}], approved: true}`)
	awaitProgress(t, "the queue is converted", notReady("QueueMigration"))
	d.awaitReplicated(t, q.name)

	pruneInForeground(t, "QueueMigration/to-quorum")
	d.wantWarning(t, q.name, false)
}

func (d *dayTwo) awaitReplicated(t *testing.T, queue string) {
	t.Helper()
	eventually(t, spreadsWithin, "the queue is replicated", func(ctx context.Context) (string, error) {
		var q cluster.Queue
		err := d.orders.Call(ctx, http.MethodGet, "queues/%2F/"+queue, nil, &q)
		if q.Type != "quorum" || len(q.Members) < 3 {
			return fmt.Sprintf("it is a %s queue with the members %v", q.Type, q.Members), err
		}
		return "", err
	})
}

// importDefinitions imports a target's own export, which has its relays and links, with one more queue.
func (d *dayTwo) importDefinitions(t *testing.T) {
	var export map[string]json.RawMessage
	succeed(t, d.mail.Call(t.Context(), http.MethodGet, "definitions", nil, &export))

	add := func(list, item string) {
		var items []json.RawMessage
		succeed(t, json.Unmarshal(export[list], &items))

		extended, err := json.Marshal(append(items, json.RawMessage(item)))
		succeed(t, err)
		export[list] = extended
	}

	q := &watchedQueue{name: "mail.imported", class: "mail"}
	add("queues", fmt.Sprintf(`{"vhost": "/", "name": %q, "durable": true, "auto_delete": false, "arguments": {}}`, q.name))
	for _, key := range []string{q.name, "all.*"} {
		add("bindings", fmt.Sprintf(`{"vhost": "/", "source": "events", "destination": %q, "destination_type": "queue",
  "routing_key": %q, "arguments": {}}`, q.name, key))
	}

	definitions, err := json.Marshal(export)
	succeed(t, err)
	createAll(t, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: dayTwoNamespace, Name: "export"},
		Data:       map[string][]byte{"definitions.json": definitions},
	})

	// An import that stayed in the spec would undo the deletions of later operations.
	patch(t, dayTwoNamespace, d.mail.Name, `{"definitionsFrom": {"secretRef": {"name": "export"}}}`)
	defer patch(t, dayTwoNamespace, d.mail.Name, `{"definitionsFrom": null}`)
	waitSays(t, d.mail, v1alpha1.ConditionDefinitionsInForce, "True")

	q.declare(t, "control")
	d.watch(q)
	d.awaitSpread(t)
}

// deleteQueue is an application's own removal, which has to spread.
func (d *dayTwo) deleteQueue(t *testing.T) {
	q := d.unwatch("mail.obsolete")
	for _, service := range []string{"shop-mail", "control"} {
		succeed(t, q.login().use(t.Context(), service, func(channel *amqp.Channel) error {
			_, err := channel.QueueDelete(q.name, false, false, false)
			return err
		}))
	}

	d.awaitAbsence(t, "queues/%2F/"+q.name)
}

// awaitAbsence waits until no cluster has an object of the management API.
func (d *dayTwo) awaitAbsence(t *testing.T, path string) {
	t.Helper()
	names, err := d.clusters(t.Context())
	succeed(t, err)

	for _, name := range names {
		eventually(t, spreadsWithin, path+" is gone from "+name, func(ctx context.Context) (string, error) {
			err := k.Rabbit(dayTwoNamespace, name).Call(ctx, http.MethodGet, path, nil, nil)

			var status *cluster.StatusError
			if errors.As(err, &status) && status.Code == http.StatusNotFound {
				return "", nil
			}
			return "it exists", err
		})
	}
}
