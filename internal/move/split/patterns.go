package split

import "github.com/warren-mq/warren/internal/rabbitmq/topology"

// Patterns on the names of queues.
type Patterns []topology.Matcher

// Match answers whether one of the patterns matches a name. One that surely does settles it.
func (p Patterns) Match(name string) (matches, known bool) {
	known = true
	for _, one := range p {
		is, sure := one.Match(name)
		if is && sure {
			return true, true
		}
		known = known && sure
	}
	return false, known
}
