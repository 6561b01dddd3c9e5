package snapshot

// While a QueueMigration replaces queues, their vhost lacks objects that must be neither restored nor removed elsewhere. That one site
// then counts as unreadable.

// WhyReplacing is why such a site is not read.
const WhyReplacing = "a QueueMigration is replacing queues; if this lasts, check its status"

// ReplacingIn reports whether queues are being replaced in a vhost of the cluster.
func (c *Cluster) ReplacingIn(vhost string) bool {
	return c.VHosts[vhost] != nil && c.VHosts[vhost].Replacing
}

// ReplacingAny reports whether queues are being replaced in any vhost of the cluster.
func (c *Cluster) ReplacingAny() bool {
	for name := range c.VHosts {
		if c.ReplacingIn(name) {
			return true
		}
	}
	return false
}

// usableReading returns the reading of a vhost; nil if there is none to decide from.
func (c *Cluster) usableReading(vhost string) *Reading {
	if c.ReplacingIn(vhost) {
		return nil
	}
	return c.VHosts[vhost]
}

// keepInterruptions leaves the signs of a restart in the Record until every site of its cluster has been read. A site that was skipped
// would otherwise take what it has lost meanwhile for removals.
func (b Builder) keepInterruptions() {
	for _, c := range b.Clusters {
		if !c.ReplacingAny() {
			continue
		}

		b.Booted[c.Key] = b.Record.Booted[c.Key]
		for name, node := range b.Record.Nodes[c.Key] {
			if node.Interrupted && b.Nodes[c.Key] != nil {
				b.Nodes[c.Key][name] = node
			}
		}
	}
}
