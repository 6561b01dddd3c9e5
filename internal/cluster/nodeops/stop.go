package nodeops

import (
	"fmt"
	"strings"
)

// HowToStop runs inside a node that is to stop, and answers how. It hands over what it leads once every queue can do without it. When all nodes that are
// there stop, nobody is to take anything over, and they go together: each marks itself, in its Erlang, so that the mark ends with it, and asks the others.
// Nobody in the list of members, not even the node itself, is a list that cannot be read now.
// One that has said that it stops does so when it is silent, too; one that was never heard of may only be starting, or cut off for a moment.
//
// A queue or stream with fewer than three members can never do without a node, so the node does not wait for it.
//
// Nodes of a cluster that goes as a whole are told within moments of one another, so that the first waits for the word of the others.
//
// While RabbitMQ stops, a node that finds itself in a minority would pause, and both then wait for one another without end. So partitions
// are ignored from here on.
func HowToStop(shortWaitSeconds, longWaitSeconds int64, checks []string) string {
	return render("how_to_stop.erl", values{
		"SHORT_WAIT": fmt.Sprint(shortWaitSeconds), "LONG_WAIT": fmt.Sprint(longWaitSeconds), "CHECKS": strings.Join(checks, ", "),
	})
}

// alone tells of a node that has handed over whether all others that can be reached stop too: who was asked first did not hear of them yet, and would
// wait for them inside RabbitMQ.
var alone = render("alone.erl", nil)

// PreStop is the preStop hook of a broker container. howToStop is a result of HowToStop, and data is the node's data directory.
func PreStop(howToStop string, killAfterSeconds int, data string) string {
	return render("pre_stop.sh", values{
		"HOW_TO_STOP": howToStop, "ALONE": alone, "KILL_AFTER": fmt.Sprint(killAfterSeconds), "DATA": data,
	}) + "\n"
}
