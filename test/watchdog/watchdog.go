// Package watchdog ends a test's processes when the test is interrupted or times out, since no cleanup runs then.
// An application that survived would connect to the brokers of the next run, and consume its messages.
package watchdog

import (
	"os/exec"
	"syscall"
	"testing"
)

// script reports that it is ready, waits for the end of its input, and kills its own process group.
// It ignores SIGTERM, which tests send to a group to restart an application.
const script = `trap '' TERM; echo; read -r _; kill -KILL 0`

// Guard kills a process group when the test ends, or when the test's process dies.
func Guard(t testing.TB, group int) {
	t.Helper()
	command := exec.Command("sh", "-c", script)
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: group}

	// The kernel closes this pipe however the test's process ends.
	input, err := command.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	ready, err := command.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}

	if err := command.Start(); err != nil {
		t.Fatalf("start the watchdog of process group %d: %v", group, err)
	}
	t.Cleanup(func() {
		_ = input.Close()
		_ = command.Wait() // it is killed with its group
	})

	if _, err := ready.Read(make([]byte, 1)); err != nil {
		t.Fatalf("wait for the watchdog of process group %d: %v", group, err)
	}
}
