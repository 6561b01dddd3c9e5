package convert

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/warren-mq/warren/internal/cluster/desired"
)

const (
	labelName      = "app.kubernetes.io/name"
	labelInstance  = "app.kubernetes.io/instance"
	labelComponent = "app.kubernetes.io/component"
)

// newLabels are the labels of the new pods.
func (c *conversion) newLabels() map[string]string {
	return labels.Merge(labels.Merge(c.spec.Pod.Labels, desired.SelectorLabels(c.cluster.Name)),
		map[string]string{labelName: "rabbitmq", labelInstance: c.cluster.Name})
}

// selectsOld reports whether a selector matches the old pods. Without the name of the release, any instance counts as the old one.
func (c *conversion) selectsOld(selector *metav1.LabelSelector) bool {
	old := labels.Merge(c.spec.Pod.Labels, c.old.labels)
	if c.helm && c.options.Release == "" && selector != nil {
		if instance, found := selector.MatchLabels[labelInstance]; found && selector.MatchLabels[labelName] == old[labelName] {
			old[labelInstance] = instance
		}
	}
	return matches(selector, old)
}

func matches(selector *metav1.LabelSelector, set map[string]string) bool {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	return err == nil && parsed.Matches(labels.Set(set))
}

// placement carries the fields that a PodSpec and the charts have in common. The labels of the pods must have been carried before.
func (c *conversion) placement(pod *node) {
	s := &c.spec.Scheduling
	s.PriorityClassName = c.name(pod.get("priorityClassName"), "spec.scheduling.priorityClassName")
	c.stringMap(&s.NodeSelector, pod.get("nodeSelector"), "spec.scheduling.nodeSelector", noKey)
	for _, constraint := range pod.get("topologySpreadConstraints").list() {
		c.spread(constraint)
	}
}

func (c *conversion) tolerations(list *node) {
	c.spec.Scheduling.Tolerations = decodeList[corev1.Toleration](c, list, "spec.scheduling.tolerations")
}

func (c *conversion) spread(n *node) {
	mode, skew := n.get("whenUnsatisfiable"), n.get("maxSkew")
	soft, to, keys := mode.text() == string(corev1.ScheduleAnyway), "spec.scheduling.spreadAcross", &c.spec.Scheduling.SpreadAcross
	if !soft && skew.text() == "1" {
		to, keys = "spec.scheduling.requiredSpreadAcross", &c.spec.Scheduling.RequiredSpreadAcross
	}
	key := c.name(n.get("topologyKey"), to)
	if key == "" {
		return
	}
	*keys = appendNew(*keys, key)
	if soft || skew.text() == "1" {
		c.carry(to, mode)
	} else {
		c.note(Changed, mode, "Warren requires a spread only with a skew of 1, so it still schedules a pod that would make this one uneven")
	}
	if skew.text() == "1" {
		c.note(Redundant, skew, repeatsWarren)
	}
	var selector metav1.LabelSelector
	if field := n.get("labelSelector"); field != nil && recode(field.plain(), &selector) == nil && c.selectsOld(&selector) {
		c.carryKeys(to+", with Warren's labels", field, append(sortedKeys(selector.MatchLabels), "key", "operator", "values")...)
	} else {
		c.note(Changed, field, "Warren spreads the pods of the new cluster, whatever this selector matches")
	}
}

// affinity carries one part of an Affinity from each node: nodeAffinity, podAffinity and podAntiAffinity.
func (c *conversion) affinity(part func(key string) *node) {
	const to = "spec.scheduling.affinity"
	var out corev1.Affinity
	out.NodeAffinity, _ = decode[*corev1.NodeAffinity](c, part("nodeAffinity"), to)
	field := part("podAffinity")
	if a, ok := decode[*corev1.PodAffinity](c, field, to); ok {
		out.PodAffinity = a
		c.retarget(field, a.RequiredDuringSchedulingIgnoredDuringExecution, a.PreferredDuringSchedulingIgnoredDuringExecution)
	}
	field = part("podAntiAffinity")
	if a, ok := decode[*corev1.PodAntiAffinity](c, field, to); ok {
		out.PodAntiAffinity = a
		c.retarget(field, a.RequiredDuringSchedulingIgnoredDuringExecution, a.PreferredDuringSchedulingIgnoredDuringExecution)
	}
	if out != (corev1.Affinity{}) {
		c.spec.Scheduling.Affinity = &out
	}
}

// retarget makes the terms that select the old pods select the new ones.
func (c *conversion) retarget(from *node, required []corev1.PodAffinityTerm, preferred []corev1.WeightedPodAffinityTerm) {
	terms := slices.Clone(required)
	for _, weighted := range preferred {
		terms = append(terms, weighted.PodAffinityTerm)
	}
	for _, term := range terms {
		selector := term.LabelSelector
		if !c.selectsOld(selector) {
			if c.helm && c.options.Release == "" && strings.Contains(metav1.FormatLabelSelector(selector), labelInstance) {
				c.remark(Action, from.path, "a selector names a release: if it is the old one, pass --release, and convert again")
			}
			continue
		}
		if i := slices.Index(term.Namespaces, c.old.namespace); i >= 0 {
			term.Namespaces[i] = c.cluster.Namespace
		}
		identifies := func(key string) bool { return c.old.selector[key] != "" }
		rest := selector.DeepCopy()
		maps.DeleteFunc(rest.MatchLabels, func(key, _ string) bool { return identifies(key) })
		rest.MatchExpressions = slices.DeleteFunc(rest.MatchExpressions, func(e metav1.LabelSelectorRequirement) bool {
			return identifies(e.Key) && e.Operator == metav1.LabelSelectorOpIn && len(e.Values) == 1
		})
		if len(rest.MatchLabels)+len(rest.MatchExpressions) < len(selector.MatchLabels)+len(selector.MatchExpressions) {
			rest.MatchLabels = labels.Merge(rest.MatchLabels, desired.SelectorLabels(c.cluster.Name))
			*selector = *rest
		}
		switch {
		case !matches(selector, c.newLabels()):
			c.remark(Action, from.path, "a selector matches the old pods and not the new ones: select rabbitmq.warren.dev/cluster: %s",
				c.cluster.Name)
		case c.selectsOld(selector):
			c.remark(Changed, from.path, "a selector matches the pods of both clusters: check that the new pods can be scheduled")
		}
	}
}
