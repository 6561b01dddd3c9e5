package definitions

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Map answers what a broker with these capabilities can take of a document, and says what was changed or left out, and why. What comes and
// goes with its clients is left out: they make it, and nobody would take the messages of a queue that is made for them.
func Map(d Document, to broker.Capabilities) (Document, []Finding) {
	m := mapper{to: to, gone: map[Object]bool{}}
	d.Exchanges = slices.DeleteFunc(slices.Clone(d.Exchanges), m.exchange)
	d.Policies = m.policies(KindPolicy, d.Policies, to.KnowsPolicyKey, to.ValidateDefinition)
	d.OperatorPolicies = m.policies(KindOperatorPolicy, d.OperatorPolicies, to.KnowsOperatorKey, to.ValidateOperatorDefinition)
	var queues []broker.Queue
	for _, q := range d.Queues {
		if mapped, kept := m.queue(q); kept {
			queues = append(queues, mapped)
		}
	}
	d.Queues = queues
	d.Bindings = slices.DeleteFunc(slices.Clone(d.Bindings), m.binding)
	d.GlobalParameters = slices.DeleteFunc(slices.Clone(d.GlobalParameters), func(p GlobalParameter) bool { return slices.Contains(ofCluster, p.Name) })
	if !to.ProtectsVHosts {
		d.VHosts = slices.Clone(d.VHosts)
		for i := range d.VHosts {
			d.VHosts[i].Protected = false
		}
	}
	if !to.DefaultQueueType {
		d.VHosts = slices.Clone(d.VHosts)
		for i := range d.VHosts {
			d.VHosts[i].DefaultQueueType = ""
		}
	}
	return d, m.findings
}

// ofCluster are global parameters that say which cluster it is.
var ofCluster = []string{"cluster_name", "internal_cluster_id", "cluster_tags"}

type mapper struct {
	to       broker.Capabilities
	findings []Finding
	gone     map[Object]bool // exchanges and queues
}

func (m *mapper) say(o Object, format string, args ...any) {
	m.findings = append(m.findings, Finding{Object: o, What: fmt.Sprintf(format, args...)})
}

func (m *mapper) leaveOut(o Object, why string) {
	m.gone[o] = true
	if why != "" {
		m.say(o, "is skipped: %s", why)
	}
}

const comesWithClients = "its clients declare it, and it is deleted when they disconnect"

// ofBroker tells whether only the broker makes things of this name.
func ofBroker(name string) bool { return name == "" || strings.HasPrefix(name, "amq.") }

func (m *mapper) exchange(e broker.Exchange) (out bool) {
	switch {
	case ofBroker(e.Name): // it is there, and may be bound
		return true
	case e.AutoDelete:
		m.leaveOut(ObjectOfExchange(e), comesWithClients)
		return true
	}
	return false
}

func (m *mapper) binding(b broker.Binding) (out bool) {
	destination := Object{Kind: KindQueue, VHost: b.VHost, Name: b.Destination}
	if b.ToExchange {
		destination.Kind = KindExchange
	}
	return b.Source == "" || m.gone[destination] || m.gone[Object{Kind: KindExchange, VHost: b.VHost, Name: b.Source}]
}

func (m *mapper) queue(q broker.Queue) (mapped broker.Queue, kept bool) {
	object := ObjectOfQueue(q)
	switch {
	case ofBroker(q.Name):
		m.leaveOut(object, "its name is reserved for server-named queues")
		return q, false
	case q.AutoDelete || q.Exclusive:
		m.leaveOut(object, comesWithClients)
		return q, false
	}
	var dropped []string
	arguments := maps.Clone(q.Arguments)
	for _, name := range slices.Sorted(maps.Keys(arguments)) {
		if m.obsolete(name, arguments[name]) {
			delete(arguments, name)
			dropped = append(dropped, name)
		}
	}
	if len(dropped) > 0 {
		m.say(object, "is created without %s, which RabbitMQ %s does not support", strings.Join(dropped, ", "), m.to.Version.Line())
	}
	q.Arguments = arguments
	return q, true
}

// obsolete tells whether a queue with this argument cannot be made any more, or not yet.
func (m *mapper) obsolete(name string, value any) bool {
	key, _ := strings.CutPrefix(name, "x-")
	if key == "queue-version" && broker.EqualValues(value, 1) {
		return !m.to.MirroredQueues // they went together, with 4.0
	}
	return slices.Contains(broker.AllPolicyKeys(), key) && !m.to.KnowsPolicyKey(key)
}

func (m *mapper) policies(kind Kind, all []broker.Policy, knows func(string) bool, faults func(map[string]any) []string) (out []broker.Policy) {
	for _, p := range all {
		if mapped, kept := m.policy(kind, p, knows, faults); kept {
			out = append(out, mapped)
		}
	}
	return out
}

func (m *mapper) policy(kind Kind, p broker.Policy, knows func(string) bool, faults func(map[string]any) []string) (mapped broker.Policy, kept bool) {
	object, line := objectOfPolicy(kind)(p), m.to.Version.Line()
	if p.ApplyTo != "" && !m.to.CanApplyTo(p.ApplyTo) {
		m.say(object, "is skipped: RabbitMQ %s cannot apply a policy to %s only", line, p.ApplyTo)
		return p, false
	}
	definition := maps.Clone(p.Definition)
	var dropped []string
	for _, key := range slices.Sorted(maps.Keys(definition)) {
		unlimited := key == "delivery-limit" && !m.to.UnlimitedDelivery && negative(definition[key]) // as it is there without a policy
		if !knows(key) || unlimited {
			delete(definition, key)
			dropped = append(dropped, key)
		}
	}
	what := fmt.Sprintf("%s, which RabbitMQ %s does not support", strings.Join(dropped, ", "), line)
	if len(definition) == 0 {
		m.findings = append(m.findings, Finding{object, "is skipped: it contains only " + what, NothingSupported})
		return p, false
	}
	if len(dropped) > 0 {
		m.say(object, "is created without %s", what)
	}
	if wrong := faults(definition); len(wrong) > 0 {
		m.say(object, "is skipped: %s", strings.Join(wrong, "; "))
		return p, false
	}
	p.Definition = definition
	return p, true
}

func negative(value any) bool {
	n, is := value.(int64)
	return is && n < 0
}
