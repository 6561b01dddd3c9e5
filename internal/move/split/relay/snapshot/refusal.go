package snapshot

import "cmp"

// RefusesLinkTo returns why the cluster must not get a link that connects to the cluster with this key; "" if it may.
func (c *Cluster) RefusesLinkTo(peer string) string {
	// A link within one cluster has neither a password nor a connection.
	if peer == c.Key {
		return ""
	}
	return cmp.Or(c.Discloses, c.Untrusted[peer])
}
