//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

const (
	dayTwoNamespace = "e2e-operations"

	// spreadsWithin limits the wait for a change that restarts nothing, and rollsWithin for one that starts nodes or moves queues.
	spreadsWithin = 75 * time.Second
	rollsWithin   = 5 * time.Minute
)

// dayTwo is a split beside its control: one broker that gets the same users, policies and queues, and is never split or disrupted.
type dayTwo struct {
	// ctx outlasts the operations, as the clients do that they start.
	ctx context.Context

	control, source *cluster.Rabbit
	// orders has three nodes and quorum queues. mail has one node and classic queues, so orders has classic relays.
	orders, mail *cluster.Rabbit

	// manifests are the applied specs by kind and name, and layout is that of the ClusterSplit.
	manifests map[string]specFields
	layout    v1alpha1.ClusterSplitSpec

	queues map[string]*watchedQueue
	// deadLetterQueues are those that Warren creates. They have no consumer.
	deadLetterQueues map[string]bool
	logins           []brokerLogin

	onSplit, onControl deliveryLog
	counted            countedTraffic

	probes int
	// reported are the queues, logins and Kinds whose fault has failed an operation, and does not fail the later ones too.
	reported map[string]bool
}

// startDayTwo moves both classes and then starts the traffic, because a cutover without clients is shorter.
func startDayTwo(t *testing.T) *dayTwo {
	succeed(t, k.HaveRabbitMQ(t.Context(), "3.13", "4.1"))
	ownNamespace(t, dayTwoNamespace)

	d := &dayTwo{
		ctx:              t.Context(),
		control:          k.Rabbit(dayTwoNamespace, "control"),
		source:           k.Rabbit(dayTwoNamespace, "source"),
		orders:           k.Rabbit(dayTwoNamespace, "orders"),
		mail:             k.Rabbit(dayTwoNamespace, "mail"),
		manifests:        map[string]specFields{},
		queues:           map[string]*watchedQueue{},
		deadLetterQueues: map[string]bool{"reports.dead": true},
		logins:           []brokerLogin{loginOf("app"), loginOf("checkout")},
		reported:         map[string]bool{},
	}
	defer d.dumpOnFailure(t)

	d.apply(t, "WorkloadCluster/control", smallCluster("3.13", 1), `workloadClass: control`)
	d.apply(t, "WorkloadCluster/source", smallCluster("3.13", 1), relayPlugins, "config: ["+eventsLine+"]")
	eventually(t, rollsWithin, "the source and the control are Ready", notReady("WorkloadCluster"))

	queues := d.populate(t)
	d.planFirstSplit(t)
	d.approveLayout(t)
	d.awaitHome(t, "orders", "orders")
	d.awaitHome(t, "mail", "mail")

	for _, q := range queues {
		d.watch(q)
	}
	d.counted.start(d.ctx, "orders", "mail")
	return d
}

const relayPlugins = `plugins: [rabbitmq_shovel, rabbitmq_shovel_management, rabbitmq_federation, rabbitmq_federation_management,
  rabbitmq_event_exchange]`

const eventsLine = `{key: event_exchange.vhost, value: warren-events}`

func smallCluster(version string, nodes int) string {
	return fmt.Sprintf(`{"workloadClass": "shop", "version": %q, "replicas": %d,
  "storage": {"size": "1Gi", "className": "block", "deletionPolicy": "Delete"},
  "resources": {"limits": {"cpu": "1", "memory": "1Gi"}, "requests": {"cpu": "50m", "memory": "256Mi"}}}`, version, nodes)
}

func smallTemplate(version string, nodes int) v1alpha1.SplitTarget {
	spec := runtime.RawExtension{Raw: []byte(smallCluster(version, nodes))}
	return v1alpha1.SplitTarget{Template: &v1alpha1.ClusterTemplate{Spec: spec}}
}

// populate gives the source and the control the same users, queues and policies.
func (d *dayTwo) populate(t *testing.T) []*watchedQueue {
	for _, user := range []string{"app", "leaver", "rotated", "narrowed", "drifter"} {
		d.onOriginals(t, http.MethodPut, "users/"+user, userWithPassword(firstPassword))
		d.onOriginals(t, http.MethodPut, "permissions/%2F/"+user, `{configure: ".*", write: ".*", read: ".*"}`)
	}

	queues := []*watchedQueue{
		{name: "orders.work", class: "orders", counted: true},
		{name: "orders.staged", class: "orders"},
		{name: "orders.dead", class: "orders", exchange: "dead"},
		{name: "mail.work", class: "mail", counted: true},
		{name: "mail.obsolete", class: "mail"},
		{name: "reports.work", class: "mail", counted: true},
		{name: "audit.work", class: "mail", counted: true},
	}
	for _, q := range queues {
		q.declare(t, "source", "control")
	}

	// These dead letters cross from mail to orders.
	d.onOriginals(t, http.MethodPut, "policies/%2F/rejects", rejectsPolicy(`^mail\.work$`))

	d.applyWithTwin(t, "QueuePolicy/reports", onSource,
		`{pattern: '^reports\.', replication: {mode: None}, deadLetter: {exchange: reports.dlx, queue: reports.dead}}`)

	for _, password := range []string{firstPassword, secondPassword} {
		kubectlIn(t, dayTwoNamespace, "create", "secret", "generic", password, "--from-literal=password="+password)
	}
	d.applyWithTwin(t, "WorkloadUser/checkout", onSource, workloadUserOf(loginOf("checkout")))

	eventually(t, spreadsWithin, "the policies and users are Ready", notReady("QueuePolicy", "WorkloadUser"))
	return queues
}

func (d *dayTwo) planFirstSplit(t *testing.T) {
	d.layout.Source = endAt(d.source)
	d.layout.Migration.Quiet = serviceQuiet
	d.layout.Classes = []v1alpha1.SplitClass{
		{Name: "orders", Queues: []string{`^orders\.`}, QueueType: "Quorum", Service: true, Target: smallTemplate("3.13", 3)},
		{Name: "mail", Queues: []string{`^(mail|reports|audit)\.`}, QueueType: "Classic", Service: true, Target: smallTemplate("3.13", 1)},
	}
	d.applyLayout(t)

	// The first direct edit of orders applies a whole manifest that was copied from its template.
	d.manifests["WorkloadCluster/orders"] = parseFields(t, smallCluster("3.13", 3))
}

// onOriginals changes the source and the control through the management API, as any tool does.
func (d *dayTwo) onOriginals(t *testing.T, method, path, body string) {
	t.Helper()
	for _, r := range []*cluster.Rabbit{d.source, d.control} {
		succeed(t, r.Call(t.Context(), method, path, parseFields(t, body), nil))
	}
}

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
