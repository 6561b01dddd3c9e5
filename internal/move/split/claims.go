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
