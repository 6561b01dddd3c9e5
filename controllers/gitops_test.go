//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/gitops"
)

// untyped is an object as GitOps tools hold it. The Go types would hide an observedGeneration of 0.
func untyped(t *testing.T, object client.Object) *unstructured.Unstructured {
	t.Helper()
	kind, err := kube.GroupVersionKindFor(object)
	must(t, err)
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	must(t, err)
	out := &unstructured.Unstructured{Object: fields}
	out.SetGroupVersionKind(kind)
	return out
}

func hasHealth(object *unstructured.Unstructured, want gitops.Health, reason string) error {
	checks, err := gitops.ReadChecks(filepath.Join("..", "config", "argocd", "argocd-cm-patch.yaml"))
	if err != nil {
		return err
	}
	got, message, err := checks.Judge(object)
	if err == nil && (got != want || !strings.Contains(message, reason)) {
		return fmt.Errorf("it is %v: %s", got, message)
	}
	return err
}

// createUnhealthy creates an object, and checks the API server's answer, which no reconcile precedes.
func createUnhealthy(t *testing.T, object client.Object) {
	t.Helper()
	created := untyped(t, object)
	must(t, kube.Create(t.Context(), created))
	must(t, hasHealth(created, gitops.Progressing, "Waiting for the operator"))
}

// healthBecomes waits until kstatus and Argo CD judge an object as wanted, for a reason of Ready.
func healthBecomes(t *testing.T, object client.Object, want gitops.Health, reason string) {
	t.Helper()
	live := untyped(t, object)
	eventually(t, fmt.Sprintf("%s is %v, %s", live.GetKind(), want, reason), func() error {
		must(t, get(t, live.GetNamespace(), live.GetName(), live))
		return hasHealth(live, want, reason+": ")
	})
}

func deleteAndWait(t *testing.T, object client.Object) {
	t.Helper()
	must(t, kube.Delete(t.Context(), object))
	eventually(t, object.GetName()+" is gone", func() error {
		if err := get(t, object.GetNamespace(), object.GetName(), object); !apierrors.IsNotFound(err) {
			return errors.Join(err, errors.New("it exists"))
		}
		return nil
	})
}

func TestHealthOfAWorkloadCluster(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Plugins = []string{"rabbitmq_shovl"} })
	createUnhealthy(t, c)
	healthBecomes(t, c, gitops.Failed, v1alpha1.ReasonInvalidSpec)
	edit(t, c, func() { c.Spec.Plugins = nil })
	healthBecomes(t, c, gitops.Progressing, v1alpha1.ReasonNodesStarting)
	server := brokertest.New(t, brokertest.V4)
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)
	healthBecomes(t, c, gitops.Healthy, v1alpha1.ReasonReady)
	edit(t, c, func() { c.Spec.Paused = true })
	healthBecomes(t, c, gitops.Paused, v1alpha1.ReasonReady)
	edit(t, c, func() { c.Spec.Paused, c.Spec.Replicas = false, new(int32(0)) })
	healthBecomes(t, c, gitops.Suspended, v1alpha1.ReasonStopped)
}

func TestHealthOfAQueuePolicy(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	p := newPolicy(c, "orders", haTwo)
	createUnhealthy(t, p)
	healthBecomes(t, p, gitops.Progressing, v1alpha1.ReasonClusterNotFound)
	startCluster(t, c, brokertest.V4)
	healthBecomes(t, p, gitops.Failed, v1alpha1.ReasonUnsupportedByServer)
	sent := len(writes.of(c.Namespace))
	throughout(t, "a stalled object is not written again", func() error {
		if all := writes.of(c.Namespace); len(all) != sent {
			return fmt.Errorf("%v", all[sent:])
		}
		return nil
	})
	edit(t, p, func() { quorum(p); p.Spec.QuorumDecision, p.Spec.Paused = nil, true })
	healthBecomes(t, p, gitops.Suspended, v1alpha1.ReasonPaused)
	edit(t, p, func() { p.Spec.Paused = false })
	healthBecomes(t, p, gitops.Healthy, v1alpha1.ReasonReady)
	deleteAndWait(t, p)
}

