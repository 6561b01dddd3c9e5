package adoption

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/adoption/adoptiontest"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/golden"
)

const manifest = `{apiVersion: rabbitmq.warren.dev/v1alpha1, kind: WorkloadCluster, metadata: {name: orders, namespace: shop},
  spec: {workloadClass: orders, adopt: {from: RabbitmqCluster}, image: "rabbitmq:4.3-management", storage: {size: 1Gi}}}`

func stored(t *testing.T) *v1alpha1.WorkloadCluster {
	t.Helper()
	c := &v1alpha1.WorkloadCluster{}
	golden.Stored(t, []byte(manifest), "../../../config/crd/rabbitmq.warren.dev_workloadclusters.yaml", c)
	return c
}

// running is a healthy RabbitmqCluster, and a WorkloadCluster that fits it.
func running(c *v1alpha1.WorkloadCluster) *Facts {
	source := &metav1.PartialObjectMetadata{ObjectMeta: metav1.ObjectMeta{
		Namespace: c.Namespace, Name: c.Name, UID: "source", Finalizers: []string{adoptiontest.Finalizer},
	}}
	old := adoptiontest.Of(source, c.Spec.Image)
	old.Set.Status.UpdatedReplicas, old.Clients.Spec.ClusterIP = 3, "10.0.0.7"
	f := &Facts{
		Cluster: c.DeepCopy(), Source: source, Set: old.Set, Services: []corev1.Service{*old.Clients, *old.Nodes},
		Cookie: old.Cookie, DefaultUser: old.DefaultUser, CachedPods: 3,
		Inspection: Inspection{Files: old.Config.Data, Overview: broker.Overview{RabbitMQVersion: "4.3.6"}},
	}
	for i := range 3 {
		pod := corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: desired.PodAt(c, i), Labels: maps.Clone(old.Set.Spec.Template.Labels)}}
		pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		claim := old.Set.Spec.VolumeClaimTemplates[0].DeepCopy()
		claim.Name, claim.UID = desired.ClaimOfPod(c, pod.Name), types.UID(pod.Name)
		f.Pods, f.Claims = append(f.Pods, pod), append(f.Claims, *claim)
		f.Inspection.Nodes = append(f.Inspection.Nodes, broker.Node{
			Name: desired.NodeName(c.Namespace, c.Name, pod.Name), Running: true, DiskFreeLimit: new(int64(2e9)),
		})
	}
	return f
}

// next builds the objects of the spec as it is now, and decides.
func (f *Facts) next() Decision {
	resolved, _ := desired.Resolve(f.Cluster, "rabbitmq:{version}-management")
	f.Image, f.Version, f.Inspection.Tuning = resolved.Image, resolved.Capabilities.Version, tuning.Decide(f.Cluster.Spec)
	in := desired.Input{Cluster: f.Cluster, Image: f.Image, Capabilities: resolved.Capabilities, Tuning: f.Inspection.Tuning}
	in.Secrets.Admin, f.Inspection.LoginFrom, _ = f.Login(nil)
	f.Inspection.Wanted, f.Inspection.Admin = desired.Build(in), desired.FirstAdmin(in, desired.Login{Username: "warren", Password: "fresh"})
	return Next(*f)
}

func (f *Facts) approve() {
	f.Cluster.Annotations = map[string]string{v1alpha1.AnnotationApproveUpdate: f.next().Plan}
}

// write makes only the first write of a step, as an operator that is killed after it.
func (f *Facts) write(t *testing.T, step Step) {
	t.Helper()
	switch {
	case step.AddFinalizer:
		f.Cluster.Finalizers = append(f.Cluster.Finalizers, v1alpha1.FinalizerAdoption)
	case step.RemoveFinalizer:
		f.Cluster.Finalizers = nil
	case step.Orphan != nil:
		f.Set = nil
	case step.Delete == object.Object(f.Policy):
		f.Policy = nil
	case step.Delete != nil:
		f.Admin = nil
	case step.Create != nil:
		if set, ok := step.Create.(*appsv1.StatefulSet); ok {
			f.Set = set
		} else {
			f.Admin = step.Create.(*corev1.Secret)
		}
	case len(step.Edits) == 0:
		t.Fatalf("it waits: %q", step.Why)
	default:
		after := step.Edits[0].After
		for _, o := range f.objects() {
			if reflect.TypeOf(o) == reflect.TypeOf(after) && o.GetName() == after.GetName() {
				reflect.ValueOf(o).Elem().Set(reflect.ValueOf(after).Elem())
			}
		}
	}
}

