package workloadcluster

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/reconciler"
)

// keepFlags enables the stable feature flags of the version that all nodes run, unless held. They are read when the version or the
// spec has changed or nodes have restarted, and until all are enabled; nil says that the nodes do not all run, or not the same version.
func (r *Reconciler) keepFlags(ctx context.Context, c *v1alpha1.WorkloadCluster, seen resources, answered Broker, held bool) *Flags {
	version, one := gate.OneVersion(answered.Nodes, HaveNodes(c, seen))
	if !one || answered.Err != nil {
		return nil
	}
	if FlagsKnown(c, version) {
		return &Flags{Version: version}
	}
	api, err := r.Reader.Connect(ctx, c)
	if err != nil {
		return &Flags{Problem: err.Error()}
	}
	flags, err := api.FeatureFlags(ctx)
	if err != nil {
		return &Flags{Problem: err.Error()}
	}
	out := &Flags{Version: version, Disabled: gate.Disabled(flags)}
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
