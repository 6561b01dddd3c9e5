package broker

import "slices"

// fold combines the values of a series that a page has with several sets of labels.
type fold int

const (
	// sum is unknown if one of its terms is.
	sum fold = iota
	// sumOfAll also adds up the selectors, where the other folds take the first selector that has a value.
	sumOfAll
	highest
	// lowestConsumed is the lowest value of the queues that have consumers.
	lowestConsumed
)

// series selects and combines values. A selector is written as in Prometheus, and "*" requires a label with any value.
type series struct {
	fold      fold
	selectors []string
}

func of(fold fold, selectors ...string) series { return series{fold, selectors} }

// The series that are read for their labels.
const (
	identitySeries  = "rabbitmq_identity_info"
	consumersSeries = "rabbitmq_queue_consumers"
	peersSeries     = "erlang_vm_dist_send_bytes"
)

// DetailedFamilies are what to ask /metrics/detailed for: they have the series that are needed for each queue.
var DetailedFamilies = []string{"queue_metrics", "queue_coarse_metrics", "queue_consumer_count", "ra_metrics"}

// seriesTable has every value that Warren reads from RabbitMQ's Prometheus plugin. A key is also the field's name in a benchmark result.
// Alternative selectors are the names in other versions, or series that are only renewed every 5 s. Names omit the "detailed_" of
// /metrics/detailed. The table has no disk or scheduler-state series: rabbitmq_io_* are 0 from 4.0, and erlang_vm_msacc_* by default.
var seriesTable = map[string]series{
	"memoryUsedBytes":             of(sum, "rabbitmq_process_resident_memory_bytes"),
	"memoryWatermarkBytes":        of(sum, "rabbitmq_resident_memory_limit_bytes"),
	"diskFreeBytes":               of(sum, "rabbitmq_disk_space_available_bytes"),
	"diskFreeLimitBytes":          of(sum, "rabbitmq_disk_space_available_limit_bytes"),
	"brokerReceiveBytesTotal":     of(sum, "rabbitmq_connection_incoming_bytes_total"),
	"brokerTransmitBytesTotal":    of(sum, "rabbitmq_connection_outgoing_bytes_total"),
	"connectionPendingPackets":    of(sum, "rabbitmq_connection_pending_packets"),
	"connectionsOpenedTotal":      of(sum, "rabbitmq_connections_opened_total"),
	"connectionsClosedTotal":      of(sum, "rabbitmq_connections_closed_total"),
	"channelsOpenedTotal":         of(sum, "rabbitmq_channels_opened_total"),
	"channelsClosedTotal":         of(sum, "rabbitmq_channels_closed_total"),
	"connections":                 of(sum, "rabbitmq_connections"),
	"channels":                    of(sum, "rabbitmq_channels"),
	"consumers":                   of(sum, "rabbitmq_consumers"),
	"queues":                      of(sum, "rabbitmq_queues"),
	"fileDescriptors":             of(sum, "rabbitmq_process_open_fds"),
	"sockets":                     of(sum, "rabbitmq_process_open_tcp_sockets"),
	"memoryAlarm":                 of(highest, "rabbitmq_alarms_memory_used_watermark"),
	"diskAlarm":                   of(highest, "rabbitmq_alarms_free_disk_space_watermark"),
	"fileDescriptorAlarm":         of(highest, "rabbitmq_alarms_file_descriptor_limit"),
	"schedulers":                  of(sum, "erlang_vm_schedulers_online"),
	"queueReductionsTotal":        of(sum, "rabbitmq_queue_process_reductions_total"),
	"channelReductionsTotal":      of(sum, "rabbitmq_channel_process_reductions_total"),
	"connectionReductionsTotal":   of(sum, "rabbitmq_connection_process_reductions_total"),
	"messagesReady":               of(sum, "rabbitmq_queue_messages_ready"),
	"messagesUnacked":             of(sum, "rabbitmq_queue_messages_unacked"),
	"messagesUnconfirmed":         of(sum, "rabbitmq_channel_messages_unconfirmed"),
	"receivedTotal":               of(sum, "rabbitmq_global_messages_received_total"),
	"confirmedTotal":              of(sum, "rabbitmq_global_messages_confirmed_total"),
	"routedTotal":                 of(sum, "rabbitmq_global_messages_routed_total"),
	"deliveredTotal":              of(sum, "rabbitmq_global_messages_delivered_total"),
	"acknowledgedTotal":           of(sum, "rabbitmq_global_messages_acknowledged_total"),
	"redeliveredTotal":            of(sum, "rabbitmq_global_messages_redelivered_total"),
	"fileDescriptorLimit":         of(sum, "rabbitmq_process_max_fds"),
	"schedulersStarted":           of(sum, "erlang_vm_schedulers"),
	"processorsAvailable":         of(sum, "erlang_vm_logical_processors_available"),
	"sizedMessagesTotal":          of(sum, "rabbitmq_message_size_bytes_count"),
	"smallMessagesTotal":          of(sum, `rabbitmq_message_size_bytes_bucket{le="1000000"}`),
	"raftWrittenIndex":            of(sum, "rabbitmq_raft_log_last_written_index"),
	"raftSnapshotIndex":           of(sum, "rabbitmq_raft_log_snapshot_index"),
	"hottestQueueReductionsTotal": of(highest, `rabbitmq_queue_process_reductions_total{queue="*"}`),

	"runQueue":       of(sum, "erlang_vm_statistics_run_queues_length", "rabbitmq_erlang_scheduler_run_queue"),
	"runtimeTotal":   of(sum, "erlang_vm_statistics_runtime_seconds_total", "erlang_vm_statistics_runtime_milliseconds"),
	"wallClockTotal": of(sum, "erlang_vm_statistics_wallclock_time_seconds_total", "erlang_vm_statistics_wallclock_time_milliseconds"),
	"gcRunsTotal": of(sum, "erlang_vm_statistics_garbage_collection_number_of_gcs_total",
		"erlang_vm_statistics_garbage_collection_number_of_gcs", "rabbitmq_erlang_gc_runs_total"),
	"gcReclaimedBytesTotal": of(sum, "erlang_vm_statistics_garbage_collection_bytes_reclaimed_total",
		"erlang_vm_statistics_garbage_collection_bytes_reclaimed", "rabbitmq_erlang_gc_reclaimed_bytes_total"),
	// /metrics adds up the capacities of all queues, which has no meaning.
	"consumerCapacityRatio": of(lowestConsumed,
		`rabbitmq_queue_consumer_capacity{queue="*"}`, `rabbitmq_queue_consumer_utilisation{queue="*"}`),
	"unroutableTotal": of(sumOfAll,
		"rabbitmq_global_messages_unroutable_dropped_total", "rabbitmq_global_messages_unroutable_returned_total"),
	"deadLetteredTotal": of(sumOfAll,
		"rabbitmq_global_messages_dead_lettered_rejected_total", "rabbitmq_global_messages_dead_lettered_delivery_limit_total",
		"rabbitmq_global_messages_dead_lettered_maxlen_total", "rabbitmq_global_messages_dead_lettered_expired_total"),
	"droppedAtLengthLimitTotal":   of(sum, `rabbitmq_global_messages_dead_lettered_maxlen_total{dead_letter_strategy="disabled"}`),
	"droppedAtDeliveryLimitTotal": of(sum, `rabbitmq_global_messages_dead_lettered_delivery_limit_total{dead_letter_strategy="disabled"}`),
	"droppedRejectedTotal":        of(sum, `rabbitmq_global_messages_dead_lettered_rejected_total{dead_letter_strategy="disabled"}`),
	"droppedExpiredTotal":         of(sum, `rabbitmq_global_messages_dead_lettered_expired_total{dead_letter_strategy="disabled"}`),
	"rejectedTotal":               of(sum, "rabbitmq_global_messages_dead_lettered_rejected_total"),
	"receivedForConfirmTotal":     of(sum, "rabbitmq_global_messages_received_confirm_total"),
	// Without these labels, the series are those of Khepri from 4.2, and sums of latencies before.
	"raftCommitLatencySeconds": of(highest, `rabbitmq_raft_max_commit_latency_seconds{ra_system="quorum_queues"}`,
		`rabbitmq_raft_commit_latency_seconds{queue="*"}`, `rabbitmq_raft_entry_commit_latency_seconds{queue="*"}`),
	"raftWrittenBytesTotal": of(sum, `rabbitmq_raft_bytes_written{ra_system="quorum_queues",module="ra_log_wal"}`),
}

