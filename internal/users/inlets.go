package users

import (
	"strings"

	"github.com/warren-mq/warren/internal/move/split/retries"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// keptInletGrants returns what splits have appended to the current write permission, if the specified one reaches the same queues.
// Otherwise the grants end together with the access that they derive from, and each split grants again what is still due.
func keptInletGrants(specified, current string) string {
	if specified == "" { // it matches nothing, but as an alternative it would match everything
		return ""
	}
	if covers(specified, definitions.WithoutInletGrants(current)) || retries.ReachesEveryQueue(specified) {
		return strings.Join(definitions.InletGrants(current), "")
	}
	return ""
}
