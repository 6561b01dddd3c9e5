//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/cluster"
)

const (
	// patienceToSplit is how long all queues may take to move: applications hear of each step within two minutes.
	patienceToSplit = 40 * time.Minute
	// splitName is that of docs/migration/moving-queues.md#split-without-relays.
	splitName = "one-to-four"
)

// wholeSplit goes through docs/migration/moving-queues.md#split-without-relays from the first plan to the end, as somebody does who runs a cluster.
type wholeSplit struct {
	*applications
	old    *cluster.Rabbit
	report figures.Report
	// strict class, whose messages keep their order.
	strict string
	// prefixes of what migrations have on brokers.
	prefixes []string
}

// TestOneClusterBecomesFour: a mirrored cluster of 3.10 with 72 queues of four classes, backlogs and live applications becomes four clusters of 4.3, as the
// guide says. No confirmed message is lost, one class keeps its order, applications see no error, and nothing is left behind. Before and after, one class has
// a burst, and what the others feel of it is in out/bench/split-long.json.
func TestOneClusterBecomesFour(t *testing.T) {
	if !*long {
		t.Skip("takes a quarter of an hour: make split-long")
	}

	// The test is not parallel: beside other splits on two slow cores, its mirrored source stops answering the management API.
	s := &wholeSplit{applications: newApplications(t, "e2e-split"), strict: "runtime"}
	s.old = k.Rabbit(s.namespace, "legacy")
	t.Cleanup(func() {
		if err := s.report.Write(os.Stdout, filepath.Join(k.Root, "out", "bench", "split-long.json")); err != nil {
			t.Error(err)
		}
	})
	s.apply("old.yaml", nil)
	waitCluster(t, s.namespace, s.old.Name)
	s.fillOld()
	s.planOffline()
	s.planOnline()
	s.deploy()
	s.bursts("one cluster of 3 nodes", figures.Goal{})
	s.targets()
	s.move()
	s.settled()
	s.compareWithBrokers()
	s.removeOld()
	s.bursts("four clusters of 1 node", figures.AtMost(unchanged))
	s.judge()
}

// put something on the old cluster, as those did who set it up.
func (s *wholeSplit) put(method, path string, body any) {
	s.t.Helper()
	eventually(s.t, time.Minute, path, func(ctx context.Context) (string, error) { return "", s.old.Call(ctx, method, path, body, nil) })
}

// fillOld has what clusters have that were never split: users, a policy for all queues, queues behind an exchange.
func (s *wholeSplit) fillOld() {
	for user, tags := range map[string]string{"app": "", "planner": "administrator"} {
		s.put(http.MethodPut, "users/"+user, map[string]any{"password": user + "-secret", "tags": tags})
		s.put(http.MethodPut, "permissions/%2F/"+user, map[string]any{"configure": ".*", "write": ".*", "read": ".*"})
	}
	s.put(http.MethodPut, "policies/%2F/ha-two", cluster.Policy{Pattern: ".*", ApplyTo: "queues", Definition: map[string]any{"ha-mode": "exactly", "ha-params": 2, "ha-sync-mode": "automatic"}})
	s.put(http.MethodPut, "exchanges/%2F/jobs", map[string]any{"type": "topic", "durable": true})
	for _, class := range classes {
		for _, queue := range slices.Concat(class.queues, class.plain, class.burst) {
			exchange, name, behind := strings.Cut(queue, ">")
			if !behind {
				name = queue
			}
			s.put(http.MethodPut, "queues/%2F/"+url.PathEscape(name), map[string]any{"durable": true})
			if behind {
				s.put(http.MethodPost, "bindings/%2F/e/"+exchange+"/q/"+url.PathEscape(name), map[string]any{"routing_key": name})
			}
		}
	}
}

