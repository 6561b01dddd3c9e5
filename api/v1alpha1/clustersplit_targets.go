package v1alpha1

// ConditionTargetsInSync of a ClusterSplit: every edit of a template has reached its target, and the targets have the settings that the
// split needs.
const ConditionTargetsInSync = "TargetsInSync"

// Reasons of the condition TargetsInSync.
const (
	// ReasonTemplateRejected: an edit of a template would make its WorkloadCluster invalid.
	ReasonTemplateRejected = "TemplateRejected"
	// ReasonTemplateConflict: an edited field of a template was also set on its WorkloadCluster, which keeps its value.
	ReasonTemplateConflict = "TemplateConflict"
	// ReasonSettingOverridden: the spec of a target contradicts a setting that the split needs.
	ReasonSettingOverridden = "SettingOverridden"
	// ReasonTargetStalled: the WorkloadCluster of a template cannot apply its spec.
	ReasonTargetStalled = "TargetStalled"
)

const (
	// AnnotationSplitNeeds of a WorkloadCluster lists the config lines and plugins that a ClusterSplit relies on, as JSON. They stay in
	// effect when the spec omits them.
	AnnotationSplitNeeds = "rabbitmq.warren.dev/split-needs"
	// AnnotationAppliedTemplate of a WorkloadCluster records the template of its class as it was last applied, as JSON.
	AnnotationAppliedTemplate = "rabbitmq.warren.dev/applied-template"
)

// SplitRecord is the metadata that a ClusterSplit has set on a target.
type SplitRecord struct {
	// Split is the label rabbitmq.warren.dev/split of a cluster that was created from a template.
	// +optional
	Split string `json:"split,omitempty"`

	// Needs is the annotation rabbitmq.warren.dev/split-needs.
	// +optional
	Needs string `json:"needs,omitempty"`

	// AppliedTemplate is the annotation rabbitmq.warren.dev/applied-template.
	// +optional
	AppliedTemplate string `json:"appliedTemplate,omitempty"`
}