func TestHealthOfAWorkloadUser(t *testing.T) {
	t.Parallel()
	c := oneNodeCluster(newNamespace(t), "runtime")
	u := newWorkloadUser(c.Namespace, "shop", c, func(u *v1alpha1.WorkloadUser) { u.Spec.VHosts[0].Create = false })
	createUnhealthy(t, u)
	healthBecomes(t, u, gitops.Progressing, v1alpha1.ReasonClusterNotFound)
	server := startCluster(t, c, brokertest.V4)
	healthBecomes(t, u, gitops.Progressing, v1alpha1.ReasonVHostNotFound)
	edit(t, u, func() { u.Spec.VHosts[0].Create = true })
	healthBecomes(t, u, gitops.Healthy, v1alpha1.ReasonReady)
	deleteAndWait(t, u)

	must(t, admin(t, server).PutUser(t.Context(), broker.User{Name: "legacy", Password: "theirs"}))
	foreign := newWorkloadUser(c.Namespace, "legacy", c)
	createUnhealthy(t, foreign)
	healthBecomes(t, foreign, gitops.Failed, v1alpha1.ReasonForeignUser)
}

func TestHealthOfABenchmark(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	b := newBenchmark(c, "baseline", func(b *v1alpha1.Benchmark) {
		b.Spec.Custom = []runtime.RawExtension{{Raw: []byte(`{"name": "Mine", "publishers": {"cuont": 3}}`)}}
	})
	createUnhealthy(t, b)
	healthBecomes(t, b, gitops.Failed, v1alpha1.ReasonInvalidSpec)
	edit(t, b, func() { b.Spec.Custom = nil })
	healthBecomes(t, b, gitops.Progressing, v1alpha1.ReasonClusterNotFound)
	g := generator{t: t, b: b, server: startCluster(t, c, brokertest.V4), perSecond: 1000}
	g.finish(1, v1alpha1.VerdictBaseline)
	healthBecomes(t, b, gitops.Healthy, v1alpha1.ReasonReady)
	edit(t, b, func() { b.Spec.Paused = true })
	healthBecomes(t, b, gitops.Paused, v1alpha1.ReasonReady)
	deleteAndWait(t, b)
}

func idleQueue(name string) broker.Queue {
	return broker.Queue{VHost: "/", Name: name, Durable: true, Ready: new(int64), Consumers: new(int64)}
}

func TestHealthOfAQueueMigration(t *testing.T) {
	t.Parallel()
	m := newMigration(newNamespace(t), func(m *v1alpha1.QueueMigration) { m.Spec.Queues = m.Spec.Queues[1:] })
	createUnhealthy(t, m)
	healthBecomes(t, m, gitops.Progressing, v1alpha1.ReasonClusterNotReady)
	old, _ := twoOutside(t, m.Namespace)
	healthBecomes(t, m, gitops.Failed, v1alpha1.ReasonInTheWay) // the source lacks the queue
	edit(t, m, func() { m.Spec.MaxInFlight = new(int32(0)) })
	healthBecomes(t, m, gitops.Failed, v1alpha1.ReasonInTheWay)
	old.AddQueue(idleQueue("idle"))
	healthBecomes(t, m, gitops.Suspended, v1alpha1.ReasonWaiting)
	edit(t, m, func() { m.Spec.MaxInFlight = new(int32(1)) })
	healthBecomes(t, m, gitops.Progressing, v1alpha1.ReasonMoving)
	healthBecomes(t, m, gitops.Healthy, v1alpha1.ReasonReady)
	deleteAndWait(t, m)
}

func TestHealthOfAConversionThatAwaitsApproval(t *testing.T) {
	t.Parallel()
	m := newMigration(newNamespace(t), inPlace, func(m *v1alpha1.QueueMigration) { m.Spec.Source, m.Spec.Queues = bySecretOf("new"), m.Spec.Queues[1:] })
	_, server := twoOutside(t, m.Namespace)
	withShovel(t, server)
	server.AddQueue(idleQueue("idle"))
	createUnhealthy(t, m)
	healthBecomes(t, m, gitops.Suspended, v1alpha1.ReasonWaiting)
}