// planOffline is the guide's first and second part: an export, and a plan of it until nothing is in the way.
func (s *wholeSplit) planOffline() {
	dir := s.t.TempDir()
	program, export, file := filepath.Join(dir, "warren"), filepath.Join(dir, "export.json"), filepath.Join(dir, "split.yaml")
	build := exec.Command("go", "build", "-o", program, ".")
	build.Dir = k.Root
	if out, err := build.CombinedOutput(); err != nil {
		s.t.Fatalf("%v\n%s", err, out)
	}
	var definitions json.RawMessage
	if err := s.old.Call(s.t.Context(), http.MethodGet, "definitions", nil, &definitions); err != nil {
		s.t.Fatal(err)
	}
	whole := s.manifest("split.yaml", nil)
	first, _, _ := strings.Cut(whole, "    - name: admin") // a class is forgotten
	_, rest, _ := strings.Cut(whole, "  migration:")
	for _, c := range []struct {
		split, says string
		code        int
	}{{first + "  migration:" + rest, "Unassigned", 1}, {whole, "72 of 72", 0}} {
		if err := errors.Join(os.WriteFile(export, definitions, 0o600), os.WriteFile(file, []byte(c.split), 0o600)); err != nil {
			s.t.Fatal(err)
		}
		plan := exec.Command(program, "plan", "--definitions", export, "--split", file, "--html", filepath.Join(dir, "plan.html"))
		out, err := plan.CombinedOutput()
		if got := plan.ProcessState.ExitCode(); got != c.code || !strings.Contains(string(out), c.says) {
			s.t.Errorf("warren plan ended with %d (%v), want %d and %q", got, err, c.code, c.says)
		}
		s.t.Logf("$ warren plan --definitions export.json --split split.yaml --html plan.html\n%s", out)
	}
}

// planOnline is the guide's third part. The targets are not there yet.
func (s *wholeSplit) planOnline() {
	s.kubectl("create", "secret", "generic", "old-rabbit", fmt.Sprintf("--from-literal=managementUri=http://legacy.%s.svc:15672", s.namespace),
		"--from-literal=username=planner", "--from-literal=password=planner-secret")
	s.apply("split.yaml", nil)
	eventually(s.t, 4*time.Minute, "there are routes", func(ctx context.Context) (string, error) {
		_, err := k.Kubectl(ctx, "get", "configmap", "-n", s.namespace, splitName+"-routes")
		return "", err
	})
	s.kubectl("get", "csplit", splitName)
}

// targets are made, and nothing is in the way then.
func (s *wholeSplit) targets() {
	s.apply("targets.yaml", nil)
	for _, name := range []string{"runtime", "worker", "analytics"} {
		waitCluster(s.t, s.namespace, name)
	}
	eventually(s.t, 6*time.Minute, "no blockers", func(ctx context.Context) (string, error) {
		split, err := s.object(ctx)
		if said := condition(split, split.Status.Conditions, v1alpha1.ConditionExecutable); err != nil || !strings.HasPrefix(said, "True") {
			return said, err
		}
		// The applications declare queues of their own, which would make an earlier plan stale.
		var queues []json.RawMessage
		if err := s.old.Call(ctx, http.MethodGet, "queues", nil, &queues); err != nil {
			return "", err
		}
		if planned := int(split.Status.Plan.Queues); planned != len(queues) {
			return fmt.Sprintf("the plan has %d of %d queues", planned, len(queues)), nil
		}
		if plan := split.Status.Plan; plan.Stay > 0 || slices.ContainsFunc(plan.Targets, func(to v1alpha1.SplitTargetPlan) bool { return to.Version == "" && to.Name != "admin" }) {
			return fmt.Sprintf("the plan is %+v", plan), nil
		}
		return "", nil
	})
	s.t.Logf("findings:\n%s", s.kubectl("get", "csplit", splitName, "-o", `jsonpath={range .status.plan.findings[*]}{.reason}{": "}{.message}{"\n"}{end}`))
}

func (s *wholeSplit) object(ctx context.Context) (*v1alpha1.ClusterSplit, error) {
	var out v1alpha1.ClusterSplit
	return &out, k.Client.Get(ctx, client.ObjectKey{Namespace: s.namespace, Name: splitName}, &out)
}

