//go:build broker && (!suite || suite_test_broker)

package policy_test

import (
	"errors"
	"fmt"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAWorkloadUserFollowsASplit(t *testing.T) {
	t.Parallel()
	const namespace = "users-split"
	both, _ := userClustersIn(t, namespace)
	userFollowsASplit(t, namespace, both, v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: "old"}})
}

func TestAWorkloadUserFollowsASplitByConnectionSecret(t *testing.T) {
	t.Parallel()
	const namespace = "users-secret"
	both, _ := userClustersIn(t, namespace)
	must(t, lab.Secret(t.Context(), namespace, "source", both["old"].nodes[0].Target()))
	userFollowsASplit(t, namespace, both, v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: "source"}})
}

// userFollowsASplit splits the cluster "old", which a WorkloadUser names with clusterRef.
func userFollowsASplit(t *testing.T, namespace string, both map[string]*cluster, from v1alpha1.SplitSource) {
	ctx := t.Context()
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: namespace, Name: name} }
	source := &v1alpha1.PolicyClusterReference{Name: "old"}
	u := &v1alpha1.WorkloadUser{ObjectMeta: named("shop"), Spec: v1alpha1.WorkloadUserSpec{
		ClusterRef: source, VHosts: []v1alpha1.UserVHost{{Name: "moves", Create: true}, {Name: "stays", Create: true}}}}
	must(t, lab.Kube.Create(ctx, u))
	changeUser(t, u, func() {})
	must(t, both["old"].api.PutQueue(ctx, broker.Queue{VHost: "moves", Name: "jobs", Durable: true}))
	password := func() string {
		secret := &corev1.Secret{ObjectMeta: named("shop-binding")}
		must(t, lab.Kube.Get(ctx, client.ObjectKeyFromObject(secret), secret))
		return string(secret.Data["password"])
	}
	onTarget := func(password string, want error) {
		t.Helper()
		eventually(t, userPatience, func() error {
			connection, err := both["new"].login(password, "moves")
			if err == nil {
				_ = connection.Close()
			}
			return unless(errors.Is(err, want), fmt.Sprintf("the login gives %v; the status is %+v", err, u.Status))
		})
	}

	s := &v1alpha1.ClusterSplit{ObjectMeta: named("split"), Spec: v1alpha1.ClusterSplitSpec{
		Source: from, MaxMessageSize: new(resource.MustParse("1Mi")), Relays: v1alpha1.RelaysNever,
		Classes: []v1alpha1.SplitClass{{Name: "all", VHosts: []string{"moves"}, Queues: []string{".*"}, QueueType: v1alpha1.SplitToClassic,
			Target: v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: "new"}}}}}}
	must(t, lab.Kube.Create(ctx, s))
	eventually(t, userPatience, func() error {
		must(t, lab.Kube.Get(ctx, client.ObjectKeyFromObject(s), s))
		return unless(meta.IsStatusConditionTrue(s.Status.Conditions, v1alpha1.ConditionExecutable), fmt.Sprint(s.Status.Conditions))
	})
	planned := client.MergeFrom(s.DeepCopy())
	s.Spec.ApprovedPlan = s.Status.Plan.Hash
	must(t, lab.Kube.Patch(ctx, s, planned))
	first := password()
	onTarget(first, nil)

	t.Log("rotation")
	changeUser(t, u, func() { u.Spec.Password.Rotation = "2" })
	onTarget(first, amqp.ErrCredentials)
	second := password()
	onTarget(second, nil)

	t.Log("without the split and the source")
	must(t, lab.Kube.Delete(ctx, s))
	must(t, lab.Kube.Delete(ctx, &v1alpha1.WorkloadCluster{ObjectMeta: named("old")}))
	eventually(t, userPatience, func() error {
		must(t, lab.Kube.Get(ctx, client.ObjectKeyFromObject(u), u))
		return unless(u.Status.Where == "new", fmt.Sprintf("%+v", u.Status))
	})
	changeUser(t, u, func() { u.Spec.Password.Rotation, u.Spec.VHosts[0].Permissions.Read = "3", "^jobs$" })
	onTarget(second, amqp.ErrCredentials)
	third := password()
	onTarget(third, nil)
	logins, err := both["new"].api.Logins(ctx)
	must(t, err)
	if may := logins["shop"].Permissions; len(may) != 1 || may[0].Read != "^jobs$" {
		t.Errorf("the permissions on the target are %+v", may)
	}
	must(t, lab.Kube.Delete(ctx, u))
	onTarget(third, amqp.ErrCredentials)
}
