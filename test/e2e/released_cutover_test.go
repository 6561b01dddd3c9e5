//go:build e2e && (!suite || suite_test_upgrade)

package e2e_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/cluster"
)

// upgradeUnderCutover has an adopted cluster, whose only class is halfway through its cutover: the publisher has switched to the target,
// and a relay carries its messages back to the consumer on the source.
func upgradeUnderCutover(t *testing.T, upgrade func()) {
	const namespace, backlog = "e2e-released-cutover", 500
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	source, target := adoptOneNode(t, namespace, "orders"), k.Rabbit(namespace, "jobs")
	declareClassic(t, source, 0, "jobs.live")
	declareClassic(t, source, backlog, "jobs.waiting")
	flow := startTraffic(t, source, "jobs.live")
	split := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "moving"}, Spec: v1alpha1.ClusterSplitSpec{
		Source: endAt(source), Migration: v1alpha1.SplitMigration{Quiet: shortestQuiet},
		Classes: []v1alpha1.SplitClass{{Name: target.Name, Queues: []string{`^jobs\.`}, Target: smallTarget("jobs")}},
	}}
	createWithRelays(t, split)
	approvePlan(t, split)
	waitPhase(t, split, v1alpha1.HomeSource, v1alpha1.CutoverSwitching)
	flow.Route(t.Context(), target, source)
	flow.flows(t)
	hash, pods := split.Spec.ApprovedPlan, brokerPods(t, source, target)
	wantNewPasswords := notePasswords(t, source, target)
	stored := storedObjects(t, namespace, "wlc,csplit", 3)
	wantSameRecord := keepsRecord(t, split, target.Name)

	upgrade()
	for _, object := range stored {
		dropRelayEverywhere(object)
		wantDecodes(t, object)
	}
	reconcileSplit(t, split, v1alpha1.ConditionRelaysHealthy)
	waitPhase(t, split, v1alpha1.HomeSource, v1alpha1.CutoverSwitching)
	wantNewPasswords()
	flow.flows(t)
	wantSameRecord()

	flow.Route(t.Context(), target, source, target)
	if waitsForRestart(t, split, target) {
		wantSamePods(t, pods, source, target)
		approvePendingUpdate(t, target)
		pods = brokerPods(t, source, target)
	}
	waitPhase(t, split, v1alpha1.HomeTarget, v1alpha1.CutoverDraining)
	flow.Route(t.Context(), source, target) // the link now leads the other way
	waitSplit(t, split, v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	wantHash(t, split, hash)
	flow.finishMoved(t)
	wantBacklog(t, target, backlog, "jobs.waiting")
	waitSays(t, source, v1alpha1.ConditionAdopted, "True "+v1alpha1.ReasonAsExpected, "")
	waitCluster(t, namespace, source.Name)
	waitCluster(t, namespace, target.Name)
	wantSamePods(t, pods, source, target)
}

// waitsForRestart is true if the checkout configures a target differently than the release did. It then checks that the first class of the
// split waits, and names the approval of that target's restart.
func waitsForRestart(t *testing.T, s *v1alpha1.ClusterSplit, target *cluster.Rabbit) bool {
	t.Helper()
	var c v1alpha1.WorkloadCluster
	eventually(t, patience, target.Name+" has a pending update", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKey{Namespace: target.Namespace, Name: target.Name}, &c)
		if c.Status.PendingUpdate == "" {
			return "it has none", err
		}
		return "", err
	})
	if c.Status.Configuration.LastGood == c.Status.Configuration.Revision {
		return false
	}

	approve := fmt.Sprintf("approve -n %s %s", target.Namespace, target.Name)
	eventually(t, patience, "the class waits for the approval", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(s), s)
		if class := s.Status.Classes[0]; !strings.Contains(class.WaitsFor, approve) {
			return fmt.Sprintf("%+v", class), err
		}
		return "", err
	})
	return true
}

