package workloadcluster

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Broker is what the management API said.
type Broker struct {
	// Asked is false when there was nobody to ask yet.
	Asked    bool
	Err      error
	Overview broker.Overview
	Nodes    []broker.Node
	// VHostsErr is why the state of the vhosts could not be read, although the nodes could.
	VHostsErr error
}

// ForCluster is the status that follows from what a pass saw.
func ForCluster(in state, now time.Time) v1alpha1.WorkloadClusterStatus {
	image, pinned := desired.PinnedImage(in.StatefulSet)
	before := in.Object.Status
	out := v1alpha1.WorkloadClusterStatus{
		ObservedGeneration: in.Object.Generation,
		Conditions:         slices.Clone(before.Conditions),
		ReadyNodes:         fmt.Sprintf("%d/%d", readyPods(in.Pods), in.Object.Spec.Nodes()),
		Replicas:           int32(len(in.Pods)),
		Selector:           labels.FormatLabels(desired.SelectorLabels(in.Object.Name)),
		Version:            before.Version,
		Image:              image,
		PinnedImage:        pinned,
		Schedulers:         onlineSchedulers(in.Runtime, in.Search.Search != nil),
		Memory:             memoryUse(in, before.Memory),
		Binding:            &corev1.LocalObjectReference{Name: desired.AdminSecretName(in.Object.Name)},
		OwnsData:           in.OwnsData,
		Tuning:             tunedValues(in.Checks),
		SchedulerSearch:    in.Search.Search,
		Changes:            in.Changes.Changes,
		ChangeBaseline:     in.Changes.Baseline,
		Findings:           in.Findings,
		Nodes:              nodes(in),
		NodeVolumes:        in.Volumes,
		PendingUpdate:      in.Update.Pending,
		Scaling:            scaling(in, now),
		Stopped:            stopped(in),
		Storage:            storage(in.Object, in.Claims),
		Configuration:      configuration(in, now),
		TLS:                tlsStatus(in, now),
		Limits:             ownedLimits(in),
		Definitions:        definitionsStatus(in, now),
		DefinitionsBackup:  backupStatus(in, now),
		Upgrade:            ahead(in),
		UpgradedFrom:       in.Kept.From,
		KeptConfig:         in.Kept.lines(),
		SplitRecord:        desired.SplitRecordOf(in.Object),

		DeprecatedFeaturesUsed: deprecated(in),
	}
	if v := in.Broker.Overview.RabbitMQVersion; v != "" {
		out.Version = v
	}
	s := status.Setter{Conditions: &out.Conditions, Generation: in.Object.Generation, Now: now}
	s.Set(v1alpha1.ConditionReconciled, reconciled(in, out.Configuration))
	s.Set(v1alpha1.ConditionSchedulable, schedulable(in))
	s.Set(v1alpha1.ConditionNodesReady, nodesReady(in))
	s.Set(v1alpha1.ConditionBrokerReachable, brokerReachable(in, out.Nodes))
	s.Set(v1alpha1.ConditionAlarmsClear, alarmsClear(in))
	s.Set(v1alpha1.ConditionVHostsRunning, vhostsRunning(in))
	s.Set(v1alpha1.ConditionTuned, tuned(in))
	s.Set(v1alpha1.ConditionVolumesReady, volumesReady(in))
	s.Set(v1alpha1.ConditionUpdatePending, updatePending(in))
	s.Set(v1alpha1.ConditionFeatureFlagsEnabled, featureFlags(in))
	setInForce(s, in, len(out.Limits) > 0)
	setTLS(s, in, out.TLS, now)
	setManagementUI(s, in)
	setBackup(s, in)
	setAdoption(s, in, &out)
	setRestore(s, in, &out)
	setConnections(s, in)
	counts := setDefinitions(s, in)
	s.Summarize(ready(in, out, now), append([]string{
		v1alpha1.ConditionReconciled, v1alpha1.ConditionSchedulable, v1alpha1.ConditionNodesReady,
		v1alpha1.ConditionBrokerReachable, v1alpha1.ConditionAlarmsClear, v1alpha1.ConditionVHostsRunning,
		v1alpha1.ConditionTuned, v1alpha1.ConditionVolumesReady,
		v1alpha1.ConditionTLSReady, v1alpha1.ConditionDefaultsInForce, v1alpha1.ConditionCredentialsInForce, v1alpha1.ConditionLimitsInForce,
		v1alpha1.ConditionAdopted,
	}, counts...)...)
	return out
}

