//go:build broker

package migration

import (
	"net/url"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/split"
)

// A live plan names a client that the target's version rejects, and is blocked while that client consumes from a queue that is to move.
func TestVersionsOfAnOldClient(t *testing.T) {
	versionsLong(t)
	s := &wholeScene{mesh: layout{source: "3.13.7", target: "4.1.3", plugins: split.ShovelPlugins, sourcePlugins: split.ShovelPlugins}.start(
		t, "old-client", v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true, QueueType: v1alpha1.SplitToClassic})}
	s.from = newTenant(t, s.brokers[source], "old-client")
	must(t, s.from.api.PermitAll(t.Context(), s.brokers[source].Username, s.from.vhost))
	s.from.queue("a.jobs", nil)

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
	s.awaitTrue(v1alpha1.ConditionExecutable)
	if findings := s.object.Status.Plan.Findings; !slices.ContainsFunc(findings, func(f v1alpha1.SplitFinding) bool {
		return f.Reason == "ChangedFrameMax" && !f.InTheWay && strings.Contains(strings.Join(f.Examples, " "), "user "+s.from.target.Username)
	}) {
		t.Errorf("no note names the client: %+v", findings)
	}
}

func dialWithFrames(at broker.Target, vhost string, size int) (*amqp.Connection, error) {
	address := url.URL{Scheme: "amqp", User: url.UserPassword(at.Username, at.Password), Host: at.Hosts}
	return amqp.DialConfig(address.String(), amqp.Config{Vhost: vhost, FrameSize: size})
}
