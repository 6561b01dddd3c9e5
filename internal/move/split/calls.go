package split

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// Served is a queue with a consumer that may reply to its messages.
type Served struct {
	Queue *broker.Queue
	By    *Use
}

// Call is an RPC caller that has received replies. No broker reports who sent them, so Servers are all that could have.
type Call struct {
	Caller *Use
	// Own are the queues that tie the caller to a class.
	Own     []*broker.Queue
	Servers []Served
}

// Likeliest returns the server whose queue has received about as many messages as the caller has published.
func (c Call) Likeliest() Served {
	distance := func(s Served) int64 {
		apart := *cmp.Or(s.Queue.Published, new(int64)) - c.Caller.Published
		return max(apart, -apart)
	}
	return slices.MinFunc(c.Servers, func(a, b Served) int { return cmp.Compare(distance(a), distance(b)) })
}

// CallsOf returns the callers of a vhost that have a possible server.
func CallsOf(v *topology.Vhost, uses []*Use) (out []Call) {
	if !slices.ContainsFunc(uses, (*Use).Calls) {
		return nil
	}
	served, consumed, router := ServedOf(uses), map[Identity][]*broker.Queue{}, topology.NewRouter(*v)
	for _, u := range uses {
		consumed[u.Identity()] = append(consumed[u.Identity()], u.lasting()...)
	}
	servers := map[string][]Served{} // the replicas of an application share their list
	for _, u := range uses {
		if !u.Calls() || !u.Answered() {
			continue
		}
		call := Call{Caller: u, Own: u.lasting()}
		if len(call.Own) == 0 && u.ClientName != "" {
			call.Own = consumed[u.Identity()]
		}
		key := fmt.Sprintf("%q %q %t", QueueNames(call.Own), u.Exchanges, u.helped)
		if _, known := servers[key]; !known {
			servers[key] = call.among(served, router)
		}
		if call.Servers = servers[key]; slices.ContainsFunc(call.Servers, func(s Served) bool { return s.By.Serves() }) {
			out = append(out, call)
		}
	}
	return out
}

// ServedOf includes the queues of consumers without counters, which may reply too.
func ServedOf(uses []*Use) (out []Served) {
	at := map[*broker.Queue]int{}
	for _, u := range uses {
		for _, q := range u.lasting() {
			switch i, listed := at[q]; {
			case (u.Counted && !u.Serves()) || (q.Delivered != nil && *q.Delivered == 0):
			case !listed:
				at[q], out = len(out), append(out, Served{q, u})
			case !out[i].By.Counted:
				out[i].By = u
			}
		}
	}
	return out
}

// among leaves out the caller's own queues, and those that its exchanges are known not to reach.
func (c Call) among(served []Served, router *topology.Router) []Served {
	u, reached := c.Caller, map[string]bool{}
	anywhere := !u.Detailed || u.helped || slices.Contains(u.Exchanges, "")
	for _, exchange := range u.Exchanges {
		for _, name := range router.Possible(exchange, nil).Names() {
			reached[name] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(served), func(s Served) bool {
		return slices.Contains(c.Own, s.Queue) || (!anywhere && !reached[s.Queue.Name])
	})
}