func (f *Facts) objects() []object.Object {
	out := []object.Object{f.Source, f.Cookie, f.DefaultUser, &f.Services[0], &f.Services[1]}
	for i := range f.Pods {
		out = append(out, &f.Pods[i], &f.Claims[i])
	}
	return out
}

// advance makes one write of the adoption or of the ordinary steps, and returns its reason; "" when the adoption is complete.
func (f *Facts) advance(t *testing.T) string {
	t.Helper()
	switch d := f.next(); {
	case d.Phase == Complete:
		return ""
	case d.Phase != Restarting || d.Step.Writes():
		f.write(t, d.Step)
		return d.Step.Why
	case f.Set == nil:
		f.Set, f.Policy = wanted[*appsv1.StatefulSet](*f, "orders-server"), wanted[*networkingv1.NetworkPolicy](*f, "orders")
		for i := range f.Services {
			f.Services[i].Spec.Selector = desired.SelectorLabels("orders")
		}
		return "apply"
	}
	f.Pods[f.previousPods()-1].Annotations = f.Set.Spec.Template.Annotations
	return "restart"
}

func TestTheStepsAndTheirOrder(t *testing.T) {
	f := running(stored(t))
	if d := f.next(); d.Phase != Unapproved || d.Step.Writes() {
		t.Fatalf("before the approval: %+v, %+v", d, d.Report)
	}
	f.approve()
	var steps []string
	for why := f.advance(t); why != "" && len(steps) < 50; why = f.advance(t) {
		steps = append(steps, why)
	}
	want := []string{
		"the adoption is approved", "protecting the volumes from deletion with their previous owners", "pausing the RabbitmqCluster",
		"taking over the volumes, pods, Services and Secrets", "copying the administrator's login",
		"replacing the StatefulSet; its pods keep running", "apply", "restart", "all pods have restarted",
	}
	if steps = slices.Compact(steps); !slices.Equal(steps, want) {
		t.Errorf("steps:\n%s", strings.Join(steps, "\n"))
	}
	for _, o := range append(f.objects(), f.Set) {
		if slices.ContainsFunc(o.GetOwnerReferences(), func(o metav1.OwnerReference) bool { return o.UID == f.Source.UID }) {
			t.Errorf("%s would be deleted with the RabbitmqCluster", o.GetName())
		}
	}
	if !f.paused() || len(f.Source.Finalizers) > 0 {
		t.Errorf("the RabbitmqCluster: %+v", f.Source.ObjectMeta)
	}
	if password := string(f.Admin.Data["password"]); password != adoptiontest.Password || len(f.Admin.Data["default_user.conf"]) == 0 {
		t.Errorf("the administrator: %s", f.Admin.Data)
	}
}

func TestAnApprovalAndTheAlarmThresholds(t *testing.T) {
	for name, c := range map[string]struct {
		atApproval *int64
		want       Phase
	}{
		"reported after the approval": {nil, TakingOver},
		"changed after the approval":  {new(int64(1e9)), Unapproved},
	} {
		f := running(stored(t))
		f.Inspection.Nodes[0].DiskFreeLimit = c.atApproval
		f.approve()
		f.Inspection.Nodes[0].DiskFreeLimit = new(int64(2e9))
		if got := f.next().Phase; got != c.want {
			t.Errorf("%s: the phase is %s, want %s", name, got, c.want)
		}
	}
}

