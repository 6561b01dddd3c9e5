package broker

import (
	"fmt"
	"slices"
)

// Capabilities is what one RabbitMQ version can do. It is the only place where versions are compared:
// configuration, probes, policy keys and validation all read from here.
type Capabilities struct {
	Version Version

	// MirroredQueues: ha-* policy keys exist (up to 3.13) and mirrors must be in sync before a node stops.
	MirroredQueues bool
	// PeerDiscoveryNeedsAPI: Kubernetes peer discovery reads Endpoints from the API server (up to 4.0).
	PeerDiscoveryNeedsAPI bool
	// PartitionHandling: cluster_partition_handling has an effect (up to 4.2).
	PartitionHandling bool
	// LeaderLocatorConfig is the rabbitmq.conf line that spreads the leaders of new queues.
	LeaderLocatorConfig ConfigLine
	// AnonymousReadyProbe: GET /api/health/checks/ready-to-serve-clients answers without credentials (4.1.1).
	AnonymousReadyProbe bool
	// AcceptsWhenFull: at connection_max a node accepts TCP connections and rejects them in AMQP; before, they queue until the listen
	// backlog is full (3.11.12).
	AcceptsWhenFull bool
	// AnonymousLogin: clients without credentials are let in as the user that anonymous_login_user names, by default guest (4.0).
	AnonymousLogin bool
	// MembershipReconciliation: the broker grows quorum queues to a target by itself (3.13).
	MembershipReconciliation bool
	// ApplyTo lists the values that a policy's apply-to may have.
	ApplyTo []ApplyTo
	// KubernetesPeerDiscovery is the name of the peer discovery back end.
	KubernetesPeerDiscovery string
	// DefaultDeliveryLimit is what quorum queues use without a policy; nil means none.
	DefaultDeliveryLimit *int
	// UnlimitedDelivery: a negative delivery-limit is accepted and means no limit (4.0).
	UnlimitedDelivery bool
	// ClassicConsumerTimeout: consumer-timeout has an effect on classic queues (up to 4.2).
	ClassicConsumerTimeout bool
	// GrowsOnRequest: the management API adds members to quorum queues (3.11.19, 3.12.1).
	GrowsOnRequest bool
	// DeprecatedFeatures: the broker says which of them are in use (3.13).
	DeprecatedFeatures bool
	// RefillsMembers: a member of a quorum queue that comes back with an empty disk gets what the others have, also while nobody uses the queue (seen on 4.3.6; on 3.10.8 it
	// stays empty until there is another leader).
	RefillsMembers bool
	// BodiesInMemory: classic queues keep messages in memory until that runs short (before 3.12).
	BodiesInMemory bool
	// RaftMetadataStore: a node runs Khepri, also while it keeps its metadata in Mnesia (3.13).
	RaftMetadataStore bool
	// DefaultQueueType: vhosts have one (3.11; under this name in the management API since 3.11.12).
	DefaultQueueType bool
	// QuotedConfigValues: single quotes around a value of rabbitmq.conf are not part of it (3.13.7).
	QuotedConfigValues bool
	// PredeclaredShovels: a shovel can be told to make no queue (4.0).
	PredeclaredShovels bool
	// PassiveNeedsConfigure: a passive declaration needs the configure permission (only 4.2.6 and 4.3.0). Earlier releases ask for
	// no permission, and later ones for any permission on the queue or exchange.
	PassiveNeedsConfigure bool
	// ShovelsCancelOnFailover: a shovel accepts the consumer argument x-cancel-on-ha-failover (all versions but 4.0.0 to 4.2.4).
	ShovelsCancelOnFailover bool
	// ShovelDeletionsRace: the shovel plugin can stop if a shovel is deleted while the plugin cleans up, which it does whenever a
	// shovel starts, and every minute (up to 4.1.7, and 4.2.0 to 4.2.2).
	ShovelDeletionsRace bool
	// RelaxedDeclarations: by a line of rabbitmq.conf, who declares a quorum queue as a classic one is not refused (3.11.16).
	RelaxedDeclarations bool
	// UntypedIsClassic: a declaration without x-queue-type counts as classic even in a vhost without a default queue type (4.0).
	UntypedIsClassic bool
	// ReportsStreamMembers: the management API lists the members of a stream (3.13).
	ReportsStreamMembers bool
	// ProtectsVHosts: a vhost can be protected from deletion (4.0.6).
	ProtectsVHosts bool
	// NativeAMQP10: the broker speaks AMQP 1.0 without a plugin (4.0).
	NativeAMQP10 bool
	// GlobalQoS: basic.qos with global=true takes effect, and quorum queues then reject the consumer. From 4.3 the limit applies per
	// consumer by default.
	GlobalQoS bool
	// TransientQueues: clients may declare non-durable, non-exclusive queues by default (up to 4.2).
	TransientQueues bool
	// HidesBindings: while the node of an unmirrored durable queue is down, its bindings have no effect, and messages for it are
	// confirmed and dropped (3.10, and early releases of 3.11).
	HidesBindings bool
	// MirrorsStallConfirms: a message for one queue can overtake an earlier one for several queues on its way to a mirror, which then
	// confirms nothing more to that channel (up to 3.10.9, and 3.11.0 to 3.11.1).
	MirrorsStallConfirms bool
	// RepliesCountAsUnroutable: the counter of dropped messages includes each direct reply, although it is delivered (up to 4.1).
	RepliesCountAsUnroutable bool
	// ProtectsUsers: the management API neither changes nor deletes a user with the tag ProtectedTag (4.2).
	ProtectsUsers bool
	// OpensUnwrittenSegments: a stream starts although its only segment has zeros in the place of its first messages (3.13, and late
	// releases of 3.12).
	OpensUnwrittenSegments bool
	// LimitsWildcards: a topic exchange rejects a binding whose key has more than two # wildcards, also if it has that binding (4.3.5).
	LimitsWildcards bool
	// WALSizeKey is the key of rabbitmq.conf for the size of the quorum queues' write-ahead log. RabbitMQ 4.3 accepts the earlier key, and
	// ignores it.
	WALSizeKey string
	// MaxMessageSize is the default of max_message_size in bytes.
	MaxMessageSize int64

	// OperatorPoliciesLocked: the management API rejects every write of an operator policy. This is a setting of the broker, so only
	// the capabilities of a running cluster have it.
	OperatorPoliciesLocked bool
	// PermitsMasterLocator: the cluster may accept the policy key queue-master-locator, which 4.3 otherwise rejects. This is a setting too.
	PermitsMasterLocator bool
}

