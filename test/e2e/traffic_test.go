//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// traffic is cluster.Traffic that fails a test.
type traffic struct{ *cluster.Traffic }

func startTraffic(t *testing.T, r *cluster.Rabbit, queue string) *traffic {
	t.Helper()
	f := &traffic{cluster.NewTraffic(queue)}
	f.Route(t.Context(), r, r)
	f.flows(t)
	return f
}

// flows waits until a message that is published from now on has been confirmed and has arrived.
func (f *traffic) flows(t *testing.T) {
	t.Helper()
	if err := f.Flows(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// finish sees that traffic still flows, stops publishing, waits for what was confirmed, and fails when a message is lost that was confirmed, or came twice without a word of it.
func (f *traffic) finish(t *testing.T) {
	t.Helper()
	f.finishMoved(t)
	f.marked(t)
}

// finishMoved is finish for a queue that was moved: a shovel may repeat a message without the redelivered flag.
func (f *traffic) finishMoved(t *testing.T) {
	t.Helper()
	f.flows(t)
	counts, err := f.Finish(t.Context())
	t.Logf("%s: %+v", f.Queue, counts)
	if err != nil {
		t.Error(err)
	}
}

// marked fails when messages came again since the last look and were not marked as redelivered.
func (f *traffic) marked(t *testing.T) {
	t.Helper()
	if n := f.ForgetUnmarked(); n > 0 {
		t.Errorf("%d messages of %s came again and were not marked as redelivered", n, f.Queue)
	}
}

// podWatch sees every change of a cluster's pods.
type podWatch struct {
	mu       sync.Mutex
	pods     map[string]*corev1.Pod
	fewest   int // ready at any time
	replaced []string
	stop     context.CancelFunc
	running  sync.WaitGroup
}

func watchPods(t *testing.T, r *cluster.Rabbit) *podWatch {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	w := &podWatch{pods: map[string]*corev1.Pod{}, stop: stop}
	pods, err := r.Pods(ctx)
	if err != nil {
		t.Fatal(err)
	}
	for i := range pods {
		w.pods[pods[i].Name] = &pods[i]
	}
	w.fewest = w.ready()
	w.running.Go(func() {
		for ctx.Err() == nil {
			if err := w.follow(ctx, r); err != nil && ctx.Err() == nil {
				t.Logf("watching pods again: %v", err)
			}
		}
	})
	t.Cleanup(func() { stop(); w.running.Wait() })
	return w
}

func (w *podWatch) follow(ctx context.Context, r *cluster.Rabbit) error {
	changes, err := k.Client.Watch(ctx, &corev1.PodList{}, client.InNamespace(r.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: r.Name})
	if err != nil {
		return err
	}
	defer changes.Stop()
	for change := range changes.ResultChan() {
		pod, ok := change.Object.(*corev1.Pod)
		if !ok {
			return fmt.Errorf("%v", change.Object)
		}
		w.saw(change.Type, pod)
	}
	return nil
}

func (w *podWatch) saw(what watch.EventType, pod *corev1.Pod) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if before := w.pods[pod.Name]; before != nil && before.UID != pod.UID {
		w.replaced = append(w.replaced, pod.Name)
	}
	if what == watch.Deleted {
		pod.Status.Conditions = nil
	}
	w.pods[pod.Name] = pod
	w.fewest = min(w.fewest, w.ready())
}

func (w *podWatch) ready() (n int) {
	for _, pod := range w.pods {
		if cluster.PodReady(pod) {
			n++
		}
	}
	return n
}

// seen stops watching and answers the fewest pods that were ready at any time, and which were replaced, in order.
func (w *podWatch) seen() (fewest int, replaced []string) {
	w.stop()
	w.running.Wait()
	return w.fewest, w.replaced
}

// begin waits until the first pod is replaced.
func (w *podWatch) begin(t *testing.T) {
	t.Helper()
	eventually(t, patience, "the first pod is replaced", func(context.Context) (string, error) {
		w.mu.Lock()
		defer w.mu.Unlock()
		if len(w.replaced) == 0 {
			return "no pod is replaced yet", nil
		}
		return "", nil
	})
}

// oneByOne stops watching and checks that each of three pods was replaced once, and that two were ready at any time.
func (w *podWatch) oneByOne(t *testing.T) {
	t.Helper()
	fewest, replaced := w.seen()
	if fewest < 2 {
		t.Errorf("at some time only %d of 3 nodes were ready", fewest)
	}
	if slices.Sort(replaced); len(replaced) != 3 || len(slices.Compact(replaced)) != 3 {
		t.Errorf("replaced pods: %v, wanted each of three once", replaced)
	}
}
