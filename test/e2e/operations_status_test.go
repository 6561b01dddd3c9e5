//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// question describes what is still missing, for eventually.
type question = func(context.Context) (string, error)

func dayTwoKey(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: dayTwoNamespace, Name: name}
}

func (d *dayTwo) split(ctx context.Context) (*v1alpha1.ClusterSplit, error) {
	split := &v1alpha1.ClusterSplit{}
	return split, k.Client.Get(ctx, dayTwoKey("shop"), split)
}

func (d *dayTwo) splitCondition(name, begins string) question {
	return func(ctx context.Context) (string, error) {
		split, err := d.split(ctx)
		if is := condition(split, split.Status.Conditions, name); !strings.HasPrefix(is, begins) {
			return name + " is " + is, err
		}
		return "", err
	}
}

// awaitObserved waits until the operator has reconciled the latest spec of the split.
func (d *dayTwo) awaitObserved(t *testing.T) {
	t.Helper()
	eventually(t, spreadsWithin, "the split is reconciled", func(ctx context.Context) (string, error) {
		split, err := d.split(ctx)
		if split.Status.ObservedGeneration != split.Generation {
			return "its status is of an earlier spec", err
		}
		return "", err
	})
}

// wantWarning waits until the warnings of the split name an object, or no longer do. It lets the operation go on.
func (d *dayTwo) wantWarning(t *testing.T, object string, want bool) {
	t.Helper()
	err := cluster.Wait(t.Context(), spreadsWithin, func(ctx context.Context) (string, error) {
		split, err := d.split(ctx)
		if split.Status.Relays == nil {
			return "the status has no relays", err
		}

		warnings := fmt.Sprint(split.Status.Relays.Warnings)
		if strings.Contains(warnings, object) != want {
			return warnings, nil
		}
		return "", nil
	})
	if err != nil {
		t.Errorf("a warning about %s, wanted %t: %v", object, want, err)
	}
}

// notReady names the first object of these kinds that is not Ready for its latest spec.
func notReady(kinds ...string) question {
	return func(ctx context.Context) (string, error) {
		for _, kind := range kinds {
			var list unstructured.UnstructuredList
			list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind + "List"))
			if err := k.Client.List(ctx, &list, client.InNamespace(dayTwoNamespace)); err != nil {
				return "", err
			}

			for _, item := range list.Items {
				var typed struct {
					Status struct {
						Conditions []metav1.Condition `json:"conditions"`
					} `json:"status"`
				}
				if err := runtime.DefaultUnstructuredConverter.FromUnstructured(item.Object, &typed); err != nil {
					return "", err
				}
				if cause := readiness(&item, typed.Status.Conditions); cause != "" {
					return fmt.Sprintf("%s %s: %s", kind, item.GetName(), cause), nil
				}
			}
		}
		return "", nil
	}
}

// awaitNodes waits until a cluster is Ready with all its pods, and has finished scaling.
func awaitNodes(t *testing.T, r *cluster.Rabbit) {
	t.Helper()
	awaitProgress(t, r.Name+" is Ready", func(ctx context.Context) (string, error) {
		object, err := r.Object(ctx)
		if cause := readiness(object, object.Status.Conditions); cause != "" {
			return cause, err
		}
		if object.Status.Scaling != nil {
			return "scaling: " + object.Status.Scaling.Message, nil
		}

		pods, err := r.Pods(ctx)
		ready := slices.DeleteFunc(pods, func(pod corev1.Pod) bool { return !cluster.PodReady(&pod) })
		if len(ready) != int(*object.Spec.Replicas) {
			return fmt.Sprintf("%d pods are ready", len(ready)), err
		}
		return "", err
	})
}

// stuckAfter is how long the status of a long step may stay the same.
const stuckAfter = 180 * time.Second

// awaitProgress waits for a long step. It logs each new answer, and fails early if the answer stops changing.
func awaitProgress(t *testing.T, what string, ask question) {
	t.Helper()
	last, since := "", time.Now()

	eventually(t, patience, what, func(ctx context.Context) (string, error) {
		missing, err := ask(ctx)
		if missing != last {
			last, since = missing, time.Now()
			t.Logf("%s %s: %.300s", since.Format(time.TimeOnly), what, cmp.Or(missing, "done"))
		}
		if time.Since(since) > stuckAfter {
			t.Fatalf("%s: no progress for %s: %s (error: %v)", what, stuckAfter, missing, err)
		}
		return missing, err
	})
}

// dumpOnFailure writes the objects, the operator's log and the state of each broker to a file in out.
func (d *dayTwo) dumpOnFailure(t *testing.T) {
	if !t.Failed() {
		return
	}

	var dump bytes.Buffer
	for _, args := range [][]string{
		{"get", "wlc,csplit,qpol,workloadusers,pods,pvc", "-n", dayTwoNamespace},
		{"get", "csplit,qpol,workloadusers,wlc", "-n", dayTwoNamespace, "-o", "yaml"},
		{"events", "-n", dayTwoNamespace},
		{"logs", "-n", cluster.Namespace, "deployment/" + cluster.Release, "--tail=300"},
		{"logs", "-n", dayTwoNamespace, "-l", v1alpha1.LabelCluster, "--prefix", "--tail=100"},
	} {
		out, err := k.Kubectl(d.ctx, args...)
		fmt.Fprintf(&dump, "$ kubectl %s (error: %v)\n%s\n", strings.Join(args, " "), err, out)
	}

	names, err := d.clusters(d.ctx)
	fmt.Fprintf(&dump, "clusters: %v (error: %v)\n", names, err)
	for _, name := range append(names, "control") {
		for _, path := range []string{"queues?columns=vhost,name,type,node,messages,consumers,policy", "bindings", "policies", "permissions"} {
			var items []json.RawMessage
			err := k.Rabbit(dayTwoNamespace, name).Call(d.ctx, http.MethodGet, path, nil, &items)
			fmt.Fprintf(&dump, "$ GET %s (error: %v)\n", path, err)
			for _, item := range items {
				fmt.Fprintf(&dump, "%s: %s\n", name, item)
			}
		}
	}

	file := filepath.Join(k.Root, "out", strings.ReplaceAll(t.Name(), "/", "-")+".log")
	succeed(t, os.WriteFile(file, dump.Bytes(), 0o600))
	t.Log("the state after the failure is in", file)
}
