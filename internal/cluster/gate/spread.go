package gate

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
)

// MustSpread reports whether the template has a required spread. The pod's own Kubernetes node may then reject it, even if the
// template is unchanged: a scale-in or a new zone can make the spread uneven.
func (m Relocation) MustSpread() bool { return len(m.requiredSpread()) > 0 }

func (m Relocation) requiredSpread() []corev1.TopologySpreadConstraint {
	return slices.DeleteFunc(slices.Clone(m.Template.TopologySpreadConstraints), func(c corev1.TopologySpreadConstraint) bool {
		return c.WhenUnsatisfiable != corev1.DoNotSchedule
	})
}

// FitsEvenly reports whether one of all Kubernetes nodes fits the pod and keeps every required spread within its skew.
func (m Relocation) FitsEvenly(hosts []corev1.Node) bool {
	required := m.requiredSpread()
	affinity := nodeaffinity.NewRequiredNodeAffinity(m.Template.NodeSelector, m.Template.Affinity)
	// The scheduler counts only the nodes that have all keys, match the affinity and have no taint that keeps the pod off.
	counted := slices.DeleteFunc(slices.Clone(hosts), func(host corev1.Node) bool {
		matches, err := affinity.Match(&host)
		return err != nil || !matches || !m.toleratesAll(&host) || slices.ContainsFunc(required, func(c corev1.TopologySpreadConstraint) bool {
			_, labelled := host.Labels[c.TopologyKey]
			return !labelled
		})
	})
	if len(counted) == 0 {
		return false
	}
	candidates := slices.Clone(counted)
	for _, c := range required {
		pods := m.podsByDomain(counted, c.TopologyKey)
		fewest := slices.Min(slices.Collect(maps.Values(pods)))
		candidates = slices.DeleteFunc(candidates, func(host corev1.Node) bool { return pods[host.Labels[c.TopologyKey]]+1-fewest > c.MaxSkew })
	}
	return slices.ContainsFunc(candidates, func(host corev1.Node) bool { return m.Fits(&host) })
}

// podsByDomain counts the other pods for each value of a topology key, including the values that have none.
func (m Relocation) podsByDomain(hosts []corev1.Node, key string) map[string]int32 {
	out := map[string]int32{}
	for _, host := range hosts {
		n := out[host.Labels[key]]
		for _, other := range m.Others {
			if other == host.Name {
				n++
			}
		}
		out[host.Labels[key]] = n
	}
	return out
}
