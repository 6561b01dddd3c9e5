package adoption

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// until approves the adoption, and advances it through the first step with a reason.
func (f *Facts) until(t *testing.T, why string) {
	t.Helper()
	f.approve()
	for range 50 {
		if f.advance(t) == why {
			return
		}
	}
	t.Fatalf("no step %q", why)
}

func TestArgoCDDoesNotPruneWhatIsReleased(t *testing.T) {
	const tracking = "argocd.argoproj.io/instance"
	f := running(stored(t))
	for _, o := range f.objects() {
		o.SetLabels(map[string]string{tracking: "shop", "team": "orders"})
	}
	f.until(t, "apply")
	for _, o := range f.objects() {
		if labels := o.GetLabels(); (labels[tracking] != "") != (o == f.Source) || labels["team"] == "" {
			t.Errorf("%s: %v", o.GetName(), labels)
		}
	}
}

func TestTheFinalizerAloneTakesNothingOver(t *testing.T) {
	f := running(stored(t))
	f.Cluster.Finalizers = []string{v1alpha1.FinalizerAdoption}
	f.Source, f.Set, f.Pods, f.Claims = nil, nil, nil, nil
	f.Services[0].OwnerReferences = nil // an unrelated Service with the cluster's name
	if d := f.next(); d.Phase != Blocked || d.Step.Writes() {
		t.Errorf("%s, %q", d.Phase, d.Step.Why)
	}
}

func TestABlockedAdoptionStillProtectsTheCookie(t *testing.T) {
	f := running(stored(t))
	f.until(t, "apply")
	f.Cluster.Spec.Replicas, f.Source.Labels = new(int32(5)), nil
	f.own(f.Cookie)
	for i := 0; f.next().Phase != Blocked && i < 50; i++ {
		f.advance(t)
	}
	if f.next().Phase != Blocked || !f.paused() || metav1.GetControllerOf(f.Cookie) != nil {
		t.Errorf("%s, paused: %t, owners of the cookie: %v", f.next().Phase, f.paused(), f.Cookie.OwnerReferences)
	}
}

func TestAPausedAdoptionDoesNotComplete(t *testing.T) {
	f := running(stored(t))
	for f.until(t, "apply"); f.previousPods() > 0; {
		f.advance(t)
	}
	for _, paused := range []bool{true, false} {
		f.Cluster.Spec.Paused = paused
		if d := f.next(); d.Phase != Restarting || d.Step.RemoveFinalizer == paused {
			t.Errorf("paused %t: %s, %q", paused, d.Phase, d.Step.Why)
		}
	}
}

func TestAbandoningWithoutTheRecordEndsThePause(t *testing.T) {
	f := running(stored(t))
	f.until(t, "apply")
	f.Source.Annotations = nil // a GitOps tool has replaced the RabbitmqCluster
	for i := 0; desired.Adopting(f.Cluster) && i < 50; i++ {
		f.write(t, Abandon(*f))
	}
	if desired.Adopting(f.Cluster) || f.paused() {
		t.Errorf("finalizers %v, paused: %t", f.Cluster.Finalizers, f.paused())
	}
}
