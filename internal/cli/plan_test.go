package cli

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
)

const (
	anExport = `{"rabbit_version":"3.10.8","users":[{"name":"u","password_hash":"c2VjcmV0","tags":""}],
		"queues":[{"vhost":"/","name":"runtime.a","durable":true,"arguments":{}},{"vhost":"/","name":"mail","durable":true,"arguments":{"x-max-priority":3}}]}`
	aSplit = `
kind: ClusterSplit
metadata: {name: s, namespace: messaging}
spec:
  source: {connectionSecretRef: {name: old}}
  relays: Never
  classes:
    - {name: runtime, queues: ['^runtime'], target: {clusterRef: {name: runtime}}}
    - {name: rest, queues: [.*], target: {clusterRef: {name: rest}}, queueType: Classic}
---
# the cluster that is to be made
kind: WorkloadCluster
metadata: {name: runtime, namespace: messaging}
spec: {workloadClass: runtime, version: "4.2", plugins: [rabbitmq_shovel],
  config: [{key: quorum_queue.property_equivalence.relaxed_checks_on_redeclaration, value: "true"}]}
`
)

// files writes an export and a split, and answers the flags for them.
func files(t *testing.T, export, asked string) planFlags {
	t.Helper()
	f := planFlags{definitions: filepath.Join(t.TempDir(), "export.json"), split: filepath.Join(t.TempDir(), "split.yaml"), output: "json"}
	for path, text := range map[string]string{f.definitions: export, f.split: asked} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return f
}

func codeOf(err error) int {
	var exit exitError
	if errors.As(err, &exit) {
		return exit.code
	}
	return 0
}

func TestPlanOffline(t *testing.T) {
	f := files(t, anExport, aSplit)
	f.html = filepath.Join(t.TempDir(), "plan.html")
	var out bytes.Buffer
	if err := runPlan(t.Context(), planStreams{out: &out, log: io.Discard}, f, time.Now()); err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	var p split.Plan
	if err := json.Unmarshal(out.Bytes(), &p); err != nil {
		t.Fatal(err)
	}
	if !p.Executable || p.Totals.Move != 2 || p.Queues[0].Name != "mail" || p.Queues[0].TargetType != "classic" || p.Queues[1].TargetType != "quorum" {
		t.Errorf("the plan is %s", out.String())
	}
	if got := p.Targets[0].Version + ", " + p.Targets[1].Version; got != "4.2, 4.3" {
		t.Errorf("the targets run %s: the first one's version stands in the file, and the second one is not in it", got)
	}
	page, err := os.ReadFile(f.html)
	if err != nil || !bytes.Contains(page, []byte("runtime.a")) {
		t.Errorf("the page: %v %.200s", err, page)
	}
	for _, text := range []string{out.String(), string(page)} {
		if strings.Contains(text, "c2VjcmV0") {
			t.Error("the plan has a user's password hash")
		}
	}
	f.output, f.definitions = "text", "-"
	out.Reset()
	err = runPlan(t.Context(), planStreams{strings.NewReader(anExport), &out, io.Discard}, f, time.Now())
	if err != nil || !strings.HasPrefix(out.String(), "Plan "+p.Hash+" for ") {
		t.Errorf("from standard input: %v\n%s", err, out.String())
	}
}

func TestPlanExitCodes(t *testing.T) {
	for _, c := range []struct {
		name, export, split, output string
		code                        int
		says                        string
	}{
		{name: "in the way", export: anExport, split: strings.Replace(aSplit, "[.*]", "[other]", 1), code: 1},
		{name: "no export", export: "[]", split: aSplit, code: 2, says: "not a definitions export"},
		{name: "too old a version", export: strings.Replace(anExport, "3.10.8", "3.8.1", 1), split: aSplit, code: 1},
		{name: "no split", export: anExport, split: "kind: WorkloadCluster\n", code: 2, says: "exactly one ClusterSplit, but has 0"},
		{name: "no kind", export: anExport, split: "spec: {}\n", code: 2, says: "it has no kind"},
		{name: "a misspelt field", export: anExport, split: strings.Replace(aSplit, "queues:", "queue:", 1), code: 2, says: "document 1: the ClusterSplit is invalid:\n  unknown field \"spec.classes[0].queue\""},
		{name: "another output", export: anExport, split: aSplit, output: "xml", code: 2, says: "is unknown: use text, json or yaml"},
	} {
		t.Run(c.name, func(t *testing.T) {
			f := files(t, c.export, c.split)
			if c.output != "" {
				f.output = c.output
			}
			var out bytes.Buffer
			err := runPlan(t.Context(), planStreams{out: &out, log: io.Discard}, f, time.Now())
			if codeOf(err) != c.code || !strings.Contains(err.Error(), c.says) {
				t.Errorf("exit code %d, want %d: %v", codeOf(err), c.code, err)
			}
		})
	}
}

// An export with fifty thousand queues is read, planned and printed. How long that took is only told.
func TestPlanOfALargeExport(t *testing.T) {
	const n = 50_000
	var queues, bindings []string
	for i := range n {
		name := fmt.Sprintf("%s.%d", []string{"runtime", "mail"}[i%2], i)
		queues = append(queues, fmt.Sprintf(`{"vhost":"/","name":%q,"durable":true,"auto_delete":false,"arguments":{}}`, name))
		if i < 400 && i%2 == 0 {
			bindings = append(bindings, fmt.Sprintf(`{"vhost":"/","source":"amq.direct","destination":%q,"destination_type":"queue","routing_key":%q,"arguments":{}}`, name, name))
		}
	}
	export := fmt.Sprintf(`{"rabbit_version":"3.10.8","queues":[%s],"bindings":[%s]}`, strings.Join(queues, ","), strings.Join(bindings, ","))
	f := files(t, export, aSplit)
	begun := time.Now()
	var out bytes.Buffer
	if err := runPlan(t.Context(), planStreams{out: &out, log: io.Discard}, f, begun); err != nil {
		t.Fatal(err)
	}
	t.Logf("%d MiB were planned in %s", len(export)>>20, time.Since(begun).Round(time.Millisecond))
	var p split.Plan
	if err := json.Unmarshal(out.Bytes(), &p); err != nil || p.Totals.Queues != n || p.Totals.Move != n {
		t.Errorf("%v; totals are %+v", err, p.Totals)
	}
}

func TestAPlanOfAnExportLeavesOutPlaceholders(t *testing.T) {
	export := strings.Replace(anExport, `"x-max-priority":3`, `"x-warren-placeholder":true`, 1)
	var out bytes.Buffer
	if err := runPlan(t.Context(), planStreams{out: &out, log: io.Discard}, files(t, export, aSplit), time.Now()); err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}

	var p split.Plan
	if err := json.Unmarshal(out.Bytes(), &p); err != nil || len(p.Queues) != 1 || p.Queues[0].Name != "runtime.a" {
		t.Errorf("the plan has the queues %+v: %v", p.Queues, err)
	}
}
