//go:build broker && (!suite || suite_policy_long)

package policy_test

import (
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// testEdits changes a policy while queues depend on its exemptions.
func (m matrix) testEdits(t *testing.T) {
	s, app := m.scene(t, "edits")
	app.declare("app.plain", "classic", nil)
	app.declare("app.backlog", "classic", amqp.Table{"x-max-length": 100})
	app.declare("app.names-dlx", "classic", amqp.Table{"x-dead-letter-exchange": "dlx"})
	app.publish("app.backlog", 50)

	s.apply("p", `^app\.`, deadQueue+"limits: {maxLength: 10}")
	s.warren()
	s.settled("p")

	for _, edit := range []string{
		`{"priority": 5}`, `{"deadLetter": {"routingKey": "k"}}`, `{"deadLetter": {"routingKey": null}}`, `{"deadLetter": {"exchange": "other"}}`,
	} {
		s.patch(edit)
		s.settled("p")
		app.publish("app.names-dlx", 5)
		app.reject("app.names-dlx", 5, false)
		app.take("dead", 5)
	}

	// A quorum queue fills before Warren sees it. The same channel has to work afterwards.
	s.operator.Stop()
	app.declare("app.latest", "quorum", amqp.Table{"x-max-length": 1})
	app.publish("app.latest", 5)
	s.warren()
	s.notReadyBecauseOf("app.latest")
	eventually(t, time.Minute, func() error {
		queue, err := m.cluster.api.Queue(t.Context(), s.vhost, "app.latest")
		return unless(err == nil && queue.Messages != nil && *queue.Messages > 0, "the broker does not report the messages")
	})
	kept(app, "app.latest")
	s.settled("p")
	if got := kept(app, "app.latest"); got != "5" {
		t.Errorf("the queue keeps %q, not the newest message", got)
	}

	// A refused edit does not stop the repair of the policy that is in effect.
	s.patch(`{"limits": {"expires": "1h"}}`)
	s.notReadyBecauseOf("expires")
	must(t, app.channel.ExchangeDelete("other.to.dead", false, false))
	eventually(t, time.Minute, func() error {
		exchanges, err := m.cluster.api.Exchanges(t.Context(), s.vhost)
		return unless(err == nil && topology.FindExchange(exchanges, "other.to.dead") != nil, "the exchange is missing")
	})

	app.take("app.backlog", 50)
}

func (s *scene) patch(spec string) {
	must(s.t, lab.Kube.Patch(s.t.Context(), s.get("p"), client.RawPatch(types.MergePatchType, []byte(`{"spec": `+spec+`}`))))
}

func (s *scene) notReadyBecauseOf(name string) {
	s.t.Helper()
	eventually(s.t, time.Minute, func() error {
		ready := meta.FindStatusCondition(s.get("p").Status.Conditions, v1alpha1.ConditionReady)
		return unless(ready.Status == "False" && strings.Contains(ready.Message, name), ready.Message)
	})
}
