//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/test/cluster"
)

// TestBackupsFollowTheObjectsOfToday deletes and edits WorkloadUsers and QueuePolicies after a backup, and restores it beside a migration
// that does not concern the cluster. It then reuses the name of the backup.
func TestBackupsFollowTheObjectsOfToday(t *testing.T) {
	if !*long || !k.Snapshots {
		t.Skip("takes many minutes: make backup-long")
	}
	if err := k.HaveRabbitMQ(t.Context(), "3.13", "4.1"); err != nil {
		t.Fatal(err)
	}
	for _, version := range []string{"3.10", "3.13", "4.1", "4.3"} {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			namespace := "e2e-owners-" + strings.ReplaceAll(version, ".", "-")
			shareMachine(t, namespace)
			b := &backupRun{T: t, version: version, rabbit: k.Rabbit(namespace, "orders")}
			createAll(t, b.oneNode(""))
			waitCluster(t, namespace, b.rabbit.Name)
			b.changeOwnersAfterABackup()
			b.destroy()
			restored := b.oneNode("nightly")
			restored.Spec.Storage.DeletionPolicy = v1alpha1.RetainOnDelete
			b.restore(restored, false)
			b.wantOwnersOfToday(restored.Status.Restore)
			if version == "4.3" {
				b.reuseName(restored)
			}
		})
	}
}

func (b *backupRun) oneNode(from string) *v1alpha1.WorkloadCluster {
	c := b.cluster(from, false)
	c.Spec.Replicas = new(int32(1))
	return c
}

func (b *backupRun) at(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: b.rabbit.Namespace, Name: name}
}

func (b *backupRun) waitReady(object client.Object, conditions *[]metav1.Condition) {
	eventually(b.T, patience, object.GetName()+" is Ready", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(object), object)
		return readiness(object, *conditions), err
	})
}

func (b *backupRun) remove(objects ...client.Object) {
	for _, object := range objects {
		b.must(k.Client.Delete(b.Context(), object))
		eventually(b.T, patience, object.GetName()+" is gone", func(ctx context.Context) (string, error) {
			if err := k.Client.Get(ctx, client.ObjectKeyFromObject(object), object); !apierrors.IsNotFound(err) {
				return "it exists", err
			}
			return "", nil
		})
	}
}

func (b *backupRun) changeOwnersAfterABackup() {
	ref := &v1alpha1.PolicyClusterReference{Name: b.rabbit.Name}
	var deleted []client.Object
	for _, name := range []string{"deleted", "retained", "edited"} {
		u, p := &v1alpha1.WorkloadUser{ObjectMeta: b.at(name)}, &v1alpha1.QueuePolicy{ObjectMeta: b.at(name)}
		u.Spec.ClusterRef, u.Spec.Tags = ref, []v1alpha1.UserTag{broker.ProtectedTag}
		u.Spec.VHosts = []v1alpha1.UserVHost{{Name: "/", Permissions: v1alpha1.UserPermissions{Read: ".*"}}}
		p.Spec.ClusterRef, p.Spec.PolicyName, p.Spec.Pattern, p.Spec.Replication.Mode = ref, name, "^"+name, v1alpha1.ReplicationNone
		p.Spec.Limits = &v1alpha1.QueueLimits{MaxLength: new(int64(10))}
		p.Spec.HardLimits, p.Spec.AcceptDataLoss = &v1alpha1.HardLimits{MaxLength: new(int64(1000))}, true
		if name == "retained" {
			u.Spec.DeletionPolicy, p.Spec.DeletionPolicy = v1alpha1.RetainOnDelete, v1alpha1.RetainOnDelete
		}
		createAll(b.T, u, p)
		b.waitReady(u, &u.Status.Conditions)
		b.waitReady(p, &p.Status.Conditions)
		if name != "edited" {
			deleted = append(deleted, u, p)
		}
	}
	b.must(b.rabbit.Call(b.Context(), http.MethodPut, "users/foreign", map[string]string{"password": "foreign", "tags": ""}, nil))
	byHand := cluster.Policy{Pattern: "^x", ApplyTo: "queues", Definition: map[string]any{"max-length": 1}}
	for _, name := range []string{"foreign", policy.TemporaryName("deleted", "0123456789ab", 1, 2)} {
		b.must(b.rabbit.PutPolicy(b.Context(), name, byHand))
	}
	b.backUp("nightly", false)
	b.remove(deleted...)
	kubectlIn(b.T, b.rabbit.Namespace, "patch", "qpol", "edited", "--type=merge",
		"-p", `{"spec":{"limits":{"maxLength":20},"hardLimits":null}}`)

	m := &v1alpha1.QueueMigration{ObjectMeta: b.at("unrelated")}
	m.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "elsewhere"}
	m.Spec.Queues = []v1alpha1.MigratedQueue{{Name: "q", Type: v1alpha1.SplitToQuorum}}
	m.Spec.Target.ClusterRef, m.Spec.WorkloadClass = &v1alpha1.PolicyClusterReference{Name: "another"}, "another"
	m.Spec.Strategy, m.Spec.ClientsDeclareQuorum = v1alpha1.StrategyShovel, true
	createAll(b.T, m)
}

func (b *backupRun) wantOwnersOfToday(restore *v1alpha1.RestoreStatus) {
	if len(restore.Removed) != 2 || len(restore.Retained) != 2 || !mentions(restore.Removed[0], "/deleted") ||
		!mentions(restore.Retained[1], "/retained") || restore.LinksHeld {
		b.Errorf("the status of the restore is %+v", restore)
	}
	edited := &v1alpha1.QueuePolicy{ObjectMeta: b.at("edited")}
	b.waitReady(edited, &edited.Status.Conditions)
	if has, err := b.rabbit.Policy(b.Context(), "edited"); err != nil || fmt.Sprint(has.Definition["max-length"]) != "20" {
		b.Errorf("the edited policy is %+v: %v", has, err)
	}
	for path, want := range map[string]string{
		"users": "edited foreign retained warren", "policies": "edited foreign retained", "operator-policies": "retained",
	} {
		var all []struct{ Name string }
		b.must(b.rabbit.Call(b.Context(), http.MethodGet, path, nil, &all))
		var names []string
		for _, one := range all {
			names = append(names, one.Name)
		}
		if slices.Sort(names); strings.Join(names, " ") != want {
			b.Errorf("the restored cluster has the %s %v, want %s", path, names, want)
		}
	}
}

// reuseName takes another backup with the same name. The retained volumes of the first restore must not pass for its restore.
func (b *backupRun) reuseName(restored *v1alpha1.WorkloadCluster) {
	b.remove(&v1alpha1.WorkloadBackup{ObjectMeta: b.at("nightly")})
	b.backUp("nightly", false)
	deleteCluster(b.T, restored)
	b.must(k.Client.DeleteAllOf(b.Context(), &corev1.Pod{}, client.InNamespace(b.rabbit.Namespace), client.GracePeriodSeconds(1)))
	createAll(b.T, b.oneNode("nightly"))
	waitSays(b.T, b.rabbit, v1alpha1.ConditionRestored, "False "+v1alpha1.ReasonRestoreRefused, "data-orders-0")
}
