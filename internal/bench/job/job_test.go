package job

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/benchtest"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/bench/plan"
	"github.com/warren-mq/warren/internal/bench/report"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/test/golden"
)

func input() Input {
	b := &v1alpha1.Benchmark{ObjectMeta: metav1.ObjectMeta{Namespace: "messaging", Name: "baseline", UID: "b-uid"}}
	b.Spec.Generator.Pods = 2
	b.Spec.Generator.Resources.Limits = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("2"), corev1.ResourceMemory: resource.MustParse("1Gi")}
	b.Spec.Generator.Tolerations = []corev1.Toleration{{Key: "pool", Operator: corev1.TolerationOpExists}}
	b.Spec.Generator.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "registry"}}
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "messaging", Name: "runtime", UID: "c-uid"}}
	c.Spec.Replicas = new(int32(3))
	c.Spec.Resources.Limits.CPU = resource.MustParse("1500m")
	c.Status.Image = "rabbitmq:4.3.6"
	c.Status.Nodes = []v1alpha1.NodeStatus{{Name: "runtime-0", HostNode: "host-a"}, {Name: "runtime-1"}}
	s, _ := bench.Builtin("SmallConfirmed")
	return Input{
		Benchmark: b, Cluster: c, Scenarios: []bench.Scenario{s}, Image: "warren-mq/warren:0.1.0",
		Run: &v1alpha1.ActiveRun{ID: plan.RunID("b-uid", 7), ClusterUID: "c-uid", Number: 7},
	}
}

func TestObjects(t *testing.T) {
	objects, err := Build(input(), NewPlan(input()))
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	for _, o := range objects {
		text, err := yaml.Marshal(o)
		if err != nil {
			t.Fatal(err)
		}
		out.WriteString("---\n")
		out.Write(text)
	}
	golden.Equal(t, filepath.Join("testdata", "run.yaml"), out.Bytes())
}

// With a volume for results and control groups of the broker.
func TestObjectsWithAVolumeAndControlGroups(t *testing.T) {
	in := input()
	in.Benchmark.Spec.History = v1alpha1.BenchmarkHistory{Limit: 5, VolumeClaimRef: &v1alpha1.VolumeClaimReference{Name: "results"}}
	in.Benchmark.Spec.Generator.BrokerCgroups = true
	in.Benchmark.Spec.Gate.MaxRegression = "20%"
	in.Run.Started = metav1.NewTime(time.Date(2027, 1, 2, 3, 4, 5, 0, time.UTC))
	plain := kinds(t, input())
	var out bytes.Buffer
	for kind, text := range kinds(t, in) {
		if kind == "Job" || kind == "Role" {
			continue
		}
		if plain[kind] != text && kind != "ConfigMap" {
			t.Errorf("%s is another:\n%s", kind, text)
		}
	}
	all := kinds(t, in)
	for _, kind := range []string{"Role", "Job"} {
		out.WriteString("---\n" + all[kind])
	}
	golden.Equal(t, filepath.Join("testdata", "volume.yaml"), out.Bytes())
	p := NewPlan(in)
	want := Store{Benchmark: "baseline", Folder: "20270102-030405-" + in.Run.ID[:8], Limit: 5, MaxRegression: 0.2}
	if p.Store == nil || *p.Store != want {
		t.Errorf("store %+v", p.Store)
	}
	if len(p.Brokers) != 3 || p.Brokers[1] != (BrokerPod{"runtime-1", "rabbitmq", "rabbit@runtime-1.runtime-nodes.messaging"}) {
		t.Errorf("brokers %+v", p.Brokers)
	}
}

