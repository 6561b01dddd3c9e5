package broker

import (
	"slices"
	"testing"
)

func TestWhichBindingsExceedTheLimitOnWildcards(t *testing.T) {
	exchanges := []Exchange{{Name: "events", Type: "topic"}, {Name: "jobs", Type: "direct"}}
	for _, c := range []struct {
		source, key string
		want        bool
	}{
		{"events", "#.a.#.b.#", true},
		{"events", "#.#.#", true},
		{"amq.topic", "#.#.#", true},
		{"events", "#.a.*.*.#", false},
		{"events", "###", false},
		{"events", "a#.b#.#c.#", false},
		{"jobs", "#.#.#", false},
		{"amq.direct", "#.#.#", false},
		{"", "#.#.#", false},
	} {
		if got := (Binding{Source: c.source, RoutingKey: c.key}).ExceedsWildcards(exchanges); got != c.want {
			t.Errorf("%q on %q: got %t", c.key, c.source, got)
		}
	}
}

func TestVersionsThatLimitWildcards(t *testing.T) {
	newest := capabilities(t, NewestLine).Version
	for version, want := range map[string]bool{"3.10.8": false, "4.2": false, "4.3.4": false, "4.3.5": true, "4.3.6": true, "4.3": true} {
		can := capabilities(t, version)
		if got := can.RejectsBinding(Binding{Source: "amq.topic", RoutingKey: "#.#.#"}, nil); got != want {
			t.Errorf("%s: got %t, want %t", version, got, want)
		}
		if ahead := slices.ContainsFunc(ChangesBetween(can.Version, newest), Change.OfBindings); ahead == want {
			t.Errorf("%s: an upgrade brings the limit: %t", version, ahead)
		}
	}
}
