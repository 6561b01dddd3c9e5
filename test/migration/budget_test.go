//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/test/brokers"
)

const (
	smallBudget = 24 << 20
	parcel      = 16 << 10
)

// offer publishes messages one by one until one is rejected, and returns how many were confirmed. Their IDs count from first.
func (v *tenant) offer(queue string, first, most int) (confirmed int) {
	v.t.Helper()
	return v.offerTo("ev", queue, first, most)
}

func (v *tenant) offerTo(exchange, key string, first, most int) (confirmed int) {
	v.t.Helper()
	channel, done := v.channel()
	defer done()
	must(v.t, channel.Confirm(false))
	for ; confirmed < most; confirmed++ {
		confirm, err := channel.PublishWithDeferredConfirm(exchange, key, false, false,
			amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: fmt.Sprint(first + confirmed), Body: make([]byte, parcel)})
		if must(v.t, err); !confirm.Wait() {
			break
		}
	}
	return confirmed
}

// budgetScene has queues of class a on its target, and their relays on the source, or the other way round.
type budgetScene struct {
	*mesh
	home, away *tenant
	// sent counts the confirmed messages of each queue.
	sent map[string]int
}

// Relays of both types, outboxes and queues of federation and of replies stay within their budget, and pass on the rejections of a full queue.
func TestVersionsOfABudget(t *testing.T) {
	versionsLong(t)
	for _, c := range []struct {
		source, target string
		stays          bool
	}{{"3.10.8", "4.3.6", false}, {"3.13.7", "4.1.3", false}, {"3.13.7", "4.1.3", true}, {"4.1.3", "3.13.7", true}, {"4.1.3", "4.3.6", true}} {
		t.Run(fmt.Sprintf("%s-%s-%.1s", c.source, c.target, fmt.Sprint(c.stays)), func(t *testing.T) {
			t.Parallel()
			plugins := split.LinkPlugins()
			s := newBudgetScene(t, layout{source: c.source, target: c.target, plugins: plugins, sourcePlugins: plugins}, c.stays)
			defer s.subscribe()()
			s.backPressure()
			s.withoutOperator()
			s.withOperator()
			s.belowItsUse()
			s.mended()
			s.alarm()
			if c.stays {
				s.cutOverWithoutLinks()
			}
			s.opensWhenDeleted()
		})
	}
}

func newBudgetScene(t *testing.T, l layout, stays bool) *budgetScene {
	budget := resource.NewQuantity(smallBudget, resource.BinarySI)
	m := l.start(t, "b"+nameOf(t), v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, RollBack: stays, RelayBudget: budget})
	m.object.Spec.SourceRelayBudget, m.object.Spec.ReplyExchanges = budget, []string{"rpc"}
	from := newTenant(t, m.brokers[source], "budget")
	must(t, from.api.PermitAll(t.Context(), m.brokers[source].Username, from.vhost))
	from.exchange("ev", "direct", nil)
	from.exchange("rpc", "direct", nil)
	for name, arguments := range map[string]table{"a.plain": nil, "a.full": nil, "a.newest": nil, "a.dead": nil, "a.second": nil, "a.third": nil,
		"a.counted": {"x-queue-type": "quorum", "x-delivery-limit": int64(2)}} {
		from.queue(name, arguments, "ev", name)
	}
	from.policy("full", "a.full", table{"max-length": int64(100), "overflow": "reject-publish"})
	from.policy("newest", "a.newest", table{"max-length": int64(100), "dead-letter-exchange": "ev", "dead-letter-routing-key": "a.dead"})
	from.policy("dead", "a.dead", table{"max-length": int64(100)})
	m.apply()
	m.approve()
	if all := m.object.Status.Plan.RelayBudgets; len(all) != 2 || *all[0].Bytes != smallBudget || *all[1].Bytes != smallBudget {
		t.Errorf("the plan has the budgets %+v", all)
	}
	s := &budgetScene{mesh: m, home: m.on("a", from), away: from, sent: map[string]int{}}
	if m.awaitTrue(v1alpha1.ConditionRelaysHealthy); stays {
		s.home, s.away = s.away, s.home
	} else {
		m.awaitTrue(v1alpha1.ConditionReady)
	}
	return s
}

