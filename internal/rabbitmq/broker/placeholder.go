package broker

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
)

// A placeholder stands where a move has removed a queue. It has the name and the bindings of that queue and rejects every message, so
// that a late publisher gets a nack. RabbitMQ would otherwise confirm and drop the message.

// placeholderArgument marks a placeholder, and names its owner. Brokers have stored it, so it must not change.
const placeholderArgument = "x-warren-placeholder"

// Placeholder returns the declaration of one. It is a classic queue, because a quorum queue accepts messages beyond its limit.
func Placeholder(vhost, name, owner string) Queue {
	return Queue{VHost: vhost, Name: name, Type: Classic, Durable: true,
		Arguments: map[string]any{placeholderArgument: owner, "x-max-length": int64(0), "x-overflow": "reject-publish"}}
}

// IsPlaceholder reports whether a queue is a placeholder.
func IsPlaceholder(q Queue) bool { return q.Arguments[placeholderArgument] != nil }

// OwnerOfPlaceholder returns who deletes a placeholder when its queue is gone; "" for nobody.
func OwnerOfPlaceholder(q Queue) string {
	owner, _ := q.Arguments[placeholderArgument].(string)
	return owner
}

// standInFor returns the placeholder that has the bindings of a queue while that is swapped. It expires if the operator stops meanwhile.
func standInFor(q Queue) Queue {
	sum := sha256.Sum256([]byte(q.Name))
	standIn := Placeholder(q.VHost, fmt.Sprintf("warren-stand-in-%x", sum[:8]), "")
	standIn.Arguments["x-expires"] = int64(600_000)
	return standIn
}

// swap replaces an empty queue by another of the same name, with the same bindings. A stand-in rejects what exchanges route meanwhile.
// Only a message that is sent to the name itself, between two requests, finds no queue.
func swap(ctx context.Context, api Client, next Queue, deleteOld func(ctx context.Context, vhost, name string) error) error {
	bindings, err := api.BindingsTo(ctx, next.VHost, next.Name)
	if err != nil {
		return err
	}
	bindings = slices.DeleteFunc(bindings, func(b Binding) bool { return OfRelay(b.Source) })

	standIn := standInFor(next)
	dropStandIn := func() error { return UnlessGone(api.DeleteQueue(ctx, standIn.VHost, standIn.Name)) }

	err = declareBound(ctx, api, standIn, bindings)
	if err == nil {
		err = deleteOld(ctx, next.VHost, next.Name)
	}
	if IsInvalid(err) { // the old queue is certain to be there still
		return errors.Join(err, dropStandIn())
	}
	if err != nil {
		return err
	}

	if err := declareBound(ctx, api, next, bindings); err != nil {
		return err
	}
	return dropStandIn()
}

func declareBound(ctx context.Context, api Client, q Queue, bindings []Binding) error {
	if err := api.PutQueue(ctx, q); err != nil {
		return err
	}

	for _, b := range bindings {
		b.Destination = q.Name
		if err := UnlessGone(api.PutBinding(ctx, b)); err != nil {
			return err
		}
	}
	return nil
}

// putOverPlaceholder declares a queue, which takes the place of a placeholder of its name.
func putOverPlaceholder(ctx context.Context, api Client, q Queue) error {
	conflict := api.PutQueue(ctx, q)
	if !IsInvalid(conflict) || IsPlaceholder(q) {
		return conflict
	}

	if existing, err := api.Queue(ctx, q.VHost, q.Name); err != nil || !IsPlaceholder(existing) {
		return conflict
	}
	return swap(ctx, api, q, api.DeleteQueue)
}
