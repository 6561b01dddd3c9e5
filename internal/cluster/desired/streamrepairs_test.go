package desired

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestStreamRepairsRemoveNoMessage(t *testing.T) {
	const node, header = "rabbit@t-0.t-nodes.ns", "OSIL\x00\x00\x00\x01"
	zeros := strings.Repeat("\x00", 4088)

	for name, c := range map[string]struct {
		contents  string
		version   broker.Capabilities
		shortened bool
	}{
		"only zeros":                    {contents: zeros, shortened: true},
		"a version that repairs itself": {contents: zeros, version: broker.Capabilities{OpensUnwrittenSegments: true}},
		"no message":                    {},
		"data before the zeros":         {contents: "P" + zeros},
		"data after the zeros":          {contents: zeros + "P"},
	} {
		t.Run(name, func(t *testing.T) {
			volume := t.TempDir()
			segment := filepath.Join(volume, node, "stream", "orders", "00000000000000000000.segment")
			if err := os.MkdirAll(filepath.Dir(segment), 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.WriteFile(segment, []byte(header+c.contents), 0o600); err != nil {
				t.Fatal(err)
			}

			out, err := exec.CommandContext(t.Context(), "/bin/sh", "-ec", streamRepairs(c.version, volume, node)).CombinedOutput()
			if err != nil {
				t.Fatalf("%v: %s", err, out)
			}

			want := header + c.contents
			if c.shortened {
				want = header
			}
			if got, err := os.ReadFile(segment); string(got) != want {
				t.Errorf("the segment has %d bytes, want %d: %v", len(got), len(want), err)
			}
			if logged := strings.Contains(string(out), segment); logged != c.shortened {
				t.Errorf("the script printed %q", out)
			}
		})
	}
}
