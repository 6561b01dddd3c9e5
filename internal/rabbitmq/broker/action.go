package broker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
)

// ActionVerb is what to do with one object of the broker.
type ActionVerb string

// The action verbs. All may be repeated.
const (
	PutPolicy            ActionVerb = "PutPolicy"
	DeletePolicy         ActionVerb = "DeletePolicy"
	PutOperatorPolicy    ActionVerb = "PutOperatorPolicy"
	DeleteOperatorPolicy ActionVerb = "DeleteOperatorPolicy"
	DeclareExchange      ActionVerb = "DeclareExchange"
	DeclareQueue         ActionVerb = "DeclareQueue"
	Bind                 ActionVerb = "Bind"
	// DeleteQueue and DeleteExchange only if it holds nothing and nobody uses it: the broker's refusal is no failure.
	DeleteQueue    ActionVerb = "DeleteQueue"
	DeleteExchange ActionVerb = "DeleteExchange"
	Unbind         ActionVerb = "Unbind"
	// DisplaceQueue is DeleteQueue that leaves a Placeholder.
	DisplaceQueue ActionVerb = "DisplaceQueue"
	// BindExclusive binds exclusive queues of other connections.
	BindExclusive ActionVerb = "BindExclusive"
	// DropExchange deletes an exchange with its bindings.
	DropExchange ActionVerb = "DropExchange"
	// DropQueue deletes a queue with its messages.
	DropQueue ActionVerb = "DropQueue"
	// OverwriteQueue is DropQueue that leaves a Placeholder.
	OverwriteQueue ActionVerb = "OverwriteQueue"
	// GrowQueue adds a member on a node to a quorum queue.
	GrowQueue ActionVerb = "GrowQueue"
	// SyncQueue copies what a mirrored queue holds to the mirrors that lack it.
	SyncQueue ActionVerb = "SyncQueue"
	// SetDefaultQueueType of the queue's vhost to the queue's type.
	SetDefaultQueueType ActionVerb = "SetDefaultQueueType"
)

// Action is one write to a broker, decided, with its reason. Actions are carried out in order; a failure ends the pass.
type Action struct {
	Verb ActionVerb
	// Policy of the policy verbs.
	Policy   Policy
	Exchange Exchange
	Queue    Queue
	Binding  Binding
	// Bindings of BindExclusive, of which Binding is one.
	Bindings []Binding
	// Untyped declares a classic queue without x-queue-type, unless its vhost would then give it another type. The caller has to know
	// that the nodes set no default_queue_type, because the management API does not report it.
	Untyped bool
	// Owner is that of the Placeholder which DisplaceQueue or OverwriteQueue leaves.
	Owner string
	// Node of GrowQueue.
	Node string
	// Why, in words a person can read.
	Why string
	// Drift is true when the broker had what was wanted before and somebody changed it.
	Drift bool
	// Absent is true when the broker has no such object.
	Absent bool
}

// VHost is that of the object.
func (a Action) VHost() string {
	return cmp.Or(a.Binding.VHost, a.Exchange.VHost, a.Queue.VHost, a.Policy.VHost)
}

// AddsRoute reports whether the action creates an exchange, a queue or a binding.
func (a Action) AddsRoute() bool {
	return slices.Contains([]ActionVerb{DeclareExchange, DeclareQueue, Bind}, a.Verb)
}

// RemovesRoute reports whether the action deletes an exchange, a queue or a binding.
func (a Action) RemovesRoute() bool {
	return slices.Contains([]ActionVerb{DeleteExchange, DropExchange, DeleteQueue, DisplaceQueue, DropQueue, OverwriteQueue, Unbind}, a.Verb)
}

