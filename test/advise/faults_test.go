//go:build broker

package advise_test

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestRemediesForApplications(t *testing.T) {
	t.Parallel()
	arguments := []string{"--plugins", plugins + ",rabbitmq_shovel,rabbitmq_shovel_management"}
	onEachVersion(t, "applications", arguments, func(l *loop) {
		l.withOperator(nil)
		l.round(slices.Concat(clientFaults, queueFaults)...)
		l.target.WALBytes = 512 << 20
		l.setWatermark(1 << 30)
		l.round(smallNodeFaults...)
		l.round(mirroredQueues)
	})
}

func TestRemediesForChurn(t *testing.T) {
	onEachVersion(t, "churn", nil, func(l *loop) { l.round(churnFaults...) })
}

func TestCausesRankAboveAlarms(t *testing.T) {
	t.Parallel()
	onEachVersion(t, "alarms", nil, func(l *loop) {
		l.symptoms = l.alarms()
		l.round(alarmFaults...)
		l.symptoms = l.alarms("stuck-consumers")
		l.round(fewLargeMessages, endlessStream)
	})
}

// alarms raises the memory alarm and the disk alarm. The faults must rank above those, and above the other rules.
func (l *loop) alarms(others ...string) func() ([]string, func()) {
	return func() ([]string, func()) {
		l.setWatermark(32 << 20)
		l.eval(`rabbit_disk_monitor:set_disk_free_limit(2 * rabbit_disk_monitor:get_disk_free()).`)
		return append(others, "memory-headroom", "disk-headroom"), func() {
			l.setWatermark(2 << 30)
			l.eval(`rabbit_disk_monitor:set_disk_free_limit(50000000).`)
		}
	}
}

func withLimits(definition map[string]any) map[string]any {
	all := map[string]any{"dead-letter-exchange": "dlx", "max-length": 300000, "overflow": "reject-publish"}
	maps.Copy(all, definition)
	return all
}

// printed returns the first group of a pattern in the text of a remedy.
func (s *stage) printed(text, pattern string) string {
	s.Helper()
	found := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if found == nil {
		s.Fatalf("the remedy does not match %s: %s", pattern, text)
	}
	return found[1]
}

func (s *stage) printedNumber(text, pattern string) int {
	s.Helper()
	n, err := strconv.Atoi(s.printed(text, pattern))
	s.must(err)
	return n
}

// withPrintedPrefetch is the cure that subscribes with the least prefetch that the remedy names.
func (a *application) withPrintedPrefetch(r advise.Remedy) {
	a.handle(a.lasting, "jobs", a.printedNumber(r.Text, `between (\d+) and`), a.acknowledge)
}

// restarted is the cure of a consumer that is corrected, or restarted.
func (a *application) restarted(advise.Remedy) { a.work(a.lasting, "jobs") }

// corrected is the cure of a publisher that follows all advice.
func (a *application) corrected(advise.Remedy) { a.send(a.lasting, "", "jobs", 20) }

var clientFaults = []fault{
	{rule: "prefetch-one", provoke: func(a *application) cure {
		a.send(a.lasting, "", "jobs", 40)
		a.handle(a.faulty, "jobs", 1, a.acknowledge)
		return a.withPrintedPrefetch
	}},
	{rule: "polling", provoke: func(a *application) cure {
		a.send(a.lasting, "", "jobs", 4)
		_, channel := a.channel(a.faulty, "poller")
		every(a.faulty, 50*time.Millisecond, func() {
			if d, got, _ := channel.Get("jobs", false); got {
				a.acknowledge(d)
			}
		})
		return a.withPrintedPrefetch
	}},
	{rule: "global-qos", only: "3.", provoke: func(a *application) cure {
		a.send(a.lasting, "", "jobs", 4)
		_, channel := a.channel(a.faulty, "consumer")
		a.must(channel.Qos(10, 0, true))
		a.subscribe(channel, "jobs", a.acknowledge)
		return a.restarted
	}},
	{rule: "no-confirms", provoke: func(a *application) cure {
		a.work(a.lasting, "jobs")
		_, channel := a.channel(a.faulty, "publisher")
		every(a.faulty, 200*time.Millisecond, func() { _ = channel.Publish("", "jobs", false, false, amqp.Publishing{}) })
		return a.corrected
	}},
	{rule: "unroutable", provoke: func(a *application) cure {
		a.work(a.lasting, "jobs")
		a.publish(a.faulty, "amq.direct", "orders", 1)
		return func(advise.Remedy) {
			a.setUp(func(setup *amqp.Channel) { a.must(setup.QueueBind("jobs", "orders", "amq.direct", false, nil)) })
			a.send(a.lasting, "amq.direct", "orders", 10)
		}
	}},
	{rule: "stalled-consumer", provoke: func(a *application) cure {
		a.handle(a.faulty, "jobs", 5, func(amqp.Delivery) {})
		a.work(a.lasting, "jobs")
		a.send(a.lasting, "", "jobs", 40)
		return a.restarted
	}},
	{rule: "connection-limit", provoke: func(a *application) cure {
		a.backlog("jobs", 10)
		a.must(a.admin.(broker.Accounts).PutLimit(a.lasting, broker.Limit{Of: a.vhost, Name: broker.MaxConnections, Value: 10}))
		for range 8 {
			a.work(a.faulty, "jobs")
		}
		return func(advise.Remedy) { // eight threads share a connection
			connection, _ := a.channel(a.lasting, "consumers")
			for range 8 {
				channel, err := connection.Channel()
				a.must(err)
				a.must(channel.Qos(200, 0, false))
				a.subscribe(channel, "jobs", a.acknowledge)
			}
		}
	}},
}

