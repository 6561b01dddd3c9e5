package planner

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
)

// noteOrder lists the notes by how much they matter to the reader of a plan.
var noteOrder = []split.Code{
	// The split defeats its purpose.
	split.LosesCapacity,
	// Messages can be lost, or miss a queue.
	split.SubscriberElsewhere, split.DeadLettersMayLeave, split.AssumedDeadLettersOnly, split.OnlyOnTheirTarget, split.SubscribersStayLocal,
	split.DelayedMessages, split.PublishersUnconfirmed, split.SubscribersReconnect, split.EventsMissing, split.DeadLettersVanish, split.FederatedExchange, split.OfFederation,
	split.LocalDelayQueue, split.DelaysKept, split.DelayMayRestart,
	// Applications or the move can stop working.
	split.CutoverWaits, split.ClientsToCheck,
	split.ConnectionCrosses, split.ConsumersChangeService, split.ClientsNeedRestart, split.SeparationAllowed, split.CallersMustFollow, split.RepliesDoNotCross, split.LimitIsTight, split.MessageSizeDiffers, split.ExchangeTypeUnverified,
	split.CallersUncertain, split.NewCallersFail, split.RetriesUnchecked, split.RetriesPermitted,
	split.IsStream, split.LeftOut, split.MirrorsMoveSlowly,
	// Queues have no replicas, or other settings than the plan intends.
	split.LosesMirrors, split.FewerReplicas, split.UnsupportedArgument, split.Transient, split.PolicyDiffers, split.RelayRedeclared, split.HoldsMessages, split.HashOrder,
	// The plan is incomplete, or could not check something.
	split.SettingsToCheck, split.ManagementReduced,
	split.SingleVHost, split.ApplicationsUnknown, split.QueueUnavailable, split.PolicyUnknown, split.CapacityUnknown, split.MatchesNothing, split.FromExport,
	// Applications can notice a difference.
	split.UsesRelays, split.BecomesQuorum, split.ShovelRepublishes, split.Federated, split.RepliesForwarded, split.ConsumersLeaveFirst, split.AutoDelete, split.TransientKept,
	// Nothing has to be done.
	split.SettingsCopied,
	split.DeliveryLimit, split.UsesOutbox, split.MirrorsUseOutbox, split.LimitsCopied, split.NotAssigned, split.Exclusive, split.ServerNamed, split.SettingsIgnored,
}

// compareFindings puts the blockers first, and the notes in noteOrder. The order of the blockers, by count and then by name, enters the
// revision of a plan, so changing it would rewrite stored plans.
func compareFindings(a, b split.Finding) int {
	rank := func(f split.Finding) int { return slices.Index(noteOrder, f.Code) } // -1 for a blocker
	return cmp.Or(rank(a)-rank(b), b.Count-a.Count, cmp.Compare(a.Code, b.Code))
}

// Findings returns every finding that a plan can have, without counts: the blockers by name, and then the notes by importance.
func Findings() (all []split.Finding) {
	for code, m := range meanings {
		all = append(all, split.Finding{Code: code, Weight: m.weight, About: m.about, Message: m.text})
	}
	slices.SortFunc(all, compareFindings)
	return all
}
