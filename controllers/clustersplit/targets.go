package clustersplit

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/targets"
	"github.com/warren-mq/warren/internal/reconciler"
)

// syncTargets records on each target what the approved plan needs of it, and applies the edits of templates.
func (r *Reconciler) syncTargets(ctx context.Context, st *state) error {
	s := st.Object
	if s.Spec.ApprovedPlan == "" && len(s.Status.Classes) == 0 {
		return nil
	}
	clusters, err := r.Reader.Clusters(ctx, nil)
	if err != nil {
		return err
	}

	st.Targets = &Targets{}
	current := map[string]*v1alpha1.WorkloadCluster{}
	for _, class := range s.Spec.Classes {
		at := target.Named(s.Namespace, split.RefOf(class), clusters)
		if at.Cluster == nil {
			continue
		}

		// Several classes can share a target.
		if current[at.Key] == nil {
			st.Targets.Overridden = append(st.Targets.Overridden, targets.Overridden(at.Cluster)...)
			current[at.Key], err = r.recordNeeds(ctx, at, class, st.approved)
			st.Targets.noteFailure(err)
		}

		createdHere := at.Cluster.Labels[v1alpha1.LabelSplit] == object.LabelValue(s.Name)
		if class.Target.Template != nil && createdHere {
			origin := originOf(s, st.approved, class.Name, clusters)
			if !awaitsCutover(s, st.approved, class.Name) {
				st.Targets.noteMoreOpen(at.Cluster, class, origin)
				origin = nil
			}
			err = r.applyTemplate(ctx, s, class, current[at.Key], origin, st.Targets)
			st.Targets.noteFailure(err)
		}
	}
	return nil
}

// recordNeeds returns the cluster as it is afterwards. The plan is nil between two plannings.
func (r *Reconciler) recordNeeds(ctx context.Context, at target.Target, class v1alpha1.SplitClass, approved *split.Plan,
) (*v1alpha1.WorkloadCluster, error) {
	if approved == nil || !slices.ContainsFunc(approved.Targets, func(t split.Sent) bool { return t.Key == at.Key }) {
		return at.Cluster, nil
	}

	next := at.Cluster.DeepCopy()
	if err := targets.RecordNeeds(next, class, approved); err != nil {
		return at.Cluster, err
	}

	err := r.editTarget(writelog.WithReason(ctx, "recording the settings that the split needs"), at.Cluster, next)
	return next, err
}

func (r *Reconciler) applyTemplate(ctx context.Context, s *v1alpha1.ClusterSplit, class v1alpha1.SplitClass, c, origin *v1alpha1.WorkloadCluster,
	out *Targets,
) (err error) {
	if stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled); stalled != nil {
		out.Stalled = append(out.Stalled, fmt.Sprintf("WorkloadCluster %s reports %s: %s", c.Name, stalled.Reason, stalled.Message))
	}

	if targets.Pending(c, class, origin) {
		if s.Spec.Paused {
			out.Paused = append(out.Paused, class.Name)
			return nil
		}
		c, err = r.storedCluster(ctx, c)
		if err != nil {
			return err
		}
	}

	applied, err := targets.Apply(c, class, origin, r.Reader.ClusterSchema)
	if err != nil {
		out.noteRejection(class.Name, err)
		return nil
	}

	err = r.editTarget(writelog.WithReason(ctx, "following the template of class "+class.Name), c, applied.Cluster)
	if apierrors.IsInvalid(err) {
		out.noteRejection(class.Name, err)
		return nil
	}
	if err != nil {
		return err
	}

	out.noteFields(applied)
	if len(applied.Changed) > 0 {
		r.Events.Eventf(s, nil, corev1.EventTypeNormal, "TemplateApplied", "Update", "%s",
			reconciler.Note(fmt.Sprintf("WorkloadCluster %s follows its template in %s", c.Name, status.Names(applied.Changed))))
	}
	return nil
}

// storedCluster reads a cluster from the API server. The cache adds its needs to the spec, and drops the managedFields.
func (r *Reconciler) storedCluster(ctx context.Context, c *v1alpha1.WorkloadCluster) (*v1alpha1.WorkloadCluster, error) {
	var list v1alpha1.WorkloadClusterList
	err := r.Reader.Direct.List(ctx, &list, client.InNamespace(c.Namespace), client.MatchingFields{"metadata.name": c.Name})
	if err != nil {
		return nil, fmt.Errorf("read WorkloadCluster %s: %w", c.Name, err)
	}

	if len(list.Items) == 0 || list.Items[0].UID != c.UID {
		return nil, fmt.Errorf("WorkloadCluster %s was deleted", c.Name)
	}

	// Without its annotation, the cluster would take a pending edit of its template as applied.
	stored := &list.Items[0]
	if stored.Annotations[v1alpha1.AnnotationAppliedTemplate] != desired.SplitRecordOf(stored).AppliedTemplate {
		return nil, fmt.Errorf("WorkloadCluster %s was replaced, and follows its template once Warren has restored its annotations", c.Name)
	}
	return stored, nil
}

// editTarget writes a cluster if it differs. Its spec changes only together with the record of its template.
func (r *Reconciler) editTarget(ctx context.Context, before, after *v1alpha1.WorkloadCluster) error {
	if maps.Equal(before.Annotations, after.Annotations) {
		return nil
	}
	return r.Writer.Edits(ctx, []object.Edit{{Before: before, After: after}})
}
