package nodeops

import (
	"fmt"
	"strings"
)

// erlangNodes is a list of names of nodes, as Erlang reads it.
func erlangNodes(nodes []string) string { return "['" + strings.Join(nodes, "','") + "']" }

// onAll calls a function on all nodes, and fails when one of them does not answer.
var onAll = render("on_all.erl", nil)

// SetSchedulers is the expression that sets the number of online schedulers on all nodes.
func SetSchedulers(nodes []string, count int32) string {
	return render("set_schedulers.erl", values{"NODES": erlangNodes(nodes), "ON_ALL": onAll, "COUNT": fmt.Sprint(count)})
}

// CompareSchedulers is the expression that runs all nodes with count and other schedulers in turns. id goes into a comment.
//
// Only functions that all versions of Erlang and RabbitMQ have are called on the nodes: none of them gets code from another one. A timer of 10 ms ends in the
// course of the eleventh.
func CompareSchedulers(nodes []string, count, other int32, id string) string {
	return render("compare_schedulers.erl", values{
		"ID": id, "NODES": erlangNodes(nodes), "ON_ALL": onAll, "COUNT": fmt.Sprint(count), "OTHER": fmt.Sprint(other),
	})
}

// RunComparison evaluates $1 on node $0, and makes the output the container's termination message.
var RunComparison = render("compare_schedulers.sh", nil)
