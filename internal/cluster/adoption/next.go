package adoption

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/kube/object"
)

// Phase is how far an adoption has come.
type Phase string

// The phases. Only in Restarting and Complete may the WorkloadCluster's other steps run.
const (
	Blocked    Phase = "blocked"
	Unapproved Phase = "unapproved"
	TakingOver Phase = "taking over"
	Restarting Phase = "restarting"
	Complete   Phase = "complete"
)

// Step is at most one kind of write. Without any, Why is what the adoption waits for.
type Step struct {
	Why string
	// AddFinalizer and RemoveFinalizer are of the WorkloadCluster.
	AddFinalizer, RemoveFinalizer bool
	Edits                         []object.Edit
	Create, Delete                object.Object
	// Orphan is deleted without its pods.
	Orphan *appsv1.StatefulSet
}

// Writes tells whether the step changes anything.
func (s Step) Writes() bool {
	return s.AddFinalizer || s.RemoveFinalizer || len(s.Edits) > 0 || s.Create != nil || s.Delete != nil || s.Orphan != nil
}

// Decision is the phase of an adoption and its next step.
type Decision struct {
	Phase Phase
	Step  Step
	// Report is nil if there is nothing new to report. Plan is the value that approves it.
	Report *v1alpha1.AdoptionStatus
	Plan   string
}

// Next decides the next step of an adoption.
func Next(f Facts) Decision {
	if f.PreviousSet() {
		return f.beforeRestart()
	}
	kept := slices.ContainsFunc(f.Claims, func(claim corev1.PersistentVolumeClaim) bool { return f.labelled(&claim) })
	restored := f.Source == nil && len(f.Pods) == 0 && len(f.Claims) > 0 // as from snapshots, which have no labels
	switch {
	case f.Set == nil && !kept && !restored: // also with the finalizer, which any manifest can carry
		return blocked(fmt.Sprintf("there is no StatefulSet %s to adopt: give the WorkloadCluster the name and namespace of a running "+
			"RabbitmqCluster, or recreate it without spec.adopt for an empty cluster", desired.StatefulSetName(f.Cluster)))
	case desired.Adopting(f.Cluster):
		return f.restart()
	case f.previousPods() > 0:
		return Decision{Phase: TakingOver, Step: Step{Why: "resuming the adoption", AddFinalizer: true}}
	}
	return Decision{Phase: Complete}
}

func blocked(blockers ...string) Decision {
	return Decision{Phase: Blocked, Report: &v1alpha1.AdoptionStatus{Blockers: blockers}}
}

// beforeRestart decides while the previous StatefulSet exists. The checks are repeated until it is deleted.
func (f Facts) beforeRestart() Decision {
	c := f.Cluster
	begun := desired.Adopting(c) || f.paused() && f.record() != nil
	if begun && !f.Set.DeletionTimestamp.IsZero() {
		return Decision{Phase: TakingOver, Step: Step{Why: "waiting until the previous StatefulSet has released its pods"}}
	}
	d := Decision{Phase: TakingOver, Report: f.report()}
	switch plan := f.plan(d.Report); {
	case len(d.Report.Blockers) > 0:
		d.Phase = Blocked
	case !begun && !f.approved(plan):
		d.Phase, d.Plan = Unapproved, plan
	case c.Spec.Paused:
		d.Step.Why = "on hold: spec.paused is true"
	default:
		d.Step = f.takeOver()
	}
	return d
}

func (f Facts) takeOver() Step {
	steps := []Step{
		{Why: "the adoption is approved", AddFinalizer: !desired.Adopting(f.Cluster)},
		{Why: "protecting the volumes from deletion with their previous owners", Edits: f.protect()},
		{Why: "pausing the RabbitmqCluster", Edits: f.pause()},
		{Why: "taking over the volumes, pods, Services and Secrets", Edits: f.release()},
	}
	if f.Admin == nil {
		steps = append(steps, Step{Why: "copying the administrator's login", Create: f.Inspection.Admin})
	}
	return first(append(steps, Step{Why: "replacing the StatefulSet; its pods keep running", Orphan: f.Set})...)
}

// first is the first step that writes; the zero value if none does.
func first(steps ...Step) Step {
	if i := slices.IndexFunc(steps, Step.Writes); i >= 0 {
		return steps[i]
	}
	return Step{}
}

