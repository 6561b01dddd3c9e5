package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/operator"
)

const (
	namespace = "bench-migration"
	oldSecret = "old"
	newSecret = "new"
	// backlog is the queue that is moved.
	backlog = "backlog"
)

// end is one of the two brokers.
type end struct {
	*brokers.Broker
	api broker.Client
}

// pair is a real broker of 3.10, one of 4.3, and Warren.
type pair struct {
	*lab
	old, now end
	operator *operator.Operator
	// namespace has its objects, and names its brokers.
	namespace string
	// cabled: the broker of 3.10 is behind a network interface with an MTU of 1,500, as a pod is.
	cabled bool
}

// realBrokers measures how fast a backlog moves, and what Warren asks for.
func (l *lab) realBrokers(ctx context.Context) (err error) {
	p := &pair{lab: l, namespace: namespace}
	defer func() { err = errors.Join(err, p.stop()) }()
	if err := p.start(); err != nil {
		return err
	}
	if err := errors.Join(l.Connect(ctx, namespace, oldSecret, p.old.Target()), l.Secret(ctx, namespace, newSecret, p.now.Target())); err != nil {
		return err
	}
	if p.operator, err = l.Start(namespace, l.poll); err != nil {
		return err
	}
	defer p.operator.Stop()
	if l.rounds > 0 {
		err = p.compare(ctx)
	}
	if err == nil && l.moved > 0 {
		err = p.count(ctx)
	}
	if err != nil {
		err = fmt.Errorf("%w\n%s", err, p.operator.LogEnd())
	}
	return err
}

// start both brokers. stop is to be called also when it fails.
func (p *pair) start() (err error) {
	for version, into := range map[string]*end{"3.10.8": &p.old, "4.3.6": &p.now} {
		var arguments []string
		if p.cabled && into == &p.old {
			arguments = []string{"--link-rate", "10gbit"}
		}
		if into.Broker, err = brokers.Start(version, p.namespace+"-"+strings.ReplaceAll(version, ".", "-"), arguments...); err != nil {
			return err
		}
		if into.api, err = management.NewConnector(management.Options{CallTimeout: time.Minute}).Connect(into.Target()); err != nil {
			return err
		}
	}
	return nil
}

func (p *pair) stop() (err error) {
	for _, e := range []end{p.old, p.now} {
		if e.Broker != nil {
			err = errors.Join(err, e.Stop())
		}
	}
	return err
}

// mover begins to move the backlog of a vhost; done ends what it began.
type mover func(ctx context.Context, vhost string) (done func() error, err error)

// compare a QueueMigration with a bare shovel, in turns that change places, after a smaller one that is not counted.
func (p *pair) compare(ctx context.Context) error {
	if _, _, err := p.round(ctx, "warm-up", p.messages/10, p.bare); err != nil {
		return err
	}
	rates, ratios, begin := map[string]figures.Series{}, figures.Series(nil), figures.Series(nil)
	for i := range p.rounds {
		names := []string{"warren", "bare"}
		if i%2 > 0 {
			slices.Reverse(names)
		}
		for _, name := range names {
			by := p.bare
			if name == "warren" {
				by = p.warren
			}
			rate, first, err := p.round(ctx, fmt.Sprintf("%s-%d", name, i+1), p.messages, by)
			if err != nil {
				return err
			}
			if rates[name] = append(rates[name], rate); name == "warren" {
				begin = append(begin, first.Seconds())
			}
		}
		ratios = append(ratios, rates["warren"][i]/rates["bare"][i])
	}
	what := fmt.Sprintf("median of %d, %d messages of %d bytes from a classic queue of 3.10.8 to a quorum queue of 4.3.6", p.rounds, p.messages, p.size)
	p.report.AddSeries("backlog moved by Warren", rates["warren"], "messages/s", figures.Goal{}, what)
	p.report.AddSeries("backlog moved by a bare shovel", rates["bare"], "messages/s", figures.Goal{}, what)
	p.report.AddSeries("Warren by the bare shovel", ratios, "x", figures.AtLeast(0.9), fmt.Sprintf("from the first message to the last, in turns on the same brokers: %.2f", ratios))
	p.report.AddSeries("apply -> first message at the target", begin, "s", figures.Goal{}, "nobody consumes, which Warren believes after 15 s")
	return nil
}

// round moves a backlog in a vhost of its own, and says how many messages a second came, and when the first.
func (p *pair) round(ctx context.Context, vhost string, messages int, begin mover) (rate float64, first time.Duration, err error) {
	if err := p.prepare(ctx, vhost, backlog); err != nil {
		return 0, 0, err
	}
	if err := p.now.api.PutQueue(ctx, broker.Queue{VHost: vhost, Name: backlog, Type: broker.Quorum, Durable: true}); err != nil {
		return 0, 0, err
	}
	from, err := amqp.Dial(p.old.uri(vhost))
	if err != nil {
		return 0, 0, err
	}
	defer from.Close()
	if err := brokers.Fill(from, backlog, messages, [][]byte{bytes.Repeat([]byte{'x'}, p.size)}); err != nil {
		return 0, 0, err
	}
	began := time.Now()
	done, err := begin(ctx, vhost)
	if err != nil {
		return 0, 0, err
	}
	if rate, first, err = p.arrive(ctx, vhost, messages, began); err != nil {
		return 0, 0, err
	}
	return rate, first, errors.Join(done(), p.old.api.DeleteVHost(ctx, vhost), p.now.api.DeleteVHost(ctx, vhost))
}

