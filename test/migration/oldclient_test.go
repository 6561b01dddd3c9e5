//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func newClientScene(t *testing.T, namespace, from, to string) *wholeScene {
	versionsLong(t)
	s := &wholeScene{mesh: layout{source: from, target: to, plugins: split.LinkPlugins(), sourcePlugins: split.ShovelPlugins}.start(
		t, namespace, v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true, QueueType: v1alpha1.SplitToClassic})}
	s.from = newTenant(t, s.brokers[source], namespace)
	must(t, s.from.api.PermitAll(t.Context(), s.brokers[source].Username, s.from.vhost))
	s.from.queue("a.jobs", nil)
	return s
}

// notesTheClient waits for an executable plan, and expects a note that names the user of the vhost.
func (s *wholeScene) notesTheClient(reason string) {
	s.t.Helper()
	s.awaitTrue(v1alpha1.ConditionExecutable)
	if findings := s.object.Status.Plan.Findings; !slices.ContainsFunc(findings, func(f v1alpha1.SplitFinding) bool {
		return f.Reason == reason && !f.InTheWay && strings.Contains(strings.Join(f.Examples, " "), "user "+s.from.target.Username)
	}) {
		s.t.Errorf("no note %s names the client: %+v", reason, findings)
	}
}

// A live plan names a client that the target's version rejects, and is blocked while that client consumes from a queue that is to move.
func TestVersionsOfAClientWithSmallFrames(t *testing.T) {
	s := newClientScene(t, "small-frames", "3.13.7", "4.1.3")
	enough, err := dialWithFrames(s.brokers["a"].Target(), "/", 8192)
	must(t, err)
	must(t, enough.Close())
	if _, err := dialWithFrames(s.brokers["a"].Target(), "/", 4096); err == nil {
		t.Fatal("the target accepts frames of 4096 bytes")
	}
	connection, err := dialWithFrames(s.from.target, s.from.vhost, 4096)
	must(t, err)
	defer connection.Close()
	channel, err := connection.Channel()
	must(t, err)
	_, err = channel.Consume("a.jobs", "old", true, false, false, false, nil)
	must(t, err)
	s.reports(source, func(all map[string]broker.ClientConnection) bool { return all[""].Wire.FrameMax.Value == 4096 })

	s.apply()
	s.awaitCondition(v1alpha1.ConditionExecutable, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, string(split.ClientsCannotConnect), "a.jobs")
	must(t, channel.Cancel("old", false))
	s.notesTheClient("ChangedFrameMax")
}

func TestVersionsOfAClientWithAGlobalPrefetchLimit(t *testing.T) {
	s := newClientScene(t, "global-limit", "3.13.7", "4.3.6")
	channel, done := s.from.channel()
	defer done()
	must(t, channel.Qos(5, 0, true))
	_, err := channel.Consume("a.jobs", "", false, false, false, false, nil)
	must(t, err)
	s.reports(source, func(all map[string]broker.ClientConnection) bool { return all[""].GlobalQoS })
	s.apply()
	s.notesTheClient("ChangedGlobalQos")
}

func TestVersionsOfAGlobalPrefetchLimitOnAQuorumQueue(t *testing.T) {
	s := newClientScene(t, "global-quorum", "3.13.7", "4.1.3")
	s.object.Spec.Classes[0].QueueType = v1alpha1.SplitToQuorum

	channel, done := s.from.channel()
	defer done()
	must(t, channel.Qos(5, 0, true))
	_, err := channel.Consume("a.jobs", "", false, false, false, false, nil)
	must(t, err)
	s.reports(source, func(all map[string]broker.ClientConnection) bool { return all[""].GlobalQoS })

	s.apply()
	s.awaitCondition(v1alpha1.ConditionExecutable, metav1.ConditionFalse, v1alpha1.ReasonInTheWay,
		string(split.GlobalPrefetchRejected), "user "+s.from.target.Username)

	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].QueueType = v1alpha1.SplitToClassic })
	s.awaitTrue(v1alpha1.ConditionExecutable)
}

func dialWithFrames(at broker.Target, vhost string, size int) (*amqp.Connection, error) {
	address := url.URL{Scheme: "amqp", User: url.UserPassword(at.Username, at.Password), Host: at.Hosts}
	return amqp.DialConfig(address.String(), amqp.Config{Vhost: vhost, FrameSize: size})
}
