//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// TestTheManifestsRebuildASplit drives a split as Argo CD does, with client-side apply and foreground deletion. Its source retires
// and leaves the manifests. They are deleted and applied again, and then applied to an empty namespace. After each step, the Secret
// of the Messaging Topology Operator declares a queue that gets the messages of both clusters.
func TestTheManifestsRebuildASplit(t *testing.T) {
	const namespace, empty, backlog = "e2e-rebuild", "e2e-rebuild-empty", 20
	shareMachine(t, namespace)
	ownNamespace(t, empty)
	explainFailure(t, empty)
	haveVersions(t, "3.13", "4.1")

	app := newGitApplication(t, namespace)
	app.sync()
	app.declare("legacy", "orders.first")
	app.declare("legacy", "billing.first")
	declareClassic(t, k.Rabbit(namespace, "legacy"), backlog, "billing.backlog")
	app.addSplit()

	source := app.split.Spec.Source
	app.split.Spec.Source = v1alpha1.SplitSource{}
	out, err := k.Kubectl(t.Context(), "apply", "-f", app.render())
	if !strings.Contains(fmt.Sprint(out, err), v1alpha1.ConditionOldQueuesRemoved) {
		t.Fatalf("the source was dropped before it had retired: %s, %v", out, err)
	}
	app.split.Spec.Source = source
	app.waitFor(v1alpha1.ConditionOldQueuesRemoved)
	app.check("retired")

	app.split.Spec.Source = v1alpha1.SplitSource{}
	app.source = nil
	app.sync()
	kubectlIn(t, namespace, "delete", "wlc/legacy", "--cascade=foreground", "--timeout=3m")
	app.check("dropped")

	app.ownRecordsAsEarlierReleases()
	records := app.records("uid")
	kubectlIn(t, namespace, "delete", "-f", app.render(), "--cascade=foreground", "--timeout=3m")
	app.sync()
	if now := app.records("uid"); now != records {
		t.Fatalf("the records had the UIDs %s, and now have %s", records, now)
	}
	app.check("recreated")
	wantBacklog(t, k.Rabbit(namespace, "billing"), backlog, "billing.backlog")

	app.user.Spec.ClusterRef = nil
	app.user.Spec.ClusterSelector = &v1alpha1.ClusterSelector{MatchLabels: app.target.Labels}
	app.sync()
	app.check("selected")

	app.namespace = empty
	app.sync()
	app.check("rebuilt")
}

// gitApplication is a set of manifests. The target orders comes from a template, and billing has a manifest of its own.
type gitApplication struct {
	t              *testing.T
	namespace      string
	source, target *v1alpha1.WorkloadCluster
	user           *v1alpha1.WorkloadUser
	split          *v1alpha1.ClusterSplit
}

func newGitApplication(t *testing.T, namespace string) *gitApplication {
	a := &gitApplication{t: t, namespace: namespace, source: single(namespace, "legacy", "3.13"), target: relayTarget(namespace, "billing", "4.1")}
	a.target.Labels = map[string]string{v1alpha1.LabelSplit: "shop"}
	a.target.Spec.Storage.DeletionPolicy = v1alpha1.RetainOnDelete

	a.user = &v1alpha1.WorkloadUser{ObjectMeta: metav1.ObjectMeta{Name: "app"}, Spec: v1alpha1.WorkloadUserSpec{
		ClusterRef:             &v1alpha1.PolicyClusterReference{Name: "legacy"},
		Tags:                   []v1alpha1.UserTag{v1alpha1.TagManagement},
		VHosts:                 []v1alpha1.UserVHost{{Name: "/", Permissions: v1alpha1.UserPermissions{Configure: ".*", Write: ".*", Read: ".*"}}},
		TopologyOperatorSecret: true,
	}}
	return a
}

// addSplit commits a split, and then its approval.
func (a *gitApplication) addSplit() {
	a.t.Helper()
	orders := classWithService("orders", templateOf(1))
	orders.LoginSecretRef = &v1alpha1.LocalSecretReference{Name: "app-binding"}
	a.split = &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Name: "shop"}, Spec: v1alpha1.ClusterSplitSpec{
		Source:          v1alpha1.SplitSource{ClusterRef: a.user.Spec.ClusterRef},
		Classes:         []v1alpha1.SplitClass{orders, {Name: "billing", Queues: []string{".*"}, Target: existing(k.Rabbit(a.namespace, "billing"))}},
		Migration:       v1alpha1.SplitMigration{Quiet: serviceQuiet},
		SourceRetention: &metav1.Duration{},
	}}
	a.sync()

	a.split.Spec.ApprovedPlan = a.waitFor(v1alpha1.ConditionExecutable).Status.Plan.Hash
	a.sync()
}

