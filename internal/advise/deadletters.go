package advise

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const (
	deadLetterExchange = "dead-letter-exchange"
	deadLetterKey      = "dead-letter-routing-key"
	// deadLetterName ends the names of the dead-letter queues that remedies and a WorkloadCluster's defaults create.
	deadLetterName = "dead-letters"
	// A dead-letter queue that a remedy creates keeps the newest messages within these limits. Without it, all of them were dropped.
	deadLetterLength, deadLetterBytes = 100_000, "256Mi"
	// maxDownstream bounds the queues that the dead letters of one queue are followed to.
	maxDownstream = 200

	giveDeadLetters = "Give these queues a dead-letter exchange that leads to a queue with a length limit, " +
		"and monitor the length of that queue."
)

// route is where a queue sends its dead letters. Without hasKey, each message keeps its routing key.
type route struct {
	vhost, exchange, key string
	hasKey               bool
}

func (q *queue) deadLetterRoute() (r route, set bool) {
	r.vhost = q.VHost
	r.exchange, set = q.settings[deadLetterExchange].(string)
	r.key, r.hasKey = q.settings[deadLetterKey].(string)
	return r, set
}

// deadLetters is the result of following the routes of all queues.
type deadLetters struct {
	// broken gives the cause for each route that leads to no queue.
	broken map[route]string
	// receivers are the queues that a route can lead to.
	receivers map[key]bool
	// certain and possible are the queues that each route leads to, and first lists those that are followed.
	certain, possible map[route]*topology.Reach
	first             func(*topology.Reach) []string
	// ofConsumed are the routes of queues that have delivered messages. They carry failures, not delayed messages.
	ofConsumed map[route]bool
}

// routers returns a Router for each vhost.
func (c *cluster) routers() map[string]*topology.Router {
	vhosts := map[string]topology.Vhost{}
	for _, e := range c.After.Exchanges {
		v := vhosts[e.VHost]
		v.Exchanges = append(v.Exchanges, broker.Exchange{Name: e.Name, Type: e.Type, Arguments: e.Arguments, Policy: &e.Policy})
		if p := c.policies[key{e.VHost, e.Policy}]; p != nil {
			v.Policies = append(v.Policies, *p)
		}
		vhosts[e.VHost] = v
	}
	for _, b := range c.Bindings {
		v := vhosts[b.VHost]
		v.Bindings = append(v.Bindings, b)
		vhosts[b.VHost] = v
	}
	routers := map[string]*topology.Router{}
	for name, v := range vhosts {
		routers[name] = topology.NewRouter(v)
	}
	return routers
}

func (c *cluster) followDeadLetters() *deadLetters {
	if c.deadLetters != nil {
		return c.deadLetters
	}
	c.deadLetters = &deadLetters{
		broken: map[route]string{}, receivers: map[key]bool{}, ofConsumed: map[route]bool{},
		certain: map[route]*topology.Reach{}, possible: map[route]*topology.Reach{}, first: topology.First(maxDownstream),
	}
	routers, visited := c.routers(), topology.Visited{}
	for _, q := range c.queues {
		r, set := q.deadLetterRoute()
		if set && q.wasConsumed() {
			c.deadLetters.ofConsumed[r] = true
		}
		router := routers[q.VHost]
		if _, followed := c.deadLetters.possible[r]; !set || router == nil || followed {
			continue
		}

		c.follow(r, router)
		for name := range visited.Queues(c.deadLetters.possible[r]) {
			c.deadLetters.receivers[key{r.vhost, name}] = true
		}
	}
	return c.deadLetters
}

func (c *cluster) follow(r route, router *topology.Router) {
	var routingKey *string
	if r.hasKey {
		routingKey = &r.key
	}
	c.deadLetters.certain[r] = router.Certain(r.exchange, routingKey)
	c.deadLetters.possible[r] = router.Possible(r.exchange, routingKey)

	switch {
	case r.exchange == "":
		if r.hasKey && c.queueByName[key{r.vhost, r.key}] == nil && c.Inputs[Queues].Gap == "" {
			c.deadLetters.broken[r] = fmt.Sprintf("dead-letter queue %q does not exist", r.key)
		}
	case c.deadLetters.possible[r] != nil || c.Inputs[Exchanges].Gap != "":
	case router.Exchange(r.exchange) == nil:
		c.deadLetters.broken[r] = fmt.Sprintf("dead-letter exchange %q does not exist", r.exchange)
	case r.hasKey:
		c.deadLetters.broken[r] = fmt.Sprintf("exchange %q routes key %q to no queue", r.exchange, r.key)
	default:
		c.deadLetters.broken[r] = fmt.Sprintf("exchange %q routes to no queue", r.exchange)
	}
}