// What is known of the broker's machines is in the plan, whatever the generator's are; what is not known is not guessed.
func TestMachinesOfTheBroker(t *testing.T) {
	host := func(kernel, kind, cpu string) corev1.Node {
		n := corev1.Node{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{}}}
		n.Status.NodeInfo.KernelVersion = kernel
		n.Status.Capacity = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)}
		if kind != "" {
			n.Labels[corev1.LabelInstanceTypeStable] = kind
		}
		return n
	}
	on := []v1alpha1.NodeStatus{{Name: "runtime-0", HostNode: "b"}, {Name: "runtime-1", HostNode: "a"}, {Name: "runtime-2", HostNode: "c"}}
	for name, c := range map[string]struct {
		nodes []v1alpha1.NodeStatus
		hosts []corev1.Node
		limit string
		want  bench.Fingerprint
	}{
		"alike":         {on, []corev1.Node{host("6.12", "m7", "8"), host("6.12", "m7", "8"), host("6.12", "m7", "8")}, "1500m", bench.Fingerprint{Hosts: "a,b,c", Kernel: "6.12", MachineType: "m7", CPUCores: 1.5}},
		"mixed":         {on, []corev1.Node{host("6.12", "m7", "8"), host("6.1", "", "4"), host("6.12", "m7", "8")}, "0", bench.Fingerprint{Hosts: "a,b,c", Kernel: "1 × 6.1, 2 × 6.12"}},
		"without limit": {on, []corev1.Node{host("6.12", "", "8"), host("6.12", "", "8"), host("6.12", "", "8")}, "0", bench.Fingerprint{Hosts: "a,b,c", Kernel: "6.12", CPUCores: 8}},
		"not seen":      {on, nil, "1500m", bench.Fingerprint{Hosts: "a,b,c", CPUCores: 1.5}},
		"not all told":  {on[:2], nil, "1500m", bench.Fingerprint{CPUCores: 1.5}},
	} {
		in := input()
		in.Cluster.Status.Nodes, in.Hosts = c.nodes, c.hosts
		in.Cluster.Spec.Resources.Limits.CPU = resource.MustParse(c.limit)
		c.want.Image, c.want.Nodes = "rabbitmq:4.3.6", 3
		if got := NewPlan(in).Fingerprint; got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

// kinds are the texts of all objects of a run.
func kinds(t *testing.T, in Input) map[string]string {
	t.Helper()
	objects, err := Build(in, NewPlan(in))
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]string{}
	for _, o := range objects {
		text, err := yaml.Marshal(o)
		if err != nil {
			t.Fatal(err)
		}
		out[o.GetObjectKind().GroupVersionKind().Kind] += string(text)
	}
	return out
}

// What is there is not touched, what somebody else has is left alone, and what is over goes.
func TestMissingAndObsolete(t *testing.T) {
	in := input()
	wanted, err := Build(in, NewPlan(in))
	if err != nil {
		t.Fatal(err)
	}
	live := map[object.Key]object.Object{}
	all, err := Missing(in.Benchmark, wanted, live)
	if err != nil || len(all.Apply) != len(wanted) {
		t.Fatalf("%d of %d objects are made, error %v", len(all.Apply), len(wanted), err)
	}
	for _, o := range wanted {
		live[object.KeyOf(o)] = o
	}
	if none, err := Missing(in.Benchmark, wanted, live); err != nil || len(none.Apply)+len(none.Taken) > 0 {
		t.Errorf("%+v, error %v", none, err)
	}
	name := RunName("baseline", in.Run.ID)
	foreign := map[object.Key]object.Object{{Kind: "Role", Name: name}: &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name}}}
	if taken, err := Missing(in.Benchmark, wanted, foreign); err != nil || len(taken.Taken) != 1 || len(taken.Apply) > 0 {
		t.Errorf("%+v, error %v", taken, err)
	}
	kept, err := Result(in, 0, bench.Result{Scenario: in.Scenarios[0]})
	if err != nil {
		t.Fatal(err)
	}
	live[object.KeyOf(kept)] = kept
	page, err := Report(in, report.Input{Results: []bench.Result{{Scenario: in.Scenarios[0]}}})
	if err != nil || page.Immutable == nil || !*page.Immutable || page.Name != name+"-report" {
		t.Fatalf("%+v, error %v", page, err)
	}
	live[object.KeyOf(page)] = page
	record := []v1alpha1.RunRecord{{ID: in.Run.ID}}
	for what, c := range map[string]struct {
		started int64
		active  string
		history []v1alpha1.RunRecord
		goes    int
	}{
		"under way":              {7, in.Run.ID, nil, 0},
		"over, and kept":         {7, "", record, len(wanted)},
		"over":                   {7, "", nil, len(wanted) + 2},
		"not known to this pass": {6, "", nil, 0},
	} {
		in.Benchmark.Status.Started = c.started
		if got := Obsolete(in.Benchmark, live, c.active, c.history); len(got) != c.goes {
			t.Errorf("%s: %d objects go, want %d", what, len(got), c.goes)
		}
	}
}

