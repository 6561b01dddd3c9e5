package nodeops

// QueuesUpgraded is the expression that waits up to 40 seconds until the state machine of each quorum queue has at least the version that
// came with RabbitMQ 4.0. The management API does not report that version.
var QueuesUpgraded = render("queues_upgraded.erl", nil)
