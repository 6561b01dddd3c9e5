package planner

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func connectionsOf(user string, n int) []broker.Connection {
	return slices.Repeat([]broker.Connection{{VHost: "/", User: user, Node: "n"}}, n)
}

func ofVHost(name string, value int) []broker.Limit {
	return []broker.Limit{{Of: "/", Name: name, Value: value}}
}

func TestTheValueThatALimitNeedsLeadsToAnExecutablePlan(t *testing.T) {
	hash := Make(crossing(t, definitions.Document{})).Hash
	for name, set := range map[string]func(*split.Limits, int){
		"max-connections":      func(l *split.Limits, n int) { l.VHosts = ofVHost(broker.MaxConnections, n) },
		"max-queues":           func(l *split.Limits, n int) { l.VHosts = ofVHost(broker.MaxQueues, n) },
		"cluster_queue_limit":  func(l *split.Limits, n int) { l.ClusterQueues = int64(n) },
		"connection_max":       func(l *split.Limits, n int) { l.NodeConnections = int64(n) },
		"channel_max_per_node": func(l *split.Limits, n int) { l.NodeChannels = int64(n) },
		"open files":           func(l *split.Limits, n int) { l.Nodes[0].Files = broker.Usage{Used: 2, Limit: n} },
		"sockets":              func(l *split.Limits, n int) { l.Nodes[0].Sockets = broker.Usage{Used: 2, Limit: n} },
		"processes":            func(l *split.Limits, n int) { l.Nodes[0].Processes = broker.Usage{Used: 2, Limit: n} },
	} {
		for _, cluster := range []string{"old", "worker"} {
			plan := func(value int) *split.Plan {
				in := crossing(t, definitions.Document{})
				limits := split.Limits{Nodes: []broker.Node{{Name: "n", Running: true}}, Connections: connectionsOf("app", 2)}
				if set(&limits, value); cluster == "old" {
					in.Source.Limits = limits
				} else {
					target := in.Targets[cluster]
					target.Limits = limits
					in.Targets[cluster] = target
				}
				return Make(in)
			}
			blocker, needs := finding(plan(3), split.LimitTooLow), 0
			_, fix, _ := strings.Cut(blocker, " on "+cluster+" (is 3, needs ")
			if _, err := fmt.Sscanf(fix, "%d)", &needs); err != nil || !strings.Contains(blocker, name) {
				t.Fatalf("%s on %s: %q", name, cluster, blocker)
			}
			if fixed := plan(needs); !fixed.Executable || fixed.Hash != hash || plan(needs-1).Executable {
				t.Errorf("%s: %+v", blocker, fixed.Findings)
			}
		}
	}
}

func TestFederationInOneVHostUsesNoConnectionsOfAnother(t *testing.T) {
	needs := func(subscribed bool) string {
		subscriber, notices, binding := queue("worker.s"), exchange("notices", "fanout"), bind("notices", "worker.s", "")
		subscriber.VHost, notices.VHost, binding.VHost, subscriber.Exclusive = "other", "other", "other", true
		more := definitions.Document{Queues: []broker.Queue{subscriber}, Exchanges: []broker.Exchange{notices}}
		if subscribed {
			more.Bindings = []broker.Binding{binding}
		}
		in := crossing(t, more)
		in.Source.Limits.VHosts = ofVHost(broker.MaxConnections, 1)
		for key, target := range in.Targets {
			target.Plugins = append(target.Plugins, split.FederationPlugins...)
			in.Targets[key] = target
		}
		p := Make(in)
		if (finding(p, split.Federated) != "") != subscribed {
			t.Fatalf("the findings are %+v", p.Findings)
		}
		return finding(p, split.LimitTooLow)
	}
	if with, without := needs(true), needs(false); with != without || with == "" {
		t.Errorf("with federation: %s; without: %s", with, without)
	}
}

func TestARunningSplitCountsItsLinksOnce(t *testing.T) {
	in := crossing(t, definitions.Document{})
	in.Relayed, in.Source.Limits.VHosts = true, ofVHost(broker.MaxConnections, 13)
	in.Source.Limits.Connections = append(connectionsOf("app", 2), connectionsOf("warren-0123456789ab-0123456789abcdef-relay-1-2", 5)...)
	exhausted := func() string { return strings.Join(in.Source.Limits.Exhausted("old", nil, false), "") }
	if p := Make(in); !p.Executable || finding(p, split.LimitIsTight) != "" || exhausted() != "" {
		t.Errorf("%+v; %s", p.Findings, exhausted())
	}
	in.Source.Limits.VHosts[0].Value = 7
	if p := Make(in); !p.Executable || !strings.Contains(finding(p, split.LimitIsTight), "needs 13") || !strings.Contains(exhausted(), "use 5") {
		t.Errorf("%+v; %s", p.Findings, exhausted())
	}
	if in.Source.Limits.Connections = connectionsOf("app", 7); exhausted() != "" {
		t.Errorf("without links: %s", exhausted())
	}
}

func TestTargetsGetTheLimitsOfTheSourceBesideTheirLinks(t *testing.T) {
	in := crossing(t, definitions.Document{})
	in.Source.Has.Parameters = []definitions.Parameter{{VHost: "/", Component: "vhost-limits", Name: "limits",
		Value: map[string]any{broker.MaxConnections: int64(100), broker.MaxQueues: int64(50)}}}
	runtime, worker := in.Targets["runtime"], in.Targets["worker"]
	runtime.Limits.Connections, runtime.Has = connectionsOf("other", 10), &definitions.Document{Queues: []broker.Queue{queue("other")}}
	worker.Limits = split.LimitsOf(&v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{Limits: &v1alpha1.LimitsSpec{
		VHosts: []v1alpha1.VHostLimits{{Name: "/", MaxQueues: new(int32(30))}}}}})
	in.Targets["runtime"], in.Targets["worker"] = runtime, worker
	p := Make(in)
	got := fmt.Sprint(p.Targets[0].Limits, p.Targets[1].Limits)
	if want := "[{false / max-connections 121} {false / max-queues 57}] [{false / max-connections 109}]"; got != want || !p.Executable {
		t.Errorf("got %s, want %s; %+v", got, want, p.Findings)
	}
}