// The values of WALSizeKey.
const (
	KeyRaftWALSize   = "raft.wal_max_size_bytes"
	KeyQuorumWALSize = "quorum_queue.wal_max_size_bytes"
)

// ConfigLine is one line of rabbitmq.conf.
type ConfigLine struct{ Key, Value string }

// Oldest and newest version lines that Warren runs.
const (
	OldestLine = "3.10"
	NewestLine = "4.3"
)

// wildcardLimitSince is the first version with LimitsWildcards. An upgrade names it too.
var wildcardLimitSince = Version{Major: 4, Minor: 3, Patch: 5}

// lines that exist between the oldest and the newest.
var lines = []string{"3.10", "3.11", "3.12", "3.13", "4.0", "4.1", "4.2", "4.3"}

// CapabilitiesOf answers what version v can do, or an error that names the supported lines.
func CapabilitiesOf(v Version) (Capabilities, error) {
	if !slices.Contains(lines, v.Line()) {
		return Capabilities{}, fmt.Errorf("RabbitMQ %s is not supported: the supported release series are %s to %s", v, OldestLine, NewestLine)
	}
	c := Capabilities{
		Version:                  v,
		MirroredQueues:           !v.atLeast(4, 0, 0),
		PeerDiscoveryNeedsAPI:    !v.atLeast(4, 1, 0),
		PartitionHandling:        !v.atLeast(4, 3, 0),
		AnonymousReadyProbe:      v.atLeast(4, 1, 1),
		AcceptsWhenFull:          v.atLeast(3, 11, 12),
		AnonymousLogin:           v.atLeast(4, 0, 0),
		MembershipReconciliation: v.atLeast(3, 13, 0),
		UnlimitedDelivery:        v.atLeast(4, 0, 0),
		ClassicConsumerTimeout:   !v.atLeast(4, 3, 0),
		GrowsOnRequest:           v.atLeast(3, 11, 19) && v != Version{Major: 3, Minor: 12},
		DeprecatedFeatures:       v.atLeast(3, 13, 0),
		DefaultQueueType:         v.atLeast(3, 11, 12),
		RefillsMembers:           v.atLeast(4, 3, 0),
		BodiesInMemory:           !v.atLeast(3, 12, 0),
		RaftMetadataStore:        v.atLeast(3, 13, 0),
		QuotedConfigValues:       v.atLeast(3, 13, 7),
		PredeclaredShovels:       v.atLeast(4, 0, 0),
		PassiveNeedsConfigure:    v == Version{Major: 4, Minor: 2, Patch: 6} || v == Version{Major: 4, Minor: 3, Patch: 0},
		ShovelsCancelOnFailover:  !v.atLeast(4, 0, 0) || v.atLeast(4, 2, 5),
		ShovelDeletionsRace:      !v.atLeast(4, 1, 8) || (v.atLeast(4, 2, 0) && !v.atLeast(4, 2, 3)),
		RelaxedDeclarations:      v.atLeast(3, 11, 16),
		UntypedIsClassic:         v.atLeast(4, 0, 0),
		ReportsStreamMembers:     v.atLeast(3, 13, 0),
		ProtectsVHosts:           v.atLeast(4, 0, 6),
		NativeAMQP10:             v.atLeast(4, 0, 0),
		GlobalQoS:                !v.atLeast(4, 3, 0),
		TransientQueues:          !v.atLeast(4, 3, 0),
		HidesBindings:            !v.atLeast(3, 11, 28),
		MirrorsStallConfirms:     !v.atLeast(3, 10, 10) || v.atLeast(3, 11, 0) && !v.atLeast(3, 11, 2),
		RepliesCountAsUnroutable: !v.atLeast(4, 2, 0),
		ProtectsUsers:            v.atLeast(4, 2, 0),
		OpensUnwrittenSegments:   v.atLeast(3, 13, 0),
		LimitsWildcards:          v.reaches(wildcardLimitSince),
		WALSizeKey:               KeyRaftWALSize,
		MaxMessageSize:           128 << 20,
		KubernetesPeerDiscovery:  "kubernetes",
		LeaderLocatorConfig:      ConfigLine{Key: "queue_leader_locator", Value: "balanced"},
		ApplyTo:                  []ApplyTo{ApplyToQueues, ApplyToExchanges, ApplyToAll},
	}
	if c.MirroredQueues {
		c.LeaderLocatorConfig = ConfigLine{Key: "queue_master_locator", Value: "min-masters"}
	}
	if v.atLeast(3, 12, 0) {
		c.ApplyTo = append(c.ApplyTo, ApplyToClassicQueues, ApplyToQuorumQueues, ApplyToStreams)
	}
	if v.atLeast(4, 0, 0) {
		limit := 20
		c.DefaultDeliveryLimit, c.MaxMessageSize = &limit, 16<<20
	}
	if v.atLeast(4, 3, 0) {
		c.WALSizeKey = KeyQuorumWALSize
	}
	return c, nil
}

// CanApplyTo tells whether policies of this version know the apply-to value a.
func (c Capabilities) CanApplyTo(a ApplyTo) bool { return slices.Contains(c.ApplyTo, a) }
