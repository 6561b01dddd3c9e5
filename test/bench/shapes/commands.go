package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/warren-mq/warren/test/operator"
	"github.com/warren-mq/warren/test/shapes"
)

// commands has the arguments of each. EXPORT, URL and the names of manifests stand for the input.
var commands = []struct{ name, arguments string }{
	{"plan --suggest", "plan --definitions EXPORT --suggest"},
	{"plan", "plan --definitions EXPORT --split RELAYS --html PAGE"},
	{"plan without relays", "plan --definitions EXPORT --split NEVER -o json"},
	{"plan --management --suggest", "plan --management URL --suggest --sample 10s"},
	{"plan --management", "plan --management URL --split RELAYS --sample 10s"},
	{"advise", "advise --management URL --sample 10s --html PAGE"},
}

// splitManifest divides the queues by the last digit of their service.
const splitManifest = `apiVersion: rabbitmq.warren.dev/v1alpha1
kind: ClusterSplit
metadata: {name: shape}
spec:
  source: {connectionSecretRef: {name: source}}
  relays: %s
  classes:
    - {name: first, queues: ['[0-2](\.[a-z]+)?$'], target: {clusterRef: {name: first}}}
    - {name: second, queues: ['[3-5](\.[a-z]+)?$'], target: {clusterRef: {name: second}}}
    - {name: rest, queues: ['.*'], target: {clusterRef: {name: rest}}, queueType: Classic}
`

// measureCommands runs the commands that sample a broker side by side, because they mostly wait.
func (b *bench) measureCommands(ctx context.Context, name string, shape shapes.Shape) error {
	costs := make([][2]cost, len(commands))
	failures := make([]error, len(commands))

	for size, services := range b.sizes() {
		generated := shape.Generate(services)
		server := httptest.NewServer(generated.API())
		input, err := b.writeInput(generated, server.URL)
		if err != nil {
			server.Close()
			return err
		}

		var running sync.WaitGroup
		for i, command := range commands {
			if !b.only.MatchString(command.name) || failures[i] != nil {
				continue
			}
			run := func() {
				costs[i][size], failures[i] = b.measure(ctx, strings.Fields(input.Replace(command.arguments))...)
			}
			if strings.Contains(command.arguments, "URL") {
				running.Go(run)
			} else {
				run()
			}
		}
		running.Wait()
		server.Close()
	}

	for i, command := range commands {
		if failures[i] != nil {
			failures[i] = fmt.Errorf("%s, %s: %w", command.name, name, failures[i])
			fmt.Fprintln(os.Stderr, failures[i])
		} else if b.only.MatchString(command.name) {
			b.add(command.name, name, costs[i])
		}
	}
	return errors.Join(failures...)
}

// writeInput returns what completes the arguments of the commands.
func (b *bench) writeInput(generated *shapes.Broker, url string) (*strings.Replacer, error) {
	export, err := generated.Export()
	if err != nil {
		return nil, err
	}

	places := []string{"URL", url, "PAGE", filepath.Join(b.dir, "page.html")}
	for name, text := range map[string][]byte{
		"EXPORT": export, "RELAYS": fmt.Appendf(nil, splitManifest, "Auto"), "NEVER": fmt.Appendf(nil, splitManifest, "Never"),
	} {
		file := filepath.Join(b.dir, name)
		if err := os.WriteFile(file, text, 0o600); err != nil {
			return nil, err
		}
		places = append(places, name, file)
	}
	return strings.NewReplacer(places...), nil
}

// measure runs a command. The exit code 1 is a result too: it stands for blockers or findings.
func (b *bench) measure(ctx context.Context, arguments ...string) (cost, error) {
	ctx, cancel := context.WithTimeout(ctx, b.patience)
	defer cancel()

	var log bytes.Buffer
	command := exec.CommandContext(ctx, b.Binary(), arguments...)
	command.Env = append(os.Environ(), "WARREN_USERNAME=admin", "WARREN_PASSWORD=secret")
	command.Stderr = &log
	if err := command.Start(); err != nil {
		return cost{}, err
	}

	// The kernel's account of a child that has ended includes the memory of its parent, so the peak is read while it runs.
	var used cost
	ended := make(chan error)
	go func() { ended <- command.Wait() }()
	for {
		select {
		case <-time.After(5 * time.Millisecond):
			used.memory = max(used.memory, operator.PeakMemoryOf(command.Process.Pid))
		case err := <-ended:
			state := command.ProcessState
			used.cpu = state.UserTime() + state.SystemTime()
			if err != nil && state.ExitCode() != 1 {
				return used, fmt.Errorf("%w after %s: %.500s", err, used.cpu, log.Bytes()[max(0, log.Len()-500):])
			}
			return used, nil
		}
	}
}
