package tuning

import (
	"fmt"
	"strconv"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const (
	// filesForQueues is generous, since every queue keeps files open, and half the hard limit that systemd gives by default.
	filesForQueues = 1 << 18
	// filesLeast is what a node needs besides one for each connection.
	filesLeast = 4096
	// portsDefault is RabbitMQ's own limit of Erlang ports, and portsMost the greatest that Erlang takes.
	portsDefault, portsMost = 65536, 1<<27 - 1
)

// decideOpenFiles: container runtimes leave a soft limit of anything from 1,024 to 2^30.
func (s *Settings) decideOpenFiles(spec *v1alpha1.ConnectionsSpec) {
	var connections int64
	if spec != nil && spec.MaxPerNode != nil {
		connections = int64(*spec.MaxPerNode)
	}
	s.OpenFiles, s.OpenFilesNeeded = filesForQueues+connections, filesLeast+connections
	s.Ports = min(max(portsDefault, s.OpenFilesNeeded), portsMost)
	s.choose(OpenFiles, strconv.FormatInt(s.OpenFiles, 10), fmt.Sprintf(
		"%d for queues, and one for each of connections.maxPerNode; a lower hard limit of the container runtime is enough if it is at least %d",
		filesForQueues, s.OpenFilesNeeded))
}
