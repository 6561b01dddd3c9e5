package warren

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/client/clienttest"
)

// mover does by hand what moves queues in order: it asks publishers to hold, brings messages over, and takes the marker away.
type mover struct {
	*moving
	connection *amqp.Connection
	ch         *amqp.Channel
	brought    map[string]int // by queue
}

func newMover(t *testing.T, queues ...string) *mover {
	t.Helper()
	m := &mover{moving: newMoving(t, queues...), brought: map[string]int{}}
	connection, err := amqp.Dial(m.old.URL())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = connection.Close() })
	m.connection = connection
	if m.ch, err = connection.Channel(); err == nil {
		err = m.ch.ExchangeDeclare("m", "fanout", true, false, false, false, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// hold asks for it until no publisher is left on the old side.
func (m *mover) hold(atMost time.Duration) {
	m.t.Helper()
	returns := m.ch.NotifyReturn(make(chan amqp.Return, 1000))
	until(m.t, "a hold", func() bool {
		if err := m.ch.Publish("m", "", true, false, amqp.Publishing{Body: fmt.Append(nil, atMost.Milliseconds())}); err != nil {
			m.t.Fatal(err)
		}
		select {
		case <-returns:
			return true
		case <-time.After(20 * time.Millisecond):
			return false
		}
	})
}

// over takes the marker away, unless somebody publishes on the old side.
func (m *mover) over() bool {
	m.t.Helper()
	ch, err := m.connection.Channel()
	if err != nil {
		m.t.Fatal(err)
	}
	return ch.ExchangeDelete("m", true, false) == nil
}

// left are the messages of an old queue that were not brought over.
func (m *mover) left(queue string) []clienttest.Message {
	q, _ := m.old.Queue(queue)
	return q.Ready[m.brought[queue]:]
}

// bring what is in a queue over. It is counted and not purged: a publisher that is just coming back adds more meanwhile.
func (m *mover) bring(queue string) {
	m.t.Helper()
	left := m.left(queue)
	if err := m.new.Publish(queue, left...); err != nil {
		m.t.Fatal(err)
	}
	m.brought[queue] += len(left)
}

// cut publishers off, and not the mover.
func (m *moving) cut() {
	for _, c := range m.old.Connections() {
		if strings.HasSuffix(c.Name, "(publish)") {
			m.old.DropConnections(c.Name)
		}
	}
}

func (m *mover) announced(n int) {
	m.t.Helper()
	until(m.t, "publishers that announce themselves", func() bool {
		m.r.mu.Lock()
		defer m.r.mu.Unlock()
		seen := 0
		for who := range m.r.members {
			p := who.(*Publisher)
			p.mu.RLock()
			for _, h := range p.handovers {
				if h.on > 0 {
					seen++
				}
			}
			p.mu.RUnlock()
		}
		return seen == n
	})
}

// Two publishers, one of them cut off again and again, go to the new side at one moment: each queue there has all messages of each in order.
func TestAHandoverKeepsTheOrder(t *testing.T) {
	m := newMover(t, "worker.a", "worker.b")
	var stop atomic.Bool
	var wg sync.WaitGroup
	var sent [2]int
	queues := []string{"worker.a", "worker.b"}
	for i, queue := range queues {
		p := newPublisher(t, m.r, AutoBatch(), PublishChannels(2))
		wg.Go(func() {
			for ; !stop.Load(); sent[i]++ {
				if sent[i]%10 == 0 {
					time.Sleep(time.Millisecond) // at a rate at which the test's lists stay small
				}
				async(t, p, to(queue, fmt.Sprint(sent[i])))
			}
			if err := p.Flush(soon(t)); err != nil {
				t.Error(err)
			}
		})
	}
	m.old.WaitFor(t, "some on the old side", func() bool { ready, _ := m.old.Depth("worker.a"); return ready > 50 })
	m.to("Handover")
	m.announced(2)
	for range 5 {
		m.cut()
		time.Sleep(10 * time.Millisecond) // at any point of a new connection
	}
	for held := false; !held; held = m.over() { // one that is just coming back publishes there again
		m.hold(10 * time.Second)
		for _, queue := range queues {
			m.bring(queue)
		}
	}
	m.new.WaitFor(t, "more on the new side", func() bool { return m.new.Counters().Published > 100 })
	stop.Store(true)
	wg.Wait()
	for i, queue := range queues {
		if left := len(m.left(queue)); left > 0 {
			t.Errorf("%s: %d messages came to the old side after publishers had left it", queue, left)
		}
		if got := unique(bodies(m.new, queue)); !slices.Equal(got, numbers(sent[i])) {
			t.Errorf("%s: lost or reordered: %d of %d", queue, len(got), sent[i])
		}
	}
	// The routes follow later, and change nothing.
	m.to("Settled")
	m.old.WaitFor(t, "no publisher on the old side", func() bool { return len(m.old.Connections()) == 1 })
}

// Who asked publishers to hold dies: they go on where they were, in order, and hold again when they are asked again.
func TestAHoldEndsByItself(t *testing.T) {
	m := newMover(t, "worker.a")
	p := newPublisher(t, m.r)
	async(t, p, to("worker.a", "0"))
	m.to("Handover")
	m.announced(1)
	m.hold(300 * time.Millisecond)
	began := time.Now()
	for i := range 9 {
		async(t, p, to("worker.a", fmt.Sprint(i+1)))
	}
	if err := p.Flush(soon(t)); err != nil {
		t.Fatal(err)
	}
	if took := time.Since(began); took < 100*time.Millisecond {
		t.Errorf("they went on after %s", took)
	}
	if got := bodies(m.old, "worker.a"); !slices.Equal(got, numbers(10)) {
		t.Errorf("on the old side are %v", got)
	}
	m.hold(10 * time.Second)
	c := async(t, p, to("worker.a", "10"))
	m.bring("worker.a")
	if !m.over() {
		t.Error("it publishes on the old side")
	}
	if err := c.Wait(soon(t)); err != nil {
		t.Fatal(err)
	}
	if got := bodies(m.new, "worker.a"); !slices.Equal(got, numbers(11)) {
		t.Errorf("on the new side are %v", got)
	}
}

// The old cluster asks for a hold and does not confirm: nobody leaves it before the outcome of all is known.
func TestNobodyIsHandedOverWithUnconfirmedMessages(t *testing.T) {
	m := newMover(t, "worker.a")
	p := newPublisher(t, m.r)
	m.to("Handover")
	async(t, p, to("worker.a", "0"))
	m.announced(1)
	m.old.HoldConfirms()
	async(t, p, to("worker.a", "1"))
	m.old.WaitFor(t, "both", func() bool { return m.old.Counters().Published >= 2 })
	if err := m.ch.Publish("m", "", true, false, amqp.Publishing{Body: []byte("200")}); err != nil {
		t.Fatal(err)
	}
	async(t, p, to("worker.a", "2"))
	for end := time.Now().Add(400 * time.Millisecond); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		if m.over() {
			t.Fatal("no publisher was announced while messages were unconfirmed")
		}
	}
	m.old.ReleaseConfirms()
	if err := p.Flush(soon(t)); err != nil {
		t.Fatal(err)
	}
	if got := bodies(m.old, "worker.a"); !slices.Equal(got, numbers(3)) {
		t.Errorf("on the old side are %v", got)
	}
}

// Publishers that come when all is over, and those that were away meanwhile, find out by themselves.
func TestWhoComesLateIsHandedOver(t *testing.T) {
	m := newMover(t, "worker.a")
	m.to("Handover")
	away := newPublisher(t, m.r)
	if err := away.Publish(soon(t), to("worker.a", "0")); err != nil {
		t.Fatal(err)
	}
	m.old.RefuseConnections(true)
	m.cut()
	c := async(t, away, to("worker.a", "1"))
	if !m.over() {
		t.Error("somebody who is away publishes on the old side")
	}
	m.old.RefuseConnections(false)
	if err := c.Wait(soon(t)); err != nil {
		t.Fatal(err)
	}
	late := newPublisher(t, m.r)
	async(t, late, to("worker.a", "2"))
	if err := late.Close(soon(t)); err != nil { // also while it is still finding out
		t.Fatal(err)
	}
	if got := bodies(m.new, "worker.a"); !slices.Equal(got, numbers(3)[1:]) {
		t.Errorf("on the new side are %v", got)
	}
}

// A user who may not announce itself publishes where it did until the routes say otherwise.
func TestAPublisherThatMayNotAnnounceItself(t *testing.T) {
	m := newMoving(t, "worker.a")
	m.marker = "amq.reserved"
	told := make(chan error, 1)
	r := routerFor(t, []string{"RMQ_ROUTES_FILE=" + m.file, "RMQ_WORKER_HOSTS=" + m.new.Addr(), "RMQ_WORKER_OLD_HOSTS=" + m.old.Addr()},
		WithHooks(Hooks{RouteFailed: func(err error) { told <- err }}))
	m.to("Handover")
	p := newPublisher(t, r)
	if err := p.Publish(soon(t), to("worker.a", "0")); err != nil {
		t.Fatal(err)
	}
	if err := <-told; code(err) != amqp.AccessRefused {
		t.Error(err)
	}
	m.cut()
	if err := p.Publish(soon(t), to("worker.a", "1")); err != nil {
		t.Fatal(err)
	}
	if got := bodies(m.old, "worker.a"); !slices.Equal(got, numbers(2)) {
		t.Errorf("on the old side are %v", got)
	}
}
