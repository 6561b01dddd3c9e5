package broker

import (
	"slices"
	"strings"
)

// Change is a difference in behaviour that applications can notice from a version on, which is mostly the first of its series.
type Change struct {
	// Name is part of the API: the status shows it, and an annotation accepts it.
	Name  string
	Since Version
	// Effect describes the change, and Remedy what a user does about it.
	Effect, Remedy string
	// Kept: Warren keeps the previous behaviour when it upgrades a cluster, with Config unless that is empty.
	Kept   bool
	Config ConfigLine
	// Breaks: the queues and clients that it affects lose messages or stop working. Any other change depends on what applications do.
	Breaks bool
	// Silent: the clients that it breaks still connect, and lose messages without an error.
	Silent bool

	// oldBehaviourSince is the version that introduced the previous behaviour. Older versions behave like the newer ones.
	oldBehaviourSince Version
	// queue and client tell what the change affects. Both are nil if the broker does not report that.
	queue  func(*Queue) bool
	client func(Wire) bool
	// policyKey is the key of the effective definition that queue reads; "" for none.
	policyKey string
}

// Wire is what a connection has negotiated.
type Wire struct {
	// Protocol as the broker names it, such as "AMQP 0-9-1" or "Web MQTT 3.1.1".
	Protocol string
	// FrameMax is in bytes; 0 if it is unlimited.
	FrameMax Number
}

// The names of the changes that code refers to.
const (
	ChangeDeliveryLimit = "delivery-limit"
	ChangeGlobalQoS     = "global-qos"
	ChangeWildcards     = "binding-wildcards"
)

// The keys of rabbitmq.conf for the size of messages.
const (
	KeyMessageSize    = "max_message_size"
	KeyMQTTPacketSize = "mqtt.max_packet_size_authenticated"
)

// KeyMQTTMailboxLimit is the key of rabbitmq.conf for how far a subscriber with QoS 0 can fall behind. With 0, it loses no message.
const KeyMQTTMailboxLimit = "mqtt.mailbox_soft_limit"

const (
	// UnlimitedPolicy is the operator policy that keeps quorum queues without a delivery limit after an upgrade to 4.x.
	UnlimitedPolicy = "warren-unlimited-deliveries"
	// InterimDeliveryLimit stands for no limit until all queues run the code of 4.x. 3.13 rejects -1, and a queue that still runs its code
	// would drop each message when it is first returned.
	InterimDeliveryLimit int64 = 1_000_000_000
)

func firstOf(major, minor int) Version { return Version{Major: major, Minor: minor} }

func permit(feature string) ConfigLine { return ConfigLine{Key: PermitKey(feature), Value: "true"} }

