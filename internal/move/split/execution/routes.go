package execution

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"regexp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Layouts by vhost: where the queues of a plan go, and which stay. targets are by their keys, and include the previous ones. The source
// has no name once it is gone.
func Layouts(s *v1alpha1.ClusterSplit, plan *split.Plan, source routes.Where, targets map[string]routes.Where) map[string]*routes.Layout {
	out, exclusive := map[string]*routes.Layout{}, map[string]bool{}
	in := func(vhost string) *routes.Layout {
		if out[vhost] == nil {
			out[vhost] = &routes.Layout{Targets: map[string]routes.Where{}, Queues: map[string]string{}, Exchanges: map[string]string{}, Stay: map[string]string{}}
		}
		return out[vhost]
	}
	allOnTargets := needsNoSource(s, plan)
	for i := 0; allOnTargets && i < len(plan.WithoutQueues); i++ {
		in(plan.WithoutQueues[i])
	}
	for i := range plan.Queues {
		q := &plan.Queues[i]
		stream := slices.ContainsFunc(q.Reasons, func(r split.Reason) bool { return r.Code == split.IsStream })
		if q.Class == "" || q.Fate == split.Stays && !stream {
			continue
		}
		l := in(q.VHost)
		if stream {
			l.Stay[q.Name] = q.Class
		} else {
			l.Queues[q.Name] = q.Class
			exclusive[q.Class] = exclusive[q.Class] || definitions.SingleActive(&broker.Queue{Arguments: q.Arguments})
		}
	}
	for vhost, l := range out {
		at := func(w routes.Where) routes.Where { w.VHost = vhost; return w }
		l.Source = at(source)
		for _, class := range s.Spec.Classes {
			l.Targets[class.Name] = at(targets[split.KeyOf(split.RefOf(class), s.Namespace)])
		}
		if plan.Relays != nil {
			cutovers(relay.Current(s, plan), l, exclusive)
			previousHomes(plan, l, targets)
		}
		for i := range plan.Targets {
			exchanges(s, &plan.Targets[i], vhost, l)
		}
	}
	return out
}

// exchanges that lead to queues of a target have the first of the classes of these.
func exchanges(s *v1alpha1.ClusterSplit, t *split.Sent, vhost string, l *routes.Layout) {
	dead, classes := map[string]bool{}, places(s)
	for _, e := range t.Exchanges {
		dead[e.Name] = dead[e.Name] || e.VHost == vhost && e.DeadLetters
	}
	for more := true; more; {
		more = false
		for _, b := range t.Bindings {
			class := l.Queues[b.Destination]
			if b.ToExchange {
				class = l.Exchanges[b.Destination]
			}
			if has := l.Exchanges[b.Source]; b.VHost == vhost && class != "" && !dead[b.Source] && (has == "" || classes[class] < classes[has]) {
				l.Exchanges[b.Source], more = class, true
			}
		}
	}
}

// RoutesName of the ConfigMap that applications mount, and take variables from.
func RoutesName(s *v1alpha1.ClusterSplit) string { return s.Name + "-routes" }

var plainKey = regexp.MustCompile(`^[-._a-zA-Z0-9]{1,200}$`)

// RoutesKey is the file for applications of a vhost.
func RoutesKey(vhost string) string {
	switch {
	case vhost == "/":
		return migration.KeyRoutes
	case plainKey.MatchString(vhost):
		return "routes-" + vhost + ".json"
	}
	sum := sha256.Sum256([]byte(vhost))
	return "routes-" + hex.EncodeToString(sum[:8]) + ".json"
}

// mostRoutes is how large a ConfigMap may be, with room for its metadata.
const mostRoutes = 1<<20 - 16<<10

