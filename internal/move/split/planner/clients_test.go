package planner

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestATargetHasToSpeakWhatItsClientsSpeak(t *testing.T) {
	target := func(change func(*split.Target)) func(*clientScene) {
		return func(s *clientScene) { worker := s.Targets["worker"]; change(&worker); s.Targets["worker"] = worker }
	}
	for name, c := range map[string]struct {
		protocol string
		arrange  func(*clientScene)
		needs    string
	}{
		"a missing plugin":  {"STOMP 1.2", func(*clientScene) {}, "with STOMP (worker needs rabbitmq_stomp)"},
		"an implied plugin": {"MQTT 3.1.1", target(func(t *split.Target) { t.Plugins = append([]string{"rabbitmq_web_mqtt"}, t.Plugins...) }), ""},
		"a template":        {"STOMP 1.2", target(func(t *split.Target) { t.Templated, t.Identity = true, "" }), ""},
		"an approved plan":  {"STOMP 1.2", func(s *clientScene) { s.Accepted = map[split.Object]bool{} }, ""},
		"old addresses":     {"AMQP 1.0", target(func(t *split.Target) { t.Denied = []string{split.FeatureOldAddresses} }), "permit.amqp_address_v1 = true"},
		"permitted":         {"AMQP 1.0", func(*clientScene) {}, ""},
		"an old argument": {"AMQP 0-9-1", func(s *clientScene) {
			s.Source.Has.Queues[2].Arguments["x-queue-master-locator"] = "min-masters"
			target(func(t *split.Target) { t.Denied = []string{split.FeatureOldLocator} })(s)
		}, "permit.queue_master_locator = true"},
	} {
		s := newClientScene(t)
		s.Classes[1].Service = true
		s.connect(broker.ClientConnection{Name: "c", Wire: broker.Wire{Protocol: c.protocol}}, "worker.rpc")
		c.arrange(s)
		p := Make(s.Input)
		if got := finding(p, split.ProtocolUnsupported); !strings.Contains(got, c.needs) || p.Executable != (c.needs == "") {
			t.Errorf("%s: the blockers are %q", name, codes(p, split.Blocks))
		}
		if got := finding(p, split.ClientsNeedRestart); (got != "") != (c.protocol == "AMQP 1.0") {
			t.Errorf("%s: to be restarted: %q", name, got)
		}
	}
}

func TestATemplateGetsTheProtocolsOfTheSource(t *testing.T) {
	in := crossing(t, definitions.Document{})
	in.Source.Plugins = []string{"rabbitmq_web_stomp", "rabbitmq_amqp1_0", "rabbitmq_top"}
	for version, want := range map[string][]string{
		"3.13": {"rabbitmq_amqp1_0", "rabbitmq_stomp", "rabbitmq_web_stomp"},
		"4.3":  {"rabbitmq_stomp", "rabbitmq_web_stomp", broker.PermitKey(split.FeatureOldAddresses), broker.PermitKey(split.FeatureOldFilters)},
	} {
		c := templateOf(version)
		Make(in).AcceptClients(c)
		got := c.Spec.Plugins
		for _, line := range c.Spec.Config {
			got = append(got, line.Key)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s gets %q", version, got)
		}
	}
}

// templateOf is the least spec of a cluster that resolves.
func templateOf(version string) *v1alpha1.WorkloadCluster {
	c, one := &v1alpha1.WorkloadCluster{}, resource.MustParse("1Gi")
	c.Spec.Version, c.Spec.Replicas, c.Spec.Memory.HighWatermark = version, new(int32(1)), 1
	c.Spec.Resources.Limits.CPU, c.Spec.Resources.Limits.Memory, c.Spec.Storage.Size = resource.MustParse("1"), one, one
	return c
}

