package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// planResult is what a user sees of one call.
type planResult struct {
	out, log string
	code     int
}

func planned(t *testing.T, args ...string) planResult {
	t.Helper()
	var out, log bytes.Buffer
	command := planCommand()
	command.SilenceErrors, command.SilenceUsage = true, true
	command.SetOut(&out)
	command.SetErr(&log)
	command.SetArgs(args)
	err := command.ExecuteContext(t.Context())
	if err != nil {
		log.WriteString(err.Error())
	}
	return planResult{out.String(), log.String(), codeOf(err)}
}

func plannedFiles(t *testing.T, export, manifests string, args ...string) planResult {
	t.Helper()
	f := files(t, export, manifests)
	return planned(t, append([]string{"--definitions", f.definitions, "--split", f.split}, args...)...)
}

func (r planResult) plan(t *testing.T) (p split.Plan) {
	t.Helper()
	if err := json.Unmarshal([]byte(r.out), &p); err != nil {
		t.Fatalf("%v: %+v", err, r)
	}
	return p
}

const (
	twoQueues = `{"rabbit_version":"4.2.5","queues":[{"vhost":"/","name":"a.1"},{"vhost":"/","name":"a.2"}]}`
	oneClass  = `apiVersion: rabbitmq.warren.dev/v1alpha1
kind: ClusterSplit
metadata: {name: s}
spec:
  source: {connectionSecretRef: {name: old}}
  classes:
    - {name: a, queues: ['^a'], queueType: Classic, target: {clusterRef: {name: a}}}
`
	clusterA = "{apiVersion: rabbitmq.warren.dev/v1alpha1, kind: WorkloadCluster, metadata: {name: a}, " +
		"spec: {workloadClass: a, version: '4.1'}}\n"
)

func TestPlanRejectsInvalidManifests(t *testing.T) {
	edit := func(old, replacement string) string { return strings.Replace(oneClass, old, replacement, 1) }
	beside := func(old, replacement string) string {
		return oneClass + "---\n" + strings.Replace(clusterA, old, replacement, 1)
	}
	for want, manifests := range map[string]string{
		`queueType: Unsupported value: "classic"`:              edit("Classic", "classic"),
		`spec.classes[0].name: Invalid value: "A"`:             edit("name: a,", "name: A,"),
		"cannot be old or end with -old":                       edit("name: a,", "name: old,"),
		"set exactly one of clusterRef and template":           edit("{clusterRef: {name: a}}", "{}"),
		"spec.classes[1]: Duplicate value":                     oneClass + "    - {name: a, queues: [b], target: {clusterRef: {name: b}}}\n",
		"metadata.name: Required value":                        edit("{name: s}", "{}"),
		`class a: "*" is not a regular expression: use ".*"`:   edit("^a", "*"),
		`for this wildcard, use '.*\.dlq$'`:                    edit("^a", "*.dlq"),
		"missing closing )":                                    edit("^a", "^(a|b"),
		"class a is invalid:\n  unknown field \"spec.size\"":   edit("{clusterRef: {name: a}}", "{template: {spec: {size: 3}}}"),
		`apiVersion "rabbitmq.warren.dev/v1" is unknown`:       edit("v1alpha1", "v1"),
		`document 2: kind "Workloadcluster" is unknown`:        beside("WorkloadCluster", "Workloadcluster"),
		"the WorkloadCluster is invalid:\n  spec.version":      beside("'4.1'", "4.1"),
		"document 3: WorkloadCluster default/a is in the file": oneClass + "---\n" + clusterA + "---\n" + clusterA,
	} {
		if r := plannedFiles(t, twoQueues, manifests); r.code != 2 || !strings.Contains(r.log, want) {
			t.Errorf("got %+v, want %q", r, want)
		}
	}
}

