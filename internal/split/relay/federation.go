package relay

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/split"
)

// Exclusive and auto-delete queues come and go too fast for relays. An exchange that has only such queues is federated instead.

const upstreamSet = "federation-upstream-set"

// Set is a set of federation upstreams on a cluster.
type Set struct {
	Cluster, VHost, Name string
	Upstreams            []string
}

// federate maintains the upstreams, and returns the policies that federate exchanges.
func (v *vhost) federate() []broker.Policy {
	names := v.federable()
	if len(names) == 0 || v.leaving {
		return nil
	}
	set, named := v.policyName(digest(8, upstreamSet)), map[string]*site{}
	for _, s := range v.members() {
		if !s.readable() {
			continue
		}
		if other := named[s.ClusterName]; other != nil {
			v.fail("subscribers of exchange %s miss messages: federation cannot tell clusters %s and %s apart, since both have the "+
				"cluster name %q. Move the class to a cluster with another name", v.named(names[0]), cmp.Or(other.Key, other.Cluster.Name),
				s.Key, s.ClusterName)
		}
		named[s.ClusterName] = s
		v.upstreams(s, set)
	}
	all := groups{set: {names: names, definition: map[string]any{upstreamSet: set}}}
	return all.policies(broker.Policy{VHost: v.name, ApplyTo: broker.ApplyToExchanges, Priority: highest}, v.policyName)
}

// federable are the exchanges that have or had subscribers, and that can be federated.
func (v *vhost) federable() []string {
	all := v.merged()
	federated, subscribed := map[string]bool{}, subscribedExchanges(all)
	for _, one := range all.Policies {
		if names, _ := policy.ExactNames(one.Pattern); strings.HasPrefix(one.Name, v.owner) && one.Definition[upstreamSet] != nil {
			for _, name := range names {
				federated[name] = true
			}
		}
	}
	unfederable := v.unfederable(all)
	for _, name := range slices.Sorted(maps.Keys(subscribed)) {
		why := unfederable[name]
		for _, s := range v.members() {
			if why == "" && s.readable() && !s.Federation {
				why = s.Cluster.Name + " lacks the federation plugins"
			}
		}
		if why != "" {
			v.warn("subscribers of exchange %s get only messages of their own cluster; it is not federated because %s", v.named(name), why)
		}
		federated[name] = federated[name] || (why == "" && v.complete())
	}
	maps.DeleteFunc(federated, func(name string, is bool) bool { return !is || unfederable[name] != "" })
	return slices.Sorted(maps.Keys(federated))
}

// unfederable includes the exchanges that users federate themselves.
func (v *vhost) unfederable(all policy.Vhost) map[string]string {
	out := split.Unfederable(all)
	for _, s := range v.readable() {
		for name := range s.exchanges {
			if own, _ := s.rankings[0].OnExchange(name); own != nil && (own.Definition[upstreamSet] != nil || own.Definition["federation-upstream"] != nil) {
				out[name] = "policy " + own.Name + " federates it already"
			}
		}
	}
	return out
}

func subscribedExchanges(all policy.Vhost) map[string]bool {
	transient, out := map[string]bool{}, map[string]bool{}
	for i := range all.Queues {
		transient[all.Queues[i].Name] = definitions.Nature(&all.Queues[i]) != ""
	}
	for _, b := range all.Bindings {
		if !b.ToExchange && transient[b.Destination] {
			out[b.Source] = true
		}
	}
	return out
}

// upstreams gives a cluster one for each other cluster. Their set is written whenever one of them is.
func (v *vhost) upstreams(s *site, name string) {
	set, links := Set{Cluster: s.Key, VHost: v.name, Name: name}, len(v.out.Link)
	for _, from := range v.members() {
		if from == s {
			continue
		}
		l := Link{Name: v.linkName("", from.Key, s.Key), VHost: v.name, From: from.Key, To: s.Key, Federation: true}
		v.wanted[l.Name], set.Upstreams = true, append(set.Upstreams, l.Name)
		if running, declared := s.Upstreams[l.Name]; !running {
			v.repair(l, "federation link", declared, from.readable())
		}
	}
	retired := slices.ContainsFunc(v.sites, func(from *site) bool {
		_, declared := s.Upstreams[v.linkName("", from.Key, s.Key)]
		return declared && from.retired
	})
	if len(v.out.Link) > links || retired {
		v.out.Sets = append(v.out.Sets, set)
	}
}
