package workloadcluster

import (
	"context"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/reconciler"
)

// featureFlags enables the stable feature flags of the version that all nodes run, unless paused. They are read when the version or the
// spec has changed or nodes have restarted, and until all are enabled.
func (r *Reconciler) featureFlags(ctx context.Context, s *state) error {
	c := s.Object
	version, one := gate.OneVersion(s.Broker.Nodes, HaveNodes(s))
	if !one || s.Broker.Err != nil {
		return nil
	}
	if FlagsKnown(c, version) {
		s.Flags = &Flags{Version: version}
		return nil
	}
	api, err := r.Reader.Connect(ctx, c)
	if err != nil {
		s.Flags = &Flags{Problem: err.Error()}
		return nil
	}
	flags, err := api.FeatureFlags(ctx)
	if err != nil {
		s.Flags = &Flags{Problem: err.Error()}
		return nil
	}
	s.Flags = &Flags{Version: version, Disabled: gate.Disabled(flags)}
	if c.Spec.Paused || desired.Adopting(c) || c.Spec.Update.FeatureFlags == v1alpha1.FeatureFlagsKeep {
		return nil
	}
	for _, name := range s.Flags.Disabled {
		if err := api.EnableFeatureFlag(ctx, name); err != nil {
			s.Flags.Problem = err.Error()
			return nil
		}
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "FeatureFlagEnabled", "Enable", "%s", reconciler.Note("enabled the feature flag "+name+" of RabbitMQ "+version))
	}
	return nil
}
