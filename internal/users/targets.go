package users

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// UserTargets is Targets for a WorkloadUser.
func UserTargets(u *v1alpha1.WorkloadUser, clusters []*v1alpha1.WorkloadCluster) (out []target.Target, problem *status.Problem) {
	if ref := u.Spec.ClusterRef; ref != nil {
		out = []target.Target{target.Granted(u.Namespace, *ref, clusters, "userNamespaces", (*v1alpha1.WorkloadCluster).GrantsUsers)}
		out = withCopies(u, out[0], clusters)
	} else {
		out, problem = target.Selected("WorkloadUser", clusters, func(c *v1alpha1.WorkloadCluster) bool { return UserIsFor(u, c) })
	}
	for i, t := range out {
		if t.Reason == v1alpha1.ReasonStopped {
			out[i].Message = fmt.Sprintf("WorkloadCluster %s is stopped (replicas is 0): the user is reconciled when it starts", t.Cluster.Name)
		}
	}
	return out, problem
}

// withCopies adds to the cluster of clusterRef those to which splits have copied the user. They take its place once it is deleted.
func withCopies(u *v1alpha1.WorkloadUser, named target.Target, clusters []*v1alpha1.WorkloadCluster) (out []target.Target) {
	exists := false
	for _, c := range clusters {
		key := target.ClusterKey(c.Namespace, c.Name)
		exists = exists || (key == named.Key && c.DeletionTimestamp.IsZero())
		if UserIsCopy(u, c) && UserIsFor(u, c) {
			out = append(out, target.Running(target.Target{Key: key, Cluster: c}))
		}
	}
	if exists || len(out) == 0 {
		out = slices.Insert(out, 0, named)
	}
	return out
}

// UserRefKey is the key of the cluster that clusterRef names; "" with a clusterSelector.
func UserRefKey(u *v1alpha1.WorkloadUser) string {
	if ref := u.Spec.ClusterRef; ref != nil {
		return target.ClusterKey(cmp.Or(ref.Namespace, u.Namespace), ref.Name)
	}
	return ""
}

// UserIsCopy reports whether a WorkloadUser with clusterRef owns a copy of its user on another cluster.
func UserIsCopy(u *v1alpha1.WorkloadUser, c *v1alpha1.WorkloadCluster) bool {
	key := target.ClusterKey(c.Namespace, c.Name)
	return u.Spec.ClusterRef != nil && u.Status.On(key).Copied && key != UserRefKey(u) && u.Status.Owns(c)
}

// UserIsFor is IsFor for a WorkloadUser.
func UserIsFor(u *v1alpha1.WorkloadUser, c *v1alpha1.WorkloadCluster) bool {
	if !c.DeletionTimestamp.IsZero() || !c.GrantsUsers(u.Namespace) {
		return false
	}
	if u.Spec.ClusterRef != nil {
		return target.ClusterKey(c.Namespace, c.Name) == UserRefKey(u) || UserIsCopy(u, c)
	}
	return u.Spec.ClusterSelector != nil && target.Selects(u.Namespace, *u.Spec.ClusterSelector, c)
}

// UserMarkerPrefix begins the tag that names the WorkloadUser of a user in the broker.
const UserMarkerPrefix = ownership.UserTagPrefix

// WithoutUsers removes from an import the users that WorkloadUsers own on a cluster, with their permissions. It also removes the users
// of WorkloadUsers that were deleted or have no grant, because nothing would revoke those logins again.
func WithoutUsers(c *v1alpha1.WorkloadCluster, users []v1alpha1.WorkloadUser, d definitions.Document) (definitions.Document, []definitions.Finding) {
	taken, granted := map[string]string{}, map[string]bool{}
	for i := range users {
		u := &users[i]
		if granted[u.Namespace+"/"+u.Name] = c.GrantsUsers(u.Namespace); u.Status.Owns(c) {
			taken[u.Username()] = "is managed by WorkloadUser " + u.Namespace + "/" + u.Name
		}
	}
	for _, u := range d.Users {
		for _, tag := range u.Tags {
			if owner, marked := strings.CutPrefix(tag, UserMarkerPrefix); marked && !granted[owner] && taken[u.Name] == "" {
				taken[u.Name] = "belongs to WorkloadUser " + owner + ", which does not exist or has no grant"
			}
		}
	}
	return d.Without(func(o definitions.Object) string { return taken[o.User] })
}
