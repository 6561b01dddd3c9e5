package clustersplit

import (
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/split/targets"
)

// Targets is how the targets of a split differ from their templates, and from what the split needs. Each entry is a clause of a message.
type Targets struct {
	Rejected, Overridden, Conflicts, Stalled []string
	// Failures are reads and writes that are retried. They must not keep the split from reporting on its relays.
	Failures []string
	// Paused are the classes whose edit waits because the split is paused.
	Paused []string
	// Kept are the direct edits of targets.
	Kept []string
	// MoreOpen are the network rules that admit more than those of the cluster that the class came from.
	MoreOpen []string
}

func (t *Targets) noteFailure(err error) {
	if err != nil {
		t.Failures = append(t.Failures, err.Error())
	}
}

func (t *Targets) noteRejection(class string, err error) {
	t.Rejected = append(t.Rejected, fmt.Sprintf("the template of class %s is not applied: %v", class, err))
}

func (t *Targets) noteFields(applied targets.Result) {
	cluster := " of WorkloadCluster " + applied.Cluster.Name
	if len(applied.Conflicts) > 0 {
		t.Conflicts = append(t.Conflicts, status.Names(applied.Conflicts)+cluster)
	}
	if len(applied.Kept) > 0 {
		t.Kept = append(t.Kept, status.Names(applied.Kept)+cluster)
	}
}

func (t *Targets) noteMoreOpen(c *v1alpha1.WorkloadCluster, class v1alpha1.SplitClass, origin *v1alpha1.WorkloadCluster) {
	if paths := targets.MoreOpen(c, class, origin); len(paths) > 0 {
		t.MoreOpen = append(t.MoreOpen, fmt.Sprintf("WorkloadCluster %s admits more than %s in %s", c.Name, origin.Name, status.Names(paths)))
	}
}

// forTargets sets the condition TargetsInSync. It returns its type if Ready depends on it.
func forTargets(t *Targets, set status.Setter) (affectsReady []string) {
	if t == nil {
		set.Drop(v1alpha1.ConditionTargetsInSync)
		return nil
	}

	set.Set(v1alpha1.ConditionTargetsInSync, t.verdict())
	if len(t.Rejected)+len(t.Overridden) == 0 {
		return nil
	}
	return []string{v1alpha1.ConditionTargetsInSync}
}

func (t *Targets) verdict() status.Verdict {
	const inSync = "no edit of a template is pending, and no target overrides a setting that the split needs"

	switch {
	case len(t.Overridden) > 0:
		return status.No(v1alpha1.ReasonSettingOverridden, "applications of the split may be rejected: "+firstOf(t.Overridden)+
			". Remove the line or, if no application needs the setting, remove it from the annotation "+v1alpha1.AnnotationSplitNeeds)
	case len(t.Rejected) > 0:
		return status.No(v1alpha1.ReasonTemplateRejected, firstOf(t.Rejected)+". Correct the template, or revert its edit")
	case len(t.Failures) > 0:
		return status.Unknown(v1alpha1.ReasonUnknown, "the update of a target failed and will be retried: "+firstOf(t.Failures))
	case len(t.Conflicts) > 0:
		return status.No(v1alpha1.ReasonTemplateConflict, "an edit of a template is not applied to fields that a direct edit or a manifest "+
			"also sets: "+firstOf(t.Conflicts)+". Set the same value in both places, or revert the edit of the template")
	case len(t.Paused) > 0:
		return status.No(v1alpha1.ReasonPaused, "the edited templates of these classes wait while spec.paused is true: "+status.Names(t.Paused))
	case len(t.Stalled) > 0:
		return status.No(v1alpha1.ReasonTargetStalled, firstOf(t.Stalled))
	case len(t.MoreOpen) > 0:
		return status.Yes(v1alpha1.ReasonAsExpected, inSync+". "+firstOf(t.MoreOpen)+
			". Applications may already rely on that, so set the rules that you want in the template")
	case len(t.Kept) > 0:
		return status.Yes(v1alpha1.ReasonAsExpected, inSync+". These fields differ from their templates, and are kept: "+firstOf(t.Kept))
	}
	return status.Yes(v1alpha1.ReasonAsExpected, inSync)
}