// render writes the manifests to a directory.
func (a *gitApplication) render() string {
	a.t.Helper()
	directory := a.t.TempDir()
	write := func(kind string, manifest client.Object) {
		manifest.SetNamespace(a.namespace)
		manifest.GetObjectKind().SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(kind))
		text, err := json.Marshal(manifest)
		if err == nil {
			err = os.WriteFile(filepath.Join(directory, manifest.GetName()+".json"), text, 0o600)
		}
		if err != nil {
			a.t.Fatal(err)
		}
	}

	write("WorkloadUser", a.user)
	write("WorkloadCluster", a.target)
	if a.source != nil {
		write("WorkloadCluster", a.source)
	}
	if a.split != nil {
		write("ClusterSplit", a.split)
	}
	return directory
}

func (a *gitApplication) sync() {
	a.t.Helper()
	kubectlIn(a.t, a.namespace, "apply", "-f", a.render())
}

func (a *gitApplication) waitFor(condition string) *v1alpha1.ClusterSplit {
	a.t.Helper()
	live := a.split.DeepCopy()
	waitSplit(a.t, live, condition)
	return live
}

// records prints a field of their metadata.
func (a *gitApplication) records(field string) string {
	a.t.Helper()
	return kubectlIn(a.t, a.namespace, "get", "configmap", "shop-approved", "shop-copies", "-o", "jsonpath={.items[*].metadata."+field+"}")
}

// ownRecordsAsEarlierReleases makes the split the owner of its records, and waits until the operator has undone that.
func (a *gitApplication) ownRecordsAsEarlierReleases() {
	a.t.Helper()
	owner, err := json.Marshal(metav1.NewControllerRef(a.waitFor(v1alpha1.ConditionReady), a.split.GroupVersionKind()))
	if err != nil {
		a.t.Fatal(err)
	}
	kubectlIn(a.t, a.namespace, "patch", "configmap", "shop-approved", "shop-copies", "-p", fmt.Sprintf(`{"metadata": {"ownerReferences": [%s]}}`, owner))
	eventually(a.t, time.Minute, "the records have no owner", func(context.Context) (string, error) { return a.records("ownerReferences"), nil })
}

// declare sends the requests of the Topology Operator for a Queue and a Binding, once its Secret leads to one of the clusters, which
// are separated by spaces. The routing key is the name of the queue.
func (a *gitApplication) declare(clusters, queue string) {
	a.t.Helper()
	eventually(a.t, 3*time.Minute, "the Topology Operator's Secret declares "+queue, func(ctx context.Context) (string, error) {
		var secret corev1.Secret
		if err := k.Client.Get(ctx, client.ObjectKey{Namespace: a.namespace, Name: "app-topology"}, &secret); err != nil {
			return "", err
		}
		address, err := url.Parse(string(secret.Data["uri"]))
		if err != nil {
			return "", err
		}
		name, _, _ := strings.Cut(address.Host, "."+a.namespace+".")
		if !slices.Contains(strings.Fields(clusters), name) {
			return "it leads to " + address.Host, nil
		}

		api := a.loggedIn(name, secret.Name)
		if err := api.Call(ctx, http.MethodPut, "queues/%2F/"+queue, map[string]bool{"durable": true}, nil); err != nil {
			return "", err
		}
		return "", api.Call(ctx, http.MethodPost, "bindings/%2F/e/amq.topic/q/"+queue, map[string]string{"routing_key": queue}, nil)
	})
}

func (a *gitApplication) loggedIn(name, secret string) *cluster.Rabbit {
	r := k.Rabbit(a.namespace, name)
	r.LoginSecret = secret
	return r
}

// check verifies the approval, the login on both targets, and the routing to a queue from before the split and to a new one.
func (a *gitApplication) check(step string) {
	a.t.Helper()
	if plan := a.waitFor(v1alpha1.ConditionReady).Status.Plan; plan == nil || plan.Hash != a.split.Spec.ApprovedPlan {
		a.t.Fatalf("%s: plan %s was approved, and the status has %+v", step, a.split.Spec.ApprovedPlan, plan)
	}

	orders := a.loggedIn("orders", "shop-orders-binding")
	billing := a.loggedIn("billing", "app-binding")
	for queue, home := range map[string]*cluster.Rabbit{"orders.first": orders, "billing." + step: billing} {
		a.declare("orders billing", queue)
		probe := &bindingProbe{t: a.t, exchange: "amq.topic", queue: queue, home: home, clusters: []*cluster.Rabbit{orders, billing}}
		probe.routes(queue)
	}
	a.t.Logf("%s done: %s", time.Now().Format(time.TimeOnly), step)
}
