package status

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Failed is the Ready condition of an object whose reconcile has failed.
func Failed(failure error) Verdict {
	return No(v1alpha1.ReasonApplyFailed,
		"a reconcile failed and is retried, so the rest of the status may be outdated: "+Cut(failure.Error(), ExampleMost))
}

// StaysUnready reports whether a failure keeps an object from becoming Ready. An object that is Ready stays so, because the failure may
// be transient: reconciler.ReportingFailures withdraws the condition if it is not.
func StaysUnready(failure error, before []metav1.Condition, generation int64) bool {
	return failure != nil && !IsTrue(before, v1alpha1.ConditionReady, generation)
}
