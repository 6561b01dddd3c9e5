package users

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const markerPrefix = UserMarkerPrefix

// Marker is the tag that names a user's owner in the broker. It has no UID, so ownership survives a restore of the object.
func Marker(u *v1alpha1.WorkloadUser) string { return markerPrefix + u.Namespace + "/" + u.Name }

// Reserved reports whether a username is one that the operator gives to its own accounts.
func Reserved(username string) bool {
	return username == desired.AdminUser || strings.HasPrefix(username, desired.AdminUser+"-")
}

func (in Input) reserved() bool {
	return Reserved(in.Object.Username()) || slices.Contains(in.Administrators, in.Object.Username())
}

// local reports whether the object is in the cluster's namespace, where the administrator's Secret is within reach anyway.
func (in Input) local() bool { return in.Object.Namespace == in.Cluster.Namespace }

// Rejection returns why a cluster does not accept the spec, or nil. It needs nothing from the broker.
func Rejection(in Input) *status.Problem {
	u := in.Object
	if in.reserved() {
		return &status.Problem{Reason: v1alpha1.ReasonReservedUser, Message: fmt.Sprintf(
			"user %q is not managed, because the operator uses that account on this cluster: choose another username", u.Username())}
	}
	if u.Status.Owns(in.Cluster) {
		return nil // the plan leaves a rejected tag out, so that the user loses it, and still gets a rotated password
	}
	_, rejected := in.tags()
	return rejected
}

// tags returns those of the spec that the cluster allows, and why it rejects one of the others.
func (in Input) tags() (allowed []string, rejected *status.Problem) {
	u := in.Object
	for _, tag := range u.Spec.Tags {
		switch {
		case tag == v1alpha1.TagAdministrator && in.copied():
			allowed = append(allowed, in.standIns()...)
		case !in.local() && (tag == v1alpha1.TagAdministrator || tag == v1alpha1.TagImpersonator):
			rejected = &status.Problem{Reason: v1alpha1.ReasonTagNotAllowed, Message: fmt.Sprintf(
				"the tag %s is not allowed from another namespace: remove it, or create the WorkloadUser in namespace %s", tag, in.Cluster.Namespace)}
		case tag == v1alpha1.TagPolicymaker && !in.Cluster.GrantsPolicies(u.Namespace):
			rejected = &status.Problem{Reason: v1alpha1.ReasonTagNotAllowed, Message: fmt.Sprintf(
				"the tag %s is not allowed, because the cluster does not list namespace %s in spec.access.policyNamespaces: remove the tag, or add the grant", tag, u.Namespace)}
		default:
			allowed = append(allowed, string(tag))
		}
	}
	return allowed, rejected
}

// claims are those of the object and its rivals. The broker's marker decides; the status counts where that names no active object.
func (in Input) claims() (mine policy.Claim, others []policy.Claim) {
	marked := func(u *v1alpha1.WorkloadUser) bool { return in.Have != nil && slices.Contains(in.Have.Tags, Marker(u)) }
	active := func(u *v1alpha1.WorkloadUser) bool {
		return u.DeletionTimestamp.IsZero() && UserIsFor(u, in.Cluster)
	}
	all := []*v1alpha1.WorkloadUser{in.Object}
	for _, u := range in.Rivals {
		// The marker of any other rival came with a copy of its user, or stayed on a retained one.
		if UserIsFor(u, in.Cluster) || u.Status.Owns(in.Cluster) {
			all = append(all, u)
		}
	}
	decided := slices.ContainsFunc(all, func(u *v1alpha1.WorkloadUser) bool { return marked(u) && active(u) })
	for _, u := range all {
		others = append(others, policy.Claim{
			Namespace: u.Namespace, Name: u.Name, Created: u.CreationTimestamp.Time,
			Owns: marked(u) || !decided && u.Status.Owns(in.Cluster), Deleting: !active(u),
		})
	}
	return others[0], others[1:]
}

// Conflict returns why the object may not write the broker's user, or nil.
func Conflict(in Input) *status.Problem {
	mine, others := in.claims()
	owners := slices.DeleteFunc(others, func(c policy.Claim) bool { return !c.Owns })
	holder := policy.Ranked(mine, owners)[0]
	if holder == mine {
		// An owner that is leaving hands the user over within its namespace only: open connections would get the new permissions.
		switch {
		case mine.Owns || in.Have == nil:
			return nil
		case len(owners) == 0:
			return foreign(in)
		case owners[0].Namespace == mine.Namespace || in.local() && in.Object.Spec.Adopt:
			return nil
		}
		holder = owners[0]
	}
	return &status.Problem{Reason: v1alpha1.ReasonOtherWorkloadUser, Message: fmt.Sprintf(
		"WorkloadUser %s/%s owns user %q: delete one of the two, or choose another username", holder.Namespace, holder.Name, in.Object.Username())}
}

// protectedByOthers reports whether the broker's user has the tag protected, and no WorkloadUser has ever written it.
func (in Input) protectedByOthers() bool {
	return in.Have.Protected() && !slices.ContainsFunc(in.Have.Tags, func(tag string) bool { return strings.HasPrefix(tag, markerPrefix) })
}

// foreign decides on the adoption of a user that no object owns. Its details are reported only to an object that knows its password.
func foreign(in Input) *status.Problem {
	conflict := func(detail string) *status.Problem {
		return &status.Problem{Reason: v1alpha1.ReasonForeignUser, Message: fmt.Sprintf(
			"the broker has a user %q that this object did not create, and %s", in.Object.Username(), detail)}
	}
	switch knows := in.samePassword(); {
	case in.protectedByOthers() && (in.local() || knows):
		return conflict("it has the tag protected: choose another username, or remove the tag with rabbitmqctl set_user_tags")
	case in.local() && in.Object.Spec.Adopt:
		return nil
	case !in.local() && !KnowsPassword(in.Object): // a hash, or the lack of one, does not prove that the user is this namespace's
		return conflict("only its password can adopt it from another namespace: choose another username, or use password.secretRef")
	case in.local() && !knows:
		return conflict("its password differs: choose another username, supply its password with password.secretRef, or set adopt: true to overwrite it")
	case !knows:
		return conflict("its password differs: choose another username, or supply its password with password.secretRef")
	case !in.local() && slices.Contains(in.Have.Tags, broker.Administrator):
		return conflict("an administrator cannot be adopted from another namespace: choose another username")
	case in.Object.Spec.Adopt:
		return nil
	}
	remarked := *in.Have
	remarked.Tags = slices.DeleteFunc(slices.Clone(remarked.Tags), func(tag string) bool { return strings.HasPrefix(tag, markerPrefix) })
	remarked.Tags = append(remarked.Tags, Marker(in.Object))
	in.Have = &remarked
	if plan := PlanOf(in); len(plan.Actions) > 0 {
		return conflict(plan.Differences() + ": change the spec to match, or set adopt: true to overwrite it")
	}
	return nil
}

// Restored returns the restored clusters to which u applies, and on which it records no ownership. They may have its user, as it was at
// the time of their backup.
func Restored(u *v1alpha1.WorkloadUser, clusters []*v1alpha1.WorkloadCluster) (out []target.Target) {
	for _, c := range clusters {
		if c.Status.Restore != nil && !c.Restoring() && UserIsFor(u, c) && !u.Status.Owns(c) {
			out = append(out, target.Target{Key: target.ClusterKey(c.Namespace, c.Name), Cluster: c})
		}
	}
	return out
}
