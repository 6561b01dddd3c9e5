//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// recreate deletes the split after its ConfigMaps, as a foreground deletion does, and creates it with another spec.
func (r *relayedSplit) recreate(change func(*v1alpha1.ClusterSplitSpec)) {
	r.t.Helper()
	next := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: r.s.Namespace, Name: r.s.Name}, Spec: *r.s.Spec.DeepCopy()}
	change(&next.Spec)

	r.collectGarbage()
	edit(r.t, r.s, func() { metav1.SetMetaDataAnnotation(&r.s.ObjectMeta, v1alpha1.AnnotationOrphan, "true") })
	must(r.t, kube.Delete(r.t.Context(), r.s))
	r.until("the split is gone", func() error { return gone(r.t, r.s) })
	r.collectGarbage()

	must(r.t, kube.Create(r.t.Context(), next))
	r.s = next
}

func (r *relayedSplit) collectGarbage() {
	r.t.Helper()
	var list corev1.ConfigMapList
	must(r.t, kube.List(r.t.Context(), &list, client.InNamespace(r.s.Namespace)))
	for i := range list.Items {
		if metav1.IsControlledBy(&list.Items[i], r.s) {
			must(r.t, kube.Delete(r.t.Context(), &list.Items[i]))
		}
	}
}

func (r *relayedSplit) setSource(source string) error {
	patch := client.RawPatch(types.MergePatchType, []byte(`{"spec": {"source": `+source+`}}`))
	r.s = &v1alpha1.ClusterSplit{ObjectMeta: r.s.ObjectMeta}
	return errors.Join(kube.Patch(r.t.Context(), r.s, patch), get(r.t, r.s.Namespace, r.s.Name, r.s))
}

// bindingFollowsLogin changes the password of a class, as a WorkloadUser does that is created again.
func (r *relayedSplit) bindingFollowsLogin() {
	r.t.Helper()
	login := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: r.s.Namespace, Name: "login"}}
	must(r.t, kube.Create(r.t.Context(), login))
	edit(r.t, r.s, func() { r.s.Spec.Classes[0].LoginSecretRef = &v1alpha1.LocalSecretReference{Name: login.Name} })

	for _, password := range []string{"first", "second"} {
		login.StringData = map[string]string{"username": "app", "password": password}
		must(r.t, kube.Update(r.t.Context(), login))
		r.until("the binding has the "+password+" password", func() error {
			var binding corev1.Secret
			err := get(r.t, r.s.Namespace, r.s.Name+"-runtime-binding", &binding)
			if err == nil && string(binding.Data["password"]) != password {
				return errors.New("it has another one")
			}
			return err
		})
	}
}

// newVHostGetsRoutes creates a vhost on a target, and checks its routes file.
func (r *relayedSplit) newVHostGetsRoutes() {
	r.t.Helper()
	var before, after corev1.ConfigMap
	must(r.t, get(r.t, r.s.Namespace, r.s.Name+"-routes", &before))

	// The in-memory broker admits the operator without storing its user, which a permission needs.
	for name, namespace := range map[string]string{"runtime": r.s.Namespace, "rest": r.rest.Namespace} {
		var login corev1.Secret
		must(r.t, get(r.t, namespace, name+"-admin", &login))
		user := broker.User{Name: string(login.Data["username"]), Password: string(login.Data["password"]), Tags: []string{broker.Administrator}}
		must(r.t, r.apis[name].PutUser(r.t.Context(), user))
	}
	must(r.t, r.apis["runtime"].PutVHost(r.t.Context(), "later"))

	r.until("the vhost has a routes file", func() error {
		must(r.t, get(r.t, r.s.Namespace, before.Name, &after))
		if after.BinaryData["routes-later.json"] == nil {
			must(r.t, get(r.t, r.s.Namespace, r.s.Name, r.s))
			return fmt.Errorf("the split reports %+v", r.s.Status.Conditions)
		}
		return nil
	})

	file, err := routes.Parse(string(after.BinaryData["routes-later.json"]))
	must(r.t, err)
	if class := file.Classes["runtime"]; class.Phase != routes.Settled || file.Clusters[class.Cluster].VHost != "later" {
		r.t.Errorf("the routes are %+v", file)
	}
	if !maps.Equal(before.Data, after.Data) {
		r.t.Errorf("the variables went from %v to %v", before.Data, after.Data)
	}
}

