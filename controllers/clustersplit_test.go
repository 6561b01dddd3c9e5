//go:build api

package controllers_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func targetOf(name string) v1alpha1.SplitTarget {
	return v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: name}}
}

// newSplit has no relays and two classes, the second of which has what is left.
func newSplit(namespace string, edit ...func(*v1alpha1.ClusterSplit)) *v1alpha1.ClusterSplit {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "one-to-two"}, Spec: v1alpha1.ClusterSplitSpec{
		MaxMessageSize: new(resource.MustParse("16Mi")),

		Source: v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: "outside"}},
		Relays: v1alpha1.RelaysNever,
		Classes: []v1alpha1.SplitClass{
			{Name: "runtime", Queues: []string{`^runtime\.`}, Target: targetOf("runtime"), ClientsDeclareQuorum: true},
			{Name: "rest", Queues: []string{`.*`}, Target: targetOf("rest"), QueueType: v1alpha1.SplitToClassic},
		},
	}}
	for _, f := range edit {
		f(s)
	}
	return s
}

func TestClusterSplitSchema(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	for _, c := range []refusal[*v1alpha1.ClusterSplit]{
		{"plain", func(*v1alpha1.ClusterSplit) {}, ""},
		{"no source", func(s *v1alpha1.ClusterSplit) {
			s.Spec.Source, s.Spec.Relays = v1alpha1.SplitSource{}, v1alpha1.RelaysAuto
		}, ""},
		{"no source and no relays", func(s *v1alpha1.ClusterSplit) {
			s.Spec.Source, s.Spec.Relays = v1alpha1.SplitSource{}, v1alpha1.RelaysNever
		},
			"a split without a source needs relays"},
		{"two sources", func(s *v1alpha1.ClusterSplit) { s.Spec.Source.ClusterRef = &v1alpha1.PolicyClusterReference{Name: "a"} }, "set exactly one of clusterRef and connectionSecretRef"},
		{"no class", func(s *v1alpha1.ClusterSplit) { s.Spec.Classes = nil }, "spec.classes"},
		{"a class twice", func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[1].Name = "runtime" }, "Duplicate value"},
		{"a class without queues", func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].Queues = nil }, "queues"},
		{"a class called old", func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].Name = "old" }, "cannot be old or end with -old"},
		{"a class of the old", func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].Name = "worker-old" }, "cannot be old or end with -old"},
		{"another queue type", func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].QueueType = "Stream" }, "queueType"},
		{"no speed at all", func(s *v1alpha1.ClusterSplit) { s.Spec.Estimate.BytesPerSecond = *quantity("-1") }, "bytesPerSecond must be greater than 0"},
		{"two targets", func(s *v1alpha1.ClusterSplit) {
			s.Spec.Classes[0].Target.Template = &v1alpha1.ClusterTemplate{Spec: runtime.RawExtension{Raw: []byte("{}")}}
		}, "set exactly one of clusterRef and template"},
		{"a cluster called after a class with a digit first", func(s *v1alpha1.ClusterSplit) {
			s.Spec.Classes[0].Name = "1st"
			s.Spec.Classes[0].Target = v1alpha1.SplitTarget{Template: &v1alpha1.ClusterTemplate{Spec: runtime.RawExtension{Raw: []byte(`{"version": "4.3"}`)}}}
		}, "must start with a letter"},
		{"no message", func(s *v1alpha1.ClusterSplit) { s.Spec.MaxMessageSize = quantity("0") }, "maxMessageSize must be greater than 0"},
		{"messages above any limit", func(s *v1alpha1.ClusterSplit) { s.Spec.MaxMessageSize = quantity("513Mi") }, "at most 512Mi"},
		{"a tiny budget", func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].RelayBudget = quantity("1Ki") }, "a relay budget must be at least 1Mi"},
		{"a huge budget", func(s *v1alpha1.ClusterSplit) { s.Spec.SourceRelayBudget = quantity("1Pi") }, "at most 100Ti"},
		{"no hash", func(s *v1alpha1.ClusterSplit) { s.Spec.ApprovedPlan = "yes" }, "approvedPlan"},
		{"too short a silence", func(s *v1alpha1.ClusterSplit) { s.Spec.Migration.Quiet.Duration = time.Second }, "quiet must be between 15s and 24h"},
		{"a strict class without a shovel", func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].Ordering = v1alpha1.OrderingStrict }, "ordering Strict requires strategy Shovel"},
		{"a rate without a shovel", func(s *v1alpha1.ClusterSplit) { s.Spec.Migration.MessagesPerSecond = new(int64(100)) }, "messagesPerSecond requires strategy Shovel"},
		{"strict without a shovel", func(s *v1alpha1.ClusterSplit) { s.Spec.Migration.Ordering = v1alpha1.OrderingStrict }, "ordering Strict requires strategy Shovel"},
		{"too long a pause", func(s *v1alpha1.ClusterSplit) { s.Spec.Migration.MaxPause.Duration = time.Hour }, "maxPause must be between 1s and 1m"},
		{"users who are kept out", func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].FencedUsers = []string{"shop", "legacy"} }, ""},
		{"a user of two classes who is kept out", func(s *v1alpha1.ClusterSplit) {
			s.Spec.Classes[0].FencedUsers, s.Spec.Classes[1].FencedUsers = []string{"shop", "legacy"}, []string{"legacy"}
		}, "fencedUsers of only one class"},
		{"too many users who are kept out", func(s *v1alpha1.ClusterSplit) {
			for i := range 20 {
				s.Spec.Classes[0].FencedUsers = append(s.Spec.Classes[0].FencedUsers, fmt.Sprint("shop-", i))
			}
			s.Spec.Classes[1].FencedUsers = []string{"legacy"}
		}, "at most 20 fencedUsers"},
		{"a Service", func(s *v1alpha1.ClusterSplit) { s.Spec.Relays, s.Spec.Classes[0].Service = v1alpha1.RelaysAuto, true }, ""},
		{"a rollback without relays", func(s *v1alpha1.ClusterSplit) {
			s.Spec.Relays, s.Spec.Classes[0].RollBack = v1alpha1.RelaysNever, true
		}, "need relays"},
		{"a long name", func(s *v1alpha1.ClusterSplit) { s.Name = strings.Repeat("a", 201) }, "at most 200 characters"},
	} {
		t.Run(c.name, func(t *testing.T) {
			check(t, c.says, kube.Create(t.Context(), newSplit(namespace, c.edit), client.DryRunAll))
		})
	}
	stored := newSplit(namespace)
	must(t, kube.Create(t.Context(), stored, client.DryRunAll))
	if s := stored.Spec; s.Classes[0].QueueType != v1alpha1.SplitToQuorum || s.UnassignedQueues != v1alpha1.UnassignedRefuse || s.Estimate.MessagesPerSecond != 2500 {
		t.Errorf("the defaults are %+v", s)
	}
}

