package split

import (
	"fmt"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Code of a reason, in CamelCase.
type Code string

// Why queues stay where they are. Nobody has to decide anything.
const (
	Exclusive    Code = Code(definitions.Exclusive)
	ServerNamed  Code = Code(definitions.ServerNamed)
	AutoDelete   Code = Code(definitions.AutoDelete)
	OfFederation Code = Code(definitions.OfFederation)
	IsStream     Code = "Stream"
	NotAssigned  Code = "NotAssigned"
)

// Why queues are blocked.
const (
	Unassigned         Code = "Unassigned"
	Ambiguous          Code = "Ambiguous"
	HasShovel          Code = "HasShovel"
	HasFederation      Code = "HasFederation"
	DeadLettersLeave   Code = "DeadLettersLeave"
	LosesPolicy        Code = "LosesPolicy"
	DropsOnArrival     Code = "DropsOnArrival"
	DiffersOnTarget    Code = "DiffersOnTarget"
	TwoActiveConsumers Code = "TwoActiveConsumers"

	RedeclarationRejected Code = "RedeclarationRejected"
	TransientDenied       Code = "TransientDenied"
)

// What blocks and is no queue.
const (
	SharedExchange      Code = "SharedExchange"
	AlternateLeaves     Code = "AlternateLeaves"
	ExchangeTypeMissing Code = "ExchangeTypeMissing"
	BindingKeyRejected  Code = "BindingKeyRejected"
	ExchangeDiffers     Code = "ExchangeDiffers"
	PolicyRefused       Code = "PolicyRefused"
	VHostUnreadable     Code = "VHostUnreadable"
	NotAdministrator    Code = "NotAdministrator"
	TargetUnusable      Code = "TargetUnusable"
	SourceIsTarget      Code = "SourceIsTarget"
	ShovelPluginMissing Code = "ShovelPluginMissing"
	TooSmall            Code = "TooSmall"
	TooManyTogether     Code = "TooManyTogether"
	FencedInSeveral     Code = "FencedInSeveral"
)

// What is to be known, and blocks nothing.
const (
	BecomesQuorum       Code = "BecomesQuorum"
	LosesMirrors        Code = "LosesMirrors"
	DeliveryLimit       Code = "DeliveryLimit"
	DeadLettersMayLeave Code = "DeadLettersMayLeave"
	DeadLettersVanish   Code = "DeadLettersVanish"
	PolicyUnknown       Code = "PolicyUnknown"
	QueueUnavailable    Code = "QueueUnavailable"
	PolicyDiffers       Code = "PolicyDiffers"
	HoldsMessages       Code = "HoldsMessages"
	TransientKept       Code = "TransientKept"
	MatchesNothing      Code = "MatchesNothing"
	FederatedExchange   Code = "FederatedExchange"
	CapacityUnknown     Code = "CapacityUnknown"
	FromExport          Code = "FromExport"
	ShovelRepublishes   Code = "ShovelRepublishes"

	Transient              Code = Code(definitions.Transient)
	UnsupportedArgument    Code = Code(definitions.UnsupportedArgument)
	AssumedDeadLettersOnly Code = "AssumedDeadLettersOnly"
	SubscriberElsewhere    Code = "SubscriberElsewhere"
	ExchangeTypeUnverified Code = "ExchangeTypeUnverified"
	DelayedMessages        Code = "DelayedMessages"
	LeftOut                Code = "LeftOut"
	OnlyOnTheirTarget      Code = "OnlyOnTheirTarget"
)

// What findings are about.
const (
	AboutQueues    = "queues"
	AboutExchanges = "exchanges"
	AboutPolicies  = "policies"
	AboutClusters  = "clusters"
	AboutClasses   = "classes"
	AboutVHosts    = "vhosts"
	AboutObjects   = "objects"
)

// Counted is "1 queue" or "12 queues" for what findings are about.
func Counted(n int, about string) string {
	one := map[string]string{AboutClasses: "class", AboutPolicies: "policy"}[about]
	switch {
	case n != 1:
		one = about
	case one == "":
		one = strings.TrimSuffix(about, "s")
	}
	return fmt.Sprintf("%d %s", n, one)
}

// AccessWidens is the finding on users that could reach more queues after a split than before it.
const AccessWidens Code = "AccessWidens"

// DeliveryLimitChecked is the blocker of queues whose application would not start with a lifted delivery limit.
const DeliveryLimitChecked Code = "DeliveryLimitChecked"

// Notes about delay queues. The operator decides from the brokers which queues those are, so they do not enter the hash.
const (
	DelaysKept      Code = "DelaysKept"
	DelayMayRestart Code = "DelayMayRestart"
)

// Findings on the limits of vhosts and nodes.
const (
	LimitTooLow  Code = "LimitTooLow"
	LimitIsTight Code = "LimitIsTight"
	LimitsCopied Code = "LimitsCopied"
)

// Findings on what the source offers its clients, and a target does not.
const (
	LoginRejected  Code = "LoginRejected"
	TLSDiffers     Code = "TLSDiffers"
	SettingDiffers Code = "SettingDiffers"

	CutoverWaits      Code = "CutoverWaits"
	ClientsToCheck    Code = "ClientsToCheck"
	SettingsToCheck   Code = "SettingsToCheck"
	ManagementReduced Code = "ManagementReduced"
	SettingsCopied    Code = "SettingsCopied"
)

// Findings on edits of the classes.
const (
	AlreadyMoved      Code = "AlreadyMoved"
	AlreadySplit      Code = "AlreadySplit"
	CutoverInProgress Code = "CutoverInProgress"
	HomeUnreadable    Code = "HomeUnreadable"
	PolicyConflicts   Code = "PolicyConflicts"
	QueueTypeFixed    Code = "QueueTypeFixed"

	ConsumersChangeService Code = "ConsumersChangeService"
)

// Findings on the plugin rabbitmq_event_exchange.
const (
	EventsDisclosePasswords Code = "EventsDisclosePasswords"
	EventsMissing           Code = "EventsMissing"
	EventsStayBehind        Code = "EventsStayBehind"
)

// UsersNeedGrant is the blocker of users whose WorkloadUsers would not manage their copies.
const UsersNeedGrant Code = "UsersNeedGrant"

// GlobalPrefetchRejected is the blocker of consumers that the quorum queue on their target would reject.
const GlobalPrefetchRejected Code = "GlobalPrefetchRejected"

// LosesCapacity is the note on a split that is expected to carry less than its source.
const LosesCapacity Code = "LosesCapacity"

// Findings on the size of messages.
const (
	MessagesTooLarge   Code = "MessagesTooLarge"
	MessageSizeDiffers Code = "MessageSizeDiffers"
)

// Blockers for queues that would otherwise stop a split after its approval.
const (
	ShovelHitsDeliveryLimit Code = "ShovelHitsDeliveryLimit"
	ShovelToUnmirrored      Code = "ShovelToUnmirrored"
	GainsDeliveryLimit      Code = "GainsDeliveryLimit"
)

// SourceLacksMemory blocks a plan whose links would raise the memory alarm of the source.
const SourceLacksMemory Code = "SourceLacksMemory"

// FewerReplicas is the note on queues that are less replicated on their target.
const FewerReplicas Code = "FewerReplicas"

// Notes on RPC callers.
const (
	CallersUncertain Code = "CallersUncertain"
	NewCallersFail   Code = "NewCallersFail"
)

// Findings on consumers that may publish a message again to the exchange that it came from.
const (
	RetriesDenied Code = "RetriesDenied"

	RetriesUnchecked Code = "RetriesUnchecked"
	RetriesPermitted Code = "RetriesPermitted"
)

// Blockers and notes about applications whose parts have to be on one cluster.
const (
	CallersSeparated  Code = "CallersSeparated"
	StreamStaysBehind Code = "StreamStaysBehind"

	CallersMustFollow   Code = "CallersMustFollow"
	SeparationAllowed   Code = "SeparationAllowed"
	ApplicationsUnknown Code = "ApplicationsUnknown"
)

// DeclarationRejected is the blocker of classic queues that applications could not declare on a target.
const DeclarationRejected Code = "DeclarationRejected"

// ClientsCannotConnect is the blocker of consumers that the version of their target rejects.
const ClientsCannotConnect Code = "ClientsCannotConnect"

// Findings on what the version and the settings of a broker allow.
const (
	OperatorPoliciesLocked Code = "OperatorPoliciesLocked"
	PermissionsRestricted  Code = "PermissionsRestricted"
	StatisticsDisabled     Code = "StatisticsDisabled"

	MirrorsUseOutbox  Code = "MirrorsUseOutbox"
	MirrorsMoveSlowly Code = "MirrorsMoveSlowly"
)

// Findings on what the command line was given as the source.
const (
	SourceUnsupported Code = "SourceUnsupported"
	SingleVHost       Code = "SingleVHost"
)

// Findings on the clients that follow a class to its target.
const (
	ProtocolUnsupported Code = "ProtocolUnsupported"

	ClientsNeedRestart    Code = "ClientsNeedRestart"
	PublishersUnconfirmed Code = "PublishersUnconfirmed"
	SubscribersReconnect  Code = "SubscribersReconnect"
)

// Blockers of a plan with relays.
const (
	DeadLetterCycle      Code = "DeadLetterCycle"
	RejectsToDeadLetters Code = "RejectsToDeadLetters"
	RelayDropsMessages   Code = "RelayDropsMessages"
	RelayNameTaken       Code = "RelayNameTaken"
	RelaysUnsupported    Code = "RelaysUnsupported"
	ServiceUnusable      Code = "ServiceUnusable"
	SharedConnection     Code = "SharedConnection"
	ConnectionCrosses    Code = "ConnectionCrosses"
	SubscribersSplit     Code = "SubscribersSplit"
	TooManyRelays        Code = "TooManyRelays"
)

// Notes of a plan with relays.
const (
	ConsumersLeaveFirst  Code = "ConsumersLeaveFirst"
	SettingsIgnored      Code = "SettingsIgnored"
	Federated            Code = "Federated"
	HashOrder            Code = "HashOrder"
	LocalDelayQueue      Code = "LocalDelayQueue"
	RelayRedeclared      Code = "RelayRedeclared"
	RepliesDoNotCross    Code = "RepliesDoNotCross"
	SubscribersStayLocal Code = "SubscribersStayLocal"
	RepliesForwarded     Code = "RepliesForwarded"
	UsesOutbox           Code = "UsesOutbox"
	UsesRelays           Code = "UsesRelays"
)

// UnmirroredHome blocks a plan whose links could lose messages when a node stops.
const UnmirroredHome Code = "UnmirroredHome"
