//go:build broker

package migration

import (
	"context"
	"fmt"
	"hash/fnv"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Generated topologies are split into two classes under consumers that only reconnect to their Service. At every stage, messages are
// published on each cluster, and must reach the queues that they reach in an untouched vhost.
func TestRelays(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"3.10.8", "4.3.6"} {
		if version == "3.10.8" || *long {
			t.Run(version, func(t *testing.T) { relays(t, version) })
		}
	}
}

var classPatterns = map[string]string{"a": `^(work\.[02]|dead\.0|later|unrouted|new\.a)$`, "b": `^(work\.1|dead\.1|retry|expiring|capped)$`}

func relays(t *testing.T, version string) {
	s := &relayScene{mesh: newMesh(t, "relays-"+version[:1], version, nil,
		v1alpha1.SplitClass{Name: "a", Queues: []string{classPatterns["a"]}, Service: true, RollBack: true},
		v1alpha1.SplitClass{Name: "b", Queues: []string{classPatterns["b"]}, Service: true, RollBack: true, QueueType: v1alpha1.SplitToClassic})}
	ctx, stop := context.WithCancel(context.Background())
	defer s.apps.Wait()
	defer stop()
	s.declare(version)
	s.apply()
	s.approve()
	s.consume(ctx)
	s.settles("a:Source b:Source")
	s.probe("before", source, "a", "b")

	// Class a moves under traffic, while Warren is killed and the source is cut off.
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].RollBack = false })
	s.under("move-a", func() {
		s.killed(ctx, &s.apps)
		s.await("class a has its new home", func(now *v1alpha1.ClusterSplitStatus) bool { return now.Classes[0].Home == v1alpha1.HomeTarget })
		s.lines[source].Cut()
		s.await("a link is reported", func(now *v1alpha1.ClusterSplitStatus) bool { return now.Relays.Running < now.Relays.Links })
		s.lines[source].Mend()
		s.settles("a:Target b:Source")
	})
	s.probe("half", source, "a", "b")

	// The split is deleted in the middle of the cutover of class b, and applied again without its status.
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[1].RollBack = false })
	s.under("move-b", func() {
		s.await("class b has its new home", func(now *v1alpha1.ClusterSplitStatus) bool { return now.Classes[1].Home == v1alpha1.HomeTarget })
		s.remove()
	})
	s.probe("unmanaged", source, "a", "b")
	s.apply()
	s.settles("a:Target b:Target")
	s.awaitTrue(v1alpha1.ConditionReady)
	s.later()
	s.probe("moved", source, "a", "b")
	s.subscribers()

	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[1].RollBack = true })
	s.under("back", func() { s.settles("a:Target b:Source") })
	s.probe("returned", source, "a", "b")

	s.edit(func(o *v1alpha1.ClusterSplit) {
		o.Spec.Classes[1].RollBack, o.Spec.SourceRetention = false, &metav1.Duration{}
	})
	s.awaitCondition(v1alpha1.ConditionOldQueuesRemoved, metav1.ConditionFalse, v1alpha1.ReasonRemoving, "-untouched")
	s.await("the source has no links", func(now *v1alpha1.ClusterSplitStatus) bool {
		return meta.IsStatusConditionTrue(now.Conditions, v1alpha1.ConditionReady) &&
			!slices.ContainsFunc(now.Relays.Directions, func(d v1alpha1.RelayDirection) bool { return strings.HasSuffix(d.From, source) })
	})
	s.probe("retired", "a", "b")
	s.edit(func(o *v1alpha1.ClusterSplit) {
		o.Annotations = map[string]string{v1alpha1.AnnotationRemoveRelays: "true"}
	})
	s.remove()
	s.nothingLeft()
}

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

func (s *relayScene) consume(ctx context.Context) {
	for _, p := range s.pairs {
		s.consumeUntouched(ctx, p)
		for class, pattern := range classPatterns {
			s.follow(ctx, p, class, slices.DeleteFunc(p.consumed(), func(name string) bool { return !regexp.MustCompile(pattern).MatchString(name) }))
		}
	}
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

// under publishes on all clusters during a change, and expects every message at least once.
func (s *relayScene) under(stage string, change func()) {
	s.t.Helper()
	s.underOn(stage, []string{source, "a", "b"}, change)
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

// later adds a binding and a queue at home, as applications do, and deletes a relay. Warren has to bring the other clusters in step.
func (s *relayScene) later() {
	p := s.pairs[0]
	home := s.on("a", p.split)
	for _, v := range []*tenant{home, p.untouched} {
		must(s.t, v.api.PutBinding(s.t.Context(), broker.Binding{VHost: v.vhost, Source: "delay", Destination: "unrouted", RoutingKey: "mail.#"}))
	}
	home.exchange("news", "topic", nil)
	home.queue("new.a", nil, "news", "#")
	links := s.object.Status.Relays.Links
	must(s.t, s.on("b", p.split).api.DeleteQueue(s.t.Context(), home.vhost, "work.0"))
	s.await("the new queue has relays", func(now *v1alpha1.ClusterSplitStatus) bool {
		return now.Relays.Running == links+2 && meta.IsStatusConditionTrue(now.Conditions, v1alpha1.ConditionReady)
	})
	s.on(source, p.split).send(letters(3, "news", "old", ""))
	home.gets("new.a", 3, "old")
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

func (s *relayScene) nothingLeft() {
	for cluster, b := range s.brokers {
		users, err := admin(s.t, b).Users(s.t.Context())
		must(s.t, err)
		if at := slices.IndexFunc(users, func(u broker.User) bool { return broker.OfRelay(u.Name) }); at >= 0 {
			s.t.Errorf("%s still has user %s", cluster, users[at].Name)
		}
		for _, p := range s.pairs {
			v := s.on(cluster, p.split)
			queues, err := v.api.Queues(s.t.Context(), v.vhost)
			must(s.t, err)
			if left := v.helpers(); len(left) > 0 || slices.ContainsFunc(queues, func(q broker.Queue) bool { return q.IsRelay() }) {
				s.t.Errorf("%s still has relays in %s: %v", cluster, v.vhost, left)
			}
		}
	}
}

// A split that has moved its queues by QueueMigrations gets relays for the way back.
func TestASplitWithoutRelaysRollsBack(t *testing.T) {
	m := newMesh(t, "way-back", "3.10.8", nil, v1alpha1.SplitClass{Name: "a", Queues: []string{".*"}})
	from := newTenant(t, m.brokers[source], "way-back")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	from.orders(nil)
	from.send(letters(50, "ev", "order.created", ""))
	m.object.Spec.Migration.Strategy = v1alpha1.StrategyShovel
	m.apply()
	m.approve()
	m.awaitTrue(v1alpha1.ConditionMoved)
	to := m.on("a", from)
	if n := to.ready("q"); n != 50 || m.object.Status.Relays != nil {
		t.Fatalf("%d messages have moved; relays: %+v", n, m.object.Status.Relays)
	}
	reason := func(want string) func(*v1alpha1.ClusterSplitStatus) bool {
		return func(s *v1alpha1.ClusterSplitStatus) bool {
			return meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady).Reason == want
		}
	}
	m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.Classes[0].RollBack = true })
	m.await("the new plan needs an approval", reason(v1alpha1.ReasonPlanStale))
	m.approve()
	m.await("the class is back", reason(v1alpha1.ReasonRolledBack))
	from.gets("q", 50, "order.created")
	to.send(letters(5, "ev", "order.paid", ""))
	from.gets("q", 5, "order.paid")
}
