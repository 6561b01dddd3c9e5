//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// underLoad has the nodes of a fake broker say that they use all of so many CPUs.
func underLoad(server *brokertest.Server, started, online, cpus int) {
	wall := time.Now().UnixMilli()
	cpu := wall * int64(cpus)
	server.SetRuntime(broker.Runtime{Schedulers: &started, SchedulersOnline: &online, CPUTime: &cpu, WallTime: &wall})
}

// turnsOf are what a comparison says of two numbers of schedulers that handle so many messages in each turn.
func turnsOf(numbers, messages [2]int) string {
	var turns []string
	for i := range 7 {
		turns = append(turns, fmt.Sprintf("[%d,8000,%d,16000,10,100,80,0,700,700,700000]", numbers[i%2], messages[i%2]))
	}
	return "[" + strings.Join(turns, ",") + "]\nok\n"
}

// The whole way: begin with the CPUs, compare, keep what is better, take back what is not, and rest; no pod restarts for any of it.
func TestSchedulersAreSearchedOnRunningNodes(t *testing.T) {
	t.Parallel()
	namespace, now := newNamespaceWithClock(t)
	c := newCluster(namespace, "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Erlang.Schedulers = v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersAuto}
	})
	server := startCluster(t, c, brokertest.V4)
	set := &appsv1.StatefulSet{}
	must(t, get(t, c.Namespace, c.Name, set))
	if got := flags(set); got != "+S 4:2 +stbt u" {
		t.Fatalf("flags are %q", got)
	}
	generation, online := set.Generation, 2
	// job waits for a Job whose name begins so, while the nodes are under load.
	job := func(begins string) (made batchv1.Job) {
		t.Helper()
		eventually(t, "a Job "+begins, func() error {
			underLoad(server, 4, online, 2)
			must(t, get(t, c.Namespace, c.Name, c))
			var jobs batchv1.JobList
			must(t, kube.List(t.Context(), &jobs, client.InNamespace(c.Namespace)))
			i := slices.IndexFunc(jobs.Items, func(j batchv1.Job) bool {
				ended, _ := desired.JobEnd(&j)
				return strings.HasPrefix(j.Name, "runtime-"+begins) && ended.IsZero()
			})
			if i < 0 {
				return fmt.Errorf("%+v", c.Status.SchedulerSearch)
			}
			made = jobs.Items[i]
			return nil
		})
		return made
	}
	now.advance(3 * time.Minute) // nodes that have just started say nothing
	first := job("compare")
	exceedQuota(t, &first)
	eventually(t, "the search quotes the rejection", func() error {
		if must(t, get(t, c.Namespace, c.Name, c)); !strings.Contains(c.Status.SchedulerSearch.Message, "exceeded quota: cpu") {
			return fmt.Errorf("%+v", c.Status.SchedulerSearch)
		}
		return nil
	})
	answers(t, first, turnsOf([2]int{2, 4}, [2]int{10_000, 15_000}))
	setting := job("schedulers")
	if err := ready(t, c); err != nil {
		t.Errorf("nodes that are to get another number are no fault: %v", err)
	}
	online = 4
	underLoad(server, 4, online, 2)
	endJob(t, &setting, batchv1.JobComplete)
	now.advance(time.Minute)
	answers(t, job("compare"), turnsOf([2]int{4, 3}, [2]int{15_000, 12_000}))
	eventually(t, "the search ends", func() error {
		underLoad(server, 4, online, 2)
		must(t, get(t, c.Namespace, c.Name, c))
		if s := c.Status.SchedulerSearch; s.EndedAt == nil || s.Count != 4 || c.Status.Schedulers != "4 (auto)" || len(c.Status.Changes) != 2 {
			return fmt.Errorf("%+v, %s, %+v", s, c.Status.Schedulers, c.Status.Changes)
		}
		return ready(t, c)
	})
	kept, back := c.Status.Changes[1], c.Status.Changes[0]
	if kept.Verdict != v1alpha1.ChangeKept || kept.From != "2" || kept.To != "4" || kept.Before.MessagesPerSecond != 1250 || kept.After.MessagesPerSecond != 1875 {
		t.Errorf("%+v", kept)
	}
	if back.Verdict != v1alpha1.ChangeTakenBack || back.To != "3" || back.Reason != "lower throughput" {
		t.Errorf("%+v", back)
	}
	i := slices.IndexFunc(c.Status.Tuning, func(v v1alpha1.TunedValue) bool { return v.Name == "schedulers" })
	if value := c.Status.Tuning[i]; value.Value != "4" || value.InForce != metav1.ConditionTrue {
		t.Errorf("%+v", value)
	}
	sent := writes.of(c.Namespace)
	throughout(t, "nothing is written any more", func() error {
		underLoad(server, 4, online, 2)
		if all := writes.of(c.Namespace); len(all) > len(sent) {
			return fmt.Errorf("%v", all[len(sent):])
		}
		return nil
	})
	must(t, get(t, c.Namespace, c.Name, set))
	if set.Generation != generation {
		t.Error("the pods' template has changed")
	}
	online = 2 // a node has restarted
	again := job("schedulers")
	endJob(t, &again, batchv1.JobComplete)
}

// answers plays the pod of a Job that has ended well.
func answers(t *testing.T, made batchv1.Job, text string) {
	t.Helper()
	ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: text}}
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: made.Namespace, Name: made.Name, Labels: made.Spec.Template.Labels},
		Spec:       made.Spec.Template.Spec,
		Status:     corev1.PodStatus{Phase: corev1.PodSucceeded, ContainerStatuses: []corev1.ContainerStatus{{Name: "action", State: ended}}},
	}
	pod.Labels[batchv1.JobNameLabel] = made.Name
	createPod(t, pod)
	endJob(t, &made, batchv1.JobComplete)
}

func TestAnIdleClusterInAutoIsLeftAlone(t *testing.T) {
	t.Parallel()
	namespace, now := newNamespaceWithClock(t)
	c := newCluster(namespace, "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.Erlang.Schedulers = v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersAuto, Min: ptr(int32(1)), Max: ptr(int32(8))}
	})
	startCluster(t, c, brokertest.V4)
	now.advance(3 * time.Minute)
	waits := func(why string) {
		t.Helper()
		eventually(t, "the search waits for "+why, func() error {
			must(t, get(t, c.Namespace, c.Name, c))
			if s := c.Status.SchedulerSearch; s == nil || !strings.Contains(s.Message, why) {
				return fmt.Errorf("%+v", s)
			}
			return nil
		})
	}
	waits("load")
	sent := writes.of(c.Namespace)
	throughout(t, "nothing is written", func() error {
		if all := writes.of(c.Namespace); len(all) > len(sent) {
			return errors.New(strings.Join(all[len(sent):], ", "))
		}
		return nil
	})
	must(t, kube.Create(t.Context(), newBenchmark(c, "baseline")))
	waits("a Benchmark")
}
