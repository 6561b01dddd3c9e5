package importer

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestImportable(t *testing.T) {
	c := &v1alpha1.WorkloadCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "runtime", UID: "uid"},
		Spec: v1alpha1.WorkloadClusterSpec{WorkloadClass: "runtime", Defaults: &v1alpha1.ClusterDefaults{QueueType: v1alpha1.DefaultQuorum, DeadLetter: &v1alpha1.DefaultDeadLetter{}},
			Limits: &v1alpha1.LimitsSpec{VHosts: []v1alpha1.VHostLimits{{Name: "a"}}, Users: []v1alpha1.UserLimits{{Name: "app"}}}},
	}
	policies := []*v1alpha1.QueuePolicy{
		{ObjectMeta: metav1.ObjectMeta{Namespace: "ns", Name: "mine"}, Spec: v1alpha1.QueuePolicySpec{VHost: "/", ClusterRef: &v1alpha1.PolicyClusterReference{Name: "runtime"}}},
		{ObjectMeta: metav1.ObjectMeta{Namespace: "other", Name: "foreign"}, Spec: v1alpha1.QueuePolicySpec{VHost: "/", ClusterRef: &v1alpha1.PolicyClusterReference{Namespace: "ns", Name: "runtime"}}},
	}
	policyOf := func(name string) broker.Policy { return broker.Policy{VHost: "/", Name: name} }
	marked := map[string]any{policy.MadeFor: "ns/mine", "x-expires": 5}
	got, left := unmanaged(c, []string{"warren", "renamed"}, policies, definitions.Document{
		Users:            []definitions.User{{Name: "warren"}, {Name: "renamed"}, {Name: "app", Limits: map[string]any{"max-channels": 1}}},
		Parameters:       []definitions.Parameter{{VHost: "a", Component: "vhost-limits", Name: "limits"}, {VHost: "b", Component: "vhost-limits", Name: "limits"}},
		VHosts:           []definitions.VHost{{Name: "/", DefaultQueueType: broker.Classic}, {Name: "a", DefaultQueueType: broker.Classic}},
		Permissions:      []definitions.Permission{{User: "warren", VHost: "/"}, {User: "app", VHost: "/"}},
		TopicPermissions: []definitions.TopicPermission{{User: "renamed", VHost: "/", Exchange: "x"}},
		Policies:         []broker.Policy{policyOf("mine"), policyOf("foreign"), policyOf("mine~0123456789ab-2"), {VHost: "a", Name: "mine"}},
		OperatorPolicies: []broker.Policy{policyOf("mine")},
		Exchanges:        []broker.Exchange{{VHost: "/", Name: "dlx"}, {VHost: "/", Name: "dlx.unrouted"}, {VHost: "a", Name: "dlx", Arguments: marked}},
		Queues:           []broker.Queue{{VHost: "/", Name: "runtime.dead-letters"}, {VHost: "a", Name: "q", Arguments: marked}},
	})
	want := `[user "warren" is skipped: it is Warren's administrator user "renamed" is skipped: it is Warren's administrator ` +
		`permissions of user "warren" in vhost "/" is skipped: it is Warren's administrator ` +
		`topic permissions of user "renamed" on exchange "x" in vhost "/" is skipped: it is Warren's administrator ` +
		`exchange "dlx" in vhost "/" is managed by spec.defaults exchange "dlx.unrouted" in vhost "/" is managed by spec.defaults ` +
		`policy "mine" in vhost "/" is managed by QueuePolicy ns/mine policy "mine~0123456789ab-2" in vhost "/" is skipped: it is a temporary policy of a QueuePolicy rollout ` +
		`operator policy "mine" in vhost "/" is managed by QueuePolicy ns/mine queue "runtime.dead-letters" in vhost "/" is managed by spec.defaults]`
	if said := fmt.Sprint(left); said != want {
		t.Errorf("left out:\n%s\nwant:\n%s", said, want)
	}
	if got.VHosts[0].DefaultQueueType != "" || got.VHosts[1].DefaultQueueType != broker.Classic {
		t.Errorf("default queue types: %+v", got.VHosts)
	}
	if got.Users[0].Limits != nil || len(got.Parameters) != 1 || got.Parameters[0].VHost != "b" {
		t.Errorf("limits: %+v %+v", got.Users, got.Parameters)
	}
	if len(got.Queues[0].Arguments) != 1 || len(got.Exchanges[0].Arguments) != 1 || marked[policy.MadeFor] == nil {
		t.Errorf("marks: %+v %+v %v", got.Queues, got.Exchanges, marked)
	}
	if got, waits := WithoutPolicies(got); len(got.Policies)+len(got.OperatorPolicies) > 0 || len(waits) != 2 || len(got.Users) != 1 {
		t.Errorf("without policies there is %+v, and %v", got, waits)
	}
}
