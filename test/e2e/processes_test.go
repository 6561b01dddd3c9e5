//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/warren-mq/warren/test/cluster"
	"github.com/warren-mq/warren/test/watchdog"
)

// java starts a class of testdata/stock.
const java = "java -Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp .:jars/* "

var stockDirectory = sync.OnceValues(func() (string, error) {
	install := exec.Command("testdata/stock/install")
	install.Stderr = os.Stderr
	dir, err := install.Output()
	return strings.TrimSpace(string(dir)), err
})

// installStock installs the applications of testdata/stock once, and returns their directory.
func installStock(t *testing.T) string {
	t.Helper()
	if k.Kind != "local" {
		t.Fatal("the applications must reach Services from this machine: use CLUSTER=local")
	}
	dir, err := stockDirectory()
	if err != nil {
		t.Fatalf("install the applications: %v", err)
	}
	return dir
}

// startProcess runs a command of testdata/stock on this machine, with the DNS of the local Kubernetes. It runs until the test ends, which
// fails if it exits earlier. read gets its output, which also goes to a file in out/, with its errors.
func startProcess(t *testing.T, name, words string, environment []string, read func(io.Reader)) {
	t.Helper()
	startCommand(t, name, strings.Fields(words), environment, read)
}

// deployment is a process that starts again a second after it has ended, as a pod does.
type deployment struct {
	// group is the process group, whose leader is the shell that restarts the process.
	group   int
	stopped *atomic.Bool
}

func deploy(t *testing.T, name, words string, environment []string, read func(io.Reader)) deployment {
	t.Helper()
	return startCommand(t, name, []string{"sh", "-c", "trap : TERM; while :; do " + words + "; echo restarting >&2; sleep 1; done"}, environment, read)
}

func (d deployment) restart() { _ = syscall.Kill(-d.group, syscall.SIGTERM) }

func (d deployment) stop() {
	if !d.stopped.Swap(true) {
		_ = syscall.Kill(-d.group, syscall.SIGKILL)
	}
}

func startCommand(t *testing.T, name string, words, environment []string, read func(io.Reader)) deployment {
	t.Helper()
	mount := []string{"--mount", "sh", "-c", `mount --bind "$0" /etc/resolv.conf && exec "$@"`, clusterResolver(t)}
	command := exec.Command("unshare", append(mount, words...)...)
	command.Dir, command.Env = installStock(t), append(os.Environ(), environment...)
	log, err := os.Create(filepath.Join(k.Root, "out", fmt.Sprintf("%s-%s.log", t.Name(), name)))
	if err != nil {
		t.Fatal(err)
	}
	command.Stderr, command.SysProcAttr = log, &syscall.SysProcAttr{Setpgid: true}
	out, err := command.StdoutPipe()
	if err == nil {
		err = command.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	watchdog.Guard(t, command.Process.Pid)

	ended, d := make(chan struct{}), deployment{command.Process.Pid, &atomic.Bool{}}
	go func() {
		defer close(ended)
		read(io.TeeReader(out, log))
		if err := command.Wait(); t.Context().Err() == nil && !d.stopped.Load() {
			t.Errorf("application %s exited (%v); see %s", name, err, log.Name())
		}
	}()
	t.Cleanup(func() {
		d.stop()
		<-ended
		_ = log.Close()
	})
	return d
}

// clusterResolver writes a resolv.conf. DNS has the address of the API server.
func clusterResolver(t *testing.T) string {
	t.Helper()
	server, err := url.Parse(k.Config.Host)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "resolv.conf")
	if err := os.WriteFile(file, []byte("nameserver "+server.Hostname()+"\nsearch cluster.local\noptions ndots:5\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// awaitArrivals waits until no message is missing, or until none of them has arrived for a minute. A slow consumer's backlog is no loss.
func awaitArrivals(t *testing.T, missing func() int) {
	for left := missing(); left > 0; left = missing() {
		if cluster.Wait(t.Context(), time.Minute, func(context.Context) (string, error) {
			if missing() >= left {
				return "no message has arrived", nil
			}
			return "", nil
		}) != nil {
			return
		}
	}
}
