package record

// Presence is what is known of a vhost on one cluster. A vhost that the cluster never had, or has lost, has none.
type Presence string

// The values of Presence.
const (
	// Present: the cluster had it at the last reading.
	Present Presence = "present"
	// Foreign: it was there, outside the split, at the first reading of the cluster. It may belong to other applications.
	Foreign Presence = "foreign"
	// Deleted: it vanished while the cluster kept running, and kept its other data.
	Deleted Presence = "deleted"
)

// Listings are the vhosts of each cluster, by the key of the cluster and the name of the vhost.
type Listings map[string]map[string]Presence
