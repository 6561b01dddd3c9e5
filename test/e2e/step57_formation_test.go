//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// onThreeNodes runs a test on clusters of three nodes, of the newest and the oldest line of RabbitMQ, while clients publish and consume. The quorum queue "kept" has
// messages before it, and has them all afterwards.
func onThreeNodes(t *testing.T, name string, ephemeral bool, test func(*testing.T, *v1alpha1.WorkloadCluster, *cluster.Rabbit)) {
	if !*long {
		t.Skip("takes many minutes: make faults-cluster")
	}
	versions := []string{"4.3", "3.10"}
	if ephemeral {
		versions = versions[:1] // 3.10 is refused
	}
	t.Parallel()
	for _, version := range versions {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			const messages = 50
			namespace := "e2e-" + name + "-" + version[:1]
			shareMachine(t, namespace)
			c := single(namespace, name, version)
			c.Spec.Replicas, c.Spec.Storage.Ephemeral = new(int32(3)), ephemeral
			if err := k.Client.Create(t.Context(), c); err != nil {
				t.Fatal(err)
			}
			waitCluster(t, namespace, name)
			rabbit := k.Rabbit(namespace, name)
			if err := rabbit.Declare(t.Context(), "quorum", "kept", "live"); err != nil {
				t.Fatal(err)
			}
			publish(t, rabbit, "kept", messages)
			flow := startTraffic(t, rabbit, "live")
			test(t, c, rabbit)
			flow.finish(t)
			if got := consume(t, rabbit, "kept", messages); got != messages {
				t.Errorf("%d of %d messages are there", got, messages)
			}
		})
	}
}

// TestNodesWithLostDisksJoinAgain: a node comes back with an empty disk, first another one than the first, then the first, which has nobody to
// join but for Warren. Then one forms a cluster of its own behind the same Service. There is one cluster again, the queue has all its members
// and messages, and nobody did anything. One that has a queue of its own is kept from clients until somebody gives that up, in the way that Warren names.
func TestNodesWithLostDisksJoinAgain(t *testing.T) {
	onThreeNodes(t, "disks", false, func(t *testing.T, c *v1alpha1.WorkloadCluster, rabbit *cluster.Rabbit) {
		for _, index := range []int{2, 0} {
			began := time.Now()
			loseDisk(t, c.Namespace, fmt.Sprintf("%s-%d", c.Name, index))
			eventually(t, patience, fmt.Sprintf("node %d is a member again", index), func(ctx context.Context) (string, error) {
				return whole(ctx, rabbit, "kept", 3)
			})
			waitCluster(t, c.Namespace, c.Name)
			t.Logf("node %d was back with an empty disk after %.0f s", index, time.Since(began).Seconds())
		}
		began := time.Now()
		standAlone(t, c.Namespace, c.Name, "")
		eventually(t, 3*time.Minute, "a cluster beside the cluster is noticed", func(ctx context.Context) (string, error) {
			said, err := events(ctx, c.Namespace, "WorkloadCluster", c.Name)
			if !slices.ContainsFunc(said, func(s string) bool { return strings.HasPrefix(s, v1alpha1.ReasonSeparateCluster) }) {
				return strings.Join(said, "\n"), err
			}
			return "", err
		})
		eventually(t, patience, "its node joins the others", func(ctx context.Context) (string, error) {
			return whole(ctx, rabbit, "kept", 3)
		})
		waitCluster(t, c.Namespace, c.Name)
		t.Logf("there was one cluster again after %.0f s", time.Since(began).Seconds())

		standAlone(t, c.Namespace, c.Name, `<<"own">>`)
		var command string
		eventually(t, 3*time.Minute, "it is kept out of service", func(ctx context.Context) (string, error) {
			object, err := rabbit.Object(ctx)
			said := condition(object, object.Status.Conditions, v1alpha1.ConditionBrokerReachable)
			_, command, _ = strings.Cut(said, "To discard its data: kubectl ")
			pods, listed := rabbit.Pods(ctx)
			first := slices.IndexFunc(pods, func(p corev1.Pod) bool { return p.Name == c.Name+"-0" })
			if command == "" || first < 0 || cluster.PodReady(&pods[first]) {
				return fmt.Sprintf("%s; pod %d of %d", said, first, len(pods)), errors.Join(err, listed)
			}
			return "", err
		})
		staysUnready(t, rabbit)
		command, _, _ = strings.Cut(command, ";")
		if out, err := k.Kubectl(t.Context(), strings.Fields(command)...); err != nil {
			t.Fatalf("%s: %v: %s", command, err, out)
		}
		eventually(t, patience, "its node joins the others with an empty volume", func(ctx context.Context) (string, error) {
			return whole(ctx, rabbit, "kept", 3)
		})
		waitCluster(t, c.Namespace, c.Name)
	})
}

