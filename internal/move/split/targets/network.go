package targets

import (
	"cmp"
	"encoding/json"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// A target inherits the network rules that its template omits from its origin: the WorkloadCluster that its class comes from. The
// inherited rules are recorded beside the template, and are merged into the spec as if the template had them.

// rules are the parts of a network policy that restrict access. An empty one stands for the default.
type rules struct {
	Clients    v1alpha1.NetworkAccess `json:"clients,omitzero"`
	Management v1alpha1.NetworkAccess `json:"management,omitzero"`
	Monitoring v1alpha1.NetworkAccess `json:"monitoring,omitzero"`
}

func rulesOf(spec v1alpha1.WorkloadClusterSpec) rules {
	policy := spec.Network.Policy
	return rules{Clients: policy.Clients, Management: policy.Management, Monitoring: v1alpha1.NetworkAccess(policy.Monitoring)}
}

// templateRules returns the rules that a template sets itself.
func templateRules(template []byte) rules {
	var spec v1alpha1.WorkloadClusterSpec
	_ = json.Unmarshal(template, &spec) // Apply reports an invalid template

	own := rulesOf(spec)
	if len(own.Monitoring.From) > 0 {
		own.Monitoring.Allow = cmp.Or(own.Monitoring.Allow, v1alpha1.AllowNamespace)
	}
	return own
}

// or fills the empty rules from others.
func (r rules) or(others rules) rules {
	either := func(first, second v1alpha1.NetworkAccess) v1alpha1.NetworkAccess {
		if first.Allow != "" {
			return first
		}
		return second
	}
	return rules{
		Clients:    either(r.Clients, others.Clients),
		Management: either(r.Management, others.Management),
		Monitoring: either(r.Monitoring, others.Monitoring),
	}
}

// inheritInto sets the inherited rules in the spec of a template, except those that the template sets itself.
func (r rules) inheritInto(spec *v1alpha1.WorkloadClusterSpec, template []byte) {
	merged := templateRules(template).or(r).or(rulesOf(*spec))

	policy := &spec.Network.Policy
	policy.Clients = merged.Clients
	policy.Management = merged.Management
	policy.Monitoring = v1alpha1.MonitoringAccess(merged.Monitoring)
}

// restricts reports whether a cluster's rules are in effect. With mode None, policies that Warren does not know may take their place.
func restricts(origin *v1alpha1.WorkloadCluster) bool {
	return origin != nil && origin.Spec.Network.Policy.Mode != v1alpha1.NetworkPolicyNone
}

// nextRules returns the rules that a cluster inherits now. Without an origin, they stay as they were recorded.
func nextRules(c, origin *v1alpha1.WorkloadCluster, recorded rules) rules {
	if !restricts(origin) {
		return recorded
	}

	next := func(recorded, live, ofOrigin v1alpha1.NetworkAccess, byDefault v1alpha1.NetworkAudience) v1alpha1.NetworkAccess {
		expected := v1alpha1.NetworkAccess{Allow: cmp.Or(recorded.Allow, byDefault), From: recorded.From}
		editedDirectly := live.Allow != "" && !equality.Semantic.DeepEqual(live, expected)
		switch {
		case editedDirectly:
			return recorded
		case ofOrigin.Allow != v1alpha1.AllowEveryone:
			return inNamespace(ofOrigin, origin.Namespace, c.Namespace)
		case recorded.Allow == v1alpha1.AllowEveryone: // see recordedRules
			return recorded
		}
		return v1alpha1.NetworkAccess{}
	}

	live, ofOrigin := rulesOf(c.Spec), rulesOf(origin.Spec)
	return rules{
		Clients:    next(recorded.Clients, live.Clients, ofOrigin.Clients, v1alpha1.AllowEveryone),
		Management: next(recorded.Management, live.Management, ofOrigin.Management, v1alpha1.AllowEveryone),
		Monitoring: next(recorded.Monitoring, live.Monitoring, ofOrigin.Monitoring, v1alpha1.AllowNamespace),
	}
}

// inNamespace returns a rule that selects the same pods from another namespace.
func inNamespace(access v1alpha1.NetworkAccess, from, to string) v1alpha1.NetworkAccess {
	access.From = slices.Clone(access.From)
	for i, peer := range access.From {
		if from != to && peer.PodSelector != nil && peer.NamespaceSelector == nil {
			access.From[i].NamespaceSelector = desired.NamespaceSelector(from)
		}
	}
	return access
}

// recordedRules returns the rules that a cluster has inherited. A cluster without that record was created when the Prometheus endpoint
// was open by default. That is no direct edit, and it stays open for the scrapers that it has.
func recordedRules(c *v1alpha1.WorkloadCluster, record *rules) rules {
	if record != nil {
		return *record
	}
	if c.Spec.Network.Policy.Monitoring.Allow == v1alpha1.AllowEveryone {
		return rules{Monitoring: v1alpha1.NetworkAccess{Allow: v1alpha1.AllowEveryone}}
	}
	return rules{}
}

// MoreOpen returns the paths of the rules in which a target has a wider audience than its origin, although its template does not ask
// for that.
func MoreOpen(c *v1alpha1.WorkloadCluster, class v1alpha1.SplitClass, origin *v1alpha1.WorkloadCluster) (paths []string) {
	if !restricts(origin) {
		return nil
	}

	live, ofOrigin, own := rulesOf(c.Spec), rulesOf(origin.Spec), templateRules(class.Target.Template.Spec.Raw)
	compare := func(name string, live, ofOrigin, own v1alpha1.NetworkAccess) {
		wider := live.Allow != v1alpha1.AllowListed && live.Allow != ofOrigin.Allow && ofOrigin.Allow != v1alpha1.AllowEveryone
		if wider && own.Allow == "" {
			paths = append(paths, "spec.network.policy."+name)
		}
	}

	compare("clients", live.Clients, ofOrigin.Clients, own.Clients)
	compare("management", live.Management, ofOrigin.Management, own.Management)
	compare("monitoring", live.Monitoring, ofOrigin.Monitoring, own.Monitoring)
	return paths
}
