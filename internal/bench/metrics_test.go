package bench

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/golden"
)

// The files are what brokers said while two queues, one of each type, were published to faster than they were consumed.
func TestParseMetricsOfRealBrokers(t *testing.T) {
	files, err := filepath.Glob("testdata/metrics/*.txt")
	if err != nil || len(files) != 4 {
		t.Fatal(files, err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		s, err := parse(text)
		if err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		out, err := json.MarshalIndent(s, "", "  ")
		if err != nil {
			t.Fatal(err)
		}
		golden.Equal(t, strings.TrimSuffix(file, ".txt")+".json", append(out, '\n'))
	}
}

func parse(text []byte) (Sample, error) {
	metrics, err := broker.ParseMetrics(text)
	return SampleOf(metrics), err
}

func TestParseMetricsFolds(t *testing.T) {
	s, err := parse([]byte(`# TYPE rabbitmq_detailed_queue_consumer_capacity gauge
rabbitmq_detailed_queue_consumer_capacity{vhost="b",queue="a"} 0.9
rabbitmq_detailed_queue_consumer_capacity{vhost="b",queue="c"} 0.25
rabbitmq_detailed_queue_consumer_capacity{vhost="b",queue="idle"} 0
rabbitmq_detailed_queue_consumers{vhost="b",queue="a"} 1
rabbitmq_detailed_queue_consumers{vhost="b",queue="idle"} 0
rabbitmq_queue_process_reductions_total{queue="a"} 5
rabbitmq_queue_process_reductions_total{queue="c"} 7
rabbitmq_queue_messages_ready{queue="a"} NaN
rabbitmq_global_messages_unroutable_dropped_total{protocol="amqp091"} 2
rabbitmq_global_messages_unroutable_dropped_total{protocol="amqp10"} 3
rabbitmq_global_messages_unroutable_returned_total{protocol="amqp10"} 4
`))
	if err != nil {
		t.Fatal(err)
	}
	number := func(v float64) *float64 { return &v }
	want := Sample{
		ConsumerCapacityRatio: number(0.25), QueueReductionsTotal: number(12), HottestQueueReductionsTotal: number(7), UnroutableTotal: number(9),
	}
	if !reflect.DeepEqual(s, want) {
		t.Errorf("got %+v", s)
	}
	if _, err := parse([]byte("rabbitmq_queues{ 1\n")); err == nil {
		t.Error("nonsense was read")
	}
}

func TestJoin(t *testing.T) {
	one, two, three := 1.0, 2.0, 3.0
	got := Join(Sample{AtSeconds: 4, Node: "a", Queues: &one}, Sample{AtSeconds: 5, Queues: &two, CPUSecondsTotal: &three})
	if got.AtSeconds != 4 || got.Node != "a" || *got.Queues != 1 || *got.CPUSecondsTotal != 3 {
		t.Errorf("%+v", got)
	}
}

func FuzzParseMetrics(f *testing.F) {
	f.Add([]byte("# TYPE rabbitmq_queues gauge\nrabbitmq_queues 5\n"))
	f.Add([]byte("rabbitmq_identity_info{rabbitmq_node=\"a\"} 1\nerlang_vm_schedulers_online +Inf\n"))
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := parse(text)
		if err != nil {
			return
		}
		if _, err := json.Marshal(s); err != nil {
			t.Error(err)
		}
	})
}
