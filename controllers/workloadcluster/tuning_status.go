package workloadcluster

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// limitFields are the fields of the spec behind the tuned values that admission or an in-place resize can change.
var limitFields = map[string]string{tuning.CPULimit: "resources.limits.cpu", tuning.MemoryLimit: "resources.limits.memory"}

// overridden describes a limit that the pods lack although they have the template of the spec; "" if the check is of no such limit.
func overridden(in state, check tuning.Check) string {
	applied := in.StatefulSet != nil && (in.Problem == nil || in.applied) && !in.Object.Spec.Paused && in.Update.Pending == ""
	if limitFields[check.Name] == "" || check.InForce != metav1.ConditionFalse || !applied || unseen(in) || in.Rollout.Rolling {
		return ""
	}
	return fmt.Sprintf("%s is %s, but the pods have %s", limitFields[check.Name], check.Text, check.Observed)
}

func overrides(in state) (out []string) {
	for _, check := range in.Checks {
		if text := overridden(in, check); text != "" {
			out = append(out, text)
		}
	}
	return out
}

// untuned are the values that nodes have otherwise than chosen, and those that not every node reports.
func untuned(in state) (wrong, silent []string) {
	for _, check := range in.Checks {
		switch {
		case overridden(in, check) != "":
		case check.InForce == metav1.ConditionFalse:
			if check.Name != tuning.Schedulers || in.Search.Search == nil { // else the nodes try another number, or get theirs without a restart
				wrong = append(wrong, check.Describe())
			}
		case check.InForce == metav1.ConditionUnknown && check.Verifiable:
			silent = append(silent, check.Name)
		}
	}
	return wrong, silent
}

func tuned(in state) status.Verdict {
	wrong, silent := untuned(in)
	switch {
	case in.AlarmAboveLimit != "":
		return status.No(v1alpha1.ReasonLimitsOverridden, in.AlarmAboveLimit)
	case len(wrong) > 0 && (in.Update.Pending != "" || (in.Object.Spec.Paused && in.OfAnotherBuild)):
		return status.Yes(v1alpha1.ConditionUpdatePending, "the nodes keep the previous values until the pending update is applied: "+strings.Join(wrong, "; "))
	case len(wrong) > 0:
		return status.No(v1alpha1.ReasonNotInForce, strings.Join(wrong, "; "))
	case len(silent) > 0:
		return notAsked(in, v1alpha1.ReasonWaitingForNode, "not every node reports "+strings.Join(silent, ", "))
	case len(overrides(in)) > 0:
		return status.Yes(v1alpha1.ReasonLimitsOverridden, strings.Join(slices.Concat(overrides(in), []string{"admission or an in-place resize " +
			"changed the limits, and the nodes are tuned for those of the spec: set them to what the pods have"}, in.Tuning.Warnings), "; "))
	case len(in.Tuning.Warnings) > 0 && (in.Tuning.CPULimit == nil || in.Tuning.MemoryLimit == nil):
		return status.Yes(v1alpha1.ReasonNoLimit, strings.Join(in.Tuning.Warnings, "; "))
	case len(in.Tuning.Warnings) > 0:
		return status.Yes(v1alpha1.ReasonAsExpected, strings.Join(in.Tuning.Warnings, "; "))
	}
	says := "every node has the values of status.tuning"
	if search := in.Search.Search; search != nil && search.Trying != nil {
		says += ", except for the scheduler count, which alternates: " + search.Message
	}
	return status.Yes(v1alpha1.ReasonAsExpected, says)
}

func tunedValues(checks []tuning.Check) []v1alpha1.TunedValue {
	out := make([]v1alpha1.TunedValue, 0, len(checks))
	for _, c := range checks {
		out = append(out, v1alpha1.TunedValue{Name: c.Name, Value: c.Text, Reason: c.Reason, Observed: c.Observed, InForce: c.InForce})
	}
	return out
}

func onlineSchedulers(runtimes map[string]broker.Runtime, auto bool) string {
	var counts []int
	for _, r := range runtimes {
		if r.SchedulersOnline != nil {
			counts = append(counts, *r.SchedulersOnline)
		}
	}
	slices.Sort(counts)
	words := []string{}
	for _, n := range slices.Compact(counts) {
		words = append(words, strconv.Itoa(n))
	}
	if auto && len(words) > 0 {
		return strings.Join(words, ", ") + " (auto)"
	}
	return strings.Join(words, ", ")
}

// memoryStep is how many points the figure must move before it is written again: a status that changes with every
// reading would be written with every reading.
const memoryStep = 5

// memoryUse is the use of the fullest node, of the container's limit or else of the alarm's.
func memoryUse(in state, before string) string {
	fullest := -1
	for _, node := range in.Broker.Nodes {
		limit := node.MemoryLimit
		if q := in.Tuning.MemoryLimit; q != nil {
			n := q.Value()
			limit = &n
		}
		if node.MemoryUsed != nil && limit != nil && *limit > 0 {
			fullest = max(fullest, int(100**node.MemoryUsed / *limit))
		}
	}
	if fullest < 0 {
		return ""
	}
	if was, err := strconv.Atoi(strings.TrimSuffix(before, "%")); err == nil && max(was-fullest, fullest-was) < memoryStep {
		return before
	}
	return fmt.Sprintf("%d%%", fullest)
}