// afterEachWrite runs a test on an adoption that has made one write, then on one that has made two, and so on.
func afterEachWrite(t *testing.T, edit func(*Facts), test func(*testing.T, *Facts)) {
	c := stored(t)
	for n := 1; ; n++ {
		f := running(c)
		edit(f)
		f.approve()
		for range n {
			f.advance(t)
		}
		if !desired.Adopting(f.Cluster) {
			return
		}
		t.Run(fmt.Sprint(n), func(t *testing.T) { test(t, f) })
	}
}

func TestAbandoningRestoresTheCluster(t *testing.T) {
	c := stored(t)
	for _, paused := range []bool{false, true} {
		edit := func(f *Facts) {
			f.Set.Spec.Template.Annotations = map[string]string{"rabbitmq.com/lastRestartAt": "yesterday"}
			if paused {
				f.Source.Labels = map[string]string{labelPause: "true"}
			}
		}
		afterEachWrite(t, edit, func(t *testing.T, f *Facts) {
			for i := 0; desired.Adopting(f.Cluster) && i < 50; i++ {
				f.write(t, Abandon(*f))
			}
			before := running(c)
			edit(before)
			before.Source.Finalizers = f.Source.Finalizers // the previous operator adds its own again
			for i, claim := range f.Claims {
				if desired.Protected(&claim) {
					t.Errorf("%s is still its own owner", claim.Name)
				}
				before.Claims[i].OwnerReferences, before.Pods[i].Annotations = claim.OwnerReferences, f.Pods[i].Annotations
			}
			before.Set.Status = f.Set.Status
			got := append(f.objects(), f.Set)
			for i, want := range append(before.objects(), before.Set) {
				if !equality.Semantic.DeepEqual(got[i], want) {
					t.Errorf("%s:\n%+v\nwas\n%+v", want.GetName(), got[i], want)
				}
			}
			if desired.Adopting(f.Cluster) || f.Admin != nil || f.Policy != nil {
				t.Errorf("left: finalizers %v, Secret %t, NetworkPolicy %t", f.Cluster.Finalizers, f.Admin != nil, f.Policy != nil)
			}
		})
	}
}

// The WorkloadCluster comes back from Git: without status, finalizer and approval.
func TestARestoredClusterResumes(t *testing.T) {
	afterEachWrite(t, func(*Facts) {}, func(t *testing.T, f *Facts) {
		f.Cluster.Finalizers, f.Cluster.Annotations = nil, nil
		if unapproved := f.next().Phase == Unapproved; unapproved == f.paused() {
			t.Fatalf("it asks for approval: %t, and the RabbitmqCluster is paused: %t", unapproved, f.paused())
		}
		f.approve()
		for i := 0; f.advance(t) != "" && i < 50; i++ {
		}
		if f.next().Phase != Complete || f.previousPods() > 0 {
			t.Errorf("%+v", f.next())
		}
	})
}