func TestASplitDropsItsSourceOnlyOnceItHasRetired(t *testing.T) {
	t.Parallel()
	const source, tooEarly = `{"connectionSecretRef": {"name": "outside"}}`, "until the source has retired"
	r := newRelayedSplit(t)
	check(t, tooEarly, r.setSource("null"))
	approve(t, r.s)
	r.is(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRolledBack)
	check(t, tooEarly, r.setSource("null"))

	r.recreate(func(spec *v1alpha1.ClusterSplitSpec) { spec.Source = v1alpha1.SplitSource{} })
	r.is(v1alpha1.ConditionPlanned, metav1.ConditionUnknown, v1alpha1.ReasonInvalidSpec)
	r.has(slices.Concat(mailOnSource, runtimeOnTarget)...)
	must(t, r.setSource(source))

	edit(t, r.s, func() {
		r.s.Spec.Classes[1].RollBack = false
		r.s.Spec.SourceRetention = &metav1.Duration{}
	})
	r.is(v1alpha1.ConditionOldQueuesRemoved, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
	staysFinished := func() {
		t.Helper()
		r.is(v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady)
		r.has("shovel runtime.a@runtime", "inlet runtime.a@runtime", "inlet runtime.a@runtime", `user ^runtime\.a\z@rest`,
			"shovel mail@rest", "inlet mail@rest", "inlet mail@rest", `user ^mail\z@runtime`)
		if plan := r.s.Status.Plan; plan == nil || plan.Hash != r.s.Spec.ApprovedPlan {
			t.Fatalf("the plan is %+v", plan)
		}
	}

	// The retention does not begin again.
	r.recreate(func(spec *v1alpha1.ClusterSplitSpec) { spec.SourceRetention.Duration = 168 * time.Hour })
	staysFinished()
	must(t, r.setSource("null"))
	staysFinished()
	check(t, "cannot change", r.setSource(source))
	r.recreate(func(spec *v1alpha1.ClusterSplitSpec) { spec.SourceRetention = nil })
	staysFinished()
	r.bindingFollowsLogin()
	r.newVHostGetsRoutes()

	edit(t, r.s, func() { r.s.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: "true"} })
	must(t, kube.Delete(t.Context(), r.s))
	r.until("the split is gone", func() error { return gone(t, r.s) })
	r.collectGarbage()
	for _, record := range []string{"-approved", "-copies"} {
		must(t, gone(t, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: r.s.Namespace, Name: r.s.Name + record}}))
	}
}

func TestAFinishedSplitIsRebuiltWithItsUser(t *testing.T) {
	t.Parallel()
	s := newSplit(newNamespace(t))
	s.Spec.Source = v1alpha1.SplitSource{}
	s.Spec.Relays = v1alpha1.RelaysAuto
	s.Spec.ApprovedPlan = "0123abcd"
	s.Spec.Classes[0].LoginSecretRef = &v1alpha1.LocalSecretReference{Name: "app-binding"}
	must(t, kube.Create(t.Context(), s))
	splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonPreparing, "blockers")

	labels := map[string]string{v1alpha1.LabelSplit: s.Name}
	u := &v1alpha1.WorkloadUser{ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: "app"}, Spec: v1alpha1.WorkloadUserSpec{
		ClusterSelector:        &v1alpha1.ClusterSelector{MatchLabels: labels},
		Tags:                   []v1alpha1.UserTag{v1alpha1.TagManagement},
		TopologyOperatorSecret: true,
	}}
	must(t, kube.Create(t.Context(), u))

	var servers []*brokertest.Server
	for _, class := range s.Spec.Classes {
		c := oneNodeCluster(s.Namespace, class.Name)
		c.Labels = labels
		c.Spec.Plugins = split.LinkPlugins()
		server := startCluster(t, c, brokertest.V4)
		withShovel(t, server)
		servers = append(servers, server)
	}

	splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "all relays run")
	for _, name := range []string{"app-topology", s.Name + "-runtime-binding"} {
		eventually(t, name+" is published", func() error { return get(t, s.Namespace, name, &corev1.Secret{}) })
		publishedIsOn(t, s.Namespace, name, servers...)
	}
}

func TestAFinishedSplitCreatesItsTargetsBeforeTheirLoginExists(t *testing.T) {
	t.Parallel()
	s := newSplit(newNamespace(t))
	s.Spec.Source = v1alpha1.SplitSource{}
	s.Spec.Relays = v1alpha1.RelaysAuto
	s.Spec.ApprovedPlan = "0123abcd"
	s.Spec.Classes = []v1alpha1.SplitClass{{
		Name: "orders", Queues: []string{".*"}, LoginSecretRef: &v1alpha1.LocalSecretReference{Name: "app-binding"},
		Target: v1alpha1.SplitTarget{Template: &v1alpha1.ClusterTemplate{Spec: runtime.RawExtension{Raw: []byte(`{"version": "4.3"}`)}}},
	}}
	earlierLogins := &corev1.Secret{ObjectMeta: split.Page(s, "followed", 0, "", nil).ObjectMeta}
	must(t, kube.Create(t.Context(), earlierLogins))
	must(t, kube.Create(t.Context(), s))

	eventually(t, "the target is created", func() error { return get(t, s.Namespace, "orders", &v1alpha1.WorkloadCluster{}) })
	must(t, gone(t, earlierLogins))
}
