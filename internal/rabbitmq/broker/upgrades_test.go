package broker

import (
	"strings"
	"testing"
)

// Every pair of lines: what RabbitMQ documents is allowed, and nothing else.
func TestUpgradePaths(t *testing.T) {
	allowed := map[string]string{
		"3.10": "3.11", "3.11": "3.12", "3.12": "3.13", "3.13": "4.0 4.1 4.2", "4.0": "4.1 4.2", "4.1": "4.2", "4.2": "4.3",
	}
	for i, from := range lines {
		for j, to := range lines {
			fault := UpgradeFault(version(t, from), version(t, to))
			switch {
			case i == j || strings.Contains(allowed[from], to):
				if fault != "" {
					t.Errorf("%s to %s: %s", from, to, fault)
				}
			case j < i:
				if !strings.Contains(fault, "cannot be downgraded") {
					t.Errorf("%s to %s: %q", from, to, fault)
				}
			case !strings.Contains(fault, "must go through"):
				t.Errorf("%s to %s: %q", from, to, fault)
			}
		}
	}
	for _, c := range []struct{ from, to, says string }{
		{"3.10.8", "4.3.6", "must go through 3.11, 3.12, 3.13, 4.2: upgrade to 3.11 next"},
		{"3.11.17", "3.12.0", "requires 3.11.18 or later"},
		{"3.11.18", "3.12.0", ""},
		{"3.11", "3.12", ""},
		{"4.3.6", "4.3.5", ""},
	} {
		fault := UpgradeFault(version(t, c.from), version(t, c.to))
		if (fault == "") != (c.says == "") || !strings.Contains(fault, c.says) {
			t.Errorf("%s to %s: %q, want %q", c.from, c.to, fault, c.says)
		}
	}
}

func version(t *testing.T, text string) Version {
	t.Helper()
	v, err := ParseVersion(text)
	if err != nil {
		t.Fatal(err)
	}
	return v
}
