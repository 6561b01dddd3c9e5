//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/test/cluster"
)

// patchCase is a WorkloadCluster that has a finding whose remedy is a patch.
type patchCase struct {
	rule, version string
	spec          func(*v1alpha1.WorkloadClusterSpec)
	// load runs before the patch and again after it, because a restart ends it. The node is as it was before the patch.
	load func(*testing.T, *cluster.Rabbit, cluster.Node)
}

var patchCases = []patchCase{
	{rule: "schedulers", version: "3.10", spec: func(s *v1alpha1.WorkloadClusterSpec) {
		s.Erlang.BindType = "Spread"
		s.Erlang.Schedulers = v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersFixed, Count: new(int32(8))}
	}},
	{rule: "bound-schedulers", version: "4.3", spec: func(s *v1alpha1.WorkloadClusterSpec) { s.Erlang.BindType = "Spread" }},
	{rule: "even-nodes", version: "4.3", spec: func(s *v1alpha1.WorkloadClusterSpec) { s.Replicas = new(int32(2)) }},
	{
		rule: "cpu-headroom", version: "3.10",
		spec: func(s *v1alpha1.WorkloadClusterSpec) { s.Resources.Limits.CPU = quantity("400m") },
		load: func(t *testing.T, r *cluster.Rabbit, _ cluster.Node) { // the node wants 0.4 CPUs in all
			evalOnFirstNode(t, r, `CPU = fun() -> element(1, statistics(runtime)) end,
				Now = fun() -> erlang:monotonic_time(millisecond) end, Began = Now(), Used = CPU(),
				Work = fun Again() ->
					case CPU() - Used < 0.4 * (Now() - Began) of true -> lists:seq(1, 10000); false -> timer:sleep(20) end, Again() end,
				spawn_opt(Work, [{priority, low}]), ok.`)
		},
	},
	{
		rule: "memory-headroom", version: "4.3",
		spec: func(s *v1alpha1.WorkloadClusterSpec) { s.Resources.Limits.Memory = quantity("640Mi") },
		load: func(t *testing.T, r *cluster.Rabbit, was cluster.Node) {
			evalOnFirstNode(t, r, fmt.Sprintf(
				`persistent_term:put(ballast, binary:copy(<<1>>, %d - vm_memory_monitor:get_process_memory())).`, was.MemoryLimit*85/100))
		},
	},
	{
		rule: "connection-limit", version: "4.3",
		spec: func(s *v1alpha1.WorkloadClusterSpec) {
			s.Connections = &v1alpha1.ConnectionsSpec{MaxPerNode: new(int32(20))}
		},
		load: func(t *testing.T, r *cluster.Rabbit, _ cluster.Node) {
			for range 15 {
				connection, err := r.AMQP(t.Context())
				if err != nil {
					t.Fatal(err)
				}
				t.Cleanup(func() { _ = connection.CloseDeadline(time.Now().Add(time.Second)) })
			}
		},
	},
}

// TestPrintedPatches runs the command that kubectl warren advise prints, under traffic. The finding must go, no other may appear, and
// every confirmed message must arrive. No other test runs beside these cases, because one of them needs a steady share of the CPU.
func TestPrintedPatches(t *testing.T) {
	for _, one := range patchCases {
		t.Run(one.rule, func(t *testing.T) {
			namespace := "e2e-advice-" + one.rule
			shareMachine(t, namespace)
			c := single(namespace, "advised", one.version)
			one.spec(&c.Spec)
			r, flow := advisedCluster(t, c)
			load := func() {}
			if one.load != nil {
				was := checkedNodes(t, r)[0]
				load = func() { one.load(t, r, was) }
			}
			load()
			before, remedy := awaitFinding(t, r, one.rule)
			runPrinted(t, remedy.Command, "")
			waitCluster(t, namespace, c.Name)
			checkedNodes(t, r)
			load()
			awaitCure(t, r, one.rule, before)
			flow.finish(t)
			wantBacklog(t, r, advisedBacklog, "waiting")
		})
	}
}

