package observe

import (
	"context"
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/status"
)

// Upgrade is what package gate decides on another version by, as far as it costs nothing more to know.
func Upgrade(c *v1alpha1.WorkloadCluster, seen Cluster, b status.Broker, resolved desired.Resolved) gate.Upgrade {
	out := gate.Upgrade{Target: resolved.Capabilities, Nodes: b.Nodes, BrokerSilent: silent(b), Ephemeral: c.Spec.Storage.Ephemeral}
	out.Last, _ = broker.ParseVersion(c.Status.Version)
	if set := seen.StatefulSet; set != nil {
		out.Exists = true
		line := set.Annotations[v1alpha1.AnnotationLine]
		out.Deployed = line == out.Target.Version.Line() || line == "" && desired.ImageOf(set.Spec.Template.Spec.Containers) == resolved.Image
	}
	data := desired.DataVersions(c, seen.Claims)
	for _, claim := range slices.Sorted(maps.Keys(data)) {
		out.Data = append(out.Data, gate.DataVersion{Claim: claim, Version: data[claim]})
	}
	for _, line := range c.Spec.Config {
		if line.Value == "true" {
			out.Permitted = append(out.Permitted, line.Key)
		}
	}
	return out
}

func silent(b status.Broker) string {
	switch {
	case !b.Asked:
		return "no node is ready to be asked"
	case b.Err != nil:
		return b.Err.Error()
	}
	return ""
}

// InTheWay asks the broker what may be in the way of another version line, the names of queues included.
func (r Reader) InTheWay(ctx context.Context, c *v1alpha1.WorkloadCluster, seen Cluster, b status.Broker, target broker.Capabilities) (*gate.UpgradeFound, error) {
	out, err := r.Ahead(ctx, c, b, target)
	if err != nil || out.Mirroring == nil {
		return out, err
	}
	queues, err := r.Queues(ctx, c, seen, b, false)
	out.Mirrored = []string{}
	for i := range queues {
		if len(queues[i].Mirrors) > 0 {
			out.Mirrored = append(out.Mirrored, gate.Name(&queues[i]))
		}
	}
	return out, err
}

// Ahead is what InTheWay asks for but the queues, which may be many thousands.
func (r Reader) Ahead(ctx context.Context, c *v1alpha1.WorkloadCluster, b status.Broker, target broker.Capabilities) (*gate.UpgradeFound, error) {
	api, err := r.Connect(ctx, c)
	if err != nil {
		return nil, err
	}
	version, err := broker.ParseVersion(b.Overview.RabbitMQVersion)
	if err != nil {
		return nil, err
	}
	capabilities, err := broker.CapabilitiesOf(version)
	if err != nil {
		return nil, err
	}
	out := &gate.UpgradeFound{}
	if out.Flags, err = api.FeatureFlags(ctx); err != nil {
		return nil, err
	}
	if capabilities.DeprecatedFeatures {
		if out.Deprecated, err = api.DeprecatedInUse(ctx); err != nil {
			return nil, err
		}
		slices.Sort(out.Deprecated)
	}
	if capabilities.MirroredQueues && !target.MirroredQueues {
		out.Mirroring, err = mirroring(ctx, api)
	}
	return out, err
}

// LookAhead tells whether it is time to ask what is in the way of the next version line, and remembers that it was done. A change of the spec or the
// version is looked at once.
func (r Reader) LookAhead(c *v1alpha1.WorkloadCluster, b status.Broker) bool {
	due := r.due(string(c.UID) + "/ahead")
	return due || c.Generation != c.Status.ObservedGeneration || b.Overview.RabbitMQVersion != c.Status.Version
}

// mirroring are the policies, operator policies too, with keys of mirrors.
func mirroring(ctx context.Context, api broker.Client) ([]string, error) {
	names := []string{}
	vhosts, err := api.VHosts(ctx)
	if err != nil {
		return nil, err
	}
	for _, vhost := range vhosts {
		for _, list := range []func(context.Context, string) ([]broker.Policy, error){api.Policies, api.OperatorPolicies} {
			policies, err := list(ctx, vhost)
			if err != nil && !broker.IsNotFound(err) {
				return nil, err
			}
			for _, p := range policies {
				if slices.ContainsFunc(slices.Collect(maps.Keys(p.Definition)), broker.IsMirrorKey) {
					names = append(names, gate.Name(&broker.Queue{VHost: vhost, Name: p.Name}))
				}
			}
		}
	}
	slices.Sort(names)
	return names, nil
}
