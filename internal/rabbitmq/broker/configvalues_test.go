package broker

import (
	"strings"
	"testing"
)

func TestConfigText(t *testing.T) {
	for _, c := range []struct{ version, value, want, fault string }{
		{"3.10.8", "plain text", "plain text", ""},
		{"3.10.8", "it's 'so'", "it's 'so'", ""},
		{"3.10.8", "'so'", "'so'", ""},
		{"3.10.8", "a#b", "", "3.13.7"},
		{"3.13.6", "a#b", "", "3.13.7"},
		{"3.13.7", "a#b", "'a#b'", ""},
		{"4.3.6", "^amq#b$", "'^amq#b$'", ""},
		{"4.3.6", "'a#b'", "'a#b'", ""},
		{"4.3.6", "it's", "it's", ""},
		{"4.3.6", "it's #1", "", "quote"},
		{"4.3.6", "'x'y", "", "would not start"},
		{"4.3.6", "'a''b'", "", "would not start"},
		{"4.3.6", "'''a", "", "would not start"},
		{"4.3.6", "'", "'", ""},
		{"4.3.6", "a\nb = c", "", "more than one line"},
	} {
		got, fault := capabilitiesOf(t, c.version).ConfigText("k", c.value)
		if got != c.want || c.fault == "" && fault != "" || !strings.Contains(fault, c.fault) {
			t.Errorf("%s %q: %q, %q; want %q, %q", c.version, c.value, got, fault, c.want, c.fault)
		}
	}
}
