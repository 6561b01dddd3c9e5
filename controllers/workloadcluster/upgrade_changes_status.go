package workloadcluster

import (
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Kept is what a cluster keeps of the release series that it was upgraded from.
type Kept struct {
	// From is that series; "" if the cluster was not upgraded.
	From   string
	Config []broker.ConfigLine
}

// keptBefore is what the status records, for a reconcile that does not render the configuration.
func keptBefore(c *v1alpha1.WorkloadCluster) Kept {
	out := Kept{From: c.Status.UpgradedFrom}
	for _, line := range c.Status.KeptConfig {
		out.Config = append(out.Config, broker.ConfigLine{Key: line.Key, Value: line.Value})
	}
	return out
}

func (k Kept) lines() (out []v1alpha1.ConfigLine) {
	for _, line := range k.Config {
		out = append(out, v1alpha1.ConfigLine{Key: line.Key, Value: line.Value})
	}
	return out
}

// affectedMost is how many queues or clients the status names for each change.
const affectedMost = 10

func upgradeChanges(changes []gate.FoundChange) (out []v1alpha1.UpgradeChange) {
	for _, change := range changes {
		one := v1alpha1.UpgradeChange{
			Name: change.Name, Since: change.Since.Line(), Message: change.Effect, Kept: change.Kept && len(change.Broken) == 0,
			Affected: change.Affected[:min(len(change.Affected), affectedMost)],
		}
		if change.Name == broker.ChangeDeliveryLimit {
			one.Kept = one.Kept && len(change.Affected) > 0 && change.Unknown == ""
			one.Message += " Warren prevents that only in the vhosts of the affected queues: in any other vhost, future queues get the limit."
		}
		if !one.Kept {
			one.Message += " " + change.Remedy
		}
		switch {
		case change.Unknown != "" && change.OfQueues():
			one.Message += " The affected queues are unknown: " + status.Cut(change.Unknown, 256)
		case change.Unknown != "":
			one.Message += " The affected clients are unknown: " + status.Cut(change.Unknown, 256)
		case change.OfQueues() || change.OfClients() || change.OfBindings():
			one.AffectedCount = new(int32(len(change.Affected)))
		}
		out = append(out, one)
	}
	return out
}

// areNamed reports whether a status has all the changes.
func areNamed(stored *v1alpha1.UpgradeStatus, changes []gate.FoundChange) bool {
	return !slices.ContainsFunc(changes, func(change gate.FoundChange) bool {
		return stored == nil || !slices.ContainsFunc(stored.Changes, func(c v1alpha1.UpgradeChange) bool { return c.Name == change.Name })
	})
}

// withPending adds to the previous status the changes of an upgrade that is about to start, if it lacks them.
func withPending(in state) *v1alpha1.UpgradeStatus {
	before := in.Object.Status.Upgrade
	if areNamed(before, in.Upgrading) {
		return before
	}
	running, _ := broker.ParseVersion(in.Broker.Overview.RabbitMQVersion)
	next, _ := broker.NextLine(running)
	out := v1alpha1.UpgradeStatus{To: next.Line(), Possible: true}
	if before != nil && before.To == out.To {
		out = *before
	}
	out.Changes = upgradeChanges(in.Upgrading)
	return &out
}