// rejectsAfter is the cure that applies the manifest, and then rejects messages of a queue, which must be kept.
func (a *application) rejectsAfter(queue string) cure {
	return func(r advise.Remedy) {
		a.loop.apply(r)
		a.backlog(queue, 50)
		a.handle(a.lasting, queue, 200, func(d amqp.Delivery) { _ = d.Reject(false) })
	}
}

var queueFaults = []fault{
	{rule: "dead-letters-unroutable", provoke: func(a *application) cure {
		a.queue("mail", amqp.Table{"x-dead-letter-exchange": "missing", "x-max-length": 500, "x-overflow": "reject-publish"})
		return a.rejectsAfter("mail")
	}},
	{rule: "no-dead-letters", provoke: func(a *application) cure {
		a.policy("mail", "^mail", 0, map[string]any{"max-length": 500, "overflow": "reject-publish"})
		a.queue("mail", nil)
		a.queue("latest", amqp.Table{"x-max-length": 10}) // keeps its newest messages, and must not get a dead-letter queue
		return a.rejectsAfter("mail")
	}},
	{rule: "ttl-drops", provoke: func(a *application) cure {
		a.queue("mail", amqp.Table{"x-message-ttl": 500})
		return func(r advise.Remedy) {
			a.loop.apply(r)
			a.backlog("mail", 50)
		}
	}},
	{rule: "skipped-policy", provoke: func(a *application) cure {
		a.policy("lazy", "^mail", 1, map[string]any{"queue-mode": "lazy", "dead-letter-exchange": "dlx", "max-length": 1000000})
		a.policy("mail", "^mail", 0, map[string]any{"max-length": 500, "overflow": "reject-publish"})
		a.queue("mail", amqp.Table{"x-queue-type": "quorum"})
		return a.rejectsAfter("mail")
	}},
	{rule: "unbounded-backlog", provoke: func(a *application) cure {
		a.growingBacklog(smallBody)
		return a.loop.apply
	}},
	{rule: "large-messages", provoke: func(a *application) cure {
		a.backlogOfSize("jobs", 1, 2<<20)
		return func(r advise.Remedy) { a.restarted(r); a.corrected(r) }
	}},
	{rule: "wide-fanout", provoke: func(a *application) cure {
		each := func(do func(setup *amqp.Channel, queue string)) {
			a.setUp(func(setup *amqp.Channel) {
				for i := range 80 {
					do(setup, fmt.Sprint("jobs.", i))
				}
			})
		}
		each(func(setup *amqp.Channel, queue string) {
			a.declare(setup, queue, nil)
			a.must(setup.QueueBind(queue, "#", "amq.topic", false, nil))
		})
		a.send(a.lasting, "amq.topic", "jobs.7", 2)
		return func(advise.Remedy) {
			each(func(setup *amqp.Channel, queue string) {
				a.must(setup.QueueBind(queue, queue, "amq.topic", false, nil))
				a.must(setup.QueueUnbind(queue, "#", "amq.topic", nil))
			})
		}
	}},
	{rule: "upgrade-changes", only: "3.", provoke: func(a *application) cure {
		_, channel := a.channel(a.faulty, "legacy")
		_, err := channel.QueueDeclare("legacy", false, false, true, false, amqp.Table{"x-queue-version": 1})
		a.must(err)
		return func(advise.Remedy) {
			a.queue("jobs.current", nil)
			a.backlog("jobs.current", 10)
		}
	}},
	{rule: "deprecated-features", only: "3.", provoke: func(a *application) cure {
		_, channel := a.channel(a.faulty, "subscriber")
		_, err := channel.QueueDeclare("updates", false, true, false, false, nil)
		a.must(err)
		a.subscribe(channel, "updates", a.acknowledge)
		return func(advise.Remedy) {
			a.queue("jobs.updates", amqp.Table{"x-expires": 3600000})
			a.backlog("jobs.updates", 10)
		}
	}},
}