// TestThePrintedPatchGrowsAVolume reserves space on the disk that holds the volume, and releases it when the claim has grown by
// at least as much. A volume that is a directory has the free space of its host, so the test first makes the claim that large.
func TestThePrintedPatchGrowsAVolume(t *testing.T) {
	const namespace, rule, reserved = "e2e-advice-disk", "disk-headroom", "/var/lib/rabbitmq/mnesia/reserved"
	allowGrowth(t)
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	c := single(namespace, "advised", "4.3")
	c.Spec.Storage.Size = quantity("7Gi")
	r, flow := advisedCluster(t, c)
	free, err := strconv.ParseInt(evalOnFirstNode(t, r, `rabbit_disk_monitor:get_disk_free().`), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	grown := func(size int64) {
		eventually(t, patience, fmt.Sprintf("the claim has %d bytes", size), func(ctx context.Context) (string, error) {
			var claims corev1.PersistentVolumeClaimList
			if err := k.Client.List(ctx, &claims, client.InNamespace(namespace)); err != nil {
				return "", err
			}
			if has := claims.Items[0].Status.Capacity.Storage(); has.Value() < size {
				return "it has " + has.String(), playResizer(ctx, &line{namespace: namespace, cluster: c.Name})
			}
			return "", nil
		})
		waitCluster(t, namespace, c.Name)
	}
	size := max(c.Spec.Storage.Size.Value(), (free>>30+1)<<30)
	patch(t, namespace, c.Name, `{"storage":{"size":"%dGi"},"disk":{"freeLimit":"%d"}}`, size>>30, (free-3<<29)*7/10)
	grown(size)
	onFirstNode(t, r, "fallocate", "--length", "3GiB", reserved)
	before, remedy := awaitFinding(t, r, rule)

	pods := uids(t, r)
	runPrinted(t, remedy.Command, "")
	grown(size + 3<<30)
	onFirstNode(t, r, "rm", reserved)
	awaitCure(t, r, rule, before)
	flow.finish(t)
	wantBacklog(t, r, advisedBacklog, "waiting")
	if now := uids(t, r); !maps.Equal(now, pods) {
		t.Errorf("the pods were %v and are %v", pods, now)
	}
}

// TestThePrintedSplitCreatesItsTarget applies the printed ClusterSplit, sizes its template as the remedy asks, and approves the plan.
// The burst stays in the history of the queue on the source, which becomes a relay.
func TestThePrintedSplitCreatesItsTarget(t *testing.T) {
	const namespace, rule, queue, burst = "e2e-advice-split", "mixed-classes", "reports.nightly", 9000
	shareMachine(t, namespace)
	r, flow := advisedCluster(t, single(namespace, "advised", "4.3"))
	declareClassic(t, r, 0, queue, "steady.second")
	second := startTraffic(t, r, "steady.second")
	publish(t, r, queue, burst)
	before, remedy := awaitFinding(t, r, rule)

	name := strings.TrimSpace(runPrinted(t, "kubectl apply -o jsonpath={.metadata.name} -f -", remedy.Manifest))
	kubectlIn(t, namespace, "patch", "clustersplit", name, "--type", "json", "-p", `[{"op": "add",
		"path": "/spec/classes/0/target/template/spec/resources", "value": {"requests": {"cpu": "50m", "memory": "256Mi"}}}]`)
	kubectlIn(t, namespace, "patch", "clustersplit", name, "--type", "merge", "-p",
		fmt.Sprintf(`{"spec": {"migration": {"quiet": %q}}}`, shortestQuiet.Duration))
	split := &v1alpha1.ClusterSplit{}
	eventually(t, patience, "the plan is of the sized template", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, split)
		if said := condition(split, split.Status.Conditions, v1alpha1.ConditionExecutable); !strings.HasPrefix(said, "True") {
			return said, err
		}
		return "", err
	})
	approvePlan(t, split)
	waitMoved(t, split, &split.Status.Conditions)
	target := k.Rabbit(namespace, split.Status.Plan.Classes[0].Target)
	wantBacklog(t, target, burst, queue)
	awaitCure(t, r, rule, before)
	flow.finish(t)
	second.finish(t)
}

