package watchdog

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"
)

func TestAnApplicationDoesNotSurviveItsTest(t *testing.T) {
	if os.Getenv("WATCHDOG_CHILD") != "" {
		dieWithoutCleanup(t)
	}

	child := exec.Command(os.Args[0], "-test.run", t.Name())
	child.Env = append(os.Environ(), "WATCHDOG_CHILD=1")

	// The application inherits the output, so this returns only when the application has ended too.
	output, err := child.Output()
	if string(output) != "guarded\n" {
		t.Errorf("the killed test and its application printed %q (%v)", output, err)
	}
}

func dieWithoutCleanup(t *testing.T) {
	t.Helper()
	application := exec.Command("sh", "-c", "sleep 60; echo survived")
	application.Stdout = os.Stdout
	application.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := application.Start(); err != nil {
		t.Fatal(err)
	}

	Guard(t, application.Process.Pid)
	_, _ = fmt.Fprintln(os.Stdout, "guarded") // the parent fails if this line is missing
	os.Exit(1)
}
