//go:build e2e && (!suite || suite_scale_out_long)

package e2e_test

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/cluster"
)

const scaleOutMessages = 50

// grownSizes are the members that each queue should have on three nodes. An operator policy matches capped and small-by-policy.
var grownSizes = map[string]int{"plain": 3, "capped": 3, "small-by-policy": 1, "small-by-argument": 1}

// TestScaleOutOfAReleaseIsRepaired scales out under a release that leaves quorum queues with one member, and only upgrades Warren. The
// queues then survive the loss of their first volume.
func TestScaleOutOfAReleaseIsRepaired(t *testing.T) {
	if !*long || k.Released == "" {
		t.Skip("starts from a released operator: make scale-out-long")
	}
	if err := k.HaveRabbitMQ(t.Context(), "4.1"); err != nil {
		t.Fatal(err)
	}

	rabbit := scaleOutWithOperatorPolicies(t, "e2e-repair", "4.1")
	if sizes, err := queueSizes(t.Context(), rabbit); err != nil || sizes["plain"] != 1 {
		t.Errorf("the release has left nothing to repair: %v, %v", sizes, err)
	}
	pods := uids(t, rabbit)

	if err := replaceWarren(t.Context()); err != nil {
		t.Fatal(err)
	}
	awaitRepair(t, rabbit)
	if !maps.Equal(pods, uids(t, rabbit)) {
		t.Error("the repair has restarted pods")
	}

	// The preStop hook would wait for the queues that are meant to have one member.
	loseDisk(t, rabbit.Namespace, desired.PodName(rabbit.Name, 0), client.GracePeriodSeconds(1))
	wantScaleOutMessages(t, rabbit)
}

// TestScaleOutWithOperatorPolicies grows one node to three on four release series. It then takes a queue back to one member, which
// the periodic check repairs, and uses the wait for that to stop a vhost on one node.
func TestScaleOutWithOperatorPolicies(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make scale-out-long")
	}
	if err := k.Install(t.Context()); err != nil { // the run may have started from a release
		t.Fatal(err)
	}
	if err := k.HaveRabbitMQ(t.Context(), "3.13", "4.0", "4.1"); err != nil {
		t.Fatal(err)
	}

	for _, version := range []string{"3.13", "4.0", "4.1", "4.3"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			rabbit := scaleOutWithOperatorPolicies(t, "e2e-scale-out-"+strings.ReplaceAll(version, ".", "-"), version)
			wantGrownSizes(t, rabbit)

			for _, index := range []int{1, 2} {
				node := desired.NodeName(rabbit.Namespace, rabbit.Name, desired.PodName(rabbit.Name, index))
				onFirstNode(t, rabbit, "rabbitmq-queues", "delete_member", "plain", node)
			}
			checkStoppedVHost(t, rabbit)
			awaitRepair(t, rabbit)
			wantScaleOutMessages(t, rabbit)
		})
	}
}

// scaleOutWithOperatorPolicies fills the queues of grownSizes on one node, and returns when the status reports three as done.
func scaleOutWithOperatorPolicies(t *testing.T, namespace, version string) *cluster.Rabbit {
	t.Helper()
	rabbit := k.Rabbit(namespace, "growing")
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	createAll(t, single(namespace, rabbit.Name, version))
	waitCluster(t, namespace, rabbit.Name)

	for queue, definition := range map[string]map[string]any{"capped": {"max-length": 1000}, "small-by-policy": {"target-group-size": 1}} {
		putOnBroker(t, rabbit, "operator-policies/%2F/"+queue, map[string]any{"pattern": queue, "apply-to": "queues", "definition": definition})
	}
	for queue := range grownSizes {
		arguments := map[string]any{"x-queue-type": "quorum"}
		if queue == "small-by-argument" {
			arguments["x-quorum-initial-group-size"] = 1
		}
		putOnBroker(t, rabbit, "queues/%2F/"+queue, map[string]any{"durable": true, "arguments": arguments})
		publish(t, rabbit, queue, scaleOutMessages)
	}

	patch(t, namespace, rabbit.Name, `{"replicas":3}`)
	awaitScaled(t, rabbit)
	return rabbit
}

