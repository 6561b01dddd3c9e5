package workloadcluster

import (
	"context"

	"github.com/warren-mq/warren/internal/kube/object"
)

// access stores the migration of spec.policyNamespaces, so that users can revoke those grants in spec.access.
func (r *Reconciler) access(ctx context.Context, s *state) error {
	if len(s.Object.Spec.PolicyNamespaces) == 0 {
		return nil
	}

	migrated := s.Object.DeepCopy()
	migrated.Spec.Access = s.Object.Spec.MigratedAccess()
	migrated.Spec.PolicyNamespaces = nil
	if err := r.Writer.Edits(ctx, []object.Edit{{Before: s.Object, After: migrated}}); err != nil {
		return err
	}

	// The later writes of this reconcile must not conflict with this one.
	s.Object.ResourceVersion = migrated.ResourceVersion
	return nil
}