// setInForce sets the conditions of optional parts of the spec, and drops those of absent parts.
func setInForce(s status.Setter, in state, ownsLimits bool) {
	for _, one := range []struct {
		asked     bool
		condition string
		of        func(state) status.Verdict
	}{
		{in.Object.Spec.Defaults != nil, v1alpha1.ConditionDefaultsInForce, defaultsInForce},
		{in.Object.Spec.Admin != nil, v1alpha1.ConditionCredentialsInForce, credentialsInForce},
		{in.Object.Spec.Limits != nil || ownsLimits, v1alpha1.ConditionLimitsInForce, limitsInForce},
	} {
		if one.asked {
			s.Set(one.condition, one.of(in))
		} else {
			s.Drop(one.condition)
		}
	}
}

func ready(in state, out v1alpha1.WorkloadClusterStatus, now time.Time) status.Verdict {
	if staysUnknown(out.Scaling, now) {
		return status.No(v1alpha1.ReasonReplicationUnknown, "a quorum queue may have too few members, so replace no volume: "+out.Scaling.Message)
	}
	if failure := stepFailure(in); status.StaysUnready(failure, in.Object.Status.Conditions, in.Object.Generation) {
		return status.Failed(failure)
	}
	says := fmt.Sprintf("%d nodes of RabbitMQ %s are running and tuned", readyPods(in.Pods), out.Version)
	if out.Scaling != nil && in.Spreading.Verb != "" {
		return status.Yes(v1alpha1.ReasonSpreadingQueues, says+"; "+out.Scaling.Message)
	}
	return status.Yes(v1alpha1.ReasonReady, says)
}

// stepFailure is the first error of a step; nil if there is none. A conflict is not a failure: the reconcile has read an outdated object.
func stepFailure(in state) error {
	for _, err := range in.errs {
		if !apierrors.IsConflict(err) {
			return err
		}
	}
	return nil
}

func reconciled(in state, c *v1alpha1.ConfigurationStatus) status.Verdict {
	switch {
	case in.Problem != nil:
		return status.No(in.Problem.Reason, problemMessage(in, c))
	case c != nil && c.TakenBack != nil:
		return takenBack(c.TakenBack)
	case in.Object.Spec.Paused:
		return status.Yes(v1alpha1.ReasonPaused, "on hold: spec.paused is true, so spec changes are not applied")
	case in.Update.HeldEdits:
		return status.No(v1alpha1.ReasonWaitingForApproval, updatePending(in).Message)
	}
	return status.Yes(v1alpha1.ReasonAsExpected, "all objects of the cluster match the spec")
}

// updatePending is True when something waits. It does not make a cluster unready: the nodes run as they did.
func updatePending(in state) status.Verdict {
	u := in.Update
	if u.Pending == "" {
		return status.No(v1alpha1.ReasonAsExpected, "no restart is waiting for approval")
	}
	cause := "changes the pod template"
	if u.HeldEdits {
		cause = "releases spec edits that were on hold"
	}
	message := fmt.Sprintf("the operator upgrade %s; approve the rolling restart with: %s", cause, approvalCommand(in.Object, u.Pending))
	if u.Window != "" {
		message += "; otherwise it starts in the window " + u.Window
	}
	return status.Yes(v1alpha1.ReasonWaitingForApproval, message)
}
