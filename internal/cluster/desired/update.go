package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/schedule"
	"github.com/warren-mq/warren/internal/kube/object"
)

// Update is what is known of a change of the pods that nobody asked for but another version of Warren.
type Update struct {
	// Pending is what is to be approved; "" if nothing waits.
	Pending string
	// HeldEdits: the update includes edits that another build has held, so no object changes and no pod stops until it is approved.
	HeldEdits bool
	// Window says that it will go on in the maintenance window, too.
	Window string
	// Remember has the StatefulSet that stays say what this version makes of the same spec, or any later edit would seem to be one of the pods.
	Remember []object.Edit
}

// rendering says of what a pod template was made. It stands in an annotation of the StatefulSet.
type rendering struct {
	// build of Warren; generation and spec of the WorkloadCluster; template that came of them.
	build, generation, spec, template string
}

func (r rendering) String() string {
	return strings.Join([]string{r.build, r.generation, r.spec, r.template}, "/")
}

func renderingOf(set *appsv1.StatefulSet) (r rendering, ok bool) {
	parts := strings.Split(set.Annotations[v1alpha1.AnnotationRendering], "/")
	if len(parts) != 4 {
		return rendering{}, false
	}
	return rendering{build: parts[0], generation: parts[1], spec: parts[2], template: parts[3]}, true
}

// OfAnotherBuild tells whether another build of the operator rendered the StatefulSet.
func OfAnotherBuild(set *appsv1.StatefulSet, build string) bool {
	if set == nil {
		return false
	}
	was, known := renderingOf(set)
	return known && was.build != build
}

// recordOn is the change by which a StatefulSet has this rendering; none if it has it.
func (r rendering) recordOn(set *appsv1.StatefulSet) []object.Edit {
	if set.Annotations[v1alpha1.AnnotationRendering] == r.String() {
		return nil
	}
	after := set.DeepCopy()
	after.Annotations[v1alpha1.AnnotationRendering] = r.String()
	return []object.Edit{{Before: set, After: after}}
}

// remember annotates a StatefulSet with what its pod template was made of.
func remember(in Input, set *appsv1.StatefulSet) {
	if in.Build == "" {
		return
	}
	spec := in.Cluster.Spec
	// No pod knows of these, and what they change is not held, so a change of them is no reason for a restart.
	spec.Update, spec.Paused, spec.PolicyNamespaces = v1alpha1.UpdateSpec{}, false, nil
	spec.Service, spec.ScaleIn, spec.ScaleOut, spec.Defaults = v1alpha1.ClientServiceSpec{}, v1alpha1.ScaleInSpec{}, v1alpha1.ScaleOutSpec{}, nil
	spec.DefinitionsFrom, spec.DefinitionsBackup, spec.Inherit = nil, v1alpha1.DefinitionsBackupSpec{}, v1alpha1.InheritSpec{}
	spec.Network.Policy, spec.Admin, spec.Limits = v1alpha1.NetworkPolicySpec{}, nil, nil
	spec.Access, spec.Jobs, spec.Scheduling.NodesOnDemand = v1alpha1.AccessSpec{}, v1alpha1.JobMetadata{}, false
	spec.ManagementUI = nil
	if none := in.nodes(); none == 0 { // who stops all nodes restarts them, so what waits for a restart goes along
		spec.Replicas = &none
	}
	set.Annotations[v1alpha1.AnnotationRendering] = rendering{
		build: in.Build, generation: fmt.Sprint(in.Cluster.Generation), spec: digest(spec), template: digest(set.Spec.Template),
	}.String()
}

func digest(value any) string {
	text, err := json.Marshal(value)
	if err != nil {
		panic(err) // Kubernetes' own types, which are made to be marshalled
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:6])
}

// PlanUpdate tells whether the pods would restart for nothing but another version of Warren, and what that waits for. Whether
// a person changed the spec is told by its generation as well as its content: a new version fills in new defaults. stopsPods says that
// a pod is due to stop even without another template.
func PlanUpdate(c *v1alpha1.WorkloadCluster, wanted []object.Object, live *appsv1.StatefulSet, stopsPods bool, now time.Time) Update {
	update := c.Spec.Update
	if live == nil || taken(c, live) != "" || update.Approval == v1alpha1.ApproveNever {
		return Update{}
	}
	out := unrequestedUpdate(c, statefulSetIn(wanted), live, stopsPods)
	if out.Pending == "" || c.Annotations[v1alpha1.AnnotationApproveUpdate] == out.Pending {
		return Update{}
	}
	if w := update.Window; w != nil {
		times, err := schedule.Parse(w.Cron)
		if err == nil && schedule.Open(times, w.Duration.Duration, now) {
			return Update{}
		}
		out.Window = fmt.Sprintf("%s (UTC) for %s", w.Cron, w.Duration.Duration)
	}
	return out
}

// unrequestedUpdate is the update that only the change of the build would start; the zero value if there is none.
func unrequestedUpdate(c *v1alpha1.WorkloadCluster, wanted, live *appsv1.StatefulSet, stopsPods bool) Update {
	next, known := renderingOf(wanted)
	deployed, remembered := renderingOf(live)
	if !known || !remembered || deployed.build == next.build {
		return Update{}
	}

	held, specWasHeld := heldEdits(c, deployed)
	edited := deployed.generation != next.generation && deployed.spec != next.spec && !specWasHeld
	// Every build starts an upgrade of RabbitMQ once its blockers are gone.
	series := live.Annotations[v1alpha1.AnnotationLine]
	unblocked := held && series != "" && series != wanted.Annotations[v1alpha1.AnnotationLine]
	restarts := deployed.template != next.template || (held && stopsPods)
	if edited || unblocked || !restarts {
		return Update{}
	}

	deployed.spec = next.spec
	if held {
		deployed.build = buildHeld
	}
	return Update{Pending: next.template, HeldEdits: held, Remember: deployed.recordOn(live)}
}

// statefulSetIn is the StatefulSet among the objects; an empty one if there is none.
func statefulSetIn(wanted []object.Object) *appsv1.StatefulSet {
	for _, object := range wanted {
		if set, ok := object.(*appsv1.StatefulSet); ok {
			return set
		}
	}
	return &appsv1.StatefulSet{}
}

// Holds are the objects that stay as they are while an update waits: the pods' template, and the files that a pod which restarts
// by itself would read.
func (u Update) Holds(c *v1alpha1.WorkloadCluster) map[object.Key]bool {
	if u.Pending == "" {
		return nil
	}
	return map[object.Key]bool{
		{Kind: "StatefulSet", Name: StatefulSetName(c)}:  true,
		{Kind: "ConfigMap", Name: ConfigMapName(c.Name)}: true,
		{Kind: "Secret", Name: ConfigSecretName(c.Name)}: true,
	}
}
