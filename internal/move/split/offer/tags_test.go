package offer

import (
	"strings"
	"testing"
)

func TestCopiedTags(t *testing.T) {
	for _, c := range []struct{ tags, standIns, want string }{
		{"administrator", "management monitoring policymaker", "management monitoring policymaker"},
		{"administrator monitoring", "management", "management"},
		{"monitoring", "management monitoring", "monitoring"},
		{"monitoring team", "management policymaker", "management team"},
		{"", "management", ""},
	} {
		if got := strings.Join(CopiedTags(strings.Fields(c.tags), strings.Fields(c.standIns)), " "); got != c.want {
			t.Errorf("with the stand-ins %q, %q becomes %q, want %q", c.standIns, c.tags, got, c.want)
		}
	}
}
