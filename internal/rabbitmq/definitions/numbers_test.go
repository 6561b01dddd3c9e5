package definitions

import (
	"strings"
	"testing"
)

func TestANumberAsTextIsNamed(t *testing.T) {
	for export, want := range map[string]string{
		`{"queues": [{"name": "q", "arguments": {"x-expires": "60000"}}]}`:                  `argument x-expires of queue "q"`,
		`{"queues": [{"name": "q", "arguments": {"x-max-length": 1.5}}]}`:                   `argument x-max-length of queue "q"`,
		`{"policies": [{"name": "p", "pattern": "", "definition": {"message-ttl": "10"}}]}`: `key message-ttl of policy "p"`,
	} {
		if _, err := ParseFile([]byte(export), ""); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", export, err, want)
		}
	}

	if _, err := ParseFile([]byte(`{"queues": [{"name": "q", "arguments": {"x-expires": 6e4, "x-own": "1"}}]}`), ""); err != nil {
		t.Error(err)
	}
}
