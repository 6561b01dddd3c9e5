package clustersplit_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// connectionLimit is that of the vhost / on the source.
const connectionLimit = 500

// site is one vhost on one cluster.
type site struct{ cluster, vhost string }

// promises is what each site has had, and so has to keep.
type promises struct {
	// routed are the sites that have had all queues, and accounts those that have had the application's permission and policy.
	routed, accounts map[site]bool
	// emptied are the sites that have lost all their data. No client can log in there before the marker is back.
	emptied map[site]bool
}

// direct serves requests in memory.
type direct struct{ http.Handler }

func (d direct) RoundTrip(request *http.Request) (*http.Response, error) {
	answer := httptest.NewRecorder()
	d.ServeHTTP(answer, request)
	return answer.Result(), nil
}

// routes reports whether a message that is published at a site reaches every queue of the applications, or its relay.
func (w *world) routes(at site) bool {
	bindings := w.brokers[at.cluster].Bindings(at.vhost)
	unbound := func(queue string) bool {
		return !slices.ContainsFunc(bindings, func(b broker.Binding) bool { return b.Source == "events" && b.Destination == queue })
	}
	rejects := func(queue string) bool { return w.brokers[at.cluster].HasPlaceholder(at.vhost, queue) }
	return !slices.ContainsFunc(queuesOf[at.vhost], unbound) && !slices.ContainsFunc(queuesOf[at.vhost], rejects)
}

func (w *world) closed(at site) bool {
	limit, limited := w.brokers[at.cluster].VHostLimit(at.vhost, broker.MaxConnections)
	return limited && limit == 0
}

func (w *world) marked(at site) bool {
	isMarker := func(e broker.Exchange) bool { return strings.HasSuffix(e.Name, "-relay-"+split.DurableMarker) }
	return slices.ContainsFunc(w.brokers[at.cluster].Exchanges(at.vhost), isMarker)
}

func (w *world) hasAccount(at site) bool {
	server := w.brokers[at.cluster]
	hasPolicy := slices.ContainsFunc(server.Policies(at.vhost), func(p broker.Policy) bool { return p.Name == "limit" })
	return hasPolicy && server.MayEnter("app", at.vhost)
}

// checkPromises fails the test if a write has left a vhost of a cluster open without a queue, or has deleted something of the user's.
func (w *world) checkPromises(cluster, write string) {
	for vhost := range queuesOf {
		at := site{cluster, vhost}
		routes, hasAccount := w.routes(at), w.hasAccount(at)
		admitsClients := !w.closed(at) && (!w.promises.emptied[at] || w.marked(at))

		if w.promises.routed[at] && admitsClients && !routes {
			w.broken("after %s, %v takes clients and lacks a queue", write, at)
		}
		if w.promises.accounts[at] && !hasAccount {
			w.broken("after %s, %v lacks the permission or the policy of the application", write, at)
		}

		if routes {
			w.promises.routed[at] = true
		}
		if hasAccount {
			w.promises.accounts[at] = true
		}
	}
}

// broken reports only the first broken promise, from which the others follow.
func (w *world) broken(format string, args ...any) {
	if !w.t.Failed() {
		w.t.Errorf("%s: "+format, append([]any{w.stage}, args...)...)
	}
}

// serves returns an error unless all vhosts of some clusters take the application's clients, and route their messages.
func (w *world) serves(clusters ...string) error {
	for _, cluster := range clusters {
		for vhost := range queuesOf {
			at := site{cluster, vhost}
			if w.closed(at) || !w.routes(at) || !w.hasAccount(at) {
				return fmt.Errorf("%v: closed is %t, routes %t, and hasAccount %t", at, w.closed(at), w.routes(at), w.hasAccount(at))
			}
		}
	}
	return nil
}
