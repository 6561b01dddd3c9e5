//go:build broker

package migration

import (
	"context"
	"fmt"
	"hash/fnv"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// relayScene has generated topologies, each in a vhost that is split and in one that is not.
type relayScene struct {
	*mesh
	pairs []*pair
	apps  sync.WaitGroup
}

type pair struct {
	*topology
	split, untouched *tenant
	got, want        *tally
}

func (s *relayScene) declare(version string) {
	for seed := range uint64(2) {
		name := fmt.Sprint(s.object.Namespace, "-", seed)
		p := &pair{topology: generate(seed, version < "4", true), got: &tally{}, want: &tally{},
			split: newTenant(s.t, s.brokers[source], name), untouched: newTenant(s.t, s.brokers[source], name+"-untouched")}
		for i := range s.object.Spec.Classes {
			s.object.Spec.Classes[i].VHosts = append(s.object.Spec.Classes[i].VHosts, name)
		}
		for i := range p.queues { // the plan blocks a queue whose policy would no longer apply
			delete(p.queues[i].policy, "queue-mode")
		}
		p.declare(p.split)
		p.declare(p.untouched)
		p.split.exchange("notices", "fanout", nil)
		for _, v := range []*tenant{p.split, p.untouched} {
			must(s.t, v.api.PermitAll(s.t.Context(), s.brokers[source].Username, v.vhost))
		}
		s.pairs = append(s.pairs, p)
	}
}

// tally counts what consumers have acknowledged.
type tally struct {
	// works reports whether a queue holds work; nil for those whose names say so.
	works func(queue string) bool

	mu   sync.Mutex
	seen map[string]int
}

// handle rejects a third of the work once.
func (a *tally) handle(queue string, d amqp.Delivery) {
	sum := fnv.New32a()
	_, _ = sum.Write([]byte(d.MessageId))
	if (strings.HasPrefix(queue, "work.") || (a.works != nil && a.works(queue))) && sum.Sum32()%3 == 0 && !wasRejected(d) {
		_ = d.Reject(false)
		return
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.seen == nil {
		a.seen = map[string]int{}
	}
	a.seen[fmt.Sprint(d.MessageId, " ", queue, " ", d.RoutingKey, " ", string(d.Body), d.Headers["kind"], d.Priority, d.UserId != "")]++
	_ = d.Ack(false)
}

func (a *tally) of(stage string) map[string]int {
	a.mu.Lock()
	defer a.mu.Unlock()
	out := maps.Clone(a.seen)
	maps.DeleteFunc(out, func(message string, _ int) bool { return !strings.HasPrefix(message, stage+"-") })
	return out
}

func (a *tally) follow(name string, deliveries <-chan amqp.Delivery) {
	go func() {
		for d := range deliveries {
			a.handle(name, d)
		}
	}()
}

func (v *tenant) consume(queue string, into *tally) {
	channel, done := v.channel()
	v.t.Cleanup(done)
	deliveries, err := channel.Consume(queue, "", false, false, false, false, nil)
	must(v.t, err)
	into.follow(queue, deliveries)
}

// application consumes queues over one connection, and reconnects to wherever it is sent.
func application(ctx context.Context, a *tally, address func() string, queues []string) {
	for ; ctx.Err() == nil; sleep(ctx, 200*time.Millisecond) {
		connection, err := amqp.Dial(address())
		if err != nil {
			continue
		}
		closed := connection.NotifyClose(make(chan *amqp.Error, 1))
		for _, queue := range queues {
			channel, err := connection.Channel()
			if err != nil {
				break
			}
			deliveries, _ := channel.Consume(queue, "", false, false, false, false, nil)
			go func() {
				for d := range deliveries {
					a.handle(queue, d)
				}
			}()
		}
		select {
		case <-closed:
		case <-ctx.Done():
			_ = connection.Close()
		}
	}
}

func (s *relayScene) address(cluster string, v *tenant) string {
	return fmt.Sprintf("amqp://%s:%s@%s/%s", v.target.Username, v.target.Password, s.brokers[cluster].Target().Hosts, v.vhost)
}

// consumed are the queues that have consumers. The others only delay messages.
func (p *pair) consumed() []string {
	return slices.DeleteFunc(p.names(), func(name string) bool { return name == "retry" || name == "later" || name == "expiring" })
}

func (s *relayScene) consumeUntouched(ctx context.Context, p *pair) {
	s.apps.Go(func() {
		application(ctx, p.want, func() string { return s.address(source, p.untouched) }, p.consumed())
	})
}

// follow consumes queues wherever the Service of a class leads.
func (s *relayScene) follow(ctx context.Context, p *pair, class string, queues []string) {
	namespace := s.object.Namespace
	s.apps.Go(func() {
		application(ctx, p.got, func() string {
			if cluster := s.resolve(ctx, namespace, class); cluster != "" {
				return s.address(cluster, p.split)
			}
			return ""
		}, queues)
	})
}

func (s *relayScene) settles(homes string) {
	s.t.Helper()
	s.await("the homes are "+homes, func(now *v1alpha1.ClusterSplitStatus) bool {
		var is []string
		for _, c := range now.Classes {
			if c.Phase == v1alpha1.CutoverSettled {
				is = append(is, c.Name+":"+string(c.Home))
			}
		}
		return strings.Join(is, " ") == homes && meta.IsStatusConditionTrue(now.Conditions, v1alpha1.ConditionRelaysHealthy)
	})
}

// publish sends n generated messages on each cluster, and the same to the untouched vhost. Long delays and overflows depend on timing.
func (s *relayScene) publish(stage string, n int, clusters ...string) {
	for _, p := range s.pairs {
		for _, cluster := range clusters {
			all := slices.DeleteFunc(p.traffic(stage+"-"+cluster, p.split.vhost)[:n], func(l letter) bool {
				return l.exchange == "capped" || (l.exchange == "delay" && !strings.HasPrefix(l.key, "mail."))
			})
			for i := range all {
				if all[i].Expiration != "" {
					all[i].Expiration = "300"
				}
			}
			s.on(cluster, p.split).send(all)
			p.untouched.send(as(p.untouched.vhost, all))
		}
	}
}

// probe expects every message exactly as often as on one broker.
func (s *relayScene) probe(stage string, clusters ...string) {
	s.t.Helper()
	s.publish(stage, 60, clusters...)
	s.compare(stage, func(got, want int) bool { return got == want })
}

func (s *relayScene) underOn(stage string, clusters []string, change func()) {
	s.t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	var publishing sync.WaitGroup
	publishing.Go(func() {
		for round := 0; sleep(ctx, time.Second); round++ {
			s.publish(fmt.Sprint(stage, "-", round), 6, clusters...)
		}
	})
	func() {
		defer publishing.Wait()
		defer stop()
		change()
	}()
	s.compare(stage, func(got, want int) bool { return got >= want && want > 0 })
}

func (s *relayScene) compare(stage string, right func(got, want int) bool) {
	s.t.Helper()
	for _, p := range s.pairs {
		var wrong []string
		var want map[string]int
		// Polls until three readings agree: the broker gives no signal that a late duplicate will not arrive.
		for end, stable := time.Now().Add(patience/4), 0; stable < 3 && time.Now().Before(end); time.Sleep(time.Second) {
			before, got := len(want), p.got.of(stage)
			want, wrong = p.want.of(stage), nil
			for _, message := range slices.Concat(slices.Collect(maps.Keys(want)), slices.Collect(maps.Keys(got))) {
				if !right(got[message], want[message]) {
					wrong = append(wrong, fmt.Sprintf("%s: %d times instead of %d", message, got[message], want[message]))
				}
			}
			if stable++; len(wrong) > 0 || len(want) != before || before == 0 {
				stable = 0
			}
		}
		if len(wrong) > 0 || len(want) == 0 {
			s.t.Fatalf("%s, %s: %d of %d deliveries differ: %q", stage, p.split.vhost, len(wrong), len(want), wrong[:min(5, len(wrong))])
		}
		s.t.Logf("%s, %s: %d deliveries match", stage, p.split.vhost, len(want))
	}
}

// subscribers have exclusive queues on each cluster, and must get each message once.
func (s *relayScene) subscribers() {
	clusters, heard := slices.Sorted(maps.Keys(s.brokers)), &tally{}
	for _, cluster := range clusters {
		channel, done := s.on(cluster, s.pairs[0].split).channel()
		defer done()
		q, err := channel.QueueDeclare("", false, true, true, false, nil)
		must(s.t, err)
		must(s.t, channel.QueueBind(q.Name, "", "notices", false, nil))
		deliveries, err := channel.Consume(q.Name, "", false, false, false, false, nil)
		must(s.t, err)
		go func() {
			for d := range deliveries {
				heard.handle(cluster, d)
			}
		}()
	}
	round := 0
	until(s.t, "each subscriber gets the notices of all clusters", func() bool {
		round++
		for _, cluster := range clusters {
			s.on(cluster, s.pairs[0].split).send(letters(1, "notices", fmt.Sprint(round, "-", cluster), ""))
		}
		return sleep(s.t.Context(), 2*time.Second) && len(heard.of(fmt.Sprint(round))) == len(clusters)*len(clusters)
	})
	if most := slices.Max(slices.Collect(maps.Values(heard.of(fmt.Sprint(round))))); most > 1 {
		s.t.Errorf("a notice came %d times", most)
	}
}
