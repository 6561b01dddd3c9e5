package planner

import (
	"fmt"
	"slices"

	"github.com/warren-mq/warren/internal/move/split"
)

func init() {
	meanings[split.CallersUncertain] = meaning{"applications", split.Notes, "The counters of their vhost suggest direct reply-to, whose replies do " +
		"not cross clusters, and the broker does not report who uses it. These applications publish, and will be on another cluster " +
		"than a possible server. If one of them calls that server, put the queues of both into one class."}
	meanings[split.NewCallersFail] = meaning{callers, split.Notes, "While a class is Switching, which with a Service lasts for all of " +
		"migration.quiet, new connections reach the target and its servers are still on the previous cluster. An instance of these " +
		"callers that starts or reconnects in that time gets no replies. Pause their deployments and autoscaling during the cutover, " +
		"and set migration.quiet no longer than their DNS caches need."}
}

// noteNewCallers names the callers whose server has yet to be cut over.
func (v *vhost) noteNewCallers(calls []split.Call) {
	if v.plan.Relays == nil {
		return
	}

	named := map[split.Identity]bool{}
	for _, call := range calls {
		caller := call.Caller.Identity()
		call.Servers = slices.DeleteFunc(slices.Clone(call.Servers), func(s split.Served) bool {
			return v.classOfQueue(s.Queue.Name) == nil || v.in.Begun[split.Object{VHost: v.has.Name, Name: s.Queue.Name}]
		})
		if len(call.Servers) == 0 || named[caller] {
			continue
		}

		named[caller] = true
		v.find(split.NewCallersFail, fmt.Sprintf("%s, in the cutover of class %s", caller, v.classOfQueue(call.Likeliest().Queue.Name).Name))
	}
}

// noteUncertainCallers names the applications that may get direct replies from a server on another cluster.
func (v *vhost) noteUncertainCallers(uses []*split.Use) {
	served := split.ServedOf(uses)
	named := map[split.Identity]bool{}
	for _, u := range uses {
		if !u.MayHideReplies || named[u.Identity()] {
			continue
		}

		homes := v.homesOf(split.QueueNames(u.Consumes))
		at := slices.IndexFunc(served, func(s split.Served) bool { return s.By.Serves() && !slices.Contains(homes, v.homeOf(s.Queue.Name)) })
		if at >= 0 {
			named[u.Identity()] = true
			v.find(split.CallersUncertain, fmt.Sprintf("%s may call %s", u.Identity(), v.named(served[at].Queue.Name)))
		}
	}
}
