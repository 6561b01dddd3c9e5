//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// applyConfig applies a target with one config line, and without the settings that the split needs.
func (d *dayTwo) applyConfig(t *testing.T) {
	d.apply(t, "WorkloadCluster/orders", `config: [{key: heartbeat, value: "45"}]`)
	awaitNodes(t, d.orders)

	if got := evalOnFirstNode(t, d.orders, "application:get_env(rabbit, heartbeat)."); got != "{ok,45}" {
		t.Errorf("the heartbeat is %s, want 45", got)
	}

	// Applications still declare the converted queue as they did on the source.
	for _, arguments := range []amqp.Table{nil, {amqp.QueueTypeArg: amqp.QueueTypeClassic}} {
		q := watchedQueue{name: "orders.work", arguments: arguments}
		q.declare(t, "control", "shop-orders")
	}
}

// addPluginAndLimits applies a list of plugins that lacks those of the split.
func (d *dayTwo) addPluginAndLimits(t *testing.T) {
	before := brokerPods(t, d.orders)

	d.apply(t, "WorkloadCluster/orders", `plugins: [rabbitmq_consistent_hash_exchange]`, `limits: {vhosts: [{name: /, maxQueues: 500}]}`)
	awaitNodes(t, d.orders)
	waitSays(t, d.orders, v1alpha1.ConditionLimitsInForce, "True")
	wantSamePods(t, before, d.orders)
}

func (d *dayTwo) rotateAdmin(t *testing.T) {
	_, before, err := d.orders.Admin(t.Context())
	succeed(t, err)

	d.apply(t, "WorkloadCluster/orders", `admin: {rotation: second}`)
	eventually(t, spreadsWithin, "the administrator has a new password", func(ctx context.Context) (string, error) {
		if _, now, err := d.orders.Admin(ctx); now == before {
			return "the Secret has the old one", err
		}
		return "", d.orders.Call(ctx, http.MethodGet, "whoami", nil, nil)
	})
}

func (d *dayTwo) loseAdminSecret(t *testing.T) {
	pruneInForeground(t, "Secret/mail-admin")

	eventually(t, rollsWithin, "the broker accepts the login of a new Secret", func(ctx context.Context) (string, error) {
		return "", d.mail.Call(ctx, http.MethodGet, "whoami", nil, nil)
	})
}

// loseCookieSecret restores the Erlang cookie with the command that the status gives.
func (d *dayTwo) loseCookieSecret(t *testing.T) {
	before := brokerPods(t, d.orders)

	kubectlIn(t, dayTwoNamespace, "delete", "secret/orders-erlang-cookie")
	waitSays(t, d.orders, v1alpha1.ConditionReady, "False "+v1alpha1.ReasonSecretMissing, "`kubectl")

	advice := kubectlIn(t, dayTwoNamespace, "get", "wlc/orders", "-o", `jsonpath={.status.conditions[?(@.type=="Reconciled")].message}`)
	command := strings.Split(advice, "`")[1]
	if out, err := readersTerminal(t, dayTwoNamespace)(command).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", command, err, out)
	}

	awaitNodes(t, d.orders)
	wantSamePods(t, before, d.orders)
}

func (d *dayTwo) scaleOut(t *testing.T) {
	d.apply(t, "WorkloadCluster/orders", `replicas: 4`)
	awaitNodes(t, d.orders)
}

// scaleIn removes a node that has a classic relay.
func (d *dayTwo) scaleIn(t *testing.T) {
	for i := 0; !slices.Contains(slices.Collect(maps.Values(d.classicRelayPods(t))), "orders-3"); i++ {
		if i == 12 {
			t.Fatal("RabbitMQ has put no new relay on the fourth node")
		}
		d.addCountedQueue(t, fmt.Sprint("mail.extra-", i), "mail")
	}

	d.apply(t, "WorkloadCluster/orders", `{replicas: 3, scaleIn: {volumes: Delete}}`)
	awaitNodes(t, d.orders)
}

// classicRelayPods maps each queue of the class mail to the pod of orders that has its relay.
func (d *dayTwo) classicRelayPods(t *testing.T) map[string]string {
	t.Helper()
	queues, err := d.orders.Queues(t.Context())
	succeed(t, err)

	pods := map[string]string{}
	for _, q := range queues {
		if strings.HasPrefix(q.Name, "mail.") {
			pods[q.Name], _, _ = strings.Cut(strings.TrimPrefix(q.LeaderNode, "rabbit@"), ".")
		}
	}
	return pods
}

