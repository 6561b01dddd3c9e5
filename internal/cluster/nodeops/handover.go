package nodeops

// HandOver is the expression that moves classic queues from the node that evaluates it to other nodes, each at a moment when its
// consumers have emptied it. The queue and its bindings exist throughout, so no message becomes unroutable.
//
// Its function HandOver runs in the process of a queue, and changes nothing if that has another state than expected. It has to catch
// that failure itself: before 3.12, gen_server2 would let the queue crash, and lose its transient messages.
//
//  1. Drain serves the consumers until the queue is empty. New messages wait in the mailbox, unconfirmed.
//  2. Confirm sends the confirms that the old process still owes. Channels would otherwise reject messages that it has delivered.
//  3. Start starts the queue on the other node as a recovery does, which replaces the process in its record.
//  4. Forward passes on what was routed to the old process. It then exits without the callback that would store the old record again.
//     With the reason shutdown, channels confirm what the new process has confirmed and reject the rest, and consumers follow the queue.
func HandOver(queues []Replica) string { return moving("hand_over.erl", queues) }
