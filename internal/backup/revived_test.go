package backup

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"testing"
	"time"

	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// newTenants are a WorkloadUser and a QueuePolicy of namespace team that own something on newCluster.
func newTenants() Tenants {
	at, ref := metav1.ObjectMeta{Namespace: "team", Name: "app"}, &v1alpha1.PolicyClusterReference{Namespace: "shop", Name: "orders"}
	u, p := v1alpha1.WorkloadUser{ObjectMeta: at}, v1alpha1.QueuePolicy{ObjectMeta: at}
	u.Spec.ClusterRef, p.Spec.ClusterRef, p.Spec.VHost, p.Spec.PolicyName = ref, ref, "/", "app"
	u.Status.Clusters = []v1alpha1.ClusterUserStatus{{Cluster: "shop/orders", OwnedIn: "cluster"}}
	p.Status.Clusters = []v1alpha1.ClusterPolicyStatus{{Owned: &v1alpha1.OwnedPolicy{ClusterUID: "cluster", VHost: "/", Name: "app"}}}
	return Tenants{[]v1alpha1.WorkloadUser{u}, []v1alpha1.QueuePolicy{p}}
}

// restoringFor restores a backup that was taken with some tenants, which still exist.
func restoringFor(tenants Tenants) *restoring {
	w, r := newWorld(1), newRestoring(1)
	w.Tenants = tenants
	r.Stored, r.Tenants, r.Cluster.UID, r.Cluster.CreationTimestamp = w.through(3).Stored, tenants, "restored", metav1.NewTime(noon)
	r.Cluster.Spec.Access.UserNamespaces, r.Cluster.Spec.Access.PolicyNamespaces = []string{"team"}, []string{"team"}
	return r
}

func kindsOf(names []string) string {
	var kinds []string
	for _, name := range names {
		kinds = append(kinds, strings.Fields(name)[0])
	}
	return strings.Join(kinds, " ")
}

func TestARestoreRemovesWhatWasDeletedSinceTheBackup(t *testing.T) {
	retaining := func() Tenants {
		all := newTenants()
		all.Users[0].Spec.DeletionPolicy, all.Policies[0].Spec.DeletionPolicy = v1alpha1.RetainOnDelete, v1alpha1.RetainOnDelete
		return all
	}
	deleted := func(r *restoring) { r.Tenants = Tenants{} }
	revoked := func(r *restoring) { r.Cluster.Spec.Access.UserNamespaces = nil }
	renamed := func(r *restoring) { r.Tenants.Users[0].Name, r.Tenants.Policies[0].Name = "next", "next" }
	copied := newTenants()
	copied.Users[0].Spec.ClusterRef, copied.Users[0].Status.Clusters[0].Copied = &v1alpha1.PolicyClusterReference{Name: "source"}, true
	for name, one := range map[string]struct {
		before            Tenants
		change            func(*restoring)
		removed, retained string
	}{
		"unchanged":                      {newTenants(), func(*restoring) {}, "", ""},
		"copied by a split":              {copied, func(r *restoring) { r.Moves.Named = true }, "", ""},
		"copied by a split that is gone": {copied, func(*restoring) {}, "", "user"},
		"deleted":                        {newTenants(), deleted, "policy user", ""},
		"retained":                       {retaining(), deleted, "", "policy user"},
		"revoked":                        {retaining(), revoked, "user", ""},
		"renamed":                        {newTenants(), renamed, "user", ""},
		"deleted during the backup": {newTenants(), func(r *restoring) {
			w := newWorld(1)
			w.Tenants = r.Tenants
			w.through(1).Stored.Snapshots[0].Status = &snapshotv1.VolumeSnapshotStatus{CreationTime: new(metav1.NewTime(noon)), ReadyToUse: new(true)}
			w.Tenants = Tenants{}
			w.settle()
			r.Stored, r.Tenants = w.Stored, Tenants{}
		}, "policy user", ""},
		"kept by the Job": {newTenants(), func(r *restoring) {
			r.Tenants, r.JobResults["earlier"] = Tenants{}, fmt.Sprintf("[1,\n %d]", crc32.ChecksumIEEE([]byte("/\x00app")))
		}, "user", "policy"},
		"a copy of a backup": {newTenants(), func(r *restoring) { deleted(r); r.Stored.Secret.OwnerReferences = nil }, "user", "policy"},
		"an earlier release": {newTenants(), func(r *restoring) { deleted(r); delete(r.Stored.Secret.Data, keyOwners) }, "", "all"},
	} {
		r := restoringFor(one.before)
		one.change(r)
		done := r.finish().Status
		if done.Phase != v1alpha1.RestoreCompleted || kindsOf(done.Removed) != one.removed || kindsOf(done.Retained) != one.retained {
			t.Errorf("%s: %+v", name, done)
		}
		if ran := len(r.Jobs) > 1; ran != (one.removed != "") {
			t.Errorf("%s: %d Jobs ran", name, len(r.Jobs))
		}
	}
}

func TestARestoreWaitsForTheResultOfItsRemovals(t *testing.T) {
	r := restoringFor(newTenants())
	r.Tenants = Tenants{}
	for range 4 {
		next := r.settle()
		if r.Pods = readyPods(r.Cluster, 1); next.Action != nil {
			r.end(next.Action, batchv1.JobComplete)
			clear(r.JobResults)
		}
	}
	if next := r.settle(); next.Action == nil || next.Action.Name != desired.ActionRemove {
		t.Errorf("without the result, the restore goes on to %+v", next.Status)
	}
}

func TestOnlyThePreviousOwnerInheritsAPolicy(t *testing.T) {
	r := restoringFor(newTenants())
	r.Cluster.Status.Restore = r.finish().Status
	p := &r.Tenants.Policies[0]
	p.CreationTimestamp = metav1.NewTime(noon.Add(time.Hour))
	if claim, found := r.Stored.Predecessor(p, r.Cluster); !found || claim.Has.Owned.Name != "app" {
		t.Errorf("the previous owner gets %+v", claim)
	}
	p.Name = "later"
	if _, found := r.Stored.Predecessor(p, r.Cluster); found {
		t.Error("another object that was created after the restore gets the policy")
	}
}

func TestManyRemovalsFitIntoJobs(t *testing.T) {
	var removals []desired.Removal
	for i := range 10_000 {
		removals = append(removals, desired.Removal{Kind: desired.RemovePolicy, Name: fmt.Sprint("tenant-", i), Within: "/"})
	}
	actions, terms := desired.RemoveRevived(newCluster(1), removals), 0
	for _, action := range actions {
		expression := slices.MaxFunc(action.Commands[0], func(a, b string) int { return len(a) - len(b) })
		if terms += strings.Count(expression, "{policy,<<"); len(expression) > 120<<10 {
			t.Errorf("an expression has %d bytes", len(expression))
		}
	}
	if terms != len(removals) {
		t.Errorf("%d Jobs remove %d of %d policies", len(actions), terms, len(removals))
	}
}
