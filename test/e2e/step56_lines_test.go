//go:build e2e && (!suite || suite_upgrade_long)

package e2e_test

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// linesToGo leads from the oldest line to the newest, as far as there are images of both ends of a step.
var linesToGo = []string{"3.12", "3.13", "4.0", "4.1", "4.2", "4.3"}

// upgrades is a cluster that goes from line to line.
type upgrades struct {
	*testing.T
	rabbit *cluster.Rabbit
	flows  []*traffic
	killed bool // Warren, in the middle of the first step
}

// TestUpgradesFromLineToLine: three nodes go from 3.12 to 4.3 by each line between, one node at a time, while clients publish to queues of each kind and
// consume. What RabbitMQ does not allow is refused, mirrored queues become quorum queues on the way, Warren is killed in the middle of a step, and all
// feature flags are enabled after each. No confirmed message is lost, neither on its way nor out of queues that nobody reads meanwhile.
func TestUpgradesFromLineToLine(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make upgrade-long")
	}
	const messages = 1000
	newest := linesToGo[len(linesToGo)-1]
	if err := k.HaveRabbitMQ(t.Context(), linesToGo[:len(linesToGo)-1]...); err != nil {
		t.Fatal(err)
	}
	u := &upgrades{T: t, rabbit: k.Rabbit("e2e-lines", "lines")}
	shareMachine(t, u.rabbit.Namespace)
	u.create(linesToGo[0])
	backlogs := map[string]string{"kept.quorum": "quorum", "kept.classic": "classic"}
	for queue, kind := range backlogs {
		u.declare(kind, queue)
		publish(t, u.rabbit, queue, messages)
	}
	u.declare("classic", "mirrored", "single")
	u.declare("quorum", "quorum")
	for _, queue := range []string{"mirrored", "single", "quorum"} {
		u.flows = append(u.flows, startTraffic(t, u.rabbit, queue))
	}
	for i, next := range linesToGo[1:] {
		if next != newest {
			u.refused(newest, linesToGo[i], linesToGo[len(linesToGo)-2], newest) // every path leads through the series before the newest
		}
		if next == "4.0" { // which has no mirrored queues any more
			const blockers = "policies %s; queues %s."
			u.refused(next, fmt.Sprintf(blockers, "ha-two", "mirrored"))
			u.replaceMirrors(u.flows[0])
			u.refused(next, fmt.Sprintf(blockers, "ha-two", "none"))
			if err := u.rabbit.DeletePolicy(t.Context(), "ha-two"); err != nil {
				t.Fatal(err)
			}
		}
		u.to(next)
	}
	for _, flow := range u.flows {
		flow.finish(t)
	}
	for queue := range backlogs {
		if got := consume(t, u.rabbit, queue, messages); got != messages {
			t.Errorf("%d of %d messages of %s are there", got, messages, queue)
		}
	}
}

// create the cluster, with a policy for mirrors as people have it.
func (u *upgrades) create(version string) {
	u.Helper()
	c := single(u.rabbit.Namespace, u.rabbit.Name, version)
	c.Spec.Replicas, c.Spec.Plugins = new(int32(3)), []string{"rabbitmq_shovel", "rabbitmq_shovel_management"}
	if err := k.Client.Create(u.Context(), c); err != nil {
		u.Fatal(err)
	}
	waitCluster(u.T, c.Namespace, c.Name)
	mirrors := cluster.Policy{Pattern: "^mirrored$", ApplyTo: "queues", Definition: map[string]any{"ha-mode": "exactly", "ha-params": 2, "ha-sync-mode": "automatic"}}
	if err := u.rabbit.PutPolicy(u.Context(), "ha-two", mirrors); err != nil {
		u.Fatal(err)
	}
}

func (u *upgrades) declare(kind string, queues ...string) {
	u.Helper()
	if err := u.rabbit.Declare(u.Context(), kind, queues...); err != nil {
		u.Fatal(err)
	}
}

