//go:build api

package controllers_test

import (
	"errors"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func awaitUnreconciled(t *testing.T, c *v1alpha1.WorkloadCluster, reason string) {
	t.Helper()
	eventually(t, "Reconciled reports "+reason, func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		return conditionIs(c.Status.Conditions, v1alpha1.ConditionReconciled, metav1.ConditionFalse, reason)
	})
}

// awaitDeletion waits until an object is gone, or is kept only by a finalizer.
func awaitDeletion(t *testing.T, object client.Object) {
	t.Helper()
	eventually(t, object.GetName()+" is deleted", func() error {
		err := get(t, object.GetNamespace(), object.GetName(), object)
		if err == nil && object.GetDeletionTimestamp().IsZero() {
			return errors.New("it exists")
		}
		return client.IgnoreNotFound(err)
	})
}

func TestAMisspeltStorageClassIsCorrected(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	c.Spec.Storage.ClassName = "fsat"
	c.Spec.Storage.DeletionPolicy = v1alpha1.DeleteOnDelete
	must(t, kube.Create(t.Context(), c))
	set := &appsv1.StatefulSet{}
	eventually(t, "the StatefulSet exists", func() error { return get(t, c.Namespace, c.Name, set) })

	claim := set.Spec.VolumeClaimTemplates[0].DeepCopy()
	claim.Namespace = c.Namespace
	claim.Name = desired.ClaimName(c, 0)
	must(t, kube.Create(t.Context(), claim))
	eventually(t, "the status has the claim", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		if c.Status.Storage == nil {
			return errors.New("not yet")
		}
		return nil
	})

	// A claim that has changed since it was read may have been bound.
	stale := claim.DeepCopy()
	edit(t, claim, func() { claim.Labels["changed"] = "true" })
	err := apply.Writer{Client: kube}.DeleteUnchanged(writelog.WithReason(t.Context(), "a test"), stale)
	if !apierrors.IsConflict(err) {
		t.Fatalf("deleting a claim that has changed: %v, want a conflict", err)
	}

	edit(t, c, func() { c.Spec.Storage.ClassName = "fast" })
	awaitDeletion(t, set)
	edit(t, set, func() { set.Finalizers = nil })
	awaitDeletion(t, claim)

	eventually(t, "the StatefulSet is recreated", func() error { return get(t, c.Namespace, c.Name, set) })
	if class := *set.Spec.VolumeClaimTemplates[0].Spec.StorageClassName; class != "fast" {
		t.Errorf("the claim template has the class %s", class)
	}
}

func TestNoNodeStopsForAVolumeThatCannotBeMounted(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	before := podUIDs(t, c)
	allow(t, c, 1)

	edit(t, c, func() {
		c.Spec.Pod.Volumes = []v1alpha1.ExtraVolume{
			{Name: "optional", Secret: &corev1.SecretVolumeSource{SecretName: "absent", Optional: new(true)}},
			{Name: "extra", ConfigMap: &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: "extra"}}},
		}
	})
	setCPU(t, c, "4")
	seen(t, c, "two")
	says(t, c, v1alpha1.ReasonSourceMissing, "ConfigMap extra of pod.volumes does not exist")
	stay(t, c, before)

	must(t, kube.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "extra"}}))
	goes(t, c, "runtime-2", before)
}

func TestALostCookieIsReplacedOnceNoPodHasIt(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	c.Spec.Replicas = new(int32(2))
	startCluster(t, c, brokertest.V4)
	set := seen(t, c, firstRevision)
	cookie := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: desired.CookieSecretName(c.Name)}}
	must(t, kube.Delete(t.Context(), cookie))

	unstarted := podOf(set, "runtime-0")
	must(t, kube.Delete(t.Context(), unstarted))
	must(t, kube.Create(t.Context(), unstarted))
	awaitUnreconciled(t, c, v1alpha1.ReasonSecretMissing)

	must(t, kube.Delete(t.Context(), podOf(set, "runtime-1")))
	eventually(t, "there is a new cookie", func() error { return get(t, c.Namespace, cookie.Name, cookie) })
	awaitDeletion(t, unstarted)
}

func TestAnIPFamilyThatWasNotAppliedIsReverted(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)

	for _, corrected := range [][]corev1.IPFamily{nil, {corev1.IPv4Protocol}} {
		edit(t, c, func() { c.Spec.Network.IPFamilies = []corev1.IPFamily{corev1.IPv6Protocol} })
		awaitUnreconciled(t, c, v1alpha1.ReasonInvalidSpec)

		edit(t, c, func() { c.Spec.Network.IPFamilies = corrected })
		eventually(t, "the cluster is ready again", func() error { return readyAgain(t, c) })
	}
}

func TestARestoredClusterNamesOnlyItsBackup(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	c.Spec.Paused = true
	must(t, kube.Create(t.Context(), c))
	editStatus(t, c, func() {
		c.Status.Restore = &v1alpha1.RestoreStatus{Backup: "monday", TakenAt: metav1.Now(), Nodes: 3, Phase: v1alpha1.RestoreCompleted}
	})

	edit(t, c, func() { c.Spec.Storage.RestoreFrom = &v1alpha1.RestoreSource{Name: "monday"} })

	other := c.DeepCopy()
	other.Spec.Storage.RestoreFrom.Name = "tuesday"
	check(t, "once the restore has begun", kube.Patch(t.Context(), other, client.MergeFrom(c)))
}

func TestAMissingSourceDoesNotHoldLimits(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	api := admin(t, startCluster(t, c, brokertest.V4))

	edit(t, c, func() {
		c.Spec.ConfigFrom = []v1alpha1.ConfigSource{{SecretRef: &v1alpha1.LocalReference{Name: "typo"}}}
		c.Spec.Limits = &v1alpha1.LimitsSpec{VHosts: []v1alpha1.VHostLimits{{Name: "/", MaxConnections: new(int32(100))}}}
	})
	awaitUnreconciled(t, c, v1alpha1.ReasonSourceMissing)
	eventually(t, "the broker has the limit", func() error {
		if limitOf(t, api, "/") == nil {
			return errors.New("it has none")
		}
		return nil
	})

	edit(t, c, func() { c.Spec.ConfigFrom = nil })
	eventually(t, "the revert is ready", func() error { return readyAgain(t, c) })
}
