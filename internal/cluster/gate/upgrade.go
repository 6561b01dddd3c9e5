package gate

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Upgrade are all that a decision on another version line depends on.
type Upgrade struct {
	Target broker.Capabilities
	// Data is what the volumes were last used by, as far as it was recorded.
	Data []DataVersion
	// Last version that the cluster reported; the zero value if it never did.
	Last broker.Version
	// Deployed: the StatefulSet has the target's line already, if only by an image that has to be corrected. Exists: there is one.
	Deployed, Exists bool
	// Ephemeral: a node that restarts has an empty disk.
	Ephemeral    bool
	BrokerSilent string
	Nodes        []broker.Node
	// Permitted are keys of rabbitmq.conf that the spec sets to true.
	Permitted []string
	// Accepted are the names of changes that do not block the upgrade.
	Accepted []string
	// Found is what only the broker can say; nil before it was asked.
	Found       *UpgradeFound
	FoundSilent string
}

// DataVersion is the version of RabbitMQ that last ran on a volume.
type DataVersion struct {
	Claim   string
	Version broker.Version
}

// UpgradeFound is what may be in the way of another version line.
type UpgradeFound struct {
	Flags []broker.FeatureFlag
	// Deprecated features in use; nil when the broker does not know which.
	Deprecated []string
	// Mirroring are policies with ha-* keys, Mirrored are queues with mirrors; nil when they were not read.
	Mirroring, Mirrored []string
	Changes             []FoundChange
}

// UpgradeVerb says what may happen.
type UpgradeVerb string

// The verbs of upgrading.
const (
	// UpgradeNone: the line stays, or the nodes are on their way already.
	UpgradeNone UpgradeVerb = "none"
	// UpgradeAsk the broker what is in the way, and the question again.
	UpgradeAsk    UpgradeVerb = "ask"
	UpgradeWait   UpgradeVerb = "wait"
	UpgradeRefuse UpgradeVerb = "refuse"
	// UpgradeGo: the first node may get the new version.
	UpgradeGo UpgradeVerb = "go"
)

// UpgradeDecision is what may happen, and why not.
type UpgradeDecision struct {
	Verb UpgradeVerb
	Why  string
}

const instead = "or create a second WorkloadCluster and move the queues"

// NextUpgrade decides whether the nodes may get the version that the spec says. Nothing is asked of the broker while the line stays.
func NextUpgrade(f Upgrade) UpgradeDecision {
	found := f.versions()
	others := false
	for _, one := range found {
		if fault := broker.UpgradeFault(one.Version, f.Target.Version); fault != "" {
			return UpgradeDecision{UpgradeRefuse, fmt.Sprintf("%s RabbitMQ %s: %s. Set version to the current one or to the next upgrade step; %s", one.Claim, one.Version, fault, instead)}
		}
		others = others || one.Version.Line() != f.Target.Version.Line()
	}
	switch {
	case !others || f.Deployed:
		return UpgradeDecision{Verb: UpgradeNone}
	case f.Ephemeral:
		return UpgradeDecision{UpgradeRefuse, f.emptyDisks(found[0].Version) + ": set version to the current one, " + instead}
	case !f.Exists:
		return UpgradeDecision{UpgradeRefuse, fmt.Sprintf("%s RabbitMQ %s, and the blockers of an upgrade to %s can only be checked on a running "+
			"cluster: create the cluster with version %s, and upgrade it when it is ready",
			found[0].Claim, found[0].Version, f.Target.Version.Line(), found[0].Version.Line())}
	case f.BrokerSilent != "":
		return UpgradeDecision{UpgradeWait, "cannot check for upgrade blockers: " + f.BrokerSilent}
	case f.FoundSilent != "":
		return UpgradeDecision{UpgradeWait, "cannot check for upgrade blockers: " + f.FoundSilent}
	case f.Found == nil:
		return UpgradeDecision{UpgradeAsk, "checking the broker for upgrade blockers"}
	}
	return f.judge(found)
}

// Complete reports whether every node and volume of a known version has the target's release series.
func (f Upgrade) Complete() bool {
	return !slices.ContainsFunc(f.versions(), func(one DataVersion) bool { return one.Version.Line() != f.Target.Version.Line() })
}

// versions that the cluster's data has been used by.
func (f Upgrade) versions() []DataVersion {
	var out []DataVersion
	for _, d := range f.Data {
		out = append(out, DataVersion{"PersistentVolumeClaim " + d.Claim + " holds data of", d.Version})
	}
	for _, node := range f.Nodes {
		if v, err := broker.ParseVersion(node.RabbitMQVersion); err == nil && node.Running {
			out = append(out, DataVersion{"node " + node.Name + " runs", v})
		}
	}
	if len(out) == 0 && f.Last != (broker.Version{}) {
		out = append(out, DataVersion{"the cluster ran", f.Last})
	}
	return out
}

