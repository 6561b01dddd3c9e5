package split

import (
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
			if class, known := classes[queue], all[c.Connection].Classes; class != "" && !c.Relay && c.Connection != "" &&
				!slices.Contains(known, class) {
				all[c.Connection] = Straddler{c.Connection, c.User, append(known, class)}
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		s := all[name]
		slices.Sort(s.Classes)
		if len(s.Classes) > 1 && slices.ContainsFunc(r.Classes, func(c RelayClass) bool { return c.Service && slices.Contains(s.Classes, c.Name) }) {
			out = append(out, s)
		}
	}
	return out
}
