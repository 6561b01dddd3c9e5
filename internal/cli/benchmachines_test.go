package cli

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The machine of a broker is this one only where that is sure.
func TestMachineOfABroker(t *testing.T) {
	for name, c := range map[string]struct {
		nodes []string
		flags benchFlags
		here  bool
	}{
		"by its name":            {[]string{"rabbit@db1"}, benchFlags{}, true},
		"by its long name":       {[]string{"rabbit@db1.example.com"}, benchFlags{}, true},
		"by a process":           {[]string{"rabbit@0123456789ab"}, benchFlags{pids: []string{"rabbit@0123456789ab=4711"}}, true},
		"behind a port":          {[]string{"rabbit@runtime-0.runtime-nodes.messaging"}, benchFlags{}, false},
		"every machine's name":   {[]string{"rabbit@localhost"}, benchFlags{}, false},
		"one of several":         {[]string{"rabbit@db1", "rabbit@db2"}, benchFlags{}, false},
		"several, all of a kind": {[]string{"a@x", "b@db1"}, benchFlags{cgroups: []string{"a@x=/sys/fs/cgroup/a"}}, true},
		"nobody said":            {nil, benchFlags{}, false},
	} {
		var nodes []broker.Node
		for _, node := range c.nodes {
			nodes = append(nodes, broker.Node{Name: node})
		}
		if got := c.flags.haveAll(nodes, "db1.example.com"); got != c.here {
			t.Errorf("%s: %v", name, got)
		}
	}
}
