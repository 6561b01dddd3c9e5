//go:build e2e && (!suite || suite_upgrade_long)

package e2e_test

import (
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// RabbitMQ 4.2 does not report the Raft members that 4.1 has created, so an upgraded node seems to have fewer than its peers.
func TestAnUpgradeReportsNoLostData(t *testing.T) {
	if !*long {
		t.Skip("takes minutes: make upgrade-long")
	}
	const namespace, messages = "e2e-upgrade-data", 240
	shareMachine(t, namespace)
	if err := k.HaveRabbitMQ(t.Context(), "4.1", "4.2"); err != nil {
		t.Fatal(err)
	}
	c := single(namespace, "kept", "4.1")
	c.Spec.Replicas = new(int32(3))
	if err := k.Client.Create(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	waitCluster(t, namespace, c.Name)

	rabbit := k.Rabbit(namespace, c.Name)
	for _, kind := range []string{"quorum", "stream"} {
		if err := rabbit.Declare(t.Context(), kind, kind); err != nil {
			t.Fatal(err)
		}
		publish(t, rabbit, kind, messages)
	}
	// The stream's statistics take some seconds, after which the new quorum queue reports its log too.
	awaitStream(t, rabbit, "stream", messages)

	began := time.Now()
	patch(t, namespace, c.Name, `{"version":"4.2"}`)
	waitCluster(t, namespace, c.Name)
	waitSays(t, rabbit, v1alpha1.ConditionReady, "True", "RabbitMQ 4.2")
	t.Logf("the upgrade took %.0f s", time.Since(began).Seconds())

	reported, err := events(t.Context(), namespace, "WorkloadCluster", c.Name)
	if all := strings.Join(reported, "\n"); err != nil || strings.Contains(all, v1alpha1.ReasonRefillingMembers) {
		t.Errorf("an event reports lost data: %v\n%s", err, all)
	}
	if got := consume(t, rabbit, "quorum", messages); got != messages {
		t.Errorf("%d of %d messages are there", got, messages)
	}
}
