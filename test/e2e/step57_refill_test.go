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
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// TestReplacedVolumesAreRefilled replaces the volumes of three nodes one by one, each as soon as Kubernetes would evict its pod, as when
// Kubernetes nodes with local disks are replaced. Idle quorum queues and a stream keep their messages. On 4.1, a webhook rewrites the
// pods' images, and the first node still joins the others. Then a disk is wiped under its claim.
func TestReplacedVolumesAreRefilled(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make faults-cluster")
	}
	const messages = 100
	queues := []string{"a", "b", "c", "d", "e", "f"}
	if err := k.HaveRabbitMQ(t.Context(), "3.13", "4.1"); err != nil {
		t.Fatal(err)
	}
	t.Parallel()
	for _, version := range []string{"3.13", "4.1", "4.3"} {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			rabbit := k.Rabbit("e2e-refill-"+strings.ReplaceAll(version, ".", "-"), "refill")
			shareMachine(t, rabbit.Namespace)
			c := single(rabbit.Namespace, rabbit.Name, version)
			c.Spec.Replicas = new(int32(3))
			if version == "4.1" && k.Kind == "local" {
				behindMirror(t, c, "pods")
			}
			createAll(t, c)
			waitCluster(t, c.Namespace, c.Name)
			if err := errors.Join(rabbit.Declare(t.Context(), "quorum", queues...), rabbit.Declare(t.Context(), "stream", "log")); err != nil {
				t.Fatal(err)
			}
			for _, queue := range slices.Concat(queues, []string{"log"}) {
				publish(t, rabbit, queue, messages)
			}
			for _, pod := range []string{"refill-2", "refill-1", "refill-0"} {
				began := time.Now()
				awaitEvictable(t, c.Namespace, pod)
				t.Logf("pod %s could be evicted after %.0f s", pod, time.Since(began).Seconds())
				wantMembers(t, rabbit, 3)
				loseDisk(t, c.Namespace, pod)
			}
			awaitEvictable(t, c.Namespace, "refill-2")
			waitCluster(t, c.Namespace, c.Name)
			wantNoSeparateCluster(t, rabbit)
			wipeDisk(t, rabbit, "refill-1", queues)
			for _, queue := range queues {
				if got := consume(t, rabbit, queue, messages); got != messages {
					t.Errorf("queue %s has %d of %d messages", queue, got, messages)
				}
			}
			publish(t, rabbit, "log", 1)
			awaitStream(t, rabbit, "log", messages+1)
			if err := rabbit.Declare(t.Context(), "stream", "later"); err != nil {
				t.Errorf("the stream coordinator does not work: %v", err)
			}
			loseLeader(t, rabbit)
		})
	}
}

func wantNoSeparateCluster(t *testing.T, rabbit *cluster.Rabbit) {
	t.Helper()
	said, err := events(t.Context(), rabbit.Namespace, "WorkloadCluster", rabbit.Name)
	if err != nil || strings.Contains(strings.Join(said, "\n"), v1alpha1.ReasonSeparateCluster) {
		t.Errorf("a node formed its own cluster: %v\n%s", err, strings.Join(said, "\n"))
	}
}

// wipeDisk restarts a pod without its data on the same claim, and waits until its members of idle queues and of the stream coordinator have
// their logs again.
func wipeDisk(t *testing.T, rabbit *cluster.Rabbit, pod string, queues []string) {
	t.Helper()
	inPod := []string{"exec", "-n", rabbit.Namespace, pod, "-c", "rabbitmq", "--"}
	kubectlIn(t, rabbit.Namespace, append(inPod, "sh", "-ec", "rabbitmqctl stop_app; rm -r /var/lib/rabbitmq/mnesia/rabbit@*")...)
	before := volumeRecord(t, rabbit, pod)
	kubectlIn(t, rabbit.Namespace, "delete", "pod", pod, "--grace-period=1")
	eventually(t, patience, "the init container's report begins a refill", func(context.Context) (string, error) {
		record := volumeRecord(t, rabbit, pod)
		if record.RefillingSince == nil || record.FoundEmptyAt.Equal(before.FoundEmptyAt) {
			return fmt.Sprintf("%+v", record), nil
		}
		return "", nil
	})
	awaitCaughtUp(t, rabbit, pod, queues...)
	waitCluster(t, rabbit.Namespace, rabbit.Name)
}

