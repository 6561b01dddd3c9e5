package controllers

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/status"
)

// resolve answers what the spec and all that it takes from elsewhere mean, or why nothing may be applied. Of a paused cluster only the spec
// is looked at.
func (r *WorkloadClusterReconciler) resolve(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, volumes desired.Volumes, answered status.Broker, made *made) (resolved desired.Resolved, problem *status.Problem, err error) {
	made.tls, problem, err = r.planTLS(ctx, c, seen) // first: it is renewed whatever else is wrong
	resolved, faults := desired.Resolve(c, r.ImageTemplate)
	if faults = slices.Concat(faults, desired.NetworkFaults(c, r.Manager), volumes.Faults); len(faults) > 0 {
		return resolved, &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: strings.Join(faults, "; ")}, nil
	}
	if problem != nil || err != nil || c.Spec.Paused {
		return resolved, problem, err
	}
	sources, err := r.Reader.Sources(ctx, c)
	if err != nil {
		return resolved, nil, err
	}
	if problem := cmp.Or(missing("configFrom", sources.Config), missing("envFrom", sources.Env), missing("advancedConfigFrom", sources.Advanced)); problem != nil {
		return resolved, problem, nil
	}
	resolved.Sourced, faults = sources.Read(c.Spec, resolved.Capabilities)
	if faults = append(faults, desired.LockoutFaults(c, resolved.Lines)...); len(faults) > 0 {
		return resolved, &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: strings.Join(faults, "; ")}, nil
	}
	if problem := r.mayUpgrade(ctx, c, seen, answered, resolved); problem != nil {
		return resolved, problem, nil
	}
	return resolved, nil, r.Reader.ConfigSecret(ctx, c, seen)
}

// missing names the sources that do not exist.
func missing(field string, sources []desired.Source) *status.Problem {
	var names []string
	for _, source := range sources {
		if !source.Found {
			names = append(names, source.String())
		}
	}
	if len(names) == 0 {
		return nil
	}
	return &status.Problem{Reason: v1alpha1.ReasonSourceMissing, Message: field + ": " + strings.Join(names, " and ") +
		" does not exist in this namespace. Nothing is changed until it does; nodes that run keep what they have"}
}
