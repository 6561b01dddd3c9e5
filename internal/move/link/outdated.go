package link

import (
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// Generation marks the URIs of the links that this release creates. A change replaces every link, and so every password.
	// Links without a mark are of release 0.1.0, whose passwords applications could read in the broker's events.
	Generation = "2"
	// mostReplaced is how many links are replaced at once, however many there are.
	mostReplaced = 250
)

// Outdated returns why a declared shovel or upstream has to be replaced although it may work; "" if it does not. provenTLS is Trust.Proven.
func Outdated(declared broker.Remote, provenTLS bool) string {
	switch {
	case !declared.Connects:
		return ""
	case declared.Generation != Generation:
		return "its password may have leaked"
	case provenTLS && !declared.TLS:
		return "it connects without TLS"
	}
	return ""
}

// Replaceable returns how many outdated links may be replaced now, out of a total of which some are Replacing. If new links do not
// work, that costs a quarter of the links at most, and the others keep running.
func Replaceable(total, replacing int) int {
	atOnce := min(max(1, total/4), mostReplaced)
	return max(0, atOnce-replacing)
}

// Replaced notes that Warren replaces the link now, because it is outdated. One that was down already proves nothing about new links.
func (h *Health) Replaced(now time.Time) {
	h.Created(now)
	h.replacing = h.runs
}

// Replacing reports whether the link ran before it was replaced, and has not been seen running since.
func (h Health) Replacing() bool { return h.replacing }
