package split

import "slices"

// everyName are the patterns that are known to match all queues.
var everyName = []string{".*", "^.*", ".*$", "^.*$", ".+", "^.+", ".+$", "^.+$", ".", "^.", "^"}

// Claims reports whether applications of the class may use a vhost whatever queues it has: the class lists the vhost, or takes all
// queues of every vhost.
func (c RelayClass) Claims(vhost string) bool {
	return slices.Contains(c.VHosts, vhost) ||
		(len(c.VHosts) == 0 && slices.ContainsFunc(c.Patterns, func(pattern string) bool { return slices.Contains(everyName, pattern) }))
}

// is reports whether a queue has a reason.
func (q *Queue) is(code Code) bool {
	return slices.ContainsFunc(q.Reasons, func(r Reason) bool { return r.Code == code })
}

// claim gives a vhost without lasting queues to the targets of the classes whose applications may use it.
func (v *vhost) claim() {
	for i, q := range v.queues {
		if q.bit() != 0 && Expiry(v.has.Queues[i].Arguments) == 0 {
			return
		}
	}
	listed := false
	for _, class := range v.in.Classes {
		claims := !listed && class.Rules().Claims(v.has.Name)
		if claims || (class.Service && slices.ContainsFunc(v.queues, func(q *Queue) bool { return q.Class == class.Name && q.is(AutoDelete) })) {
			v.all, listed = v.all|1<<v.bits[class.Target], listed || claims
		}
	}
	if v.all != 0 {
		v.plan.WithoutQueues = append(v.plan.WithoutQueues, v.has.Name)
	}
}
