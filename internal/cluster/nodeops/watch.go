package nodeops

import (
	"strconv"
	"time"
)

// Watch runs inside each node, and looks every so many milliseconds.
//
// RabbitMQ stops while its node is in a minority, and starts again by itself. When that start fails, Erlang goes on without it: the
// container runs, nothing listens, and nobody starts it again. So the node ends, and the kubelet does. What has not ended after a minute is killed: RabbitMQ may hang while it stops.
//
// A start can also hang for ever in Erlang's global names, when nodes restart one after the other: up to 3.10.9 and 3.11.0 RabbitMQ's own way out of that does nothing on
// Erlang 25.1 and later (https://github.com/rabbitmq/rabbitmq-server/issues/6034). Who has waited for them for ten looks before RabbitMQ runs, waits in vain: so
// long a host that is cut off may go unnoticed.
//
// From 4.0 on a node with an empty disk can hang too: the others still have it as a member of the metadata store, and when they reach it after it has chosen itself as the leader of
// its own new one, its entries may contradict theirs, and are sent for again and again; RabbitMQ then fails to enable its feature flags, at every start anew. Once they have
// forgotten that member, the start goes on, and the node joins them. Nothing is lost by that: its own store knows of no other node.
//
// With Mnesia a node that has lost the others asks once whether it is in a minority. If the network is back by then, it never pauses, and serves a copy of its own for
// ever (seen on 3.10.8). So a node ends when another one runs in a majority without it. What it alone confirms is lost, so this is looked for ten times as often.
//
// A node that is cut off harms its clients. With Khepri it stays ready, and its consumers get nothing for as long as the cut lasts (seen on 4.3.6). With Mnesia it pauses
// too late: Erlang gives up its connections one by one, up to a quarter of the tick time apart, and in between mirrored queues confirm what no mirror has (seen on 3.10.8).
// So one that has heard no majority for half the tick time ends its clients' connections, gives up all silent ones at once, and lets nobody in until RabbitMQ has paused or
// a majority is back. Looks are counted, not seconds: a node that stood still itself has not listened. It takes two looks at a majority to let clients in, so that
// a node that missed its pause has ended before.
//
// A Mnesia node that loses its majority while it boots never pauses, because RabbitMQ is not watching yet. It turns its clients away too.
// Nothing here asks for a feature flag before the node is ready, because that can deadlock the boot (seen on 3.10.8).
//
// What collects a node's statistics can crash for good when nodes connect to one another anew (seen on 3.10); the node then says no figures and no
// alarms until it is restarted. So it is started again. RabbitMQ does not restart the pg scope in which the management API finds the collectors either,
// and the API of that node then responds with status 500.
func Watch(every time.Duration) string {
	return render("watch.erl", values{"EVERY": strconv.FormatInt(every.Milliseconds(), 10)})
}

// cachePaths has Erlang remember what the folders of its code hold, from Erlang 26 on. RabbitMQ adds those of all plugins without that, just before it sets plugins_dir,
// and each module is then looked for in each of them: a fifth of the CPU time of a start (4.3.6). The folders of plugins that are enabled it adds anew, and they are read anew.
var cachePaths = render("cache_paths.erl", nil) + "\n"

// Watchdog is all that a node with a watchdog runs before RabbitMQ starts. data is the parent of the node's data directory.
func Watchdog(every time.Duration, data string) string {
	return cachePaths + Watch(every) + "\n" + awaitMajority(data)
}