func TestBlockers(t *testing.T) {
	c := stored(t)
	container := func(f *Facts) *corev1.Container { return &f.Set.Spec.Template.Spec.Containers[0] }
	for want, edit := range map[string]func(*Facts){
		"no StatefulSet orders-server":       func(f *Facts) { f.Set = nil },
		"without spec.adopt":                 func(f *Facts) { f.Set, f.Source, f.Pods, f.Claims = nil, nil, nil, nil },
		"does not belong":                    func(f *Facts) { f.Source = nil },
		"being deleted: move":                func(f *Facts) { f.Source.DeletionTimestamp = new(metav1.Unix(1, 0)) },
		"exactly one PersistentVolumeClaim":  func(f *Facts) { f.Set.Spec.VolumeClaimTemplates = nil },
		"mounted at":                         func(f *Facts) { container(f).VolumeMounts[2].SubPath = "data" },
		"overrides the selector":             func(f *Facts) { f.Set.Spec.ServiceName = "other" },
		"moves a data directory":             func(f *Facts) { f.Inspection.Files[fileEnv] = "# two disks\nQUORUM_DIR=/quorum" },
		"the new pods would not find":        func(f *Facts) { container(f).Env[0].Name = "RABBITMQ_MNESIA_BASE" },
		"inter-node TLS":                     func(f *Facts) { f.Inspection.Files[fileEnv] = `SERVER_ADDITIONAL_ERL_ARGS="-proto_dist inet_tls"` },
		"Secret orders-erlang-cookie":        func(f *Facts) { f.Cookie = nil },
		"missing: Service orders;":           func(f *Facts) { f.Services = f.Services[1:] },
		"the login was refused":              func(f *Facts) { f.Inspection.Faults = []string{"the login was refused"} },
		"is being updated":                   func(f *Facts) { f.Set.Status.UpdatedReplicas = 2 },
		"not ready: orders-server-1":         func(f *Facts) { f.Pods[1].Status.Conditions = nil },
		"names: rabbit@orders-server-2.":     func(f *Facts) { f.Inspection.Nodes[2].Running = false },
		"without a pod: rabbit@other":        func(f *Facts) { f.Inspection.Nodes[2].Name = "rabbit@other" },
		"deleted: persistence-orders-server": func(f *Facts) { f.Claims[0].DeletionTimestamp = new(metav1.Unix(1, 0)) },
		"set replicas to 3":                  func(f *Facts) { f.Cluster.Spec.Replicas = new(int32(5)) },
		"set version to 4.2.5":               func(f *Facts) { f.Inspection.Overview.RabbitMQVersion = "4.2.5" },
		"set version to 4.3.6":               func(f *Facts) { f.Cluster.Spec.Image = "rabbitmq:4.3.1-management" },
		"version of the broker is unknown":   func(f *Facts) { f.Inspection.Overview.RabbitMQVersion = "" },
		"admin.rotation":                     func(f *Facts) { f.Cluster.Spec.Admin = &v1alpha1.AdminSpec{Rotation: "1"} },
		"expand them after":                  func(f *Facts) { f.Cluster.Spec.Storage.Size = resource.MustParse("2Gi") },
		"set storage.size":                   func(f *Facts) { f.Cluster.Spec.Storage.Size = resource.MustParse("900Mi") },
		"StorageClass fast":                  func(f *Facts) { f.Set.Spec.VolumeClaimTemplates[0].Spec.StorageClassName = new("fast") },
		"disabled: rabbitmq_shovel;": func(f *Facts) {
			f.Inspection.Nodes[1].EnabledPlugins = []string{"rabbitmq_management", "rabbitmq_shovel"}
		},
		"select the pods: mine": func(f *Facts) { f.Inspection.Budgets = []string{"mine"} },
		"type LoadBalancer":     func(f *Facts) { f.Services[0].Spec.Type = corev1.ServiceTypeLoadBalancer },
		"IP families":           func(f *Facts) { f.Cluster.Spec.Network.IPFamilies = []corev1.IPFamily{corev1.IPv6Protocol} },
		"closed: 5671":          func(f *Facts) { f.Services[0].Spec.Ports[0].Port = 5671 },
		"do not have: outside": func(f *Facts) {
			f.Set.Spec.Template.Labels["tier"], f.Pods[0].Labels["tier"] = "mq", "mq"
			f.Services = append(f.Services, corev1.Service{
				ObjectMeta: metav1.ObjectMeta{Name: "outside"}, Spec: corev1.ServiceSpec{Selector: map[string]string{"tier": "mq"}},
			})
		},
	} {
		f := running(c)
		f.approve()
		edit(f)
		if d := f.next(); d.Phase != Blocked || d.Step.Writes() || !strings.Contains(strings.Join(d.Report.Blockers, "\n"), want) {
			t.Errorf("want the blocker %q: %s, %+v", want, d.Phase, d.Report)
		}
	}
}

