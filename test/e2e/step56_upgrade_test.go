//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"maps"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// TestUpgradeThatCannotBeIsRefused: a running 3.10 does not become a 4.3, and a cluster that is made anew on volumes of 3.10 with
// the version 4.3 does not start on them; each says why, and the messages are there when the version is what it was.
func TestUpgradeThatCannotBeIsRefused(t *testing.T) {
	const namespace, messages = "e2e-upgrade", 50
	shareMachine(t, namespace)
	c := single(namespace, "upgrade", "3.10")
	c.Spec.Storage.DeletionPolicy = v1alpha1.RetainOnDelete
	if err := k.Client.Create(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	waitCluster(t, namespace, c.Name)
	rabbit := k.Rabbit(namespace, c.Name)
	if err := rabbit.Declare(t.Context(), "quorum", "kept"); err != nil {
		t.Fatal(err)
	}
	publish(t, rabbit, "kept", messages)
	refused := func(says ...string) {
		t.Helper()
		eventually(t, patience, "the upgrade is refused", func(ctx context.Context) (string, error) {
			object, err := rabbit.Object(ctx)
			said := condition(object, object.Status.Conditions, v1alpha1.ConditionReconciled)
			if !strings.HasPrefix(said, "False "+v1alpha1.ReasonUpgradeRefused) || !mentions(said, says...) {
				return said, err
			}
			return "", err
		})
	}
	running, err := rabbit.Object(t.Context())
	if err != nil || !strings.HasPrefix(running.Status.Version, "3.10.") {
		t.Fatalf("the status has the version %q: %v", running.Status.Version, err)
	}
	before := uids(t, rabbit)
	patch(t, namespace, c.Name, `{"version":"4.3"}`)
	refused("3.10", "3.11", "4.3")
	if after := uids(t, rabbit); !maps.Equal(before, after) {
		t.Errorf("pods were %v and are %v", before, after)
	}
	deleteCluster(t, c)
	leaves(t, namespace, "", "PersistentVolumeClaim data-upgrade-0", "Secret upgrade-admin", "Secret upgrade-erlang-cookie")
	again := single(namespace, c.Name, "4.3")
	again.ObjectMeta = metav1.ObjectMeta{Namespace: namespace, Name: c.Name}
	if err := k.Client.Create(t.Context(), again); err != nil {
		t.Fatal(err)
	}
	refused("data-upgrade-0", running.Status.Version)
	if pods := uids(t, rabbit); len(pods) > 0 {
		t.Errorf("there are pods: %v", pods)
	}
	patch(t, namespace, c.Name, `{"version":"3.10"}`)
	waitCluster(t, namespace, c.Name)
	if got := consume(t, rabbit, "kept", messages); got != messages {
		t.Errorf("%d of %d messages are there", got, messages)
	}
}
