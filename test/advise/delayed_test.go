//go:build broker

package advise_test

import (
	"flag"
	"os"
	"path/filepath"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/advise"
)

var delayedPlugin = flag.String("delayed-plugin", "", "the ebin `directory` of rabbitmq_delayed_message_exchange for RabbitMQ 3.10")

func TestRemedyForDelayedMessages(t *testing.T) {
	if *delayedPlugin == "" {
		t.Skip("RabbitMQ does not include the delayed-message plugin: set -delayed-plugin")
	}
	l := newLoop(t, "3.10.8", "delayed")
	l.must(os.CopyFS(filepath.Join(l.broker.Dir, "etc", "delayed"), os.DirFS(*delayedPlugin)))
	l.eval(`true = code:add_patha("/etc/rabbitmq/delayed"), ok = rabbit:start_apps([rabbitmq_delayed_message_exchange]).`)
	l.round(unboundDelays)
	l.symptoms = func() ([]string, func()) {
		l.setWatermark(32 << 20)
		return []string{"memory-headroom"}, func() { l.setWatermark(2 << 30) }
	}
	l.round(delayedMessages)
}

func (a *application) delayingExchange(setup *amqp.Channel) {
	a.must(setup.ExchangeDeclare("later", "x-delayed-message", true, false, false, false, amqp.Table{"x-delayed-type": "direct"}))
}

var unboundDelays = fault{rule: "unroutable", provoke: func(a *application) cure {
	a.setUp(a.delayingExchange)
	a.work(a.lasting, "jobs")
	channel, message := a.confirming(a.lasting), amqp.Publishing{Headers: amqp.Table{"x-delay": 100}}
	every(a.faulty, 50*time.Millisecond, func() { _ = channel.Publish("later", "jobs", false, false, message) })
	a.loop.await(func(r advise.Report) []string {
		if i := position(r, "unroutable"); i < 0 || r.Findings[i].Severity != advise.Critical {
			return []string{"unroutable is not critical"}
		}
		return nil
	})
	return func(advise.Remedy) {
		a.setUp(func(setup *amqp.Channel) { a.must(setup.QueueBind("jobs", "jobs", "later", false, nil)) })
		a.batchOf(a.confirming(a.lasting), "later", "jobs", 10, message)
	}
}}

var delayedMessages = fault{rule: "delayed-messages", provoke: func(a *application) cure {
	const delay = time.Minute
	a.setUp(func(setup *amqp.Channel) {
		a.delayingExchange(setup)
		a.must(setup.QueueBind("jobs", "jobs", "later", false, nil))
	})
	a.work(a.lasting, "jobs")
	channel, message := a.confirming(a.lasting), amqp.Publishing{Headers: amqp.Table{"x-delay": delay.Milliseconds()}}
	every(a.faulty, 500*time.Millisecond, func() { a.batchOf(channel, "later", "jobs", 10, message) })
	_, healthy := a.loop.await(func(r advise.Report) []string {
		if position(r, "unroutable") < 0 {
			return []string{"the broker does not count delayed messages as unroutable"}
		}
		return nil
	})
	if healthy.Reaches(advise.Warning) {
		a.Errorf("a few delayed messages have findings above a notice: %+v", healthy.Findings)
	}
	a.batchOf(a.confirming(a.lasting), "later", "jobs", 12000, message)
	return func(advise.Remedy) {
		a.queue("wait", amqp.Table{
			"x-message-ttl": delay.Milliseconds(), "x-dead-letter-exchange": "", "x-dead-letter-routing-key": "jobs"})
		a.backlog("wait", 12000)
	}
}}
