package queuemigration

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// beforeBeginning reads what a migration needs only until its queues have begun.
func beforeBeginning(ctx context.Context, r observe.Reader, source, target reconciler.End, in *migration.Input) (err error) {
	m := in.Object
	if m.Status.Ledger == "" && !m.Spec.InPlace() {
		in.Published = migration.Published{Source: source.Where.Name, Target: target.Where.Name}
		if in.Published.Files, err = publishedRoutes(ctx, r, m); err != nil {
			return err
		}
	}
	if !migration.ChecksQoS(m) {
		return nil
	}
	facts, _, err := source.Facts(ctx)
	if err != nil {
		return err
	}
	var space split.Target
	split.Room(&space, facts.Nodes)
	if in.FreeDisk = space.Disk; !in.Target.Capabilities.GlobalQoS {
		return nil
	}
	if in.Clients.GlobalQoS, err = source.SharedGlobalQoS(ctx, m.Spec.VHost); err != nil { // it must not stop queues that have begun
		in.Clients.Unknown = err.Error()
	}
	return nil
}

// publishedRoutes reads the routes of a migration and of its ClusterSplit from the API server. The cache may not have them yet.
func publishedRoutes(ctx context.Context, r observe.Reader, m *v1alpha1.QueueMigration) (files []string, err error) {
	var own, whole corev1.ConfigMap
	if _, err := r.Get(ctx, m.Namespace, migration.RoutesName(m), &own); err != nil {
		return nil, err
	}
	if owner := metav1.GetControllerOf(m); owner != nil {
		s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Name: owner.Name}}
		if _, err := r.Get(ctx, m.Namespace, execution.RoutesName(s), &whole); err != nil {
			return nil, err
		}
	}
	return []string{own.Data[migration.KeyRoutes], string(whole.BinaryData[execution.RoutesKey(m.Spec.VHost)])}, nil
}

// LivingMigrations returns the name prefixes of the helper objects of all migrations other than m.
func LivingMigrations(ctx context.Context, r observe.Reader, m *v1alpha1.QueueMigration) (map[string]bool, error) {
	var list v1alpha1.QueueMigrationList
	if err := r.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list QueueMigrations: %w", err)
	}
	all := make([]*v1alpha1.QueueMigration, len(list.Items))
	for i := range list.Items {
		all[i] = &list.Items[i]
	}
	return migration.Living(m, all), nil
}
