package relaytest

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// sendToPlaceholder executes a write as far as it concerns a placeholder, and reports whether that is all of it.
func (w *World) sendToPlaceholder(key string, a broker.Action) (done bool) {
	v := w.On(key)
	if v.Placeholders == nil {
		v.Placeholders = map[string][]broker.Binding{}
	}
	_, bindsPlaceholder := v.Placeholders[a.Binding.Destination]

	switch {
	case a.Verb == broker.DisplaceQueue, a.Verb == broker.OverwriteQueue:
		w.checkDeletion(key, a)
		toAnother := func(b broker.Binding) bool { return b.Destination != a.Queue.Name }
		v.Placeholders[a.Queue.Name] = slices.DeleteFunc(slices.Clone(v.Bindings), toAnother)
		w.Drop(key, a.Queue.Name)
	case a.Verb == broker.DeclareQueue && broker.IsPlaceholder(a.Queue):
		v.Placeholders[a.Queue.Name] = nil
	case a.Verb == broker.Bind && bindsPlaceholder:
		v.Placeholders[a.Binding.Destination] = append(v.Placeholders[a.Binding.Destination], a.Binding)
	case a.Verb == broker.DeclareQueue:
		delete(v.Placeholders, a.Queue.Name)
		return false
	default:
		return false
	}
	return true
}
