package workloadcluster

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestDefinitionsInForce(t *testing.T) {
	found := func(n int) (out []definitions.Finding) {
		for range n {
			out = append(out, definitions.Finding{Object: definitions.Object{Kind: definitions.KindQueue, VHost: "/", Name: "q"}, What: "is missing"})
		}
		return out
	}
	for _, c := range []struct {
		name           string
		in             *Definitions
		Reason, says   string
		counts         bool
		refused, rests bool
	}{
		{"nobody to ask", nil, v1alpha1.ReasonUnknown, "did not respond", true, false, false},
		{"no source", &Definitions{Problem: &status.Problem{Reason: v1alpha1.ReasonSourceMissing, Message: "gone"}}, v1alpha1.ReasonSourceMissing, "gone", true, false, false},
		{"all there", &Definitions{Source: "Secret a", Objects: 3}, v1alpha1.ReasonAsExpected, "the broker has the 3 objects of Secret a", true, false, false},
		{"adapted", &Definitions{Source: "Secret a", Objects: 3, Adapted: found(1)}, v1alpha1.ReasonAsExpected, `that can be imported. queue "q"`, true, false, false},
		{"in another form", &Definitions{Fixed: found(7)}, v1alpha1.ReasonDiffers, "and 2 more", false, false, false},
		{"waits", &Definitions{Missing: found(1), Waits: "later"}, v1alpha1.ReasonWaitingForNode, "later: queue", true, false, false},
		{"refused", &Definitions{Missing: found(30), Objects: 40, Refused: "x", Sent: true}, v1alpha1.ReasonNotInForce, "30 of 40 objects", true, true, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			now := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
			object := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{DefinitionsFrom: &v1alpha1.DefinitionsSource{}}}
			in := state{Object: object, Definitions: c.in}
			var conditions []metav1.Condition
			s := status.Setter{Conditions: &conditions, Now: now}
			if counts := setDefinitions(s, in); (len(counts) > 0) != c.counts {
				t.Errorf("counts for Ready: %v", counts)
			}
			if got := conditions[0]; got.Reason != c.Reason || !strings.Contains(got.Message, c.says) {
				t.Errorf("%s: %s", got.Reason, got.Message)
			}
			object.Status.Definitions = definitionsStatus(in, now)
			if is := object.Status.Definitions; is != nil && (is.RefusedAt != nil) != c.refused {
				t.Errorf("%+v", is)
			}
			if DefinitionsRest(object, "x", now.Add(time.Minute)) != c.rests || DefinitionsRest(object, "x", now.Add(time.Hour)) || DefinitionsRest(object, "y", now) {
				t.Error("it rests for the wrong thing, or the wrong time")
			}
			if c.in != nil && c.in.Refused != "" { // a look that sends nothing keeps the reasons and the time
				before := object.Status.Definitions
				quiet := *c.in
				quiet.Sent, quiet.Missing = false, found(1)
				after := definitionsStatus(state{Object: object, Definitions: &quiet}, now.Add(time.Minute))
				if len(after.NotInForce) != mostFindings || !after.RefusedAt.Equal(before.RefusedAt) {
					t.Errorf("%+v became %+v", before, after)
				}
			}
		})
	}
}
