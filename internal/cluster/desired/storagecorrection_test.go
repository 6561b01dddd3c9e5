package desired

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func pendingClaim(class, size string) corev1.PersistentVolumeClaim {
	var claim corev1.PersistentVolumeClaim
	claim.Name = "data-runtime-0"
	claim.Spec.StorageClassName = &class
	claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(size)}
	claim.Status.Phase = corev1.ClaimPending
	return claim
}

func TestOnlyClaimsWithoutDataAreDiscarded(t *testing.T) {
	type claim = corev1.PersistentVolumeClaim
	for name, c := range map[string]struct {
		edit      func(*claim)
		discarded int
	}{
		"never bound":     {func(*claim) {}, 1},
		"being bound":     {func(c *claim) { c.Spec.VolumeName = "volume" }, 0},
		"bound":           {func(c *claim) { c.Status.Phase = corev1.ClaimBound }, 0},
		"lost":            {func(c *claim) { c.Status.Phase = corev1.ClaimLost }, 0},
		"from a snapshot": {func(c *claim) { c.Spec.DataSource = &corev1.TypedLocalObjectReference{} }, 0},
		"populated":       {func(c *claim) { c.Spec.DataSourceRef = &corev1.TypedObjectReference{} }, 0},
		"with a selector": {func(c *claim) { c.Spec.Selector = &metav1.LabelSelector{} }, 0},
	} {
		existing := pendingClaim("fsat", "10Gi")
		c.edit(&existing)

		growth := PlanGrowth(read(t, "minimal", sized("10Gi")), nil, []claim{existing}, false)
		if len(growth.Discard) != c.discarded {
			t.Errorf("%s: %d claims are discarded, want %d", name, len(growth.Discard), c.discarded)
		}
	}
}

func TestTheClassOfAnUnboundClaimIsNotAdvised(t *testing.T) {
	c := read(t, "minimal", sized("10Gi"))
	c.Spec.Storage.ClassName = "fast"
	claims := []corev1.PersistentVolumeClaim{pendingClaim("fsat", "10Gi")}
	if fault := PlanGrowth(c, nil, claims, false).Fault; fault != "" {
		t.Errorf("a blank claim: %s", fault)
	}

	claims[0].Spec.DataSource = &corev1.TypedLocalObjectReference{}
	if fault := PlanGrowth(c, nil, claims, true).Fault; !strings.Contains(fault, "recreate it with the right class") {
		t.Errorf("a claim from a snapshot: %q", fault)
	}
}

func TestAClaimTemplateThatAdmissionChangedStays(t *testing.T) {
	s := newServer(t, read(t, "minimal", sized("10Gi")))
	s.set().Spec.VolumeClaimTemplates[0].Spec.StorageClassName = new("enforced")

	if PlanGrowth(s.cluster, s.set(), nil, true).Replace {
		t.Error("the StatefulSet is recreated although the spec has not changed")
	}
}

func TestTheDiskLimitFollowsACorrectedSize(t *testing.T) {
	for _, mistake := range []string{"10Ti", "10Mi"} {
		s := newServer(t, read(t, "minimal", sized(mistake)))
		s.cluster.Spec.Storage.Size = resource.MustParse("10Gi")

		volumes := PlanVolumes(s.cluster, s.set(), []corev1.PersistentVolumeClaim{pendingClaim("", mistake)}, s.live)
		if size := volumes.Spec.Storage.Size; size.String() != "10Gi" || !volumes.Growth.Replace {
			t.Errorf("after %s: tuned for %s, with %+v", mistake, &size, volumes.Growth)
		}
	}
}

func TestSizeInEffect(t *testing.T) {
	for name, c := range map[string]struct{ previous, request, capacity, want string }{
		"expanded":                       {"10Gi", "20Gi", "20Gi", "20Gi"},
		"rejected by the API server":     {"10Gi", "10Gi", "10Gi", "10Gi"},
		"rejected under an old operator": {"", "10Gi", "10Gi", "10Gi"},
		"rejected, on a larger volume":   {"", "10Gi", "100Gi", "10Gi"},
		"failed, on a rounded volume":    {"10Gi", "20Gi", "16Gi", "10Gi"},
	} {
		cluster := read(t, "minimal", sized("20Gi"))
		if c.previous != "" {
			cluster.Status.Storage = &v1alpha1.StorageStatus{Size: new(resource.MustParse(c.previous))}
		}
		claim := pendingClaim("", c.request)
		claim.Status.Capacity = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(c.capacity)}

		if got := SizeInEffect(cluster, []corev1.PersistentVolumeClaim{claim}); got.String() != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
