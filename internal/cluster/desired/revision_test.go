package desired

import (
	"maps"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// kubernetes has what was applied last, and pods of the configuration that they were made for.
type kubernetes struct {
	c    *v1alpha1.WorkloadCluster
	set  *appsv1.StatefulSet
	live map[object.Key]object.Object
	pods []corev1.Pod
	// sourced is what Secrets and ConfigMaps hold.
	sourced Sourced
	// nodes that there are, if not as the spec says.
	nodes *int32
}

func (k *kubernetes) apply(t *testing.T, edits ...func(*v1alpha1.WorkloadCluster)) Configuration {
	t.Helper()
	for _, edit := range edits {
		edit(k.c)
	}
	in := input(t, k.c)
	in.Sourced, in.Nodes = k.sourced, k.nodes
	configuration := PlanConfiguration(in, k.set, k.live, k.pods)
	in.Configuration = &configuration
	k.live = map[object.Key]object.Object{}
	for _, obj := range Build(in) {
		k.live[object.KeyOf(obj)] = obj
	}
	k.set = k.live[object.Key{Kind: "StatefulSet", Name: k.c.Name}].(*appsv1.StatefulSet)
	k.check(t)
	return configuration
}

// check that every pod reads what it was made for.
func (k *kubernetes) check(t *testing.T) {
	t.Helper()
	there := storedConfig(k.c, k.set, k.live)
	for _, pod := range append(k.pods, pod(k.set)) {
		if _, found := there.files(RevisionOf(pod)); !found {
			t.Errorf("pod of %s does not find its files: %v", RevisionOf(pod), slices.Sorted(maps.Keys(there.data)))
		}
	}
}

func pod(set *appsv1.StatefulSet) corev1.Pod {
	return corev1.Pod{ObjectMeta: metav1.ObjectMeta{Annotations: set.Spec.Template.Annotations}}
}

func (k *kubernetes) restart(index int) { k.pods[index] = pod(k.set) }

func newKubernetes(t *testing.T) *kubernetes {
	t.Helper()
	k := &kubernetes{c: read(t, "minimal")}
	k.apply(t)
	k.pods = []corev1.Pod{pod(k.set), pod(k.set), pod(k.set)}
	k.c.Status.Configuration = &v1alpha1.ConfigurationStatus{LastGood: RevisionOf(k.pods[0])}
	return k
}

func line(key, value string) func(*v1alpha1.WorkloadCluster) {
	return configured(nil, v1alpha1.ConfigLine{Key: key, Value: value})
}

func TestPodsReadTheConfigurationThatTheyWereMadeFor(t *testing.T) {
	k := newKubernetes(t)
	first, before := k.pods[0], asJSON(t, k.set.Spec.Template)
	if changed := k.apply(t); asJSON(t, k.set.Spec.Template) != before || len(changed.others) > 0 {
		t.Fatal("nothing changed, and the template did")
	}
	bad := k.apply(t, line("channel_max", "abc"))
	if bad.Revision == RevisionOf(first) || bad.Revision != bad.Wanted || !bad.CanGoBack {
		t.Fatalf("%+v", bad)
	}
	again := asJSON(t, k.set.Spec.Template)
	if k.apply(t); asJSON(t, k.set.Spec.Template) != again {
		t.Error("a second look changes the template")
	}
	k.restart(2)

	k.c.Status.Configuration.TakenBack = &v1alpha1.TakenBackConfiguration{Revision: bad.Wanted}
	back := k.apply(t)
	if !back.TakenBack || back.Wanted != bad.Wanted || back.Revision != RevisionOf(first) || asJSON(t, k.set.Spec.Template) != before {
		t.Errorf("the template is not that of before: %+v", back)
	}
	k.restart(2)
	if k.apply(t); len(k.live[object.Key{Kind: "ConfigMap", Name: ConfigMapName(k.c.Name)}].(*corev1.ConfigMap).Data) != 3 {
		t.Error("keys that nobody needs stay")
	}

	good := k.apply(t, line("channel_max", "512"))
	if good.TakenBack || good.Revision != good.Wanted || good.Revision == bad.Revision {
		t.Errorf("the corrected configuration is not wanted: %+v", good)
	}
	k.restart(2)
	if k.apply(t, line("channel_max", "513")); k.slots(t) != 3 { // the base of two pods, 512 of one, and 513
		t.Errorf("%d revisions are kept", k.slots(t))
	}
	for i := range k.pods {
		k.restart(i)
	}
	k.c.Status.Configuration.LastGood = RevisionOf(k.pods[0])
	if k.apply(t); k.slots(t) != 1 {
		t.Errorf("%d revisions are kept", k.slots(t))
	}
	last := asJSON(t, k.set.Spec.Template)
	if k.set = nil; k.apply(t).Revision == "" || asJSON(t, k.set.Spec.Template) != last { // it is made anew, as for larger volumes
		t.Error("the template changes when the StatefulSet is made anew")
	}
	k.live = nil
	if k.apply(t); asJSON(t, k.set.Spec.Template) != last {
		t.Error("the template changes when the ConfigMap is lost")
	}
}

func (k *kubernetes) slots(t *testing.T) int {
	t.Helper()
	return (len(k.live[object.Key{Kind: "ConfigMap", Name: ConfigMapName(k.c.Name)}].(*corev1.ConfigMap).Data) - 1) / 2
}

func TestNoWayBackToWhatIsNotThere(t *testing.T) {
	for name, spoil := range map[string]func(*kubernetes){
		"nothing was good yet": func(k *kubernetes) { k.c.Status.Configuration.LastGood = "" },
		"its files were edited": func(k *kubernetes) {
			k.live[object.Key{Kind: "ConfigMap", Name: ConfigMapName(k.c.Name)}].(*corev1.ConfigMap).Data[keyConfig] += "x = y\n"
		},
		"less memory": func(k *kubernetes) { k.c.Spec.Memory.HighWatermark = 0.1 },
	} {
		t.Run(name, func(t *testing.T) {
			k := newKubernetes(t)
			k.apply(t, line("channel_max", "abc"))
			spoil(k)
			in := input(t, k.c)
			wanted := filesOf(in).hash("")
			k.c.Status.Configuration.TakenBack = &v1alpha1.TakenBackConfiguration{Revision: wanted}
			if got := PlanConfiguration(in, k.set, k.live, k.pods); got.TakenBack || got.CanGoBack || got.Revision != wanted {
				t.Errorf("%+v", got)
			}
		})
	}
}

// Two nodes take a partition in another way than three, and one needs no budget. Neither counts before the nodes may leave, and a verdict that comes and goes
// restarts them once.
func TestFewerNodesChangeNothingBeforeTheVerdict(t *testing.T) {
	k := newKubernetes(t)
	k.apply(t, func(c *v1alpha1.WorkloadCluster) { c.Spec.Version = "3.13" })
	k.nodes = new(int32(3))
	for _, step := range []struct {
		said v1alpha1.ScalingStatus
		want string
	}{
		{v1alpha1.ScalingStatus{From: 3, To: 1, Verdict: v1alpha1.ScalingRefused}, "pause_minority"},
		{v1alpha1.ScalingStatus{From: 3, To: 2, Verdict: v1alpha1.ScalingRefused}, "pause_minority"},
		{v1alpha1.ScalingStatus{From: 3, To: 2, Verdict: v1alpha1.ScalingSafe, DryRun: true}, "pause_minority"},
		{v1alpha1.ScalingStatus{From: 3, To: 2, Verdict: v1alpha1.ScalingSafe}, "autoheal"},
		{v1alpha1.ScalingStatus{From: 3, To: 2, Verdict: v1alpha1.ScalingRefused}, "autoheal"},
	} {
		k.c.Spec.Replicas, k.c.Status.Scaling = &step.said.To, &step.said
		if got := k.apply(t).files.value(keyPartitions); got != step.want {
			t.Errorf("%+v: %s, want %s", step.said, got, step.want)
		}
		if k.live[object.Key{Kind: "PodDisruptionBudget", Name: k.c.Name}] == nil {
			t.Errorf("%+v: three nodes have no budget", step.said)
		}
	}
}

func TestAnotherImageTriesTheConfigurationAgain(t *testing.T) {
	k := newKubernetes(t)
	failed := k.apply(t, line("channel_max", "512"))
	k.c.Status.Configuration.TakenBack = &v1alpha1.TakenBackConfiguration{Revision: failed.Wanted, Image: failed.Image}
	if !k.apply(t).TakenBack {
		t.Error("it is tried again with the same image")
	}
	if again := k.apply(t, func(c *v1alpha1.WorkloadCluster) { c.Spec.Version = "4.3.7" }); again.Revision != failed.Wanted {
		t.Errorf("%+v", again)
	}
}
