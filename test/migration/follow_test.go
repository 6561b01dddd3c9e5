//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// followScene has queue q at home on target a, and its dead-letter queue on target b.
type followScene struct {
	*mesh
	from *tenant
}

func TestUsersAndPoliciesFollowTheSourceAndSurviveALoss(t *testing.T) {
	parallelInTurn(t)
	clusters := layout{source: "3.13.7", target: "4.1.3", targets: map[string]string{"b": "4.3.6"},
		plugins: split.LinkPlugins()}
	clusters.sourcePlugins = clusters.plugins
	m := clusters.start(t, "follow", v1alpha1.SplitClass{Name: "a", Queues: []string{"^q"}},
		v1alpha1.SplitClass{Name: "b", Queues: []string{"^dead"}})
	s := followScene{mesh: m, from: newTenant(t, m.brokers[source], "follow")}

	must(t, s.from.api.PermitAll(t.Context(), m.brokers[source].Username, s.from.vhost))
	s.from.exchange("ev", "topic", nil)
	s.from.exchange("dlx", "topic", nil)
	s.from.queue("q", nil, "ev", "#")
	s.from.queue("dead", nil, "dlx", "#")
	s.from.policy("work", "q", table{"max-length": 1000})
	for _, user := range []string{"rotated", "deleted", "changed"} {
		s.setUser(source, user, "first")
	}
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)

	deleted := s.login(source, "deleted")
	s.changeTheSource()
	s.holdAHarmfulPolicy()
	s.lockAUserOut()
	s.rollTheSourceBack(deleted)
	s.loseATarget()
}

func TestAUserThatIsDeletedOnTheRetiredSourceIsNamed(t *testing.T) {
	parallelInTurn(t)
	clusters := layout{source: "3.13.7", target: "4.1.3", plugins: split.LinkPlugins()}
	m := clusters.start(t, "retired-user", v1alpha1.SplitClass{Name: "a", Queues: []string{"^q"}})
	s := followScene{mesh: m, from: newTenant(t, m.brokers[source], "retired-user")}

	must(t, s.from.api.PermitAll(t.Context(), m.brokers[source].Username, s.from.vhost))
	s.from.queue("q", nil)
	s.setUser(source, "shop", "first")
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	m.edit(func(object *v1alpha1.ClusterSplit) { object.Spec.SourceRetention = &metav1.Duration{} })
	m.awaitTrue(v1alpha1.ConditionOldQueuesRemoved)

	must(t, s.from.api.DeleteUser(t.Context(), "shop"))
	m.warns(fmt.Sprintf("user %q is deleted on the retired source, but not on %s", "shop", "a"))
	m.awaitTrue(v1alpha1.ConditionReady)
	if !s.admits("a", "shop", "first") {
		t.Fatal("a cleanup of the retired source has locked the application out")
	}

	must(t, admin(t, m.brokers["a"]).DeleteUser(t.Context(), "shop"))
	m.await("the warning ends", func(is *v1alpha1.ClusterSplitStatus) bool {
		return is.Relays != nil && !slices.ContainsFunc(is.Relays.Warnings, func(w string) bool { return strings.Contains(w, "login:shop") })
	})
}

func (s followScene) setUser(cluster, name, password string) {
	api := admin(s.t, s.brokers[cluster])
	must(s.t, api.PutUser(s.t.Context(), broker.User{Name: name, Password: password}))
	must(s.t, api.PermitAll(s.t.Context(), name, s.from.vhost))
}

func (s followScene) admits(cluster, user, password string) bool {
	connection, err := amqp.Dial(fmt.Sprintf("amqp://%s:%s@%s/%s", user, password, s.brokers[cluster].Target().Hosts, s.from.vhost))
	if err == nil {
		_ = connection.Close()
	}
	return err == nil
}

func (s followScene) login(cluster, user string) broker.Login {
	logins, err := admin(s.t, s.brokers[cluster]).Logins(s.t.Context())
	must(s.t, err)
	return logins[user]
}

// expect checks the logins and the limit that changeTheSource leads to.
func (s followScene) expect(cluster string, added broker.Login) {
	s.t.Helper()
	if !s.admits(cluster, "rotated", "second") || s.admits(cluster, "rotated", "first") || s.admits(cluster, "deleted", "first") {
		s.t.Fatalf("%s does not admit the logins that the source admits", cluster)
	}
	if got := s.login(cluster, "added"); !reflect.DeepEqual(got, added) {
		s.t.Fatalf("%s has %+v instead of %+v", cluster, got, added)
	}

	limits, err := admin(s.t, s.brokers[cluster]).VHostLimits(s.t.Context())
	if err != nil || len(limits) != 1 || limits[0].Value <= 200 {
		s.t.Fatalf("%s has the limits %v: %v", cluster, limits, err)
	}
}

