package broker

import "context"

// MostInventoried is how many queues a cluster may have for an inventory. The broker builds each listing in memory, and would do so
// again for every page.
const MostInventoried = 10_000

// ManyVHosts is from how many vhosts on an inventory saves requests.
const ManyVHosts = 4

// WorthInventory reports whether to read so many vhosts with an inventory, for which the broker has to list all that it has.
func WorthInventory(wanted, all int) bool { return wanted >= ManyVHosts && 10*wanted >= all }

// InventoryReader reads all vhosts of a cluster at once.
type InventoryReader interface {
	// Inventory returns the vhosts by name, in a number of requests that does not depend on theirs.
	//
	// A vhost that is absent from the result is unknown, and has to be read by itself. That applies to one that is stopped on a node, or is
	// created or deleted meanwhile. It applies to all if the user is no administrator. Over MostInventoried queues are ErrTooLarge.
	Inventory(ctx context.Context, parts InventoryParts) (map[string]*VHostContent, error)
}

// InventoryParts are what an inventory has beside policies and default queue types.
type InventoryParts struct {
	// Queues have Counts and Statistics only on request.
	Queues, Counts, Statistics bool
	// Topology is exchanges and bindings.
	Topology bool
	// Consumers need statistics on the broker, and GlobalQoS needs Consumers.
	Consumers, GlobalQoS bool
	// Upstreams and RunningShovels need their plugins.
	Upstreams, RunningShovels bool
}

// VHostContent has what the methods of Client with these names return for one vhost.
type VHostContent struct {
	DefaultQueueType           QueueType
	Policies, OperatorPolicies []Policy
	Exchanges                  []Exchange
	Bindings                   []Binding
	Queues                     []Queue
	Consumers                  map[string][]Consumer
	GlobalQoS                  map[string]Consumer
	Upstreams                  map[string]Remote
	RunningShovels             []ShovelRun
}
