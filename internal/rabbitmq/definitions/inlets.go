package definitions

import (
	"regexp"
	"strings"
)

// An inlet grant is an alternative that a split appends to a user's write permission. It matches the exchanges through which relays
// deliver to the user's queues. Other writers of that permission recognise it by its form, and do not count it as drift.
var inletGrant = regexp.MustCompile(`\|\^warren-[0-9a-f]{12}-\((?:\.\*|[0-9a-f|]+)\)-relay-\.\*-in\$`)

// EveryInlet stands for the digests of all queues in an InletGrant.
const EveryInlet = ".*"

// InletGrant returns the grant for the queues with these digests; "" for none. owner begins the names of the split's objects.
func InletGrant(owner string, digests ...string) string {
	if len(digests) == 0 {
		return ""
	}
	return "|^" + owner + "(" + strings.Join(digests, "|") + ")-relay-.*-in$"
}

// InletGrants returns the grants in a write permission, one for each split.
func InletGrants(write string) []string { return inletGrant.FindAllString(write, -1) }

// WithoutInletGrants returns a write permission as its administrator has set it.
func WithoutInletGrants(write string) string { return inletGrant.ReplaceAllString(write, "") }
