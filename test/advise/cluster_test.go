//go:build broker

package advise_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/operator"
)

type cluster []*brokers.Broker

func TestRemediesForACluster(t *testing.T) {
	t.Parallel()
	onEachVersion(t, "cluster", nil, func(l *loop) {
		if l.mirrors() {
			l.withOperator(nil)
		}
		for _, round := range clusterRounds {
			l.round(round...)
		}
	})
}

func TestRemediesForMembers(t *testing.T) {
	t.Parallel()
	onEachVersion(t, "members", nil, func(l *loop) {
		l.growTo(3)
		for _, round := range memberRounds {
			l.round(round...)
		}
	})
}

func (l *loop) growTo(nodes int) {
	for len(l.nodes) < nodes {
		l.nodes = append(l.nodes, l.start(fmt.Sprint(l.namespace, len(l.nodes)), "--join", l.broker.Name))
	}
	l.setWatermark(2 << 30)
}

// on runs a command beside a node.
func (l *loop) on(node int, command string) {
	l.Helper()
	_, err := l.nodes[node].Run(strings.Fields(command)...)
	l.must(err)
}

// leadingOn declares a queue whose leader is on a node, and fills it.
func (a *application) leadingOn(node int, queue string, arguments amqp.Table) {
	there := *a.stage
	there.broker = a.loop.nodes[node]
	connection, channel := there.channel(a.lasting, "setup")
	defer connection.Close()
	a.declare(channel, queue, arguments)
	a.backlog(queue, 100)
}

var memberRounds = [][]fault{
	{
		{rule: "quorum-members", severity: advise.Warning, mentions: "jobs.quorum", provoke: func(a *application) cure {
			a.leadingOn(0, "jobs.quorum", amqp.Table{"x-queue-type": "quorum", "x-quorum-initial-group-size": 1})
			return func(r advise.Remedy) {
				for _, node := range a.loop.nodes[1:] {
					command := a.printed(r.Text, `run (rabbitmq-queues .* NODE)`)
					values := strings.NewReplacer("VHOST", a.vhost, "QUEUE", "jobs.quorum", "NODE", node.Name+"@localhost")
					a.loop.on(0, values.Replace(command))
				}
			}
		}},
	},
	{{rule: "maintenance-mode", since: "3.12", provoke: func(a *application) cure {
		a.backlog("jobs", 200)
		a.loop.on(2, "rabbitmq-upgrade drain")
		return func(r advise.Remedy) { a.loop.on(2, a.printed(r.Text, `run (rabbitmq-upgrade \w+)`)) }
	}}},
}

