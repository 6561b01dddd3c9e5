package desired

import (
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// The deletion policy may have changed a moment before the deletion: what the objects still say is not what is done.
func TestDataIsSettledByTheSpecOfTheMoment(t *testing.T) {
	in := input(t, read(t, "minimal"))
	for _, was := range []v1alpha1.DeletionPolicy{v1alpha1.RetainOnDelete, v1alpha1.DeleteOnDelete} {
		for _, is := range []v1alpha1.DeletionPolicy{v1alpha1.RetainOnDelete, v1alpha1.DeleteOnDelete} {
			t.Run(string(was)+" to "+string(is), func(t *testing.T) {
				in.Cluster.Spec.Storage.DeletionPolicy = was
				live := stored(t, Build(in))
				set := live[object.Key{Kind: "StatefulSet", Name: StatefulSetName(in.Cluster)}].(*appsv1.StatefulSet)
				cookie := live[object.Key{Kind: "Secret", Name: CookieSecretName(in.Cluster.Name)}].(*corev1.Secret)
				in.Cluster.Spec.Storage.DeletionPolicy = is
				edits := SettleData(in.Cluster, set, cookie, nil)
				if was == is {
					if len(edits) > 0 {
						t.Errorf("%d changes for nothing", len(edits))
					}
					return
				}
				if len(edits) != 2 {
					t.Fatalf("%d changes, want 2", len(edits))
				}
				if got := retention(edits[0].After.(*appsv1.StatefulSet)); got != whenDeleted(in.Cluster) {
					t.Errorf("volumes: %s", got)
				}
				if got := metav1.IsControlledBy(edits[1].After, in.Cluster); got != (is == v1alpha1.DeleteOnDelete) {
					t.Errorf("the Secret is owned: %t", got)
				}
			})
		}
	}
	theirs := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: CookieSecretName(in.Cluster.Name)}}
	if edits := SettleData(in.Cluster, nil, theirs); len(edits) > 0 {
		t.Error("another's Secret is touched")
	}
}

// Volumes are given to the StatefulSet once they are all there, and stay so when nodes are added.
func TestUnbound(t *testing.T) {
	claim := func(phase corev1.PersistentVolumeClaimPhase) corev1.PersistentVolumeClaim {
		return corev1.PersistentVolumeClaim{Status: corev1.PersistentVolumeClaimStatus{Phase: phase}}
	}
	bound, pending := claim(corev1.ClaimBound), claim(corev1.ClaimPending)
	in := input(t, read(t, "minimal"))
	in.Cluster.Spec.Storage.DeletionPolicy = v1alpha1.DeleteOnDelete
	in.Unbound = true
	young := set(t, Build(in))
	in.Unbound = false
	old := set(t, Build(in))
	for name, c := range map[string]struct {
		set    *appsv1.StatefulSet
		claims []corev1.PersistentVolumeClaim
		want   bool
	}{
		"nothing is there":     {nil, nil, true},
		"one is missing":       {young, []corev1.PersistentVolumeClaim{bound, bound}, true},
		"one is not bound":     {young, []corev1.PersistentVolumeClaim{bound, pending, bound}, true},
		"all are bound":        {young, []corev1.PersistentVolumeClaim{bound, bound, bound}, false},
		"the set is made anew": {nil, []corev1.PersistentVolumeClaim{bound, bound, bound}, false},
		"a node joins":         {old, []corev1.PersistentVolumeClaim{bound, bound}, false},
		"a node left early":    {young, []corev1.PersistentVolumeClaim{bound, bound, bound, pending}, false},
	} {
		for i := range c.claims {
			c.claims[i].Name = ClaimName(in.Cluster, int32(i))
		}
		if got := Unbound(in.Cluster, c.set, c.claims); got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
	if retention(young) == retention(old) {
		t.Error("the volumes belong to the StatefulSet at once")
	}
}

// A cluster without volumes has nothing to do with those that an earlier one of its name left.
func TestKeptVolumesAreNotTaken(t *testing.T) {
	in := input(t, read(t, "ephemeral"))
	left := []corev1.PersistentVolumeClaim{{ObjectMeta: metav1.ObjectMeta{Name: ClaimName(in.Cluster, 0)}}}
	if edits := SettleClaims(in.Cluster, set(t, Build(in)), left); len(edits) > 0 {
		t.Errorf("%d changes of volumes that are kept", len(edits))
	}
}

// A cluster waits for Warren no longer than it must, and what it is deleted with is known before.
func TestNextHold(t *testing.T) {
	in := input(t, read(t, "minimal"))
	young := set(t, Build(in))
	young.UID = "set"
	claims := make([]corev1.PersistentVolumeClaim, in.Cluster.Spec.Nodes())
	for i := range claims {
		claims[i].Name, claims[i].Status.Phase = ClaimName(in.Cluster, int32(i)), corev1.ClaimBound
	}
	owned := slices.Clone(claims)
	for i := range owned {
		owned[i].OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(young, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))}
	}
	const held, anew = v1alpha1.FinalizerWorkloadCluster, v1alpha1.FinalizerPods
	for _, c := range []struct {
		name          string
		goes, noted   bool
		paused        bool
		finalizers    []string
		claims        []corev1.PersistentVolumeClaim
		want          HoldVerb
		maybeItsOwner bool
	}{
		{name: "what keeps its data needs nothing", claims: claims, want: HoldRest},
		{name: "what takes them is held first", goes: true, claims: claims, want: HoldBegin, maybeItsOwner: true},
		{name: "until they are all there", goes: true, finalizers: []string{held}, claims: claims[:2], want: HoldRest, maybeItsOwner: true},
		{name: "and then get owners", goes: true, finalizers: []string{held}, claims: claims, want: HoldSettle, maybeItsOwner: true},
		{name: "it waits for nobody when they have them", goes: true, noted: true, claims: owned, want: HoldRest, maybeItsOwner: true},
		{name: "one has none after all", goes: true, noted: true, claims: append(owned[:2:2], claims[2]), want: HoldSettle, maybeItsOwner: true},
		{name: "nothing gets an owner in a pause", goes: true, paused: true, claims: claims, want: HoldRest},
		{name: "but loses it", noted: true, paused: true, claims: owned, want: HoldSettle, maybeItsOwner: true},
		{name: "the note is lost", claims: owned, want: HoldSettle, maybeItsOwner: true},
		{name: "the StatefulSet was made anew", finalizers: []string{anew}, claims: claims, want: HoldSettle},
	} {
		object := in.Cluster.DeepCopy()
		object.Finalizers, object.Spec.Paused, object.Status.OwnsData = c.finalizers, c.paused, c.noted
		if c.goes {
			object.Spec.Storage.DeletionPolicy = v1alpha1.DeleteOnDelete
		}
		if got := NextHold(object, young, c.claims); got != (Hold{c.want, c.maybeItsOwner}) {
			t.Errorf("%s: %+v", c.name, got)
		}
	}
}