func TestTheUnconfirmedPublishersThatACutoverClosesAreNamed(t *testing.T) {
	for host, named := range map[string]bool{"10.0.0.1": true, "10.0.0.2": false} {
		s := newClientScene(t)
		s.Classes[1].Service = true
		s.connect(broker.ClientConnection{Name: "poller", Polls: 9})
		s.connect(broker.ClientConnection{Name: "publisher", Published: 9, Unconfirmed: true, DirectReplies: new(false)})
		s.Source.Clients.ByVHost["/"][1].Host = host
		if got := finding(Make(s.Input), split.PublishersUnconfirmed); (got == "publisher (user app at 10.0.0.1)") != named {
			t.Errorf("at %s: %q", host, got)
		}
		if s.Classes[1].SeparatesPublishers = true; finding(Make(s.Input), split.PublishersUnconfirmed) != "" {
			t.Errorf("at %s, a publisher that stays open is named", host)
		}
	}
}

func TestTheSubscribersThatACutoverClosesAreNamed(t *testing.T) {
	for want, queues := range map[string][]string{
		"listener (user app at 10.0.0.1)": {"replies"},
		"":                                {"replies", "log"}, // its stream stays
	} {
		s := newClientScene(t)
		s.Classes[1].Service = true
		s.Source.Has.Bindings = []broker.Binding{{VHost: "/", Source: "amq.topic", Destination: "replies"}}
		s.connect(broker.ClientConnection{Name: "listener"}, queues...)
		if got := finding(Make(s.Input), split.SubscribersReconnect); got != want {
			t.Errorf("a consumer of %v: %q", queues, got)
		}
	}
}

func TestAdvancedConfigPermitsAFeatureOnlyWithTrue(t *testing.T) {
	for entry, want := range map[string]bool{
		"amqp_address_v1 => true": true, "'amqp_address_v1'=>\n true": true, "amqp_address_v1 => false": false, "% amqp_address_v1 => true\n": false,
	} {
		c := templateOf("4.3")
		if c.Spec.AdvancedConfig = "[{rabbit, [{permit_deprecated_features, #{" + entry + "}}]}]."; desired.MayPermit(c, split.FeatureOldAddresses) != want {
			t.Errorf("%q: want %t", entry, want)
		}
	}
}

func TestAVHostWithoutLastingQueuesIsCopied(t *testing.T) {
	server := queue("worker.rpc", func(q *broker.Queue) { q.VHost, q.AutoDelete = "rpc", true })
	for name, c := range map[string]struct {
		arrange func(*split.Input)
		copied  bool
	}{
		"no class has a part in it": {func(*split.Input) {}, false},
		"a class lists it":          {func(in *split.Input) { in.Classes[1].VHosts = []string{"/", "rpc"} }, true},
		"a class takes all":         {func(in *split.Input) { in.Classes[1].Patterns = []string{".*"} }, true},
		"a Service's server":        {func(in *split.Input) { in.Classes[1].Service = true }, true},
	} {
		in := crossing(t, definitions.Document{Queues: []broker.Queue{server}})
		c.arrange(&in)
		p := Make(in)
		if slices.Equal(p.WithoutQueues, []string{"rpc"}) != c.copied || (len(p.Targets[1].Needs.VHosts) == 1) != c.copied {
			t.Errorf("%s: %q", name, p.WithoutQueues)
		}
		if in.Source.Has.Queues = in.Source.Has.Queues[:3]; Make(in).Hash != p.Hash {
			t.Errorf("%s: the hash depends on the server", name)
		}
	}
}

func TestAQueueThatExpiresChangesNoHashAndStaysClassic(t *testing.T) {
	in := crossing(t, definitions.Document{Queues: []broker.Queue{queue("runtime.reply_1f", with("x-expires", int64(9000)))},
		Bindings: []broker.Binding{bind("events", "runtime.reply_1f", "k")}})
	p := Make(in)
	if p.Hash != Make(crossing(t, definitions.Document{})).Hash || p.Queues[1].TargetType != broker.Classic {
		t.Errorf("plan %s has %+v", p.Hash, p.Queues[1])
	}
	if in.Converted = map[split.Object]bool{{VHost: "/", Name: "runtime.reply_1f"}: true}; Make(in).Queues[1].TargetType != broker.Quorum {
		t.Error("a queue that the approved plan converts is to be classic")
	}
}