func TestHealthOfAClusterSplit(t *testing.T) {
	t.Parallel()
	s := newSplit(newNamespace(t), func(s *v1alpha1.ClusterSplit) {
		s.Spec.Classes, s.Spec.Migration.Quiet = s.Spec.Classes[:1], newMigration("").Spec.Quiet
	})
	old := outside(t, s.Namespace, "outside", brokertest.V3)
	old.AddQueue(idleQueue("runtime.a"))
	old.AddQueue(idleQueue("mail"))
	must(t, kube.Create(t.Context(), connectionSecret(s.Namespace, "outside."+s.Namespace+".svc:15671", "secret")))
	createUnhealthy(t, s)
	healthBecomes(t, s, gitops.Progressing, v1alpha1.ReasonInTheWay) // the target may be on its way
	withShovel(t, startCluster(t, newCluster(s.Namespace, "runtime", "4.3"), brokertest.V4))
	healthBecomes(t, s, gitops.Failed, v1alpha1.ReasonInTheWay) // no class has mail
	edit(t, s, func() { s.Spec.UnassignedQueues = v1alpha1.UnassignedLeave })
	healthBecomes(t, s, gitops.Healthy, v1alpha1.ReasonReady)
	edit(t, s, func() { s.Spec.ApprovedPlan = "00000000" })
	healthBecomes(t, s, gitops.Failed, v1alpha1.ReasonPlanStale)
	edit(t, s, func() { s.Spec.ApprovedPlan, s.Spec.Paused = s.Status.Plan.Hash, true })
	healthBecomes(t, s, gitops.Suspended, v1alpha1.ReasonPaused)
	edit(t, s, func() { s.Spec.Paused = false })
	healthBecomes(t, s, gitops.Progressing, v1alpha1.ReasonMoving)
	healthBecomes(t, s, gitops.Healthy, v1alpha1.ReasonReady)
	deleteAndWait(t, s)
}

// Each sample is applied with kubectl, reconciled, and applied again.
func TestReapplyingTheSamplesChangesNothing(t *testing.T) {
	t.Parallel()
	manifests := renamedSamples(t)
	for _, mode := range []string{"--server-side=false", "--server-side=true"} {
		t.Run(mode, func(t *testing.T) {
			t.Parallel()
			namespace := newNamespace(t)
			kubeconfig, cache := kubeconfigFor(t, namespace), t.TempDir()
			kubectl := func(args ...string) (string, error) {
				command := exec.CommandContext(t.Context(), filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl"),
					append(args, "--kubeconfig", kubeconfig, "--cache-dir", cache, "--filename", "-")...)
				command.Stdin = strings.NewReader(manifests)
				out, err := command.Output()
				if exit, failed := errors.AsType[*exec.ExitError](err); failed {
					err = fmt.Errorf("kubectl %s: %w\n%s%s", args[0], err, out, exit.Stderr)
				}
				return string(out), err
			}
			const intent = `--output=jsonpath={range .items[*]}{.kind} {.metadata.name} {.metadata.generation} {.metadata.labels} {.metadata.annotations} {.spec} {.data}{"\n"}{end}`
			first, err := kubectl("apply", mode, intent)
			must(t, err)
			if got, want := strings.Count(first, "\n"), strings.Count(manifests, "\nkind: "); got != want {
				t.Fatalf("%d of %d objects were applied", got, want)
			}
			awaitReconciled(t, namespace, first)
			eventually(t, "kubectl diff shows nothing", func() error { // it shows a status that is written between its two reads
				_, err := kubectl("diff", mode)
				return err
			})
			second, err := kubectl("apply", mode, intent)
			must(t, err)
			if second != first {
				t.Errorf("the objects were\n%s\nand are\n%s", first, second)
			}
		})
	}
}

// renamedSamples joins all samples. Some have the same name, so each file's objects get a prefix of their own.
func renamedSamples(t *testing.T) string {
	t.Helper()
	var files []string
	must(t, filepath.WalkDir(filepath.Join("..", "config", "samples"), func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".yaml" {
			return err
		}
		text, err := os.ReadFile(path)
		files = append(files, strings.ReplaceAll(string(text), "\nmetadata:\n  name: ", fmt.Sprintf("\nmetadata:\n  name: s%d-", len(files))))
		return err
	}))
	return strings.Join(files, "\n---\n")
}

// awaitReconciled waits until the operator has seen the objects that the lines start with, as "Kind name".
func awaitReconciled(t *testing.T, namespace, lines string) {
	t.Helper()
	for line := range strings.Lines(lines) {
		fields := strings.Fields(line)
		object := &unstructured.Unstructured{}
		object.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(fields[0]))
		if kube.Scheme().Recognizes(corev1.SchemeGroupVersion.WithKind(fields[0])) {
			continue
		}
		eventually(t, fields[1]+" is reconciled", func() error {
			must(t, get(t, namespace, fields[1], object))
			if seen, _, _ := unstructured.NestedInt64(object.Object, "status", "observedGeneration"); seen != object.GetGeneration() {
				return fmt.Errorf("observedGeneration is %d", seen)
			}
			return nil
		})
	}
}
