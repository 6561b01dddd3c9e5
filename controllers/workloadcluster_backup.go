package controllers

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/status"
)

// keepBackups saves the definitions when it is time for it, unless held; nil says that it is not, or that there is nobody to ask.
func (r *WorkloadClusterReconciler) keepBackups(ctx context.Context, c *v1alpha1.WorkloadCluster, answered status.Broker, held bool) *status.Backup {
	if held || !answered.Asked || answered.Err != nil || !desired.BackupDue(c, r.Now()) {
		return nil
	}
	out := &status.Backup{}
	out.Secret, out.Err = r.saveDefinitions(ctx, c)
	return out
}

// saveBefore saves the definitions before a change that cannot be taken back, if the spec wants that.
func (r *WorkloadClusterReconciler) saveBefore(ctx context.Context, c *v1alpha1.WorkloadCluster) error {
	if c.Spec.DefinitionsBackup.BeforeChanges != v1alpha1.BackupAlways {
		return nil
	}
	if _, err := r.saveDefinitions(ctx, c); err != nil {
		return fmt.Errorf("the definitions have to be saved before, or definitionsBackup.beforeChanges set to Never: %w", err)
	}
	return nil
}

// saveDefinitions writes what the broker has into a Secret, unless the last one has the same, and answers its name.
func (r *WorkloadClusterReconciler) saveDefinitions(ctx context.Context, c *v1alpha1.WorkloadCluster) (name string, err error) {
	export, err := r.Reader.Export(ctx, c)
	if err != nil {
		return "", err
	}
	backup, err := desired.Backup(c, export, r.Now())
	if err != nil {
		return "", err
	}
	backups, err := r.Reader.Backups(ctx, c)
	if err != nil {
		return "", err
	}
	named, err := r.Reader.NamedDefinitions(ctx, c.Namespace)
	if err != nil {
		return "", err
	}
	if n := len(backups); n > 0 && desired.SameBackup(backups[n-1], backup) {
		name = backups[n-1].Name
	} else {
		if err := r.Writer.Create(ctx, backup); err != nil {
			return "", err
		}
		name, backups = backup.Name, append(backups, backup)
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "DefinitionsSaved", "Save", "%s", reconciler.Note("the broker's definitions are in Secret "+name))
	}
	return name, r.Writer.Delete(ctx, desired.SurplusBackups(c, backups, named)...)
}
