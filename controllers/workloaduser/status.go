package workloaduser

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/users"
)

// outcome is what one reconcile observed and did.
type outcome struct {
	object *v1alpha1.WorkloadUser
	// clusters that are selected, or still have to be left.
	clusters []v1alpha1.ClusterUserStatus
	// problem concerns all clusters.
	problem *status.Problem
	binding *v1alpha1.LocalSecretReference
	// revocations are the vhosts, by cluster, in which connections still have to be closed.
	revocations map[string][]string
}

// maxMessage is the length limit of a cluster's message, in bytes.
const maxMessage = 1024

// The reasons of a cluster's entry, by the condition that they affect. Any reason but Ready also affects InSync.
var (
	rejections = []string{
		v1alpha1.ReasonReservedUser, v1alpha1.ReasonTagNotAllowed, v1alpha1.ReasonRefusedByServer, v1alpha1.ReasonSecretMissing,
		v1alpha1.ReasonNameTaken, v1alpha1.ReasonInvalidSpec,
	}
	conflicts  = []string{v1alpha1.ReasonOtherWorkloadUser, v1alpha1.ReasonForeignUser}
	unobserved = []string{
		v1alpha1.ReasonClusterNotFound, v1alpha1.ReasonClusterNotReady, v1alpha1.ReasonStopped, v1alpha1.ReasonUnreachable, v1alpha1.ReasonAuthFailed,
	}
)

func entryOf(cluster, ownedIn string, result status.Problem) v1alpha1.ClusterUserStatus {
	return v1alpha1.ClusterUserStatus{Cluster: cluster, OwnedIn: ownedIn, Reason: result.Reason, Message: status.Cut(result.Message, maxMessage)}
}

// applied is the result on a cluster that has executed a plan.
func applied(plan users.Plan) *status.Problem {
	switch {
	case plan.RejectedTag != nil:
		return plan.RejectedTag
	case len(plan.MissingVHosts) > 0:
		return &status.Problem{Reason: v1alpha1.ReasonVHostNotFound, Message: fmt.Sprintf(
			"the user has no access to the vhosts %q, which do not exist: create them, or set create: true", plan.MissingVHosts)}
	case len(plan.MissingExchanges) > 0:
		missing := plan.MissingExchanges[0]
		return &status.Problem{Reason: v1alpha1.ReasonExchangeNotFound, Message: fmt.Sprintf(
			"the permissions in vhost %q are not applied, because the broker requires the exchange %q of a topic permission to exist: "+
				"declare it, or set createExchange: true", missing.VHost, missing.Exchange)}
	case plan.LockedOut:
		return &status.Problem{Reason: v1alpha1.ReasonReady, Message: "the user is locked out by a limit of 0 connections, " +
			"which a QueueMigration's fencedUsers, the cluster's limits or an administrator has set"}
	}
	return &status.Problem{Reason: v1alpha1.ReasonReady}
}

func (o outcome) status(now time.Time) v1alpha1.WorkloadUserStatus {
	u := o.object
	o.clusters = slices.SortedFunc(slices.Values(o.clusters), func(a, b v1alpha1.ClusterUserStatus) int { return strings.Compare(a.Cluster, b.Cluster) })
	for i, c := range o.clusters {
		o.clusters[i].Copied = u.Status.On(c.Cluster).Copied && u.Spec.ClusterRef != nil // also while clusterRef names it
	}
	out := v1alpha1.WorkloadUserStatus{
		ObservedGeneration: u.Generation, Conditions: slices.Clone(u.Status.Conditions),
		Username: u.Username(), Binding: o.binding, Clusters: o.clusters, Where: fmt.Sprintf("%d clusters", len(o.clusters)),
	}
	if len(o.clusters) == 1 {
		out.Where = strings.TrimPrefix(o.clusters[0].Cluster, u.Namespace+"/")
	}
	out.Revocations = o.pendingRevocations()
	accepted := status.Yes(v1alpha1.ReasonAsExpected, "the clusters accept the spec")
	conflict := status.No(v1alpha1.ReasonNoConflict, "no other user has this name")
	inSync := status.Yes(v1alpha1.ReasonAsExpected, "the brokers have the user as specified")
	if p := o.first(oneOf(unobserved)); p != nil {
		unknown := status.Unknown(p.Reason, p.Message)
		accepted, conflict, inSync = unknown, unknown, unknown
	}
	if p := o.first(func(reason string) bool { return reason != v1alpha1.ReasonReady && !oneOf(unobserved)(reason) }); p != nil {
		inSync = status.No(p.Reason, p.Message)
	}
	if p := o.first(oneOf(conflicts)); p != nil {
		conflict, inSync = status.Yes(p.Reason, p.Message), status.No(p.Reason, p.Message)
	}
	if p := o.first(oneOf(rejections)); p != nil {
		accepted = status.No(p.Reason, p.Message)
	}
	s := status.Setter{Conditions: &out.Conditions, Generation: u.Generation, Now: now}
	s.Set(v1alpha1.ConditionAccepted, accepted)
	s.Set(v1alpha1.ConditionConflict, conflict)
	s.Set(v1alpha1.ConditionInSync, inSync)
	if !u.DeletionTimestamp.IsZero() {
		s.Set(v1alpha1.ConditionDeletionBlocked, status.Yes(v1alpha1.ReasonPending, fmt.Sprintf(
			"%s. To leave the user in the broker, set the annotation %s=true", inSync.Message, v1alpha1.AnnotationOrphan)))
	}
	s.Summarize(status.Yes(v1alpha1.ReasonReady, inSync.Message), v1alpha1.ConditionAccepted, v1alpha1.ConditionInSync)
	return out
}

// pendingRevocations leaves out the clusters on which the object no longer owns the user.
func (o outcome) pendingRevocations() (out []v1alpha1.UserRevocation) {
	for _, c := range o.clusters {
		if vhosts := o.revocations[c.Cluster]; c.OwnedIn != "" && len(vhosts) > 0 {
			out = append(out, v1alpha1.UserRevocation{Cluster: c.Cluster, VHosts: vhosts})
		}
	}
	return out
}

func oneOf(reasons []string) func(string) bool {
	return func(reason string) bool { return slices.Contains(reasons, reason) }
}

// first is the first problem with a matching reason. It names its cluster if there are several.
func (o outcome) first(matches func(reason string) bool) *status.Problem {
	if o.problem != nil && matches(o.problem.Reason) {
		return o.problem
	}
	for _, c := range o.clusters {
		switch {
		case !matches(c.Reason):
		case len(o.clusters) > 1:
			return &status.Problem{Reason: c.Reason, Message: c.Cluster + ": " + c.Message}
		default:
			return &status.Problem{Reason: c.Reason, Message: c.Message}
		}
	}
	return nil
}
