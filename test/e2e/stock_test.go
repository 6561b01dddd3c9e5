//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/warren-mq/warren/test/applications/ledger"
)

// stockApplication is an application of testdata/stock. It knows one address, and nothing of Warren.
type stockApplication struct {
	// user is set if the application does not log in under the name of its class.
	user string

	class, client, queue string
	commands             []string
	// reconnect is how long its consumer pauses when a plain broker closes its connection.
	reconnect time.Duration
}

var (
	springOrders = stockApplication{class: "orders", client: "Spring AMQP", queue: "orders.work", reconnect: time.Second,
		commands: []string{java + "Orders"}}
	nodeNotify = stockApplication{class: "notify", client: "Node.js", queue: "notify.send", reconnect: 5 * time.Second,
		commands: []string{"node notify.js"}}
	celeryTasks = stockApplication{class: "tasks", client: "Celery", queue: "tasks.default", reconnect: time.Second,
		commands: []string{"venv/bin/celery -A tasks worker --concurrency 1", "venv/bin/python tasks.py"}}
)

// keyForAll is the routing key that every class is bound with, besides its own name.
const keyForAll = "all"

// stockLine is what an application prints for a message: the event, the routing key, the publisher, the number and the time.
var stockLine = regexp.MustCompile(`^(confirmed|consumed) (\w+)/(\w+)#(\d+) (\d+)$`)

// stockRun runs applications that publish to each other, and accounts for their messages.
type stockRun struct {
	t       *testing.T
	classes []string
	ledger  *ledger.Ledger

	mu      sync.Mutex
	reports int
	// accounting: confirms are noted in the ledger.
	accounting bool
	// deliveries by class, in the order of their times.
	deliveries map[string][]time.Time
	// latest is when a message was last consumed, by the ledger's stream.
	latest map[string]time.Time
}

// startStock starts applications. They run until the test ends, and it fails if one exits earlier.
func startStock(t *testing.T, environment func(class string) []string, applications ...stockApplication) *stockRun {
	t.Helper()
	r := &stockRun{t: t, ledger: ledger.New(), deliveries: map[string][]time.Time{}, latest: map[string]time.Time{}}
	for _, a := range applications {
		r.classes = append(r.classes, a.class)
	}
	keys := "KEYS=" + strings.Join(r.classes, " ") + " " + keyForAll
	for _, a := range applications {
		for i, words := range a.commands {
			read := func(out io.Reader) { r.read(a.class, out) }
			startProcess(t, fmt.Sprint(a.class, "-", i), words, append(environment(a.class), keys), read)
		}
	}
	return r
}

// read notes each line in the ledger, whose streams are RECEIVING CLASS/KEY/PUBLISHER.
func (r *stockRun) read(class string, out io.Reader) {
	for lines := bufio.NewScanner(out); lines.Scan(); {
		fields := stockLine.FindStringSubmatch(lines.Text())
		if fields == nil {
			continue // Celery's banner
		}
		event, key, publisher := fields[1], fields[2], fields[3]
		number, _ := strconv.Atoi(fields[4])
		milliseconds, _ := strconv.ParseInt(fields[5], 10, 64)
		sight := func(receiver string) ledger.Sight {
			return ledger.Sight{Stream: receiver + "/" + key + "/" + publisher, Number: number}
		}
		r.mu.Lock()
		r.reports++
		report := ledger.Report{Number: r.reports}
		switch {
		case event == "consumed":
			if key != class && key != keyForAll {
				r.t.Errorf("class %s got a message with the routing key %s", class, key)
			}
			report.Consumed = []ledger.Sight{sight(class)}
			r.deliveries[class] = append(r.deliveries[class], time.UnixMilli(milliseconds))
			r.latest[sight(class).Stream] = time.UnixMilli(milliseconds)
		case !r.accounting:
		case key == keyForAll:
			for _, receiver := range r.classes {
				report.Confirmed = append(report.Confirmed, sight(receiver))
			}
		default:
			report.Confirmed = []ledger.Sight{sight(key)}
		}
		r.ledger.Note(report)
		r.mu.Unlock()
	}
}

// flows waits until every application has consumed from every application, by both of its routing keys.
func (r *stockRun) flows() {
	r.t.Helper()
	since := time.Now()
	eventually(r.t, 4*time.Minute, "messages flow between all applications", func(context.Context) (string, error) {
		r.mu.Lock()
		defer r.mu.Unlock()
		for _, receiver := range r.classes {
			for _, publisher := range r.classes {
				for _, key := range []string{receiver, keyForAll} {
					if r.latest[receiver+"/"+key+"/"+publisher].Before(since) {
						return fmt.Sprintf("%s gets nothing from %s with the key %s", receiver, publisher, key), nil
					}
				}
			}
		}
		return "", nil
	})
}

// openLedger begins to account for confirms. Before all applications have bound their queues, the broker confirms what it cannot route.
func (r *stockRun) openLedger() {
	r.t.Helper()
	r.flows()
	r.account(true)
}

// closeLedger fails the test unless every message that was confirmed since openLedger is consumed by each of its classes.
func (r *stockRun) closeLedger() map[string]*ledger.Account {
	r.t.Helper()
	r.flows()
	r.account(false)
	awaitArrivals(r.t, func() int { return r.ledger.Sum().Lost() })
	accounts := r.ledger.Sum().Classes
	for _, class := range r.classes {
		a := accounts[class]
		r.t.Logf("%s: %d confirmed, %d lost, %d duplicates", class, a.Confirmed, a.Lost, a.Repeated)
		if a.Confirmed == 0 || a.Lost > 0 {
			r.t.Errorf("%s: %+v", class, *a)
		}
	}
	return accounts
}

func (r *stockRun) account(on bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.accounting = on
}

// longestPause between two deliveries to a class, of those that overlap the period.
func (r *stockRun) longestPause(class string, from, until time.Time) (longest time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	all := r.deliveries[class]
	for i := 1; i < len(all); i++ {
		if all[i].After(from) && all[i-1].Before(until) {
			longest = max(longest, all[i].Sub(all[i-1]))
		}
	}
	return longest
}