// refused asks for a version that cannot be, and sees that nothing happens but an explanation.
func (u *upgrades) refused(version string, says ...string) {
	u.Helper()
	before := uids(u.T, u.rabbit)
	patch(u.T, u.rabbit.Namespace, u.rabbit.Name, `{"version":%q}`, version)
	eventually(u.T, patience, "the upgrade to "+version+" is refused", func(ctx context.Context) (string, error) {
		object, err := u.rabbit.Object(ctx)
		said := condition(object, object.Status.Conditions, v1alpha1.ConditionReconciled)
		if !strings.HasPrefix(said, "False "+v1alpha1.ReasonUpgradeRefused) || !mentions(said, says...) {
			return said, err
		}
		return "", err
	})
	if after := uids(u.T, u.rabbit); !maps.Equal(before, after) {
		u.Errorf("pods were %v and are %v", before, after)
	}
}

// replaceMirrors has the mirrored queue replaced by a quorum queue, as docs/migration/classic-to-quorum.md says.
func (u *upgrades) replaceMirrors(flow *traffic) {
	u.Helper()
	flow.marked(u.T)
	m := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: u.rabbit.Namespace, Name: "to-quorum"}}
	m.Spec.Source.ClusterRef = &v1alpha1.PolicyClusterReference{Name: u.rabbit.Name}
	m.Spec.Strategy, m.Spec.Approved = v1alpha1.StrategyShovel, true
	m.Spec.ClientsDeclareQuorum = true
	m.Spec.Queues = []v1alpha1.MigratedQueue{{Name: "mirrored", Type: v1alpha1.SplitToQuorum}}
	if err := k.Client.Create(u.Context(), m); err != nil {
		u.Fatal(err)
	}
	eventually(u.T, patience, "the mirrored queue is a quorum queue", func(ctx context.Context) (string, error) {
		err := k.Client.Get(ctx, client.ObjectKeyFromObject(m), m)
		return readiness(m, m.Status.Conditions), err
	})
	u.Logf("%s is a quorum queue; longest time without a confirm %.1f s, %d messages came again", flow.Queue, flow.LongestPause().Seconds(), flow.ForgetUnmarked())
}

// to another line, and sees that the nodes went one at a time.
func (u *upgrades) to(version string) {
	u.Helper()
	for _, flow := range u.flows {
		flow.LongestPause()
	}
	pods, began := watchPods(u.T, u.rabbit), time.Now()
	patch(u.T, u.rabbit.Namespace, u.rabbit.Name, `{"version":%q}`, version)
	pods.begin(u.T)
	if !u.killed {
		killWarren(u.T)
		u.killed = true
	}
	eventually(u.T, patience, "all feature flags of "+version+" are enabled", func(ctx context.Context) (string, error) {
		object, err := u.rabbit.Object(ctx)
		said := condition(object, object.Status.Conditions, v1alpha1.ConditionFeatureFlagsEnabled)
		if !strings.HasPrefix(said, "True") || !strings.HasPrefix(object.Status.Version, version+".") {
			return object.Status.Version + ": " + said, err
		}
		return readiness(object, object.Status.Conditions), err
	})
	var flags []struct{ Name, State, Stability string }
	if err := u.rabbit.Call(u.Context(), "GET", "feature-flags", nil, &flags); err != nil || len(flags) == 0 {
		u.Fatalf("%d feature flags: %v", len(flags), err)
	}
	for _, flag := range flags {
		if flag.Stability != "experimental" && flag.State != "enabled" {
			u.Errorf("%s: the broker says %+v", version, flag)
		}
	}
	text := fmt.Sprintf("three nodes of %s after %.0f s; longest time without a confirm:", version, time.Since(began).Seconds())
	for _, flow := range u.flows {
		text += fmt.Sprintf(" %s %.1f s", flow.Queue, flow.LongestPause().Seconds())
	}
	u.Log(text)
	pods.oneByOne(u.T)
}
