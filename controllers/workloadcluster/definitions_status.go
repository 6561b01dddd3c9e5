package workloadcluster

import (
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Definitions is what a pass did about spec.definitionsFrom.
type Definitions struct {
	// Problem in the way; nil if none.
	Problem *status.Problem
	// Source in words.
	Source string
	// Objects that the broker is to have.
	Objects int
	// Adapted were changed or left out for this broker.
	Adapted []definitions.Finding
	// Missing are not in force, and Fixed exist in another form and stay so.
	Missing, Fixed []definitions.Finding
	// Waits says what a part of Missing waits for; "" for nothing.
	Waits string
	// Refused identifies what was sent and is not there: "" for nothing. Sent tells whether that was in this pass.
	Refused string
	Sent    bool
}

// RetryDefinitions is how long the broker is left alone with what it did not take.
const RetryDefinitions = 10 * time.Minute

// DefinitionsRest tells whether what a difference identifies was sent already and is not to be sent again yet.
func DefinitionsRest(c *v1alpha1.WorkloadCluster, fingerprint string, now time.Time) bool {
	before := c.Status.Definitions
	return before != nil && before.Refused == fingerprint && before.RefusedAt != nil && now.Sub(before.RefusedAt.Time).Abs() < RetryDefinitions
}

// mostFindings are how many of each kind the status lists.
const mostFindings = 20

func definitionsStatus(in state, now time.Time) *v1alpha1.DefinitionsStatus {
	d, before := in.Definitions, in.Object.Status.Definitions
	switch {
	case in.Object.Spec.DefinitionsFrom == nil:
		return nil
	case d == nil || d.Problem != nil:
		return before
	}
	out := &v1alpha1.DefinitionsStatus{
		Objects: int32(d.Objects), Refused: d.Refused,
		NotInForce: sentences(slices.Concat(d.Missing, d.Fixed)), Adapted: sentences(d.Adapted),
	}
	if before != nil && out.Refused == before.Refused {
		out.RefusedAt = before.RefusedAt
		if !d.Sent { // with the reasons that the broker gave then
			out.NotInForce = before.NotInForce
		}
	}
	if out.Refused == "" {
		out.RefusedAt = nil
	} else if d.Sent || out.RefusedAt == nil {
		at := metav1.NewTime(now.Truncate(time.Second))
		out.RefusedAt = &at
	}
	return out
}

const sentenceMost = 300

func sentences(findings []definitions.Finding) (out []string) {
	for _, finding := range findings[:min(len(findings), mostFindings)] {
		out = append(out, status.Cut(finding.String(), sentenceMost))
	}
	return out
}

// setDefinitions sets the condition and answers it if it counts for the summary: a queue that is there in another form stops nobody.
func setDefinitions(s status.Setter, in state) []string {
	if in.Object.Spec.DefinitionsFrom == nil {
		s.Drop(v1alpha1.ConditionDefinitionsInForce)
		return nil
	}
	is := definitionsInForce(in.Definitions)
	s.Set(v1alpha1.ConditionDefinitionsInForce, is)
	if is.Reason == v1alpha1.ReasonDiffers {
		return nil
	}
	return []string{v1alpha1.ConditionDefinitionsInForce}
}

func definitionsInForce(d *Definitions) status.Verdict {
	switch {
	case d == nil:
		return status.Unknown(v1alpha1.ReasonUnknown, "the broker was not queried or did not respond")
	case d.Problem != nil:
		return status.No(d.Problem.Reason, d.Problem.Message)
	case len(d.Missing) > 0 && d.Waits != "":
		return status.No(v1alpha1.ReasonWaitingForNode, fmt.Sprintf("%s: %s", d.Waits, some(d.Missing)))
	case len(d.Missing) > 0:
		return status.No(v1alpha1.ReasonNotInForce, fmt.Sprintf("%d of %d objects of %s are not in effect: %s", len(d.Missing), d.Objects, d.Source, some(d.Missing)))
	case len(d.Fixed) > 0:
		return status.No(v1alpha1.ReasonDiffers, fmt.Sprintf("%d existing objects differ from %s and are left unchanged: %s", len(d.Fixed), d.Source, some(d.Fixed)))
	case len(d.Adapted) > 0:
		return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("the broker has the %d objects of %s that can be imported. %s", d.Objects, d.Source, some(d.Adapted)))
	}
	return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("the broker has the %d objects of %s", d.Objects, d.Source))
}

// mostSaid is how many findings a message names.
const mostSaid = 5

func some(findings []definitions.Finding) string {
	out := sentences(findings[:min(len(findings), mostSaid)])
	if more := len(findings) - len(out); more > 0 {
		out = append(out, fmt.Sprintf("and %d more (status.definitions)", more))
	}
	return strings.Join(out, "; ")
}