// awaitCaughtUp waits until a node's members of quorum queues and of the stream coordinator have their logs.
func awaitCaughtUp(t *testing.T, rabbit *cluster.Rabbit, pod string, queues ...string) {
	t.Helper()
	names := "rabbit_stream_coordinator, '%2F_" + strings.Join(queues, "', '%2F_") + "'"
	empty := `[Q || Q <- [` + names + `], maps:get(last_applied, ra:key_metrics({Q, node()}), 0) < 2].`
	eventually(t, patience, "the members on the empty disk have caught up", func(ctx context.Context) (string, error) {
		out, err := k.Exec(ctx, rabbit.Namespace, pod, "rabbitmq", "rabbitmqctl", "-q", "eval", empty)
		if err != nil || strings.TrimSpace(out) != "[]" {
			return fmt.Sprintf("behind: %s, %v", out, err), nil
		}
		return "", nil
	})
}

func volumeRecord(t *testing.T, rabbit *cluster.Rabbit, pod string) v1alpha1.NodeVolume {
	t.Helper()
	var c v1alpha1.WorkloadCluster
	if err := k.Client.Get(t.Context(), client.ObjectKey{Namespace: rabbit.Namespace, Name: rabbit.Name}, &c); err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(c.Status.NodeVolumes, func(record v1alpha1.NodeVolume) bool { return record.Name == pod })
	if i < 0 {
		t.Fatalf("pod %s has no record in %+v", pod, c.Status.NodeVolumes)
	}
	return c.Status.NodeVolumes[i]
}

// awaitEvictable waits until the API server would evict a pod, as kubectl drain does.
func awaitEvictable(t *testing.T, namespace, name string) {
	t.Helper()
	eventually(t, patience, "pod "+name+" can be evicted", func(ctx context.Context) (string, error) {
		id := metav1.ObjectMeta{Namespace: namespace, Name: name}
		eviction := &policyv1.Eviction{ObjectMeta: id, DeleteOptions: &metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}}}
		if err := k.Client.SubResource("eviction").Create(ctx, &corev1.Pod{ObjectMeta: id}, eviction); err != nil {
			return err.Error(), nil //nolint:nilerr // it is asked again
		}
		return "", nil
	})
}

// wantMembers checks that each queue of the default vhost has this many members.
func wantMembers(t *testing.T, rabbit *cluster.Rabbit, members int) {
	t.Helper()
	var queues []struct {
		Name    string
		Members []string
	}
	eventually(t, time.Minute, "the queues report their members", func(ctx context.Context) (string, error) {
		err := rabbit.Call(ctx, "GET", "queues/%2F", nil, &queues)
		for _, q := range queues {
			if q.Members == nil {
				return q.Name + " does not", err
			}
		}
		return "", err
	})
	for _, q := range queues {
		if len(q.Members) != members {
			t.Fatalf("queue %s has the members %v", q.Name, q.Members)
		}
	}
}

// loseLeader stops a queue's members for good while a volume is replaced. The status names the queue until it is deleted.
func loseLeader(t *testing.T, rabbit *cluster.Rabbit) {
	t.Helper()
	remove := `[ra:force_delete_server(quorum_queues, {'%2F_a', N}) || N <- rabbit_nodes:all()].`
	out, err := k.Kubectl(t.Context(), "exec", "-n", rabbit.Namespace, "refill-0", "-c", "rabbitmq", "--", "rabbitmqctl", "eval", remove)
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	loseDisk(t, rabbit.Namespace, "refill-2", client.GracePeriodSeconds(1)) // its preStop hook would wait for that queue
	waitSays(t, rabbit, v1alpha1.ConditionReady, "False "+v1alpha1.ReasonRefillingMembers, fmt.Sprintf("queue '%s'", "a"))
	if err := rabbit.Call(t.Context(), "DELETE", "queues/%2F/a", nil, nil); err != nil {
		t.Fatal(err)
	}
	waitCluster(t, rabbit.Namespace, rabbit.Name)
}