func TestDecisions(t *testing.T) {
	c := stored(t)
	for name, test := range map[string]struct {
		after string
		edit  func(*Facts)
		phase Phase
		why   string
	}{
		"the spec changed after the approval": {"", func(f *Facts) { f.Cluster.Spec.Plugins = []string{"rabbitmq_shovel"} }, Unapproved, ""},
		"the cluster changed after it":        {"", func(f *Facts) { f.Inspection.Files[fileUser] = "frame_max = 1" }, Unapproved, ""},
		"the exact version, another image":    {"", func(f *Facts) { f.Cluster.Spec.Image, f.Cluster.Spec.Version = "", "4.3.6" }, Unapproved, ""},
		"paused":                              {"", func(f *Facts) { f.Cluster.Spec.Paused = true }, TakingOver, "on hold"},
		"claims from snapshots":               {"", func(f *Facts) { f.Set, f.Source, f.Pods = nil, nil, nil }, Complete, ""},
		"the StatefulSet owns the claims": {"the adoption is approved", func(f *Facts) {
			f.Claims[0].OwnerReferences = []metav1.OwnerReference{{Kind: "StatefulSet", Name: f.Set.Name, Controller: new(true)}}
			if owners := f.protect()[0].After.GetOwnerReferences(); len(owners) != 1 || owners[0].UID != f.Claims[0].UID || !*owners[0].Controller {
				t.Errorf("owners: %+v", owners)
			}
		}, TakingOver, "protecting"},
		"a pod fails on the way":         {"pausing", func(f *Facts) { f.Pods[0].Status.Conditions = nil }, Blocked, ""},
		"the pods are being released":    {"copying", func(f *Facts) { f.Set.DeletionTimestamp = new(metav1.Unix(1, 0)) }, TakingOver, "waiting"},
		"the cache lacks a pod":          {"replacing", func(f *Facts) { f.CachedPods = 1 }, TakingOver, "cache"},
		"a user ends the pause":          {"apply", func(f *Facts) { f.Source.Labels = nil }, TakingOver, "pausing the RabbitmqCluster again"},
		"the RabbitmqCluster is deleted": {"apply", func(f *Facts) { f.Source = nil }, Restarting, "3 of 3"},
		"an upgrade on the way":          {"restart", func(f *Facts) { f.Cluster.Spec.Image = "rabbitmq:4.3.9" }, Blocked, ""},
		"the last pod is not ready": {"restart", func(f *Facts) {
			f.Pods[0].Annotations, f.Pods[1].Annotations, f.Pods[0].Status.Conditions = f.Pods[2].Annotations, f.Pods[2].Annotations, nil
		}, Restarting, "0 of 3"},
	} {
		f := running(c)
		f.approve()
		for test.after != "" && !strings.HasPrefix(f.advance(t), test.after) {
		}
		test.edit(f)
		if d := f.next(); d.Phase != test.phase || !strings.Contains(d.Step.Why, test.why) {
			t.Errorf("%s: %s, %q, %+v", name, d.Phase, d.Step.Why, d.Report)
		}
	}
}

func TestWithoutItsRabbitmqClusterNothingIsReturned(t *testing.T) {
	f := running(stored(t))
	for f.approve(); f.advance(t) != "apply"; {
	}
	f.Source = nil
	if step := Abandon(*f); !step.RemoveFinalizer {
		t.Errorf("%+v", step)
	}
}

func TestTheReport(t *testing.T) {
	f := running(stored(t))
	f.Cluster.Spec.Storage.DeletionPolicy = v1alpha1.DeleteOnDelete
	f.Cluster.Spec.Config = []v1alpha1.ConfigLine{{Key: "heartbeat", Value: "30"}}
	f.Inspection.Files[fileUser] += "# a = b\nauth_ldap.dn_lookup_bind.password = hunter2\n"
	f.Inspection.Flags = []broker.FeatureFlag{{Name: "new_one", Stability: "stable"}}
	pod := &f.Set.Spec.Template.Spec
	pod.Containers[0].Env = append(pod.Containers[0].Env, corev1.EnvVar{Name: "TOKEN", Value: "hunter2"})
	pod.Containers = append(pod.Containers, corev1.Container{Name: "exporter"})
	pod.NodeSelector, pod.Tolerations = map[string]string{"pool": "mq"}, []corev1.Toleration{{Key: "mq"}}
	report := f.next().Report
	golden.Equal(t, "testdata/report.txt", []byte(strings.Join(slices.Concat(report.Found, []string{""}, report.Changes, report.Blockers), "\n")+"\n"))
}