// staysUnready samples the status of a cluster that is known to have a separate node, which only a user can bring back.
func staysUnready(t *testing.T, rabbit *cluster.Rabbit) {
	t.Helper()
	for range 20 {
		object, err := rabbit.Object(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		said := condition(object, object.Status.Conditions, v1alpha1.ConditionBrokerReachable)
		if readiness(object, object.Status.Conditions) == "" {
			t.Fatalf("the cluster is Ready while a node has its own cluster, and BrokerReachable is %s", said)
		}
		time.Sleep(time.Second) // No event shows that a condition stays False, so the samples are spread over time.
	}
}

// TestNodesWithoutVolumes: a rolling update takes the data of every node, and of the first one, too. Each joins the others again, and the queue has all its
// members and messages at the end. What the update brings stands in a Secret, and RabbitMQ has it.
func TestNodesWithoutVolumes(t *testing.T) {
	onThreeNodes(t, "scratch", true, func(t *testing.T, c *v1alpha1.WorkloadCluster, rabbit *cluster.Rabbit) {
		for _, secret := range []*corev1.Secret{
			{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "variables"}, StringData: map[string]string{"OWN_PASSWORD": "hunter2"}},
			{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "advanced"}, StringData: map[string]string{"advanced.config": "[{own, [{password, hunter3}]}]."}},
		} {
			if err := k.Client.Create(t.Context(), secret); err != nil {
				t.Fatal(err)
			}
		}
		pods := watchPods(t, rabbit)
		patch(t, c.Namespace, c.Name, `{"envFrom":[{"secretRef":{"name":"variables"}}],"advancedConfigFrom":{"secretRef":{"name":"advanced"}}}`)
		pods.begin(t)
		waitCluster(t, c.Namespace, c.Name)
		pods.oneByOne(t)
		eventually(t, patience, "the queue is whole", func(ctx context.Context) (string, error) { return whole(ctx, rabbit, "kept", 3) })
		out, err := k.Kubectl(t.Context(), "exec", "-n", c.Namespace, c.Name+"-0", "-c", "rabbitmq", "--",
			"rabbitmqctl", "-q", "eval", `{os:getenv("OWN_PASSWORD"), application:get_env(own, password)}.`)
		if want := `{"hunter2",{ok,hunter3}}`; err != nil || strings.TrimSpace(out) != want {
			t.Errorf("the node has %s, want %s: %v", out, want, err)
		}
	})
}

