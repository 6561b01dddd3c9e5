// Package apply is the only writer to Kubernetes: server-side apply under one field manager, deletion of what is wanted
// no more, finalizers, and one status write for each pass.
package apply

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/object"
)

// FieldManager is the name under which Warren owns fields.
const FieldManager = "warren"

// Writer writes to Kubernetes.
type Writer struct {
	Client client.Client
	// Admissions may be nil, at the cost of a dry run whenever an object that admission changes is planned.
	Admissions *Admissions
	// StatusWrites may be nil if nothing reads from a cache.
	StatusWrites *StatusWrites
}

// Objects carries out a plan and returns what it changed, as "StatefulSet runtime". It stops at the first error.
func (w Writer) Objects(ctx context.Context, plan object.Plan) (changed []string, err error) {
	for _, intent := range plan.Apply {
		u := &unstructured.Unstructured{Object: intent}
		admitted, err := w.admitted(ctx, u, plan.Live[object.KeyOf(u)])
		if err != nil {
			return changed, fmt.Errorf("apply %s %s: %w", u.GetKind(), u.GetName(), err)
		}
		if admitted {
			continue
		}
		err = w.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), client.FieldOwner(FieldManager), client.ForceOwnership)
		err = w.logged(ctx, "apply", u, err)
		if err != nil {
			return changed, fmt.Errorf("apply %s %s: %w", u.GetKind(), u.GetName(), err)
		}
		changed = append(changed, u.GetKind()+" "+u.GetName())
	}
	for _, object := range plan.Delete {
		if err := w.delete(ctx, object); err != nil {
			return changed, err
		}
		changed = append(changed, object.GetObjectKind().GroupVersionKind().Kind+" "+object.GetName())
	}
	return changed, nil
}

// Create makes an object that is not there. One that is there stays as it is: an error that says so.
func (w Writer) Create(ctx context.Context, object client.Object) error {
	if err := w.logged(ctx, "create", object, w.Client.Create(ctx, object, client.FieldOwner(FieldManager))); err != nil {
		return fmt.Errorf("create %s %s: %w", object.GetObjectKind().GroupVersionKind().Kind, object.GetName(), err)
	}
	return nil
}

// Delete deletes objects; those that are gone are no error.
func (w Writer) Delete(ctx context.Context, objects ...object.Object) error {
	for _, object := range objects {
		if err := w.delete(ctx, object); err != nil {
			return err
		}
	}
	return nil
}

// delete an object, and what it owns: a Job would leave its pods behind by default.
func (w Writer) delete(ctx context.Context, object object.Object) error {
	uid := object.GetUID()
	err := w.Client.Delete(ctx, object, client.Preconditions{UID: &uid}, client.PropagationPolicy(metav1.DeletePropagationBackground))
	err = w.logged(ctx, "delete", object, err)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %s %s: %w", object.GetObjectKind().GroupVersionKind().Kind, object.GetName(), err)
	}
	return nil
}

// DeleteUnchanged deletes an object, or returns a conflict if it has changed since it was read. One that is gone is no error.
func (w Writer) DeleteUnchanged(ctx context.Context, object client.Object) error {
	err := w.Client.Delete(ctx, object, client.Preconditions{UID: new(object.GetUID()), ResourceVersion: new(object.GetResourceVersion())})
	err = w.logged(ctx, "delete", object, err)
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %T %s: %w", object, object.GetName(), err)
	}
	return nil
}

// Orphan deletes an object and leaves what it owns, which then belongs to nobody. Its version guards it: what was decided on
// another is void. One that is gone, or was changed meanwhile, is no error.
func (w Writer) Orphan(ctx context.Context, object client.Object) error {
	uid, version := object.GetUID(), object.GetResourceVersion()
	err := w.Client.Delete(ctx, object, client.Preconditions{UID: &uid, ResourceVersion: &version}, client.PropagationPolicy(metav1.DeletePropagationOrphan))
	err = w.logged(ctx, "delete and orphan", object, err)
	if client.IgnoreNotFound(err) != nil && !apierrors.IsConflict(err) {
		return fmt.Errorf("delete %T %s and orphan its dependents: %w", object, object.GetName(), err)
	}
	return nil
}

// AddFinalizer puts the finalizer on an object that does not have it. The object's version guards the write, so that
// nothing is added to an object that somebody began to delete.
func (w Writer) AddFinalizer(ctx context.Context, object client.Object, finalizer string) error {
	ctx = writelog.WithReason(ctx, "its deletion needs cleanup")
	return w.patchMetadata(ctx, object, "update finalizers", func(o client.Object) bool { return controllerutil.AddFinalizer(o, finalizer) })
}

// RemoveFinalizer takes finalizers off an object that may be gone already.
func (w Writer) RemoveFinalizer(ctx context.Context, object client.Object, finalizers ...string) error {
	ctx = writelog.WithReason(ctx, "its cleanup is complete or not needed")
	return client.IgnoreNotFound(w.patchMetadata(ctx, object, "update finalizers", func(o client.Object) (changed bool) {
		for _, finalizer := range finalizers {
			changed = controllerutil.RemoveFinalizer(o, finalizer) || changed
		}
		return changed
	}))
}

// Annotate adds annotations to an object.
func (w Writer) Annotate(ctx context.Context, object client.Object, annotations map[string]string) error {
	return w.patchMetadata(ctx, object, "annotate", func(o client.Object) bool {
		o.SetAnnotations(labels.Merge(o.GetAnnotations(), annotations))
		return len(annotations) > 0
	})
}

