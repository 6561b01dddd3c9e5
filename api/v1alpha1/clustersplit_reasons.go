package v1alpha1

// Condition types of a ClusterSplit, besides Ready.
const (
	// ConditionPlanned: the source and the targets could be read, and the plan is about what is there now.
	ConditionPlanned = "Planned"
	// ConditionExecutable: nothing is in the way of the plan.
	ConditionExecutable = "Executable"
)

// Reasons of a ClusterSplit.
const (
	// ReasonInTheWay says that something is in the way of a plan until somebody decides.
	ReasonInTheWay = "InTheWay"
	// ReasonPlanStale: the plan is another one than that which was approved, in something that matters to queues that have not begun.
	ReasonPlanStale = "PlanStale"
	// ReasonPreparing: targets are made, or get what their queues need.
	ReasonPreparing = "Preparing"
	// ReasonTooManyQueues: the routes of all queues are larger than what applications can be told.
	ReasonTooManyQueues = "TooManyQueues"
)

const (
	// LabelSplit carries the ClusterSplit's name on the ConfigMaps with its plan, its QueueMigrations, and clusters that were made for it.
	LabelSplit = "rabbitmq.warren.dev/split"
	// LabelPlan of a ConfigMap says which plan it holds: current or approved. The record of a split's relays has copies.
	LabelPlan = "rabbitmq.warren.dev/plan"
	// LabelRoutes carries the ClusterSplit's name on the ConfigMap with the routes of applications, and on their Secrets for service bindings.
	LabelRoutes = "rabbitmq.warren.dev/routes"
	// AnnotationPlanRevision of such a ConfigMap is the revision of the plan that it holds.
	AnnotationPlanRevision = "rabbitmq.warren.dev/plan-revision"
)

// FinalizerClusterSplit holds a ClusterSplit until its QueueMigrations have left the brokers.
const FinalizerClusterSplit = "rabbitmq.warren.dev/split"