// Routes is the ConfigMap for the applications of the whole split. live is the one that they have, nil for none; layouts are by vhost, and nil when nothing
// new is known; parts are the routes files of its migrations, by vhost. The files are binary data, so that envFrom takes the variables only: a file would
// be too large for one. It belongs to nobody, so that it stays for the applications.
func Routes(s *v1alpha1.ClusterSplit, live *corev1.ConfigMap, layouts map[string]*routes.Layout, parts map[string][]string) (*corev1.ConfigMap, error) {
	out := currentRoutes(s, live)
	vhosts := slices.AppendSeq(slices.Collect(maps.Keys(layouts)), maps.Keys(parts))
	slices.Sort(vhosts)
	for _, vhost := range slices.Compact(vhosts) {
		key := RoutesKey(vhost)
		text, err := routes.Combined(string(out.BinaryData[key]), layouts[vhost], parts[vhost])
		if err != nil {
			return nil, fmt.Errorf("%s of ConfigMap %s: %w", key, out.Name, err)
		}
		out.BinaryData[key] = []byte(text)
	}
	return out, complete(out)
}

// Undone is the split that is deleted, whose queues a migration brings back, by its name alone.
func Undone(m *v1alpha1.QueueMigration) *v1alpha1.ClusterSplit {
	return &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: m.Namespace, Name: m.Spec.UndoneSplit}}
}

// UndoneRoutes is the ConfigMap for the applications of a split that is undone. live is the one that they have, and part the routes file of the migration.
func UndoneRoutes(m *v1alpha1.QueueMigration, live *corev1.ConfigMap, part string) (*corev1.ConfigMap, error) {
	out := currentRoutes(Undone(m), live)
	if err := routes.Undone(out.BinaryData, RoutesKey(m.Spec.VHost), part); err != nil {
		return nil, fmt.Errorf("ConfigMap %s: %w", out.Name, err)
	}
	return out, complete(out)
}

// currentRoutes of a split as applications have them, to be changed.
func currentRoutes(s *v1alpha1.ClusterSplit, live *corev1.ConfigMap) *corev1.ConfigMap {
	out := &corev1.ConfigMap{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: RoutesName(s), Labels: routesLabels(s)},
		BinaryData: map[string][]byte{},
	}
	if live != nil {
		out.ResourceVersion = live.ResourceVersion // what is made of an outdated one must not take its place
		maps.Copy(out.BinaryData, live.BinaryData)
	}
	return out
}

// complete a ConfigMap whose files are there with the variables.
func complete(out *corev1.ConfigMap) (err error) {
	var files []string
	size := 0
	for _, key := range slices.Sorted(maps.Keys(out.BinaryData)) {
		files = append(files, string(out.BinaryData[key]))
		size += len(out.BinaryData[key])
	}
	if size > mostRoutes {
		return &status.Problem{Reason: v1alpha1.ReasonTooManyQueues, Message: fmt.Sprintf(
			"the routes of all queues need %d KiB, and a ConfigMap holds at most 1 MiB: split fewer vhosts or classes at a time, with "+
				"unassignedQueues: Leave for the others", size>>10)}
	}
	out.Data, err = routes.Variables(files)
	return err
}

// routesLabels are on what applications of a split are told.
func routesLabels(s *v1alpha1.ClusterSplit) map[string]string {
	return map[string]string{
		"app.kubernetes.io/name": "warren-split", "app.kubernetes.io/instance": object.LabelValue(s.Name), object.LabelManagedBy: object.ManagedBy, v1alpha1.LabelRoutes: object.LabelValue(s.Name),
	}
}

// PlanRoutes says how the ConfigMap that is there becomes the one that is wanted. One that somebody else made is left alone.
func PlanRoutes(live, wanted *corev1.ConfigMap) (object.Plan, error) {
	switch {
	case live != nil && live.Labels[v1alpha1.LabelRoutes] != wanted.Labels[v1alpha1.LabelRoutes]:
		return object.Plan{}, &status.Problem{Reason: v1alpha1.ReasonNameTaken, Message: "ConfigMap " + wanted.Name + " exists and was not created for this ClusterSplit"}
	case live != nil && maps.Equal(live.Data, wanted.Data) && maps.EqualFunc(live.BinaryData, wanted.BinaryData, slices.Equal[[]byte]):
		return object.Plan{}, nil
	}
	return object.Applying(wanted, live)
}