func (f Upgrade) judge(found []DataVersion) UpgradeDecision {
	line, to := found[0].Version.Line(), f.Target.Version.Line()
	if n := slices.IndexFunc(f.Nodes, func(n broker.Node) bool { return !n.Running }); n >= 0 {
		return UpgradeDecision{UpgradeWait, fmt.Sprintf("node %s is not running: all nodes must be running before the upgrade starts",
			f.Nodes[n].Name)}
	}
	if why := vhostFault(f.Nodes...); why != "" {
		return UpgradeDecision{UpgradeWait, why + "; all vhosts must be running before the upgrade starts"}
	}
	if reasons := f.refusals(line); len(reasons) > 0 {
		return UpgradeDecision{UpgradeRefuse, strings.Join(reasons, "; ") + "; " + instead}
	}
	if why := f.flagsOff(line); why != "" {
		return UpgradeDecision{UpgradeWait, why}
	}
	if reasons := f.unchecked(); len(reasons) > 0 {
		return UpgradeDecision{UpgradeWait, strings.Join(reasons, "; ")}
	}
	return UpgradeDecision{Verb: UpgradeGo, Why: fmt.Sprintf("%s to %s: no blockers; see status.upgrade.changes", line, to)}
}

// InTheWay is what keeps nodes that all run one version from the target now, each with the way out. It takes no more than Found.
func (f Upgrade) InTheWay(from broker.Version) (out []string) {
	if fault := broker.UpgradeFault(from, f.Target.Version); fault != "" {
		out = append(out, fault)
	}
	if f.Ephemeral {
		out = append(out, f.emptyDisks(from))
	}
	out = append(out, f.refusals(from.Line())...)
	if why := f.flagsOff(from.Line()); why != "" {
		out = append(out, why)
	}
	return append(out, f.unchecked()...)
}

func (f Upgrade) emptyDisks(from broker.Version) string {
	return fmt.Sprintf("with storage.ephemeral, each node would start on %s with an empty disk and have to join a cluster that runs %s", f.Target.Version.Line(), from.Line())
}

// refusals are what somebody has to give up before nodes of a line get the target.
func (f Upgrade) refusals(line string) (reasons []string) {
	to := f.Target.Version.Line()
	mirrors := !f.Target.MirroredQueues && len(f.Found.Mirroring)+len(f.Found.Mirrored) > 0
	if mirrors {
		names := "policies " + none(f.Found.Mirroring)
		if f.Found.Mirrored != nil {
			names += "; queues " + none(f.Found.Mirrored)
		}
		reasons = append(reasons, fmt.Sprintf("%s does not support mirrored queues, so each would be left on one node: %s. Convert them to quorum "+
			"queues first, with a QueueMigration without target", to, names))
	}
	reasons = append(reasons, f.denied(mirrors)...)
	if line == "3.13" && slices.Contains(f.Found.Flags, broker.FeatureFlag{Name: "khepri_db", Enabled: true, Stability: "experimental"}) {
		reasons = append(reasons, "RabbitMQ 3.13 with the experimental feature flag khepri_db cannot be upgraded")
	}
	return append(reasons, f.breaking()...)
}

func (f Upgrade) flagsOff(line string) string {
	flags := Disabled(f.Found.Flags)
	if len(flags) == 0 {
		return ""
	}
	slices.Sort(flags)
	return fmt.Sprintf("stable feature flags of %s are disabled, which %s may need: %s", line, f.Target.Version.Line(), List(flags))
}

// denied are the deprecated features in use with which the new line does not start. Mirrored queues may have been named already.
func (f Upgrade) denied(mirrors bool) (out []string) {
	to := f.Target.Version.Line()
	for _, feature := range f.Found.Deprecated {
		denied, permittable := f.Target.Denies(feature)
		key := broker.PermitKey(feature)
		switch {
		case !denied || mirrors && broker.IsMirroring(feature) || permittable && slices.Contains(f.Permitted, key):
		case permittable:
			out = append(out, fmt.Sprintf("the deprecated feature %s is in use, and %s does not start with it: stop using it, or first permit it with "+
				"%s = true in config", feature, to, key))
		default:
			out = append(out, fmt.Sprintf("the deprecated feature %s is in use, and %s has removed it", feature, to))
		}
	}
	return out
}

func none(names []string) string {
	if len(names) == 0 {
		return "none"
	}
	return List(names)
}

// Disabled are the stable feature flags that are not enabled.
func Disabled(flags []broker.FeatureFlag) (out []string) {
	for _, flag := range flags {
		if !flag.Enabled && flag.Stability == "stable" {
			out = append(out, flag.Name)
		}
	}
	return out
}

// OneVersion is the version that all nodes run; ok is false while they differ, one is away or does not say it, or there are others
// than wanted. Only then may feature flags be enabled: nodes of another version might not know them.
func OneVersion(nodes []broker.Node, wanted int) (version string, ok bool) {
	if len(nodes) != wanted || wanted == 0 {
		return "", false
	}
	version = nodes[0].RabbitMQVersion
	return version, version != "" && !slices.ContainsFunc(nodes, func(n broker.Node) bool { return !n.Running || n.RabbitMQVersion != version })
}