// waitsForMail is what the guide's table calls for starting an application anew.
var waitsForMail = regexp.MustCompile(`(consumers|publishers) of mail\.`)

// move is the guide's sixth and seventh part: few queues first, and then many. Who is waited for is started anew.
func (s *wholeSplit) move() {
	s.backlog()
	hash := s.kubectl("get", "csplit", splitName, "-o", "jsonpath={.status.plan.hash}")
	s.kubectl("patch", "csplit", splitName, "--type", "merge", "-p", fmt.Sprintf(`{"spec": {"approvedPlan": %q}}`, hash))
	began, last, more, restarted := time.Now(), "", false, false
	eventually(s.t, patienceToSplit, "all queues have moved", func(ctx context.Context) (string, error) {
		split, err := s.object(ctx)
		if err != nil {
			return "", err
		}
		table, err := k.Kubectl(ctx, "get", "csplit,qmig", "-n", s.namespace)
		if err != nil {
			return "", err
		}
		if now := split.Status.Moved + split.Status.WaitsFor; now != last {
			s.t.Logf("after %s\n%s", time.Since(began).Round(time.Second), table)
			last = now
		}
		if !more && split.Status.WaitsFor != "" { // the first are on their way
			more = true
			s.kubectl("patch", "csplit", splitName, "--type", "merge", "-p", `{"spec": {"migration": {"maxInFlight": 50}}}`)
		}
		if !restarted && waitsForMail.MatchString(table) {
			restarted = true
			s.kubectl("rollout", "restart", "deployment", "mail-app")
		}
		if ready := condition(split, split.Status.Conditions, v1alpha1.ConditionReady); !strings.HasPrefix(ready, "True") {
			return ready, nil
		}
		return "", nil
	})
	s.t.Logf("all had moved after %s", time.Since(began).Round(time.Second))
	if !restarted {
		s.t.Error("nobody was told to start mail-app anew")
	}
}

// migrations of the split.
func (s *wholeSplit) migrations() []v1alpha1.QueueMigration {
	s.t.Helper()
	var list v1alpha1.QueueMigrationList
	if err := k.Client.List(s.t.Context(), &list, client.InNamespace(s.namespace), client.MatchingLabels{v1alpha1.LabelSplit: splitName}); err != nil {
		s.t.Fatal(err)
	}
	return list.Items
}

// compareWithBrokers sees that all that the ledgers say to have moved is where they say, with its type, and that the old queues are empty. Consumers leave
// them when their applications have read so.
func (s *wholeSplit) compareWithBrokers() {
	old := s.queuesOf(s.old)
	moved, quorum := 0, 0
	for _, m := range s.migrations() {
		s.prefixes = append(s.prefixes, migration.Prefix(string(m.UID)))
		ledger, err := migration.Ledger(&m)
		if err != nil {
			s.t.Fatal(err)
		}
		has := s.queuesOf(k.Rabbit(s.namespace, m.Spec.Target.ClusterRef.Name))
		for i, q := range m.Spec.Queues {
			now, there := has[q.Name]
			if ledger[i] != migration.Moved || !there || !strings.EqualFold(now.Type, string(q.Type)) {
				s.t.Errorf("%s is at step %c, and %s has it: %v, as %q", q.Name, ledger[i], m.Spec.Target.ClusterRef.Name, there, now.Type)
			}
			if before := old[q.Name]; before.Messages > 0 {
				s.t.Errorf("%s has moved, and the old one has %d messages", q.Name, before.Messages)
			}
			if moved++; now.Type == "quorum" {
				quorum++
			}
		}
		if m.Spec.WorkloadClass == s.strict {
			if m.Spec.Ordering != v1alpha1.OrderingStrict || m.Status.OutOfOrder > 0 || m.Status.LongestPause == nil {
				s.t.Errorf("%s: ordering %s, %d messages out of order, longest pause %v", m.Name, m.Spec.Ordering, m.Status.OutOfOrder, m.Status.LongestPause)
				continue
			}
			s.report.Add("publishers of "+s.strict+" paused together", m.Status.LongestPause.Seconds(), "s", figures.Goal{}, "ordering Strict")
		}
	}
	if moved != len(old) || quorum == 0 {
		s.t.Errorf("%d queues moved, %d of them to quorum queues; the old cluster has %d", moved, quorum, len(old))
	}
	split, err := s.object(s.t.Context())
	if want := fmt.Sprintf("%d/%d", moved, moved); err != nil || split.Status.Moved != want {
		s.t.Errorf("the split says that %s have moved, want %s: %v", split.Status.Moved, want, err)
	}
}

