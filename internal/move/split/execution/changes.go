package execution

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Begun are the queues that are on their way or have moved: what changes about them on the source does not matter any more.
func Begun(migrations []*v1alpha1.QueueMigration) map[Queue]bool {
	out := map[Queue]bool{}
	for _, m := range migrations {
		each(m, func(q v1alpha1.MigratedQueue, step migration.Step) {
			if step != migration.Waits {
				out[Queue{VHost: m.Spec.VHost, Name: q.Name}] = true
			}
		})
	}
	return out
}

// Changes says in words what differs between the plan that was approved and the one of now, for queues that have not begun. Without any the approved
// plan stands.
func Changes(approved, now *split.Plan, begun map[Queue]bool) []string {
	out := relayChanges(approved, now)
	for _, t := range now.Targets {
		for _, before := range approved.Targets {
			if t.Key == before.Key && t.Identity != "" && before.Identity != "" && t.Identity != before.Identity {
				out = append(out, "WorkloadCluster "+t.Name+" was recreated")
			}
		}
	}
	was, is := view(approved, withoutDeleted(approved, now, begun)), view(now, begun)
	for _, part := range slices.Sorted(maps.Keys(is)) {
		if _, both := was[part]; both || part == "" {
			out = append(out, differences(was[part], is[part])...)
		}
	}
	return out
}

// differences between what there was and what there is, by name.
func differences(was, is map[string]string) []string {
	var out []string
	for _, what := range slices.Sorted(maps.Keys(is)) {
		switch before, there := was[what]; {
		case !there:
			out = append(out, what+" is new")
		case before != is[what]:
			out = append(out, what+" has changed")
		}
	}
	for _, what := range slices.Sorted(maps.Keys(was)) {
		if _, there := is[what]; !there {
			out = append(out, what+" was removed")
		}
	}
	return out
}

// view of a plan: each thing that matters to queues that have not begun, by its name, with what matters of it as text. The queues themselves are under
// "", and what else a target gets under its key, if there is a queue for it.
func view(p *split.Plan, begun map[Queue]bool) map[string]map[string]string {
	out, left := map[string]map[string]string{"": {}}, map[string][]*split.Queue{}
	for i := range p.Queues {
		q := &p.Queues[i]
		if at := (Queue{VHost: q.VHost, Name: q.Name}); q.Fate != split.Stays && !begun[at] && split.Expiry(q.Arguments) == 0 {
			left[q.Target] = append(left[q.Target], q)
			out[""][named("queue", at)] = text(q.Class, q.Target, q.Type, q.TargetType, q.Arguments)
		}
	}
	for i := range p.Targets {
		if t := &p.Targets[i]; len(left[t.Key]) > 0 {
			out[t.Key] = map[string]string{}
			v := targetView{target: t, out: out[t.Key], queues: map[Queue]bool{}, exchanges: map[Queue]bool{}, policies: map[policyName]bool{}}
			v.add(left[t.Key])
		}
	}
	return out
}

// targetView is a view of what one target gets for some of its queues.
type targetView struct {
	target            *split.Sent
	out               map[string]string
	queues, exchanges map[Queue]bool
	policies          map[policyName]bool
}

type policyName struct {
	Queue
	operator bool
}

func (v targetView) add(queues []*split.Queue) {
	t := v.target
	version := append(strings.Split(t.Version, "."), "", "")
	v.out["the RabbitMQ version of "+t.Name] = version[0] + "." + version[1]
	for _, q := range t.Shared {
		v.out[named("queue", q)+" on "+t.Name] = ""
	}
	for _, q := range queues {
		v.queues[Queue{VHost: q.VHost, Name: q.Name}] = true
		// An exemption follows from its original and the queue's arguments, which are both compared.
		original, _ := policy.OriginalOf(q.Policy)
		v.policies[policyName{Queue{VHost: q.VHost, Name: original}, false}] = true
		v.policies[policyName{Queue{VHost: q.VHost, Name: q.OperatorPolicy}, true}] = true
	}
	v.bindings()
	for _, e := range t.Exchanges {
		if v.exchanges[e.Object] {
			v.out[named("exchange", e.Object)] = text(e.Type, e.Durable, e.AutoDelete, e.Internal, e.Arguments)
		}
	}
	for _, p := range t.Policies {
		if v.policies[policyName{p.Object, p.Operator}] {
			definition := maps.Clone(p.Definition)
			for _, key := range definitions.StoredBy { // they are left out when no classic queue is left that has them
				delete(definition, key)
			}
			// A QueuePolicy lifts the default delivery limit without an edit, such as after an upgrade of Warren.
			if policy.IsUnlimited(definition["delivery-limit"]) {
				delete(definition, "delivery-limit")
			}
			v.out[named("policy", p.Object)+" for "+t.Name] = text(p.Operator, p.Pattern, p.ApplyTo, p.Priority, definition)
		}
	}
}

// bindings by which messages come to the queues, through however many exchanges.
func (v targetView) bindings() {
	leads := func(b split.Binding) bool {
		to := Queue{VHost: b.VHost, Name: b.Destination}
		return b.ToExchange && v.exchanges[to] || !b.ToExchange && v.queues[to]
	}
	for more := true; more; {
		more = false
		for _, b := range v.target.Bindings {
			if source := (Queue{VHost: b.VHost, Name: b.Source}); leads(b) && !v.exchanges[source] {
				v.exchanges[source], more = true, true
			}
		}
	}
	ways := map[string][]string{}
	for _, b := range v.target.Bindings {
		if !leads(b) {
			continue
		}
		kind := "queue"
		if b.ToExchange {
			kind = "exchange"
		}
		what := "the routing to " + named(kind, Queue{VHost: b.VHost, Name: b.Destination})
		ways[what] = append(ways[what], text(b))
	}
	for what, all := range ways {
		slices.Sort(all)
		v.out[what] = strings.Join(all, "\n")
	}
}

func named(kind string, q Queue) string {
	if q.VHost == "/" {
		return kind + " " + q.Name
	}
	return fmt.Sprintf("%s %s in vhost %s", kind, q.Name, q.VHost)
}

// text of values, the same whether they were read from JSON or not.
func text(values ...any) string {
	for i, value := range values {
		if arguments, is := value.(map[string]any); is && len(arguments) == 0 {
			values[i] = nil // a plan that was stored does not have them
		}
	}
	out, err := json.Marshal(values)
	if err != nil { // an argument that JSON does not know
		return fmt.Sprint(values...)
	}
	return string(out)
}
