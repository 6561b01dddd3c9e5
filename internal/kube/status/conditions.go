// Package status sets conditions, and has the type of what blocks a reconcile. It knows no Kind.
// It is pure; the time is an argument.
package status

import (
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Verdict is the value of one condition.
type Verdict struct {
	Status          metav1.ConditionStatus
	Reason, Message string
}

// Yes is the value True.
func Yes(reason, message string) Verdict {
	return Verdict{Status: metav1.ConditionTrue, Reason: reason, Message: message}
}

// No is the value False.
func No(reason, message string) Verdict {
	return Verdict{Status: metav1.ConditionFalse, Reason: reason, Message: message}
}

// Unknown is the value Unknown.
func Unknown(reason, message string) Verdict {
	return Verdict{Status: metav1.ConditionUnknown, Reason: reason, Message: message}
}

// Problem is why a pass could not do what the spec says, and what to do about it.
type Problem struct {
	// Reason for a condition, in CamelCase.
	Reason string
	// Message for a person.
	Message string
}

// Error implements error, so that a Problem can be returned as one.
func (p *Problem) Error() string { return p.Message }

// Setter writes conditions of one generation at one time.
type Setter struct {
	Conditions *[]metav1.Condition
	Generation int64
	Now        time.Time

	// exception is the reason that Treating gave another outlook.
	exception        string
	exceptionOutlook Outlook
}

// MessageMost is how long a message may be, in bytes. The API server refuses the whole status for one above 32 KiB, and
// messages quote what users and brokers wrote.
const MessageMost = 4096

// Short is text of at most MessageMost bytes.
func Short(text string) string { return Cut(text, MessageMost) }

// Cut is text of at most most bytes.
func Cut(text string, most int) string {
	if len(text) <= most {
		return text
	}
	const more = "…"
	return strings.ToValidUTF8(text[:most-len(more)], "") + more
}

// Set writes one condition. Ready brings Reconciling and Stalled with it, so set it once in a reconcile.
func (s Setter) Set(condition string, v Verdict) {
	meta.SetStatusCondition(s.Conditions, metav1.Condition{
		Type: condition, Status: v.Status, Reason: v.Reason, Message: Short(v.Message),
		ObservedGeneration: s.Generation,
		LastTransitionTime: metav1.NewTime(s.Now),
	})
	if condition == v1alpha1.ConditionReady {
		s.follow(v)
	}
}

// Drop removes one condition.
func (s Setter) Drop(condition string) { meta.RemoveStatusCondition(s.Conditions, condition) }

// Summarize sets Ready from the named conditions: the first that is False speaks, else the first that is Unknown.
func (s Setter) Summarize(ready Verdict, types ...string) {
	for _, wanted := range []metav1.ConditionStatus{metav1.ConditionFalse, metav1.ConditionUnknown} {
		for _, t := range types {
			c := meta.FindStatusCondition(*s.Conditions, t)
			if c != nil && c.Status == wanted {
				s.Set(v1alpha1.ConditionReady, Verdict{Status: wanted, Reason: c.Reason, Message: c.Message})
				return
			}
		}
	}
	s.Set(v1alpha1.ConditionReady, ready)
}

// IsTrue tells whether a condition is True for the generation that is current.
func IsTrue(conditions []metav1.Condition, condition string, generation int64) bool {
	c := meta.FindStatusCondition(conditions, condition)
	return c != nil && c.Status == metav1.ConditionTrue && c.ObservedGeneration == generation
}

// ExampleMost is how long an example may be, in bytes: a queue's name has up to 255, and a broker's sentence comes with some.
const ExampleMost = 512
