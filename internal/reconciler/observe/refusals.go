package observe

import (
	"context"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// JobRefused quotes why the API server rejects the pods of a Job, as for a ResourceQuota or a LimitRange; "" if the Job has had all
// its pods.
func (r Reader) JobRefused(ctx context.Context, job *batchv1.Job) (string, error) {
	had := job.Status.Active + job.Status.Succeeded + job.Status.Failed
	if had > 0 && (job.Spec.Parallelism == nil || had >= *job.Spec.Parallelism) {
		return "", nil
	}
	refused, err := r.NotCreated(ctx, job, time.Time{})
	if refused == "" {
		return "", err
	}
	return "the API server rejects its pod: " + refused, nil
}

// NotCreated is why the API server refuses the pods of a StatefulSet or Job, in the words of its controller; "" if it did not say so
// since that time.
func (r Reader) NotCreated(ctx context.Context, owner client.Object, since time.Time) (string, error) {
	stale := func(e corev1.Event) bool { return saidAt(&e).Before(since) }
	return r.lastEvent(ctx, owner, client.MatchingFields{"reason": "FailedCreate"}, stale)
}

// LastWarning is the message of the latest Warning event of an object; "" if it has none.
func (r Reader) LastWarning(ctx context.Context, subject client.Object) (string, error) {
	// The conditions of a pod have the scheduler's message for as long as it applies.
	stale := func(e corev1.Event) bool { return e.Reason == "FailedScheduling" }
	return r.lastEvent(ctx, subject, client.MatchingFields{"type": corev1.EventTypeWarning}, stale)
}

func (r Reader) lastEvent(ctx context.Context, owner client.Object, fields client.MatchingFields, stale func(corev1.Event) bool) (string, error) {
	fields["involvedObject.uid"] = string(owner.GetUID())
	var events corev1.EventList
	err := r.Direct.List(ctx, &events, client.InNamespace(owner.GetNamespace()), fields)
	if err != nil {
		return "", fmt.Errorf("list events of %s: %w", owner.GetName(), err)
	}
	events.Items = slices.DeleteFunc(events.Items, stale)
	var newest *corev1.Event
	for i := range events.Items {
		if e := &events.Items[i]; newest == nil || saidAt(newest).Before(saidAt(e)) {
			newest = e
		}
	}
	if newest == nil {
		return "", nil
	}
	return newest.Message, nil
}

func saidAt(e *corev1.Event) time.Time {
	for _, t := range []time.Time{e.LastTimestamp.Time, e.EventTime.Time} {
		if !t.IsZero() {
			return t
		}
	}
	return e.CreationTimestamp.Time
}
