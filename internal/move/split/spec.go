package split

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// What a shovel between two clusters moved in a second on two CPUs for all of them: small messages, and large ones.
const (
	usualMessages = 2500
	usualBytes    = 12 << 20
)

// Read says what a spec in a namespace asks for. Source and targets are to be filled in.
func Read(spec v1alpha1.ClusterSplitSpec, namespace string) Input {
	in := Input{Namespace: namespace, Targets: map[string]Target{}}
	for _, c := range spec.Classes {
		class := Class{Name: c.Name, VHosts: c.VHosts, Patterns: c.Queues, Target: KeyOf(RefOf(c), namespace), QueueType: broker.Quorum}
		if c.QueueType == v1alpha1.SplitToClassic {
			class.QueueType = broker.Classic
		}
		class.Strict = cmp.Or(c.Ordering, spec.Migration.Ordering) == v1alpha1.OrderingStrict
		class.Fenced, class.PeakRate = len(c.FencedUsers) > 0, numbers.Float(c.PeakRate)
		class.HasLogin = c.LoginSecretRef != nil
		class.DeclaresQuorum = c.ClientsDeclareQuorum
		class.Service = c.Service
		class.SeparatesCallers = slices.Contains(c.AllowSeparating, v1alpha1.SeparateCallers)
		class.SeparatesStreams = slices.Contains(c.AllowSeparating, v1alpha1.SeparateStreamConsumers)
		class.SeparatesPublishers = slices.Contains(c.AllowSeparating, v1alpha1.SeparatePublishers)
		in.Classes = append(in.Classes, class)
		target := in.Targets[class.Target]
		target.Name = RefOf(c).Name
		target.Templated = target.Templated || c.Target.Template != nil
		if c.Target.MessagesPerSecond != nil {
			target.Rate = numbers.Float(c.Target.MessagesPerSecond)
		}
		in.Targets[class.Target] = target
	}
	in.Options = Options{
		SharedQueues: spec.SharedQueues, LeaveUnassigned: spec.UnassignedQueues == v1alpha1.UnassignedLeave,
		Shovel:            spec.Migration.Strategy == v1alpha1.StrategyShovel,
		MessagesPerSecond: cmp.Or(float64(spec.Estimate.MessagesPerSecond), usualMessages),
		BytesPerSecond:    cmp.Or(spec.Estimate.BytesPerSecond.AsApproximateFloat64(), usualBytes),
		Throttled:         spec.Migration.MessagesPerSecond != nil, Relays: relayMode(spec), MaxInFlight: int(spec.Migration.MaxInFlight),
	}
	in.Options.AllowUnmirrored, in.Options.Budgets = spec.AllowUnmirrored, OwnBudgets(spec, namespace)
	in.Options.AcceptedDifferences = spec.AcceptedDifferences
	in.Options.ApprovedPlan = spec.ApprovedPlan
	if spec.MaxMessageSize != nil {
		in.Options.MessageSize = spec.MaxMessageSize.Value()
	}
	return in
}

func relayMode(spec v1alpha1.ClusterSplitSpec) RelayMode {
	needsRelays := func(c v1alpha1.SplitClass) bool { return c.Service || c.RollBack }
	needsMigrations := func(c v1alpha1.SplitClass) bool {
		return cmp.Or(c.Ordering, spec.Migration.Ordering) == v1alpha1.OrderingStrict || len(c.FencedUsers) > 0
	}

	switch {
	case spec.Relays == v1alpha1.RelaysNever:
		return RelaysNever
	case !HasSource(spec), slices.ContainsFunc(spec.Classes, needsRelays):
		return RelaysAlways
	case slices.ContainsFunc(spec.Classes, needsMigrations):
		return RelaysNever
	}
	return RelaysByDefault
}

// RefOf the WorkloadCluster that a class goes to. One that is made for the class has its name.
func RefOf(c v1alpha1.SplitClass) v1alpha1.PolicyClusterReference {
	if c.Target.ClusterRef != nil {
		return *c.Target.ClusterRef
	}
	return v1alpha1.PolicyClusterReference{Name: c.Name}
}

