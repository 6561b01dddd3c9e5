package definitions

import (
	"strings"
	"testing"
)

func TestAnImportPassesOnUnknownFields(t *testing.T) {
	want, err := ParseForImport([]byte(`{
		"vhosts": [{"name": "a", "tracing": true, "metadata": {"protected_from_deletion": true, "novel": 1, "default_queue_type": "quorum"}}, {"name": "b"}],
		"queues": [{"vhost": "a", "name": "q", "later": {"x": 9007199254740993}}, {"vhost": "b", "name": "q"}]}`))
	if err != nil {
		t.Fatal(err)
	}
	want.VHosts[0].DefaultQueueType = "" // as spec.defaults does

	var sent string
	for _, batch := range Compare(want, Document{VHosts: []VHost{{Name: "a"}}}).Put.Batches(1) {
		text, err := batch.JSON()
		if err != nil {
			t.Fatal(err)
		}
		sent += string(text)
	}

	for field, times := range map[string]int{
		`"tracing":true`: 1, `"protected_from_deletion":true`: 1, `"novel":1`: 1, `"later":{"x":9007199254740993}`: 1, "quorum": 0,
	} {
		if strings.Count(sent, field) != times {
			t.Errorf("%s is not %d times in %s", field, times, sent)
		}
	}
}