func (d *dayTwo) upgrade(t *testing.T) {
	d.apply(t, "WorkloadCluster/orders", `version: "4.1"`)
	awaitNodes(t, d.orders)
	awaitSeries(t, d.orders, "4.1")
}

func awaitSeries(t *testing.T, r *cluster.Rabbit, series string) {
	t.Helper()
	awaitProgress(t, r.Name+" runs "+series, func(ctx context.Context) (string, error) {
		var overview struct {
			Version string `json:"rabbitmq_version"`
		}
		err := r.Call(ctx, http.MethodGet, "overview", nil, &overview)
		if !strings.HasPrefix(overview.Version, series+".") {
			return fmt.Sprintf("it reports the version %q", overview.Version), err
		}
		return "", err
	})
}

// stopAndStart also changes the schedulers, which would otherwise take a rolling update of its own.
func (d *dayTwo) stopAndStart(t *testing.T) {
	nodes := len(uids(t, d.orders))

	d.apply(t, "WorkloadCluster/orders", `replicas: 0`)
	awaitNoPods(t, d.orders)
	d.wantNotReady(t)

	d.apply(t, "WorkloadCluster/orders", fmt.Sprint("replicas: ", nodes), `erlang: {schedulers: {mode: Fixed, count: 2}}`)
	awaitNodes(t, d.orders)

	if got := evalOnFirstNode(t, d.orders, "erlang:system_info(schedulers_online)."); got != "2" {
		t.Errorf("%s schedulers are online, want 2", got)
	}
}

func awaitNoPods(t *testing.T, r *cluster.Rabbit) {
	t.Helper()
	eventually(t, rollsWithin, r.Name+" has stopped", func(ctx context.Context) (string, error) {
		pods, err := r.Pods(ctx)
		if len(pods) > 0 {
			return fmt.Sprintf("it has %d pods", len(pods)), err
		}
		return "", err
	})
}

// wantNotReady requires the split to report an outage. It lets the operation go on, which ends the outage.
func (d *dayTwo) wantNotReady(t *testing.T) {
	t.Helper()
	err := cluster.Wait(t.Context(), spreadsWithin, func(ctx context.Context) (string, error) {
		split, err := d.split(ctx)
		if readiness(split, split.Status.Conditions) == "" {
			return "the split is Ready although messages cannot cross", err
		}
		return "", err
	})
	if err != nil {
		t.Error(err)
	}
}

// lightScenario caps its disk use, because the default would not fit the volumes.
const lightScenario = `{"name": "Light", "publishers": {"count": 2, "confirmWindow": 50}, "consumers": {"count": 2},
  "queues": {"count": 2, "type": "Quorum"}, "warmUp": "1s", "duration": "10s", "coolDown": "0s", "caps": {"rate": 100, "disk": "64MiB"}}`

// benchmark also checks that the split leaves no copy of the run's vhost behind.
func (d *dayTwo) benchmark(t *testing.T) {
	vhosts := func() (all []struct{ Name string }) {
		succeed(t, d.mail.Call(t.Context(), http.MethodGet, "vhosts?sort=name", nil, &all))
		return all
	}
	before := vhosts()

	target := &line{namespace: dayTwoNamespace, cluster: d.orders.Name}
	run := newBenchmark(target, "baseline", lightScenario)
	createAll(t, run)

	awaitProgress(t, "the Benchmark has a result", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(run), run)
		if run.Status.LastRun == nil {
			return condition(run, run.Status.Conditions, v1alpha1.ConditionRunning), err
		}
		return readiness(run, run.Status.Conditions), err
	})

	// On a busy machine, a run can be inconclusive.
	if last := run.Status.LastRun; last.Verdict != v1alpha1.VerdictBaseline && last.Verdict != v1alpha1.VerdictInconclusive {
		t.Errorf("the run is %s: %s", last.Verdict, last.Message)
	}
	pruneInForeground(t, "Benchmark/baseline")

	if after := vhosts(); !slices.Equal(before, after) {
		t.Errorf("the other target had the vhosts %v, and now has %v", before, after)
	}
}