func TestPatternsThatOnlyRabbitMQCanCompileAreNoFault(t *testing.T) {
	for _, pattern := range []string{`^(?!amq\.)`, `(a)\1`, `a++`, `(*UTF8)a`, `^\Qa(\E$`, `.*`} {
		if fault := patternFault(pattern); fault != "" {
			t.Errorf("%s: %s", pattern, fault)
		}
	}
}

func TestPlanUsesTheWorkloadClustersOfTheFile(t *testing.T) {
	inNamespace := func(manifest, name, namespace string) string {
		return strings.Replace(manifest, "metadata: {name: "+name, "metadata: {namespace: "+namespace+", name: "+name, 1)
	}
	for name, c := range map[string]struct{ manifests, version, warning string }{
		"after comments":         {"# a title\n---\n" + oneClass + "---\n# nothing\n---\n" + clusterA, "4.1", ""},
		"in a List":              {oneClass + "---\nkind: List\nitems:\n- " + clusterA + "- {apiVersion: v1, kind: Secret}\n", "4.1", ""},
		"without its namespace":  {inNamespace(oneClass, "s", "mq") + "---\n" + clusterA, "4.1", ""},
		"with the only one":      {oneClass + "---\n" + inNamespace(clusterA, "a", "mq"), "4.1", ""},
		"in another namespace":   {inNamespace(oneClass, "s", "mq") + "---\n" + inNamespace(clusterA, "a", "x"), broker.NewestLine, "x/a has no effect"},
		"as kubectl get prints":  {oneClass + "status: {moved: 3}\n---\n" + clusterA, "4.1", ""},
		"with a byte order mark": {"\ufeff" + oneClass + "---\n" + clusterA, "4.1", ""},
	} {
		r := plannedFiles(t, twoQueues, c.manifests, "-o", "json")
		if got := r.plan(t).Targets[0].Version; got != c.version || !strings.Contains(r.log, c.warning) || (c.warning == "" && r.log != "") {
			t.Errorf("%s: the target runs %s; %s", name, got, r.log)
		}
	}
}

func TestPlanOfPartialAndOldExports(t *testing.T) {
	old, single := strings.Replace(twoQueues, "4.2.5", "3.8.9", 1), strings.ReplaceAll(twoQueues, `"vhost":"/",`, "")
	for _, c := range []struct {
		export string
		args   []string
		code   int
		want   string
	}{
		{old, nil, 1, "SourceUnsupported: 1 cluster: export.json (RabbitMQ 3.8.9)"},
		{old, []string{"--source-version", "3.13"}, 0, "Plan "},
		{strings.Replace(twoQueues, "4.2.5", "9.0.0", 1), nil, 1, "(RabbitMQ 9.0.0)"},
		{strings.Replace(twoQueues, "4.2.5", "main", 1), nil, 2, "specify the version with --source-version"},
		{single, nil, 0, `SingleVHost: 1 vhost: "/" (assumed`},
		{single, []string{"--vhost", "shop"}, 0, "SingleVHost: 1 vhost: shop\n"},
		{`{"error":"not_authorized","reason":"Not_Authorized"}`, nil, 2, "the broker rejected the login"},
		{"{\n\"queues\": [,]}", nil, 2, "invalid JSON at line 2, column 12"},
	} {
		if r := plannedFiles(t, c.export, oneClass, c.args...); r.code != c.code || !strings.Contains(r.out+r.log, c.want) {
			t.Errorf("got %+v, want exit code %d and %q", r, c.code, c.want)
		}
	}
}

func TestPlanStatesTheLimitOfAnExport(t *testing.T) {
	f := files(t, "", oneClass)
	if err := os.Truncate(f.definitions, 1<<30); err != nil {
		t.Fatal(err)
	}
	if r := planned(t, "--definitions", f.definitions, "--split", f.split); r.code != 2 || !strings.Contains(r.log, "the limit is 256 MiB") {
		t.Errorf("got %+v", r)
	}
}

func TestPlanLeavesSignalsToTheOperatingSystem(t *testing.T) {
	if untilSignalled([]string{"plan"}).Done() != nil {
		t.Error("a signal would only cancel a context, which planning does not watch")
	}
}

