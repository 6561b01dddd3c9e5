package holds

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/base/shell/shelltest"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

func TestTheCommandThatLiftsAHoldPassesAnyVHost(t *testing.T) {
	held := site{Site: &snapshot.Site{Cluster: &snapshot.Cluster{Name: "a"}, Parent: &snapshot.VHost{Name: shelltest.Hostile}}}
	out := effects.New()
	held.reportHold(record.Hold{}, out)

	_, command, _ := strings.Cut(out.Broken, "lift that with ")
	command, _, _ = strings.Cut(command, ", and set the vhost's")
	if got, want := shelltest.Arguments(t, command), []string{"clear_vhost_limits", "-p", shelltest.Hostile}; !slices.Equal(got, want) {
		t.Errorf("%s passes %q, want %q", command, got, want)
	}
}