func TestTheSourceOfASplitWithRelaysCannotChange(t *testing.T) {
	t.Parallel()
	s := newSplit(newNamespace(t))
	must(t, kube.Create(t.Context(), s))
	patch := func(body string) client.Patch { return client.RawPatch("application/merge-patch+json", []byte(body)) }
	other := patch(`{"spec": {"source": {"connectionSecretRef": {"name": "other"}}}}`)
	must(t, kube.Patch(t.Context(), s.DeepCopy(), other, client.DryRunAll))
	must(t, kube.Status().Patch(t.Context(), s, patch(
		`{"status": {"classes": [{"name": "rest", "home": "Source", "phase": "Settled", "since": "2026-01-01T00:00:00Z"}]}}`)))
	check(t, "spec.source cannot change", kube.Patch(t.Context(), s, other, client.DryRunAll))
	check(t, "spec.source cannot be removed", kube.Patch(t.Context(), s, patch(`{"spec": {"source": null}}`), client.DryRunAll))
}

// withShovel gives the nodes of a cluster the plugin by which messages come.
func withShovel(t *testing.T, server *brokertest.Server) {
	t.Helper()
	nodes, err := admin(t, server).Nodes(t.Context())
	must(t, err)
	for i := range nodes {
		for _, list := range []*[]string{&nodes[i].EnabledPlugins, &nodes[i].Applications} {
			*list = append(*list, split.LinkPlugins()...)
		}
	}
	server.SetNodes(nodes...)
}

