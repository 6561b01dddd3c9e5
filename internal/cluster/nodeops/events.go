package nodeops

// MoveEvents is the expression that makes running nodes publish their events to the exchange in one vhost, and deletes it in all others.
//
// The plugin's handler reads the vhost when it is added, so it is replaced. The old exchanges go before the new handlers start, because
// the loss of an exchange's last binding turns off the handler of every node.
func MoveEvents(nodes []string, vhost, exchange string) string {
	return render("move_events.erl", values{"NODES": erlangNodes(nodes), "ON_ALL": onAll, "VHOST": vhost, "EXCHANGE": exchange})
}