// upgradeUnderDraining has a class whose consumer has yet to leave the source, and a second class that waits for it. The plan has a queue
// with x-expires and a vhost without queues, so the checkout gives it another hash than 4e9bd59c did. Its approval has to stand.
func upgradeUnderDraining(t *testing.T, upgrade func()) {
	const namespace, backlog = "e2e-released-draining", 100
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	source, target := k.Rabbit(namespace, "legacy"), k.Rabbit(namespace, "jobs")
	legacy, jobs := single(namespace, source.Name, "3.10"), single(namespace, target.Name, "4.3")
	legacy.Spec.Plugins, jobs.Spec.Plugins = split.ShovelPlugins, split.ShovelPlugins
	jobs.Spec.Config = append(jobs.Spec.Config, v1alpha1.ConfigLine{Key: broker.RelaxedRedeclarationKey, Value: "true"})
	createAll(t, legacy, jobs)
	waitCluster(t, namespace, source.Name)
	waitCluster(t, namespace, target.Name)
	declareClassic(t, source, 0, "jobs.live")
	declareClassic(t, source, backlog, "mail.waiting")
	expiring := json.RawMessage(`{"durable": true, "arguments": {"x-expires": 86400000}}`)
	if err := errors.Join(source.Call(t.Context(), http.MethodPut, "queues/%2F/mail.expiring", expiring, nil),
		source.Call(t.Context(), http.MethodPut, "vhosts/empty", struct{}{}, nil)); err != nil {
		t.Fatal(err)
	}
	publish(t, source, "mail.expiring", backlog)
	flow := startTraffic(t, source, "jobs.live")
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "draining"}}
	s.Spec.Source, s.Spec.Migration.Quiet, s.Spec.MaxMessageSize = endAt(source), shortestQuiet, new(quantity("16Mi"))
	for _, name := range []string{"jobs", "mail"} {
		s.Spec.Classes = append(s.Spec.Classes, v1alpha1.SplitClass{Name: name, Queues: []string{"^" + name + `\.`},
			Target: v1alpha1.SplitTarget{ClusterRef: endAt(target).ClusterRef}})
	}
	createWithRelays(t, s)
	approvePlan(t, s)
	waitPhase(t, s, v1alpha1.HomeSource, v1alpha1.CutoverSwitching)
	flow.Route(t.Context(), target, source, target)
	waitPhase(t, s, v1alpha1.HomeTarget, v1alpha1.CutoverDraining)
	hash := s.Spec.ApprovedPlan

	upgrade()
	reconcileSplit(t, s, v1alpha1.ConditionRelaysHealthy)
	waitPhase(t, s, v1alpha1.HomeTarget, v1alpha1.CutoverDraining)
	flow.flows(t)
	flow.Route(t.Context(), source, target)
	waitSplit(t, s, v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	wantHash(t, s, hash)
	flow.finishMoved(t)
	wantBacklog(t, target, backlog, "mail.waiting", "mail.expiring")
}

// adoptOneNode starts a RabbitmqCluster of one node, has Warren adopt it, and deletes the RabbitmqCluster.
func adoptOneNode(t *testing.T, namespace, name string) *cluster.Rabbit {
	t.Helper()
	a := &takeover{t: t, Rabbit: k.Rabbit(namespace, name), image: rabbitMQImage(t, "4.3"), replicas: 1}
	a.start(`"terminationGracePeriodSeconds": 120`)
	createAll(t, a.successor())
	waitSays(t, a.Rabbit, v1alpha1.ConditionAdopted, "False "+v1alpha1.ReasonWaitingForApproval, "")
	a.must(kubectlWarren(t.Context(), io.Discard, "approve", name, "-n", namespace))
	waitCluster(t, namespace, name)
	waitSays(t, a.Rabbit, v1alpha1.ConditionAdopted, "True "+v1alpha1.ReasonSafeToDelete, "")
	kubectlIn(t, namespace, "delete", "rabbitmqcluster", name, "--timeout=1m")
	return a.Rabbit
}

// waitPhase waits until the first class of a split is at a home and in a phase.
func waitPhase(t *testing.T, split *v1alpha1.ClusterSplit, home v1alpha1.SplitHome, phase v1alpha1.CutoverPhase) {
	t.Helper()
	eventually(t, patience, fmt.Sprintf("the class is at %s and %s", home, phase), func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(split), split)
		if is := split.Status.Classes; len(is) == 0 || is[0].Home != home || is[0].Phase != phase {
			return fmt.Sprintf("%+v; %s", is, readiness(split, split.Status.Conditions)), err
		}
		return "", err
	})
}

// createWithRelays creates a split with the field relayEverywhere, without which the release would give it no relays.
func createWithRelays(t *testing.T, s *v1alpha1.ClusterSplit) {
	t.Helper()
	createAll(t, s)
	for i := range s.Spec.Classes {
		patch := fmt.Appendf(nil, `[{"op": "add", "path": "/spec/classes/%d/relayEverywhere", "value": true}]`, i)
		if err := k.Client.Patch(t.Context(), s, client.RawPatch(types.JSONPatchType, patch)); err != nil {
			t.Fatal(err)
		}
	}
}

// dropRelayEverywhere removes that field from the classes of a split, as the API server does since every queue has relays.
func dropRelayEverywhere(object unstructured.Unstructured) {
	field, _, _ := unstructured.NestedFieldNoCopy(object.Object, "spec", "classes")
	classes, _ := field.([]any)
	for _, class := range classes {
		delete(class.(map[string]any), "relayEverywhere")
	}
}
