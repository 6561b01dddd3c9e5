package plugin

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/internal/plugin/page"
)

const hostileName = "a\x1b]0;title\a\u009b2J\x7f"

func TestLogLinesAreEscaped(t *testing.T) {
	if got, want := lineOf("n", hostileName).String(), `n  a\x1b]0;title\a\u009b2J\x7f`; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestStructuredStatusIsEscapedAndKeepsItsValues(t *testing.T) {
	for _, format := range []string{"json", "yaml"} {
		var out bytes.Buffer
		if err := write(&out, page.Page{Notes: []string{hostileName}}, format, time.Now()); err != nil {
			t.Fatal(err)
		}
		var back page.Page
		if err := yaml.Unmarshal(out.Bytes(), &back); err != nil || back.Notes[0] != hostileName {
			t.Errorf("%s: %q, %v", format, back.Notes, err)
		}
		if strings.ContainsAny(out.String(), "\x1b\a\u009b\x7f") {
			t.Errorf("%s: %q", format, &out)
		}
	}
}
