package v1alpha1

const (
	// ReasonCopyDiffers means that a target of a split has another version of the policy, which Warren does not overwrite unasked.
	ReasonCopyDiffers = "CopyDiffers"
	// AnnotationReplaceCopies lets a QueuePolicy overwrite such a version, if it is set to "true".
	AnnotationReplaceCopies = "rabbitmq.warren.dev/replace-copies"
)

// FollowedPolicy records that a policy has followed its queues to a target of a ClusterSplit.
type FollowedPolicy struct {
	// From is the cluster that the spec named or selected, as namespace/name or secret/NAME.
	From string `json:"from"`
	// Converted is true if classic queues become quorum queues on the target. The policy then omits the keys about classic storage, which
	// would keep it from applying to them.
	// +optional
	Converted bool `json:"converted,omitempty"`
}

// SplitMove is a move of queues from one target of a split to another.
type SplitMove struct {
	// From is the WorkloadCluster that the queues leave, as namespace/name.
	From string `json:"from"`
	// To is their new home, as namespace/name.
	To string `json:"to"`
}
