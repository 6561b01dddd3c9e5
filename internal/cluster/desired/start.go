package desired

import (
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
)

const startFile = homeFolder + "/.start.erl"

// WatchFlag marks the Erlang of a node: the commands beside it read the same home folder.
const WatchFlag = "-warren"

// Watches continues a script that prepares a node's home directory: it installs the watchdog and the wait of an empty node, but no wait for DNS.
func Watches(every time.Duration) string {
	return runAtStart(nodeops.Watchdog(every, dataFolder))
}

// beforeRabbitMQ continues a script that prepares a node's home directory: it installs what the node runs before RabbitMQ starts.
func (in Input) beforeRabbitMQ() string {
	program := nodeops.AwaitName(in.ipv6())
	if in.Cluster.Spec.Erlang.Watchdog != v1alpha1.WatchdogDisabled {
		program += "\n" + nodeops.Watchdog(10*time.Second, dataFolder)
	}
	return runAtStart(program)
}

func runAtStart(program string) string {
	program += "\n" + nodeops.AwaitMember(dataFolder, configFolder+"/"+keySizeHint, keyMember)
	return nodeops.RunAtStart(program, homeFolder, startFile, WatchFlag[1:])
}