func (s *budgetScene) offer(queue string, most int) (confirmed int) {
	confirmed = s.away.offer(queue, s.sent[queue], most)
	s.sent[queue] += confirmed
	return confirmed
}

// fillHome fills a queue that rejects, and waits until its relay does so too.
func (s *budgetScene) fillHome() {
	s.sent["a.full"] = s.home.offer("a.full", 0, 4000)
	began := time.Now()
	until(s.t, "the relay rejects", func() bool { return s.offer("a.full", 1) == 0 || !sleep(s.t.Context(), time.Second) })
	s.t.Logf("the relay rejected %.0f s after its queue was full", time.Since(began).Seconds())
	s.degraded("a.full", "max-length")
}

func (s *budgetScene) backPressure() {
	s.fillHome()
	if more := s.offer("a.full", 4000); more > 10 {
		s.t.Errorf("the relay of a full queue confirmed %d more messages", more)
	}
	s.home.gets("a.full", s.sent["a.full"], "a.full")
	s.sent["a.full"] = 0
	until(s.t, "the relay accepts again", func() bool { return s.offer("a.full", 1) == 1 || !sleep(s.t.Context(), time.Second) })
	s.home.gets("a.full", 1, "a.full")
	s.awaitTrue(v1alpha1.ConditionRelaysHealthy)
}

// subscribe starts a temporary subscriber at home, and waits until federation serves it.
func (s *budgetScene) subscribe() (done func()) {
	_, _, deliveries, done := s.home.subscribe("ev", "heard")
	until(s.t, "the subscriber hears the other cluster", func() bool {
		s.offer("heard", 1)
		select {
		case <-deliveries:
			return true
		case <-time.After(time.Second):
			return false
		}
	})
	return done
}

// withoutOperator kills the operator and cuts the links. The brokers keep each relay within its limit.
func (s *budgetScene) withoutOperator() {
	s.operator.Kill()
	s.eachLine((*brokers.Line).Cut)
	until(s.t, "the links have noticed", func() bool {
		queues, err := s.away.api.Queues(s.t.Context(), s.away.vhost, broker.WithStatistics)
		return err == nil && !slices.ContainsFunc(queues, func(q broker.Queue) bool {
			return q.Name != "a.counted" && (q.Consumers == nil || *q.Consumers > 0) // its intake stays
		})
	})
	// The queue a.newest drops its oldest messages at home, where consumers might have taken them in time.
	for _, queue := range []string{"a.plain", "a.newest"} {
		if n := s.offer(queue, 4000); n == 0 || n == 4000 {
			s.t.Errorf("the relay of %s confirmed %d of 4000 messages", queue, n)
		}
	}
	if n := s.offer("heard", 2000); n != 2000 {
		s.t.Errorf("%d of 2000 messages for a temporary subscriber were confirmed, although the oldest are to be dropped", n)
	}
	s.away.offerTo("rpc", "caller", 0, 2000)
	sleep(s.t.Context(), 2*s.settings.Poll) // for the statistics
	held, each := s.held()
	s.t.Logf("without the operator, the cluster holds %d of %d bytes: %v", held, smallBudget, each)
	if slices.Max(slices.Collect(maps.Values(each)))*parcel > smallBudget || each["federation:"] == 0 {
		s.t.Error("one queue exceeds the budget, or federation holds nothing")
	}
	if kept := each["a.newest"]; kept != int64(s.sent["a.newest"]) {
		s.t.Errorf("the relay of a.newest holds %d of %d confirmed messages", kept, s.sent["a.newest"])
	}
	s.purgeOtherQueues()
}