// changes come from the release notes of each series, and from the differences between the defaults and schemas of the server and its
// plugins. Removed features and configuration keys are blockers, and are in upgrades.go and configchanges.go.
var changes = []Change{
	{Name: "http-body-size", Since: firstOf(3, 11),
		Effect: "The management API rejects request bodies above 10 MB, such as large definitions and messages.",
		Remedy: "Raise management.http.max_body_size if you send larger ones."},
	{Name: "mqtt-qos0", Since: firstOf(3, 12), Kept: true, Config: ConfigLine{KeyMQTTMailboxLimit, "0"}, Breaks: true, Silent: true,
		client: speaks("MQTT"),
		Effect: "An MQTT subscriber with QoS 0 and a clean session gets no queue, and loses messages once it is 200 behind.",
		Remedy: "Subscribe with QoS 1, or set mqtt.mailbox_soft_limit to 0."},
	{Name: "tls-client-verification", Since: firstOf(3, 13),
		Effect: "Shovels, federation links and LDAP connections verify the server's certificate by default.",
		Remedy: "Give each of them a CA certificate."},
	{Name: "queue-listing-fields", Since: firstOf(3, 13),
		Effect: "GET /api/queues omits rarely used fields, such as backing_queue_status.",
		Remedy: "Check the scripts and monitoring that read it."},
	{Name: ChangeDeliveryLimit, Since: firstOf(4, 0), Kept: true, Breaks: true, queue: lacksDeliveryLimit, policyKey: "delivery-limit",
		Effect: "A quorum queue without a delivery limit drops or dead-letters a message after 20 redeliveries.",
		Remedy: "Set a delivery-limit in a policy of each queue."},
	{Name: "max-message-size", Since: firstOf(4, 0), Kept: true, Config: ConfigLine{KeyMessageSize, "134217728"},
		Effect: "The broker rejects messages above 16 MiB instead of 128 MiB."},
	{Name: "x-death", Since: firstOf(4, 0), queue: deadLetters, policyKey: "dead-letter-exchange",
		Effect: "The broker does not continue the count in the x-death header of a message that a client republishes.",
		Remedy: "Count retries in a header of your own, or reject messages instead of republishing them."},
	{Name: "quorum-priorities", Since: firstOf(4, 0), queue: isQuorum,
		Effect: "Quorum queues deliver messages with a priority above 4 ahead of others.",
		Remedy: "Publish without a priority where the order matters."},
	{Name: "amqp10-validation", Since: firstOf(4, 0), client: speaks("AMQP 1"),
		Effect: "AMQP 1.0 messages need a body, and the keys of their annotations must begin with x-.",
		Remedy: "Test these clients with the new version."},
	{Name: "amqp10-sessions", Since: firstOf(4, 0), Kept: true, Config: ConfigLine{"session_max_per_connection", "65535"},
		client: speaks("AMQP 1"),
		Effect: "An AMQP 1.0 connection can have at most 64 sessions.",
		Remedy: "Raise session_max_per_connection if clients open more."},
	{Name: "amqp10-links", Since: firstOf(4, 0), Kept: true, Config: ConfigLine{"link_max_per_session", "4294967295"},
		client: speaks("AMQP 1"),
		Effect: "An AMQP 1.0 session can have at most 256 links.",
		Remedy: "Raise link_max_per_session if clients attach more."},
	{Name: "frame-max", Since: firstOf(4, 1), Breaks: true, client: hasSmallFrames,
		Effect: "AMQP 0-9-1 clients with a frame_max below 8192 cannot connect. That includes amqplib for Node.js before 0.10.7.",
		Remedy: "Upgrade the client library, or raise its frame_max."},
	{Name: "mqtt-packet-size", Since: firstOf(4, 1), Kept: true, Config: ConfigLine{KeyMQTTPacketSize, "268435455"}, client: speaks("MQTT"),
		Effect: "The broker rejects MQTT packets above 16 MiB.",
		Remedy: "Raise " + KeyMQTTPacketSize + " up to " + KeyMessageSize + " if clients send larger ones."},
	// No setting restores the default of 4.0 and 4.1, and the broker does not report which clients rely on it.
	{Name: "amqp10-durable", Since: firstOf(4, 2), oldBehaviourSince: firstOf(4, 0), Breaks: true, Silent: true, client: speaks("AMQP 1"),
		Effect: "An AMQP 1.0 message without a header section is not durable, so a classic queue loses it in a restart.",
		Remedy: "Set durable to true in the header of each message."},
	{Name: "mandatory-direct-reply", Since: firstOf(4, 2),
		Effect: "A mandatory direct reply is not returned when its caller is gone.",
		Remedy: "Check RPC servers that handle basic.return."},
	{Name: "khepri", Since: firstOf(4, 2),
		Effect: "With the feature flag khepri_db, declarations need a majority of nodes, and reach the other nodes a moment later.",
		Remedy: "Check applications that bind on one connection and publish at once on another."},
	{Name: "raft-metrics", Since: firstOf(4, 2),
		Effect: "The Prometheus metrics rabbitmq_raft_* are renamed or removed.",
		Remedy: "Update your own dashboards and alerts."},
	{Name: "transient-queues", Since: firstOf(4, 3), Kept: true, Config: permit("transient_nonexcl_queues"),
		Effect: "The broker rejects queues that are neither durable nor exclusive."},
	{Name: "queue-master-locator", Since: firstOf(4, 3), Kept: true, Config: permit("queue_master_locator"),
		Effect: "The broker rejects x-queue-master-locator and its policy key."},
	{Name: "amqp10-addresses", Since: firstOf(4, 3), Kept: true, Config: permit("amqp_address_v1"), client: speaks("AMQP 1"),
		Effect: "The broker rejects AMQP 1.0 addresses of version 1, such as /queue/NAME.",
		Remedy: "Use addresses such as /queues/NAME, or set " + PermitKey("amqp_address_v1") + " to true."},
	{Name: "amqp10-filters", Since: firstOf(4, 3), Kept: true, Config: permit("amqp_filter_set_bug"),
		Effect: "The broker ignores an AMQP 1.0 stream filter or offset that is not a described type."},
	// The management API omits a channel's global limit from 4.0 on, so only a move from RabbitMQ 3 can name the clients.
	{Name: ChangeGlobalQoS, Since: firstOf(4, 3),
		Effect: "A prefetch limit with global=true applies to each consumer instead of the channel.",
		Remedy: "Lower the limit, or set " + PermitKey("global_qos") + " to true."},
	{Name: "queue-version-1", Since: firstOf(4, 3), Breaks: true, queue: declaresVersionOne,
		Effect: "The broker rejects a declaration with x-queue-version 1.",
		Remedy: "Recreate each queue without that argument."},
	{Name: "consumer-timeout-argument", Since: firstOf(4, 3), Breaks: true, queue: declaresClassicConsumerTimeout,
		Effect: "From 4.3.2, the broker rejects a declaration of a classic queue with x-consumer-timeout.",
		Remedy: "Recreate each queue without that argument, or convert it to a quorum queue."},
	{Name: "consumer-timeout", Since: firstOf(4, 3), queue: hasClassicConsumerTimeout, policyKey: "consumer-timeout",
		Effect: "Classic queues and streams have no consumer timeout, so a hung consumer keeps its messages.",
		Remedy: "Use quorum queues where you rely on the timeout."},
	{Name: "quorum-returns", Since: firstOf(4, 3), queue: isQuorum,
		Effect: "Quorum queues have strict priorities, a returned message keeps its place, and basic.nack does not count as a delivery.",
		Remedy: "Give queues with poison messages a delivery limit or a delayed retry, and return such messages with basic.reject."},
	// This one is only named, because a node before 4.3.5 does not start with the key.
	{Name: "stream-batch-size", Since: firstOf(4, 3), queue: isStream,
		Effect: "From 4.3.5, the broker rejects a sub-entry batch of the stream protocol that is above 64 MiB uncompressed.",
		Remedy: "Publish smaller batches, or raise stream.max_uncompressed_sub_entry_batch_size on 4.3.5 or later."},
	{Name: ChangeWildcards, Since: wildcardLimitSince, Breaks: true,
		Effect: WildcardRule + " An application that declares an existing one again loses its channel.",
		Remedy: WildcardRemedy},
}