func (s followScene) deadLettersArrive() {
	home := s.on("a", s.from)
	s.on("b", s.from).send(letters(10, "ev", "key", ""))
	until(s.t, "the messages are at home", func() bool { return home.ready("q") >= 10 })
	home.take("q", every)
	s.on("b", s.from).gets("dead", 10, "key")
}

// changeTheSource does so while the operator is down, which then has only its stored record.
func (s followScene) changeTheSource() {
	t, ctx, api := s.t, s.t.Context(), s.from.api
	s.operator.Kill()
	s.setUser("a", "changed", "own")
	for _, user := range []string{"rotated", "changed", "added"} {
		s.setUser(source, user, "second")
	}
	must(t, api.DeleteUser(ctx, "deleted"))
	must(t, api.PutTopicPermission(ctx, "added", broker.TopicPermission{VHost: s.from.vhost, Exchange: "undeclared", Write: "^a", Read: "^b"}))
	must(t, api.PutLimit(ctx, broker.Limit{OfUser: true, Of: "added", Name: broker.MaxChannels, Value: 7}))
	must(t, api.PutLimit(ctx, broker.Limit{Of: s.from.vhost, Name: broker.MaxConnections, Value: 200}))
	s.from.policy("work", "q", table{"dead-letter-exchange": "dlx", "ha-mode": "all", "queue-mode": "lazy"})
	s.program.start()

	s.warns("login:changed")
	s.degraded("undeclared", "declare the exchange")
	if s.admits("b", "added", "second") {
		t.Fatal("a user is admitted without its topic permission")
	}
	s.from.exchange("undeclared", "topic", nil)
	s.awaitTrue(v1alpha1.ConditionReady)
	added := s.login(source, "added")
	s.expect("a", added)
	s.expect("b", added)
	if !s.admits("a", "changed", "own") || !s.admits("b", "changed", "second") {
		t.Fatal("only the unchanged copy of a user may follow")
	}
	if strings.Contains(fmt.Sprint(s.object.Status, s.object.Status.Relays), s.login("a", "changed").Hash) {
		t.Fatal("the status has a password hash")
	}
	s.deadLettersArrive()
}

// holdAHarmfulPolicy sets a limit under which a classic queue keeps its backlog, and a quorum queue drops it.
func (s followScene) holdAHarmfulPolicy() {
	home := s.on("a", s.from)
	home.send(letters(10, "ev", "key", ""))
	s.from.policy("work", "q", table{"max-length": 2, "overflow": "reject-publish-dlx"})
	s.degraded(`"q"`, "policy:work")
	home.gets("q", 10, "key")

	s.from.policy("work", "q", table{"dead-letter-exchange": "dlx"})
	s.awaitTrue(v1alpha1.ConditionReady)
}

func (s followScene) lockAUserOut() {
	lock := broker.Limit{OfUser: true, Of: "rotated", Name: broker.MaxConnections}
	must(s.t, s.from.api.PutLimit(s.t.Context(), lock))
	s.warns("can still connect to")
	must(s.t, s.from.api.DeleteLimit(s.t.Context(), lock))
}

// rollTheSourceBack shows the operator what a rollback does: a restarted source with its identity, and with a deleted user as it was.
func (s followScene) rollTheSourceBack(deleted broker.Login) {
	t := s.t
	s.operator.Kill()
	must(t, s.from.api.PutUserHash(t.Context(), broker.User{Name: "deleted", Hash: deleted.Hash, Tags: deleted.Tags}))
	must(t, s.from.api.PermitAll(t.Context(), "deleted", s.from.vhost))
	_, err := s.brokers[source].Run("rabbitmqctl", "stop_app") // a kill could lose those writes
	must(t, err)
	must(t, s.brokers[source].Restart())
	s.program.start()

	s.warns("was deleted before the source lost data")
	s.awaitTrue(v1alpha1.ConditionReady)
	if !s.admits(source, "deleted", "first") || s.admits("a", "deleted", "first") || s.admits("b", "deleted", "first") {
		t.Fatal("only the source may admit the deleted user")
	}
}

func (s followScene) loseATarget() {
	added := s.login(source, "added")
	s.edit(func(object *v1alpha1.ClusterSplit) { object.Spec.SourceRetention = &metav1.Duration{} })
	s.awaitTrue(v1alpha1.ConditionOldQueuesRemoved)
	s.warns("differs between")
	must(s.t, s.brokers[source].Kill())

	s.operator.Kill()
	for _, verb := range []string{"stop_app", "reset", "start_app"} {
		_, err := s.brokers["a"].Run("rabbitmqctl", verb)
		must(s.t, err)
	}
	s.introduce(s.brokers["a"])
	s.program.start()

	s.awaitCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded)
	s.awaitTrue(v1alpha1.ConditionReady)
	s.expect("a", added)
	if !s.admits("a", "changed", "own") {
		s.t.Fatal("the target has not got its own password back")
	}
	s.deadLettersArrive()
}