func (w Writer) patchMetadata(ctx context.Context, object client.Object, action string, change func(client.Object) bool) error {
	before := object.DeepCopyObject().(client.Object)
	if !change(object) {
		return nil
	}
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})

	// The response must not replace the caller's object, to whose spec the cache may have added.
	written := object.DeepCopyObject().(client.Object)
	err := w.Client.Patch(ctx, written, patch, client.FieldOwner(FieldManager))
	object.SetResourceVersion(written.GetResourceVersion())
	object.SetFinalizers(written.GetFinalizers())
	return w.logged(ctx, action, object, err)
}

// ClusterStatus writes the status if it differs, and says whether it did.
func (w Writer) ClusterStatus(ctx context.Context, object *v1alpha1.WorkloadCluster, status v1alpha1.WorkloadClusterStatus) (written bool, err error) {
	return writeStatus(ctx, w, object, &object.Status, status, status.Conditions)
}

// PolicyStatus writes the status if it differs, and says whether it did.
func (w Writer) PolicyStatus(ctx context.Context, object *v1alpha1.QueuePolicy, status v1alpha1.QueuePolicyStatus) (written bool, err error) {
	return writeStatus(ctx, w, object, &object.Status, status, status.Conditions)
}

// BenchmarkStatus writes the status if it differs, and says whether it did.
func (w Writer) BenchmarkStatus(ctx context.Context, object *v1alpha1.Benchmark, status v1alpha1.BenchmarkStatus) (written bool, err error) {
	return writeStatus(ctx, w, object, &object.Status, status, status.Conditions)
}

// SplitStatus writes the status if it differs, and says whether it did.
func (w Writer) SplitStatus(ctx context.Context, object *v1alpha1.ClusterSplit, status v1alpha1.ClusterSplitStatus) (written bool, err error) {
	return writeStatus(ctx, w, object, &object.Status, status, status.Conditions)
}

// MigrationStatus writes the status if it differs, and says whether it did.
func (w Writer) MigrationStatus(ctx context.Context, object *v1alpha1.QueueMigration, status v1alpha1.QueueMigrationStatus) (written bool, err error) {
	return writeStatus(ctx, w, object, &object.Status, status, status.Conditions)
}

// UserStatus writes the status if it differs, and reports whether it did.
func (w Writer) UserStatus(ctx context.Context, object *v1alpha1.WorkloadUser, status v1alpha1.WorkloadUserStatus) (written bool, err error) {
	return writeStatus(ctx, w, object, &object.Status, status, status.Conditions)
}

// BackupStatus writes the status if it differs, and reports whether it did.
func (w Writer) BackupStatus(ctx context.Context, object *v1alpha1.WorkloadBackup, status v1alpha1.WorkloadBackupStatus) (bool, error) {
	return writeStatus(ctx, w, object, &object.Status, status, status.Conditions)
}

// handBackManager owns what the pods of a run write.
const handBackManager = "warren-bench"

// HandBack adds to a ConfigMap that exists, under keys that nobody else writes: what one pod of a run hands back, or what its pods are told.
func (w Writer) HandBack(ctx context.Context, namespace, name string, data map[string]string, binary map[string][]byte) error {
	patch, err := json.Marshal(map[string]any{"data": data, "binaryData": binary})
	if err != nil {
		return err
	}
	into := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}}
	return w.logged(ctx, "patch", into, w.Client.Patch(ctx, into, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(handBackManager)))
}

// personManager owns what a person orders through the command line.
const personManager = "kubectl-warren"

// Order sets single fields of an object, as a person does who edits it. The rest stays as it is.
func (w Writer) Order(ctx context.Context, object client.Object, fields map[string]any) error {
	patch, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	return w.Client.Patch(ctx, object, client.RawPatch(types.MergePatchType, patch), client.FieldOwner(personManager))
}

// Submit creates an object for a user of the command line.
func (w Writer) Submit(ctx context.Context, object client.Object) error {
	return w.Client.Create(ctx, object, client.FieldOwner(personManager))
}

// writeStatus is guarded by the object's version: a leader that lost its lease, or a pass that read a stale cache, may
// not write over what a later one found. field is the status of obj.
func writeStatus[S any](ctx context.Context, w Writer, obj client.Object, field *S, next S, conditions []metav1.Condition) (bool, error) {
	if equality.Semantic.DeepEqual(*field, next) {
		return false, nil
	}
	patch := client.MergeFromWithOptions(obj.DeepCopyObject().(client.Object), client.MergeFromWithOptimisticLock{})
	*field = next
	reason := "the status changed"
	if ready := meta.FindStatusCondition(conditions, v1alpha1.ConditionReady); ready != nil {
		reason += fmt.Sprintf("; Ready is %s (%s)", ready.Status, ready.Reason)
	}
	err := w.Client.Status().Patch(ctx, obj, patch, client.FieldOwner(FieldManager))
	w.StatusWrites.record(obj, err)
	return true, w.logged(writelog.WithReason(ctx, reason), "update status", obj, err)
}

// Edits carries out changes of objects that are there. Their versions guard them: what was decided on another is void.
func (w Writer) Edits(ctx context.Context, edits []object.Edit) error {
	for _, edit := range edits {
		if err := w.edit(ctx, edit.Before, edit.After); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("change %T %s: %w", edit.After, edit.After.GetName(), err)
		}
	}
	return nil
}

// edit does not repeat a patch that admission has undone. The API server then keeps the resource version, which the patch contains.
func (w Writer) edit(ctx context.Context, before, after object.Object) error {
	patch := client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{})
	text, err := patch.Data(after)
	undone := admission{object: before.GetUID(), intent: sha256.Sum256(text)}
	if err != nil || w.Admissions.has(undone) {
		return err
	}
	err = w.Client.Patch(ctx, after, patch, client.FieldOwner(FieldManager))
	if err == nil && after.GetResourceVersion() == before.GetResourceVersion() {
		w.Admissions.add(undone)
	}
	return w.logged(ctx, "patch", after, err)
}
