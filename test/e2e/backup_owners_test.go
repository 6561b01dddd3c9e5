//go:build e2e && (!suite || suite_backup_long)

package e2e_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/cluster"
)

// TestBackupsFollowTheObjectsOfToday deletes and edits WorkloadUsers and QueuePolicies after a backup, and restores it beside a migration
// that does not concern the cluster. It then revokes the grant of a tenant, takes a throttled backup, and reuses the name of the first.
func TestBackupsFollowTheObjectsOfToday(t *testing.T) {
	if !*long || !k.Snapshots {
		t.Skip("takes many minutes: make backup-long")
	}
	if err := k.HaveRabbitMQ(t.Context(), "3.13", "4.1"); err != nil {
		t.Fatal(err)
	}
	t.Parallel()
	for _, version := range []string{"3.10", "3.13", "4.1", "4.3"} {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			namespace := "e2e-owners-" + strings.ReplaceAll(version, ".", "-")
			shareMachine(t, namespace)
			b := &backupRun{T: t, version: version, rabbit: k.Rabbit(namespace, "orders")}
			createAll(t, b.oneNode(""))
			waitCluster(t, namespace, b.rabbit.Name)
			tenant := b.addTenant()
			b.changeOwnersAfterABackup()
			b.addUnrelatedMigration()
			b.destroy()
			restored := b.oneNode("nightly")
			restored.Spec.Storage.DeletionPolicy, restored.Spec.Access.PolicyNamespaces = v1alpha1.RetainOnDelete, nil
			createAll(t, restored)
			b.wantNoRevivedLogin()
			b.waitReady(restored, &restored.Status.Conditions)
			b.revoke(tenant)
			b.wantOwnersOfToday(restored.Status.Restore)
			if version == "4.1" {
				b.backUpThrottled()
			}
			if version == "4.3" {
				b.reuseName(restored)
			}
		})
	}
}

func (b *backupRun) oneNode(from string) *v1alpha1.WorkloadCluster {
	c := b.cluster(from, false)
	c.Spec.Replicas = new(int32(1))
	c.Spec.Access.UserNamespaces, c.Spec.Access.PolicyNamespaces = []string{b.tenants()}, []string{b.tenants()}
	return c
}

func (b *backupRun) tenants() string { return b.rabbit.Namespace + "-tenants" }

// addTenant creates a user from another namespace, with a tag that the restored cluster does not allow.
func (b *backupRun) addTenant() *v1alpha1.WorkloadUser {
	ownNamespace(b.T, b.tenants())
	u := &v1alpha1.WorkloadUser{ObjectMeta: metav1.ObjectMeta{Namespace: b.tenants(), Name: "tenant"}}
	u.Spec.ClusterRef = &v1alpha1.PolicyClusterReference{Namespace: b.rabbit.Namespace, Name: b.rabbit.Name}
	u.Spec.Tags = []v1alpha1.UserTag{broker.ProtectedTag, v1alpha1.TagPolicymaker}
	u.Spec.VHosts = []v1alpha1.UserVHost{{Name: "/", Permissions: v1alpha1.UserPermissions{Read: ".*"}}}
	createAll(b.T, u)
	b.waitReady(u, &u.Status.Conditions)
	return u
}

// revoke waits until the tenant has lost its tag, and then its login with the grant of its namespace.
func (b *backupRun) revoke(tenant *v1alpha1.WorkloadUser) {
	lacks := func(text string) {
		eventually(b.T, patience, "the users lack "+text, func(ctx context.Context) (string, error) {
			var all json.RawMessage
			if err := b.rabbit.Call(ctx, http.MethodGet, "users", nil, &all); err != nil || strings.Contains(string(all), text) {
				return "a user has it", err
			}
			return "", nil
		})
	}
	lacks(string(v1alpha1.TagPolicymaker))
	b.must(b.rabbit.Call(b.Context(), http.MethodGet, "users/"+tenant.Username(), nil, nil))
	kubectlIn(b.T, b.rabbit.Namespace, "patch", "wlc", b.rabbit.Name, "--type=merge", "-p", `{"spec":{"access":null}}`)
	lacks(tenant.Namespace)
}

// backUpThrottled takes a backup whose snapshot reports an error for more than two minutes, before and after it is taken.
func (b *backupRun) backUpThrottled() {
	class := &snapshotv1.VolumeSnapshotClass{ObjectMeta: metav1.ObjectMeta{Name: "throttled"}, Driver: "block.warren.dev",
		DeletionPolicy: snapshotv1.VolumeSnapshotContentDelete}
	b.must(client.IgnoreAlreadyExists(k.Client.Create(b.Context(), class)))
	object, quoted := &v1alpha1.WorkloadBackup{ObjectMeta: b.at("throttled")}, map[v1alpha1.BackupPhase]bool{}
	object.Spec.ClusterRef.Name, object.Spec.VolumeSnapshotClassName = b.rabbit.Name, class.Name
	createAll(b.T, object)
	eventually(b.T, patience, "the throttled backup is Ready", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(object), object)
		missing, phase := readiness(object, object.Status.Conditions), object.Status.Phase
		quoted[phase] = quoted[phase] || strings.Contains(missing, "the rate limit is exceeded")
		return missing, err
	})
	if !quoted[v1alpha1.BackupSnapshotting] || !quoted[v1alpha1.BackupUploading] {
		b.Errorf("the phases that quote the error are %v", quoted)
	}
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

