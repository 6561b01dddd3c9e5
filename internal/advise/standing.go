package advise

import (
	"cmp"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// MaxStanding is the number of findings that a status lists.
const MaxStanding = 10

// Headlines are the findings of a report without their evidence, which differs in every sample. Each rule has one at most.
func (r Report) Headlines(now time.Time) (out []v1alpha1.ClusterFinding) {
	for _, f := range r.Findings {
		if headlineOf(out, f.Rule) == nil {
			out = append(out, v1alpha1.ClusterFinding{
				Rule: f.Rule, Severity: string(f.Severity), Title: f.Title, Since: metav1.NewTime(now.Truncate(time.Second)),
			})
		}
	}
	return out
}

// Standing is the list of findings that follows the one shown, ranked as in a report. A finding is added, changed or removed only when
// the last two evaluations agree, so that a value close to a threshold does not change the list every time. Refused and dropped
// messages are listed if either evaluation reports them.
func Standing(shown, previous, latest []v1alpha1.ClusterFinding) (out []v1alpha1.ClusterFinding) {
	for _, r := range rules {
		f, was, is := headlineOf(shown, r.name), headlineOf(previous, r.name), headlineOf(latest, r.name)
		switch {
		case was == nil && is == nil:
			f = nil
		case f == nil && (r.name == refusedRule || r.name == droppedRule):
			f = cmp.Or(is, was)
		case r.name == droppedRule && is != nil && Severity(is.Severity).rank() < Severity(f.Severity).rank():
			f.Severity, f.Title = is.Severity, is.Title
		case was == nil || is == nil:
		case f == nil:
			f = is
		case was.Severity == is.Severity:
			f.Severity, f.Title = is.Severity, is.Title
		}
		if f != nil {
			out = append(out, *f)
		}
	}
	slices.SortStableFunc(out, func(a, b v1alpha1.ClusterFinding) int {
		return cmp.Compare(Severity(a.Severity).rank(), Severity(b.Severity).rank())
	})
	return out[:min(len(out), MaxStanding)]
}

// headlineOf returns a copy of a rule's finding; nil if it has none.
func headlineOf(list []v1alpha1.ClusterFinding, rule string) *v1alpha1.ClusterFinding {
	if i := slices.IndexFunc(list, func(f v1alpha1.ClusterFinding) bool { return f.Rule == rule }); i >= 0 {
		return new(list[i])
	}
	return nil
}
