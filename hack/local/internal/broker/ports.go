package broker

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"path/filepath"

	"github.com/warren-mq/warren/hack/local/internal/cache"
	"github.com/warren-mq/warren/hack/local/internal/state"
)

// freePorts hands out ports that nothing listens on. It takes them in turn, from a counter in dir, because a broker that is starting or is
// down does not listen on its own. They lie below those that the kernel gives to outgoing connections.
func freePorts(dir string, count int) (found []int, err error) {
	// The range starts above the ports of Kubernetes, which a cluster that starts at the same time takes after the check below.
	const low, size = 11000, 19000
	path, next := filepath.Join(dir, ".next-port"), 0
	unlock, err := cache.Lock(path + ".lock")
	if err != nil {
		return nil, err
	}
	defer unlock()
	if err := state.Read(path, &next); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for last := next + size; len(found) < count; next++ {
		port := low + next%size
		if listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port)); err == nil {
			_ = listener.Close()
			found = append(found, port)
		} else if next >= last {
			return nil, err
		}
	}
	return found, state.Write(path, next%size)
}
