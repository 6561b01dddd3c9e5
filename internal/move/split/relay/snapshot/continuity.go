package snapshot

import "time"

// KeptRunning reports whether a readable cluster has the nodes of its previous reading, none of which has restarted since.
func KeptRunning(c *Cluster, booted map[string]time.Time) bool {
	_, losses := compareBoots(c, booted)
	return len(c.Nodes) > 0 && !losses.Restarted && !losses.Emptied
}
