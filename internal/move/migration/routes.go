package migration

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// phases of the client library, by the steps of Warren.
var phases = map[Step]string{Waits: routes.Before, Prepares: routes.Before, Watches: routes.Watching, HandsOver: routes.Flipped,
	Flipped: routes.Flipped, Closes: routes.Flipped, Moved: routes.Settled}

// routeOf the queues and exchanges of a group at a step.
func (h Helpers) routeOf(m *v1alpha1.QueueMigration, g group, step Step) routes.Route {
	out := routes.Route{Class: m.Spec.WorkloadClass, Phase: phases[step]}
	switch {
	case m.Spec.Ordering != v1alpha1.OrderingStrict:
	case step == Watches || step == HandsOver:
		out.Phase, out.Marker = routes.Handover, h.markerOf(m, g)
	case step.rank() > HandsOver.rank():
		out.Phase = phases[Moved] // one at a time reads the old queue
	}
	return out
}

// Routes is the routes file for the recorded steps. Queues of the class that are not in the migration are on the source. An exchange is as
// far as the last of the queues behind it, which are told to go on together.
func (h Helpers) Routes(m *v1alpha1.QueueMigration, source, target routes.Where, bindings []broker.Binding) (string, error) {
	ledger, err := Ledger(m)
	if err != nil {
		return "", err
	}
	of := m.Spec.WorkloadClass
	out := routes.File{
		Version: 1, Queues: map[string]routes.Route{}, Exchanges: map[string]routes.Route{},
		Clusters: map[string]routes.Cluster{source.Name: source.Cluster(), target.Name: target.Cluster()},
		Classes:  map[string]routes.Class{of: {Cluster: target.Name, Old: source.Name, Phase: phases[Waits]}},
	}
	names := namesOf(m)
	for _, g := range groupsOf(m, bindings) {
		parts := g.parts(names, ledger)
		for _, part := range parts {
			for _, i := range part.queues {
				out.Queues[names[i]] = h.routeOf(m, part, ledger[i])
			}
		}
		for _, exchange := range g.exchanges {
			out.Exchanges[exchange] = h.routeOf(m, parts[0], lowest(ledger, parts[0].queues))
		}
	}
	text, err := json.MarshalIndent(out, "", "  ")
	return string(text), err
}

// KeyRoutes of the ConfigMap with the routes.
const KeyRoutes = "routes.json"

// RoutesName of the ConfigMap that applications mount.
func RoutesName(m *v1alpha1.QueueMigration) string { return m.Name + "-routes" }

// ConfigMap that applications mount. It belongs to nobody, so that it stays for them when the QueueMigration is deleted, unless that belongs to a
// ClusterSplit.
func ConfigMap(m *v1alpha1.QueueMigration, routes string) *corev1.ConfigMap {
	out := &corev1.ConfigMap{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: metav1.ObjectMeta{Namespace: m.Namespace, Name: RoutesName(m), Labels: map[string]string{
			"app.kubernetes.io/name": "warren-migration", "app.kubernetes.io/instance": object.LabelValue(m.Name), object.LabelManagedBy: object.ManagedBy, v1alpha1.LabelMigration: object.LabelValue(m.Name),
		}},
		Data: map[string]string{KeyRoutes: routes},
	}
	if metav1.GetControllerOf(m) != nil { // who has several of them has routes of all
		out.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(m, v1alpha1.GroupVersion.WithKind("QueueMigration"))}
	}
	return out
}

// PlanRoutes says how the ConfigMap that is there becomes the one that is wanted. One that somebody else made is left alone.
func PlanRoutes(m *v1alpha1.QueueMigration, wanted *corev1.ConfigMap, live map[object.Key]object.Object) (object.Plan, error) {
	there, _ := live[object.KeyOf(wanted)].(*corev1.ConfigMap)
	switch {
	case there != nil && there.Labels[v1alpha1.LabelMigration] != object.LabelValue(m.Name):
		return object.Plan{}, &status.Problem{Reason: v1alpha1.ReasonNameTaken, Message: "ConfigMap " + wanted.Name + " exists and was not created for this QueueMigration"}
	case there != nil && there.Data[KeyRoutes] == wanted.Data[KeyRoutes] && len(there.OwnerReferences) >= len(wanted.OwnerReferences):
		return object.Plan{}, nil
	}
	return object.Applying(wanted, there)
}
