//go:build broker && (!suite || suite_migration_long)

package migration

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// consuming adds a consumer of a queue to a behaviour. It counts nothing.
func consuming(queue string, run behaviour) behaviour {
	return func(ctx context.Context, a *plainApp, channel *amqp.Channel) {
		if _, err := channel.Consume(queue, "", true, false, false, false, nil); err == nil {
			run(ctx, a, channel)
		}
	}
}

func readingTheStream(_ context.Context, a *plainApp, channel *amqp.Channel) {
	_ = channel.Qos(100, 0, false) // a failure closes the channel
	if deliveries, err := channel.Consume("a.log", "", false, false, false, false, amqp.Table{"x-stream-offset": "first"}); err == nil {
		for range deliveries {
			a.done.Add(1)
		}
	}
}

// suggested returns the class of each queue that warren plan --suggest prints for the live source.
func (s *wholeScene) suggested(queues ...string) (classes []string) {
	s.t.Helper()
	var suggestion v1alpha1.ClusterSplit
	must(s.t, yaml.UnmarshalStrict(s.plan(nil, "--suggest"), &suggestion))
	for _, queue := range queues {
		for _, c := range suggestion.Spec.Classes {
			if regexp.MustCompile(strings.Join(c.Queues, "|")).MatchString(queue) {
				classes = append(classes, c.Name)
			}
		}
	}
	return classes
}

// as returns the scene for another user. Warren remembers a caller by its user and address.
func (s *wholeScene) as(user string) *wholeScene {
	from := *s.from
	from.target.Username = user
	must(s.t, from.api.PutUser(s.t.Context(), broker.User{Name: user, Password: from.target.Password}))
	must(s.t, from.api.PermitAll(s.t.Context(), user, from.vhost))
	other := &wholeScene{mesh: s.mesh, from: &from}
	s.t.Cleanup(other.running.Wait)
	return other
}

func (s *wholeScene) allow(separation v1alpha1.SplitSeparation) {
	s.edit(func(o *v1alpha1.ClusterSplit) {
		o.Spec.Classes[0].AllowSeparating = append(o.Spec.Classes[0].AllowSeparating, separation)
	})
}

func (s *wholeScene) waitsFor(text string) {
	s.t.Helper()
	s.await("class a waits for "+text, func(now *v1alpha1.ClusterSplitStatus) bool {
		return len(now.Classes) == 1 && now.Classes[0].Phase == v1alpha1.CutoverDraining && strings.Contains(now.Classes[0].WaitsFor, text)
	})
}

// checkSuggestion starts a caller that consumes from a queue with another prefix than its server's.
func (s *wholeScene) checkSuggestion() {
	for _, name := range []string{"shop.orders", "mail.out"} {
		s.from.queue(name, nil)
	}
	if classes := s.suggested("a.rpc", "shop.orders"); len(classes) != 2 || classes[0] == classes[1] {
		s.t.Fatalf("without a caller, the classes are %q", classes)
	}
	caller := s.start("shop", source, consuming("shop.orders", calling("")))
	defer caller.stop()
	until(s.t, "the suggestion keeps the caller with its server, and nothing else", func() bool {
		classes := s.suggested("a.rpc", "shop.orders", "mail.out")
		return len(classes) == 3 && classes[0] == classes[1] && classes[0] != classes[2]
	})
	suggestion := s.plan(nil, "--suggest")
	s.t.Logf("%s", s.plan(suggestion, "--split", "-"))
	var plan split.Plan
	must(s.t, json.Unmarshal(s.plan(suggestion, "--split", "-", "-o", "json"), &plan))
	listed := map[string]split.Application{}
	for _, a := range plan.Applications.List {
		listed[a.Name] = a
	}
	if shop := listed["shop"]; !slices.Contains(shop.Consumes.Names, "shop.orders") || !slices.Equal(shop.Calls.Names, []string{"a.rpc"}) ||
		len(shop.Afterwards) != 1 || !slices.Equal(shop.Afterwards, listed["server"].Afterwards) {
		s.t.Errorf("the plan lists %+v", listed)
	}
}

// A stream's reader, a caller and a publisher keep to the source, as clients with a fixed address or a stale DNS cache do. The reader and
// the caller stop the split and are named, until the class allows their separation. The publisher is closed once.
func TestApplicationsThatStayBehindAreNamed(t *testing.T) {
	parallelInTurn(t)
	s := newWholeScene(t, "behind")
	s.from.queue("a.log", table{"x-queue-type": "stream"}, "ev", "a.log")
	s.start("server", "", serving)
	s.checkSuggestion()
	reader, publisher := s.start("reader", source, readingTheStream), s.start("server", source, publishing)
	direct := s.as("caller").start("direct", source, calling(directReplyTo))
	s.reports(source, func(all map[string]broker.ClientConnection) bool {
		_, remains := all["shop"]
		return !remains && all["direct"].DirectReplies != nil && *all["direct"].DirectReplies
	})

	s.object.Spec.Classes[0].Service = true
	s.apply()
	s.awaitCondition(v1alpha1.ConditionExecutable, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, string(split.StreamStaysBehind), "a.log")
	s.allow(v1alpha1.SeparateStreamConsumers)
	s.await("the plan names the publisher without confirms", func(now *v1alpha1.ClusterSplitStatus) bool {
		return slices.ContainsFunc(now.Plan.Findings, func(f v1alpha1.SplitFinding) bool {
			return f.Reason == string(split.PublishersUnconfirmed) && strings.Contains(strings.Join(f.Examples, " "), split.Identity{Name: "server", User: "behind", Address: "127.0.0.1"}.String())
		})
	})
	s.approve()

	s.waitsFor("the RPC callers of class")
	until(t, "the caller is closed again", func() bool { return direct.closes.Load() > 1 })
	s.awaitCondition(v1alpha1.ConditionCallersColocated, metav1.ConditionFalse, v1alpha1.ReasonCallersSeparated, "direct (user caller")
	s.allow(v1alpha1.SeparateCallers)
	s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
	s.awaitCondition(v1alpha1.ConditionCallersColocated, metav1.ConditionFalse, v1alpha1.ReasonSeparationAllowed, "direct (user caller")
	if direct.closes.Load() > 3 || publisher.closes.Load() != 1 || reader.closes.Load() > 0 {
		t.Errorf("closed: the caller %d times, the publisher %d, the reader %d", direct.closes.Load(), publisher.closes.Load(),
			reader.closes.Load())
	}

	s.on("a", s.from).send(letters(20, "ev", "a.log", ""))
	until(t, "the reader gets what is published on the target", func() bool { return reader.done.Load() == 20 })

	s.warns("stream a.log")
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.SourceRetention = &metav1.Duration{} })
	s.warns("of user " + s.from.target.Username)
}