// smallNodeFaults run on a node whose watermark is too low for the default write-ahead log. A quorum queue would be a new finding there.
var smallNodeFaults = []fault{
	{rule: "no-dead-letters", provoke: func(a *application) cure {
		a.queue("mail", nil)
		return a.rejectsAfter("mail")
	}},
	{rule: "unbounded-backlog", provoke: func(a *application) cure { // a million of these messages would fill the disk
		const size, room = 32 << 10, 4 << 30
		a.eval(fmt.Sprintf(`rabbit_disk_monitor:set_disk_free_limit(rabbit_disk_monitor:get_disk_free() - %d).`, room))
		a.growingBacklog(size)
		return func(r advise.Remedy) {
			a.loop.apply(r)
			limit := a.number(fmt.Sprintf(`{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<%q>>, queue, <<"mail">>)),
				rabbit_policy:get(<<"max-length-bytes">>, Q).`, a.vhost))
			if limit <= 1000*size || limit >= room {
				a.Errorf("the limit of %d bytes is not between the backlog and the disk alarm", limit)
			}
		}
	}},
}

// growingBacklog fills the queue mail, which has no limit, faster than its consumer empties it.
func (a *application) growingBacklog(size int) {
	a.queue("mail", amqp.Table{"x-dead-letter-exchange": "dlx"})
	a.backlogOfSize("mail", 1000, size)
	a.handle(a.lasting, "mail", 10, func(d amqp.Delivery) { time.Sleep(200 * time.Millisecond); a.acknowledge(d) })
	a.send(a.lasting, "", "mail", 24)
}

// mirroredQueues has a round of its own, because its remedy closes the connections of all applications with the same user. It runs on
// a small node, so the remedy first sets the size of the write-ahead log.
var mirroredQueues = fault{rule: "mirrored-queues", only: "3.", provoke: func(a *application) cure {
	a.eval(`rabbit_disk_monitor:set_disk_free_limit(50000000).`)
	a.policy("ha", "^jobs", 1, withLimits(map[string]any{"ha-mode": "exactly", "ha-params": 2}))
	a.backlog("jobs", 500)
	return func(r advise.Remedy) {
		a.loop.withPrintedWAL(r)
		a.loop.apply(r)
	}
}}

var endlessStream = fault{rule: "stream-retention", provoke: func(a *application) cure {
	a.queue(streamName, amqp.Table{"x-queue-type": "stream"})
	a.backlog(streamName, 2000)
	return func(advise.Remedy) { a.policy("retention", streamName, 0, map[string]any{"max-age": "7D"}) }
}}

// fewLargeMessages explain an alarm better than the many small ones that a stuck consumer holds up.
var fewLargeMessages = fault{rule: "no-consumers", provoke: func(a *application) cure {
	a.backlogOfSize("jobs", 30, 4<<20)
	a.queue("jobs.small", nil)
	a.backlog("jobs.small", 2000)
	a.handle(a.faulty, "jobs.small", 250, func(amqp.Delivery) {})
	return func(r advise.Remedy) { a.restarted(r); a.work(a.lasting, "jobs.small") }
}}