func (c *cluster) holdsDeadLetters(q *queue) bool {
	return c.followDeadLetters().receivers[key{q.VHost, q.Name}] || strings.HasSuffix(q.Name, deadLetterName)
}

// downstream lists the queues that the dead letters of q can reach, the nearest first. It includes q if they can return.
func (c *cluster) downstream(q *queue) (reached []*queue) {
	seen, followed := map[*queue]bool{}, map[route]bool{}
	for pending := []*queue{q}; len(pending) > 0 && len(reached) < maxDownstream; pending = pending[1:] {
		r, set := pending[0].deadLetterRoute()
		if !set || followed[r] {
			continue
		}
		followed[r] = true
		dead := c.followDeadLetters()
		for _, name := range slices.Concat(dead.first(dead.certain[r]), dead.first(dead.possible[r])) {
			if next := c.queueByName[key{r.vhost, name}]; next != nil && !seen[next] && len(reached) < maxDownstream {
				seen[next], reached, pending = true, append(reached, next), append(pending, next)
			}
		}
	}
	return reached
}

// mayDelay reports whether a queue has a dead-letter route, and no consumer has ever received a message from a queue with that route.
func (c *cluster) mayDelay(q *queue) bool {
	r, set := q.deadLetterRoute()
	return set && q.unread() && !c.followDeadLetters().ofConsumed[r]
}

// delaysFor returns the queue for which q appears to delay messages, or nil. That is the first consumed one that its dead letters reach.
func (c *cluster) delaysFor(q *queue) *queue {
	if !c.mayDelay(q) {
		return nil
	}
	for _, next := range c.downstream(q) {
		if (next.Consumers.Value > 0 || next.wasConsumed()) && !strings.HasSuffix(next.Name, deadLetterName) {
			return next
		}
	}
	return nil
}

// discards reports whether the dead letters of a queue are dropped.
func (c *cluster) discards(q *queue) bool {
	r, set := q.deadLetterRoute()
	return !set || (c.Inputs[Bindings].Read && c.followDeadLetters().broken[r] != "")
}

func deadLettersUnroutable(c *check) {
	dead := c.followDeadLetters()
	var subjects []Subject
	var changes []change
	kind := c.deadLetterType()
	for _, q := range c.configured() {
		r, set := q.deadLetterRoute()
		cause, broken := dead.broken[r]
		if !set || !broken {
			continue
		}
		if q.settings["dead-letter-strategy"] == "at-least-once" { // a length limit would drop the dead letters that it has kept
			subjects = append(subjects, q.subject(q.Messages.Value,
				"%s; the queue holds its dead letters, so the new one must have room for them", cause))
			continue
		}
		subjects = append(subjects, q.subject(q.Messages.Value, "%s", cause))
		if r.exchange != "" && (!r.hasKey || r.key != "") {
			to := v1alpha1.DeadLetterSpec{Exchange: r.exchange, RoutingKey: r.key, QueueType: kind,
				Queue: strings.TrimPrefix(r.exchange, "amq.") + "." + deadLetterName}
			if q.Arguments["x-"+deadLetterExchange] != nil {
				// A policy cannot replace the exchange of an argument, so only a routing key leads to the new queue.
				to.RoutingKey = cmp.Or(r.key, to.Queue)
			}
			changes = append(changes, deadLetterTo(q, to))
		}
	}
	c.report(Finding{
		Severity: Critical, Title: "Dead letters are routed to no queue", Subjects: subjects,
		Evidence: "The dead-letter exchange of " + count(len(subjects), "queue") +
			" leads nowhere, so rejected and expired messages are not kept.",
		Effect: "Dead-lettered messages are kept, and can be inspected and replayed.",
		Remedy: c.override(changes, "Create the missing exchange, queue or binding. If an application is meant to declare them, "+
			"correct it instead of applying a manifest: that creates a missing exchange with the type direct, "+
			"and sets a dead-letter routing key for queues that have none."),
	})
}

