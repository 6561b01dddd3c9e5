package policy

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/broker"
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
				Arguments: map[string]any{pick(alternateExchange, "other"): pick("x", "y", "z")}})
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
			wantSure, wantMaybe := routes(v, "x", k)
			if reached += len(sure); !slices.Equal(sure, wantSure) || !slices.Equal(maybe, wantMaybe) {
				t.Fatalf("got %v and %v, want %v and %v in %+v", sure, maybe, wantSure, wantMaybe, v)
			}
		}
	}
	if reached == 0 {
		t.Error("no message reached a queue")
	}
}
