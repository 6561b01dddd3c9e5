package desired

import (
	"slices"
	"testing"
)

// The lines that are read from a source are written to rabbitmq.conf as exactly these lines.
func FuzzConfigText(f *testing.F) {
	for _, seed := range []string{"a.b = 1\n# comment\n", "a\\.b='x # y'\r\n", "= 1\na =\n", "a = b = c", "a = # only a comment"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		lines, _ := configText("a.conf", text)
		if again, faults := configText("a.conf", render(lines)); len(faults) > 0 || !slices.Equal(again, lines) {
			t.Fatalf("%q are read again as %q: %q", lines, again, faults)
		}
	})
}
