package v1alpha1

// ConditionMoved of a QueueMigration: all queues are on the target.
const ConditionMoved = "Moved"

// ConditionOldQueuesRemoved of a QueueMigration or a ClusterSplit with a sourceRetention: the queues that have moved are deleted on the source.
const ConditionOldQueuesRemoved = "OldQueuesRemoved"

// ConditionMessagesAccounted of a QueueMigration without a target: every message that was kept during a conversion is back in its
// queue, was delivered, or may have been dead-lettered.
const ConditionMessagesAccounted = "MessagesAccounted"

// Reasons of a QueueMigration.
const (
	// ReasonMessagesMissing: a converted queue has fewer messages than consumers and dead-lettering explain.
	ReasonMessagesMissing = "MessagesMissing"
	// ReasonRetained: old queues stay for the time that sourceRetention says.
	ReasonRetained = "Retained"
	// ReasonRemoving: old queues are deleted now.
	ReasonRemoving = "Removing"
	// ReasonStillUsed: old queues stay since somebody may need them.
	ReasonStillUsed = "StillUsed"
	// ReasonMoving: queues are on their way.
	ReasonMoving = "Moving"
	// ReasonWaiting: queues wait for their time to begin.
	ReasonWaiting = "Waiting"
	// ReasonRehearsalFailed: a link did not work with scratch queues, so no queue or class begins to move.
	ReasonRehearsalFailed = "RehearsalFailed"
	// ReasonCancelled: what had not begun stays where it is.
	ReasonCancelled = "Cancelled"
)

// FinalizerQueueMigration holds a QueueMigration while something of it may run on a broker.
const FinalizerQueueMigration = "rabbitmq.warren.dev/migration"

// LabelMigration carries the QueueMigration's name on the ConfigMap with its routes.
const LabelMigration = "rabbitmq.warren.dev/migration"

// ConditionFencedUsersReleased of a QueueMigration: a grant was revoked, and the fencedUsers may connect to the source again. The
// operator leaves their limits alone until the grant returns.
const ConditionFencedUsersReleased = "FencedUsersReleased"
