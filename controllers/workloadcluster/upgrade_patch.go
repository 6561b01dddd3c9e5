package workloadcluster

import (
	"context"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
)

// nextPatch decides whether the nodes may get another image of their release series.
func (r *Reconciler) nextPatch(ctx context.Context, s *state, resolved desired.Resolved) gate.UpgradeDecision {
	// An unchanged floating tag is no upgrade, although it stands for the newest patch release: the pin keeps the one that runs.
	if deployed, _ := desired.PinnedImage(s.StatefulSet); deployed == resolved.Image {
		return gate.UpgradeDecision{Verb: gate.UpgradeNone}
	}

	facts := Upgrade(s, resolved)
	if next := gate.NextPatch(facts); next.Verb != gate.UpgradeAsk {
		return next
	}

	changes, err := observeChanges(ctx, r.Reader, s, resolved.Capabilities.Version)
	if err != nil {
		facts.FoundSilent = err.Error()
	} else {
		facts.Found = &gate.UpgradeFound{Changes: changes}
	}
	return gate.NextPatch(facts)
}
