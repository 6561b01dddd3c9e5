//go:build e2e && (!suite || suite_test_upgrade)

package e2e_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
)

// releaseStoresLayouts reports whether the released operator stores censuses, budgets and edited layouts.
func releaseStoresLayouts() bool {
	earlier := []string{"a881408", "c15f4b1", "4e9bd59"}
	return !slices.ContainsFunc(earlier, func(commit string) bool { return strings.HasPrefix(k.Released, commit) })
}

// keepsRecord waits until the released operator has stored the budgets, and the census of a class. It returns the check that the upgraded
// operator continues with both.
func keepsRecord(t *testing.T, s *v1alpha1.ClusterSplit, class string) (check func()) {
	t.Helper()
	if !releaseStoresLayouts() {
		return func() {}
	}

	before := waitRecord(t, s, class)
	return func() {
		after := waitRecord(t, s, class)
		if !maps.Equal(before.Budgets, after.Budgets) {
			t.Errorf("the stored budgets were %v, and are %v after the upgrade", before.Budgets, after.Budgets)
		}

		was := before.Census[class]
		now := after.Census[class]
		if was.Home != now.Home || !slices.Equal(was.Expected, now.Expected) {
			t.Errorf("the census was %+v, and is %+v after the upgrade", was, now)
		}
	}
}

// waitRecord returns the stored record of a split, once it has budgets and expects a client of the class.
func waitRecord(t *testing.T, s *v1alpha1.ClusterSplit, class string) (record relay.Record) {
	t.Helper()
	eventually(t, time.Minute, "the census and the budgets are stored", func(ctx context.Context) (string, error) {
		var page corev1.ConfigMap
		err := k.Client.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: split.PageName(s.Name, split.Copies, 0)}, &page)
		if err != nil {
			return "", err
		}

		record, err = relay.DecodeRecord(page.BinaryData[split.KeyCopies])
		census := record.Census[class]
		if census == nil || len(census.Expected) == 0 || len(record.Budgets) == 0 {
			return fmt.Sprintf("census %+v, budgets %v", census, record.Budgets), err
		}
		return "", err
	})
	return record
}