func TestEndingOf(t *testing.T) {
	made := &Plan{Pods: 2}
	failed := &batchv1.Job{Status: batchv1.JobStatus{Conditions: []batchv1.JobCondition{{
		Type: batchv1.JobFailed, Status: corev1.ConditionTrue, Reason: "DeadlineExceeded", Message: "too long",
	}}}}
	done, refused := Ending{Code: Done}, Ending{Code: Refused, Message: "others use it"}
	for name, c := range map[string]struct {
		made            *Plan
		endings         map[int]Ending
		job             *batchv1.Job
		refused, failed string
	}{
		"well":                {made, map[int]Ending{0: done, 1: done}, &batchv1.Job{}, "", ""},
		"one said nothing":    {made, map[int]Ending{0: done}, failed, "", "pod 1 did not finish: DeadlineExceeded: too long"},
		"the Job was deleted": {made, nil, nil, "", "pod 0 did not finish: the Job was deleted"},
		"refused":             {made, map[int]Ending{0: refused, 1: {Code: Failed, Message: "nobody came"}}, failed, "others use it", ""},
		"refused by one":      {made, map[int]Ending{0: refused}, failed, "others use it", ""},
		"failed":              {made, map[int]Ending{0: {Code: Failed, Message: "an alarm"}, 1: done}, failed, "", "an alarm"},
		"one was killed":      {made, map[int]Ending{0: {Code: Stopped, Message: "terminated"}}, failed, "", "pod 1 did not finish: DeadlineExceeded: too long"},
		"one failed":          {made, map[int]Ending{0: {Code: Stopped, Message: "terminated"}, 1: {Code: Failed, Message: "an alarm"}}, failed, "", "an alarm"},
		"all were stopped":    {made, map[int]Ending{0: {Code: Stopped}, 1: {Code: Stopped}}, failed, "", "pod 0 was terminated: DeadlineExceeded: too long"},
		"no plan":             {nil, nil, nil, "", "the Job was deleted, and no results were returned"},
	} {
		t.Run(name, func(t *testing.T) {
			got := EndingOf(c.endings, c.made, c.job, "the Job was deleted")
			if got.Refused != c.refused || !strings.Contains(got.Failed, c.failed) || c.failed == "" && got.Failed != "" {
				t.Errorf("got %+v", got)
			}
		})
	}
}

// What became of the folder on the volume is told by the first pod.
func TestEndingOfAStore(t *testing.T) {
	made := &Plan{Pods: 2, Store: &Store{}}
	kept := Ending{Code: Done, Folder: "b/run"}
	for name, c := range map[string]struct {
		endings map[int]Ending
		folder  string
		fault   string
	}{
		"kept":    {map[int]Ending{0: kept, 1: {Code: Done}}, "b/run", ""},
		"full":    {map[int]Ending{0: {Code: Done, StoreFault: "no space"}, 1: {Code: Done}}, "", "no space"},
		"killed":  {map[int]Ending{1: {Code: Done}}, "", "ended before it stored the run"},
		"refused": {map[int]Ending{0: {Code: Refused, Message: "others"}, 1: {Code: Failed}}, "", ""},
	} {
		got := EndingOf(c.endings, made, &batchv1.Job{}, "")
		if got.Folder != c.folder || !strings.Contains(got.StoreFault, c.fault) || c.fault == "" && got.StoreFault != "" {
			t.Errorf("%s: %+v", name, got)
		}
	}
	if got := EndingOf(map[int]Ending{0: {Code: Done}}, &Plan{Pods: 1}, &batchv1.Job{}, ""); got.Folder+got.StoreFault != "" {
		t.Errorf("without a volume: %+v", got)
	}
}

