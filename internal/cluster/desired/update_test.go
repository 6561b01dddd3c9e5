package desired

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// Only what no person asked for waits: a template that another build of Warren makes of the same spec.
func TestPlanUpdate(t *testing.T) {
	saturday := time.Date(2026, 12, 5, 12, 0, 0, 0, time.UTC)
	sunday := time.Date(2026, 12, 6, 3, 30, 0, 0, time.UTC)
	window := &v1alpha1.MaintenanceWindow{Cron: "0 3 * * SUN", Duration: metav1.Duration{Duration: 2 * time.Hour}}
	made := func(build string, c *v1alpha1.WorkloadCluster, edits ...func(*Input)) *appsv1.StatefulSet {
		in := input(t, c)
		in.Build = build
		for _, edit := range edits {
			edit(&in)
		}
		return set(t, Build(in))
	}
	another := func(in *Input) { in.Tuning.BindFlag = "db" } // stands for whatever another Warren renders in another way
	for _, c := range []struct {
		name    string
		now     time.Time
		live    func(c *v1alpha1.WorkloadCluster) *appsv1.StatefulSet
		edit    func(c *v1alpha1.WorkloadCluster)
		build   string
		pending bool
		window  string
	}{
		{name: "another build, another template", build: "two", pending: true},
		{name: "another build, the same template", build: "two", live: func(c *v1alpha1.WorkloadCluster) *appsv1.StatefulSet { return made("one", c, another) }},
		{name: "the same build: a Secret or the like has changed", build: "one"},
		{name: "the spec was edited too", build: "two", edit: func(c *v1alpha1.WorkloadCluster) {
			c.Generation, c.Spec.Resources.Limits.CPU = 2, resource.MustParse("4")
		}},
		{name: "a new default is no edit", build: "two", pending: true, edit: func(c *v1alpha1.WorkloadCluster) { c.Spec.Scheduling.PriorityClassName = "defaulted" }},
		{name: "what no pod knows of is no edit", build: "two", pending: true, window: "0 3 * * SUN (UTC) for 2h0m0s", edit: func(c *v1alpha1.WorkloadCluster) {
			c.Generation, c.Spec.Update.Window, c.Spec.PolicyNamespaces = 2, window, []string{"apps"}
		}},
		{name: "a Service of another type is no edit of the pods", build: "two", pending: true, edit: func(c *v1alpha1.WorkloadCluster) {
			c.Generation, c.Spec.Service.Type, c.Spec.ScaleIn.Volumes, c.Spec.Defaults = 2, "NodePort", v1alpha1.DeleteOnDelete, &v1alpha1.ClusterDefaults{}
		}},
		{name: "nor is a new password, or a limit", build: "two", pending: true, edit: func(c *v1alpha1.WorkloadCluster) {
			c.Generation, c.Spec.Admin, c.Spec.Limits = 2, &v1alpha1.AdminSpec{Rotation: "1"}, &v1alpha1.LimitsSpec{}
		}},
		{name: "nor are grants, Jobs and nodes on demand", build: "two", pending: true, edit: func(c *v1alpha1.WorkloadCluster) {
			c.Generation, c.Spec.Access.MigrationNamespaces, c.Spec.Scheduling.NodesOnDemand = 2, []string{"apps"}, true
			c.Spec.Jobs.Labels = map[string]string{"team": "a"}
		}},
		{name: "in the window", build: "two", now: sunday, edit: func(c *v1alpha1.WorkloadCluster) { c.Spec.Update.Window = window }},
		{name: "nothing waits", build: "two", edit: func(c *v1alpha1.WorkloadCluster) { c.Spec.Update.Approval = v1alpha1.ApproveNever }},
		{name: "no StatefulSet yet", build: "two", live: func(*v1alpha1.WorkloadCluster) *appsv1.StatefulSet { return nil }},
		{name: "one that says nothing of its making", build: "two", live: func(c *v1alpha1.WorkloadCluster) *appsv1.StatefulSet {
			set := made("one", c)
			set.Annotations = nil
			return set
		}},
		{name: "somebody else's", build: "two", live: func(c *v1alpha1.WorkloadCluster) *appsv1.StatefulSet {
			set := made("one", c)
			set.OwnerReferences[0].UID = "another"
			return set
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			obj := read(t, "minimal", func(c *v1alpha1.WorkloadCluster) { c.UID, c.Generation = "one", 1 })
			live := made("one", obj)
			if c.live != nil {
				live = c.live(obj)
			}
			if c.edit != nil {
				c.edit(obj)
			}
			now := saturday
			if !c.now.IsZero() {
				now = c.now
			}
			wanted := []object.Object{made(c.build, obj, another)}
			got := PlanUpdate(obj, wanted, live, false, now)
			if (got.Pending != "") != c.pending || got.Window != c.window {
				t.Fatalf("got %+v", got)
			}
			if held := got.Holds(obj); (len(held) > 0) != c.pending {
				t.Errorf("holds %v", held)
			}
			if !c.pending {
				return
			}
			for _, edit := range got.Remember {
				live = edit.After.(*appsv1.StatefulSet)
			}
			obj.Generation, obj.Spec.PolicyNamespaces = obj.Generation+1, []string{"more"}
			wanted = []object.Object{made(c.build, obj, another)}
			if later := PlanUpdate(obj, wanted, live, false, now); later.Pending == "" || len(later.Remember) > 0 {
				t.Errorf("after an edit that no pod knows of: %+v", later)
			}
			obj.Annotations = map[string]string{v1alpha1.AnnotationApproveUpdate: "an earlier one"}
			if PlanUpdate(obj, wanted, live, false, now).Pending == "" {
				t.Error("the approval of an earlier update counts")
			}
			obj.Annotations[v1alpha1.AnnotationApproveUpdate] = got.Pending
			if PlanUpdate(obj, wanted, live, false, now).Pending != "" {
				t.Error("it waits although it is approved")
			}
		})
	}
}

// What is held is neither applied nor deleted.
func TestHeldObjectsStay(t *testing.T) {
	c := read(t, "minimal")
	wanted := Build(input(t, c))
	live := map[object.Key]object.Object{}
	for _, obj := range wanted {
		live[object.KeyOf(obj)] = obj // without the hash of an apply
	}
	held := Update{Pending: "x"}.Holds(c)
	p, err := PlanObjects(c, wanted, live, held)
	if err != nil {
		t.Fatal(err)
	}
	if len(p.Delete) > 0 || len(p.Apply) != len(wanted)-2 { // the StatefulSet and the ConfigMap
		t.Errorf("%d of %d are applied, deleted %v", len(p.Apply), len(wanted), deleted(p))
	}
	if p, err = PlanObjects(c, wanted, map[object.Key]object.Object{}, held); err != nil || len(p.Apply) != len(wanted) {
		t.Errorf("what is missing is made: %d of %d, %v", len(p.Apply), len(wanted), err)
	}
}