// Runtime returns the values that the operator and warren advise use.
func (m Metrics) Runtime() Runtime {
	return Runtime{
		Node: m.Node(), SentToPeers: m.sentToPeers(), ProcessorsAvailable: whole[int](m, "processorsAvailable"),
		Schedulers: whole[int](m, "schedulersStarted"), SchedulersOnline: whole[int](m, "schedulers"),
		MemoryUsed: whole[int64](m, "memoryUsedBytes"), MemoryLimit: whole[int64](m, "memoryWatermarkBytes"),
		DiskFreeLimit: whole[int64](m, "diskFreeLimitBytes"), MemoryAlarm: m.flag("memoryAlarm"), DiskAlarm: m.flag("diskAlarm"),
		Connections: whole[int64](m, "connections"), MaxOpenFiles: whole[int64](m, "fileDescriptorLimit"),
		CPUTime: whole[int64](m, "runtimeTotal"), WallTime: whole[int64](m, "wallClockTotal"),
		Published: whole[int64](m, "receivedTotal"), Delivered: whole[int64](m, "deliveredTotal"),
		RunQueue: whole[int64](m, "runQueue"), Backlog: whole[int64](m, "messagesReady"),
		SizedMessages: whole[int64](m, "sizedMessagesTotal"), SmallMessages: whole[int64](m, "smallMessagesTotal"),
		RaftWritten: whole[int64](m, "raftWrittenIndex"), RaftSnapshot: whole[int64](m, "raftSnapshotIndex"),
		Losses: m.losses(),
	}
}

