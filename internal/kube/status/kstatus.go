package status

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Outlook says what an object that is not ready needs to become ready.
type Outlook int

const (
	// Progressing objects need time, or something that may be on its way.
	Progressing Outlook = iota
	// Suspended objects are held back on purpose.
	Suspended
	// Stalled objects need a user to correct something.
	Stalled
)

// stalledReasons never clear without a user. GitOps tools fail a deployment at once for them, and may roll it back. So a missing
// reference is not among them, nor is a rejected login or certificate: the same commit, or another controller, may still supply it.
var stalledReasons = []string{
	v1alpha1.ReasonInvalidSpec, v1alpha1.ReasonNameTaken, v1alpha1.ReasonUnsupportedByServer, v1alpha1.ReasonRefusedByServer,
	// WorkloadCluster
	v1alpha1.ReasonConfigurationTakenBack, v1alpha1.ReasonUpgradeRefused, v1alpha1.ReasonScaleInRefused, v1alpha1.ReasonGrowthRefused,
	v1alpha1.ReasonPluginMissing, v1alpha1.ReasonForeignData, v1alpha1.ReasonVolumeInTheWay, v1alpha1.ReasonCertificateExpired,
	v1alpha1.ReasonAdoptionBlocked,
	// QueuePolicy
	v1alpha1.ReasonCopyDiffers,
	v1alpha1.ReasonOtherQueuePolicy, v1alpha1.ReasonForeignPolicy, v1alpha1.ReasonEqualPriority, v1alpha1.ReasonMaskedByPriority,
	v1alpha1.ReasonUnsupportedForType, v1alpha1.ReasonNeedsMigration, v1alpha1.ReasonOverriddenByArgument,
	v1alpha1.ReasonOverriddenByOperatorPolicy, v1alpha1.ReasonNeedsAcceptDataLoss, v1alpha1.ReasonNeedsAcceptMaskedKeys,
	v1alpha1.ReasonNeedsRollout, v1alpha1.ReasonDeadLetterLoop, v1alpha1.ReasonDeadLetterUnusable, v1alpha1.ReasonCannotStage,
	// WorkloadUser
	v1alpha1.ReasonOtherWorkloadUser, v1alpha1.ReasonForeignUser, v1alpha1.ReasonReservedUser, v1alpha1.ReasonTagNotAllowed,
	// WorkloadBackup, and restores
	v1alpha1.ReasonBackupUnsupported, v1alpha1.ReasonBackupFailed, v1alpha1.ReasonRestoreRefused, v1alpha1.ReasonLinksHeld,
	// ClusterSplit and QueueMigration
	v1alpha1.ReasonInTheWay, v1alpha1.ReasonPlanStale, v1alpha1.ReasonTooManyQueues, v1alpha1.ReasonMessagesMissing,
	v1alpha1.ReasonTemplateRejected, v1alpha1.ReasonSettingOverridden, v1alpha1.ReasonRelaysNeeded, v1alpha1.ReasonDeadLettersCross,
	// Benchmark
	v1alpha1.ReasonNoImage, v1alpha1.ReasonClaimNotShared, v1alpha1.ReasonBrokerCgroupsNotAllowed,
}

// suspendedReasons are what a user asked for.
var suspendedReasons = []string{
	v1alpha1.ReasonPaused, v1alpha1.ReasonStopped, v1alpha1.ReasonWaitingForApproval, v1alpha1.ReasonCancelled, v1alpha1.ReasonRolledBack,
}

// OutlookOf classifies a reason of the Ready condition.
func OutlookOf(reason string) Outlook {
	switch {
	case slices.Contains(stalledReasons, reason):
		return Stalled
	case slices.Contains(suspendedReasons, reason):
		return Suspended
	}
	return Progressing
}

// Treating returns a Setter that gives one reason another outlook, for a reason that covers several situations.
func (s Setter) Treating(reason string, as Outlook) Setter {
	s.exception, s.exceptionOutlook = reason, as
	return s
}

// follow derives the kstatus conditions from Ready. At most one of them exists.
func (s Setter) follow(ready Verdict) {
	outlook := OutlookOf(ready.Reason)
	if ready.Reason == s.exception {
		outlook = s.exceptionOutlook
	}
	switch {
	case ready.Status == metav1.ConditionTrue:
		s.Drop(v1alpha1.ConditionReconciling)
		s.Drop(v1alpha1.ConditionStalled)
	case outlook == Stalled:
		s.Drop(v1alpha1.ConditionReconciling)
		s.Set(v1alpha1.ConditionStalled, Yes(ready.Reason, ready.Message))
	case outlook == Suspended:
		s.Drop(v1alpha1.ConditionStalled)
		s.Set(v1alpha1.ConditionReconciling, No(ready.Reason, ready.Message))
	default:
		s.Drop(v1alpha1.ConditionStalled)
		s.Set(v1alpha1.ConditionReconciling, Yes(ready.Reason, ready.Message))
	}
}
