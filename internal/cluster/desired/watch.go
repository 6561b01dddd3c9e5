package desired

import (
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
)

const watchFile = homeFolder + "/.watch.erl"

// WatchFlag marks the Erlang of a node: the commands beside it read the same home folder.
const WatchFlag = "-warren"

// Watches continues a script that prepares a node's home directory: it installs the watchdog.
func Watches(every time.Duration) string {
	return nodeops.InstallWatch(every, homeFolder, watchFile, WatchFlag[1:])
}

// watchdog is Watches unless the spec turns it off.
func (in Input) watchdog() string {
	if in.Cluster.Spec.Erlang.Watchdog == v1alpha1.WatchdogDisabled {
		return ""
	}
	return Watches(10 * time.Second)
}
