//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// deleteAShovelTwice sends what the loser of the race between a deletion and the plugin's cleanup sends: the deletion of a shovel
// that is already gone.
const deleteAShovelTwice = `[Supervisor] = [P || {mirroring, P, _, _} <- supervisor:which_children(rabbit_shovel_dyn_worker_sup_sup)],
	catch gen_server2:call(Supervisor, {delete_child, {<<"/">>, <<"gone">>}}).`

// The supervisor of a target's shovels crashes, and RabbitMQ does not start it again. The status names the link. No Job runs here, so the
// messages that waited in the relay arrive after a restart.
func TestVersionsOfACrashedShovelSupervisor(t *testing.T) {
	versionsLong(t)
	for _, version := range []string{"3.13.7", "4.1.3"} {
		t.Run(version, func(t *testing.T) {
			clusters := layout{source: "3.13.7", target: version, plugins: allPlugins, sourcePlugins: allPlugins}
			m := clusters.start(t, "supervisor-"+nameOf(t), v1alpha1.SplitClass{Name: "a", Queues: []string{"^q"}, Service: true})
			from := newTenant(t, m.brokers[source], "supervisor")
			must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
			from.exchange("ev", "topic", nil)
			from.queue("q", nil, "ev", "#")
			m.apply()
			m.approve()
			m.awaitTrue(v1alpha1.ConditionReady, v1alpha1.ConditionRelaysHealthy)

			target := m.brokers["a"]
			_, err := target.Run("rabbitmqctl", "eval", deleteAShovelTwice)
			must(t, err)
			from.send(letters(50, "ev", "key", ""))
			m.degraded("q", "no node reports its shovel")
			if arrived := m.on("a", from).ready("q"); arrived != 0 {
				t.Fatalf("%d messages have arrived, so the link has survived the crash", arrived)
			}

			must(t, target.Restart())
			m.introduce(target)
			m.awaitTrue(v1alpha1.ConditionReady, v1alpha1.ConditionRelaysHealthy)
			m.on("a", from).gets("q", 50, "key")
		})
	}
}