// restart decides once the previous StatefulSet is gone. The rolling update is the ordinary one.
func (f Facts) restart() Decision {
	again := first(Step{Why: "pausing the RabbitmqCluster again", Edits: f.pause()}, Step{Why: "taking objects over again", Edits: f.release()})
	if again.Writes() && !f.Cluster.Spec.Paused { // despite blockers: what the RabbitmqCluster owns is deleted with it
		return Decision{Phase: TakingOver, Step: again}
	}
	if r := f.record(); r != nil && f.Image != "" {
		if blockers := f.fixed(&r.Set, r.Version); len(blockers) > 0 {
			return blocked(blockers...)
		}
	}
	nodes, left := int(f.Cluster.Spec.Nodes()), f.previousPods()
	switch {
	case f.Set == nil && f.CachedPods < len(f.Pods):
		return Decision{Phase: TakingOver, Step: Step{Why: "waiting until the operator's cache has all pods"}}
	case f.Cluster.Spec.Paused: // without the finalizer, the StatefulSet and the Services would have no owner until the pause ends
		return Decision{Phase: Restarting, Step: Step{Why: "on hold: spec.paused is true"}}
	case f.Set != nil && left == 0 && len(f.Pods) == nodes && len(f.unready()) == 0:
		return Decision{Phase: Restarting, Step: Step{Why: "all pods have restarted", RemoveFinalizer: true}}
	}
	return Decision{Phase: Restarting, Step: Step{Why: fmt.Sprintf("%d of %d pods have yet to restart; see NodesReady", left, nodes)}}
}

func (f Facts) unready() (names []string) {
	for i := range f.Pods {
		if !gate.Ready(&f.Pods[i]) {
			names = append(names, f.Pods[i].Name)
		}
	}
	return names
}

// protect removes the owners of the claims. That alone would not last: with the retention policy Delete, the StatefulSet controller
// adds its owner reference again, unless the claim has another controller.
func (f Facts) protect() (edits []object.Edit) {
	for i := range f.Claims {
		if claim := &f.Claims[i]; !desired.Protected(claim) {
			edits = edit(edits, claim, func(after *corev1.PersistentVolumeClaim) {
				disown(after)
				desired.Protect(f.Cluster, after)
			})
		}
	}
	return edits
}

// pause stops the previous operator. Its finalizer goes too: it acts despite the pause, and makes pods skip their pre-stop checks.
func (f Facts) pause() []object.Edit {
	if !f.sourceStays() {
		return nil
	}
	return edit(nil, f.Source, func(after *metav1.PartialObjectMetadata) {
		if f.PreviousSet() && (f.record() == nil || !f.paused()) {
			version, _ := f.running()
			set := appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Labels: f.Set.Labels, Annotations: f.Set.Annotations}, Spec: f.Set.Spec}
			text, _ := json.Marshal(record{Paused: f.paused(), Version: version, Set: set}) // Kubernetes' types always marshal
			metav1.SetMetaDataAnnotation(&after.ObjectMeta, v1alpha1.AnnotationAdoption, string(text))
		}
		metav1.SetMetaDataLabel(&after.ObjectMeta, labelPause, "true")
		after.Finalizers = slices.DeleteFunc(after.Finalizers, func(name string) bool { return name == sourceFinalizer })
	})
}

// release takes all that the cluster needs from the RabbitmqCluster, and labels it. Pods are found by name, because the selector of a
// RabbitmqCluster named rabbitmq matches the pods of every WorkloadCluster.
func (f Facts) release() (edits []object.Edit) {
	take := func(o object.Object) {
		disown(o)
		labels := map[string]string{object.LabelManagedBy: object.ManagedBy}
		maps.Copy(labels, desired.SelectorLabels(f.Cluster.Name))
		for key, value := range o.GetLabels() {
			if _, own := labels[key]; !own {
				labels[key] = value
			}
		}
		o.SetLabels(labels)
	}
	for _, claim := range desired.ClaimsOfNodes(f.Cluster, f.Claims) {
		edits = edit[object.Object](edits, &claim, take)
	}
	for i := range f.Pods {
		edits = edit[object.Object](edits, &f.Pods[i], take)
	}
	for _, name := range f.serviceNames() {
		if service := f.service(name); service != nil {
			edits = edit[object.Object](edits, service, take)
		}
	}
	if f.Cookie != nil {
		edits = edit[object.Object](edits, f.Cookie, take)
	}
	if f.DefaultUser != nil { // applications log in with it, so it stays the user's
		edits = edit[object.Object](edits, f.DefaultUser, disown)
	}
	return edits
}

// disown removes the owner references to a RabbitmqCluster, and the tracking label that its operator copies from it: Argo CD prunes an
// object with that label that has no owner and is not in Git.
func disown(o object.Object) {
	delete(o.GetLabels(), "argocd.argoproj.io/instance")
	o.SetOwnerReferences(slices.DeleteFunc(o.GetOwnerReferences(), func(owner metav1.OwnerReference) bool {
		return owner.Kind == SourceKind.Kind && strings.HasPrefix(owner.APIVersion, SourceKind.Group+"/")
	}))
}
