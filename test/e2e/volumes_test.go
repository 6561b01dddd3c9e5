//go:build e2e

package e2e_test

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
)

func statefulSet(ctx context.Context, l *line) (*appsv1.StatefulSet, error) {
	set := &appsv1.StatefulSet{}
	return set, k.Client.Get(ctx, client.ObjectKey{Namespace: l.namespace, Name: l.cluster}, set)
}

// playResizer makes volumes as large as their claims want them: a directory has no size, and its provisioner no resizer.
func playResizer(ctx context.Context, l *line) error {
	var claims corev1.PersistentVolumeClaimList
	if err := k.Client.List(ctx, &claims, client.InNamespace(l.namespace), client.MatchingLabels{v1alpha1.LabelCluster: l.cluster}); err != nil {
		return err
	}
	for i := range claims.Items {
		claim := &claims.Items[i]
		wanted := claim.Spec.Resources.Requests.Storage()
		if claim.Status.Capacity.Storage().Cmp(*wanted) >= 0 {
			continue
		}
		volume := &corev1.PersistentVolume{}
		volume.Name = claim.Spec.VolumeName
		patch := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"capacity":{"storage":%q}}}`, wanted))
		if err := k.Client.Patch(ctx, volume, patch); err != nil {
			return err
		}
		patch = client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"status":{"capacity":{"storage":%q},"conditions":null}}`, wanted))
		if err := k.Client.Status().Patch(ctx, claim, patch); err != nil {
			return err
		}
	}
	return nil
}
