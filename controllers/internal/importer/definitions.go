package importer

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// unmanaged is what an import into the broker of c may be about: without the administrators, without what spec.defaults says, and without the
// policies that QueuePolicies own or want. policies are those that are for the cluster, or may be.
func unmanaged(c *v1alpha1.WorkloadCluster, administrators []string, policies []*v1alpha1.QueuePolicy, d definitions.Document) (definitions.Document, []definitions.Finding) {
	taken := owned(c, policies)
	if policy.DefaultTypeOf(c) != "" {
		d.VHosts = slices.Clone(d.VHosts)
		for i := range d.VHosts {
			if slices.Contains(policy.DefaultVHosts(c), d.VHosts[i].Name) {
				d.VHosts[i].DefaultQueueType = ""
			}
		}
	}
	d = withoutLimits(c.Spec.Limits, d)
	return Unmarked(d).Without(func(o definitions.Object) string {
		if o.Kind == definitions.KindPolicy || o.Kind == definitions.KindOperatorPolicy {
			// An exemption is imported only if its original is.
			o.Name, _ = policy.OriginalOf(o.Name)
		}
		_, _, _, _, temporary := policy.ReadTemporaryName(o.Name)
		switch {
		case o.User != "" && slices.Contains(administrators, o.User):
			return "is skipped: it is Warren's administrator"
		case temporary && (o.Kind == definitions.KindPolicy || o.Kind == definitions.KindOperatorPolicy):
			return "is skipped: it is a temporary policy of a QueuePolicy rollout"
		}
		return taken[o]
	})
}

// WithoutPolicies is a document for a broker of which nobody can read what QueuePolicies own there.
func WithoutPolicies(d definitions.Document) (definitions.Document, []definitions.Finding) {
	return d.Without(func(o definitions.Object) string {
		if o.Kind == definitions.KindPolicy || o.Kind == definitions.KindOperatorPolicy {
			return "is not imported yet: a QueuePolicy may manage it, and the QueuePolicy CustomResourceDefinition is missing"
		}
		return ""
	})
}

// owned are the objects that QueuePolicies and spec.defaults look after, with who does.
func owned(c *v1alpha1.WorkloadCluster, policies []*v1alpha1.QueuePolicy) map[definitions.Object]string {
	taken := map[definitions.Object]string{}
	for _, p := range policies {
		name := p.BrokerPolicyName()
		if policy.IsFor(p, c) || p.Status.Owns(string(c.UID), p.Spec.VHost, name) {
			why := "is managed by QueuePolicy " + p.Namespace + "/" + p.Name
			taken[definitions.Object{Kind: definitions.KindPolicy, VHost: p.Spec.VHost, Name: name}] = why
			taken[definitions.Object{Kind: definitions.KindOperatorPolicy, VHost: p.Spec.VHost, Name: name}] = why
		}
	}
	for _, vhost := range policy.DefaultVHosts(c) {
		dead := policy.DefaultDeadLettersOf(c, vhost)
		if dead == nil {
			continue
		}
		for _, object := range []definitions.Object{
			definitions.ObjectOfExchange(dead.Exchange), definitions.ObjectOfExchange(dead.Rest), definitions.ObjectOfQueue(dead.Queue),
		} {
			taken[object] = "is managed by spec.defaults"
		}
	}
	return taken
}

// withoutLimits leaves the limits that spec.limits sets to it.
func withoutLimits(spec *v1alpha1.LimitsSpec, d definitions.Document) definitions.Document {
	if spec == nil {
		return d
	}
	d.Users = slices.Clone(d.Users)
	for i := range d.Users {
		if slices.ContainsFunc(spec.Users, func(u v1alpha1.UserLimits) bool { return u.Name == d.Users[i].Name }) {
			d.Users[i].Limits = nil
		}
	}
	d.Parameters = slices.DeleteFunc(slices.Clone(d.Parameters), func(p definitions.Parameter) bool {
		return p.Component == "vhost-limits" && slices.ContainsFunc(spec.VHosts, func(v v1alpha1.VHostLimits) bool { return v.Name == p.VHost })
	})
	return d
}

// Unmarked is a document without the marks of what QueuePolicies made for dead letters: those of another cluster mean nothing here, and
// those of this one make no difference.
func Unmarked(d definitions.Document) definitions.Document {
	d.Queues, d.Exchanges = slices.Clone(d.Queues), slices.Clone(d.Exchanges)
	for i := range d.Queues {
		d.Queues[i].Arguments = unmarked(d.Queues[i].Arguments)
	}
	for i := range d.Exchanges {
		d.Exchanges[i].Arguments = unmarked(d.Exchanges[i].Arguments)
	}
	return d
}

func unmarked(arguments map[string]any) map[string]any {
	if _, marked := arguments[policy.MadeFor]; !marked {
		return arguments
	}
	out := maps.Clone(arguments)
	delete(out, policy.MadeFor)
	return out
}
