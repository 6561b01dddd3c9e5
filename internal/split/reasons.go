package split

import (
	"fmt"
	"strings"

	"github.com/warren-mq/warren/internal/definitions"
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

// meaning of a code: what it is about, whether it blocks, what it means and what to do.
type meaning struct {
	about  string
	weight Weight
	text   string
}

const (
	queues    = "queues"
	exchanges = "exchanges"
	policies  = "policies"
	clusters  = "clusters"
	classes   = "classes"
	vhosts    = "vhosts"
	objects   = "objects"
)

// Counted is "1 queue" or "12 queues" for what findings are about.
func Counted(n int, about string) string {
	one := map[string]string{classes: "class", policies: "policy"}[about]
	switch {
	case n != 1:
		one = about
	case one == "":
		one = strings.TrimSuffix(about, "s")
	}
	return fmt.Sprintf("%d %s", n, one)
}

const addPlugin = "add it to the target's spec.plugins if it ships with RabbitMQ; otherwise use an image that contains it, and add it to " +
	"spec.uncheckedPlugins"

var meanings = map[Code]meaning{
	Exclusive:   {queues, Notes, "exclusive queues are deleted when their connection closes: the application redeclares them when it connects to its new cluster"},
	ServerNamed: {queues, Notes, "server-named queues (amq.…) cannot be declared by name: the application declares new ones on its new cluster"},
	AutoDelete: {queues, Notes, "auto-delete queues are deleted with their last consumer: the application redeclares them on its new cluster, and " +
		"their messages are not moved"},
	OfFederation: {queues, Notes, "these queues were created by federation from another cluster: point that cluster's upstream to the new cluster"},
	IsStream: {queues, Notes, "they stay on the source, because a copy has other offsets and timestamps: keep the clients that " +
		"declare or consume them there. A shovel is no way to move one, since it copies the whole stream again at each restart"},
	NotAssigned: {queues, Notes, "they match no class, and unassignedQueues is Leave: they stay on the source"},

	Unassigned: {queues, Blocks, "they match no class: add one, such as a last class with the pattern .*, or set unassignedQueues: Leave"},
	Ambiguous: {queues, Blocks, "Warren cannot evaluate whether a pattern matches them, because it uses PCRE features that RE2 lacks: rewrite " +
		"the pattern in RE2 syntax"},
	HasShovel: {queues, Blocks, "a shovel consumes from or publishes to them: let it finish, or point it to the new cluster once its queue " +
		"exists there, and remove it from the source"},
	HasFederation: {queues, Blocks, "they are federated, and a second path for the same messages would duplicate or loop them: first exclude them " +
		"from the policy that sets federation-upstream"},
	DeadLettersLeave: {queues, Blocks, "they dead-letter to a queue on another cluster, so those messages would be silently dropped: put both queues " +
		"in one class, or list the dead-letter queue in sharedQueues so that every cluster gets one"},
	LosesPolicy: {queues, Blocks, "a policy setting that applies to them today would not be in effect on the target: remove the key that keeps " +
		"the policy from applying there, or create a QueuePolicy for them on the target"},
	DropsOnArrival: {queues, Blocks, "the target would drop messages that the source keeps: raise the limit on the target, or drain the queue first"},
	DiffersOnTarget: {queues, Blocks, "the target has queues with these names but different properties, and a queue's type and arguments are " +
		"immutable: delete the empty ones, or change the queueType of the class"},
	TwoActiveConsumers: {queues, Blocks, "they have a single active consumer, and during the move each cluster would have one: set ordering: Strict " +
		"on their class and migration.strategy: Shovel. In a split with relays, remove them from sharedQueues instead"},
	RedeclarationRejected: {queues, Blocks, "they become quorum queues, and the target would reject clients that declare them without " +
		"a type or as classic (406): add the setting to the target's spec.config (the default queue type to spec.defaults), or set " +
		"clientsDeclareQuorum on their class if no application declares them that way"},
	TransientDenied: {queues, Blocks, "they are neither durable nor exclusive, and RabbitMQ 4.3 and later rejects such queues by default: set " +
		"deprecated_features.permit.transient_nonexcl_queues to true in the target's spec.config, or have applications declare durable queues"},

	SharedExchange: {exchanges, Blocks, "they are bound to queues of several clusters, and a publisher reaches the queues of only one cluster: put the " +
		"queues in one class, remove relays: Never if it is set, or give each class its own exchange, have publishers publish to each, " +
		"and remove the old bindings"},
	AlternateLeaves: {exchanges, Blocks, "their alternate exchange routes to a queue on another cluster, so unroutable messages would be dropped: " +
		"put the queues in one class, or list that queue in sharedQueues"},
	ExchangeTypeMissing: {exchanges, Blocks, "their type needs a plugin that the target does not have: " + addPlugin},
	ExchangeDiffers: {exchanges, Blocks, "the target has exchanges with these names but different properties, and exchanges are immutable: delete " +
		"the unused ones on the target"},
	PolicyRefused:   {policies, Blocks, "the target's RabbitMQ version would reject them: change them on the source, or create a QueuePolicy for the target"},
	VHostUnreadable: {vhosts, Blocks, "they cannot be read, so the plan is incomplete: give the connection's user the administrator tag and permissions in every vhost"},
	NotAdministrator: {clusters, Blocks, "the user of the source connection is not an administrator, so it cannot read the users and definitions " +
		"that the targets need: give it the administrator tag"},
	TargetUnusable: {clusters, Blocks, "they do not exist or are unreachable: until they respond, the plan relies on their spec or on assumptions"},
	SourceIsTarget: {clusters, Blocks, "the source is also listed as a target: queues that stay on the source need no class"},
	ShovelPluginMissing: {clusters, Blocks, "moving messages between clusters requires the plugins rabbitmq_shovel and rabbitmq_shovel_management, " +
		"which the target does not have: add them to its spec.plugins"},
	TooManyTogether: {exchanges, Blocks, fmt.Sprintf("more than %d queues with the same target, or queues whose names total more than %d KB, share "+
		"publishers through these exchanges or fencedUsers and would have to move at once: first give some of them their own exchange, or split the "+
		"class and its users", MostTogether, mostNames/1000)},
	FencedInSeveral: {classes, Blocks, "their fencedUsers are locked out of the whole source at once, but vhosts move one at a time: define a class " +
		"for each vhost (with its vhosts field), with users that publish only there"},
	TooSmall: {clusters, Blocks, "they have less capacity than their planned queues need: scale them up, or move some classes to other targets"},

	BecomesQuorum: {queues, Notes, "they become quorum queues: applications that declare them without a type or as classic need " +
		"quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true on the target, and before RabbitMQ 4.0 also a default " +
		"queue type on the vhost. Warren sets both on clusters that it creates from a template"},
	ShovelRepublishes: {clusters, Notes, "shovels republish the backlog on these clusters. Body, properties, headers and routing key are kept. The " +
		"exchange name changes, TTLs restart, BCC keys are dropped, and RabbitMQ 4 restarts x-death counts"},
	LosesMirrors: {queues, Notes, "they are mirrored today, and the target's RabbitMQ version has no classic queue mirroring, so they are unavailable " +
		"while their node is down: set queueType: Quorum to keep them replicated"},
	DeliveryLimit: {queues, Notes, "quorum queues of RabbitMQ 4 drop a message after 20 deliveries by default, so Warren lifts that " +
		"limit with an operator policy: to have a limit, set delivery-limit and a dead-letter exchange with a QueuePolicy"},
	DeadLettersMayLeave: {queues, Notes, "depending on the routing key, they may dead-letter to a queue on another cluster, and those messages would " +
		"be dropped: to be safe, list that queue in sharedQueues"},
	DeadLettersVanish: {queues, Notes, "their dead-letter exchange does not exist or routes to no queue: RabbitMQ drops their dead-lettered messages " +
		"today, and will on the target too"},
	PolicyUnknown: {queues, Notes, "their effective policy is unknown, because two policies of equal priority match or only RabbitMQ can " +
		"evaluate the pattern: check the queue's page in the management UI"},
	PolicyDiffers: {policies, Notes, "the target has different policies with these names; the target's policies are kept"},
	HoldsMessages: {queues, Notes, "the queues with these names on the target already hold messages"},
	TransientKept: {queues, Notes, "they are not durable, a deprecated feature (transient_nonexcl_queues) that a later RabbitMQ version will " +
		"reject: have applications declare durable queues"},
	MatchesNothing: {classes, Notes, "they have no queues: an earlier class takes all queues that they match, or their patterns are wrong"},
	FederatedExchange: {exchanges, Notes, "they receive messages from other clusters through federation: configure the same upstreams on the " +
		"targets, and remove them from the source once its queues have moved"},
	CapacityUnknown: {clusters, Notes, "their capacity could not be fully checked"},
	FromExport:      {clusters, Notes, "a definitions export has no exclusive queues, message counts or consumers: sizes, durations and rates are unknown"},

	Transient: {queues, Notes, "they stay classic queues, without replicas on RabbitMQ 4, because they are not durable and quorum queues " +
		"always are: have applications declare durable queues, then convert them with a QueueMigration"},
	UnsupportedArgument: {queues, Notes, "they stay classic queues, without replicas on RabbitMQ 4, because quorum queues do not support one of their " +
		"settings: remove it from the applications, then convert the queues with a QueueMigration"},
	AssumedDeadLettersOnly: {exchanges, Notes, "they route to queues of several clusters, and the plan assumes that they receive only dead-lettered " +
		"messages: a message that an application publishes to them would miss the queues of other clusters. If applications publish to them, put those " +
		"queues in one class"},
	SubscriberElsewhere: {queues, Notes, "applications declare them on the cluster of their class, but the publishers of their exchange connect to " +
		"another cluster, so they would receive no messages: put them in the class of the exchange's other queues"},
	ExchangeTypeUnverified: {exchanges, Notes, "their type needs a plugin, and it is unknown whether the target has it: " + addPlugin},
	DelayedMessages: {exchanges, Notes, "delayed messages inside these exchanges are not moved or counted. They reach the source queues when their " +
		"delay ends: keep the source, its queues and this ClusterSplit until the longest delay has passed"},
	OnlyOnTheirTarget: {classes, Notes, "their queues will exist only on their own target. RabbitMQ confirms and drops a message that " +
		"is published to such a queue by name, through the default exchange, on another cluster: connect each publisher to the cluster " +
		"of the queue, or set relayEverywhere on the class"},
	LeftOut: {objects, Notes, "they are not copied to any target: create those that applications need. leftOut in the plan's JSON lists them"},
}
