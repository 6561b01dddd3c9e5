package management

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	rabbithole "github.com/michaelklishin/rabbit-hole/v2"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

type policyReply struct {
	VHost      string         `json:"vhost"`
	Name       string         `json:"name"`
	Pattern    string         `json:"pattern"`
	ApplyTo    string         `json:"apply-to"`
	Priority   json.Number    `json:"priority"`
	Definition map[string]any `json:"definition"`
}

func (r policyReply) policy() broker.Policy {
	return broker.Policy{
		VHost: r.VHost, Name: r.Name, Pattern: r.Pattern, ApplyTo: broker.ApplyTo(r.ApplyTo), Priority: wholePriority(r.Priority),
		Definition: broker.NormalizeDefinition(r.Definition),
	}
}

// Policies implements broker.PolicyStore.
func (c *client) Policies(ctx context.Context, vhost string) ([]broker.Policy, error) {
	return c.policiesOf(ctx, "policies", vhost)
}

// policiesOf lists policies or operator policies, by the API's word for them.
func (c *client) policiesOf(ctx context.Context, word, vhost string) ([]broker.Policy, error) {
	op := fmt.Sprintf("list %s of vhost %q", word, vhost)
	var replies []policyReply
	if err := c.getList(ctx, op, at(word).named(vhost), nil, &replies); err != nil {
		return nil, err
	}
	if err := allIn(op, vhost, replies); err != nil {
		return nil, err
	}
	return c.policiesFrom(word, replies), nil
}

func (c *client) policiesFrom(word string, replies []policyReply) []broker.Policy {
	policies := make([]broker.Policy, 0, len(replies))
	for _, reply := range replies {
		policies = append(policies, c.withAdditions(word, reply.policy()))
	}
	slices.SortFunc(policies, func(a, b broker.Policy) int { return strings.Compare(a.Name, b.Name) })
	return policies
}

// wholePriority rounds down: the broker stores fractions that others sent, and one of them must not spoil the list.
func wholePriority(n json.Number) int {
	f, err := n.Float64()
	if err != nil {
		return 0
	}
	return int(math.Floor(f))
}

// OperatorPolicies implements broker.OperatorPolicyStore.
func (c *client) OperatorPolicies(ctx context.Context, vhost string) ([]broker.Policy, error) {
	return c.policiesOf(ctx, "operator-policies", vhost)
}

// PutPolicy implements broker.PolicyStore. An empty ApplyTo means all.
func (c *client) PutPolicy(ctx context.Context, policy broker.Policy) error {
	api, result := c.write(ctx, policyCall("put policy", policy.VHost, policy.Name))
	if err := result(api.PutPolicy(policy.VHost, policy.Name, policyRequest(policy))); err != nil {
		return err
	}
	c.noteAdditions(ctx, "policies", policy)
	return nil
}

// PutOperatorPolicy implements broker.OperatorPolicyStore. An empty ApplyTo means all.
func (c *client) PutOperatorPolicy(ctx context.Context, policy broker.Policy) error {
	api, result := c.write(ctx, policyCall("put operator policy", policy.VHost, policy.Name))
	if err := result(api.PutOperatorPolicy(policy.VHost, policy.Name, rabbithole.OperatorPolicy(policyRequest(policy)))); err != nil {
		return err
	}
	c.noteAdditions(ctx, "operator-policies", policy)
	return nil
}

// DeletePolicy implements broker.PolicyStore.
func (c *client) DeletePolicy(ctx context.Context, vhost, name string) error {
	c.additions.Delete(policyID{"policies", vhost, name})
	api, result := c.write(ctx, policyCall("delete policy", vhost, name))
	return result(api.DeletePolicy(vhost, name))
}

// DeleteOperatorPolicy implements broker.OperatorPolicyStore.
func (c *client) DeleteOperatorPolicy(ctx context.Context, vhost, name string) error {
	c.additions.Delete(policyID{"operator-policies", vhost, name})
	api, result := c.write(ctx, policyCall("delete operator policy", vhost, name))
	return result(api.DeleteOperatorPolicy(vhost, name))
}

func policyCall(action, vhost, name string) call {
	return call{op: fmt.Sprintf("%s %q in vhost %q", action, name, vhost), long: true, whole: true}
}

func policyRequest(policy broker.Policy) rabbithole.Policy {
	if policy.Definition == nil {
		policy.Definition = map[string]any{} // the broker's sentence for null is a 500
	}
	return rabbithole.Policy{
		Vhost: policy.VHost, Name: policy.Name, Pattern: policy.Pattern, ApplyTo: string(cmp.Or(policy.ApplyTo, broker.ApplyToAll)),
		Priority: policy.Priority, Definition: policy.Definition,
	}
}
