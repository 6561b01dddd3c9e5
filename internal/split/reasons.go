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
	Exclusive:    {queues, Notes, "exclusive queues live as long as their connection: the application makes them on its new cluster when it connects there"},
	ServerNamed:  {queues, Notes, "queues that the server named (amq.…) cannot be declared by that name: the application gets new ones on its new cluster"},
	AutoDelete:   {queues, Notes, "auto-delete queues go with their last consumer: the application makes them on its new cluster, and what is in them stays behind"},
	OfFederation: {queues, Notes, "queues that federation of another cluster made here: point that cluster's upstream to the new one"},
	IsStream:     {queues, Notes, "streams are never emptied by reading, and their consumers' offsets hold on one cluster only: copy them by hand, from the first message, once"},
	NotAssigned:  {queues, Notes, "no class has them, and unassignedQueues is Leave: they stay on the source"},

	Unassigned:         {queues, Blocks, "no class has them: give them one, as the last one with the pattern .*, or set unassignedQueues: Leave"},
	Ambiguous:          {queues, Blocks, "only RabbitMQ itself could tell whether a pattern matches them: write it without what Perl's expressions have and RE2 does not"},
	HasShovel:          {queues, Blocks, "a shovel takes from them or brings to them: let it end, or point it to the new cluster when its queue is there, and remove it here"},
	HasFederation:      {queues, Blocks, "they are federated: two ways for the same messages bring them twice or round in a circle; take them out of the policy with federation-upstream first"},
	DeadLettersLeave:   {queues, Blocks, "their dead letters go to a queue of another cluster, and would be dropped without a word: put both into one class, or list the dead-letter queue in sharedQueues, so that every cluster gets one"},
	LosesPolicy:        {queues, Blocks, "what a policy sets for them today would not be in force on the target: take the key that keeps it off out of the policy, or give the target a QueuePolicy of their own"},
	DropsOnArrival:     {queues, Blocks, "the target would drop messages that the source keeps: raise the limit there, or let the queue run down first"},
	DiffersOnTarget:    {queues, Blocks, "the target has queues of these names that are not the same, and a queue's type and arguments never change: delete those that are empty, or give the class another queueType"},
	TwoActiveConsumers: {queues, Blocks, "they have a single active consumer, and while they move each of the clusters would have one: give their class ordering: Strict, with strategy: Shovel"},
	RedeclarationRejected: {queues, Blocks, "they become quorum queues, and the target would reject clients that declare them without " +
		"a type or as classic (406): add the setting to the target's spec.config (the default queue type to spec.defaults), or set " +
		"clientsDeclareQuorum on their class if no application declares them that way"},
	TransientDenied: {queues, Blocks, "they are neither durable nor exclusive, and RabbitMQ 4.3 and later rejects such queues by default: set " +
		"deprecated_features.permit.transient_nonexcl_queues to true in the target's spec.config, or have applications declare durable queues"},

	SharedExchange: {exchanges, Blocks, "queues of several clusters are bound to them, and who publishes to one cluster reaches no queue of another: put the queues into one class, " +
		"or give each class an exchange of its own, let publishers publish to each, and remove the old bindings"},
	AlternateLeaves:     {exchanges, Blocks, "what none of their bindings takes goes to a queue of another cluster, and would be dropped: put both into one class, or list that queue in sharedQueues"},
	ExchangeTypeMissing: {exchanges, Blocks, "their type comes with a plugin that the target does not have: " + addPlugin},
	ExchangeDiffers:     {exchanges, Blocks, "the target has exchanges of these names that are not the same, and an exchange never changes: delete those that nobody uses there"},
	PolicyRefused:       {policies, Blocks, "the target's version would refuse them: change them on the source, or write a QueuePolicy for the target"},
	VHostUnreadable:     {vhosts, Blocks, "they cannot be read, so that the plan is not whole: give the user of the connection the tag administrator, and permissions in every vhost"},
	NotAdministrator:    {clusters, Blocks, "the user of the connection to the source is no administrator, and cannot read its users and definitions, which targets need: give it the tag administrator"},
	TargetUnusable:      {clusters, Blocks, "they are not there or do not answer: until they do, what the plan says of them follows from their spec, or is supposed"},
	SourceIsTarget:      {clusters, Blocks, "the source itself is named as a target: queues that are to stay need no class"},
	ShovelPluginMissing: {clusters, Blocks, "messages go from one RabbitMQ to another by the plugins rabbitmq_shovel and rabbitmq_shovel_management, which the target does not have: add them to its spec.plugins"},
	TooManyTogether: {exchanges, Blocks, fmt.Sprintf("more than %d queues that go to one cluster, or with names of more than %d KB, have publishers in common by these exchanges or fencedUsers, and would have to move at one moment: "+
		"give some of them an exchange of their own first, or split the class and its users", MostTogether, mostNames/1000)},
	FencedInSeveral: {classes, Blocks, "their fencedUsers are kept out of the whole source at one moment, but vhosts move one after the other: make a class for each vhost, by its vhosts, " +
		"with users that publish there alone"},
	TooSmall: {clusters, Blocks, "they have less than what is planned for them needs: make them larger, or move some classes elsewhere"},

	BecomesQuorum: {queues, Notes, "they become quorum queues: applications that declare them without a type or as classic need " +
		"quorum_queue.property_equivalence.relaxed_checks_on_redeclaration = true on the target, and before RabbitMQ 4.0 also a default " +
		"queue type on the vhost. Warren sets both on clusters that it creates from a template"},
	ShovelRepublishes: {clusters, Notes, "shovels publish the backlog again on these clusters. Body, properties, headers and routing key " +
		"are kept. The exchange name changes, a TTL starts again, BCC keys are forgotten, and RabbitMQ 4 restarts x-death counts"},
	LosesMirrors: {queues, Notes, "they have mirrors today, and classic queues of the target's version have none: a node that is down takes them along; queueType: Quorum keeps copies"},
	DeliveryLimit: {queues, Notes, "quorum queues of RabbitMQ 4 drop a message after 20 deliveries by default, so Warren lifts that " +
		"limit with an operator policy: to have a limit, set delivery-limit and a dead-letter exchange with a QueuePolicy"},
	DeadLettersMayLeave: {queues, Notes, "their dead letters may go to a queue of another cluster, where they would be dropped: it depends on the routing key of the message; list that queue in sharedQueues to be sure"},
	DeadLettersVanish:   {queues, Notes, "their dead-letter exchange does not exist or leads nowhere: RabbitMQ drops their dead letters today, and will"},
	PolicyUnknown:       {queues, Notes, "which policy is in force on them is not known: two of equal priority match, or only RabbitMQ can evaluate the pattern; look at the queue's page of the management UI"},
	PolicyDiffers:       {policies, Notes, "the target has policies of these names that say something else; its own stay"},
	HoldsMessages:       {queues, Notes, "the queues of these names on the target hold messages already"},
	TransientKept:       {queues, Notes, "they are not durable, which is a deprecated feature (transient_nonexcl_queues) that a later RabbitMQ will refuse: let applications declare durable queues"},
	MatchesNothing:      {classes, Notes, "no queue belongs to them: an earlier class has all that they match, or their patterns are wrong"},
	FederatedExchange:   {exchanges, Notes, "they get messages of other clusters by federation: the targets need the same upstreams, and the source must lose them when its queues have gone"},
	CapacityUnknown:     {clusters, Notes, "whether they are large enough is not known in full"},
	FromExport:          {clusters, Notes, "an export has no exclusive queues, no counts and no consumers: sizes, times and loads are unknown"},

	Transient: {queues, Notes, "they stay classic queues, without replicas on RabbitMQ 4, because they are not durable and quorum queues " +
		"always are: have applications declare durable queues, then convert them with a QueueMigration"},
	UnsupportedArgument: {queues, Notes, "they stay classic queues, without replicas on RabbitMQ 4, because quorum queues do not support " +
		"one of their settings: have applications do without it, then convert them with a QueueMigration"},
	AssumedDeadLettersOnly: {exchanges, Notes, "they lead to queues of several clusters, and the plan assumes that only dead letters " +
		"reach them: a message that an application publishes to them would miss the queues of other clusters. If applications do, put " +
		"those queues into one class"},
	SubscriberElsewhere: {queues, Notes, "applications declare them on the cluster of their class, where they get nothing from the " +
		"publishers of their exchange, which connect to another cluster: put them into the class of the exchange's other queues"},
	ExchangeTypeUnverified: {exchanges, Notes, "their type comes with a plugin, and it is not known whether the target has it: " + addPlugin},
	DelayedMessages: {exchanges, Notes, "messages that wait inside these exchanges are not moved and not counted. They reach the old " +
		"queues when their delay ends: keep the source, its queues and this ClusterSplit until the longest delay has passed"},
	LeftOut: {objects, Notes, "no target gets them: create those that applications need. leftOut in the plan's JSON lists them"},
}
