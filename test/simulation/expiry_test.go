package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// content is what a queue holds, and how it is used.
type content struct {
	messages                     []message
	published, delivered, polled int64
	// used is when its lease began. consumed: an application consumes from it.
	used     time.Time
	consumed bool
}

type message struct {
	number  int
	arrived time.Time
}

func (c *cluster) content(queue string) *content {
	if c.contents == nil {
		c.contents = map[string]*content{}
	}
	if c.contents[queue] == nil {
		c.contents[queue] = &content{used: c.now}
	}
	return c.contents[queue]
}

// declare creates a queue, or renews the lease of a classic one.
func (c *cluster) declare(q broker.Queue) {
	if c.queue(q.Name) == nil {
		c.Queues = append(c.Queues, q)
		delete(c.contents, q.Name)
	}
	if in := c.content(q.Name); c.queue(q.Name).Type == broker.Classic {
		in.used = c.now
	}
}

func (c *cluster) publish(to Address, number int) {
	for _, queue := range c.Route(to.Exchange, to.Key) {
		in := c.content(queue)
		in.messages, in.published = append(in.messages, message{number, c.now}), in.published+1
	}
}

// take removes all messages of a queue, as a consumer does.
func (c *cluster) take(queue string) (taken []message) {
	in := c.content(queue)
	taken, in.messages, in.used = in.messages, nil, c.now
	in.delivered += int64(len(taken))
	return taken
}

// age dead-letters the messages whose TTL has passed, delivers to applications, and deletes the queues that have expired.
func (c *cluster) age(received map[int]bool) {
	for _, q := range slices.Clone(c.Queues) {
		in := c.content(q.Name)
		ttl, delays := q.Arguments["x-message-ttl"].(int64)
		for delays && len(in.messages) > 0 && c.now.Sub(in.messages[0].arrived).Milliseconds() >= ttl {
			c.publish(Address{Key: work}, in.messages[0].number)
			in.messages = in.messages[1:]
		}
		if in.consumed {
			for _, m := range c.take(q.Name) {
				received[m.number] = true
			}
		}
		if lease := split.Expiry(q.Arguments); lease > 0 && c.now.Sub(in.used) > lease {
			c.remove(q.Name)
			delete(c.contents, q.Name)
		}
	}
}

// The queues of an expiry run. Both belong to class a, which converts its queues.
const work, expiring = "a.work", "a.expiring"

// expiryRun does the same to a split and to an untouched broker, one second at a time.
type expiryRun struct {
	*model
	untouched *cluster
	// queue expires. If it has a TTL, it passes its messages on to work.
	queue              broker.Queue
	received, expected map[int]bool
	now                time.Time

	// publisher is the cluster on which an application publishes every period, after it has declared the queue if declares is true.
	publisher           string
	period              int
	declares, consuming bool
	// kept: an application declares the queue every few seconds, on keeper or else at home.
	kept   bool
	keeper string
	// second is the cluster of another publisher, which never declares the queue; "" for none.
	second string
}

func (r *expiryRun) bind(c *cluster) {
	c.declare(r.queue)
	c.bind(broker.Binding{Source: "x", Destination: expiring, RoutingKey: "one"})
}

func (r *expiryRun) applications(c *cluster, name string, second int) {
	on := func(cluster string) bool { return c == r.untouched || cluster == name }
	home := on(Home(r.in.Split, work))
	consumed := expiring
	if split.Delays(&r.queue) {
		consumed = work
	}
	if in := c.contents[consumed]; in != nil && !(home && r.consuming) {
		in.consumed = false
	} else if home && r.consuming {
		if consumed == expiring {
			r.bind(c)
		}
		c.content(consumed).consumed = true
	}
	if r.kept && on(cmp.Or(r.keeper, Home(r.in.Split, work))) && second%5 == 0 {
		r.bind(c)
	}
	if r.second != "" && on(r.second) && second%3 == 0 {
		c.publish(Address{"x", "one"}, -second)
	}
	if on(r.publisher) && r.period > 0 && second%r.period == 0 {
		if r.declares {
			r.bind(c)
		}
		c.publish(Address{"x", "one"}, second)
	}
}

// forward runs the shovels. One whose inlet is not bound keeps its messages.
func (r *expiryRun) forward(runner *cluster) {
	for _, name := range slices.Sorted(maps.Keys(runner.shovels)) {
		l := runner.shovels[name]
		inlet, _ := l.Inlet()
		from, to := r.clusters[l.From], r.clusters[l.To]
		if out := l.Shovel().Queue; from.queue(out) != nil && !from.content(out).consumed {
			if from.content(out).used = r.now; len(to.Route(inlet.Name, "")) > 0 {
				for _, m := range from.take(out) {
					to.publish(Address{Exchange: inlet.Name}, m.number)
				}
			}
		}
	}
}

