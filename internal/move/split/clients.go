package split

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Straddler is a connection that consumes from several classes.
type Straddler struct {
	Connection, User string
	Classes          []string
	Queues           []Object
}

func (s Straddler) String() string {
	return fmt.Sprintf("connection %s of user %s consumes from classes %s", s.Connection, s.User, strings.Join(s.Classes, " and "))
}

// SharedConnections returns the connections that consume from a class with a Service and from another class. Such a connection would
// follow one of them and leave the other.
func (r RelayRules) SharedConnections(consumers map[Object][]broker.Consumer, classes map[Object]string) (out []Straddler) {
	all := map[string]Straddler{}
	for queue, list := range consumers {
		for _, c := range list {
			if classes[queue] == "" || c.Relay || c.Connection == "" {
				continue
			}
			known := all[c.Connection]
			all[c.Connection] = Straddler{c.Connection, c.User, append(known.Classes, classes[queue]), append(known.Queues, queue)}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		s := all[name]
		s.Classes = slices.Compact(slices.Sorted(slices.Values(s.Classes)))
		slices.SortFunc(s.Queues, func(a, b Object) int { return cmp.Or(cmp.Compare(a.VHost, b.VHost), cmp.Compare(a.Name, b.Name)) })
		if len(s.Classes) > 1 && slices.ContainsFunc(r.Classes, func(c RelayClass) bool { return c.Service && slices.Contains(s.Classes, c.Name) }) {
			out = append(out, s)
		}
	}
	return out
}
