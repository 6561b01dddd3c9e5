//go:build broker

package advise_test

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/report"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestEveryMessageIsAccountedFor(t *testing.T) {
	t.Parallel()
	links := ",rabbitmq_shovel,rabbitmq_shovel_management,rabbitmq_federation,rabbitmq_federation_management"
	onEachVersion(t, "balance", []string{"--plugins", plugins + links}, func(l *loop) {
		l.symptoms = l.operatorFinds("refused-messages", "dropped-messages", "queue-near-limit", "link-down")
		l.round(slices.Concat(lossFaults, linkFaults)...)
		l.symptoms = nil
		l.duration = 14 * time.Second // each half spans a statistics interval
		l.round(slices.Concat(progressFaults, growthFaults)...)
		l.intendedBehaviour()
	})
}

// operatorFinds requires these rules, above a notice, from the readings that the operator takes for status.findings.
func (l *loop) operatorFinds(rules ...string) func() ([]string, func()) {
	return func() ([]string, func()) {
		sampler := (&advisetest.Recording{}).Record(l.sampler, l.broker.Target())
		var before advise.Reading
		l.eventually(time.Minute, func() error {
			l.must(sample.Sleep(l.Context(), l.duration))
			o, err := sampler.Glance(l.Context(), before)
			l.must(err)
			before = sample.Counters(o.After)
			r := advise.Evaluate(o, l.target)
			for _, rule := range rules {
				if i := position(r, rule); i < 0 || r.Findings[i].Severity == advise.Notice {
					return fmt.Errorf("the operator does not find %s:\n%s", rule, report.Text(r))
				}
			}
			return nil
		})
		return nil, func() {}
	}
}

// refusing fills a queue whose policy has overflow: reject-publish.
func refusing(arguments amqp.Table) fault {
	return fault{rule: "refused-messages", severity: advise.Critical, mentions: "jobs.full", provoke: func(a *application) cure {
		a.queue("jobs.full", arguments)
		a.send(a.lasting, "", "jobs.full", 40)
		return func(advise.Remedy) { a.work(a.lasting, "jobs.full") }
	}}
}

// dropping has a consumer that fails on each message of a queue without a dead-letter exchange. After the remedy, they must be kept.
func dropping(severity advise.Severity, cause string, arguments amqp.Table, requeue bool) fault {
	return fault{rule: "dropped-messages", severity: severity, mentions: "mail", provoke: func(a *application) cure {
		a.causes = []string{cause}
		a.queue("mail", arguments)
		a.publish(a.faulty, "", "mail", 1)
		a.handle(a.lasting, "mail", 5, func(d amqp.Delivery) { _ = d.Reject(requeue) })
		return func(r advise.Remedy) {
			a.render(r)
			a.eventually(time.Minute, func() error {
				if q, err := a.admin.Queue(a.lasting, a.vhost, "mail"); err != nil || q.Policy == nil || *q.Policy == "" {
					return fmt.Errorf("the queue has no policy yet: %w", err)
				}
				return nil
			})
			a.backlog("mail", 20)
		}
	}}
}