func splitIs(t *testing.T, s *v1alpha1.ClusterSplit, condition string, status metav1.ConditionStatus, reason, says string) {
	t.Helper()
	eventually(t, fmt.Sprintf("%s is %s, %s", condition, status, reason), func() error {
		if err := get(t, s.Namespace, s.Name, s); err != nil {
			return err
		}
		c := meta.FindStatusCondition(s.Status.Conditions, condition)
		if c == nil || c.Status != status || c.Reason != reason || !strings.Contains(c.Message, says) || c.ObservedGeneration != s.Generation {
			return fmt.Errorf("conditions are %+v", s.Status.Conditions)
		}
		return nil
	})
}

// planIn reads the whole plan back, as a person would with gunzip.
func planIn(t *testing.T, s *v1alpha1.ClusterSplit) (*split.Plan, error) {
	t.Helper()
	var packed []byte
	for _, name := range s.Status.Plan.ConfigMaps {
		var page corev1.ConfigMap
		if err := get(t, s.Namespace, name, &page); err != nil {
			return nil, err
		}
		packed = append(packed, page.BinaryData[split.KeyPlan]...)
	}
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	var p split.Plan
	return &p, json.NewDecoder(r).Decode(&p)
}

// A plan from the first look to one that nothing is in the way of. The old cluster is only read, and nothing is written while nothing
// changes but messages.
func TestASplitIsPlanned(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	old := outside(t, namespace, "outside", brokertest.V3)
	for _, name := range []string{"runtime.a", "runtime.b", "mail"} {
		old.AddQueue(broker.Queue{VHost: "/", Name: name, Durable: true, Ready: ptr(int64(5)), Consumers: ptr(int64(1)), PublishRate: ptr(20.0)})
	}
	old.AddQueue(broker.Queue{VHost: "/", Name: "amq.gen-x", Exclusive: true})
	old.AddShovel(broker.Shovel{VHost: "/", Name: "copy", Source: broker.ShovelEnd{Queue: "mail"}})
	runtime := startCluster(t, newCluster(namespace, "runtime", "4.3"), brokertest.V4)
	withShovel(t, runtime)
	s := newSplit(namespace)
	must(t, kube.Create(t.Context(), s))
	splitIs(t, s, v1alpha1.ConditionPlanned, metav1.ConditionUnknown, v1alpha1.ReasonClusterNotReady, "it does not exist in this namespace")
	must(t, kube.Create(t.Context(), connectionSecret(namespace, "outside."+namespace+".svc:15671", "secret")))
	splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, "WorkloadCluster rest does not exist")
	splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, "HasShovel (1 queue: mail (shovel copy))")

	withShovel(t, startCluster(t, newCluster(namespace, "rest", "4.3"), brokertest.V4))
	edit(t, s, func() {
		s.Spec.Classes[1].Queues = []string{"^nothing"}
		s.Spec.UnassignedQueues = v1alpha1.UnassignedLeave
	})
	splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionTrue, v1alpha1.ReasonReady, "has no blockers")
	if p := s.Status.Plan; p.Queues != 4 || p.Move != 2 || p.Stay != 2 || *p.Classes[0].Messages != 10 || *p.Classes[0].PublishRate != 40 || p.Targets[0].Disk != "Enough" {
		t.Errorf("the plan is %+v", p)
	}
	whole, err := planIn(t, s)
	must(t, err)
	if i := slices.IndexFunc(whole.Queues, func(q split.Queue) bool { return q.Name == "runtime.b" }); whole.Hash != s.Status.Plan.Hash || i < 0 || whole.Queues[i].TargetType != broker.Quorum {
		t.Errorf("the whole plan is %+v", whole)
	}

	before, seen := writes.of(namespace), len(old.Requests())
	old.SetCounts("/", "runtime.a", 500, 0, 1)
	old.AddQueue(broker.Queue{VHost: "/", Name: "amq.gen-y", Exclusive: true})
	eventually(t, "the source is looked at again", func() error {
		if len(old.Requests()) == seen {
			return errors.New("not yet")
		}
		return nil
	})
	throughout(t, "nothing is written", func() error {
		if after := writes.of(namespace); len(after) != len(before) {
			return fmt.Errorf("%v", after[len(before):])
		}
		return nil
	})

	hash := s.Status.Plan.Hash
	old.AddQueue(broker.Queue{VHost: "/", Name: "runtime.c", Durable: true})
	eventually(t, "another queue joins the plan under its hash", func() error {
		must(t, get(t, s.Namespace, s.Name, s))
		if s.Status.Plan.Hash != hash || s.Status.Plan.Move != 3 {
			return fmt.Errorf("the plan is %+v", s.Status.Plan)
		}
		return nil
	})
	must(t, kube.Delete(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "one-to-two-plan"}}))
	eventually(t, "a ConfigMap that was deleted is back", func() error { _, err := planIn(t, s); return err })
	for _, request := range old.Requests() {
		if request.Method != http.MethodGet {
			t.Errorf("the old cluster was asked to %s %s", request.Method, request.Path)
		}
	}
}