var alarmFaults = []fault{
	{rule: "requeue-loop", provoke: func(a *application) cure {
		a.backlog("jobs", 20)
		a.handle(a.faulty, "jobs", 1, requeue)
		return func(advise.Remedy) { a.handle(a.lasting, "jobs", 1, func(d amqp.Delivery) { _ = d.Reject(false) }) }
	}},
	{rule: "stuck-consumers", provoke: func(a *application) cure {
		a.backlog("jobs", 5000)
		a.handle(a.faulty, "jobs", 250, func(amqp.Delivery) {})
		return a.restarted
	}},
	{rule: "no-consumers", provoke: func(a *application) cure {
		a.backlog("jobs", 20000)
		return a.restarted
	}},
	endlessStream,
	{rule: "slow-consumers", provoke: func(a *application) cure {
		a.backlog("jobs", 12000)
		a.handle(a.lasting, "jobs", 10, func(d amqp.Delivery) { time.Sleep(200 * time.Millisecond); a.acknowledge(d) })
		return a.restarted
	}},
	{rule: "prefetch-unlimited", provoke: func(a *application) cure {
		a.backlog("jobs", 5000)
		a.handle(a.faulty, "jobs", 0, func(d amqp.Delivery) {
			if a.faulty.Err() == nil {
				time.Sleep(200 * time.Millisecond)
				a.acknowledge(d)
			}
		})
		return a.withPrintedPrefetch
	}},
	{rule: "channel-leak", provoke: func(a *application) cure {
		a.backlog("jobs", 10)
		connection, _ := a.channel(a.faulty, "leaks channels")
		for range 110 {
			_, err := connection.Channel()
			a.must(err)
		}
		return a.restarted
	}},
	{rule: "connection-leak", provoke: func(a *application) cure { // the leak is too slow to see during a sample
		a.backlog("jobs", 10)
		for range 520 {
			connection, err := amqp.DialConfig(a.broker.AMQP, amqp.Config{Vhost: a.vhost})
			a.must(err)
			context.AfterFunc(a.faulty, func() { _ = connection.CloseDeadline(time.Now().Add(time.Minute)) })
		}
		return a.restarted
	}},
	{rule: "abandoned-queues", provoke: func(a *application) cure {
		each := func(do func(channel *amqp.Channel, queue string)) {
			a.setUp(func(channel *amqp.Channel) {
				a.must(channel.Confirm(false))
				for i := range 1010 {
					do(channel, fmt.Sprint("jobs.result.", i))
				}
			})
		}
		each(func(channel *amqp.Channel, queue string) {
			a.declare(channel, queue, nil)
			if strings.HasSuffix(queue, "00") {
				a.batch(channel, "", queue, 1)
			}
		})
		return func(r advise.Remedy) {
			a.printed(r.Text, `(--if-empty --if-unused)`)
			each(func(channel *amqp.Channel, queue string) {
				if d, got, _ := channel.Get(queue, true); got {
					a.note(d)
				}
				_, err := channel.QueueDelete(queue, true, true, false)
				a.must(err)
			})
		}
	}},
}

// churning runs a publisher that repeats use, and is then corrected.
func churning(interval time.Duration, use func(*application, *amqp.Connection)) func(*application) cure {
	return func(a *application) cure {
		a.work(a.lasting, "jobs")
		connection, _ := a.channel(a.faulty, "churns")
		every(a.faulty, interval, func() { use(a, connection) })
		return a.corrected
	}
}

var churnFaults = []fault{
	{rule: "untruncated-log", only: "3.", provoke: func(a *application) cure {
		const queue = "jobs.quorum"
		a.queue(queue, amqp.Table{"x-queue-type": "quorum"})
		a.backlog(queue, 1)
		_, holder := a.channel(a.faulty, "holds one message")
		_, _, err := holder.Get(queue, false)
		a.must(err)
		a.work(a.lasting, queue)
		a.backlog(queue, 150000)
		return func(advise.Remedy) { a.send(a.lasting, "", queue, 20) }
	}},
	{rule: "connection-churn", provoke: churning(200*time.Millisecond, func(a *application, _ *amqp.Connection) {
		if connection, err := amqp.DialConfig(a.broker.AMQP, amqp.Config{Vhost: a.vhost}); err == nil {
			_ = connection.Close()
		}
	})},
	{rule: "channel-churn", provoke: churning(50*time.Millisecond, func(_ *application, connection *amqp.Connection) {
		if channel, err := connection.Channel(); err == nil {
			_ = channel.Close()
		}
	})},
	{rule: "queue-churn", provoke: func(a *application) cure {
		a.work(a.lasting, "jobs")
		for range 8 { // on a busy machine, one caller is too slow
			_, channel := a.channel(a.faulty, "caller")
			every(a.faulty, 250*time.Millisecond, func() {
				if q, err := channel.QueueDeclare("", false, true, true, false, nil); err == nil {
					_, _ = channel.QueueDelete(q.Name, false, false, false)
				}
			})
		}
		return a.corrected
	}},
	{rule: "single-confirms", provoke: func(a *application) cure {
		const queue = "jobs.quorum"
		a.queue(queue, amqp.Table{"x-queue-type": "quorum"})
		a.work(a.lasting, queue)
		for range 10 { // two readings catch only some of them
			channel := a.confirming(a.faulty)
			go func() {
				for a.faulty.Err() == nil {
					a.batch(channel, "", queue, 1)
				}
			}()
		}
		return func(advise.Remedy) { a.send(a.lasting, "", queue, 400) }
	}},
}
