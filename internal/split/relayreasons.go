package split

import (
	"fmt"
	"maps"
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
	NotRelayedEverywhere Code = "NotRelayedEverywhere"
	RelayLimited         Code = "RelayLimited"
	RelayRedeclared      Code = "RelayRedeclared"
	RepliesDoNotCross    Code = "RepliesDoNotCross"
	SubscribersStayLocal Code = "SubscribersStayLocal"
	RepliesForwarded     Code = "RepliesForwarded"
	UsesOutbox           Code = "UsesOutbox"
	UsesRelays           Code = "UsesRelays"
)

func init() { maps.Copy(meanings, relayMeanings) }

var relayMeanings = map[Code]meaning{
	DeadLetterCycle: {queues, Blocks, "they dead-letter to each other across classes, and retry counts restart when a message crosses " +
		"clusters: put them into one class, or list the delay queue, which has no consumers, in sharedQueues"},
	RejectsToDeadLetters: {queues, Blocks, "they have overflow reject-publish-dlx, and a link sends a rejected message again, so that it " +
		"would be dead-lettered thousands of times: use overflow reject-publish or drop-head"},
	RelayDropsMessages: {queues, Blocks, "their relays on the source would drop messages or be deleted while a link is down, unless a " +
		"shovel there empties them into an outbox: enable rabbitmq_shovel and rabbitmq_shovel_management on the source, which needs no restart"},
	RelayNameTaken: {queues, Blocks, "another target has queues of these names with messages or consumers, and a relay would take " +
		"their messages away: rename or delete those queues, or list them in sharedQueues"},
	RelaysUnsupported: {objects, Blocks, "a split with relays moves one class at a time, without a rate limit, fencing or strict " +
		"ordering: remove these settings. A queue with a single active consumer does not need ordering: Strict here"},
	ServiceUnusable: {classes, Blocks, "their Service could not lead to both the source and the target: fix the named cause, or unset service"},
	SharedConnection: {objects, Blocks, "a connection follows one Service, so it would leave the queues of the other class: give the " +
		"client one connection per class, or merge the classes"},
	SubscribersSplit: {exchanges, Blocks, "their exclusive or auto-delete queues would get only what is published on their own cluster, " +
		"because federation cannot serve them: fix the named cause, make the queues durable, or put all its queues into one class"},
	TooManyRelays: {clusters, Blocks, fmt.Sprintf("the split needs more than %d relays: use fewer targets, split fewer vhosts at a "+
		"time, or do without service and relayEverywhere", MostLinks)},

	UsesRelays: {clusters, Notes, "every cluster gets all exchanges and a relay for each queue of another cluster, so publishers can " +
		"connect anywhere. A relayed message arrives with another exchange name, its TTL restarts, and its BCC keys are forgotten. A " +
		"confirm means that the relay has it: a full queue does not reject it, and a backlog that arrives at once can overflow max-length"},
	ConsumersLeaveFirst: {queues, Notes, "they have a single active consumer, so their class changes its home only when their consumers " +
		"have left the source, and consumption pauses for some seconds. Their backlog can arrive after newer messages"},
	SettingsIgnored: {objects, Notes, "they have no effect in a split with relays, which moves all queues of a class at once, by shovels"},
	Federated: {exchanges, Notes, "their exclusive and auto-delete queues get the messages of other clusters through federation, so " +
		"every cluster needs a network path to the others. A new subscriber misses those messages until Warren has seen it, which takes " +
		"about a second with rabbitmq_event_exchange on its cluster"},
	RepliesForwarded: {exchanges, Notes, "temporary queues are bound to them as those of callers are. An unroutable message that may be a " +
		"reply is forwarded to the other clusters, and is not returned to a mandatory publisher"},
	RelayRedeclared: {queues, Notes, "their copies on the target differ from the plan, because an application has declared them again. " +
		"A queue keeps the type of its copy when it moves: declare it with the wanted type"},
	UsesOutbox: {queues, Notes, "their relays have the same argument, so a local shovel empties each into an outbox without it. The " +
		"source needs rabbitmq_shovel and rabbitmq_shovel_management for those that move"},
	HashOrder: {exchanges, Notes, "their hash ring depends on the order of bindings. The targets agree with each other, but a key that " +
		"is published on the source can reach another queue: move publishers that need key affinity together"},
	LocalDelayQueue: {queues, Notes, "they are assumed to be delay queues without consumers, and exist on every cluster so that retry " +
		"loops stay on one. If applications consume from them, put the loop's queues into one class"},
	NotRelayedEverywhere: {queues, Notes, "they have no bindings, so only the source and their target have them. RabbitMQ drops what " +
		"is published to them on another cluster: if applications do that, set relayEverywhere on their class"},
	RelayLimited: {queues, Notes, "their relays have the same argument, so messages can expire or overflow there while a link is down: " +
		"alert on links, or set the limit by a policy, which relays do not get"},
	RepliesDoNotCross: {objects, Notes, "RPC replies to them do not cross clusters: a caller has to connect to the cluster of the queue " +
		"that it calls"},
	SubscribersStayLocal: {exchanges, Notes, "their exclusive or auto-delete queues get only what is published on their own cluster: " +
		"move the exchange's publishers together with its subscribers"},
}
