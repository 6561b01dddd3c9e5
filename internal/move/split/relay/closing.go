package relay

import "github.com/warren-mq/warren/internal/move/split/relay/cutover"

type (
	// Closing is how far the Close of a decision was executed.
	Closing = cutover.Closing
	// Pace decides how many of those connections are closed at a time.
	Pace = cutover.Pace
)

// After returns the memory of a decision whose Close was executed so far. The next decision closes the rest, if that is still safe.
func (m Memory) After(closing Closing) Memory {
	m.cutover = m.cutover.After(closing)
	return m
}
