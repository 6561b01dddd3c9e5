// Command where prints the value of CLUSTER for the demo, or what the machine lacks. Unlike the demo, it compiles within seconds.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"time"
)

func main() {
	if chosen := os.Getenv("CLUSTER"); chosen != "" {
		fmt.Println(chosen)
		return
	}

	chosen, err := inspectMachine().kubernetes()
	if err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		os.Exit(1)
	}

	fmt.Fprintf(os.Stderr, "The demo uses CLUSTER=%s.\n", chosen)
	fmt.Println(chosen)
}

// dockerTimeout bounds the wait for a Docker engine that hangs, as one does while it starts.
const dockerTimeout = 5 * time.Second

// machine is what decides where the demo can run.
type machine struct {
	dockerAnswers, linux, root bool
}

func inspectMachine() machine {
	ctx, cancel := context.WithTimeout(context.Background(), dockerTimeout)
	defer cancel()

	// Unlike "docker --version", this command needs the engine.
	err := exec.CommandContext(ctx, "docker", "version").Run()
	return machine{dockerAnswers: err == nil, linux: runtime.GOOS == "linux", root: os.Geteuid() == 0}
}

// kubernetes returns the default of CLUSTER.
func (m machine) kubernetes() (string, error) {
	switch {
	case m.dockerAnswers:
		return "kind", nil
	case !m.linux:
		return "", errors.New("no Docker engine answers, and the local Kubernetes needs Linux: start Docker, or set CLUSTER=current")
	case !m.root:
		return "", errors.New("no Docker engine answers, and the local Kubernetes needs root: start Docker, run as root, or set CLUSTER=current")
	}
	return "local", nil
}