// TestAFirstStartWithSlowDNS: nobody answers for names while the nodes start for the first time. They are one cluster in the end, and nobody did anything (B9).
func TestAFirstStartWithSlowDNS(t *testing.T) {
	if !*long {
		t.Skip("it stops the DNS that all other tests need: make faults-cluster")
	}
	thaw, err := k.FreezeDNS(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = thaw() })
	started := map[string]*v1alpha1.WorkloadCluster{}
	for _, version := range []string{"4.3", "3.10"} {
		namespace := "e2e-names-" + version[:1]
		ownNamespace(t, namespace)
		explainFailure(t, namespace)
		c := single(namespace, "names", version)
		c.Spec.Replicas = new(int32(3))
		if err := k.Client.Create(t.Context(), c); err != nil {
			t.Fatal(err)
		}
		started[namespace] = c
	}
	eventually(t, patience, "all containers run", func(ctx context.Context) (string, error) {
		running := 0
		for namespace, c := range started {
			pods, err := k.Rabbit(namespace, c.Name).Pods(ctx)
			if err != nil {
				return "", err
			}
			for _, pod := range pods {
				if pod.Status.Phase == corev1.PodRunning {
					running++
				}
			}
		}
		if running < 6 {
			return fmt.Sprintf("%d of 6 run", running), nil
		}
		return "", nil
	})
	time.Sleep(30 * time.Second) // longer than a node looks for the others before it stands alone
	if err := thaw(); err != nil {
		t.Fatal(err)
	}
	began := time.Now()
	for namespace, c := range started {
		waitCluster(t, namespace, c.Name)
		rabbit := k.Rabbit(namespace, c.Name)
		if err := rabbit.Declare(t.Context(), "quorum", "first"); err != nil {
			t.Fatal(err)
		}
		eventually(t, patience, "there is one cluster", func(ctx context.Context) (string, error) { return whole(ctx, rabbit, "first", 3) })
		t.Logf("RabbitMQ %s: one cluster %.0f s after there were names", c.Spec.Version, time.Since(began).Seconds())
	}
}

// standAlone has a node start anew with an empty store and form a cluster of its own, as at a first start at which it finds none of the others: what it
// asks for them says that there are none. It has a queue at once, if the name of one is given as Erlang writes it.
func standAlone(t *testing.T, namespace, name, queue string) {
	t.Helper()
	script := `rabbitmqctl -q stop_app
rabbitmqctl -q reset
rabbitmqctl -q eval '
	Form = fun(Text) -> {ok, Tokens, _} = erl_scan:string(Text), {ok, F} = erl_parse:parse_form(Tokens), F end,
	{ok, Module, Code} = compile:forms([Form(Text) || Text <- [
		"-module(rabbit_peer_discovery_k8s).", "-export([init/0, list_nodes/0, supports_registration/0, lock/1]).",
		"init() -> ok.", "list_nodes() -> {ok, {[node()], disc}}.", "supports_registration() -> false.", "lock(_) -> not_supported."]]),
	code:purge(Module), {module, Module} = code:load_binary(Module, "alone", Code).'
rabbitmqctl -q eval '
	Declare = fun(Name) -> {new, _} = rabbit_amqqueue:declare(rabbit_misc:r(<<"/">>, queue, Name), true, false, [], none, <<"test">>) end,
	ok = rabbit:start(), lists:foreach(Declare, [` + queue + `]).'
rabbitmqctl -q eval 'code:purge(rabbit_peer_discovery_k8s), code:load_file(rabbit_peer_discovery_k8s).'`
	if out, err := k.Kubectl(t.Context(), "exec", "-n", namespace, name+"-0", "-c", "rabbitmq", "--", "sh", "-ec", script); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// whole says what a quorum queue lacks: all nodes run in one cluster, and it has a member on each of so many, online.
func whole(ctx context.Context, rabbit *cluster.Rabbit, name string, members int) (string, error) {
	var nodes []struct {
		Name    string
		Running bool
	}
	if err := rabbit.Call(ctx, "GET", "nodes", nil, &nodes); err != nil {
		return err.Error(), nil //nolint:nilerr // it is asked again
	}
	for _, node := range nodes {
		if !node.Running || len(nodes) != members {
			return fmt.Sprintf("nodes %v", nodes), nil
		}
	}
	var queue struct{ Members, Online []string }
	if err := rabbit.Call(ctx, "GET", "queues/%2F/"+name, nil, &queue); err != nil {
		return err.Error(), nil //nolint:nilerr // it is asked again
	}
	if len(queue.Members) != members || len(queue.Online) != members {
		return fmt.Sprintf("members %v, online %v", queue.Members, queue.Online), nil
	}
	return "", nil
}
