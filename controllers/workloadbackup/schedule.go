package workloadbackup

import (
	"context"
	"fmt"
	"slices"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/internal/backupread"
	"github.com/warren-mq/warren/internal/backup"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/reconciler"
)

// schedule creates the backup that is due, and deletes those beyond the retention.
func (r *Reconciler) schedule(ctx context.Context, s *v1alpha1.WorkloadBackup) (ctrl.Result, error) {
	facts, err := r.observeSchedule(ctx, s)
	if err != nil {
		return ctrl.Result{}, err
	}
	d := backup.NextScheduled(facts)
	if d.Create != nil {
		if err = client.IgnoreAlreadyExists(r.Writer.Create(ctx, d.Create)); err != nil {
			d.Status = backup.Delayed(s, err, r.Now())
		}
	}
	if err == nil && len(d.Delete) > 0 {
		err = r.prune(writelog.WithReason(ctx, "the retention of the schedule"), s, d)
		d.Status = backup.AfterPruning(s, d.Status, err, r.Now())
	}
	if err := r.report(ctx, s, d.Status, d.Due); err != nil {
		return reconciler.AfterWrite(err)
	}
	if err != nil {
		return ctrl.Result{}, err
	}
	wait := reconciler.Jitter(r.PollInterval)
	if !d.Next.IsZero() {
		wait = min(wait, max(d.Next.Sub(r.Now()), reconciler.CacheDelay))
	}
	return ctrl.Result{RequeueAfter: wait}, nil
}

func (r *Reconciler) observeSchedule(ctx context.Context, s *v1alpha1.WorkloadBackup) (f backup.ScheduleFacts, err error) {
	var list v1alpha1.WorkloadBackupList
	label := client.MatchingLabels{v1alpha1.LabelBackupSchedule: s.Name}
	if err := r.Reader.Cached.List(ctx, &list, client.InNamespace(s.Namespace), label); err != nil {
		return f, fmt.Errorf("list WorkloadBackups: %w", err)
	}
	f = backup.ScheduleFacts{Schedule: s, Backups: list.Items, Now: r.Now()}
	if f.Cluster, err = r.clusterOf(ctx, s); err != nil {
		return f, err
	}
	f.Classes, err = r.classes(ctx)
	return f, err
}

// prune deletes old backups, unless a backup that is to stay has lost an object or a cluster is being restored from them.
func (r *Reconciler) prune(ctx context.Context, s *v1alpha1.WorkloadBackup, d backup.ScheduleDecision) error {
	for _, kept := range d.Keep {
		stored, err := backupread.StoredBackup(ctx, r.Reader, s.Namespace, kept.Name)
		if err != nil || stored.Check() != nil { // its own reconcile reports that, and then it no longer counts
			return err
		}
	}
	clusters, err := r.Reader.Clusters(ctx, nil)
	for _, b := range d.Delete {
		inUse := slices.ContainsFunc(clusters, func(c *v1alpha1.WorkloadCluster) bool { return backup.Needs(c, b) })
		if err == nil && !inUse {
			err = r.Writer.Delete(ctx, b)
		}
	}
	return err
}
