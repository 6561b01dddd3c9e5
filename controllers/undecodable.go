package controllers

import (
	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/internal/reconciler"
)

// Undecodable reports stored objects that the caches skip because their Go type cannot decode them.
type Undecodable struct {
	// Events must be set before the caches start.
	Events events.EventRecorder

	objects *prometheus.GaugeVec
}

// NewUndecodable registers the gauge.
func NewUndecodable(registry prometheus.Registerer) (*Undecodable, error) {
	u := &Undecodable{objects: prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "warren_object_undecodable",
		Help: "1 for each stored object that the operator cannot decode, and does not reconcile.",
	}, []string{"kind", "namespace", "name"})}
	return u, registry.Register(u.objects)
}

// Report records why an object cannot be decoded; a nil error clears the record.
func (u *Undecodable) Report(object *metav1.PartialObjectMetadata, err error) {
	if err == nil {
		u.objects.DeleteLabelValues(object.Kind, object.Namespace, object.Name)
		return
	}
	u.objects.WithLabelValues(object.Kind, object.Namespace, object.Name).Set(1)
	ctrl.Log.Error(err, "skipping an object that cannot be decoded", "kind", object.Kind, "namespace", object.Namespace, "name",
		object.Name)
	u.Events.Eventf(object, nil, corev1.EventTypeWarning, "Undecodable", "Decode", "%s", reconciler.Note(
		"the object is not reconciled, because a value cannot be decoded: "+err.Error()+". Correct the value (7 days are 168h)"))
}