// prepare a vhost on both brokers, with queues on the old one.
func (p *pair) prepare(ctx context.Context, vhost string, queues ...string) error {
	for _, e := range []end{p.old, p.now} {
		if err := errors.Join(e.api.PutVHost(ctx, vhost), e.api.PermitAll(ctx, e.Username, vhost)); err != nil {
			return err
		}
	}
	for _, name := range queues {
		if err := p.old.api.PutQueue(ctx, broker.Queue{VHost: vhost, Name: name, Durable: true}); err != nil {
			return err
		}
	}
	return nil
}

// uri of a vhost, with credentials.
func (e end) uri(vhost string) string { return e.AMQP + "/" + url.PathEscape(vhost) }

// arrive looks at the target's queue until all messages are there.
func (p *pair) arrive(ctx context.Context, vhost string, messages int, began time.Time) (rate float64, first time.Duration, err error) {
	to, err := amqp.Dial(p.now.uri(vhost))
	if err != nil {
		return 0, 0, err
	}
	defer to.Close()
	channel, err := to.Channel()
	if err != nil {
		return 0, 0, err
	}
	there := 0
	for time.Since(began) < p.patience {
		n, err := brokers.Ready(channel, backlog)
		now := time.Since(began)
		switch {
		case err != nil:
			return 0, 0, err
		case n > 0 && first == 0:
			first, there = now, n
		case n >= messages:
			return float64(messages-there) / (now - first).Seconds(), first, nil
		}
		select {
		case <-ctx.Done():
			return 0, 0, ctx.Err()
		case <-p.operator.Ended():
			return 0, 0, errors.New("the operator ended")
		case <-time.After(50 * time.Millisecond):
		}
	}
	return 0, 0, fmt.Errorf("vhost %s: not all of %d messages came within %s", vhost, messages, p.patience)
}

// bare is a dynamic shovel with the broker's defaults, which publishes by a connection within the cluster: the fastest way. It goes with its vhost.
func (p *pair) bare(ctx context.Context, vhost string) (done func() error, err error) {
	value, err := json.Marshal(map[string]any{"value": map[string]any{
		"src-protocol": "amqp091", "src-uri": p.old.uri(vhost), "src-queue": backlog,
		"dest-protocol": "amqp091", "dest-uri": "amqp:///" + url.PathEscape(vhost), "dest-queue": backlog,
	}})
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPut, p.now.Management+"/api/parameters/shovel/"+url.PathEscape(vhost)+"/bare", bytes.NewReader(value))
	if err != nil {
		return nil, err
	}
	request.SetBasicAuth(p.now.Username, p.now.Password)
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusCreated {
		return nil, fmt.Errorf("put a shovel: %s", answer.Status)
	}
	return func() error { return nil }, nil
}

// warren moves it by a QueueMigration.
func (p *pair) warren(ctx context.Context, vhost string) (done func() error, err error) {
	m := migrationOf(vhost, vhost, backlog)
	return func() error {
		if err := p.Kube.Delete(ctx, m); err != nil {
			return err
		}
		return p.until(ctx, m, "it is gone", func(err error) bool { return apierrors.IsNotFound(err) })
	}, p.Kube.Create(ctx, m)
}

func migrationOf(name, vhost string, queues ...string) *v1alpha1.QueueMigration {
	bySecret := func(name string) v1alpha1.SplitSource {
		return v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: name}}
	}
	m := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Spec: v1alpha1.QueueMigrationSpec{
		Source: bySecret(oldSecret), Target: bySecret(newSecret), VHost: vhost, WorkloadClass: "worker", ClientsDeclareQuorum: true,
		Strategy: v1alpha1.StrategyShovel, Quiet: metav1.Duration{Duration: 15 * time.Second},
	}}
	for _, queue := range queues {
		m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: queue, Type: v1alpha1.SplitToQuorum})
	}
	return m
}

// until something is true of a migration, or of the error with which it is read.
func (l *lab) until(ctx context.Context, m *v1alpha1.QueueMigration, what string, is func(error) bool) error {
	for began := time.Now(); time.Since(began) < l.patience; {
		if err := l.Kube.Get(ctx, client.ObjectKeyFromObject(m), m); is(err) {
			return nil
		} else if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(time.Second):
		}
	}
	return fmt.Errorf("QueueMigration %s: not within %s: %s; its status is %+v", m.Name, l.patience, what, m.Status)
}

// count what Warren asks of both brokers to move queues.
func (p *pair) count(ctx context.Context) error {
	const vhost = "count"
	queues := make([]string, p.moved)
	for i := range queues {
		queues[i] = fmt.Sprintf("queue-%03d", i)
	}
	if err := p.prepare(ctx, vhost, queues...); err != nil {
		return err
	}
	requests := func() (reads, writes float64, err error) {
		if reads, err = p.operator.Requests(ctx, http.MethodGet); err == nil {
			writes, err = p.operator.Requests(ctx, http.MethodPut, http.MethodPost, http.MethodDelete)
		}
		return reads, writes, err
	}
	reads, writes, err := requests()
	if err != nil {
		return err
	}
	began := time.Now()
	m := migrationOf(vhost, vhost, queues...)
	if err := p.Kube.Create(ctx, m); err != nil {
		return err
	}
	if err := p.until(ctx, m, "all queues have moved", func(error) bool { return meta.IsStatusConditionTrue(m.Status.Conditions, v1alpha1.ConditionReady) }); err != nil {
		return err
	}
	readsNow, writesNow, err := requests()
	if err != nil {
		return err
	}
	n := float64(p.moved)
	what := fmt.Sprintf("%d queues without messages, 10 at once, in %.0f s", p.moved, time.Since(began).Seconds())
	p.report.Add("broker writes to move a queue", (writesNow-writes)/n, "requests", figures.Goal{}, what)
	p.report.Add("broker reads to move a queue", (readsNow-reads)/n, "requests", figures.Goal{}, what+"; reads are of whole vhosts, every 3 s while queues move")
	return nil
}
