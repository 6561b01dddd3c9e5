package backup

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"io"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/users"
)

// A restored cluster has the users and policies of its backup, and a new UID, which no status records. So the backup lists who owned what.

const (
	keyOwners = "owners.json.gz"
	// mostOwnersBytes bounds the uncompressed list. 10,000 QueuePolicies take about 3 MiB.
	mostOwnersBytes = 32 << 20
	// annotationOwners has the list as it was before the first snapshot, on that snapshot. Kubernetes allows 256 KiB of annotations.
	annotationOwners    = "rabbitmq.warren.dev/owners"
	mostAnnotationBytes = 200 << 10
)

// Tenants are the WorkloadUsers and QueuePolicies that exist now. Any of them may be for other clusters.
type Tenants struct {
	Users    []v1alpha1.WorkloadUser
	Policies []v1alpha1.QueuePolicy
}

// owner is a WorkloadUser or a QueuePolicy at the time of a backup.
type owner struct {
	// Object is its namespace and name.
	Object string `json:"object"`
	// Retains is whether its deletion leaves the user or policy in the broker.
	Retains bool `json:"retains,omitempty"`
}

func (o owner) namespace() string {
	namespace, _, _ := strings.Cut(o.Object, "/")
	return namespace
}

func keyOf(o metav1.Object) string { return o.GetNamespace() + "/" + o.GetName() }

func ownerOf(o metav1.Object, retain bool) owner {
	return owner{keyOf(o), retain || o.GetAnnotations()[v1alpha1.AnnotationOrphan] == "true"}
}

type ownedUser struct {
	owner
	Name   string `json:"name"`
	Marker string `json:"marker"`
	// Copied: a split has copied the user to the cluster, which the object does not name.
	Copied bool `json:"copied,omitempty"`
}

type ownedPolicy struct {
	owner
	Owned v1alpha1.OwnedPolicy `json:"owned"`
	// Rollout is nil unless one was in progress.
	Rollout *v1alpha1.RolloutStatus `json:"rollout,omitempty"`
}

type owners struct {
	Users    []ownedUser   `json:"users,omitempty"`
	Policies []ownedPolicy `json:"policies,omitempty"`
}

// ownersOn lists what the tenants own on a cluster.
func (t Tenants) ownersOn(c *v1alpha1.WorkloadCluster) (out owners) {
	for i := range t.Users {
		if u := &t.Users[i]; u.Status.Owns(c) {
			by := ownerOf(u, u.Spec.DeletionPolicy == v1alpha1.RetainOnDelete)
			out.Users = append(out.Users, ownedUser{by, u.Username(), users.Marker(u), users.UserIsCopy(u, c)})
		}
	}
	for i := range t.Policies {
		p := &t.Policies[i]
		if has := policy.ClaimOf(p, string(c.UID)).Has; has != nil {
			one := ownedPolicy{owner: ownerOf(p, p.Spec.DeletionPolicy == v1alpha1.RetainOnDelete), Owned: *has.Owned}
			if one.Owned.Written = ""; !policy.RolloutOver(has.Rollout) {
				one.Rollout = has.Rollout
			}
			out.Policies = append(out.Policies, one)
		}
	}
	return out
}

func (o owners) encode() []byte {
	text, _ := json.Marshal(o) // the API server has stored all of it as JSON
	return textfile.Gzip(text)
}

func decodeOwners(from io.Reader) (out owners, listed bool) {
	zipped, err := gzip.NewReader(from)
	if err != nil || json.NewDecoder(io.LimitReader(zipped, mostOwnersBytes)).Decode(&out) != nil {
		return owners{}, false
	}
	return out, true
}

// annotations keep the list until the Secret is written, unless it is too long.
func (o owners) annotations() map[string]string {
	if text := base64.StdEncoding.EncodeToString(o.encode()); len(text) <= mostAnnotationBytes {
		return map[string]string{annotationOwners: text}
	}
	return nil
}

// withEarlier adds the owners that were deleted while the snapshots were taken, which may still have their users and policies.
func (o owners) withEarlier(s Stored) owners {
	names, policies := map[string]bool{}, map[[2]string]bool{}
	for _, u := range o.Users {
		names[u.Name] = true
	}
	for _, p := range o.Policies {
		policies[[2]string{p.Owned.VHost, p.Owned.Name}] = true
	}
	for _, snapshot := range s.Snapshots {
		if snapshot == nil {
			continue
		}
		was, _ := decodeOwners(base64.NewDecoder(base64.StdEncoding, strings.NewReader(snapshot.Annotations[annotationOwners])))
		o.Users = append(o.Users, slices.DeleteFunc(was.Users, func(u ownedUser) bool { return names[u.Name] })...)
		o.Policies = append(o.Policies, slices.DeleteFunc(was.Policies, func(p ownedPolicy) bool {
			return policies[[2]string{p.Owned.VHost, p.Owned.Name}]
		})...)
	}
	return o
}

// isOf reports whether the stored backup is the one of a restore, and not a later one with its name.
func (s Stored) isOf(p *v1alpha1.RestoreStatus) bool {
	r, fault := s.read()
	return fault == nil && r.StartedAt.Equal(&p.TakenAt)
}

// owners returns the list of the backup that a restore has used. Backups of earlier releases have none.
func (s Stored) owners(p *v1alpha1.RestoreStatus) (out owners, listed bool) {
	if !s.isOf(p) {
		return out, false
	}
	return decodeOwners(bytes.NewReader(s.Secret.Data[keyOwners]))
}

// passesTo reports whether a QueuePolicy gets the policy on the restored cluster. It is the previous owner, or took over from it before
// the restore.
func (o ownedPolicy) passesTo(p *v1alpha1.QueuePolicy, c *v1alpha1.WorkloadCluster) bool {
	return p.Spec.VHost == o.Owned.VHost && p.BrokerPolicyName() == o.Owned.Name &&
		(keyOf(p) == o.Object || (!o.Retains && !c.CreationTimestamp.Before(&p.CreationTimestamp)))
}

// Predecessor returns the claim that a QueuePolicy had in the backup from which a cluster was restored. Like an owner that is being
// deleted, it hands the policy over.
func (s Stored) Predecessor(p *v1alpha1.QueuePolicy, c *v1alpha1.WorkloadCluster) (claim policy.Claim, found bool) {
	all, _ := s.owners(c.Status.Restore)
	i := slices.IndexFunc(all.Policies, func(o ownedPolicy) bool { return o.passesTo(p, c) })
	if i < 0 {
		return claim, false
	}
	has := &v1alpha1.ClusterPolicyStatus{Owned: &all.Policies[i].Owned, Rollout: all.Policies[i].Rollout}
	return policy.Claim{Deleting: true, Owns: true, Has: has}, true
}