func (r *expiryRun) pass(seconds int) {
	for range seconds {
		r.now = r.now.Add(time.Second)
		second := int(r.now.Unix())
		r.untouched.now = r.now
		r.applications(r.untouched, "", second)
		r.untouched.age(r.expected)
		for _, name := range Clusters {
			r.clusters[name].now = r.now
		}
		for _, name := range Clusters {
			r.applications(r.clusters[name], name, second)
			r.forward(r.clusters[name])
			r.clusters[name].age(r.received)
		}
		if second%6 == 0 {
			r.in.Now = r.now.Add(-6 * time.Second)
			r.poll()
		}
	}
}

func newExpiryRun(seed uint64) (*expiryRun, error) {
	r := &expiryRun{model: newModel(&Run{}, SourceVersion(seed)), untouched: &cluster{}, received: map[int]bool{}, expected: map[int]bool{},
		queue:     broker.Queue{Name: expiring, Type: broker.Classic, Durable: true, Arguments: map[string]any{"x-expires": int64(90_000)}},
		publisher: Source, period: 1, declares: true, consuming: true}
	if r.now = r.in.Now; seed%2 == 0 {
		r.queue.Arguments = map[string]any{"x-expires": int64(14_000), "x-message-ttl": int64(4000), "x-dead-letter-exchange": "",
			"x-dead-letter-routing-key": work}
	}
	for _, c := range []*cluster{r.untouched, r.clusters[Source]} {
		c.now, c.Exchanges = r.now, []broker.Exchange{{Name: "x", Type: "direct", Durable: true}}
		c.declare(broker.Queue{Name: work, Type: broker.Classic, Durable: true})
		r.bind(c)
	}
	return r, r.Split()
}

// delaying reports whether the queue is a delay queue that receives messages.
func (r *expiryRun) delaying() bool { return split.Delays(&r.queue) && r.period > 0 }

func (r *expiryRun) change(chance *rand.Rand) string {
	switch chance.IntN(7) {
	case 0:
		r.consuming = !r.consuming
	case 1:
		if r.period = []int{0, 1, 1, 7, 50}[chance.IntN(5)]; r.declares && r.period%50 == 0 {
			r.second = "" // the queue may expire, and its next declaration takes a reading to reach the other clusters
		}
	case 2:
		Edit(r.in.Split, Event{Cluster: "a", Verb: []Verb{CutOver, RollBack}[chance.IntN(2)]})
	case 3:
		r.in.Memory = relay.Memory{}
	default:
		// While the copies are tested, a publisher that does not declare the queue can find its new cluster without one.
		if r.pass(30); r.declares || r.delaying() || (r.consuming && !split.Delays(&r.queue)) {
			r.publisher = Clusters[chance.IntN(len(Clusters))]
		}
		if r.delaying() {
			r.keeper = Clusters[chance.IntN(len(Clusters))]
		}
	}
	seconds := []int{5, 30, 100, 400}[chance.IntN(4)]
	r.pass(seconds)
	return fmt.Sprintf("%d s until %d: consuming %t, publishing on %s every %d s, class a wants %s", seconds, r.now.Unix(), r.consuming,
		r.publisher, r.period, map[bool]v1alpha1.SplitHome{true: v1alpha1.HomeSource, false: v1alpha1.HomeTarget}[r.in.Split.Spec.Classes[0].RollBack])
}

// A queue with x-expires delivers all that it delivers on the untouched broker, wherever its publishers are, and whether one of them
// declares it or another application. When nobody uses it any more it goes from all clusters, although messages keep coming,
// and a delay queue once they have stopped.
func TestAQueueThatExpiresLosesNoMessage(t *testing.T) {
	for seed := *first; seed < *first+*seeds/10; seed++ {
		r, err := newExpiryRun(seed)
		if err != nil {
			t.Fatal(err)
		}
		r.pass(60)
		chance := rand.New(rand.NewPCG(seed, 1))
		somewhere := func() string { return append([]string{""}, Clusters...)[chance.IntN(1+len(Clusters))] }
		if r.kept = seed%4 > 1; r.kept {
			r.declares, r.keeper, r.period = false, somewhere(), 0
			r.pass(90)
		}
		r.period, r.second = 1, somewhere()
		story := []string{fmt.Sprintf(" a start with the keeper on %q and a second publisher on %q", r.keeper, r.second)}
		for len(story) <= 8 {
			story = append(story, "\n"+r.change(chance))
		}
		r.consuming, r.period, r.second = true, 0, ""
		r.pass(120)
		if maps.DeleteFunc(r.expected, func(n int, _ bool) bool { return r.received[n] }); len(r.expected) > 0 {
			t.Fatalf("seed %d loses the messages %v after%s", seed, slices.Sorted(maps.Keys(r.expected)), story)
		}
		if r.consuming, r.declares, r.kept, r.period = false, false, false, 1; r.delaying() {
			r.period = 0
		}
		r.pass(1500)
		for _, name := range Clusters {
			for _, q := range r.clusters[name].Queues {
				if q.Name == expiring || strings.HasSuffix(q.Name, "-out") || len(r.last.Problems) > 0 {
					t.Fatalf("seed %d leaves %s on %s, with the problems %q, after%s", seed, q.Name, name, r.last.Problems, story)
				}
			}
		}
	}
}