// purgeOtherQueues brings the use below the budget again. It leaves no forwarded reply, which would expire while later steps count.
func (s *budgetScene) purgeOtherQueues() {
	channel, done := s.away.channel()
	defer done()
	queues, err := s.away.api.Queues(s.t.Context(), s.away.vhost)
	must(s.t, err)

	replies := 0
	for _, q := range slices.DeleteFunc(queues, func(q broker.Queue) bool { return q.Name == "a.plain" }) {
		purged, err := channel.QueuePurge(q.Name, false)
		must(s.t, err)
		if strings.HasSuffix(q.Name, "-reply") {
			replies += purged
		}
	}
	if replies == 0 {
		s.t.Error("no forwarded reply waits")
	}

	s.offer("a.newest", 30)
	s.offer("heard", 30)
}

func (m *mesh) eachLine(do func(*brokers.Line)) {
	for _, line := range m.lines {
		do(line)
	}
}

// gauge returns the sum of a metric of the budgets over both clusters.
func (s *budgetScene) gauge(name string) int64 {
	sum, err := s.operator.Sum(s.t.Context(), "warren_clustersplit_relay_budget_"+name, nil)
	must(s.t, err)
	return int64(sum)
}

// withOperator fills the relays as far as the operator moves room to them.
func (s *budgetScene) withOperator() {
	s.program.start()
	until(s.t, "the budget is used up", func() bool {
		accepted := s.offer("a.plain", 100) + s.offer("a.counted", 10)
		held, _ := s.held()
		return sleep(s.t.Context(), time.Second) && accepted == 0 && held > smallBudget/10*7
	})
	s.warns("of the relay budget of")
	sleep(s.t.Context(), 2*s.settings.Poll)
	held, each := s.held()
	if s.t.Logf("with the operator, the cluster holds %d of %d bytes: %v", held, smallBudget, each); held > smallBudget+smallBudget/8 {
		s.t.Error("the budget is exceeded by more than reaches the outbox of a.counted between two readings")
	}
	if bytes, used := s.gauge("bytes"), s.gauge("used_bytes"); bytes != 2*smallBudget || used < held-held/8 || used > held+held/8 {
		s.t.Errorf("the metrics report %d of %d bytes", used, bytes)
	}
}

// belowItsUse leaves the relays without limits, as earlier releases did, and sets a budget below what they hold. They drop nothing.
func (s *budgetScene) belowItsUse() {
	before, _ := s.held()
	s.operator.Kill()
	policies, err := s.away.api.Policies(s.t.Context(), s.away.vhost)
	must(s.t, err)
	for _, p := range policies {
		if p.Definition["max-length"] != nil && ownership.OfName(p.Name) == ownership.Split {
			delete(p.Definition, "max-length")
			delete(p.Definition, "overflow")
			p.Definition["max-length-bytes"] = link.NoLimit
			must(s.t, s.away.api.PutPolicy(s.t.Context(), p))
		}
	}
	s.setBudget(1<<20, s.program.start)
	until(s.t, "the relay rejects again", func() bool { return s.offer("a.plain", 20) == 0 || !sleep(s.t.Context(), time.Second) })
	sleep(s.t.Context(), 2*s.settings.Poll)
	if after, each := s.held(); after < before {
		s.t.Errorf("the cluster held %d bytes, and now holds %d: %v", before, after, each)
	}
	s.setBudget(smallBudget, func() {})
}

func (s *budgetScene) setBudget(bytes int64, then func()) {
	s.edit(func(o *v1alpha1.ClusterSplit) {
		o.Spec.SourceRelayBudget = resource.NewQuantity(bytes, resource.BinarySI)
		o.Spec.Classes[0].RelayBudget = o.Spec.SourceRelayBudget
	})
	then()
	s.await("the status has the new budget", func(is *v1alpha1.ClusterSplitStatus) bool {
		return slices.ContainsFunc(is.Relays.Budgets, func(b v1alpha1.RelayBudget) bool { return *b.Bytes == bytes })
	})
}

func (s *budgetScene) mended() {
	s.eachLine((*brokers.Line).Mend)
	for _, queue := range []string{"a.plain", "a.counted"} {
		s.home.gets(queue, s.sent[queue], queue)
		until(s.t, "the relay accepts again", func() bool { return s.offer(queue, 1) == 1 || !sleep(s.t.Context(), time.Second) })
	}
	s.awaitTrue(v1alpha1.ConditionRelaysHealthy)
}

