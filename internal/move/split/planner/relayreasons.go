package planner

import (
	"fmt"
	"maps"

	"github.com/warren-mq/warren/internal/move/split"
)

func init() { maps.Copy(meanings, relayMeanings) }

var relayMeanings = map[split.Code]meaning{
	split.DeadLetterCycle: {split.AboutQueues, split.Blocks, "These queues dead-letter to each other across classes, and retry counts restart when a message " +
		"crosses clusters. Put the queues into one class, or list the delay queue, which has no consumers, in sharedQueues."},
	split.RejectsToDeadLetters: {split.AboutQueues, split.Blocks, "These queues have overflow reject-publish-dlx. A link sends a rejected message again, so " +
		"the message would be dead-lettered thousands of times. Use overflow reject-publish or drop-head."},
	split.RelayDropsMessages: {split.AboutQueues, split.Blocks, "The relays of these queues on the source would drop messages or be deleted while a link is " +
		"down, unless a shovel there empties them into an outbox. Enable rabbitmq_shovel and rabbitmq_shovel_management on the source, " +
		"which needs no restart."},
	split.RelayNameTaken: {split.AboutQueues, split.Blocks, "Another target has queues of these names with messages or consumers, and a relay would take " +
		"their messages away. Rename or delete those queues, or list them in sharedQueues."},
	split.RelaysUnsupported: {split.AboutObjects, split.Blocks, "A split with relays moves one class at a time, without a rate limit, fencing or strict " +
		"ordering, so remove these settings, or set relays: Never. With relays, a queue with a single active consumer does not need ordering: Strict."},
	split.ServiceUnusable: {split.AboutClasses, split.Blocks, "The Service of these classes could not lead to both the source and the target. Fix the named " +
		"cause, or unset service."},
	split.SharedConnection: {split.AboutObjects, split.Blocks, "These connections consume from two classes, and can be on the cluster of only one. The " +
		"named queue cannot follow them, because some cluster would keep its messages less safely. Give the client one connection per class, " +
		"or merge the classes."},
	split.ConnectionCrosses: {split.AboutObjects, split.Notes, "These connections consume from two classes, and can be on the cluster of only one. The " +
		"messages of the other class follow them there within a minute, and so cross clusters. One connection per class would save that."},
	split.SubscribersSplit: {split.AboutExchanges, split.Blocks, "The exclusive or auto-delete queues of these exchanges would get only the messages that are " +
		"published on their own cluster, because federation cannot serve them. Fix the named cause, make the queues durable, or put " +
		"all queues of each exchange into one class."},
	split.TooManyRelays: {split.AboutClusters, split.Blocks, fmt.Sprintf("The split needs more than %d relays, or more than %d with a running link. "+
		"Use fewer targets, split fewer vhosts at a time, or set relays: Never.", MostRelays, MostLinks)},

	split.UsesRelays: {split.AboutClusters, split.Notes, "Every cluster gets all exchanges and a relay for each queue of another cluster, so publishers can " +
		"connect anywhere. A relayed message arrives with another exchange name, its TTL restarts, and its BCC keys are dropped. A " +
		"confirm means only that the relay has the message: relays reject for a full queue only after a delay, and a backlog that arrives at once can " +
		"overflow max-length."},
	split.ConsumersLeaveFirst: {split.AboutQueues, split.Notes, "These queues have a single active consumer, so their class moves only after their consumers " +
		"have left the source, and consumption pauses for some seconds. Their backlog can arrive after newer messages."},
	split.SettingsIgnored: {split.AboutObjects, split.Notes, "These settings have no effect in a split with relays, which moves all queues of a class at " +
		"once, with shovels."},
	split.Federated: {split.AboutExchanges, split.Notes, "The exclusive and auto-delete queues of these exchanges get the messages of other clusters through " +
		"federation, so every cluster needs a network path to the others. A new subscriber misses those messages until Warren has seen " +
		"it, which takes one or two seconds."},
	split.RepliesForwarded: {split.AboutExchanges, split.Notes, "These exchanges appear to carry RPC replies. An unroutable message that may be a reply is " +
		"forwarded to the other clusters, and is not returned to a mandatory publisher."},
	split.RelayRedeclared: {split.AboutQueues, split.Notes, "The copies of these queues on the target differ from the plan, because an application has " +
		"declared them again. A queue keeps the type of its copy when it moves, so declare it with the type that you want."},
	split.UsesOutbox: {split.AboutQueues, split.Notes, "The relays of these queues have the named argument too, so a local shovel empties each relay into an " +
		"outbox without that argument. To move such a queue, the source needs rabbitmq_shovel and rabbitmq_shovel_management."},
	split.HashOrder: {split.AboutExchanges, split.Notes, "The hash ring of these exchanges depends on the order of their bindings. The targets agree with " +
		"each other, but a key that is published on the source can reach another queue. Move publishers that need key affinity " +
		"together."},
	split.LocalDelayQueue: {split.AboutQueues, split.Notes, "The plan assumes that these queues are delay queues without consumers, and creates them on every " +
		"cluster so that a retry loop stays on one cluster. If applications consume from them, put the loop's queues into one class."},
	split.RepliesDoNotCross: {split.AboutObjects, split.Notes, "RPC replies to these destinations do not cross clusters. Connect each caller to the cluster " +
		"of the queue that it calls."},
	split.SubscribersStayLocal: {split.AboutExchanges, split.Notes, "The exclusive or auto-delete queues of these exchanges get only the messages that are " +
		"published on their own cluster. Move each exchange's publishers together with its subscribers."},
}
