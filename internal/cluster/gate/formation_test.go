package gate

import (
	"fmt"
	"strings"
	"testing"
)

// TestStrays: who is in the wrong cluster follows from what the clusters hold, then from their size.
func TestStrays(t *testing.T) {
	stands := func(node string, queues int, members ...string) Standing {
		return Standing{Node: node, Members: append(members, node), Queues: queues}
	}
	for _, c := range []struct {
		name string
		all  []Standing
		want string
	}{
		{"nobody was asked", nil, "[]"},
		{"one cluster", []Standing{stands("a", 3, "b", "c"), stands("b", 3, "a", "c"), stands("c", 3, "a", "b")}, "[]"},
		{"a node that is only not seen yet", []Standing{stands("a", 0, "b"), stands("b", 0, "a")}, "[]"},
		{"the first with a lost disk, which the others still list", []Standing{stands("a", 0), stands("b", 3, "a", "c"), stands("c", 3, "a", "b")}, "[a->b]"},
		{"the same, and it alone has a queue", []Standing{stands("a", 1), stands("b", 0, "a", "c"), stands("c", 0, "a", "b")}, "[a->b]"},
		{"one that was forgotten, and does not know it", []Standing{stands("a", 3, "b", "c"), stands("b", 3, "c"), stands("c", 3, "b")}, "[a->b]"},
		{"a slow start", []Standing{stands("a", 0), stands("b", 0, "c"), stands("c", 0, "b")}, "[a->b]"},
		{"each alone", []Standing{stands("a", 0), stands("b", 0), stands("c", 0)}, "[b->a c->a]"},
		{"the smaller one has the queues", []Standing{stands("a", 2), stands("b", 0, "c"), stands("c", 0, "b")}, "[b->a c->a]"},
		{"both have queues", []Standing{stands("a", 2), stands("b", 1, "c"), stands("c", 1, "b")}, "[a->b]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := []string{}
			for _, s := range Strays(c.all) {
				got = append(got, s.Node+"->"+s.Through)
				if strings.Contains(s.Says(), "will be reset") != (s.Queues == 0) {
					t.Error(s.Says())
				}
			}
			if United(c.all) != (len(got) == 0) {
				t.Errorf("united: %v", United(c.all))
			}
			if fmt.Sprint(got) != c.want {
				t.Errorf("%v, want %s", got, c.want)
			}
		})
	}
}
