package topology

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// The index gives the same routes as a scan of all bindings, on generated topologies.
func TestIndexedRoutes(t *testing.T) {
	chance := rand.New(rand.NewPCG(22, 3))
	pick := func(among ...string) string { return among[chance.IntN(len(among))] }
	key := func() string {
		words := make([]string, chance.IntN(4))
		for i := range words {
			words[i] = pick("a", "b", "*", "#")
		}
		return strings.Join(words, ".")
	}
	reached := 0
	for range 200 {
		var v Vhost
		for _, name := range []string{"x", "y", "z"} {
			v.Exchanges = append(v.Exchanges, broker.Exchange{Name: name, Type: pick("topic", "topic", "direct", "fanout", "headers"),
				Arguments: map[string]any{pick(AlternateExchange, "other"): pick("x", "y", "z")}})
		}
		for i := range 12 {
			b := broker.Binding{Source: pick("x", "y", "z"), Destination: fmt.Sprint("q", i%8), RoutingKey: key(),
				Arguments: map[string]any{pick("x-match", "kind"): "all"}}
			if b.ToExchange = chance.IntN(6) == 0; b.ToExchange {
				b.Destination = pick("x", "y", "z")
			}
			v.Bindings = append(v.Bindings, b)
		}
		router := NewRouter(v)
		for _, k := range []*string{nil, new(key()), new(key()), new(key())} {
			sure, maybe := router.Routes("x", k)
			wantSure, wantMaybe := scanned(v, "x", k)
			if reached += len(sure); !slices.Equal(sure, wantSure) || !slices.Equal(maybe, wantMaybe) {
				t.Fatalf("got %v and %v, want %v and %v in %+v", sure, maybe, wantSure, wantMaybe, v)
			}
		}
	}
	if reached == 0 {
		t.Error("no message reached a queue")
	}
}

func TestTopicMatches(t *testing.T) {
	for _, c := range []struct {
		pattern, key string
		want         bool
	}{
		{"#", "", true}, {"#", "a.b", true}, {"a.#", "a", true}, {"a.#", "a.b.c", true}, {"a.*", "a.b", true}, {"a.*", "a", false}, {"a.*", "a.b.c", false},
		{"*.b", "a.b", true}, {"#.c", "a.b.c", true}, {"a.b", "a.b", true}, {"a.b", "a.c", false}, {"#.b.#", "a.b.c", true}, {"#.b.#", "a.c", false},
		{strings.Repeat("#.a.", 60) + "b", strings.Repeat("a.", 120) + "c", false},
	} {
		if got := topicMatches(c.pattern, c.key); got != c.want {
			t.Errorf("%q takes %q: %v", c.pattern, c.key, got)
		}
	}
}

// scanned follows every binding of a vhost without an index.
func scanned(v Vhost, exchange string, key *string) (sure, maybe []string) {
	queues, seen := map[string]bool{}, map[string]bool{}
	var from func(name string, certain bool)
	from = func(name string, certain bool) {
		if was, again := seen[name]; again && (was || !certain) {
			return
		}
		seen[name] = certain
		e, taken, possible := FindExchange(v.Exchanges, name), false, false
		for _, b := range v.Bindings {
			if b.Source != name || Never(e.Type, b, key) {
				continue
			}
			is := Surely(e.Type, b, key)
			if taken, possible = taken || is, true; b.ToExchange {
				from(b.Destination, is && certain)
			} else {
				queues[b.Destination] = queues[b.Destination] || (is && certain)
			}
		}
		if rest, given := AlternateOf(*e, v); given && !taken {
			from(rest, certain && !possible)
		}
	}
	from(exchange, true)
	for _, name := range slices.Sorted(maps.Keys(queues)) {
		if queues[name] {
			sure = append(sure, name)
		} else {
			maybe = append(maybe, name)
		}
	}
	return sure, maybe
}
