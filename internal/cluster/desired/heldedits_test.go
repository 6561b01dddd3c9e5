package desired

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

func TestEditsThatAnotherBuildHeldWaitForApproval(t *testing.T) {
	// Under some problems the previous release wrote the pod template, and held only the pods.
	for reason, templateWritten := range map[string]bool{
		v1alpha1.ReasonGrowthRefused: true, v1alpha1.ReasonVolumeInTheWay: true,
		v1alpha1.ReasonUpgradeRefused: false, v1alpha1.ReasonUpgradeWaits: false, v1alpha1.ReasonApplyFailed: false,
	} {
		t.Run(reason, func(t *testing.T) {
			c := read(t, "minimal")
			c.Spec.Version = "4.2"
			render := func(build string) []object.Object {
				in := input(t, c)
				in.Build = build
				return Build(in)
			}
			live := set(t, render("previous"))
			expectHeld := func(when string, want bool) Update {
				t.Helper()
				got := PlanUpdate(c, render("next"), live, templateWritten, time.Time{})
				if got.HeldEdits != want || (got.Pending != "") != want {
					t.Fatalf("%s: pending %q, held %t", when, got.Pending, got.HeldEdits)
				}
				return got
			}

			c.Generation++
			c.Spec.Resources.Limits.Memory = resource.MustParse("9Gi")
			if templateWritten {
				live = set(t, render("previous"))
			}
			expectHeld("without a problem", false)

			c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReconciled, Reason: reason, ObservedGeneration: c.Generation}}
			update := expectHeld("after the operator upgrade", true)
			live = update.Remember[0].After.(*appsv1.StatefulSet)

			c.Spec.Version = "4.3"
			expectHeld("once the new version is not blocked", false)
			c.Spec.Version = "4.2"

			c.Status.Conditions = nil
			c.Generation++
			c.Spec.Limits = &v1alpha1.LimitsSpec{}
			expectHeld("without the status, and after an edit of no pod", true)

			c.Annotations = map[string]string{v1alpha1.AnnotationApproveUpdate: update.Pending}
			expectHeld("after the approval", false)

			c.Annotations = nil
			c.Spec.Resources.Limits.Memory = resource.MustParse("10Gi")
			expectHeld("after an edit of the pods", false)
		})
	}
}