var clusterRounds = [][]fault{
	{ofNode("even-nodes", func(l *loop) cure {
		l.growTo(2)
		return func(r advise.Remedy) { l.growTo(l.printedNumber(r.Text, `Run (\d+) nodes`)) }
	})},
	{
		{rule: "leader-imbalance", provoke: func(a *application) cure {
			for i := range 24 {
				a.leadingOn(0, fmt.Sprint("jobs.", i), amqp.Table{"x-queue-type": "quorum"})
			}
			return func(r advise.Remedy) { a.loop.on(0, a.printed(r.Text, `Run (rabbitmq-queues .*) at a quiet time`)) }
		}},
		{rule: "unsynchronised-mirrors", only: "3.", provoke: func(a *application) cure {
			a.backlog("jobs", 200)
			a.policy("ha", "^jobs", 1, withLimits(map[string]any{"ha-mode": "exactly", "ha-params": 2}))
			return func(r advise.Remedy) {
				command := a.printed(r.Text, `run (rabbitmqctl .* QUEUE)`)
				a.loop.on(0, strings.NewReplacer("VHOST", a.vhost, "QUEUE", "jobs").Replace(command))
			}
		}},
		{rule: "mirror-all", only: "3.", provoke: func(a *application) cure {
			a.policy("ha", "^jobs", 1, withLimits(map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic"}))
			a.send(a.lasting, "", "jobs", 20)
			a.work(a.lasting, "jobs")
			return func(r advise.Remedy) {
				a.loop.apply(r)
				a.must(a.admin.DeletePolicy(a.lasting, a.vhost, "ha"))
			}
		}},
	},
	{
		{rule: "queue-down", provoke: func(a *application) cure {
			a.leadingOn(2, "jobs.classic", nil)
			a.leadingOn(2, "jobs.quorum", amqp.Table{"x-queue-type": "quorum", "x-quorum-initial-group-size": 2})
			return func(advise.Remedy) {} // the next cure starts the node
		}},
		ofNode("node-down", func(l *loop) cure {
			l.on(2, "rabbitmqctl stop_app")
			return func(advise.Remedy) { l.on(2, "rabbitmqctl start_app"); l.setWatermark(2 << 30) }
		}),
	},
	{{rule: "vhost-down", provoke: func(a *application) cure {
		a.leadingOn(2, "jobs.classic", nil)
		a.eval(`rpc:multicall(application, set_env, [rabbit, vhost_process_reconciliation_enabled, false]).`) // 4.3 would restart it
		_, err := a.loop.nodes[2].Run("rabbitmqctl", "eval", fmt.Sprintf(
			`[Row] = ets:lookup(rabbit_vhost_sup_sup, <<%q>>),
			supervisor:terminate_child(rabbit_vhost_sup_sup, element(4, Row)).`, a.vhost))
		a.must(err)
		return func(r advise.Remedy) {
			a.loop.on(2, strings.ReplaceAll(a.printed(r.Text, `run (rabbitmqctl .* VHOST)`), "VHOST", a.vhost))
		}
	}}},
	{{rule: "partition", only: "3.", provoke: func(a *application) cure {
		a.leadingOn(2, "jobs.quorum", amqp.Table{"x-queue-type": "quorum"})
		_, err := a.loop.nodes[2].Run("rabbitmqctl", "eval", `Peers = nodes(), Cookie = erlang:get_cookie(),
			[erlang:set_cookie(N, wrong) || N <- Peers], [erlang:disconnect_node(N) || N <- Peers], timer:sleep(5000),
			[erlang:set_cookie(N, Cookie) || N <- Peers], [net_adm:ping(N) || N <- Peers].`)
		a.must(err)
		return func(advise.Remedy) {
			a.loop.on(2, "rabbitmqctl stop_app")
			a.loop.on(2, "rabbitmqctl start_app")
			a.loop.setWatermark(2 << 30)
		}
	}}},
	{{rule: "many-nodes", only: "3.", provoke: func(a *application) cure {
		a.backlog("jobs", 200)
		a.loop.growTo(10)
		return func(r advise.Remedy) { // mixedClasses applies a split
			for _, node := range a.loop.nodes[a.printedNumber(r.Text, `at most (\d+) nodes`):] {
				a.must(node.Kill())
				a.eventually(time.Minute, func() error {
					_, err := a.broker.Run("rabbitmqctl", "forget_cluster_node", node.Name+"@localhost")
					return err
				})
			}
		}
	}}},
}

// The printed ClusterSplit moves the bursty class. A WorkloadCluster in front of a local broker takes the place of its template.
func TestRemedyForMixedClasses(t *testing.T) {
	t.Parallel()
	onEachVersion(t, "classes", nil, func(l *loop) {
		l.nodes = append(l.nodes, l.start("target", "--plugins", plugins+","+strings.Join(split.LinkPlugins(), ",")))
		l.withOperator(func() string {
			network, err := operator.NewNetwork(0)
			l.must(err)
			l.Cleanup(network.Close)
			c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: l.namespace, Name: "target"}}
			c.Spec = v1alpha1.WorkloadClusterSpec{WorkloadClass: "reports", Version: l.version[:strings.LastIndex(l.version, ".")],
				Replicas: new(int32(1)), Plugins: split.LinkPlugins()}
			l.must(l.lab.Kube.Create(l.Context(), c))
			l.must(network.Front(c, l.nodes[1]))
			pods, err := l.lab.Play(context.Background(), l.namespace)
			l.must(err)
			l.Cleanup(func() { l.must(pods.Stop()) })
			hosts, err := l.lab.Hosts(network.Address, network.Hosts())
			l.must(err)
			return hosts
		})
		l.round(mixedClasses)
	})
}

var mixedClasses = fault{rule: "mixed-classes", provoke: func(a *application) cure {
	const queue = "reports.nightly"
	a.causes = []string{"no-dead-letters"} // a notice too
	a.send(a.lasting, "", "jobs", 100)
	a.work(a.lasting, "jobs")
	a.queue(queue, nil)
	a.work(a.faulty, queue)
	a.backlog(queue, 9000)
	return func(r advise.Remedy) {
		l, split := a.loop, &unstructured.Unstructured{}
		edit := func(kind types.PatchType, patch string) {
			a.must(l.lab.Kube.Patch(a.lasting, split, client.RawPatch(kind, []byte(patch))))
		}
		a.backlog(queue, 500)
		a.must(yaml.Unmarshal([]byte(r.Manifest), split))
		split.SetNamespace(l.namespace)
		a.must(l.lab.Kube.Create(a.lasting, split, client.FieldValidation("Strict")))
		l.awaitCondition(split, v1alpha1.ConditionExecutable)
		printed, _, _ := unstructured.NestedString(split.Object, "status", "plan", "hash")
		edit(types.JSONPatchType, `[{"op": "replace", "path": "/spec/classes/0/target", "value": {"clusterRef": {"name": "target"}}}]`)
		a.eventually(time.Minute, func() error {
			l.awaitCondition(split, v1alpha1.ConditionExecutable)
			hash, _, _ := unstructured.NestedString(split.Object, "status", "plan", "hash")
			if hash == printed {
				return fmt.Errorf("the plan is still %s", hash)
			}
			edit(types.MergePatchType, fmt.Sprintf(`{"spec": {"approvedPlan": %q}}`, hash))
			return nil
		})
		target := *a.stage
		target.broker = l.nodes[1]
		a.eventually(2*time.Minute, func() error {
			_, err := target.broker.Run("rabbitmqctl", "eval",
				fmt.Sprintf(`{ok, _} = rabbit_amqqueue:lookup(rabbit_misc:r(<<%q>>, queue, <<%q>>)), ok.`, a.vhost, queue))
			return err
		})
		l.on(1, "rabbitmqctl set_permissions -p "+a.vhost+" "+target.broker.Username+" .* .* .*")
		target.handle(a.lasting, queue, 200, a.acknowledge)
		l.awaitCondition(split, v1alpha1.ConditionMoved)
	}
}}