func TestASplitReportsAFailedReconcile(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	outside(t, namespace, "outside", brokertest.V3)
	must(t, kube.Create(t.Context(), connectionSecret(namespace, "outside."+namespace+".svc:15671", "secret")))
	foreign := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "one-to-two-plan"}}
	must(t, kube.Create(t.Context(), foreign))

	s := newSplit(namespace)
	must(t, kube.Create(t.Context(), s))
	splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonApplyFailed, foreign.Name)

	must(t, kube.Delete(t.Context(), foreign))
	splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, "")
}

// What the user may not see is not taken for absent.
func TestASplitWithoutPermissions(t *testing.T) {
	t.Parallel()
	for _, version := range []string{brokertest.V3, brokertest.V4} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			namespace := newNamespace(t)
			old := outside(t, namespace, "outside", version)
			old.AddQueue(broker.Queue{VHost: "secret", Name: "runtime.a", Durable: true})
			old.Forbid("secret", true)
			must(t, kube.Create(t.Context(), connectionSecret(namespace, "outside."+namespace+".svc:15671", "secret")))
			s := newSplit(namespace)
			must(t, kube.Create(t.Context(), s))
			splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, "VHostUnreadable (1 vhost: secret")
			old.Forbid("secret", false)
			eventually(t, "the vhost is planned too", func() error {
				must(t, get(t, s.Namespace, s.Name, s))
				if strings.Contains(fmt.Sprint(s.Status.Conditions), "VHostUnreadable") || s.Status.Plan.Queues != 1 {
					return fmt.Errorf("the plan is %+v", s.Status.Plan)
				}
				return nil
			})
		})
	}
}

// F3: a cluster that is reached by another address is still the same.
func TestASplitOntoItself(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	server := startCluster(t, newCluster(namespace, "runtime", "4.3"), brokertest.V4)
	withShovel(t, server)
	server.AddQueue(broker.Queue{VHost: "/", Name: "runtime.a", Durable: true})
	server.SetCredentials("", "")
	brokers.set(namespace, "outside", server)
	must(t, kube.Create(t.Context(), connectionSecret(namespace, "outside."+namespace+".svc:15671", "secret")))
	s := newSplit(namespace, func(s *v1alpha1.ClusterSplit) { s.Spec.Classes = s.Spec.Classes[:1] })
	must(t, kube.Create(t.Context(), s))
	splitIs(t, s, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, "SourceIsTarget (1 cluster: runtime)")
}
