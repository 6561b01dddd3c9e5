//go:build linux

package broker

import (
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"
)

// TestMain is what Init would be when this program is started as a broker: it says with its exit code on which thread it runs.
func TestMain(m *testing.M) {
	if len(os.Args) < 2 || os.Args[1] != InitCommand {
		os.Exit(m.Run())
	}
	for range 200 { // enough for Go to move it to another thread, if it may
		go func() { _ = syscall.Nanosleep(&syscall.Timespec{Nsec: 100_000}, nil) }()
		time.Sleep(50 * time.Microsecond)
		if syscall.Gettid() != os.Getpid() {
			os.Exit(3)
		}
	}
	os.Exit(0)
}

func TestTheFirstThreadBecomesTheBroker(t *testing.T) {
	if err := exec.Command("/proc/self/exe", InitCommand).Run(); err != nil {
		t.Errorf("it runs on another thread: %v", err)
	}
}
