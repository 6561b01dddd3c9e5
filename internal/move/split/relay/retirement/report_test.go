package retirement

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/base/shell/shelltest"
)

func TestTheCommandThatClosesAVHostPassesAnyName(t *testing.T) {
	_, command, _ := strings.Cut(stillOpen("source", []string{shelltest.Hostile}), "close the vhost with ")
	want := []string{"set_vhost_limits", "-p", shelltest.Hostile, `{"max-connections": 0}`}
	if got := shelltest.Arguments(t, command); !slices.Equal(got, want) {
		t.Errorf("%s passes %q, want %q", command, got, want)
	}
}