// RaftMembers counts the Raft members on a node.
type RaftMembers struct {
	// Empty is the number of quorum queue members without any log entry, on versions that leave them empty.
	Empty int
	// Internal is the number of members that belong to no queue: those of the metadata store and of the stream coordinator.
	Internal int
	// Incomplete: the node has members that it does not report. From 4.2, RabbitMQ omits every member that an earlier version has created.
	Incomplete bool
}

// RaftMembers counts the members on a page that has a line for each. The second name is that of RabbitMQ 4.2. RabbitMQ 3.10 can omit
// the labels of a queue's series. On 3.13 a series without labels can be that of the unused metadata store, which is empty.
func (m Metrics) RaftMembers(of Capabilities) (n RaftMembers) {
	const before42, from42 = "rabbitmq_raft_log_last_written_index", "rabbitmq_raft_last_written_index"
	for _, name := range []string{before42, from42} {
		for _, p := range m.points(name) {
			if p.labels["queue"] == "" {
				n.Internal++
			}
			if p.value == 0 && !of.RefillsMembers && (p.labels["queue"] != "" || !of.RaftMetadataStore) {
				n.Empty++
			}
		}
	}

	// Every such node has a member of the metadata store, which is the oldest of its members.
	isMetadataStore := func(p point) bool { return p.labels["module"] == "rabbit_khepri" }
	reportsAll := len(m.points(before42)) > 0 || slices.ContainsFunc(m.points(from42), isMetadataStore)
	if of.RaftMetadataStore && !reportsAll {
		n.Incomplete = true
		n.Internal++
	}
	return n
}