// deadLetterType is that of a proposed dead-letter queue: the default, a quorum queue, unless the nodes are too small for their first one.
func (c *check) deadLetterType() v1alpha1.DeadLetterQueueType {
	if c.beforeQuorumQueues() != "" {
		return v1alpha1.DeadLetterClassic
	}
	return ""
}

func deadLetterTo(q *queue, to v1alpha1.DeadLetterSpec) change {
	return change{q, to.Exchange + "\x00" + to.RoutingKey, func(spec *v1alpha1.QueuePolicySpec, definition map[string]any) {
		delete(definition, deadLetterExchange)
		delete(definition, deadLetterKey)
		spec.DeadLetter = &to
		to.Limits = &v1alpha1.DeadLetterLimits{
			MaxLength: new(int64(deadLetterLength)), MaxLengthBytes: new(resource.MustParse(deadLetterBytes))}
	}}
}

// keepsNewest reports whether a queue is configured to drop its oldest messages. A dead-letter exchange would keep them all.
func (q *queue) keepsNewest() bool {
	overflow, _ := q.settings["overflow"].(string)
	return q.has("max-length", "max-length-bytes") && cmp.Or(overflow, "drop-head") == "drop-head"
}

// withoutDeadLetters visits the permanent queues that have no dead-letter exchange and are not dead-letter queues themselves. visit
// returns whether to include the queue in the remedy.
func (c *check) withoutDeadLetters(visit func(*queue) bool) Remedy {
	var changes []change
	skips, to := c.skips(), v1alpha1.DeadLetterSpec{Exchange: deadLetterName, Queue: deadLetterName, QueueType: c.deadLetterType()}
	for _, q := range c.configured() {
		if s, found := c.skipped(q, skips[key{q.VHost, string(q.Type)}]); found && slices.Contains(s.lost, deadLetterExchange) {
			continue // the remedy of skippedPolicy gives it the exchange that its owner chose
		}
		if q.permanent() && q.Type != broker.Stream && !q.has(deadLetterExchange) && !q.keepsNewest() &&
			!c.holdsDeadLetters(q) && visit(q) {
			changes = append(changes, deadLetterTo(q, to))
		}
	}
	return c.override(changes, giveDeadLetters)
}

func ttlDrops(c *check) {
	var subjects []Subject
	remedy := c.withoutDeadLetters(func(q *queue) bool {
		ttl := q.settings["message-ttl"]
		if ttl != nil {
			subjects = append(subjects, q.subject(q.Ready.Value, "TTL of %v ms", ttl))
		}
		return ttl != nil
	})
	c.report(Finding{
		Severity: Warning, Title: "A TTL drops messages", Subjects: subjects, Remedy: remedy,
		Evidence: "Expired messages are discarded by " + count(len(subjects), "queue") + " with a message TTL and no dead-letter exchange.",
		Effect:   "Messages that expire while consumers are unavailable are kept.",
	})
}

func noDeadLetters(c *check) {
	var subjects []Subject
	remedy := c.withoutDeadLetters(func(q *queue) bool {
		if q.has("message-ttl") {
			return false // ttlDrops reports it
		}
		detail, weight := "drops rejected messages", 0.0
		if limit := c.deliveryLimit(q); limit >= 0 {
			detail, weight = fmt.Sprintf("drops rejected messages, and those over its delivery limit of %d", limit), 1
		}
		subjects = append(subjects, q.subject(weight, "%s", detail))
		return true
	})
	c.report(Finding{
		Severity: Notice, Title: "Queues have no dead-letter exchange", Subjects: subjects, Remedy: remedy,
		Evidence: "No dead-letter exchange is set for " + count(len(subjects), "durable queue") + ".",
		Effect:   "A message that consumers cannot process is kept, and can be inspected and replayed.",
	})
}

// deliveryLimit is negative for a queue that has none.
func (c *check) deliveryLimit(q *queue) int64 {
	if q.Type != broker.Quorum {
		return -1
	}
	for _, value := range []any{q.Arguments["x-delivery-limit"], q.Definition["delivery-limit"]} {
		if limit, set := value.(int64); set {
			return limit
		}
	}
	return int64(*cmp.Or(c.Capabilities.DefaultDeliveryLimit, new(-1)))
}