// Manifest of the WorkloadCluster that a split in a namespace makes for a class. It belongs to nobody, since it holds queues.
func Manifest(namespace, split string, c v1alpha1.SplitClass) ([]byte, error) {
	spec := map[string]any{}
	if err := json.Unmarshal(c.Target.Template.Spec.Raw, &spec); err != nil {
		return nil, err
	}
	if spec["workloadClass"] == nil {
		spec["workloadClass"] = c.Name
	}
	return json.Marshal(map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": "WorkloadCluster", "spec": spec,
		"metadata": map[string]any{"namespace": namespace, "name": c.Name, "labels": map[string]any{v1alpha1.LabelSplit: object.LabelValue(split)}},
	})
}

// KeyOf a WorkloadCluster that is named from a namespace.
func KeyOf(ref v1alpha1.PolicyClusterReference, namespace string) string {
	if ref.Namespace != "" {
		namespace = ref.Namespace
	}
	return target.ClusterKey(namespace, ref.Name)
}

// Describe adds to a target what the spec of its WorkloadCluster says. Its disks are taken to be empty, and its nodes to use little
// memory: that is what can be said of a cluster that is to be made.
func (t Target) Describe(c *v1alpha1.WorkloadCluster) Target {
	resolved, faults := desired.Resolve(c, desired.VersionPlaceholder)
	if len(faults) > 0 {
		t = t.Suppose()
		t.Unusable = faults[0]
		return t
	}
	t.Capabilities, t.Assumed = resolved.Capabilities, "assumed to be empty"
	t.Declarations, t.MessageLimit, t.Limits = DeclarationsOf(c, t.Capabilities), MessageLimitOf(c), LimitsOf(c)
	t.Denied = deniedBy(c, t.Capabilities)
	t.Offer = offer.Of(c, t.Capabilities, desired.Sources{})
	nodes := int(c.Spec.Nodes())
	t.Nodes = &nodes
	settings := tuning.Decide(c.Spec)
	if settings.DiskFreeLimit != nil {
		free := c.Spec.Storage.Size.Value() - *settings.DiskFreeLimit
		t.Disk = &free
	}
	t.Memory, t.MemoryLimit = settings.MemoryHighWatermark, settings.MemoryHighWatermark
	t.Plugins = append([]string{}, c.Spec.AllPlugins()...)
	return t
}

// Suppose that a target of which nothing is known runs the newest line.
func (t Target) Suppose() Target {
	newest, err := broker.ParseVersion(broker.NewestLine)
	if err == nil {
		t.Capabilities, err = broker.CapabilitiesOf(newest)
	}
	if err != nil {
		t.Unusable = err.Error()
	}
	t.Assumed = fmt.Sprintf("assumed to run RabbitMQ %s", broker.NewestLine)
	return t
}

// Remember the highest rates that were seen, as the last plan has them.
func Remember(classes []Class, last *v1alpha1.SplitPlan) {
	if last == nil {
		return
	}
	for i := range classes {
		for _, was := range last.Classes {
			if was.Name == classes[i].Name {
				classes[i].SeenRate = numbers.Float(was.PublishRate)
			}
		}
	}
}

// HasSource reports whether a split has a source.
func HasSource(spec v1alpha1.ClusterSplitSpec) bool { return spec.Source != v1alpha1.SplitSource{} }

// RefOfKey is the WorkloadCluster with this key.
func RefOfKey(key string) v1alpha1.PolicyClusterReference {
	namespace, name, _ := strings.Cut(key, "/")
	return v1alpha1.PolicyClusterReference{Namespace: namespace, Name: name}
}

// Clusters are those that the spec of a split names, and those that still have its relays.
func Clusters(s *v1alpha1.ClusterSplit) (out []v1alpha1.SplitSource) {
	if HasSource(s.Spec) {
		out = append(out, s.Spec.Source)
	}
	for _, c := range s.Spec.Classes {
		out = append(out, v1alpha1.SplitSource{ClusterRef: new(RefOf(c))})
	}
	for _, c := range s.Status.Clusters {
		out = append(out, v1alpha1.SplitSource{ClusterRef: new(RefOfKey(c.Name))})
	}
	return out
}

// Names tells whether the WorkloadCluster with this key is among the Clusters of a split.
func Names(s *v1alpha1.ClusterSplit, key string) bool {
	return slices.ContainsFunc(Clusters(s), func(c v1alpha1.SplitSource) bool {
		return c.ClusterRef != nil && KeyOf(*c.ClusterRef, s.Namespace) == key
	})
}

// MostClasses that a split may have.
const MostClasses = 32
