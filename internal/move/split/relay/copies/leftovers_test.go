package copies_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/test/relaytest"
)

// setDeadLetterQueue does what an edit of defaults.deadLetter does. An empty name removes the setting.
func setDeadLetterQueue(w *relaytest.World, key, queue string) {
	w.Cluster(key).DefaultDeadLetters = nil
	if queue != "" {
		defaults := policy.DefaultDeadLettersByVHost(&v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{
			Defaults: &v1alpha1.ClusterDefaults{DeadLetter: &v1alpha1.DefaultDeadLetter{Queue: queue}}}})
		w.Cluster(key).DefaultDeadLetters = defaults
		if topology.FindExchange(w.On(key).Exchanges, "dlx") == nil {
			w.DeclareExchange(key, defaults["/"].Rest)
			w.DeclareExchange(key, defaults["/"].Exchange)
		}
		w.Bind(key, "dlx.unrouted", w.Declare(key, queue).Name, "")
	}
	w.Settle()
}

func TestALeftoverCatchAllBindingIsNamed(t *testing.T) {
	for name, c := range map[string]struct {
		before, after, onB string
		warnings           int
	}{
		"removed":                 {before: "a.dead", onB: "b.dead", warnings: 1},
		"renamed":                 {before: "a.dead", after: "a.next", warnings: 1},
		"renamed without a class": {before: "dead", after: "next", warnings: 1},
		"the only one is removed": {before: "a.dead"},
	} {
		w := relaytest.New(t, false)
		expect := func(text string, want int) {
			t.Helper()
			got := slices.DeleteFunc(slices.Clone(w.Last.Warnings), func(warning string) bool { return !strings.Contains(warning, text) })
			if len(got) != want {
				t.Errorf("%s: want %d of %q in %q", name, want, text, w.Last.Warnings)
			}
		}

		w.MoveAll()
		setDeadLetterQueue(w, "a", c.before)
		setDeadLetterQueue(w, "b", c.onB)
		expect("second copy", 0)

		setDeadLetterQueue(w, "a", c.after)
		expect("second copy", c.warnings)
		expect(c.before+" gets a second copy", c.warnings)

		w.Unbind(w.On("a"), broker.Binding{VHost: "/", Source: "dlx.unrouted", Destination: c.before})
		w.Settle()
		expect("second copy", 0)
	}
}