func TestPlanEscapesControlCharacters(t *testing.T) {
	export := strings.Replace(twoQueues, "a.2", `b\u001b[2J\r\n\u0007\u009b`, 1)
	for _, format := range []string{"text", "json"} {
		r := plannedFiles(t, export, oneClass, "-o", format)
		if strings.ContainsAny(r.out, "\x1b\r\a\u009b") || !strings.Contains(r.out, `[2J\r\n`) {
			t.Errorf("%s: %q", format, r.out)
		}
	}
}

func TestPlanRejectsContradictoryFlags(t *testing.T) {
	for want, args := range map[string]string{
		"either --definitions or --management": "--suggest",
		"either --split":                       "--definitions x --split y --suggest",
		"--vhost applies only":                 "--management x --vhost v --suggest",
		"apply only to --management":           "--definitions x --username u --suggest",
		"--max-classes must be 2 to 32":        "--definitions x --suggest --max-classes 33",
		"applies only to --suggest":            "--definitions x --split y --max-classes 3",
		"can read standard input":              "--definitions - --split -",
		"--upgrade applies only":               "--definitions x --split y --upgrade",
		"--prometheus needs a sample":          "--management x --suggest --sample 0 --prometheus y",
		"--sample must be 10s to 1h":           "--management x --suggest --sample 1s",
		"--sample and --prometheus apply":      "--definitions x --suggest --sample 10s",
		"unknown flag: --password":             "--password x",
	} {
		if r := planned(t, strings.Fields(args)...); r.code != 2 || !strings.Contains(r.log, want) {
			t.Errorf("%s: got %+v, want %q", args, r, want)
		}
	}
}

// liveBroker has queues of three prefixes. One connection consumes from two of them.
func liveBroker(t *testing.T) *brokertest.Server {
	t.Helper()
	server := brokertest.New(t, "4.3.6")
	server.AddVHost("shop")
	for name, consumers := range map[string]int64{"a.1": 2, "a.2": 0, "b.1": 1, "c.1": 0} {
		server.AddQueue(broker.Queue{VHost: "shop", Name: name, Durable: true})
		server.SetCounts("shop", name, 5, 0, consumers)
	}
	server.SetCredentials("admin", "correct")
	t.Setenv("WARREN_BENCH_URI", "")
	t.Setenv("WARREN_BENCH_USERNAME", "admin")
	t.Setenv("WARREN_BENCH_PASSWORD", "correct")
	return server
}

func TestPlanOfALiveBroker(t *testing.T) {
	server, f := liveBroker(t), files(t, "", oneClass+"  unassignedQueues: Leave\n")
	args := []string{"--management", server.URL(), "--split", f.split, "-o", "json"}
	p := planned(t, args...).plan(t)
	if !p.Live || !p.Executable || p.Totals.Messages == nil || *p.Totals.Messages != 10 || *p.Queues[0].Consumers != 2 {
		t.Errorf("the plan is %+v", p)
	}
	if server.Writes() != 0 {
		t.Errorf("the broker received %v", server.Requests())
	}
	server.Forbid("shop", true)
	p = planned(t, args...).plan(t)
	if p.Executable || !slices.ContainsFunc(p.Findings, func(f split.Finding) bool { return f.Code == split.VHostUnreadable }) {
		t.Errorf("without permissions, the findings are %+v", p.Findings)
	}
	t.Setenv("WARREN_BENCH_PASSWORD", "hunter2")
	if r := planned(t, args...); r.code != 2 || !strings.Contains(r.log, "check the password") || strings.Contains(r.log, "hunter2") {
		t.Errorf("with a wrong password: %+v", r)
	}
	withBOM := files(t, "\ufeffcorrect\r\n", "").definitions
	if r := planned(t, append(args, "--password-file", withBOM)...); r.code != 1 {
		t.Errorf("with the password in a file from Windows: %+v", r)
	}
	args[1] = strings.Replace(server.URL(), "//", "//admin:hunter2@", 1)
	if r := planned(t, args...); r.code != 2 || !strings.Contains(r.log, "must not contain a user") || strings.Contains(r.log, "hunter2") {
		t.Errorf("with a password in the URL: %+v", r)
	}
}

