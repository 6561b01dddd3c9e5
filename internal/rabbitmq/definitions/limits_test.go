package definitions

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func gzipped(t testing.TB, text string) []byte {
	t.Helper()
	var out bytes.Buffer
	w, _ := gzip.NewWriterLevel(&out, gzip.BestSpeed)
	if _, err := w.Write([]byte(text)); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestTooLargeDefinitionsAreRejectedBeforeTheyAreDecoded(t *testing.T) {
	empty := `{"queues":[` + strings.Repeat("{},", 20_000_000) + "{}]}"
	for name, text := range map[string][]byte{"packed": gzipped(t, empty), "plain": []byte(empty)} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Parse(text)
		runtime.ReadMemStats(&after)
		if allocated := after.TotalAlloc - before.TotalAlloc; !errors.Is(err, broker.ErrTooLarge) || allocated > 1<<20 {
			t.Errorf("%s: %v, after allocating %d bytes", name, err, allocated)
		}
	}
}

func TestAHundredThousandQueuesWithBindingsAreWithinTheLimits(t *testing.T) {
	var queues, bindings []string
	for i := range 100_000 {
		queues = append(queues, fmt.Sprintf(
			`{"name":"q%d","vhost":"/","durable":true,"auto_delete":false,"arguments":{"x-queue-type":"quorum"}}`, i))
		bindings = append(bindings, fmt.Sprintf(
			`{"source":"e","vhost":"/","destination":"q%d","destination_type":"queue","routing_key":"k","arguments":{}}`, i))
	}
	d, err := Parse(gzipped(t, `{"queues":[`+strings.Join(queues, ",")+`],"bindings":[`+strings.Join(bindings, ",")+`]}`))
	if err != nil || d.Len() != 200_000 {
		t.Errorf("%d objects, %v", d.Len(), err)
	}
}
