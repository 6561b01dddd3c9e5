//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// goneLimit is how long a deleted cluster may take to leave nothing: a node may see late that all others stop, and has a minute then.
const goneLimit = 5 * time.Minute

// deleteCluster deletes a WorkloadCluster and waits until the object is gone.
func deleteCluster(t *testing.T, object *v1alpha1.WorkloadCluster) {
	t.Helper()
	began := time.Now()
	if err := k.Client.Delete(t.Context(), object); err != nil {
		t.Fatal(err)
	}
	eventually(t, goneLimit, "WorkloadCluster "+object.Name+" goes", func(ctx context.Context) (string, error) {
		_, err := k.Rabbit(object.Namespace, object.Name).Object(ctx)
		if apierrors.IsNotFound(err) {
			return "", nil
		}
		return "still there", err
	})
	t.Logf("WorkloadCluster %s is gone after %.0f s", object.Name, time.Since(began).Seconds())
}

// loseDisk deletes a pod and its volume claim, and waits until both are gone.
func loseDisk(t *testing.T, namespace, pod string, options ...client.DeleteOption) {
	t.Helper()
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "data-" + pod}}
	if err := k.Client.Get(t.Context(), client.ObjectKeyFromObject(claim), claim); err != nil {
		t.Fatal(err)
	}
	was := claim.UID
	if err := k.Client.Delete(t.Context(), claim); err != nil {
		t.Fatal(err)
	}
	if err := k.Client.Delete(t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: pod}}, options...); err != nil {
		t.Fatal(err)
	}
	eventually(t, 3*time.Minute, "the volume of "+pod+" is gone", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(claim), claim)
		if err == nil && claim.UID == was {
			return "it is there", nil
		}
		return "", client.IgnoreNotFound(err)
	})
}

// noPods waits until a namespace has none, and answers how long that took.
func noPods(t *testing.T, limit time.Duration, namespace string) time.Duration {
	t.Helper()
	began := time.Now()
	eventually(t, limit, "no pod is left in "+namespace, func(ctx context.Context) (string, error) {
		var pods corev1.PodList
		err := k.Client.List(ctx, &pods, client.InNamespace(namespace))
		if len(pods.Items) > 0 {
			return fmt.Sprintf("%d pods", len(pods.Items)), err
		}
		return "", err
	})
	return time.Since(began)
}

// withoutWarren does something while no Warren runs.
func withoutWarren(t *testing.T, do func()) {
	t.Helper()
	scale := func(ctx context.Context, replicas string) {
		if out, err := k.Kubectl(ctx, "scale", "-n", cluster.Namespace, "deployment/"+cluster.Release, "--replicas", replicas); err != nil {
			t.Errorf("%v: %s", err, out)
		}
	}
	scale(t.Context(), "0")
	defer scale(context.WithoutCancel(t.Context()), "1")
	eventually(t, time.Minute, "Warren is away", func(ctx context.Context) (string, error) {
		return k.Kubectl(ctx, "get", "pods", "-n", cluster.Namespace, "-o", "name", "--ignore-not-found")
	})
	do()
}

const (
	// freeze stops the Erlang VM of a node where it is, until thaw.
	freeze    = "kill -STOP " + erlangPID
	thaw      = "kill -CONT " + erlangPID
	erlangPID = `"$(cat "/var/lib/rabbitmq/mnesia/$RABBITMQ_NODENAME.pid")"`
	// hangInShutdown gives RabbitMQ a process that never ends, and that it waits for.
	hangInShutdown = `rabbitmqctl -q eval 'Start = fun() -> {ok, spawn_link(fun() -> process_flag(trap_exit, true), timer:sleep(infinity) end)} end,
{ok, _} = supervisor:start_child(rabbit_sup, {hangs, {erlang, apply, [Start, []]}, temporary, infinity, worker, []}).'`
)

// shell runs a script beside a node.
func shell(t *testing.T, namespace, pod, script string) {
	t.Helper()
	if out, err := k.Exec(t.Context(), namespace, pod, "rabbitmq", "sh", "-c", script); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}

// drainAndRevive puts a node into maintenance mode until the status has the text and the command that ends it.
func drainAndRevive(t *testing.T, r *cluster.Rabbit, pod, text string) {
	t.Helper()
	kubectlIn(t, r.Namespace, "exec", pod, "-c", "rabbitmq", "--", "rabbitmq-upgrade", "drain")
	waitSays(t, r, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonNodeNotReady, text, pod, "rabbitmq-upgrade revive")
	kubectlIn(t, r.Namespace, "exec", pod, "-c", "rabbitmq", "--", "rabbitmq-upgrade", "revive")
	waitCluster(t, r.Namespace, r.Name)
}