var lossFaults = []fault{
	refusing(amqp.Table{"x-max-length": 1}),
	refusing(amqp.Table{"x-max-length": 50, "x-queue-type": "quorum"}),
	refusing(amqp.Table{"x-max-length-bytes": 50*smallBody + 3}),
	{rule: "refused-messages", severity: advise.Critical, mentions: "jobs.full", provoke: func(a *application) cure {
		a.queue("jobs.full", amqp.Table{"x-max-length": 50})
		a.send(a.lasting, "", "jobs.full", 40)
		a.handle(a.lasting, "jobs.full", 5, func(d amqp.Delivery) { time.Sleep(200 * time.Millisecond); a.acknowledge(d) })
		return func(advise.Remedy) { a.work(a.lasting, "jobs.full") }
	}},
	{rule: "dropped-messages", severity: advise.Critical, mentions: "mail", provoke: func(a *application) cure {
		a.queue("mail", amqp.Table{"x-max-length": 100})
		a.publish(a.faulty, "", "mail", 4)
		return func(advise.Remedy) {
			a.work(a.lasting, "mail")
			a.send(a.lasting, "", "mail", 20)
		}
	}},
	dropping(advise.Critical, "requeue-loop", amqp.Table{"x-queue-type": "quorum", "x-delivery-limit": 2}, true),
	dropping(advise.Warning, "failing-consumers", nil, false),
	{rule: "dropped-messages", severity: advise.Critical, mentions: "amq.direct", provoke: func(a *application) cure {
		bind := func(key string) {
			a.setUp(func(setup *amqp.Channel) { a.must(setup.QueueBind("parked", key, "amq.direct", false, nil)) })
		}
		bind("failed")
		a.queue("mail", amqp.Table{"x-dead-letter-exchange": "amq.direct"})
		a.publish(a.faulty, "", "mail", 1)
		a.handle(a.lasting, "mail", 5, func(d amqp.Delivery) { _ = d.Reject(false) })
		return func(advise.Remedy) { bind("mail"); a.backlog("mail", 20) }
	}},
	{rule: "queue-near-limit", severity: advise.Warning, mentions: "80 of 100", provoke: func(a *application) cure {
		a.queue("jobs.full", amqp.Table{"x-max-length": 100})
		a.backlog("jobs.full", 80)
		return func(advise.Remedy) { a.work(a.lasting, "jobs.full") }
	}},
}

// retryQueue makes the dead letters of the queue work return to it.
func (a *application) retryQueue() {
	a.queue("work", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "retry"})
	a.queue("retry", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "work", "x-message-ttl": 1000})
}

var progressFaults = []fault{
	{rule: "requeue-loop", severity: advise.Warning, mentions: "jobs", provoke: func(a *application) cure { // a message kills its worker
		a.backlog("jobs", 568)
		every(a.faulty, 2*time.Second, func() {
			connection, err := amqp.DialConfig(a.broker.AMQP, amqp.Config{Vhost: a.vhost})
			if err != nil {
				return
			}
			defer connection.Close()
			if channel, err := connection.Channel(); err == nil && channel.Qos(1, 0, false) == nil {
				if deliveries, err := channel.Consume("jobs", "", false, false, false, false, nil); err == nil {
					<-deliveries
					time.Sleep(time.Second)
				}
			}
		})
		return func(advise.Remedy) {
			a.handle(a.lasting, "jobs", 200, func(d amqp.Delivery) {
				if d.MessageId == "1" {
					_ = d.Reject(false)
				} else {
					a.acknowledge(d)
				}
			})
		}
	}},
	{rule: "failing-consumers", severity: advise.Warning, mentions: `"retry"`, provoke: func(a *application) cure {
		a.retryQueue()
		a.backlog("work", 150)
		a.handle(a.faulty, "work", 200, func(d amqp.Delivery) { _ = d.Reject(false) })
		return func(advise.Remedy) { a.work(a.lasting, "work") }
	}},
	{rule: "no-consumers", severity: advise.Warning, mentions: "work", provoke: func(a *application) cure {
		a.retryQueue() // receiving dead letters does not make it a dead-letter queue

		// The rule needs the count of published messages, and RabbitMQ can lose the last statistics of a closed channel.
		_, publisher := a.channel(a.lasting, "publisher")
		a.must(publisher.Confirm(false))
		a.batch(publisher, "", "work", 1200)

		return func(advise.Remedy) { a.work(a.lasting, "work") }
	}},
	{rule: "uneven-consumers", severity: advise.Notice, mentions: "jobs", provoke: func(a *application) cure {
		a.backlog("jobs", 250)
		slow := func(d amqp.Delivery) { time.Sleep(time.Second); a.acknowledge(d) }
		received := make(chan struct{}, 250)
		a.handle(a.faulty, "jobs", 250, func(d amqp.Delivery) {
			if received <- struct{}{}; a.faulty.Err() == nil {
				slow(d)
			}
		})
		<-received
		<-received
		a.handle(a.faulty, "jobs", 250, slow)
		return func(r advise.Remedy) {
			for range 2 {
				a.handle(a.lasting, "jobs", a.printedNumber(r.Text, `between (\d+) and`), slow)
			}
		}
	}},
}