// advisedBacklog is the number of messages in the queue waiting.
const advisedBacklog = 100

// advisedCluster creates a cluster with a backlog, and traffic on a quorum queue.
func advisedCluster(t *testing.T, c *v1alpha1.WorkloadCluster) (*cluster.Rabbit, *traffic) {
	t.Helper()
	createAll(t, c)
	waitCluster(t, c.Namespace, c.Name)
	r := k.Rabbit(c.Namespace, c.Name)
	declareClassic(t, r, advisedBacklog, "waiting")
	declareAll(t, r, "quorum", "steady.first")
	return r, startTraffic(t, r, "steady.first")
}

// checkedNodes fails the test if a running node differs from the spec.
func checkedNodes(t *testing.T, r *cluster.Rabbit) []cluster.Node {
	t.Helper()
	object, err := r.Object(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	nodes, err := r.Nodes(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range nodes {
		if err := cluster.CheckNode(object, n); err != nil {
			t.Error(err)
		}
	}
	return nodes
}

// runPrinted gives a command line to a shell, as a user would.
func runPrinted(t *testing.T, line, input string) string {
	t.Helper()
	kubectl, err := k.ToolPath(t.Context(), "kubectl")
	if err != nil {
		t.Fatal(err)
	}
	t.Log("$", line)
	command := exec.CommandContext(t.Context(), "sh", "-c", line)
	command.Env = append(os.Environ(), "KUBECONFIG="+k.Kubeconfig, "PATH="+filepath.Dir(kubectl)+":"+os.Getenv("PATH"))
	var problems bytes.Buffer
	command.Stdin, command.Stderr = strings.NewReader(input), &problems
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, &problems)
	}
	return string(out)
}

// awaitAdvice runs kubectl warren advise until check misses nothing, because statistics lag behind a change.
func awaitAdvice(t *testing.T, r *cluster.Rabbit, what string, check func(advise.Report) (missing string)) (report advise.Report) {
	t.Helper()
	eventually(t, 4*time.Minute, what, func(ctx context.Context) (string, error) {
		var out bytes.Buffer
		err := kubectlWarren(ctx, &out, "advise", r.Name, "-n", r.Namespace, "--sample", "10s", "--fail-on", "never", "-o", "json")
		if err != nil {
			return "no report", err
		}
		report = advise.Report{}
		if err := json.Unmarshal(out.Bytes(), &report); err != nil {
			return "no report", err
		}
		return check(report), nil
	})
	return report
}

func findingOf(report advise.Report, rule string) int {
	return slices.IndexFunc(report.Findings, func(f advise.Finding) bool { return f.Rule == rule })
}

func awaitFinding(t *testing.T, r *cluster.Rabbit, rule string) (advise.Report, advise.Remedy) {
	t.Helper()
	report := awaitAdvice(t, r, rule+" is found", func(report advise.Report) string {
		if findingOf(report, rule) < 0 {
			return fmt.Sprintf("%+v", report)
		}
		return ""
	})
	return report, report.Findings[findingOf(report, rule)].Remedy
}

// awaitCure waits until a rule has no finding, and no other rule has one that it did not have before.
func awaitCure(t *testing.T, r *cluster.Rabbit, rule string, before advise.Report) {
	t.Helper()
	awaitAdvice(t, r, rule+" is gone", func(report advise.Report) string {
		for _, f := range report.Findings {
			if f.Rule == rule || findingOf(before, f.Rule) < 0 {
				return fmt.Sprintf("%+v", f)
			}
		}
		if !slices.Contains(report.Passed, rule) {
			return fmt.Sprintf("it was not checked: %+v", report.NotChecked)
		}
		return ""
	})
}
