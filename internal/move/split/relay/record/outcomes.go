package record

import "github.com/warren-mq/warren/internal/rabbitmq/broker"

// NoteDone records that a cluster has executed an action. If that deleted the copy of a removed object, a copy in the next reading is
// an application's declaration. It would otherwise look like a failed write, and be deleted again each time that it is declared.
func (r Record) NoteDone(cluster string, a broker.Action) {
	var entry *Entry
	switch a.Verb {
	case broker.Unbind:
		entry = r.VHosts[a.Binding.VHost][BindingID(a.Binding)]
	case broker.DropExchange:
		entry = r.VHosts[a.Exchange.VHost][ExchangeID(a.Exchange.Name)]
	case broker.DeleteQueue:
		entry = r.VHosts[a.Queue.VHost][QueueID(a.Queue.Name)]
	}

	// Warren itself may declare an object again that is still wanted.
	if entry != nil && entry.Removed() {
		delete(entry.Copies, cluster)
	}
}