// Send executes one action.
func Send(ctx context.Context, api Client, a Action) error {
	switch a.Verb {
	case PutPolicy:
		return api.PutPolicy(ctx, a.Policy)
	case PutOperatorPolicy:
		return api.PutOperatorPolicy(ctx, a.Policy)
	case DeclareExchange:
		return api.PutExchange(ctx, a.Exchange)
	case DeclareQueue:
		return declareQueue(ctx, api, a)
	case Bind:
		return api.PutBinding(ctx, a.Binding)
	case BindExclusive:
		return api.BindExclusive(ctx, a.Binding.VHost, a.Bindings)
	case GrowQueue:
		return api.GrowQueue(ctx, a.Queue.VHost, a.Queue.Name, a.Node)
	case SyncQueue:
		return UnlessGone(api.SynchroniseQueue(ctx, a.Queue.VHost, a.Queue.Name))
	case SetDefaultQueueType:
		return api.SetDefaultQueueType(ctx, a.Queue.VHost, a.Queue.Type)
	}
	return UnlessGone(remove(ctx, api, a))
}

func declareQueue(ctx context.Context, api Client, a Action) error {
	if !a.Untyped {
		return putOverPlaceholder(ctx, api, a.Queue)
	}

	defaultType, err := api.DefaultQueueType(ctx, a.Queue.VHost)
	if err != nil {
		return err
	}
	if defaultType == "" {
		a.Queue.Type = ""
	}
	return putOverPlaceholder(ctx, api, a.Queue)
}

// remove executes an action that deletes something.
func remove(ctx context.Context, api Client, a Action) error {
	switch a.Verb {
	case DeletePolicy:
		return api.DeletePolicy(ctx, a.Policy.VHost, a.Policy.Name)
	case DeleteOperatorPolicy:
		return api.DeleteOperatorPolicy(ctx, a.Policy.VHost, a.Policy.Name)
	case Unbind:
		return api.DeleteBinding(ctx, a.Binding)
	case DeleteQueue:
		return api.DeleteEmptyQueue(ctx, a.Queue.VHost, a.Queue.Name)
	case DisplaceQueue:
		return swap(ctx, api, Placeholder(a.Queue.VHost, a.Queue.Name, a.Owner), api.DeleteEmptyQueue)
	case DeleteExchange:
		return api.DeleteUnusedExchange(ctx, a.Exchange.VHost, a.Exchange.Name)
	case DropQueue:
		return api.DeleteQueue(ctx, a.Queue.VHost, a.Queue.Name)
	case OverwriteQueue:
		return swap(ctx, api, Placeholder(a.Queue.VHost, a.Queue.Name, a.Owner), api.DeleteQueue)
	case DropExchange:
		return api.DropExchange(ctx, a.Exchange.VHost, a.Exchange.Name)
	}
	return fmt.Errorf("unknown action %q", a.Verb)
}

// SendAll executes actions in order, and stops at the first error.
func SendAll(ctx context.Context, api Client, actions []Action) error {
	for _, a := range actions {
		if err := Send(ctx, api, a); err != nil {
			return err
		}
	}
	return nil
}

// UnlessGone ignores an error of kind NotFound.
func UnlessGone(err error) error {
	if IsNotFound(err) {
		return nil
	}
	return err
}

// Subject names what an action is about.
func Subject(a Action) string {
	what, name, vhost := "policy", a.Policy.Name, a.Policy.VHost
	switch a.Verb {
	case PutOperatorPolicy, DeleteOperatorPolicy:
		what = "operator policy"
	case DeclareExchange, DeleteExchange, DropExchange:
		what, name, vhost = "exchange", a.Exchange.Name, a.Exchange.VHost
	case DeclareQueue, DeleteQueue, DisplaceQueue, DropQueue, OverwriteQueue:
		what, name, vhost = "queue", a.Queue.Name, a.Queue.VHost
	case GrowQueue:
		what, name, vhost = "member on "+a.Node+" of queue", a.Queue.Name, a.Queue.VHost
	case SyncQueue:
		what, name, vhost = "mirrors of queue", a.Queue.Name, a.Queue.VHost
	case SetDefaultQueueType:
		what, name, vhost = "default queue type", string(a.Queue.Type), a.Queue.VHost
	case Bind, BindExclusive, Unbind:
		what, name, vhost = "binding of exchange "+a.Binding.Source+" to", a.Binding.Destination, a.Binding.VHost
	}
	return fmt.Sprintf("%s %q in vhost %q", what, name, vhost)
}
