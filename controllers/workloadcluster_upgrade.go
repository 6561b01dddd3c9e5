package controllers

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/status"
)

// mayUpgrade answers why the nodes may not get the version that the spec says; nil if they may, or if they have it.
func (r *WorkloadClusterReconciler) mayUpgrade(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, resolved desired.Resolved) *status.Problem {
	facts := observe.Upgrade(c, seen, answered, resolved)
	next := gate.NextUpgrade(facts)
	if next.Verb == gate.UpgradeAsk {
		found, err := r.Reader.InTheWay(ctx, c, seen, answered, resolved.Capabilities)
		if facts.Found = found; err != nil {
			facts.FoundSilent = err.Error()
		}
		next = gate.NextUpgrade(facts)
	}
	switch next.Verb {
	case gate.UpgradeRefuse:
		return &status.Problem{Reason: v1alpha1.ReasonUpgradeRefused, Message: next.Why}
	case gate.UpgradeWait:
		return &status.Problem{Reason: v1alpha1.ReasonUpgradeWaits, Message: next.Why}
	case gate.UpgradeGo:
		if err := r.saveBefore(ctx, c); err != nil {
			return &status.Problem{Reason: v1alpha1.ReasonUpgradeWaits, Message: err.Error()}
		}
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "Upgrade", "Upgrade", "%s", reconciler.Note("the nodes get another version: "+next.Why))
	}
	return nil
}

// lookAhead says what later versions take away, and what is in the way of the next line, before anybody asks for it. nil leaves what was said: it is asked for once in some
// polls, and while all nodes run one version.
func (r *WorkloadClusterReconciler) lookAhead(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker) *status.Ahead {
	text, one := gate.OneVersion(answered.Nodes, observe.HaveNodes(c, seen))
	version, err := broker.ParseVersion(text)
	if !one || err != nil || answered.Err != nil {
		return nil
	}
	next, further := broker.NextLine(version)
	unknown := (*status.Ahead)(nil)
	if !further { // nothing is in the way of what there is not
		next, unknown = version, &status.Ahead{Deprecated: c.Status.DeprecatedFeaturesUsed}
	}
	target, err := broker.CapabilitiesOf(next)
	if err != nil || !r.Reader.LookAhead(c, answered) {
		return unknown
	}
	found, err := r.Reader.Ahead(ctx, c, answered, target)
	if err != nil {
		return unknown
	}
	out := &status.Ahead{Deprecated: found.Deprecated}
	if further {
		facts := observe.Upgrade(c, seen, answered, desired.Resolved{Capabilities: target})
		facts.Found = found
		out.Line, out.InTheWay = next.Line(), facts.InTheWay(version)
	}
	return out
}

// recordVersions writes on each volume claim what runs on it.
func (r *WorkloadClusterReconciler) recordVersions(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker) error {
	return r.Writer.Edits(ctx, desired.RecordVersions(c, seen.Claims, answered.Nodes, answered.Overview))
}

// keepFlags enables the stable feature flags of the version that all nodes run, unless held. They are read when the version or the
// spec has changed or nodes have restarted, and until all are enabled; nil says that the nodes do not all run, or not the same version.
func (r *WorkloadClusterReconciler) keepFlags(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, held bool) *status.Flags {
	version, one := gate.OneVersion(answered.Nodes, observe.HaveNodes(c, seen))
	if !one || answered.Err != nil {
		return nil
	}
	if status.FlagsKnown(c, version) {
		return &status.Flags{Version: version}
	}
	api, err := r.Reader.Connect(ctx, c)
	if err != nil {
		return &status.Flags{Problem: err.Error()}
	}
	flags, err := api.FeatureFlags(ctx)
	if err != nil {
		return &status.Flags{Problem: err.Error()}
	}
	out := &status.Flags{Version: version, Disabled: gate.Disabled(flags)}
	if held || c.Spec.Update.FeatureFlags == v1alpha1.FeatureFlagsKeep {
		return out
	}
	for _, name := range out.Disabled {
		if err := api.EnableFeatureFlag(ctx, name); err != nil {
			out.Problem = err.Error()
			return out
		}
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "FeatureFlagEnabled", "Enable", "%s", reconciler.Note("enabled the feature flag "+name+" of RabbitMQ "+version))
	}
	return out
}
