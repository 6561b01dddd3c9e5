//go:build broker

package migration

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	warren "github.com/warren-mq/warren/client"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/test/brokers"
)

// account of what was confirmed and what was consumed.
type account struct {
	mu        sync.Mutex
	confirmed map[string]bool
	consumed  map[string]int
	longest   time.Duration
	publish   bool
	// slow is how long a consumer takes for a message.
	slow time.Duration
	// last number that was consumed, by the rest of the id, and the ids that came after later ones.
	last     map[string]int
	disorder []string
	// lateRedeliveries counts the entries of disorder that the broker marked as redelivered.
	lateRedeliveries int
}

func newAccount() *account {
	return &account{confirmed: map[string]bool{}, consumed: map[string]int{}, publish: true, last: map[string]int{}}
}

func (a *account) confirm(id string, began time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.confirmed[id] = true
	a.longest = max(a.longest, time.Since(began))
}

func (a *account) consume(id string, redelivered bool) {
	defer func() { time.Sleep(a.each()) }() // the work of an application on a message: with none, no queue would have a backlog that moves
	a.mu.Lock()
	defer a.mu.Unlock()
	a.consumed[id]++
	from, number, _ := strings.Cut(id, "-")
	n, _ := strconv.Atoi(number)
	if a.consumed[id] == 1 && n < a.last[from] {
		a.disorder = append(a.disorder, fmt.Sprintf("%s after %d", id, a.last[from]))
		if redelivered {
			a.lateRedeliveries++
		}
	}
	a.last[from] = max(a.last[from], n)
}

func (a *account) each() time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.slow
}

func (a *account) goesOn() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.publish
}

func (a *account) count() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return len(a.confirmed)
}

// end stops publishing, and waits until all that was confirmed is consumed. It answers how many messages were not.
func (a *account) end(t *testing.T) int {
	t.Helper()
	a.mu.Lock()
	a.publish, a.slow = false, 0
	a.mu.Unlock()
	missing := 0
	for end := time.Now().Add(2 * time.Minute); time.Now().Before(end); time.Sleep(100 * time.Millisecond) { // there is no event for what does not come
		missing = 0
		a.mu.Lock()
		for id := range a.confirmed {
			if a.consumed[id] == 0 {
				missing++
			}
		}
		a.mu.Unlock()
		if missing == 0 {
			return 0
		}
	}
	t.Errorf("%d of %d confirmed messages are lost", missing, a.count())
	return missing
}

// follower is an application with the client library.
func (s *scene) follower(ctx context.Context, apps *sync.WaitGroup) *account {
	s.t.Helper()
	a, router := newAccount(), s.router(ctx, apps, 300*time.Millisecond)
	publish(ctx, s.t, apps, router, "", a, toBoth...)
	consume(ctx, s.t, apps, router, a, "jobs", "mail")
	return a
}

// toBoth of the queues that applications with the client library have.
var toBoth = []warren.Message{{Queue: "jobs"}, {Exchange: "post", Key: "m"}}

func (s *scene) router(ctx context.Context, apps *sync.WaitGroup, every time.Duration) *warren.Router {
	s.t.Helper()
	return follow(ctx, s.t, apps, every, s.routes, "RMQ_OLD_RABBIT_USERNAME="+s.source.Username, "RMQ_OLD_RABBIT_PASSWORD="+s.source.Password, "RMQ_OLD_RABBIT_CA_FILE="+s.source.authority,
		"RMQ_WORKER_USERNAME="+s.target.Username, "RMQ_WORKER_PASSWORD="+s.target.Password)
}

// follow the routes: an application whose routes file is a ConfigMap, mounted, which a kubelet looks at every now and then.
func follow(ctx context.Context, t *testing.T, apps *sync.WaitGroup, every time.Duration, routes func() string, logins ...string) *warren.Router {
	t.Helper()
	path := filepath.Join(t.TempDir(), "routes.json")
	mount(path, routes)
	apps.Go(func() {
		for ctx.Err() == nil {
			select {
			case <-ctx.Done():
			case <-time.After(every):
				mount(path, routes)
			}
		}
	})
	router, err := warren.FromEnv(warren.Environ(append(logins, "RMQ_ROUTES_FILE="+path)), warren.Name(t.Name()))
	must(t, err)
	t.Cleanup(func() {
		ended, cancel := context.WithTimeout(context.Background(), 10*time.Second)
		defer cancel()
		_ = router.Close(ended)
	})
	return router
}

