package gate

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"
)

// Relocation is a pod that is to go and, by the template that is wanted, may have to run elsewhere.
type Relocation struct {
	Pod      *corev1.Pod
	Template corev1.PodSpec
	// Volume says which hosts have the pod's volume; nil is any.
	Volume *corev1.NodeSelector
	// Others are the hosts of the cluster's other pods.
	Others []string
}

// AsksForOthers tells whether the template asks for other hosts than the pod did. If not, the pod's own host is proof enough that there is one.
func (m Relocation) AsksForOthers() bool {
	was := m.Pod.Spec
	taken := func(t corev1.Toleration) bool { // Kubernetes adds some of its own
		return !strings.HasPrefix(t.Key, "node.kubernetes.io/") && !slices.ContainsFunc(m.Template.Tolerations, func(o corev1.Toleration) bool {
			return equality.Semantic.DeepEqual(t, o)
		})
	}
	return !equality.Semantic.DeepEqual(was.Affinity, m.Template.Affinity) || !equality.Semantic.DeepEqual(was.NodeSelector, m.Template.NodeSelector) ||
		slices.ContainsFunc(was.Tolerations, taken) || m.MustSpread()
}

// Fits tells whether the new pod may run on a host, by its labels and taints, by where its volume is, and by who is there. Whether there is
// room for it, only the scheduler knows.
func (m Relocation) Fits(host *corev1.Node) bool {
	matches, err := nodeaffinity.NewRequiredNodeAffinity(m.Template.NodeSelector, m.Template.Affinity).Match(host)
	if err != nil || !matches || m.apart() && slices.Contains(m.Others, host.Name) {
		return false
	}
	if m.Volume != nil {
		where, err := nodeaffinity.NewNodeSelector(m.Volume)
		if err != nil || !where.Match(host) {
			return false
		}
	}
	return m.toleratesAll(host)
}

func (m Relocation) toleratesAll(host *corev1.Node) bool {
	return !slices.ContainsFunc(host.Spec.Taints, func(taint corev1.Taint) bool {
		return taint.Effect != corev1.TaintEffectPreferNoSchedule && !slices.ContainsFunc(m.Template.Tolerations, func(t corev1.Toleration) bool { return tolerates(t, taint) })
	})
}

// apart tells whether no two nodes of the cluster may share a host.
func (m Relocation) apart() bool {
	affinity := m.Template.Affinity
	return affinity != nil && affinity.PodAntiAffinity != nil && slices.ContainsFunc(affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution,
		func(term corev1.PodAffinityTerm) bool {
			return term.TopologyKey == corev1.LabelHostname && term.LabelSelector != nil && len(term.LabelSelector.MatchExpressions) == 0 &&
				selects(term.LabelSelector.MatchLabels, m.Pod.Labels)
		})
}

func selects(selector, labels map[string]string) bool {
	for key, value := range selector {
		if labels[key] != value {
			return false
		}
	}
	return true
}

// tolerates is generous with operators that only some versions of Kubernetes have.
func tolerates(t corev1.Toleration, taint corev1.Taint) bool {
	return (t.Effect == "" || t.Effect == taint.Effect) && (t.Key == "" || t.Key == taint.Key) &&
		(t.Value == taint.Value || t.Operator != corev1.TolerationOpEqual && t.Operator != "")
}
