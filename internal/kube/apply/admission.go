package apply

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"reflect"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// admissionTTL is how long the result of a dry run is used. It bounds the memory for deleted objects.
const admissionTTL = 24 * time.Hour

// Admissions remembers the objects that differ from their intents only by the changes of mutating admission. Losing it costs one dry run
// for each of them.
type Admissions struct{ known *cache.Expiring }

// NewAdmissions returns an empty Admissions.
func NewAdmissions() *Admissions { return &Admissions{known: cache.NewExpiring()} }

// admission is an intent or a patch for an object, with what admission made of it, both as hashes.
type admission struct {
	object         types.UID
	intent, result [sha256.Size]byte
}

func (a *Admissions) has(is admission) (known bool) {
	if a != nil {
		_, known = a.known.Get(is)
	}
	return known
}

func (a *Admissions) add(is admission) {
	if a != nil {
		a.known.Set(is, nil, admissionTTL)
	}
}

// admitted reports whether applying an intent again would leave its fields as live has them. Only the API server can tell admission's
// changes from drift, so it is asked with a dry run.
func (w Writer) admitted(ctx context.Context, intent *unstructured.Unstructured, live object.Object) (bool, error) {
	if live == nil || live.GetAnnotations()[v1alpha1.AnnotationApplied] != intent.GetAnnotations()[v1alpha1.AnnotationApplied] {
		return false, nil
	}
	text, err := intent.MarshalJSON()
	if err != nil {
		return false, err
	}
	is := admission{object: live.GetUID(), intent: sha256.Sum256(text)}
	if is.result, err = object.Fingerprint(intent.Object, live); err != nil || w.Admissions.has(is) {
		return err == nil, err
	}
	tried, err := w.dryRun(ctx, intent, live)
	if err != nil {
		return false, err
	}
	if result, err := object.Fingerprint(intent.Object, tried); err != nil || result != is.result {
		return false, err
	}
	w.Admissions.add(is)
	return true, nil
}

// dryRun returns what the API server would store. It has the type of like, which drops the fields that this build does not know.
func (w Writer) dryRun(ctx context.Context, intent *unstructured.Unstructured, like object.Object) (object.Object, error) {
	tried := intent.DeepCopy()
	err := w.Client.Apply(ctx, client.ApplyConfigurationFromUnstructured(tried), client.FieldOwner(FieldManager), client.ForceOwnership,
		client.DryRunAll)
	if err != nil {
		return nil, err
	}
	text, err := tried.MarshalJSON()
	if err != nil {
		return nil, err
	}
	out := reflect.New(reflect.TypeOf(like).Elem()).Interface().(object.Object)
	return out, json.Unmarshal(text, out)
}
