package workloadcluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/internal/backupread"
	"github.com/warren-mq/warren/internal/backup"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/reconciler"
)

// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=create

// restore takes the next step of storage.restoreFrom. Until the restore is complete it runs the few steps that it needs itself, and no
// other step runs.
func (r *Reconciler) restore(ctx context.Context, s *state) error {
	c := s.Object
	facts, err := r.observeRestore(ctx, s)
	if err != nil {
		return reconciler.Stop(ctrl.Result{}, err)
	}
	s.Restore = backup.NextRestore(facts)
	if err := r.Writer.Edits(ctx, s.Restore.Edits); err != nil {
		return reconciler.Stop(reconciler.AfterWrite(err))
	}
	if s.Restore.Problem == nil {
		return nil
	}
	s.effective, s.Problem, s.OwnsData = c, s.Restore.Problem, c.Status.OwnsData
	if s.Restore.Status == nil { // a blocked restore must not take over the volumes that block it
		return nil
	}
	if err := r.dataOwnership(ctx, s); err != nil {
		return err
	}
	for _, object := range s.Restore.Create {
		if err := r.Writer.Create(ctx, object); err != nil {
			s.Problem.Message += ": " + err.Error()
			return err
		}
	}
	if s.Restore.Nodes == 0 {
		return nil
	}
	return r.startRestored(ctx, s)
}

// startRestored applies the objects of an isolated cluster, replaces pods that a corrected spec would repair, and runs the next Job.
func (r *Reconciler) startRestored(ctx context.Context, s *state) error {
	err := r.objects(ctx, s)
	s.Problem = cmp.Or(s.Problem, s.Restore.Problem)
	if err == nil {
		err = r.rollingUpdate(ctx, s)
	}
	if err != nil || s.Restore.Action == nil || s.StatefulSet == nil {
		return err
	}
	waits, err := r.act(ctx, s, *s.Restore.Action)
	s.Restore.Problem.Message += "; " + waits
	return err
}

// observeRestore asks the API server only while a restore is pending.
func (r *Reconciler) observeRestore(ctx context.Context, s *state) (f backup.RestoreFacts, err error) {
	c := s.Object
	f = backup.RestoreFacts{
		Cluster: c, Identity: s.Identity, Claims: s.Claims, HasStatefulSet: s.StatefulSet != nil, Pods: s.Pods, Jobs: s.Jobs,
		ImageTemplate: r.ImageTemplate,
	}
	if f.Source() == "" && !c.Restoring() {
		return f, nil
	}
	if f.Claims, err = r.allClaims(ctx, c); err != nil || f.Source() == "" {
		return f, err
	}
	if f.Stored, err = backupread.StoredBackup(ctx, r.Reader, c.Namespace, f.Source()); err != nil {
		return f, err
	}
	if f.Created, err = backupread.BackupCreated(ctx, r.Reader, c.Namespace, f.Source()); err != nil || !f.Finishing() {
		return f, err
	}
	return f, r.observeLastSteps(ctx, &f)
}

func (r *Reconciler) observeLastSteps(ctx context.Context, f *backup.RestoreFacts) (err error) {
	if f.Tenants, err = backupread.Tenants(ctx, r.Reader); err != nil {
		return err
	}
	f.JobResults = map[string]string{}
	for i := range f.Jobs {
		if ended, failed := desired.JobEnd(&f.Jobs[i]); !ended.IsZero() && !failed {
			if f.JobResults[f.Jobs[i].Name], err = JobSays(ctx, r.Reader, &f.Jobs[i]); err != nil {
				return err
			}
		}
	}
	f.Moves, err = backupread.MovesOf(ctx, r.Reader, f.Cluster, true)
	return err
}

// allClaims are those with the labels of the cluster, and those that its StatefulSet would use because of their names.
func (r *Reconciler) allClaims(ctx context.Context, c *v1alpha1.WorkloadCluster) ([]corev1.PersistentVolumeClaim, error) {
	var list corev1.PersistentVolumeClaimList
	labels := client.MatchingLabels(desired.SelectorLabels(c.Name))
	if err := r.Reader.Direct.List(ctx, &list, client.InNamespace(c.Namespace), labels); err != nil {
		return nil, fmt.Errorf("list PersistentVolumeClaims: %w", err)
	}
	for i := range min(c.Spec.Nodes(), backup.MaxNodes) {
		name, claim := desired.ClaimName(c, i), corev1.PersistentVolumeClaim{}
		if slices.ContainsFunc(list.Items, func(listed corev1.PersistentVolumeClaim) bool { return listed.Name == name }) {
			continue
		}
		if found, err := r.Reader.Get(ctx, c.Namespace, name, &claim); err != nil {
			return nil, err
		} else if found {
			list.Items = append(list.Items, claim)
		}
	}
	return list.Items, nil
}

// runningBackup finds a backup for which pods and nodes have to stay as they are.
func (r *Reconciler) runningBackup(ctx context.Context, s *state) (err error) {
	s.RunningBackup, err = r.RunningBackup(ctx, s.Object)
	return err
}

// withSnapshots limits the nodes of a cluster that is being restored, and keeps their number during a backup.
func withSnapshots(s *state, in desired.Input) desired.Input {
	switch {
	case s.Restore.Nodes > 0:
		return desired.Isolated(in, s.Restore.Nodes)
	case s.RunningBackup != "" && s.StatefulSet != nil:
		in.Nodes = s.StatefulSet.Spec.Replicas
	}
	return in
}
