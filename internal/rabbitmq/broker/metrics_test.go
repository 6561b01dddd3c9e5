package broker

import (
	"bytes"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// recorded returns a page of a real broker.
func recorded(t *testing.T, name string) ([]byte, Metrics) {
	t.Helper()
	page, err := os.ReadFile("../../bench/testdata/metrics/" + name + ".txt")
	if err != nil {
		t.Fatal(err)
	}
	metrics, err := ParseMetrics(page)
	if err != nil {
		t.Fatal(err)
	}
	return page, metrics
}

func TestEverySelectorMatchesInItsVersions(t *testing.T) {
	absent := map[string][]string{
		"3.10.8": {
			"erlang_vm_statistics_runtime_seconds_total", "erlang_vm_statistics_wallclock_time_seconds_total",
			"erlang_vm_statistics_garbage_collection_number_of_gcs_total", "erlang_vm_statistics_garbage_collection_bytes_reclaimed_total",
			"rabbitmq_raft_max_commit_latency_seconds", "rabbitmq_raft_commit_latency_seconds", "rabbitmq_raft_bytes_written",
			"rabbitmq_message_size_bytes_count", "rabbitmq_message_size_bytes_bucket",
		},
		"4.3.6": {
			"erlang_vm_statistics_runtime_milliseconds", "erlang_vm_statistics_wallclock_time_milliseconds",
			"erlang_vm_statistics_garbage_collection_number_of_gcs", "erlang_vm_statistics_garbage_collection_bytes_reclaimed",
			"rabbitmq_raft_entry_commit_latency_seconds", "rabbitmq_process_open_tcp_sockets", "rabbitmq_alarms_file_descriptor_limit",
			"rabbitmq_raft_log_last_written_index", "rabbitmq_raft_log_snapshot_index",
		},
	}
	for version, names := range absent {
		_, plain := recorded(t, version)
		_, detailed := recorded(t, version+"-detailed")
		for key, series := range seriesTable {
			for _, selector := range series.selectors {
				name, _ := cutName(selector)
				if has := len(plain.points(selector))+len(detailed.points(selector)) > 0; has == slices.Contains(names, name) {
					t.Errorf("%s of %s: present in %s is %t", selector, key, version, has)
				}
			}
		}
	}
}

func TestParserAgreesWithPrometheus(t *testing.T) {
	for _, name := range []string{"3.10.8", "3.10.8-detailed", "4.3.6", "4.3.6-detailed"} {
		page, metrics := recorded(t, name)
		var untyped []byte // without TYPE lines, a histogram is a set of plain series for both parsers
		for line := range bytes.Lines(page) {
			if line[0] != '#' {
				untyped = append(untyped, line...)
			}
		}
		parser := expfmt.NewTextParser(model.UTF8Validation)
		families, err := parser.TextToMetricFamilies(bytes.NewReader(untyped))
		if err != nil || len(families) != len(metrics.lines) {
			t.Fatalf("%s: got %d series, want %d: %v", name, len(metrics.lines), len(families), err)
		}
		for series, family := range families {
			got := metrics.points(strings.Replace(series, "rabbitmq_detailed_", "rabbitmq_", 1))
			for i, metric := range family.GetMetric() {
				want := point{labels: map[string]string{}, value: metric.GetUntyped().GetValue()}
				for _, label := range metric.GetLabel() {
					want.labels[label.GetName()] = label.GetValue()
				}
				if want.value >= 0 && want.value < 1<<63 && !reflect.DeepEqual(got[i], want) {
					t.Errorf("%s: %s is %v, want %v", name, series, got[i], want)
				}
			}
		}
	}
}

// A key that the table does not have would leave its field nil.
func TestRuntimeHasEveryFieldOfARealNode(t *testing.T) {
	_, metrics := recorded(t, "4.3.6")
	_, older := recorded(t, "3.10.8")
	runtime := metrics.Runtime()
	runtime.RaftWritten, runtime.RaftSnapshot = older.Runtime().RaftWritten, older.Runtime().RaftSnapshot // 4.3 does not report them
	for field, value := range reflect.ValueOf(runtime).Fields() {
		if value.IsZero() != (field.Name == "Certificate" || field.Name == "SentToPeers") { // one node, without TLS
			t.Errorf("%s is %v", field.Name, value)
		}
	}
}

func TestWhatIsNoNumberIsUnknown(t *testing.T) {
	const first = "rabbitmq_identity_info{rabbitmq_node=\"a \\\"b\\\", {c}\\\\\"} 1\n" +
		"rabbitmq_queue_messages_ready{queue=\"a\",} 2 1700000000\n"
	for line, want := range map[string]*int64{
		"":                                        new(int64(2)),
		"rabbitmq_queue_messages_ready 3e1\n":     new(int64(32)),
		"another{queue=\"a\"b\"} 1\n":             new(int64(2)),
		"rabbitmq_queue_messages_ready NaN\n":     nil,
		"rabbitmq_queue_messages_ready +Inf\n":    nil,
		"rabbitmq_queue_messages_ready 1e19\n":    nil,
		"rabbitmq_queue_messages_ready -1\n":      nil,
		"rabbitmq_queue_messages_ready unknown\n": nil,
		"rabbitmq_queue_messages_ready{a 1\n":     nil,
		"rabbitmq_queue_messages_ready 12":        nil, // the page is cut off
	} {
		metrics, err := ParseMetrics([]byte(first + line))
		if got := metrics.Runtime(); err != nil || !reflect.DeepEqual(got.Backlog, want) || got.Node != `a "b", {c}\` {
			t.Errorf("%q: got %+v, %v", line, got, err)
		}
	}
	for _, page := range []string{"<html>\n<body>Not Found</body>\n", `{"status":"ok"}`, "ok"} {
		if _, err := ParseMetrics([]byte(page)); err == nil {
			t.Errorf("%q was accepted", page)
		}
	}
}
