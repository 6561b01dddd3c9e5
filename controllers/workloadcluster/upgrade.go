package workloadcluster

import (
	"context"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// beginUpgrade answers why the nodes may not get the version that the spec says; nil if they may, or if they have it.
// Before they get it, it saves the definitions.
func (r *Reconciler) beginUpgrade(ctx context.Context, s *state, resolved desired.Resolved) *status.Problem {
	facts := Upgrade(s, resolved)
	next := gate.NextUpgrade(facts)
	if next.Verb == gate.UpgradeAsk {
		found, err := InTheWay(ctx, r.Reader, s, resolved.Capabilities)
		if facts.Found = found; err != nil {
			facts.FoundSilent = err.Error()
		} else {
			s.Upgrading = found.Changes
		}
		next = gate.NextUpgrade(facts)
	}
	if next.Verb == gate.UpgradeNone {
		next = r.nextPatch(ctx, s, resolved)
	}
	switch next.Verb {
	case gate.UpgradeRefuse:
		return &status.Problem{Reason: v1alpha1.ReasonUpgradeRefused, Message: next.Why}
	case gate.UpgradeWait:
		return &status.Problem{Reason: v1alpha1.ReasonUpgradeWaits, Message: next.Why}
	case gate.UpgradeGo:
		if err := r.saveBefore(ctx, s.Object); err != nil {
			return &status.Problem{Reason: v1alpha1.ReasonUpgradeWaits, Message: err.Error()}
		}
		if problem := r.prepareChanges(ctx, s, s.Upgrading); problem != nil {
			return problem
		}
		if waits := facts.AwaitsRelays(); waits != "" {
			return &status.Problem{Reason: v1alpha1.ReasonUpgradeWaits, Message: waits}
		}
		r.Events.Eventf(s.Object, nil, corev1.EventTypeNormal, "Upgrade", "Upgrade", "%s", reconciler.Note("upgrading RabbitMQ: "+next.Why))
	}
	return nil
}

// lookAhead says what later versions take away, and what is in the way of the next line, before anybody asks for it. nil leaves what was said: it is asked for once in some
// polls, and while all nodes run one version.
func (r *Reconciler) lookAhead(ctx context.Context, s *state) *Ahead {
	c := s.Object
	text, one := gate.OneVersion(s.Broker.Nodes, HaveNodes(s))
	version, err := broker.ParseVersion(text)
	if !one || err != nil || s.Broker.Err != nil {
		return nil
	}
	next, further := broker.NextLine(version)
	unknown := (*Ahead)(nil)
	if !further { // nothing is in the way of what there is not
		next, unknown = version, &Ahead{Deprecated: c.Status.DeprecatedFeaturesUsed}
	}
	target, err := broker.CapabilitiesOf(next)
	if err != nil || !r.LookAhead(c, s.Broker) {
		return unknown
	}
	found, err := observeAhead(ctx, r.Reader, s, target)
	if err != nil {
		return unknown
	}
	out := &Ahead{Deprecated: found.Deprecated, Changes: found.Changes}
	if further {
		sources, err := Sources(ctx, r.Reader, c)
		if err != nil {
			return unknown
		}
		facts := Upgrade(s, desired.Resolved{Capabilities: target})
		facts.Found = found
		out.Line, out.InTheWay = next.Line(), append(facts.InTheWay(version), desired.ConfigBlockers(c, sources, target)...)
	}
	return out
}

// Upgrade is what package gate decides on another version by, as far as it costs nothing more to know.
func Upgrade(s *state, resolved desired.Resolved) gate.Upgrade {
	c := s.Object
	out := gate.Upgrade{Target: resolved.Capabilities, Nodes: s.Broker.Nodes, BrokerSilent: silent(s.Broker), Ephemeral: c.Spec.Storage.Ephemeral}
	out.Last, _ = broker.ParseVersion(c.Status.Version)
	if set := s.StatefulSet; set != nil {
		out.Exists = true
		line := set.Annotations[v1alpha1.AnnotationLine]
		out.Deployed = line == out.Target.Version.Line() || line == "" && desired.ImageOf(set.Spec.Template.Spec.Containers) == resolved.Image
	}
	data := desired.DataVersions(c, s.Claims)
	for _, claim := range slices.Sorted(maps.Keys(data)) {
		out.Data = append(out.Data, gate.DataVersion{Claim: claim, Version: data[claim]})
	}
	for _, line := range c.Spec.Config {
		if line.Value == "true" {
			out.Permitted = append(out.Permitted, line.Key)
		}
	}
	for _, line := range kept(s, resolved).Config {
		out.Permitted = append(out.Permitted, line.Key)
	}
	out.Accepted = strings.Fields(strings.ReplaceAll(c.Annotations[v1alpha1.AnnotationAcceptChanges], ",", " "))
	return out
}

// InTheWay asks the broker what may be in the way of another version line, the names of queues included.
func InTheWay(ctx context.Context, r observe.Reader, s *state, target broker.Capabilities) (*gate.UpgradeFound, error) {
	out, err := observeAhead(ctx, r, s, target)
	if err != nil || out.Mirroring == nil {
		return out, err
	}
	queues, err := Queues(ctx, r, s, false)
	out.Mirrored = []string{}
	for i := range queues {
		if len(queues[i].Mirrors) > 0 && ownership.OfQueue(&queues[i]) != ownership.Split {
			out.Mirrored = append(out.Mirrored, gate.Name(&queues[i]))
		}
	}
	return out, err
}

// observeAhead is what InTheWay asks for but the names of mirrored queues.
func observeAhead(ctx context.Context, r observe.Reader, s *state, target broker.Capabilities) (*gate.UpgradeFound, error) {
	api, err := r.Connect(ctx, s.Object)
	if err != nil {
		return nil, err
	}
	version, err := broker.ParseVersion(s.Broker.Overview.RabbitMQVersion)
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
	if out.Changes, err = observeChanges(ctx, r, s, target.Version); err != nil {
		return nil, err
	}
	if capabilities.MirroredQueues && !target.MirroredQueues {
		out.Mirroring, err = mirroring(ctx, api)
	}
	return out, err
}

// LookAhead tells whether it is time to ask what is in the way of the next version line, and remembers that it was done. A change of the spec or the
// version is looked at once.
func (r *Reconciler) LookAhead(c *v1alpha1.WorkloadCluster, b Broker) bool {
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
	inventory := observe.InventoryOf(ctx, api, len(vhosts), broker.InventoryParts{})
	for _, vhost := range vhosts {
		ordinary, operator, err := vhostReader{api, vhost, inventory[vhost]}.policies(ctx)
		if err != nil && !broker.IsNotFound(err) {
			return nil, err
		}
		for _, p := range slices.Concat(ordinary, operator) {
			inherited := ownership.OfPolicy(p.Name) == ownership.Split // it loses the keys when the user's policy does
			if !inherited && slices.ContainsFunc(slices.Collect(maps.Keys(p.Definition)), broker.IsMirrorKey) {
				names = append(names, gate.Name(&broker.Queue{VHost: vhost, Name: p.Name}))
			}
		}
	}
	slices.Sort(names)
	return names, nil
}
