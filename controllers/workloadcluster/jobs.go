package workloadcluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// actionPause is how long an action that ended without effect stays before it is tried again.
const actionPause = time.Minute

// act has an action done by a Job. What an action that has ended did is seen in the broker: one that still has to be done
// a minute later is done again.
func (r *Reconciler) act(ctx context.Context, s *state, action desired.Action) (waits string, err error) {
	name := desired.ActionName(s.Object.Name, action)
	for i := range s.Jobs {
		job := &s.Jobs[i]
		ended, failed := desired.JobEnd(job)
		switch {
		case ended.IsZero():
			return jobProgress(ctx, r.Reader, job)
		case job.Name != name:
			continue
		case r.Now().Sub(ended) > actionPause:
			job.SetGroupVersionKind(batchv1.SchemeGroupVersion.WithKind("Job"))
			return "Job " + name + " is being recreated", r.Writer.Delete(ctx, job)
		case failed:
			said, err := JobSays(ctx, r.Reader, job)
			return fmt.Sprintf("Job %s failed and will be retried: %s", name, said), err
		}
		return "Job " + name + " has finished", nil
	}
	return "Job " + name + " was created", r.Writer.Make(ctx, desired.ActionJob(s.Object, s.StatefulSet, action))
}

// cannotStart is in the progress of a Job whose pod the API server rejects.
const cannotStart = " cannot start: "

// jobProgress describes a Job that has not ended.
func jobProgress(ctx context.Context, r observe.Reader, job *batchv1.Job) (string, error) {
	refused, err := r.JobRefused(ctx, job)
	if refused != "" {
		return "Job " + job.Name + cannotStart + refused, nil
	}
	return "Job " + job.Name + " is running", err
}

// refusedJob describes a Job of the cluster that has not ended and cannot start; "" if there is none.
func refusedJob(ctx context.Context, r observe.Reader, s *state) (string, error) {
	for i := range s.Jobs {
		if ended, _ := desired.JobEnd(&s.Jobs[i]); ended.IsZero() {
			if progress, err := jobProgress(ctx, r, &s.Jobs[i]); err != nil || strings.Contains(progress, cannotStart) {
				return progress, err
			}
		}
	}
	return "", nil
}

// Acts tells whether a Job of the cluster has not ended. The API server is asked: the informers may not have the one that was just made.
func Acts(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (bool, error) {
	var jobs batchv1.JobList
	if err := r.Direct.List(ctx, &jobs, client.InNamespace(c.Namespace), client.MatchingLabels(desired.ActionLabels(c.Name))); err != nil {
		return false, fmt.Errorf("list Jobs: %w", err)
	}
	return (&state{Jobs: jobs.Items}).Acts(), nil
}

// JobSays is why an action failed, in the words of its last pod.
func JobSays(ctx context.Context, r observe.Reader, job *batchv1.Job) (string, error) {
	var pods corev1.PodList
	if err := r.Cached.List(ctx, &pods, client.InNamespace(job.Namespace), client.MatchingLabels{batchv1.JobNameLabel: job.Name}); err != nil {
		return "", fmt.Errorf("list pods of Job %s: %w", job.Name, err)
	}
	slices.SortFunc(pods.Items, func(a, b corev1.Pod) int { return b.CreationTimestamp.Compare(a.CreationTimestamp.Time) })
	for _, pod := range pods.Items {
		for _, c := range pod.Status.ContainerStatuses {
			if ended := c.State.Terminated; ended != nil && ended.Message != "" {
				return ended.Message, nil
			}
		}
	}
	if refused, err := r.JobRefused(ctx, job); refused != "" || err != nil {
		return refused, err
	}
	for _, c := range job.Status.Conditions {
		if c.Type == batchv1.JobFailed {
			return c.Message, nil
		}
	}
	return "", nil
}

// JobOf is the Job of an action; nil if there is none.
func (s *state) JobOf(action desired.Action) *batchv1.Job {
	i := slices.IndexFunc(s.Jobs, func(job batchv1.Job) bool { return job.Name == desired.ActionName(s.Object.Name, action) })
	if i < 0 {
		return nil
	}
	return &s.Jobs[i]
}

// Acts tells whether a Job of the cluster has not ended.
func (s *state) Acts() bool {
	return slices.ContainsFunc(s.Jobs, func(job batchv1.Job) bool { ended, _ := desired.JobEnd(&job); return ended.IsZero() })
}
