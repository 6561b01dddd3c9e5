package definitions

import (
	"fmt"
	"slices"
)

// numericSettings are the keys of a policy, and with x- the arguments of a queue, that RabbitMQ accepts only as whole numbers.
var numericSettings = []string{"expires", "message-ttl", "max-length", "max-length-bytes"}

// checkNumbers finds a number that an editor has turned into text, and that a plan would otherwise take for no setting.
func (d Document) checkNumbers() error {
	const remedy = "RabbitMQ accepts only a whole number, without quotes"

	for i := range d.Queues {
		q := &d.Queues[i]
		if name := firstNonNumber(q.Arguments, "x-"); name != "" {
			return fmt.Errorf("the argument %s of queue %q in vhost %q has the wrong type: %s", name, q.Name, q.VHost, remedy)
		}
	}
	for _, p := range slices.Concat(d.Policies, d.OperatorPolicies) {
		if name := firstNonNumber(p.Definition, ""); name != "" {
			return fmt.Errorf("the key %s of policy %q in vhost %q has the wrong type: %s", name, p.Name, p.VHost, remedy)
		}
	}
	return nil
}

func firstNonNumber(settings map[string]any, prefix string) string {
	for _, name := range numericSettings {
		value, given := settings[prefix+name]
		if _, isNumber := value.(int64); given && !isNumber {
			return prefix + name
		}
	}
	return ""
}
