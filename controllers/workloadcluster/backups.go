package workloadcluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// backups saves the definitions when that is due, unless the cluster is paused.
func (r *Reconciler) backups(ctx context.Context, s *state) error {
	c := s.Object
	if c.Spec.Paused || !s.Broker.Asked || s.Broker.Err != nil || !desired.BackupDue(c, r.Now()) {
		return nil
	}
	s.Backup = &Backup{}
	s.Backup.Secret, s.Backup.Err = r.saveDefinitions(ctx, c)
	return nil
}

// saveBefore saves the definitions before a change that cannot be taken back, if the spec wants that.
func (r *Reconciler) saveBefore(ctx context.Context, c *v1alpha1.WorkloadCluster) error {
	ctx = writelog.WithReason(ctx, "definitionsBackup.beforeChanges")
	if c.Spec.DefinitionsBackup.BeforeChanges != v1alpha1.BackupAlways {
		return nil
	}
	if _, err := r.saveDefinitions(ctx, c); err != nil {
		return fmt.Errorf("cannot back up the definitions before this change (to skip the backup, set definitionsBackup.beforeChanges to Never): %w", err)
	}
	return nil
}

// saveDefinitions writes what the broker has into a Secret, unless the last one has the same, and answers its name.
func (r *Reconciler) saveDefinitions(ctx context.Context, c *v1alpha1.WorkloadCluster) (name string, err error) {
	export, err := Export(ctx, r.Reader, c)
	if err != nil {
		return "", err
	}
	backup, err := desired.Backup(c, export, r.Now())
	if err != nil {
		return "", err
	}
	backups, err := Backups(ctx, r.Reader, c)
	if err != nil {
		return "", err
	}
	named, err := NamedDefinitions(ctx, r.Reader, c.Namespace)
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
		r.Events.Eventf(c, nil, corev1.EventTypeNormal, "DefinitionsSaved", "Save", "%s", reconciler.Note("saved the broker's definitions in Secret "+name))
	}
	return name, r.Writer.Delete(ctx, desired.SurplusBackups(c, backups, named)...)
}

// Export is all that the broker of c has, to be saved.
func Export(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) ([]byte, error) {
	api, err := r.Connect(ctx, c)
	if err != nil {
		return nil, err
	}
	text, err := api.Definitions(ctx)
	if err != nil {
		return nil, err
	}
	vhosts, err := api.VHosts(ctx)
	if err != nil {
		return nil, err
	}
	var hidden []broker.Exchange
	inventory := observe.InventoryOf(ctx, api, len(vhosts), broker.InventoryParts{Topology: true})
	for _, vhost := range vhosts {
		exchanges, err := vhostReader{api, vhost, inventory[vhost]}.exchanges(ctx)
		if err != nil && !broker.IsNotFound(err) {
			return nil, err
		}
		for _, e := range exchanges {
			if e.Internal && !strings.HasPrefix(e.Name, "amq.") { // those the broker makes itself
				hidden = append(hidden, e)
			}
		}
	}
	return observe.OrderExport(ctx, text, hidden)
}

// Backups are the saved definitions of a cluster, the oldest first. The API server is asked: no informer has what they hold, and one may lag behind.
func Backups(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) ([]*corev1.Secret, error) {
	var list corev1.SecretList
	if err := r.Direct.List(ctx, &list, client.InNamespace(c.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: c.Name}, client.HasLabels{v1alpha1.LabelBackup}); err != nil {
		return nil, fmt.Errorf("list backups: %w", err)
	}
	out := make([]*corev1.Secret, len(list.Items))
	for i := range list.Items {
		out[i] = &list.Items[i]
	}
	slices.SortFunc(out, func(a, b *corev1.Secret) int { return strings.Compare(a.Name, b.Name) })
	return out, nil
}

// NamedDefinitions are the Secrets that definitionsFrom of any cluster of a namespace names.
func NamedDefinitions(ctx context.Context, r observe.Reader, namespace string) (map[string]bool, error) {
	var list v1alpha1.WorkloadClusterList
	if err := r.Cached.List(ctx, &list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list WorkloadClusters: %w", err)
	}
	named := map[string]bool{}
	for _, c := range list.Items {
		if from := c.Spec.DefinitionsFrom; from != nil && from.SecretRef != nil {
			named[from.SecretRef.Name] = true
		}
	}
	return named, nil
}
