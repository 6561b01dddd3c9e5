//go:build e2e && (!suite || suite_neighbours_long)

package e2e_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// withNeighbour prepares a test of Warren beside another program, and returns the path of that program.
func withNeighbour(t *testing.T, namespace, program string) string {
	t.Helper()
	if !*long || k.Kind != "local" {
		t.Skip("takes many minutes, and reaches pods from this machine: make neighbours-long")
	}
	path, err := k.ToolPath(t.Context(), program)
	if err != nil {
		t.Fatal(err)
	}
	shareMachine(t, namespace)
	return path
}

// startNeighbour runs a program on this machine until the test ends. Its output goes to a file in out/.
func startNeighbour(t *testing.T, path string, args ...string) {
	t.Helper()
	log, err := os.Create(filepath.Join(k.Root, "out", t.Name()+".log"))
	if err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), path, args...)
	command.Stdout, command.Stderr = log, log
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		if err := command.Wait(); t.Context().Err() == nil {
			t.Errorf("%s exited (%v); see %s", path, err, log.Name())
		}
	}()
	t.Cleanup(func() { <-ended; _ = log.Close() })
}

// output runs a program in the checkout, with the cluster's kubeconfig, and fails the test if it fails.
func output(ctx context.Context, t *testing.T, program string, args ...string) string {
	t.Helper()
	command := exec.CommandContext(ctx, program, args...)
	command.Dir, command.Env = k.Root, append(os.Environ(), "KUBECONFIG="+k.Kubeconfig, "GOWORK=off")
	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s %q: %v\n%s", filepath.Base(program), args, err, out)
	}
	return string(out)
}
