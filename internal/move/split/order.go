package split

import (
	"cmp"
	"slices"
)

// noteOrder lists the notes by how much they matter to the reader of a plan.
var noteOrder = []Code{
	// The split defeats its purpose.
	LosesCapacity,
	// Messages can be lost, or miss a queue.
	SubscriberElsewhere, DeadLettersMayLeave, AssumedDeadLettersOnly, OnlyOnTheirTarget, NotRelayedEverywhere, SubscribersStayLocal,
	DelayedMessages, PublishersUnconfirmed, SubscribersReconnect, RelayLimited, DeadLettersVanish, FederatedExchange, OfFederation,
	LocalDelayQueue, DelaysKept, DelayMayRestart,
	// Applications or the move can stop working.
	CutoverWaits, ClientsToCheck,
	ConsumersChangeService, ClientsNeedRestart, SeparationAllowed, CallersMustFollow, RepliesDoNotCross, LimitIsTight, MessageSizeDiffers, ExchangeTypeUnverified,
	CallersUncertain, NewCallersFail, RetriesUnchecked, RetriesPermitted,
	IsStream, LeftOut, MirrorsMoveSlowly,
	// Queues have no replicas, or other settings than the plan intends.
	LosesMirrors, FewerReplicas, UnsupportedArgument, Transient, PolicyDiffers, RelayRedeclared, HoldsMessages, HashOrder,
	// The plan is incomplete, or could not check something.
	SettingsToCheck, ManagementReduced,
	SingleVHost, ApplicationsUnknown, PolicyUnknown, CapacityUnknown, MatchesNothing, FromExport,
	// Applications can notice a difference.
	UsesRelays, BecomesQuorum, ShovelRepublishes, Federated, RepliesForwarded, ConsumersLeaveFirst, AutoDelete, TransientKept,
	// Nothing has to be done.
	SettingsCopied,
	DeliveryLimit, UsesOutbox, MirrorsUseOutbox, LimitsCopied, NotAssigned, Exclusive, ServerNamed, SettingsIgnored,
}

// compareFindings puts the blockers first, and the notes in noteOrder. The order of the blockers, by count and then by name, enters the
// revision of a plan, so changing it would rewrite stored plans.
func compareFindings(a, b Finding) int {
	rank := func(f Finding) int { return slices.Index(noteOrder, f.Code) } // -1 for a blocker
	return cmp.Or(rank(a)-rank(b), b.Count-a.Count, cmp.Compare(a.Code, b.Code))
}

// Findings returns every finding that a plan can have, without counts: the blockers by name, and then the notes by importance.
func Findings() (all []Finding) {
	for code, m := range meanings {
		all = append(all, Finding{Code: code, Weight: m.weight, About: m.about, Message: m.text})
	}
	slices.SortFunc(all, compareFindings)
	return all
}
