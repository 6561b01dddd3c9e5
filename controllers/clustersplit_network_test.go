//go:build api

package controllers_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// admitsOnAMQP waits until the rules for port 5672 of a cluster have these label values, and none is open to everyone.
func admitsOnAMQP(t *testing.T, c *v1alpha1.WorkloadCluster, labels ...string) {
	t.Helper()
	eventually(t, fmt.Sprintf("%s admits %q", c.Name, labels), func() error {
		var policy networkingv1.NetworkPolicy
		if err := get(t, c.Namespace, c.Name, &policy); err != nil {
			return err
		}

		peers := ""
		for _, rule := range policy.Spec.Ingress {
			if !slices.ContainsFunc(rule.Ports, func(p networkingv1.NetworkPolicyPort) bool { return p.Port.IntValue() == 5672 }) {
				continue
			}
			if len(rule.From) == 0 {
				t.Fatalf("%s admits everyone", c.Name)
			}
			for _, peer := range rule.From {
				peers += metav1.FormatLabelSelector(peer.PodSelector) + " "
			}
		}

		for _, label := range labels {
			if !strings.Contains(peers, label) {
				return fmt.Errorf("it admits %s", peers)
			}
		}
		return nil
	})
}

func TestATargetIsNoMoreOpenThanItsSourceAndTheirLinksAreAdmitted(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	application := func(name string) v1alpha1.NetworkPeer {
		return v1alpha1.NetworkPeer{PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": name}}}
	}
	source, target := newCluster(namespace, "legacy", "4.3"), newCluster(namespace, "all", "4.3")
	source.Spec.Network.Policy.Clients = listed(application("shop"))
	source.Spec.Network.Policy.Management = listed()
	startCluster(t, source, brokertest.V4).AddQueue(broker.Queue{VHost: "/", Name: "mail", Durable: true})

	template := &v1alpha1.ClusterTemplate{}
	template.Spec.Raw = []byte(`{"version": "4.3", "replicas": 1}`)
	s := newSplit(namespace, func(s *v1alpha1.ClusterSplit) {
		s.Spec.Source = v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: source.Name}}
		s.Spec.Relays = v1alpha1.RelaysAuto
		s.Spec.Classes = []v1alpha1.SplitClass{{Name: "all", Queues: []string{".*"}, Target: v1alpha1.SplitTarget{Template: template}}}
	})
	must(t, kube.Create(t.Context(), s))
	splitIs(t, s, v1alpha1.ConditionExecutable, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "")
	approve(t, s)

	admitsOnAMQP(t, target, "app=shop", v1alpha1.LabelCluster+"=legacy")
	admitsOnAMQP(t, source, "app=shop", v1alpha1.LabelCluster+"=all")
	must(t, get(t, namespace, target.Name, target))
	if allow := target.Spec.Network.Policy.Management.Allow; allow != v1alpha1.AllowListed {
		t.Errorf("management.allow of the target is %s", allow)
	}

	// An application that joins before the cutover has to reach the target afterwards.
	edit(t, s, func() { s.Spec.Classes[0].RollBack = true })
	server := brokertest.New(t, brokertest.V4)
	brokers.set(namespace, target.Name, server)
	playKubelet(t, target, server)
	withShovel(t, server)
	edit(t, source, func() { source.Spec.Network.Policy.Clients = listed(application("shop"), application("billing")) })
	admitsOnAMQP(t, target, "app=shop", "app=billing")
}
