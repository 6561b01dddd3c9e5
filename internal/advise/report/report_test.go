package report_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"unicode"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/report"
	"github.com/warren-mq/warren/test/golden"
)

func render(t *testing.T, r advise.Report) map[string]string {
	t.Helper()
	asJSON, err := report.JSON(r)
	if err != nil {
		t.Fatal(err)
	}
	page, err := report.HTML(r)
	if err != nil {
		t.Fatal(err)
	}
	return map[string]string{"txt": string(report.Text(r)), "json": string(asJSON), "html": string(page)}
}

func TestFormats(t *testing.T) {
	target := advise.Target{Cluster: "runtime", Namespace: "messaging", CPUs: 0.5, MemoryBytes: 4 << 30, VolumeBytes: 10 << 30}
	for format, text := range render(t, advise.Evaluate(advisetest.Load(t, "3.10.8", "nodes").Observe(t), target)) {
		golden.Equal(t, "testdata/nodes."+format, []byte(text))
	}
}

func TestNamesStayText(t *testing.T) {
	const hostile = "<script>x</script>\x1b[2J\r\n\u009b\u202e\x7f\U000e0001"
	o := advisetest.Load(t, "3.10.8", "applications").Observe(t)
	o.Cluster += hostile
	o.Inputs[advise.Limits] = advise.Coverage{Gap: hostile}
	for i := range o.After.Connections {
		o.After.Connections[i].Properties.Name = hostile
	}
	for i, q := range o.After.Queues {
		switch q.Name {
		case "expiring":
			o.After.Queues[i].Name = "</pre><script>"
		case "plain":
			o.After.Queues[i].VHost = hostile
		case "lost.exchange":
			q.Arguments["x-dead-letter-exchange"] = hostile
		}
	}
	result := advise.Evaluate(o, advise.Target{Secret: "rabbitmq"})
	outputs := render(t, result)
	for format, text := range outputs {
		if i := strings.IndexFunc(text, func(r rune) bool { return !unicode.IsPrint(r) && r != '\n' }); i >= 0 {
			t.Errorf("%s has a control character: %q", format, text[max(i-40, 0):i+1])
		}
	}
	if page := outputs["html"]; strings.Contains(page, "<script") || !strings.Contains(page, `&lt;script&gt;x&lt;/script&gt;\x1b[2J\r\n`) {
		t.Errorf("the page does not show names as text:\n%s", page)
	}
	var decoded advise.Report
	if err := json.Unmarshal([]byte(outputs["json"]), &decoded); err != nil || decoded.Cluster != o.Cluster ||
		!reflect.DeepEqual(decoded.NotChecked, result.NotChecked) {
		t.Errorf("JSON does not keep the names: %q, %v", decoded.Cluster, err)
	}
}