func awaitScaled(t *testing.T, rabbit *cluster.Rabbit) {
	t.Helper()
	eventually(t, patience, "the scaling ends", func(ctx context.Context) (string, error) {
		object, err := rabbit.Object(ctx)
		if object.Status.Scaling != nil {
			return "scaling: " + object.Status.Scaling.Message, err
		}
		return readiness(object, object.Status.Conditions), err
	})
}

func awaitRepair(t *testing.T, rabbit *cluster.Rabbit) {
	t.Helper()
	eventually(t, 4*time.Minute, "the missing members are added", func(ctx context.Context) (string, error) {
		sizes, err := queueSizes(ctx, rabbit)
		if !maps.Equal(sizes, grownSizes) {
			return fmt.Sprint(sizes), err
		}
		return "", err
	})

	awaitScaled(t, rabbit)
	wantGrownSizes(t, rabbit)
}

func wantGrownSizes(t *testing.T, rabbit *cluster.Rabbit) {
	t.Helper()
	sizes, err := queueSizes(t.Context(), rabbit)
	if err != nil || !maps.Equal(sizes, grownSizes) {
		t.Fatalf("the scaling has ended with the members %v, want %v: %v", sizes, grownSizes, err)
	}
}

// queueSizes counts the members in the metadata store, since the statistics are late.
func queueSizes(ctx context.Context, rabbit *cluster.Rabbit) (map[string]int, error) {
	var queues []cluster.Queue
	err := rabbit.Call(ctx, http.MethodGet, "queues/%2F?disable_stats=true", nil, &queues)

	sizes := map[string]int{}
	for _, q := range queues {
		sizes[q.Name] = len(q.Members)
	}
	return sizes, err
}

func wantScaleOutMessages(t *testing.T, rabbit *cluster.Rabbit) {
	t.Helper()
	for _, queue := range []string{"plain", "capped"} {
		if got := consume(t, rabbit, queue, scaleOutMessages); got != scaleOutMessages {
			t.Errorf("queue %s has %d of %d messages", queue, got, scaleOutMessages)
		}
	}
}

// checkStoppedVHost crashes a vhost on one node, with a file in the place of its directory so that it cannot restart. It then follows the
// advice in the status.
func checkStoppedVHost(t *testing.T, rabbit *cluster.Rabbit) {
	t.Helper()
	const directory = `Dir = rabbit_vhost:msg_store_dir_path(<<"shop">>), `
	putOnBroker(t, rabbit, "vhosts/shop", map[string]any{})

	evalOnFirstNode(t, rabbit, directory+`ok = file:rename(Dir, Dir ++ ".kept"), ok = file:write_file(Dir, ""), `+
		`{ok, Supervisor} = rabbit_vhost_sup_sup:get_vhost_sup(<<"shop">>), gen_server:stop(Supervisor).`)
	waitSays(t, rabbit, v1alpha1.ConditionReady, "False "+v1alpha1.ReasonVHostStopped, "shop", desired.PodName(rabbit.Name, 0))

	evalOnFirstNode(t, rabbit, directory+`ok = file:delete(Dir), ok = file:rename(Dir ++ ".kept", Dir).`)
	onFirstNode(t, rabbit, "rabbitmqctl", "restart_vhost", "-p", "shop")
	waitCluster(t, rabbit.Namespace, rabbit.Name)
}

func putOnBroker(t *testing.T, rabbit *cluster.Rabbit, path string, body map[string]any) {
	t.Helper()
	if err := rabbit.Call(t.Context(), http.MethodPut, path, body, nil); err != nil {
		t.Fatal(err)
	}
}
