package nodeops

// HandOver is the expression that moves classic queues from the node that evaluates it to other nodes, each at a moment when its
// consumers have emptied it. The queue and its bindings exist throughout, so no message becomes unroutable.
func HandOver(queues []Replica) string { return moving("hand_over.erl", queues) }