func unpacked(t *testing.T, packed []byte) string {
	t.Helper()
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	text, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// A report fits into a ConfigMap: the scenarios in which nothing is wrong lose their charts first.
func TestReportFits(t *testing.T) {
	s := bench.Defaults()
	result := func(name string) bench.Result {
		s.Name = name
		load := benchtest.Healthy(1000)
		load.Seconds = 20
		return benchtest.Result(s, 1, func(int) benchtest.Load { return load })
	}
	in := report.Input{Comparisons: map[string]bench.Comparison{"Bad": {Outcome: bench.Regressed}}}
	for _, name := range []string{"Bad", "Good1", "Good2"} {
		in.Results = append(in.Results, result(name))
	}
	whole, err := EncodeReport(in)
	if err != nil || strings.Count(unpacked(t, whole), "<figure") < 15 {
		t.Fatalf("a small report has not all charts, error %v", err)
	}
	fewer, err := encodeReport(in, len(whole)-1)
	if err != nil || len(fewer) >= len(whole) {
		t.Fatalf("%d bytes, error %v", len(fewer), err)
	}
	text := unpacked(t, fewer)
	bad, good, _ := strings.Cut(text[strings.Index(text, `<section id="Bad"`):], `<section id="Good1"`)
	if !strings.Contains(bad, "<figure") || strings.Contains(good, "<figure") || !strings.Contains(good, "Good2") {
		t.Error("not the right charts are left")
	}
	none, err := encodeReport(in, len(fewer)-1)
	if err != nil || len(none) >= len(fewer) || strings.Contains(unpacked(t, none), "<figure") {
		t.Errorf("%d bytes, error %v", len(none), err)
	}
	if _, err := encodeReport(in, len(none)-1); !errors.Is(err, ErrReportTooLarge) {
		t.Errorf("what cannot fit: %v", err)
	}
}

// The report is of what was measured, beside the run before.
func TestPageOf(t *testing.T) {
	now, before := bench.Result{Scenario: bench.Scenario{Name: "A"}, Runs: []bench.Run{{}}}, bench.Result{Summary: bench.Summary{ValidRuns: 1, Throughput: &bench.Spread{Median: 5}}}
	in := PageOf("t", []plan.Measured{{Result: now, History: []bench.Result{before, {}}}, {Result: bench.Result{Scenario: bench.Scenario{Name: "B"}}}},
		func(plan.Measured) bench.Comparison { return bench.Comparison{Outcome: bench.Passed} }, time.Time{})
	if len(in.Results) != 1 || in.Last["A"].Throughput.Median != 5 || in.Comparisons["A"].Outcome != bench.Passed || len(in.Comparisons) != 1 {
		t.Errorf("%+v", in)
	}
}

// The password is the same for all pods, and other than that of every other run and cluster.
func TestTenantPassword(t *testing.T) {
	all := []string{TenantPassword("a", "x"), TenantPassword("b", "x"), TenantPassword("a", "y")}
	slices.Sort(all)
	if len(slices.Compact(all)) != 3 || len(all[0]) != 64 || !slices.Contains(all, TenantPassword("a", "x")) {
		t.Errorf("got %q", all)
	}
}

// The plan says nothing that is secret, and comes back as it was.
func TestPlan(t *testing.T) {
	p := NewPlan(input())
	text, err := json.Marshal(p)
	if err != nil {
		t.Fatal(err)
	}
	back, err := DecodePlan(text)
	if err != nil {
		t.Fatal(err)
	}
	endpoint, err := load.ParseEndpoint(back.URI) // as the pods do
	want := []string{"runtime-0.runtime-nodes.messaging.svc:5672", "runtime-1.runtime-nodes.messaging.svc:5672", "runtime-2.runtime-nodes.messaging.svc:5672"}
	if err != nil || !slices.Equal(endpoint.Hosts, want) {
		t.Errorf("hosts %q of %q, error %v", endpoint.Hosts, back.URI, err)
	}
	if _, err := DecodePlan([]byte(`{"runID": "x"}`)); err == nil {
		t.Error("a plan without scenarios is taken")
	}
}
