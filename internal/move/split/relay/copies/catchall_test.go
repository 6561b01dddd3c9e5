package copies_test

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/test/relaytest"
)

func TestEachClusterHasOneCatchAllBinding(t *testing.T) {
	for _, boundEverywhere := range []bool{false, true} {
		w := relaytest.New(t, false)
		w.MoveAll()
		for _, key := range []string{"a", "b"} {
			defaults := policy.DefaultDeadLettersByVHost(&v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{
				WorkloadClass: key, Defaults: &v1alpha1.ClusterDefaults{DeadLetter: &v1alpha1.DefaultDeadLetter{}}}})
			if key == "a" {
				w.DeclareExchange(key, defaults["/"].Rest)
				w.Settle()
			}
			w.Bind(key, "dlx.unrouted", w.Declare(key, key+".dead-letters").Name, "")
			if boundEverywhere {
				w.Settle() // as an earlier release did, which did not know the defaults
			}
			w.Cluster(key).DefaultDeadLetters = defaults
		}
		for range 3 {
			w.Settle()
		}

		// A binding that is left out on purpose must not keep clients out after a loss.
		w.Cluster("a").Managed = true
		w.On("a").Bindings = nil
		w.DropExchange("a", relay.Marker(w.Split, "a"))
		w.Settle()
		if w.Record.Holds != nil {
			t.Errorf("the hold has not ended: %+v", w.Record.Holds)
		}

		for key, want := range map[string]string{relay.Source: "a.dead-letters", "a": "a.dead-letters", "b": "b.dead-letters"} {
			var got []string
			for _, b := range w.On(key).Bindings {
				if b.Source == "dlx.unrouted" {
					got = append(got, b.Destination)
				}
			}
			if !slices.Equal(got, []string{want}) {
				t.Errorf("bound everywhere before: %t; the dead letters of %q reach %q", boundEverywhere, key, got)
			}
		}
	}
}