func TestAnAbandonedQueueWithMessagesFromSeveralClustersIsNamed(t *testing.T) {
	r, err := newExpiryRun(1)
	if err != nil {
		t.Fatal(err)
	}
	r.pass(60)
	r.consuming, r.declares, r.publisher, r.second = false, false, "a", "b"
	if r.pass(900); !slices.ContainsFunc(r.last.Warnings, func(w string) bool { return strings.Contains(w, "if it is abandoned") }) {
		t.Errorf("the warnings are %q", r.last.Warnings)
	}
}

// An application that only declares a queue leaves the cluster of its publisher at any time, without a cutover. No message is lost, or
// the loss is a problem.
func TestACopyThatExpiredWhileTheQueueWasInUseIsAProblem(t *testing.T) {
	outcomes := map[bool]int{}
	for after := 0; after < 900; after += 30 {
		r, err := newExpiryRun(1)
		if err != nil {
			t.Fatal(err)
		}
		r.pass(60)
		r.consuming, r.declares, r.kept = false, false, true
		r.pass(after)
		r.keeper = "a"
		r.pass(600)
		r.consuming, r.period = true, 0
		r.pass(120)
		lost := len(r.received) < len(r.expected)
		if outcomes[lost]++; lost != slices.ContainsFunc(r.last.Problems, func(p string) bool { return strings.Contains(p, "expired on old with") }) {
			t.Errorf("after %d s, %d of %d messages arrive, and the problems are %q", after, len(r.received), len(r.expected), r.last.Problems)
		}
	}
	if len(outcomes) < 2 {
		t.Errorf("want runs with and without a loss, got %v", outcomes)
	}
	t.Log(outcomes)
}

// A poller that returns at any time gets the messages that wait in outboxes as soon as a consumer would.
func TestAPollerEndsTheTestsOfAQueue(t *testing.T) {
	for after := 300; after < 1200; after += 60 {
		r, err := newExpiryRun(1)
		if err != nil {
			t.Fatal(err)
		}
		r.pass(60)
		r.consuming, r.publisher = false, "a"
		r.pass(after)
		r.period, r.kept, r.keeper = 0, true, "a"
		for home := r.clusters[Source]; len(r.received) < len(r.expected)+len(r.untouched.content(expiring).messages); {
			r.bind(home)
			home.content(expiring).polled++
			for _, m := range home.take(expiring) {
				r.received[m.number] = true
			}
			if r.pass(1); home.content(expiring).polled > 30 {
				t.Fatalf("after %d s without a consumer, 30 polls get %d messages", after, len(r.received))
			}
		}
	}
}

// An application pauses until its queue has expired with messages, as on one broker, and then declares it again.
func TestAQueueThatExpiredUnusedIsNoProblem(t *testing.T) {
	r, err := newExpiryRun(1)
	if err != nil {
		t.Fatal(err)
	}
	r.pass(60)
	r.consuming = false
	r.pass(30)
	for r.period = 0; r.clusters[Source].queue(expiring) != nil; {
		r.pass(6)
	}
	r.period = 1
	if r.pass(60); len(r.last.Problems) > 0 || !strings.Contains(strings.Join(r.last.Warnings, " "), "is in use again") {
		t.Errorf("the problems are %q, and the warnings %q", r.last.Problems, r.last.Warnings)
	}
}

// The status warns for as long as only declarations keep a queue alive, wherever its applications are.
func TestAQueueThatIsOnlyDeclaredIsNamed(t *testing.T) {
	for _, publisher := range []string{Source, "a"} {
		for _, keeper := range []string{Source, "a", "b"} {
			r, err := newExpiryRun(1)
			if err != nil {
				t.Fatal(err)
			}
			want := func(named bool, seconds int) {
				t.Helper()
				if r.pass(seconds); strings.Contains(strings.Join(r.last.Warnings, " "), "only declarations keep it") != named {
					t.Errorf("published on %s, declared on %s, consumed %t: the warnings are %q", publisher, keeper, r.consuming, r.last.Warnings)
				}
			}
			r.pass(60)
			r.consuming, r.declares, r.kept, r.publisher, r.keeper = false, false, true, publisher, keeper
			want(true, 900)
			want(true, 50)
			r.consuming = true
			want(false, 30)
			r.consuming, r.kept = false, false
			want(false, 400)
		}
	}
}
