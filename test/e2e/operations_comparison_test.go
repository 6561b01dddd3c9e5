//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/test/cluster"
)

var dayTwoKinds = []string{"WorkloadCluster", "QueuePolicy", "WorkloadUser", "ClusterSplit"}

// verify takes Ready at its word: once every object has it, the first probe has to behave as on the control.
func (d *dayTwo) verify(t *testing.T) {
	t.Helper()
	kinds := slices.DeleteFunc(slices.Clone(dayTwoKinds), func(kind string) bool { return d.reported[kind] })
	awaitProgress(t, "everything is Ready", notReady(kinds...))

	probe, err := d.sendProbe(t.Context())
	succeed(t, err)

	// The probe travels while the logins are tried.
	found := d.compareLogins(t.Context(), probe.clusters)
	d.awaitProbe(t.Context(), probe, spreadsWithin/2)

	// Later messages cross the same links, which gives a duplicate of the probe the time to arrive.
	d.wantTraffic(t)

	maps.Copy(found, d.compareDeliveries(t.Context(), probe))
	for subject, difference := range found {
		t.Errorf("under Ready, %s: %s", subject, difference)
		d.reported[subject] = true
	}
}

// awaitSpread gives Warren the time to notice a change in a broker, for which no status has a generation. verify reports what still differs.
func (d *dayTwo) awaitSpread(t *testing.T) {
	t.Helper()
	err := cluster.Wait(t.Context(), spreadsWithin, func(ctx context.Context) (string, error) {
		probe, err := d.sendProbe(ctx)
		if err != nil {
			return "", err
		}
		d.awaitProbe(ctx, probe, 4*time.Second)
		return d.compareDeliveries(ctx, probe).subjects(), nil
	})
	if err != nil {
		t.Log("the change has not spread:", err)
	}
}

// clusters returns those that applications may use: the home of each class, and the source until it retires.
func (d *dayTwo) clusters(ctx context.Context) (names []string, err error) {
	if d.layout.SourceRetention == nil {
		names = append(names, d.source.Name)
	}

	for _, class := range d.layout.Classes {
		home, err := clusterService(ctx, "shop-"+class.Name)
		if err != nil {
			return names, err
		}
		if !slices.Contains(names, home.Name) {
			names = append(names, home.Name)
		}
	}
	return names, nil
}

// sentProbe is one message for each routing key and cluster. The control got the same messages.
type sentProbe struct {
	prefix   string
	clusters []string
}

func (d *dayTwo) sendProbe(ctx context.Context) (probe sentProbe, err error) {
	d.probes++
	probe.prefix = fmt.Sprintf("#%d ", d.probes)
	probe.clusters, err = d.clusters(ctx)
	if err != nil {
		return probe, err
	}

	keys := map[brokerLogin][]string{}
	for name, q := range d.queues {
		keys[q.login()] = append(keys[q.login()], name)
	}

	for login, ownKeys := range keys {
		for _, name := range probe.clusters {
			send := func(channel *amqp.Channel) error {
				for _, key := range append(ownKeys, "all.accepted", rejectedKey, "all.but.unbound") {
					if err := publishConfirmed(ctx, channel, key, probe.prefix+name+":"+key); err != nil {
						return err
					}
				}
				return nil
			}
			err = errors.Join(err, login.use(ctx, "control", send), login.use(ctx, name, send))
		}
	}
	return probe, err
}

// awaitProbe returns when the deliveries are equal, or at the limit. Its caller compares them again.
func (d *dayTwo) awaitProbe(ctx context.Context, probe sentProbe, limit time.Duration) {
	_ = cluster.Wait(ctx, limit, func(context.Context) (string, error) {
		// The limit must not interrupt the collection of a dead letter, so this uses the outer context.
		return d.compareDeliveries(ctx, probe).subjects(), nil
	})
}

// controlDifferences says how each queue or login differs from the control's.
type controlDifferences map[string]string

func (c controlDifferences) subjects() string {
	return strings.Join(slices.Sorted(maps.Keys(c)), ", ")
}

func (d *dayTwo) compareDeliveries(ctx context.Context, probe sentProbe) controlDifferences {
	found := controlDifferences{}
	queues := slices.Collect(maps.Keys(d.queues))

	for queue := range d.deadLetterQueues {
		queues = append(queues, queue)

		err := d.onControl.collect(ctx, "control", queue)
		for _, name := range probe.clusters {
			err = errors.Join(err, d.onSplit.collect(ctx, name, queue))
		}
		if err != nil {
			found["reading "+queue] = err.Error()
		}
	}

	for _, queue := range queues {
		got := d.onSplit.sorted(queue, probe.prefix)
		want := d.onControl.sorted(queue, probe.prefix)

		// Each probe reaches every queue, so two empty queues prove nothing.
		equal := len(want) > 0 && slices.Equal(got, want)
		if !equal && !d.reported[queue] {
			found[queue] = fmt.Sprintf("the split delivered %q, and the control %q", got, want)
		}
	}
	return found
}

// compareLogins tries all logins at once, because RabbitMQ delays each refusal by three seconds.
func (d *dayTwo) compareLogins(ctx context.Context, clusters []string) controlDifferences {
	found := controlDifferences{}
	var mu sync.Mutex
	var running sync.WaitGroup

	for _, login := range d.logins {
		subject := fmt.Sprint("login ", login)
		if d.reported[subject] {
			continue
		}

		want := sync.OnceValue(func() string { return login.access(ctx, "control") })
		running.Go(func() { want() })

		for _, name := range clusters {
			running.Go(func() {
				got := login.access(ctx, name)
				if got == want() {
					return
				}

				mu.Lock()
				defer mu.Unlock()
				found[subject] += fmt.Sprintf("%s on %s, but %s on the control. ", got, name, want())
			})
		}
	}

	running.Wait()
	return found
}

// access describes what a login may do on a cluster.
func (l brokerLogin) access(ctx context.Context, service string) string {
	connected := false
	err := l.use(ctx, service, func(channel *amqp.Channel) error {
		connected = true
		return channel.ExchangeDeclare("events", amqp.ExchangeTopic, true, false, false, false, nil)
	})

	switch {
	case err == nil:
		return "may declare"
	case !hasReplyCode(err, amqp.AccessRefused):
		return fmt.Sprintf("unknown (%s: %v)", service, err)
	case connected:
		return "may only connect"
	default:
		return "refused"
	}
}