// alarm blocks the home. The links then collect messages that no length limit counts, until the operator removes them.
func (s *budgetScene) alarm() {
	watermark := func(fraction string) {
		_, err := s.home.at.Run("rabbitmqctl", "set_vm_memory_high_watermark", fraction)
		must(s.t, err)
	}
	queues := []string{"a.second", "a.third"}
	watermark("0.0001")
	until(s.t, "the relays reject, or a link within RabbitMQ 4.1 has ignored the alarm", func() bool {
		most := 8
		if held, _ := s.held(); held < smallBudget/3 {
			most = 30
		}
		return s.offer(queues[0], most)+s.offer(queues[1], most) == 0 || s.sent[queues[0]] > 1100 || !sleep(s.t.Context(), time.Second)
	})
	sleep(s.t.Context(), 2*s.settings.Poll)
	held, each := s.held()
	if s.t.Logf("during an alarm, the cluster holds %d of %d bytes: %v", held, smallBudget, each); held > smallBudget/2 {
		s.warns("are removed until the end of the")
		if n := s.offer(queues[0], 1000); n > 10 {
			s.t.Errorf("without its link, the relay confirmed %d more messages", n)
		}
	}
	watermark("0.4")
	for _, queue := range queues {
		s.home.gets(queue, s.sent[queue], queue)
	}
	s.awaitTrue(v1alpha1.ConditionRelaysHealthy)
}

// cutOverWithoutLinks changes the home while the lines are cut. The backlog on the previous home stays within its budget, and arrives later.
func (s *budgetScene) cutOverWithoutLinks() {
	const queue = "a.second"
	consume := func() (done func()) {
		channel, done := s.home.channel()
		_, err := channel.Consume("a.third", "", true, false, false, false, nil)
		must(s.t, err)
		return done
	}
	enters := func(phase v1alpha1.CutoverPhase) {
		s.await(string(phase), func(is *v1alpha1.ClusterSplitStatus) bool { return is.Classes[0].Phase == phase })
	}
	leave := consume()
	sleep(s.t.Context(), 2*s.settings.Poll) // for the statistics
	s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.Classes[0].RollBack = false })
	enters(v1alpha1.CutoverSwitching)
	s.eachLine((*brokers.Line).Cut)
	s.home, s.away, s.sent[queue] = s.away, s.home, 0
	s.offer(queue, 100)
	defer consume()()
	leave()
	enters(v1alpha1.CutoverDraining)
	until(s.t, "the previous home rejects", func() bool { return s.offer(queue, 15) == 0 || !sleep(s.t.Context(), time.Second) })
	if held := s.sent[queue] * parcel; held > smallBudget {
		s.t.Errorf("the previous home has confirmed %d bytes", held)
	}
	s.eachLine((*brokers.Line).Mend)
	s.home.gets(queue, s.sent[queue], queue)
	s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy)
}

// opensWhenDeleted deletes the split while a relay rejects, which nothing would end afterwards.
func (s *budgetScene) opensWhenDeleted() {
	s.fillHome()
	s.orphan()
	until(s.t, "the relay accepts again", func() bool { return s.offer("a.full", 5) == 5 || !sleep(s.t.Context(), time.Second) })
	s.home.gets("a.full", s.sent["a.full"], "a.full")
}

// held returns the bytes on the cluster that has the relays, and the messages of each queue by the first word of its name.
func (s *budgetScene) held() (bytes int64, each map[string]int64) {
	queues, err := s.away.api.Queues(s.t.Context(), s.away.vhost)
	must(s.t, err)
	each = map[string]int64{}
	for _, q := range slices.DeleteFunc(queues, func(q broker.Queue) bool { return q.Messages == nil }) {
		bytes, each[strings.Fields(q.Name)[0]] = bytes+*q.Messages*parcel, *q.Messages
	}
	return bytes, each
}
