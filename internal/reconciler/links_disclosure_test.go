package reconciler

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The ends have no client, so any write would panic.
func TestNothingOfALinkIsWrittenIfEventsWouldDiscloseItsPassword(t *testing.T) {
	ends := LinkEnds{Discloses: "a user reads the events"}

	for kind, err := range map[string]error{
		"pull":       ends.Create(t.Context(), link.Link{Direction: link.Pull}),
		"push":       ends.Create(t.Context(), link.Link{Direction: link.Push}),
		"federation": ends.Federate(t.Context(), broker.Upstream{}, "helper"),
	} {
		if err == nil || err.Error() != ends.Discloses {
			t.Errorf("%s: got %v", kind, err)
		}
	}
}
