package planner

import (
	"fmt"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// meaning of a code: what it is about, whether it blocks, what it means and what to do.
type meaning struct {
	about  string
	weight split.Weight
	text   string
}

const addPlugin = "If the plugin ships with RabbitMQ, add it to the target's spec.plugins. Otherwise use an image that contains " +
	"it, and add it to spec.uncheckedPlugins."

var meanings = map[split.Code]meaning{
	split.Exclusive: {split.AboutQueues, split.Notes, "Exclusive queues are not moved, because RabbitMQ deletes them when their connection closes. The " +
		"application declares them again when it connects to its new cluster."},
	split.ServerNamed: {split.AboutQueues, split.Notes, "Server-named queues (amq.…) are not moved, because they cannot be declared by name. The application " +
		"declares new ones on its new cluster."},
	split.AutoDelete: {split.AboutQueues, split.Notes, "Auto-delete queues and their messages are not moved, because RabbitMQ deletes them with their last " +
		"consumer. The application declares them again on its new cluster."},
	split.OfFederation: {split.AboutQueues, split.Notes, "Another cluster's federation created these queues, so they are not moved. Point that cluster's " +
		"upstream to the new cluster."},
	split.IsStream: {split.AboutQueues, split.Notes, "Streams stay on the source, because a copy would have other offsets and timestamps. Keep the clients " +
		"that declare or consume them on the source. Do not move a stream with a shovel, which copies the whole stream again at each " +
		"restart."},
	split.NotAssigned: {split.AboutQueues, split.Notes, "These queues stay on the source, because they match no class and unassignedQueues is Leave."},

	split.Unassigned: {split.AboutQueues, split.Blocks, "These queues match no class. Add one, such as a last class with the pattern .*, or set " +
		"unassignedQueues: Leave."},
	split.Ambiguous: {split.AboutQueues, split.Blocks, "Warren cannot evaluate whether a pattern matches these queues, because the pattern uses PCRE features " +
		"that RE2 lacks. Rewrite it in RE2 syntax."},
	split.HasShovel: {split.AboutQueues, split.Blocks, "A shovel consumes from or publishes to these queues. Let it finish, or point it to the new cluster " +
		"once its queue exists there, and remove it from the source."},
	split.HasFederation: {split.AboutQueues, split.Blocks, "These queues are federated, and a second path for the same messages would duplicate or loop them. " +
		"First exclude the queues from the policy that sets federation-upstream."},
	split.DeadLettersLeave: {split.AboutQueues, split.Blocks, "These queues dead-letter to a queue on another cluster, so those messages would be silently " +
		"dropped. Put both queues in one class, or list the dead-letter queue in sharedQueues so that every cluster gets one."},
	split.LosesPolicy: {split.AboutQueues, split.Blocks, "A policy setting that applies to these queues today would not be in effect on the target. Remove " +
		"the key that keeps the policy from applying there, or create a QueuePolicy for the queues on the target."},
	split.DropsOnArrival: {split.AboutQueues, split.Blocks, "The target would drop messages of these queues that the source keeps. Raise the limit on the " +
		"target, or drain the queues first."},
	split.DiffersOnTarget: {split.AboutQueues, split.Blocks, "The target has queues with these names but different properties, and a queue's type and " +
		"arguments are immutable. Delete the empty ones, or change the queueType of the class."},
	split.TwoActiveConsumers: {split.AboutQueues, split.Blocks, "These queues have a single active consumer, and during the move each cluster would have one. " +
		"To prevent that, set ordering: Strict on their class and migration.strategy: Shovel. In a split with relays, remove them from " +
		"sharedQueues instead."},
	split.RedeclarationRejected: {split.AboutQueues, split.Blocks, "These queues become quorum queues, and the target would reject clients that declare them " +
		"without a type or as classic (406). Add the named setting to the target's spec.config, " +
		"or set clientsDeclareQuorum on their class if no application declares them that way."},
	split.TransientDenied: {split.AboutQueues, split.Blocks, "These queues are neither durable nor exclusive, and RabbitMQ 4.3 and later rejects such queues " +
		"by default. Set deprecated_features.permit.transient_nonexcl_queues to true in the target's spec.config, or have applications " +
		"declare durable queues."},

	split.SharedExchange: {split.AboutExchanges, split.Blocks, "These exchanges are bound to queues of several clusters, and a publisher reaches the queues " +
		"of only one cluster. Put the queues in one class, split with relays, or give each class its own exchange, " +
		"have publishers publish to each, and remove the old bindings."},
	split.AlternateLeaves: {split.AboutExchanges, split.Blocks, "These exchanges have an alternate exchange that routes to a queue on another cluster, so " +
		"unroutable messages would be dropped. Put the queues in one class, or list that queue in sharedQueues."},
	split.ExchangeTypeMissing: {split.AboutExchanges, split.Blocks, "The type of these exchanges needs a plugin that the target does not have. " + addPlugin},
	split.BindingKeyRejected:  {"bindings", split.Blocks, "The target would reject these bindings. " + broker.WildcardRule + " " + broker.WildcardRemedy},
	split.ExchangeDiffers: {split.AboutExchanges, split.Blocks, "The target has exchanges with these names but different properties, and exchanges are " +
		"immutable. Delete the unused ones on the target."},
	split.PolicyRefused: {split.AboutPolicies, split.Blocks, "The target's RabbitMQ version would reject these policies. Change them on the source, or create " +
		"a QueuePolicy for the target."},
	split.VHostUnreadable: {split.AboutVHosts, split.Blocks, "Warren cannot read these vhosts, so the plan is incomplete. Give the connection's user the " +
		"administrator tag and permissions in every vhost."},
	split.NotAdministrator: {split.AboutClusters, split.Blocks, "The user of the source connection is not an administrator, so it cannot read the users and " +
		"definitions that the targets need. Give it the administrator tag."},
	split.TargetUnusable: {split.AboutClusters, split.Blocks, "These targets do not exist or are unreachable. Until they respond, the plan relies on their " +
		"spec or on assumptions."},
	split.SourceIsTarget: {split.AboutClusters, split.Blocks, "The source is also listed as a target. Queues that stay on the source need no class."},
	split.ShovelPluginMissing: {split.AboutClusters, split.Blocks, "These targets lack plugins that move messages between clusters. Add all named ones to " +
		"spec.plugins. With " + broker.EventPlugin + ", also set " + broker.KeyEventVHost + " to " + broker.PrivateEventVHost + " in spec.config."},
	split.TooManyTogether: {split.AboutExchanges, split.Blocks, fmt.Sprintf("More than %d queues with the same target, or queues whose names total more than "+
		"%d KB, share publishers through these exchanges or fencedUsers and would have to move at once. First give some of the queues "+
		"their own exchange, or split the class and its users.", MostTogether, mostNames/1000)},
	split.FencedInSeveral: {split.AboutClasses, split.Blocks, "These classes span several vhosts, which move one at a time, but their fencedUsers are locked " +
		"out of the whole source at once. Define a class for each vhost (with its vhosts field), with users that publish only there."},
	split.TooSmall: {split.AboutClusters, split.Blocks, "These targets have less capacity than their planned queues need. Scale them up, or move some classes " +
		"to other targets."},

	split.BecomesQuorum: {split.AboutQueues, split.Notes, "These queues become quorum queues. Applications that declare them without a type or as classic " +
		"need quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true on the target. Warren sets it on clusters that " +
		"it creates from a template."},
	split.ShovelRepublishes: {split.AboutClusters, split.Notes, "Shovels republish the backlog on these clusters. Body, properties, headers and routing key " +
		"are kept. The exchange name changes, TTLs restart, BCC keys are dropped, and RabbitMQ 4 restarts x-death counts. Without relays, the " +
		"new exchange is deleted with its shovel, and a retry that publishes to it then fails, as in Celery. For such applications, set " +
		"migration.strategy: Drain. With relays, the exchange stays for as long as the queue is at home on that cluster."},
	split.LosesMirrors: {split.AboutQueues, split.Notes, "These queues lose their mirrors, because the target's RabbitMQ version has no classic queue " +
		"mirroring. They will be unavailable while their node is down. Set queueType: Quorum to keep them replicated."},
	split.DeliveryLimit: {split.AboutQueues, split.Notes, "Quorum queues of RabbitMQ 4 drop a message after 20 deliveries by default, so Warren lifts that " +
		"limit with an operator policy, for every queue that would get it. The named queues have no dead-letter exchange: to have a " +
		"limit, set one together with delivery-limit in a QueuePolicy."},
	split.DeadLettersMayLeave: {split.AboutQueues, split.Notes, "Depending on the routing key, these queues may dead-letter to a queue on another cluster, " +
		"and those messages would be dropped. To be safe, list that queue in sharedQueues."},
	split.DeadLettersVanish: {split.AboutQueues, split.Notes, "The dead-letter exchange of these queues does not exist or routes to no queue. RabbitMQ drops " +
		"their dead-lettered messages today, and will on the target too."},
	split.PolicyUnknown: {split.AboutQueues, split.Notes, "The effective policy of these queues is unknown, because two policies of equal priority match or " +
		"only RabbitMQ can evaluate the pattern. Check each queue's page in the management UI."},
	split.PolicyDiffers: {split.AboutPolicies, split.Notes, "The target has different policies with these names, and keeps its own."},
	split.HoldsMessages: {split.AboutQueues, split.Notes, "The target already has queues with these names that hold messages."},
	split.TransientKept: {split.AboutQueues, split.Notes, "These queues are not durable, which is a deprecated feature (transient_nonexcl_queues) that a " +
		"later RabbitMQ version will reject. Have applications declare durable queues."},
	split.MatchesNothing: {split.AboutClasses, split.Notes, "These classes have no queues. Either an earlier class takes all queues that they match, or their " +
		"patterns are wrong."},
	split.FederatedExchange: {split.AboutExchanges, split.Notes, "These exchanges receive messages from other clusters through federation. Configure the same " +
		"upstreams on the targets, and remove them from the source once its queues have moved."},
	split.CapacityUnknown: {split.AboutClusters, split.Notes, "Warren could not check the named capacities of these clusters. Check that each cluster can " +
		"take its load, for example with warren bench."},
	split.FromExport: {split.AboutClusters, split.Notes, "The plan is based on a definitions export, which has no exclusive queues, message counts or " +
		"consumers. Sizes, durations and rates are therefore unknown."},

	split.Transient: {split.AboutQueues, split.Notes, "These queues stay classic queues, because they are not durable and quorum queues always are. On " +
		"RabbitMQ 4 they have no replicas. Have applications declare durable queues, then convert them with a QueueMigration."},
	split.UnsupportedArgument: {split.AboutQueues, split.Notes, "These queues stay classic queues, because quorum queues do not support one of their " +
		"settings. On RabbitMQ 4 they have no replicas. Remove the setting from the applications, then convert the queues with a " +
		"QueueMigration."},
	split.AssumedDeadLettersOnly: {split.AboutExchanges, split.Notes, "These exchanges route to queues of several clusters, and the plan assumes that they " +
		"receive only dead-lettered messages. A message that an application publishes to them would miss the queues of other clusters. " +
		"If applications publish to them, put those queues in one class."},
	split.SubscriberElsewhere: {split.AboutQueues, split.Notes, "These queues would receive no messages: applications declare them on the cluster of their " +
		"class, but the publishers of their exchange connect to another cluster. Put them in the class of the exchange's other queues."},
	split.ExchangeTypeUnverified: {split.AboutExchanges, split.Notes, "The type of these exchanges needs a plugin, and Warren cannot tell whether the target " +
		"has it. " + addPlugin},
	split.DelayedMessages: {split.AboutExchanges, split.Notes, "Delayed messages inside these exchanges are not moved. They reach the source " +
		"queues when their delay ends, so sourceRetention waits for them. Keep the source and this ClusterSplit until then."},
	split.OnlyOnTheirTarget: {split.AboutClasses, split.Notes, "The queues of these classes will exist only on their own target. RabbitMQ confirms and drops " +
		"a message that is published to such a queue by name, through the default exchange, on another cluster. Connect each publisher " +
		"to the cluster of the queue, or split with relays."},
	split.LeftOut: {split.AboutObjects, split.Notes, "These objects are not copied to any target. Create those that applications need; leftOut in the plan's " +
		"JSON lists them."},
}
