package desired

import "github.com/warren-mq/warren/internal/cluster/nodeops"

// SetSchedulers has running nodes use another number of schedulers, without the accounting that a comparison may have left on. They forget both when they
// restart.
func SetSchedulers(nodes []string, count int32) Action {
	return Action{Name: "schedulers", Commands: [][]string{{"rabbitmqctl", "-n", nodes[0], "eval", nodeops.SetSchedulers(nodes, count)}}}
}

// CompareSchedulers has all nodes run with one number of schedulers and with another one in turns, and leaves them with the first. What they did in each
// turn is what the Job's container says when it ends: a list of numbers for package tuning. of tells the comparison from an earlier one of the same numbers.
func CompareSchedulers(nodes []string, count, other int32, of string) Action {
	expression := nodeops.CompareSchedulers(nodes, count, other, of)
	return Action{Name: "compare", Commands: [][]string{{"sh", "-ec", nodeops.RunComparison, nodes[0], expression}}}
}
