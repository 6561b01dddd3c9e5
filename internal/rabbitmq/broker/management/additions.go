package management

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// A hosted broker may add keys to every policy that it stores, as Amazon MQ adds ha-mode. A key that is there right after a write is the
// broker's own, and writing again would not remove it. A key that appears later is drift.

// policyID names a policy or an operator policy, by the API's word for them.
type policyID struct{ word, vhost, name string }

// noteAdditions reads a policy that was just written to an external broker. If that fails, the additions look like drift, and the next
// write tries again.
func (c *client) noteAdditions(ctx context.Context, word string, written broker.Policy) {
	if !c.target.External {
		return
	}
	id := policyID{word, written.VHost, written.Name}
	var stored policyReply
	err := c.get(ctx, fmt.Sprintf("read policy %q of vhost %q", id.name, id.vhost), at(word).named(id.vhost, id.name), nil, &stored)
	added := stored.policy().Definition
	maps.DeleteFunc(added, func(key string, _ any) bool { return written.Definition[key] != nil })
	if err != nil || len(added) == 0 {
		c.additions.Delete(id)
		return
	}
	c.additions.Store(id, added)
}

// withAdditions marks the keys of a listed policy that still have the values which the broker added.
func (c *client) withAdditions(word string, listed broker.Policy) broker.Policy {
	noted, _ := c.additions.Load(policyID{word, listed.VHost, listed.Name})
	added, _ := noted.(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(added)) {
		if broker.EqualValues(added[key], listed.Definition[key]) {
			listed.Added = append(listed.Added, key)
		}
	}
	return listed
}