// address is that of the application's vhost, with a password.
func (a *application) address(password string) string {
	u, err := url.Parse(a.broker.AMQP)
	a.must(err)
	u.User, u.Path = url.UserPassword(a.broker.Username, password), "/"+a.vhost
	return u.String()
}

func (a *application) setParameter(component, value string) {
	_, err := a.broker.Run("rabbitmqctl", "set_parameter", "-p", a.vhost, component, "replica", value)
	a.must(err)
}

var linkFaults = []fault{
	{rule: "link-down", severity: advise.Warning, mentions: "shovel", provoke: func(a *application) cure {
		a.queue("jobs.moved", nil)
		a.backlog("jobs", 20)
		declare := func(password string) {
			a.setParameter("shovel", fmt.Sprintf(`{"src-uri": %q, "src-queue": "jobs", "dest-uri": %q, "dest-queue": "jobs.moved"}`,
				a.address(password), a.address(a.broker.Password)))
		}
		declare("outdated")
		return func(advise.Remedy) { declare(a.broker.Password) }
	}},
	{rule: "link-down", severity: advise.Warning, mentions: "auth_failure", provoke: func(a *application) cure {
		a.backlog("jobs", 20)
		declare := func(password string) {
			a.setParameter("federation-upstream", fmt.Sprintf(`{"uri": %q, "exchange": "amq.direct"}`, a.address(password)))
		}
		declare("outdated")
		a.policy("links", "^federation", 0, withLimits(nil))
		a.must(a.admin.PutPolicy(a.lasting, broker.Policy{VHost: a.vhost, Name: "federated", Pattern: "^amq.fanout$",
			ApplyTo: broker.ApplyToExchanges, Definition: map[string]any{"federation-upstream": "replica"}}))
		return func(advise.Remedy) { declare(a.broker.Password) }
	}},
}

// leaking creates an object for each request, until the application is corrected.
func leaking(rule, mentions string, create func(connection *amqp.Connection, channel *amqp.Channel, name string)) fault {
	return fault{rule: rule, severity: advise.Warning, mentions: mentions, provoke: func(a *application) cure {
		a.must(a.admin.(broker.Accounts).PutLimit(a.lasting, broker.Limit{Of: a.vhost, Name: broker.MaxQueues, Value: 900}))
		connection, channel := a.channel(a.faulty, "leaks")
		a.must(channel.Qos(10, 0, false))
		requests := 0
		every(a.faulty, 400*time.Millisecond, func() {
			requests++
			create(connection, channel, fmt.Sprint("jobs.", requests))
		})
		return a.corrected
	}}
}

var growthFaults = []fault{
	leaking("object-growth", broker.MaxQueues, func(_ *amqp.Connection, channel *amqp.Channel, name string) {
		_, _ = channel.QueueDeclare(name, true, false, false, false, nil)
	}),
	leaking("object-growth", "exchanges", func(_ *amqp.Connection, channel *amqp.Channel, name string) {
		_ = channel.ExchangeDeclare(name, "fanout", true, false, false, false, nil)
	}),
	leaking("object-growth", "bindings", func(_ *amqp.Connection, channel *amqp.Channel, name string) {
		_ = channel.QueueBind("jobs", name, "amq.direct", false, nil)
	}),
	leaking("object-growth", "consumers", func(_ *amqp.Connection, channel *amqp.Channel, name string) {
		_, _ = channel.Consume("jobs", name, false, false, false, false, nil)
	}),
	leaking("channel-leak", "channel_max", func(connection *amqp.Connection, _ *amqp.Channel, _ string) { _, _ = connection.Channel() }),
}

