package relaytest

import (
	"slices"

	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// sendToPlaceholder executes a write as far as it concerns a placeholder, and reports whether that is all of it.
func (w *World) sendToPlaceholder(key string, a broker.Action) (done bool) {
	v := w.On(key)
	if v.Placeholders == nil {
		v.Placeholders = map[string][]broker.Binding{}
		v.PlaceholderOwners = map[string]string{}
	}
	_, bindsPlaceholder := v.Placeholders[a.Binding.Destination]
	_, isPlaceholder := v.Placeholders[a.Queue.Name]

	switch {
	case a.Verb == broker.DisplaceQueue, a.Verb == broker.OverwriteQueue:
		w.checkDeletion(key, a)
		toAnother := func(b broker.Binding) bool { return b.Destination != a.Queue.Name }
		v.Placeholders[a.Queue.Name] = slices.DeleteFunc(slices.Clone(v.Bindings), toAnother)
		v.PlaceholderOwners[a.Queue.Name] = a.Owner
		w.Drop(key, a.Queue.Name)
	case a.Verb == broker.DeclareQueue && broker.IsPlaceholder(a.Queue):
		v.Placeholders[a.Queue.Name] = nil
		v.PlaceholderOwners[a.Queue.Name] = broker.OwnerOfPlaceholder(a.Queue)
	case a.Verb == broker.Bind && bindsPlaceholder:
		v.Placeholders[a.Binding.Destination] = append(v.Placeholders[a.Binding.Destination], a.Binding)
	case a.Verb == broker.Unbind && bindsPlaceholder:
		removed := func(b broker.Binding) bool { return record.BindingID(b) == record.BindingID(a.Binding) }
		v.Placeholders[a.Binding.Destination] = slices.DeleteFunc(slices.Clone(v.Placeholders[a.Binding.Destination]), removed)
	case isPlaceholder && (a.Verb == broker.DeclareQueue || a.Verb == broker.DeleteQueue):
		delete(v.Placeholders, a.Queue.Name)
		delete(v.PlaceholderOwners, a.Queue.Name)
		return a.Verb == broker.DeleteQueue
	default:
		return false
	}
	return true
}
