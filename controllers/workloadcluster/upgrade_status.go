package workloadcluster

import (
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Flags is what a pass saw of the feature flags.
type Flags struct {
	// Version that all nodes run.
	Version string
	// Disabled stable ones, before this pass enabled any.
	Disabled []string
	// Problem on the way; "" if none.
	Problem string
}

// Ahead is the version line that comes next, and what is in its way. Line is "" for the newest.
type Ahead struct {
	Line     string
	InTheWay []string
	// Deprecated features in use.
	Deprecated []string
	Changes    []gate.FoundChange
}

// inTheWayMost is how much of what is in the way is listed, and deprecatedMost how many deprecated features.
const inTheWayMost, deprecatedMost = 10, 64

func ahead(in state) *v1alpha1.UpgradeStatus {
	switch a := in.Ahead; {
	case a == nil:
		return withPending(in)
	case a.Line == "":
		return nil
	default:
		out := &v1alpha1.UpgradeStatus{To: a.Line, Possible: len(a.InTheWay) == 0, Changes: upgradeChanges(a.Changes)}
		for _, why := range a.InTheWay[:min(len(a.InTheWay), inTheWayMost)] {
			out.InTheWay = append(out.InTheWay, status.Cut(why, 512))
		}
		return out
	}
}

func deprecated(in state) []string {
	if in.Ahead == nil {
		return in.Object.Status.DeprecatedFeaturesUsed
	}
	return in.Ahead.Deprecated[:min(len(in.Ahead.Deprecated), deprecatedMost)]
}

// FlagsKnown tells whether the status says already, of this spec and version, that all are enabled.
func FlagsKnown(c *v1alpha1.WorkloadCluster, version string) bool {
	return c.Status.Version == version && status.IsTrue(c.Status.Conditions, v1alpha1.ConditionFeatureFlagsEnabled, c.Generation)
}

func featureFlags(in state) status.Verdict {
	switch f := in.Flags; {
	case f == nil:
		return notAsked(in, v1alpha1.ReasonUnknown, "not all nodes are running, or they run different versions")
	case f.Problem != "":
		return status.Unknown(v1alpha1.ReasonUnknown, f.Problem)
	case len(f.Disabled) > 0:
		return status.No(v1alpha1.ReasonFlagsDisabled, fmt.Sprintf("stable feature flags of RabbitMQ %s are disabled: %s", f.Version, gate.List(f.Disabled)))
	}
	return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("all stable feature flags of RabbitMQ %s are enabled", in.Flags.Version))
}