// publish to queues and exchanges until the account says otherwise. who is in the ids.
func publish(ctx context.Context, t *testing.T, apps *sync.WaitGroup, router *warren.Router, who string, a *account, all ...warren.Message) {
	t.Helper()
	publisher, err := router.Publisher(t.Context())
	must(t, err)
	for _, to := range all {
		apps.Go(func() {
			for i := 0; ctx.Err() == nil && a.goesOn(); i++ {
				message := to
				message.ID = fmt.Sprintf("%s%s%s%s-%d", who, to.Queue, to.Exchange, to.Key, i)
				began := time.Now()
				if publisher.Publish(ctx, message) == nil {
					a.confirm(message.ID, began)
				}
				time.Sleep(time.Duration(len(all)) * 5 / 2 * time.Millisecond) // 400 a second at most, to all together
			}
		})
	}
}

func consume(ctx context.Context, t *testing.T, apps *sync.WaitGroup, router *warren.Router, a *account, queues ...string) {
	for _, queue := range queues {
		apps.Go(func() {
			err := router.Consume(ctx, queue, func(_ context.Context, batch *warren.Batch) error {
				for _, m := range batch.Messages() {
					a.consume(m.ID, m.Redelivered)
				}
				return nil
			}, warren.Workers(1))
			if err != nil && ctx.Err() == nil {
				t.Errorf("consume %s: %v", queue, err)
			}
		})
	}
}

// mount the routes, whole or not at all.
func mount(path string, routes func() string) {
	if os.WriteFile(path+".new", []byte(routes()), 0o600) == nil {
		_ = os.Rename(path+".new", path)
	}
}

func (s *scene) routes() string {
	var routes corev1.ConfigMap
	for range 600 {
		if lab.Kube.Get(context.Background(), client.ObjectKey{Namespace: s.namespace, Name: s.object.Name + "-routes"}, &routes) == nil {
			break
		}
		time.Sleep(100 * time.Millisecond) // Warren makes it in its first pass
	}
	out := routes.Data[migration.KeyRoutes]
	for _, at := range []end{s.source, s.target} {
		direct := strings.Split(at.Hosts, ",")
		for i, told := range strings.Split(at.told.Hosts, ",") {
			out = strings.ReplaceAll(out, `"`+told+`"`, `"`+direct[i]+`"`)
		}
	}
	return out
}

// ignorant is an application that knows one address.
type ignorant struct {
	*account
	s    *scene
	ctx  context.Context
	apps *sync.WaitGroup
}

func (s *scene) plain(ctx context.Context, apps *sync.WaitGroup) *ignorant {
	p := &ignorant{account: newAccount(), s: s, ctx: ctx, apps: apps}
	p.consumeFrom(ctx, old)
	p.publishTo(ctx, old, "old")
	return p
}

// restart as a Deployment does it: new pods first, with the new address; the old ones go on for a while.
func (p *ignorant) restart() {
	p.consumeFrom(p.ctx, now)
	p.s.await("publishers are told to go", func(m *v1alpha1.QueueMigration) bool { return m.Status.Ledger != "" && m.Status.Ledger[2] == 'F' })
	p.publishTo(p.ctx, now, "new")
	select {
	case <-p.ctx.Done():
	case <-time.After(8 * time.Second): // old pods still publish
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.publish = false
}

func (p *ignorant) channel(ctx context.Context, at *brokers.Broker) *amqp.Channel {
	connection, err := amqp.Dial(at.AMQP + "/" + url.PathEscape(p.s.vhost))
	if err != nil {
		p.s.t.Error(err)
		return nil
	}
	context.AfterFunc(ctx, func() { _ = connection.Close() })
	channel, err := connection.Channel()
	if err == nil {
		err = channel.Confirm(false)
	}
	if err != nil {
		p.s.t.Error(err)
		return nil
	}
	return channel
}

func (p *ignorant) publishTo(ctx context.Context, at *brokers.Broker, who string) {
	channel := p.channel(ctx, at)
	p.apps.Go(func() {
		for i := 0; channel != nil && ctx.Err() == nil && p.goesOn(); i++ {
			id, began := fmt.Sprintf("%s-%d", who, i), time.Now()
			confirmation, err := channel.PublishWithDeferredConfirm("", "plain", false, false, amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: id})
			if err == nil && confirmation.Wait() {
				p.confirm(id, began)
			}
			time.Sleep(10 * time.Millisecond) // 100 a second at most
		}
	})
}

func (p *ignorant) consumeFrom(ctx context.Context, at *brokers.Broker) {
	channel := p.channel(ctx, at)
	if channel == nil {
		return
	}
	messages, err := channel.Consume("plain", "", false, false, false, false, nil)
	if err != nil {
		p.s.t.Error(err)
		return
	}
	p.apps.Go(func() {
		for m := range messages {
			p.consume(m.MessageId, m.Redelivered)
			_ = m.Ack(false)
		}
	})
}
