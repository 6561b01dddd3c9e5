package migration

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// A user is kept out exactly while publishers have gone, and only who has no limit of connections otherwise.
func TestWhoIsKeptOut(t *testing.T) {
	for _, c := range []struct {
		name, ledger string
		strict       bool
		limits       map[string]int
		want         string // who is kept out, and let in
		ledgerThen   string
		says         string
	}{
		{"nothing has begun", ".", false, map[string]int{"legacy": Unlimited}, "[] []", "P", ""},
		{"another migration keeps the user out", "W", false, map[string]int{"legacy": 0}, "[] []", "W", ""},
		{"publishers have gone", "F", false, map[string]int{"legacy": Unlimited}, "[legacy] []", "F", ""},
		{"that is so", "F", false, map[string]int{"legacy": 0}, "[] []", "F", ""},
		{"somebody gave the user another limit", "F", true, map[string]int{"legacy": 5}, "[legacy] []", "F", ""},
		{"the user is deleted", "F", false, nil, "[] []", "F", ""},
		{"nobody brought a try to its end", "H", true, map[string]int{"legacy": 0}, "[] [legacy]", "H", ""},
		{"a user of a directory", ".", false, nil, "[] []", ".", "not in that broker's internal user database"},
		{"a limit of its own", ".", false, map[string]int{"legacy": 5}, "[] []", ".", "clear_user_limits"},
		{"a limit that came later", "W", true, map[string]int{"legacy": 5}, "[] []", "W", "clear_user_limits"},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := &v1alpha1.QueueMigration{Spec: v1alpha1.QueueMigrationSpec{Target: elsewhere, VHost: "/", Queues: []v1alpha1.MigratedQueue{{Name: "a"}}, FencedUsers: []string{"legacy"}}}
			m.Status.Ledger = c.ledger
			if c.strict {
				m.Spec.Ordering = v1alpha1.OrderingStrict
			}
			one, none := int64(1), int64(0)
			queue := broker.Queue{VHost: "/", Name: "a", Type: broker.Classic, Durable: true, State: "running", Consumers: &none, Ready: &one, Unacknowledged: &none, Messages: &one}
			there := queue
			there.Consumers = &one
			source := &topology.Vhost{Name: "/", Capabilities: capabilities(t, "3.10.8"), AlarmsKnown: true,
				Queues: []broker.Queue{queue}, Exchanges: []broker.Exchange{{Name: (Helpers{}).markerOf(m, group{queues: []int{0}})}}}
			target := &topology.Vhost{Name: "/", Capabilities: capabilities(t, "4.3.6"), AlarmsKnown: true, Queues: []broker.Queue{there}}
			d, err := Next(Input{Object: m, Source: source, Target: target, SourceName: "old", Limits: c.limits, Now: time.Unix(1e9, 0)})
			if err != nil {
				t.Fatal(err)
			}
			if got := fmt.Sprint(d.KeepOut, d.LetIn); got != c.want || d.Ledger != c.ledgerThen {
				t.Errorf("kept out and let in: %s, want %s; the ledger is %s", got, c.want, d.Ledger)
			}
			if says := fmt.Sprint(d.Blocked, d.InFlight); !strings.Contains(says, c.says) {
				t.Errorf("it says %s", says)
			}
		})
	}
}