func (s *wholeSplit) queuesOf(r *cluster.Rabbit) map[string]cluster.Queue {
	s.t.Helper()
	queues, err := r.Queues(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	out := map[string]cluster.Queue{}
	for _, q := range queues {
		out[q.Name] = q
	}
	return out
}

// removeOld is the guide's eighth part.
func (s *wholeSplit) removeOld() {
	s.kubectl("rollout", "restart", "deployment", "mail-app") // RMQ_ADMIN_OLD_HOSTS is gone then
	s.kubectl("rollout", "status", "deployment", "mail-app", "--timeout", "3m")
	eventually(s.t, 3*time.Minute, "nobody is connected to the old cluster", func(ctx context.Context) (string, error) {
		var connections []struct{ User, Name string }
		err := s.old.Call(ctx, http.MethodGet, "connections?columns=user,name", nil, &connections)
		if len(connections) > 0 {
			return fmt.Sprintf("connections: %+v", connections), err
		}
		return "", err
	})
	s.kubectl("patch", "csplit", splitName, "--type", "merge", "-p", `{"spec": {"sourceRetention": "0s"}}`)
	eventually(s.t, 10*time.Minute, "the old queues are deleted", func(ctx context.Context) (string, error) {
		split, err := s.object(ctx)
		if said := condition(split, split.Status.Conditions, v1alpha1.ConditionOldQueuesRemoved); !strings.HasPrefix(said, "True") {
			return said, err
		}
		return "", err
	})
	for name, q := range s.queuesOf(s.old) {
		if !broker.IsPlaceholder(broker.Queue{Arguments: q.Arguments}) {
			s.t.Errorf("the old cluster still has queue %s", name)
		}
	}
	s.kubectl("delete", "csplit", splitName, "--timeout", "3m")
	s.nothingLeft(s.old)
	for _, class := range classes {
		s.nothingLeft(k.Rabbit(s.namespace, class.name))
	}
	s.kubectl("delete", "wlc", s.old.Name, "--timeout", "5m")
}

// nothingLeft of what Warren needed to move queues.
func (s *wholeSplit) nothingLeft(r *cluster.Rabbit) {
	s.t.Helper()
	for _, kind := range []string{"users", "exchanges", "queues", "policies", "parameters"} {
		var all []struct{ Name, Component string }
		if err := r.Call(s.t.Context(), http.MethodGet, kind, nil, &all); err != nil {
			s.t.Fatal(err)
		}
		for _, one := range all {
			if slices.ContainsFunc(s.prefixes, func(p string) bool { return strings.HasPrefix(one.Name, p) }) || one.Component == "shovel" {
				s.t.Errorf("%s has %s of %s left", r.Name, one.Name, kind)
			}
		}
	}
}

// judge what applications said.
func (s *wholeSplit) judge() {
	s.settled()
	sum := s.summary()
	for _, class := range classes {
		a := sum.Classes[class.name]
		if a.Confirmed == 0 || a.Lost > 0 || class.name == s.strict && a.Disordered > 0 {
			s.t.Errorf("%s: %+v", class.name, *a)
		}
		s.t.Logf("%s: %+v", class.name, *a)
	}
	for what, times := range sum.Trouble {
		s.t.Errorf("an application got an error, %d times: %s", times, what)
	}
	for what, times := range sum.Mended {
		s.t.Logf("the client library got over it, %d times: %s", times, what)
	}
}