func TestASuggestionFromALiveBrokerCanBePlanned(t *testing.T) {
	server := liveBroker(t)
	r := planned(t, "--management", server.URL(), "--suggest")
	if r.code != 0 || !strings.Contains(r.out, "Kept together by a connection") || server.Writes() != 0 {
		t.Fatalf("got %+v", r)
	}
	if !strings.Contains(r.out, "The load is unknown") || strings.Contains(r.log, "Sampling") {
		t.Errorf("an idle broker must not be sampled: %+v", r)
	}
	p := planned(t, "--management", server.URL(), "--split", files(t, "", r.out).split, "-o", "json").plan(t)
	if !p.Executable || len(p.Classes) != 2 || p.Classes[0].Queues != 3 {
		t.Errorf("the plan of\n%s\nis %+v", r.out, p)
	}
}

func TestASuggestionUpgradesOnlyOnRequest(t *testing.T) {
	export := files(t, `{"rabbit_version": "3.13.7", "queues": [{"vhost": "/", "name": "a", "durable": true}]}`, "").definitions
	for flag, want := range map[string]string{
		"--upgrade=false": "keeps RabbitMQ 3.13, and keeps the queue types",
		"--upgrade":       "upgrades RabbitMQ 3.13 to 4.3, and converts 1 queue",
	} {
		if r := planned(t, "--definitions", export, "--suggest", flag); !strings.Contains(r.log, want) || !strings.Contains(r.log, "no blockers") {
			t.Errorf("with %s, want %q: %+v", flag, want, r)
		}
	}
}

func TestASuggestionIsValidWhateverTheNames(t *testing.T) {
	var queues []map[string]string
	for _, name := range []string{"old.a", "no.a", "1e3.a", "it's.a", "größe.a", "\x1b[2J\n.a", "rest.a", "x-old", strings.Repeat("ü", 120)} {
		queues = append(queues, map[string]string{"vhost": "/", "name": name})
	}
	export, _ := json.Marshal(map[string]any{"queues": queues})
	r := planned(t, "--definitions", files(t, string(export), "").definitions, "--suggest", "--max-classes", "32")
	if r.code != 0 || strings.Contains(r.out, "\x1b") {
		t.Fatalf("got %+v", r)
	}
	if p := plannedFiles(t, string(export), r.out, "-o", "json").plan(t); len(p.Classes) != len(queues) || p.Totals.Move != len(queues) {
		t.Errorf("the plan of\n%s\nis %+v", r.out, p)
	}
}

// The operator reads its source with the same function, so it finds the same.
func TestALivePlanHasTheBlockersOfTheBrokersSettings(t *testing.T) {
	server, f := liveBroker(t), files(t, "", oneClass+"  unassignedQueues: Leave\n")
	server.AddQueue(broker.Queue{VHost: "shop", Name: "a.3", Durable: true, Arguments: map[string]any{"x-expires": 60_000}})
	server.SetOperatorPolicy(broker.Policy{VHost: "shop", Name: "cap", Pattern: "^a.2", Definition: map[string]any{"max-length": 9}})
	server.SetHosting(brokertest.Hosting{LocksOperatorPolicies: true})
	r := planned(t, "--management", server.URL(), "--split", f.split, "-o", "json")
	for _, code := range []split.Code{split.RelayDropsMessages, split.OperatorPoliciesLocked} {
		if p := r.plan(t); r.code != 1 || !slices.ContainsFunc(p.Findings, func(f split.Finding) bool { return f.Code == code }) {
			t.Errorf("exit code %d, and no %s among %+v", r.code, code, p.Findings)
		}
	}
}