// sheltered is the backlog of a queue that another policy would limit to one message.
const sheltered = 5

func (b *backupRun) changeOwnersAfterABackup() {
	ref := &v1alpha1.PolicyClusterReference{Name: b.rabbit.Name}
	var deleted []client.Object
	for _, name := range []string{"deleted", "retained", "edited", "sheltering"} {
		u, p := &v1alpha1.WorkloadUser{ObjectMeta: b.at(name)}, &v1alpha1.QueuePolicy{ObjectMeta: b.at(name)}
		u.Spec.ClusterRef, u.Spec.Tags = ref, []v1alpha1.UserTag{broker.ProtectedTag}
		u.Spec.VHosts = []v1alpha1.UserVHost{{Name: "/", Permissions: v1alpha1.UserPermissions{Read: ".*"}}}
		p.Spec.ClusterRef, p.Spec.PolicyName, p.Spec.Pattern, p.Spec.Replication.Mode = ref, name, "^"+name, v1alpha1.ReplicationNone
		p.Spec.Priority = 1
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
	declareClassic(b.T, b.rabbit, sheltered, "deleted", "sheltering")
	byHand := cluster.Policy{Pattern: "^x", ApplyTo: "queues", Definition: map[string]any{"max-length": 1}}
	for _, name := range []string{"foreign", policy.TemporaryName("deleted", "0123456789ab", 1, 2)} {
		b.must(b.rabbit.PutPolicy(b.Context(), name, byHand))
	}
	byHand.Pattern = "^sheltering"
	b.must(b.rabbit.PutPolicy(b.Context(), "fallback", byHand))
	b.backUp("nightly", false)
	b.remove(deleted...)
	kubectlIn(b.T, b.rabbit.Namespace, "patch", "qpol", "edited", "--type=merge",
		"-p", `{"spec":{"limits":{"maxLength":20},"hardLimits":null}}`)
}

// addUnrelatedMigration has a connection Secret in a namespace that may not move the cluster's queues. No broker responds at its address.
func (b *backupRun) addUnrelatedMigration() {
	at := metav1.ObjectMeta{Namespace: b.tenants(), Name: "elsewhere"}
	createAll(b.T, &corev1.Secret{ObjectMeta: at, StringData: map[string]string{
		"managementUri": "http://elsewhere." + at.Namespace + ".svc:15672", "username": "mover", "password": "mover",
	}})
	m := &v1alpha1.QueueMigration{ObjectMeta: at}
	m.Spec.Source.ConnectionSecretRef = &v1alpha1.LocalSecretReference{Name: "elsewhere"}
	m.Spec.Queues = []v1alpha1.MigratedQueue{{Name: "q", Type: v1alpha1.SplitToQuorum}}
	m.Spec.Target.ClusterRef, m.Spec.WorkloadClass = &v1alpha1.PolicyClusterReference{Name: "another"}, "another"
	m.Spec.Strategy, m.Spec.ClientsDeclareQuorum = v1alpha1.StrategyShovel, true
	createAll(b.T, m)
}

// wantNoRevivedLogin lists the users as soon as the Service leads clients to the restored node.
func (b *backupRun) wantNoRevivedLogin() {
	eventually(b.T, patience, "the Service has a ready endpoint", func(ctx context.Context) (string, error) {
		var all discoveryv1.EndpointSliceList
		err := k.Client.List(ctx, &all, client.InNamespace(b.rabbit.Namespace), client.MatchingLabels{discoveryv1.LabelServiceName: b.rabbit.Name})
		ready := func(e discoveryv1.Endpoint) bool { return e.Conditions.Ready == nil || *e.Conditions.Ready }
		for _, slice := range all.Items {
			if slices.ContainsFunc(slice.Endpoints, ready) {
				return "", err
			}
		}
		return "it has none", err
	})
	var users json.RawMessage
	if b.must(b.rabbit.Call(b.Context(), http.MethodGet, "users", nil, &users)); strings.Contains(string(users), `"name":"deleted"`) {
		b.Errorf("clients can connect while the deleted user exists: %s", users)
	}
}

func (b *backupRun) wantOwnersOfToday(restore *v1alpha1.RestoreStatus) {
	if len(restore.Removed) != 3 || len(restore.Retained) != 3 || !mentions(restore.Removed[0], "/deleted") ||
		!mentions(restore.Retained[1], "could drop messages") || !mentions(restore.Retained[2], "/retained") || restore.LinksHeld {
		b.Errorf("the status of the restore is %+v", restore)
	}
	wantBacklog(b.T, b.rabbit, sheltered, "deleted", "sheltering")
	edited := &v1alpha1.QueuePolicy{ObjectMeta: b.at("edited")}
	b.waitReady(edited, &edited.Status.Conditions)
	if has, err := b.rabbit.Policy(b.Context(), "edited"); err != nil || fmt.Sprint(has.Definition["max-length"]) != "20" {
		b.Errorf("the edited policy is %+v: %v", has, err)
	}
	for path, want := range map[string]string{
		"users": "edited foreign retained warren", "policies": "edited fallback foreign retained sheltering", "operator-policies": "retained",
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
