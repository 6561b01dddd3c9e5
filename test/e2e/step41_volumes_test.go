//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"fmt"
	"maps"
	"testing"

	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// TestVolumesGrowUnderTraffic: volumes become larger while clients publish and consume. The StatefulSet is made anew around its pods, of which
// none restarts (B2).
func TestVolumesGrowUnderTraffic(t *testing.T) {
	allowGrowth(t)
	eachLine(t, func(t *testing.T, l *line) {
		rabbit, traffic := l.rabbit(), l.traffic(t, "growing")
		pods := uids(t, rabbit)
		set, err := statefulSet(t.Context(), l)
		if err != nil {
			t.Fatal(err)
		}
		object, err := rabbit.Object(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		size := object.Spec.Storage.Size
		size.Add(size)
		patch(t, l.namespace, l.cluster, `{"storage":{"size":%q}}`, size.String())
		eventually(t, patience, "the volumes have grown", func(ctx context.Context) (string, error) {
			if err := playResizer(ctx, l); err != nil {
				return "", err
			}
			after, err := statefulSet(ctx, l)
			if err != nil {
				return "", err
			}
			if has := after.Spec.VolumeClaimTemplates[0].Spec.Resources.Requests.Storage(); after.UID == set.UID || has.Cmp(size) != 0 {
				return fmt.Sprintf("the StatefulSet was not made anew with %s: it has %s", size.String(), has), nil
			}
			object, err := rabbit.Object(ctx)
			return readiness(object, object.Status.Conditions), err
		})
		traffic.finish(t)
		if now := uids(t, rabbit); !maps.Equal(now, pods) {
			t.Errorf("pods were %v and are %v", pods, now)
		}
	})
}

// allowGrowth of the volumes of the default storage class, as long as the test runs.
func allowGrowth(t *testing.T) {
	t.Helper()
	var classes storagev1.StorageClassList
	if err := k.Client.List(t.Context(), &classes); err != nil {
		t.Fatal(err)
	}
	for i := range classes.Items {
		class := &classes.Items[i]
		if class.Annotations["storageclass.kubernetes.io/is-default-class"] != "true" || class.AllowVolumeExpansion != nil && *class.AllowVolumeExpansion {
			continue
		}
		set := func(ctx context.Context, allowed bool) {
			if err := k.Client.Patch(ctx, class, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"allowVolumeExpansion":%t}`, allowed))); err != nil {
				t.Error(err)
			}
		}
		set(t.Context(), true)
		t.Cleanup(func() { set(context.Background(), false) })
	}
}
