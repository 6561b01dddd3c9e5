//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
	"github.com/warren-mq/warren/test/topic"
)

// shopApplications are named after their class. Each publishes to a queue of the other.
var shopApplications = []topic.Application{
	{Name: "orders", Host: "shop-orders", Keys: []string{"order.new"}, Queues: []topic.Queue{{Name: "orders.all", Binding: "order.#"}}},
	{Name: "billing", Host: "shop-billing", Keys: []string{"order.paid"}, Queues: []topic.Queue{{Name: "billing.in", Binding: "order.new"}}},
}

// upgradeUnderSettledSplit has a 3.10 cluster that was split into two of 4.3, with relays and class Services. The applications log in as a
// WorkloadUser of all three clusters, and are never restarted.
func upgradeUnderSettledSplit(t *testing.T, upgrade func()) {
	const namespace = "e2e-released-split"
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	source, orders, billing := k.Rabbit(namespace, "legacy"), k.Rabbit(namespace, "orders"), k.Rabbit(namespace, "billing")
	all := []*cluster.Rabbit{source, orders, billing}
	apps := topic.Applications{Cluster: k, Namespace: namespace, Exchange: "events", LoginSecret: "shop-binding", All: shopApplications}
	probe := &bindingProbe{t: t, exchange: apps.Exchange, queue: "orders.probe", loginSecret: apps.LoginSecret, home: orders, clusters: all}
	user, split := startShop(t, apps, source)
	declareClassic(t, source, 0, probe.queue)
	probe.bind(source, "early.kept", "early.removed")
	listener := subscribe(t, withLogin(source, apps.LoginSecret))
	createAll(t, split)
	image, err := k.Image(t.Context(), "application", topic.Program)
	if err == nil {
		err = apps.Start(t.Context(), image)
	}
	if err != nil {
		t.Fatal(err)
	}
	approvePlan(t, split)
	waitSplit(t, split, v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	probe.bind(orders, "late.kept", "late.removed") // the released operator copies these
	probe.routes("early.kept", "early.removed", "late.kept", "late.removed")
	hash, pods, password := split.Spec.ApprovedPlan, brokerPods(t, all...), passwordOf(t, user)
	stored, silence := storedObjects(t, namespace, "wlc,wlu,csplit", 5), listener.listensTo(orders)
	wantNewPasswords := notePasswords(t, all...)
	wantNothingHeard := eavesdrop(t, billing)

	upgrade()
	for _, object := range stored {
		wantDecodes(t, object)
	}
	reconcileSplit(t, split, v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	probe.bind(orders, "new.home")
	probe.bind(billing, "new.elsewhere")
	probe.unbind(orders, "early.removed")
	probe.unbind(source, "late.removed")
	probe.routes("early.kept", "late.kept", "new.elsewhere", "new.home")
	wantHelpers(t, all...)
	wantNewPasswords()
	wantUserManaged(t, user, password, all...)
	silence()
	listener.wantAll()

	waitSplit(t, split, v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	wantHash(t, split, hash)
	if budgets := split.Status.Relays.Budgets; len(budgets) != len(all) {
		t.Errorf("after the upgrade, the clusters have the budgets %+v", budgets)
	}
	wantFollowed(t, apps, source)
	for _, r := range all {
		waitCluster(t, namespace, r.Name)
	}
	wantSamePods(t, pods, all...)
	wantNothingHeard()
	wantPrivateEventsAfterACrash(t, billing)
}

// startShop creates the source with the applications' queues, and their user. It returns the split, which is still to be created.
func startShop(t *testing.T, apps topic.Applications, source *cluster.Rabbit) (*v1alpha1.WorkloadUser, *v1alpha1.ClusterSplit) {
	t.Helper()
	const shop = "shop"
	at, legacy := metav1.ObjectMeta{Namespace: source.Namespace, Name: shop}, single(source.Namespace, source.Name, "3.10")
	legacy.Spec.WorkloadClass, legacy.Spec.Plugins = shop, []string{"rabbitmq_federation", "rabbitmq_federation_management"}
	user := &v1alpha1.WorkloadUser{ObjectMeta: at, Spec: v1alpha1.WorkloadUserSpec{
		ClusterSelector: &v1alpha1.ClusterSelector{WorkloadClass: shop},
		VHosts:          []v1alpha1.UserVHost{{Name: "/", Permissions: v1alpha1.UserPermissions{Configure: ".*", Write: ".*", Read: ".*"}}},
	}}
	createAll(t, legacy, user)
	waitCluster(t, source.Namespace, source.Name)
	waitUser(t, user, 1)
	if err := apps.Declare(t.Context(), source); err != nil {
		t.Fatal(err)
	}
	split := &v1alpha1.ClusterSplit{ObjectMeta: at}
	split.Spec.Source, split.Spec.Migration.Quiet = endAt(source), serviceQuiet
	for _, a := range apps.All {
		class := v1alpha1.SplitClass{Name: a.Name, Queues: []string{"^" + a.Name + `\.`}, Target: smallTarget(shop), Service: true}
		split.Spec.Classes = append(split.Spec.Classes, class)
	}
	return user, split
}

// withLogin returns a cluster as the user of a Secret reaches it. From 6368d913, a plan with class Services is blocked by a client that
// logs in as the source's administrator, because each target has another password for that user.
func withLogin(r *cluster.Rabbit, secret string) *cluster.Rabbit {
	as := k.Rabbit(r.Namespace, r.Name)
	as.LoginSecret = secret
	return as
}

// smallTarget is the template of a 4.3 cluster with one node.
func smallTarget(workloadClass string) v1alpha1.SplitTarget {
	return v1alpha1.SplitTarget{Template: &v1alpha1.ClusterTemplate{Spec: runtime.RawExtension{Raw: fmt.Appendf(nil,
		`{"workloadClass": %q, "replicas": 1, "version": "4.3", "storage": {"size": "1Gi", "deletionPolicy": "Delete"},
		"resources": {"limits": {"cpu": "1", "memory": "1Gi"}, "requests": {"cpu": "50m", "memory": "256Mi"}}}`, workloadClass)}}}
}

// waitSplit waits until conditions of a split are True for its latest spec.
func waitSplit(t *testing.T, split *v1alpha1.ClusterSplit, conditions ...string) {
	t.Helper()
	eventually(t, patience, split.Name+" is "+strings.Join(conditions, ", "), func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(split), split)
		for _, name := range conditions {
			if is := condition(split, split.Status.Conditions, name); !strings.HasPrefix(is, "True") {
				return name + " is " + is, err
			}
		}
		return "", err
	})
}

// reconcileSplit is waitSplit for a status that the running operator has written. It changes a field that only estimates use.
func reconcileSplit(t *testing.T, split *v1alpha1.ClusterSplit, conditions ...string) {
	t.Helper()
	change := fmt.Sprintf(`{"spec": {"estimate": {"messagesPerSecond": %d}}}`, split.Spec.Estimate.MessagesPerSecond+1)
	kubectlIn(t, split.Namespace, "patch", "csplit", split.Name, "--type", "merge", "-p", change)
	waitSplit(t, split, conditions...)
}

// wantFollowed checks that no confirmed message is lost, and that each application went from the source to its target and stayed there.
func wantFollowed(t *testing.T, apps topic.Applications, source *cluster.Rabbit) {
	t.Helper()
	reports, err := apps.Account(t.Context())
	if err != nil {
		t.Error(err)
	}
	for _, r := range reports {
		if t.Logf("%s: %+v", r.Name, r.Counts); !slices.Equal(r.Clusters, []string{source.Name, r.Name}) {
			t.Errorf("application %s connected to %v", r.Name, r.Clusters)
		}
	}
}

// waitUser waits until a WorkloadUser is Ready on a number of clusters.
func waitUser(t *testing.T, user *v1alpha1.WorkloadUser, clusters int) {
	t.Helper()
	eventually(t, 3*time.Minute, "WorkloadUser "+user.Name+" is Ready", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(user), user)
		if len(user.Status.Clusters) != clusters {
			return fmt.Sprintf("%+v", user.Status.Clusters), err
		}
		return readiness(user, user.Status.Conditions), err
	})
}

func passwordOf(t *testing.T, user *v1alpha1.WorkloadUser) string {
	t.Helper()
	var secret corev1.Secret
	if err := k.Client.Get(t.Context(), client.ObjectKey{Namespace: user.Namespace, Name: user.Name + "-binding"}, &secret); err != nil {
		t.Fatal(err)
	}
	return string(secret.Data["password"])
}

// wantUserManaged checks that the operator applies a change of a WorkloadUser on every cluster, and keeps its password.
func wantUserManaged(t *testing.T, user *v1alpha1.WorkloadUser, password string, clusters ...*cluster.Rabbit) {
	t.Helper()
	kubectlIn(t, user.Namespace, "patch", "wlu", user.Name, "--type", "merge", "-p", `{"spec": {"tags": ["management"]}}`)
	waitUser(t, user, len(clusters))
	if passwordOf(t, user) != password {
		t.Error("the password of the WorkloadUser has changed")
	}
	for _, r := range clusters {
		if err := withLogin(r, user.Name+"-binding").Call(t.Context(), http.MethodGet, "whoami", nil, nil); err != nil {
			t.Errorf("the WorkloadUser cannot use the management API of %s: %v", r.Name, err)
		}
	}
}
