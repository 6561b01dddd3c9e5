package split

import (
	"fmt"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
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

const addPlugin = "If the plugin ships with RabbitMQ, add it to the target's spec.plugins. Otherwise use an image that contains " +
	"it, and add it to spec.uncheckedPlugins."

var meanings = map[Code]meaning{
	Exclusive: {queues, Notes, "Exclusive queues are not moved, because RabbitMQ deletes them when their connection closes. The " +
		"application declares them again when it connects to its new cluster."},
	ServerNamed: {queues, Notes, "Server-named queues (amq.…) are not moved, because they cannot be declared by name. The application " +
		"declares new ones on its new cluster."},
	AutoDelete: {queues, Notes, "Auto-delete queues and their messages are not moved, because RabbitMQ deletes them with their last " +
		"consumer. The application declares them again on its new cluster."},
	OfFederation: {queues, Notes, "Another cluster's federation created these queues, so they are not moved. Point that cluster's " +
		"upstream to the new cluster."},
	IsStream: {queues, Notes, "Streams stay on the source, because a copy would have other offsets and timestamps. Keep the clients " +
		"that declare or consume them on the source. Do not move a stream with a shovel, which copies the whole stream again at each " +
		"restart."},
	NotAssigned: {queues, Notes, "These queues stay on the source, because they match no class and unassignedQueues is Leave."},

	Unassigned: {queues, Blocks, "These queues match no class. Add one, such as a last class with the pattern .*, or set " +
		"unassignedQueues: Leave."},
	Ambiguous: {queues, Blocks, "Warren cannot evaluate whether a pattern matches these queues, because the pattern uses PCRE features " +
		"that RE2 lacks. Rewrite it in RE2 syntax."},
	HasShovel: {queues, Blocks, "A shovel consumes from or publishes to these queues. Let it finish, or point it to the new cluster " +
		"once its queue exists there, and remove it from the source."},
	HasFederation: {queues, Blocks, "These queues are federated, and a second path for the same messages would duplicate or loop them. " +
		"First exclude the queues from the policy that sets federation-upstream."},
	DeadLettersLeave: {queues, Blocks, "These queues dead-letter to a queue on another cluster, so those messages would be silently " +
		"dropped. Put both queues in one class, or list the dead-letter queue in sharedQueues so that every cluster gets one."},
	LosesPolicy: {queues, Blocks, "A policy setting that applies to these queues today would not be in effect on the target. Remove " +
		"the key that keeps the policy from applying there, or create a QueuePolicy for the queues on the target."},
	DropsOnArrival: {queues, Blocks, "The target would drop messages of these queues that the source keeps. Raise the limit on the " +
		"target, or drain the queues first."},
	DiffersOnTarget: {queues, Blocks, "The target has queues with these names but different properties, and a queue's type and " +
		"arguments are immutable. Delete the empty ones, or change the queueType of the class."},
	TwoActiveConsumers: {queues, Blocks, "These queues have a single active consumer, and during the move each cluster would have one. " +
		"To prevent that, set ordering: Strict on their class and migration.strategy: Shovel. In a split with relays, remove them from " +
		"sharedQueues instead."},
	RedeclarationRejected: {queues, Blocks, "These queues become quorum queues, and the target would reject clients that declare them " +
		"without a type or as classic (406). Add the named setting to the target's spec.config, " +
		"or set clientsDeclareQuorum on their class if no application declares them that way."},
	TransientDenied: {queues, Blocks, "These queues are neither durable nor exclusive, and RabbitMQ 4.3 and later rejects such queues " +
		"by default. Set deprecated_features.permit.transient_nonexcl_queues to true in the target's spec.config, or have applications " +
		"declare durable queues."},

	SharedExchange: {exchanges, Blocks, "These exchanges are bound to queues of several clusters, and a publisher reaches the queues " +
		"of only one cluster. Put the queues in one class, remove relays: Never if it is set, or give each class its own exchange, " +
		"have publishers publish to each, and remove the old bindings."},
	AlternateLeaves: {exchanges, Blocks, "These exchanges have an alternate exchange that routes to a queue on another cluster, so " +
		"unroutable messages would be dropped. Put the queues in one class, or list that queue in sharedQueues."},
	ExchangeTypeMissing: {exchanges, Blocks, "The type of these exchanges needs a plugin that the target does not have. " + addPlugin},
	BindingKeyRejected:  {"bindings", Blocks, "The target would reject these bindings. " + broker.WildcardRule + " " + broker.WildcardRemedy},
	ExchangeDiffers: {exchanges, Blocks, "The target has exchanges with these names but different properties, and exchanges are " +
		"immutable. Delete the unused ones on the target."},
	PolicyRefused: {policies, Blocks, "The target's RabbitMQ version would reject these policies. Change them on the source, or create " +
		"a QueuePolicy for the target."},
	VHostUnreadable: {vhosts, Blocks, "Warren cannot read these vhosts, so the plan is incomplete. Give the connection's user the " +
		"administrator tag and permissions in every vhost."},
	NotAdministrator: {clusters, Blocks, "The user of the source connection is not an administrator, so it cannot read the users and " +
		"definitions that the targets need. Give it the administrator tag."},
	TargetUnusable: {clusters, Blocks, "These targets do not exist or are unreachable. Until they respond, the plan relies on their " +
		"spec or on assumptions."},
	SourceIsTarget: {clusters, Blocks, "The source is also listed as a target. Queues that stay on the source need no class."},
	ShovelPluginMissing: {clusters, Blocks, "These targets lack the plugins rabbitmq_shovel and rabbitmq_shovel_management, which move " +
		"messages between clusters. Add both to each target's spec.plugins."},
	TooManyTogether: {exchanges, Blocks, fmt.Sprintf("More than %d queues with the same target, or queues whose names total more than "+
		"%d KB, share publishers through these exchanges or fencedUsers and would have to move at once. First give some of the queues "+
		"their own exchange, or split the class and its users.", MostTogether, mostNames/1000)},
	FencedInSeveral: {classes, Blocks, "These classes span several vhosts, which move one at a time, but their fencedUsers are locked " +
		"out of the whole source at once. Define a class for each vhost (with its vhosts field), with users that publish only there."},
	TooSmall: {clusters, Blocks, "These targets have less capacity than their planned queues need. Scale them up, or move some classes " +
		"to other targets."},

	BecomesQuorum: {queues, Notes, "These queues become quorum queues. Applications that declare them without a type or as classic " +
		"need quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true on the target. Warren sets it on clusters that " +
		"it creates from a template."},
	ShovelRepublishes: {clusters, Notes, "Shovels republish the backlog on these clusters. Body, properties, headers and routing key " +
		"are kept. The exchange name changes, TTLs restart, BCC keys are dropped, and RabbitMQ 4 restarts x-death counts. Without relays, the " +
		"new exchange is deleted with its shovel, and a retry that publishes to it then fails, as in Celery. For such applications, set " +
		"migration.strategy: Drain. With relays, the exchange stays for as long as the queue is at home on that cluster."},
	LosesMirrors: {queues, Notes, "These queues lose their mirrors, because the target's RabbitMQ version has no classic queue " +
		"mirroring. They will be unavailable while their node is down. Set queueType: Quorum to keep them replicated."},
	DeliveryLimit: {queues, Notes, "Quorum queues of RabbitMQ 4 drop a message after 20 deliveries by default, so Warren lifts that " +
		"limit with an operator policy, for every queue that would get it. The named queues have no dead-letter exchange: to have a " +
		"limit, set one together with delivery-limit in a QueuePolicy."},
	DeadLettersMayLeave: {queues, Notes, "Depending on the routing key, these queues may dead-letter to a queue on another cluster, " +
		"and those messages would be dropped. To be safe, list that queue in sharedQueues."},
	DeadLettersVanish: {queues, Notes, "The dead-letter exchange of these queues does not exist or routes to no queue. RabbitMQ drops " +
		"their dead-lettered messages today, and will on the target too."},
	PolicyUnknown: {queues, Notes, "The effective policy of these queues is unknown, because two policies of equal priority match or " +
		"only RabbitMQ can evaluate the pattern. Check each queue's page in the management UI."},
	PolicyDiffers: {policies, Notes, "The target has different policies with these names, and keeps its own."},
	HoldsMessages: {queues, Notes, "The target already has queues with these names that hold messages."},
	TransientKept: {queues, Notes, "These queues are not durable, which is a deprecated feature (transient_nonexcl_queues) that a " +
		"later RabbitMQ version will reject. Have applications declare durable queues."},
	MatchesNothing: {classes, Notes, "These classes have no queues. Either an earlier class takes all queues that they match, or their " +
		"patterns are wrong."},
	FederatedExchange: {exchanges, Notes, "These exchanges receive messages from other clusters through federation. Configure the same " +
		"upstreams on the targets, and remove them from the source once its queues have moved."},
	CapacityUnknown: {clusters, Notes, "Warren could not check the named capacities of these clusters. Check that each cluster can " +
		"take its load, for example with warren bench."},
	FromExport: {clusters, Notes, "The plan is based on a definitions export, which has no exclusive queues, message counts or " +
		"consumers. Sizes, durations and rates are therefore unknown."},

	Transient: {queues, Notes, "These queues stay classic queues, because they are not durable and quorum queues always are. On " +
		"RabbitMQ 4 they have no replicas. Have applications declare durable queues, then convert them with a QueueMigration."},
	UnsupportedArgument: {queues, Notes, "These queues stay classic queues, because quorum queues do not support one of their " +
		"settings. On RabbitMQ 4 they have no replicas. Remove the setting from the applications, then convert the queues with a " +
		"QueueMigration."},
	AssumedDeadLettersOnly: {exchanges, Notes, "These exchanges route to queues of several clusters, and the plan assumes that they " +
		"receive only dead-lettered messages. A message that an application publishes to them would miss the queues of other clusters. " +
		"If applications publish to them, put those queues in one class."},
	SubscriberElsewhere: {queues, Notes, "These queues would receive no messages: applications declare them on the cluster of their " +
		"class, but the publishers of their exchange connect to another cluster. Put them in the class of the exchange's other queues."},
	ExchangeTypeUnverified: {exchanges, Notes, "The type of these exchanges needs a plugin, and Warren cannot tell whether the target " +
		"has it. " + addPlugin},
	DelayedMessages: {exchanges, Notes, "Delayed messages inside these exchanges are not moved or counted. They reach the source " +
		"queues when their delay ends. Keep the source, its queues and this ClusterSplit until the longest delay has passed."},
	OnlyOnTheirTarget: {classes, Notes, "The queues of these classes will exist only on their own target. RabbitMQ confirms and drops " +
		"a message that is published to such a queue by name, through the default exchange, on another cluster. Connect each publisher " +
		"to the cluster of the queue, or set relayEverywhere on the class."},
	LeftOut: {objects, Notes, "These objects are not copied to any target. Create those that applications need; leftOut in the plan's " +
		"JSON lists them."},
}