// intendedBehaviour has a delay queue whose messages have their own expiration, a queue of the newest messages, retries that succeed, and
// bursts through a queue with a limit. Three samples in a row must have only notices, with and without Prometheus.
func (l *loop) intendedBehaviour() {
	a := l.newApplication("intended", 0)
	a.queue("later", amqp.Table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "jobs"})
	a.work(a.lasting, "jobs")
	delayed := amqp.Publishing{Expiration: "3600000"}
	channel := a.confirming(a.lasting)
	a.batchOf(channel, "", "later", 1200, delayed)
	every(a.lasting, 500*time.Millisecond, func() { a.batchOf(channel, "", "later", 10, delayed) })
	a.queue("latest", amqp.Table{"x-max-length": 100, "x-overflow": "drop-head"})
	a.publish(a.lasting, "", "latest", 4)
	a.retryQueue()
	a.send(a.lasting, "", "work", 10)
	a.handle(a.lasting, "work", 200, func(d amqp.Delivery) {
		if d.Headers["x-death"] == nil {
			_ = d.Reject(false)
		} else {
			a.acknowledge(d)
		}
	})
	a.queue("jobs.bursts", amqp.Table{"x-max-length": 1000})
	a.handle(a.lasting, "jobs.bursts", 20, func(d amqp.Delivery) { time.Sleep(10 * time.Millisecond); a.acknowledge(d) })
	bursts := a.confirming(a.lasting)
	every(a.lasting, 7*time.Second, func() { a.batch(bursts, "", "jobs.bursts", 400) })
	defer a.endAll()
	for range 3 {
		l.await(func(r advise.Report) (problems []string) {
			for _, r := range []advise.Report{r, l.withoutPrometheus} {
				alarming := func(f advise.Finding) bool { return f.Severity != advise.Notice && len(a.subjects(f)) > 0 }
				if slices.ContainsFunc(r.Findings, alarming) {
					l.Fatalf("intended behaviour gets more than a notice:\n%s", report.Text(r))
				}
				for _, rule := range []string{"dropped-messages", "no-consumers"} {
					if !slices.Contains(places(r), rule+" in "+a.vhost) {
						problems = append(problems, rule+" has no notice")
					}
				}
			}
			return problems
		})
	}
}

var rareStatistics = fault{rule: "stale-statistics", provoke: func(a *application) cure {
	a.loop.restart("-rabbit collect_statistics_interval 120000")
	a.backlog("jobs", 200)
	return func(r advise.Remedy) {
		a.loop.restart("-rabbit collect_statistics_interval " + a.printed(r.Text, `lower it to (\d+)`))
	}
}}

// A stuck consumer is found or not checked, however late the statistics are.
func TestLateStatisticsNeverPass(t *testing.T) {
	t.Parallel()
	onEachVersion(t, "late", []string{"--cpus", "0.5"}, func(l *loop) {
		stuck := func(scene string, disturb func()) {
			ctx, stop := context.WithCancel(l.Context())
			defer stop()
			a := l.newApplication(scene, 0)
			l.await(func(advise.Report) []string { return nil }) // the statistics show an empty queue
			a.backlog("jobs", 1200)
			a.handle(ctx, "jobs", 250, func(amqp.Delivery) {})
			disturb()
			for range 2 {
				_, r := l.sample()
				l.Logf("%s: %s", scene, strings.SplitN(string(report.Text(r)), "\n", 3)[1])
				if slices.Contains(r.Passed, "stuck-consumers") {
					l.Errorf("%s: stuck-consumers passes:\n%s", scene, report.Text(r))
				}
			}
			l.setQuota(50_000)
			a.endAll()
			l.must(l.admin.DeleteVHost(ctx, a.vhost))
		}
		stuck("lagging", func() {})
		stuck("starved", func() { l.setQuota(1_000) })
		l.round(rareStatistics)
		l.restart("-rabbit collect_statistics_interval 120000")
		stuck("rare", func() {})
	})
}
