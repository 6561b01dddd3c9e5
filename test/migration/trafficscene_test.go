//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// trafficScene has applications with a user each, which connect through the Services of classes.
type trafficScene struct {
	*mesh
	from    *tenant
	apps    map[string]*steadyApp
	running sync.WaitGroup
	// heldBack keeps the applications from connecting to any target.
	heldBack atomic.Bool
}

type steadyApp struct {
	work steadyWork
	stop context.CancelFunc
	// done counts the messages that it has sent or handled.
	done atomic.Int64
}

// steadyWork uses one connection. The application connects again when it returns.
type steadyWork func(ctx context.Context, connection *amqp.Connection, channel *amqp.Channel, done *atomic.Int64)

func newTrafficScene(t *testing.T, namespace, from, to string, classes ...v1alpha1.SplitClass) *trafficScene {
	plugins := split.LinkPlugins()
	m := layout{source: from, target: to, plugins: plugins, sourcePlugins: plugins}.start(t, namespace, classes...)
	s := &trafficScene{mesh: m, from: newTenant(t, m.brokers[source], namespace), apps: map[string]*steadyApp{}}
	t.Cleanup(s.running.Wait)
	must(t, s.from.api.PermitAll(t.Context(), m.brokers[source].Username, namespace))
	return s
}

// deploy starts an application, whose user and connections have its name.
func (s *trafficScene) deploy(name, class string, work steadyWork) {
	must(s.t, s.from.api.PutUser(s.t.Context(), broker.User{Name: name, Password: "secret"}))
	must(s.t, s.from.api.PermitAll(s.t.Context(), name, s.from.vhost))
	s.apps[name] = &steadyApp{work: work, stop: func() {}}
	s.point(name, class)
}

// point restarts an application with the Service of a class.
func (s *trafficScene) point(name, class string) {
	app := s.apps[name]
	app.stop()
	ctx, stop := context.WithCancel(s.t.Context())
	app.stop = stop

	s.running.Go(func() {
		for ; ctx.Err() == nil; sleep(ctx, time.Second) {
			cluster := cmp.Or(s.resolve(ctx, s.from.vhost, class), source)
			if cluster == source || !s.heldBack.Load() {
				s.connectOnce(ctx, name, cluster, app)
			}
		}
	})
}

func (s *trafficScene) connectOnce(ctx context.Context, name, cluster string, app *steadyApp) {
	address := fmt.Sprintf("amqp://%s:secret@%s/%s", name, s.brokers[cluster].Target().Hosts, s.from.vhost)
	connection, err := amqp.DialConfig(address, amqp.Config{Heartbeat: time.Minute, Properties: amqp.Table{"connection_name": name}})
	if err != nil {
		return
	}
	defer connection.Close()
	defer context.AfterFunc(ctx, func() { _ = connection.Close() })()

	if channel, err := connection.Channel(); err == nil {
		app.work(ctx, connection, channel, &app.done)
	}
}

// sendsSteadily publishes with confirms at a rate, until it has sent so many messages on its connection; -1 for no end.
func sendsSteadily(exchange, key string, perSecond, messages int) steadyWork {
	return func(ctx context.Context, _ *amqp.Connection, channel *amqp.Channel, done *atomic.Int64) {
		if channel.Confirm(false) != nil {
			return
		}
		pace := time.NewTicker(time.Second / time.Duration(perSecond))
		defer pace.Stop()

		for sent := 0; sent != messages && ctx.Err() == nil; sent++ {
			<-pace.C
			confirm, err := channel.PublishWithDeferredConfirm(exchange, key, false, false, amqp.Publishing{})
			if err != nil || !confirm.Wait() {
				return
			}
			done.Add(1)
		}
	}
}

func acknowledgesAll(queues ...string) steadyWork {
	return func(_ context.Context, _ *amqp.Connection, channel *amqp.Channel, done *atomic.Int64) {
		var consumers sync.WaitGroup
		defer consumers.Wait()

		for _, queue := range queues {
			deliveries, err := channel.Consume(queue, "", false, false, false, false, nil)
			if err != nil {
				return
			}
			consumers.Go(func() {
				for d := range deliveries {
					_ = d.Ack(false)
					done.Add(1)
				}
			})
		}
	}
}

// allWork waits until some applications have each sent or handled more messages.
func (s *trafficScene) allWork(names ...string) {
	s.t.Helper()
	before := map[string]int64{}
	for _, name := range names {
		before[name] = s.apps[name].done.Load()
	}
	for _, name := range names {
		until(s.t, name+" works", func() bool { return s.apps[name].done.Load() >= before[name]+3 })
	}
}

// put changes a cluster as its administrator.
func (s *trafficScene) put(cluster, path, body string) {
	s.t.Helper()
	at := s.brokers[cluster].Target()
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodPut, at.URL+"/api/"+path, strings.NewReader(body))
	must(s.t, err)
	request.SetBasicAuth(at.Username, at.Password)
	request.Header.Set("Content-Type", "application/json")

	response, err := http.DefaultClient.Do(request)
	must(s.t, err)
	defer response.Body.Close()
	if response.StatusCode >= http.StatusMultipleChoices {
		s.t.Fatalf("PUT %s: %s", path, response.Status)
	}
}