// ChangesBetween returns the changes after one version, up to and including another.
func ChangesBetween(from, to Version) []Change {
	return slices.DeleteFunc(slices.Clone(changes), func(c Change) bool {
		hasOldBehaviour := from.reaches(c.oldBehaviourSince) && !from.reaches(c.Since)
		return !hasOldBehaviour || !to.reaches(c.Since)
	})
}

// KeptByConfig reports whether a line of rabbitmq.conf keeps the previous behaviour, whichever queues and clients there are.
func (c Change) KeptByConfig() bool { return c.Config.Key != "" }

// OfQueues reports whether the queues tell what the change affects.
func (c Change) OfQueues() bool { return c.queue != nil }

// OfClients reports whether the connections tell what the change affects.
func (c Change) OfClients() bool { return c.client != nil }

// OfBindings reports whether the change affects the bindings for which ExceedsWildcards is true.
func (c Change) OfBindings() bool { return c.Name == ChangeWildcards }

// AffectsQueue needs the type, arguments and effective definition of a queue.
func (c Change) AffectsQueue(q *Queue) bool { return c.queue != nil && c.queue(q) }

// UnknownFor reports whether AffectsQueue depends on a definition that the broker did not report.
func (c Change) UnknownFor(q *Queue) bool {
	if c.policyKey == "" || q.EffectiveDefinition != nil {
		return false
	}

	withKey := *q
	withKey.EffectiveDefinition = map[string]any{c.policyKey: true}
	return c.AffectsQueue(&withKey) != c.AffectsQueue(q)
}

// AffectsClient reports whether the change concerns a connection.
func (c Change) AffectsClient(w Wire) bool { return c.client != nil && c.client(w) }

func isQuorum(q *Queue) bool { return q.Type == Quorum }

func isStream(q *Queue) bool { return q.Type == Stream }

func (q *Queue) sets(key string) bool {
	return q.Arguments["x-"+key] != nil || q.EffectiveDefinition[key] != nil
}

func lacksDeliveryLimit(q *Queue) bool {
	const key = "delivery-limit"
	return isQuorum(q) && (!q.sets(key) || (q.Arguments["x-"+key] == nil && EqualValues(q.EffectiveDefinition[key], InterimDeliveryLimit)))
}

func deadLetters(q *Queue) bool { return q.sets("dead-letter-exchange") }

func declaresVersionOne(q *Queue) bool { return EqualValues(q.Arguments["x-queue-version"], 1) }

func declaresClassicConsumerTimeout(q *Queue) bool {
	return q.Type == Classic && q.Arguments["x-consumer-timeout"] != nil
}

func hasClassicConsumerTimeout(q *Queue) bool { return !isQuorum(q) && q.sets("consumer-timeout") }

func speaks(protocol string) func(Wire) bool {
	return func(w Wire) bool { return strings.Contains(w.Protocol, protocol) }
}

func hasSmallFrames(w Wire) bool {
	return strings.HasPrefix(w.Protocol, "AMQP 0-") && w.FrameMax.Value > 0 && w.FrameMax.Value < 8192
}
