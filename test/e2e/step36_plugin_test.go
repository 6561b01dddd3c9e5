//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// TestThePluginReachesNodes: logs of all nodes, the management pages from this machine, and an archive in which each node says how it sees the cluster.
func TestThePluginReachesNodes(t *testing.T) {
	eachLine(t, func(t *testing.T, l *line) {
		var logs bytes.Buffer
		if err := kubectlWarren(t.Context(), &logs, "logs", l.cluster, "-n", l.namespace); err != nil {
			t.Fatal(err)
		}
		for _, node := range []string{"-0  ", "-1  ", "-2  "} {
			if !strings.Contains(logs.String(), "\n"+l.cluster+node) {
				t.Errorf("the logs have no line of %s%s:\n%s", l.cluster, node, &logs)
			}
		}
		openPages(t, l)
		var packed bytes.Buffer
		if err := kubectlWarren(t.Context(), &packed, "debug", l.cluster, "-n", l.namespace, "--file", "-"); err != nil {
			t.Fatal(err)
		}
		var names []string
		plain, err := gzip.NewReader(&packed)
		if err != nil {
			t.Fatal(err)
		}
		for archive := tar.NewReader(plain); ; {
			header, err := archive.Next()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				t.Fatal(err)
			}
			names = append(names, strings.TrimPrefix(header.Name, "warren-debug/"))
			if header.Name == "warren-debug/missing.txt" {
				text, _ := io.ReadAll(archive)
				t.Errorf("something could not be had:\n%s", text)
			}
		}
		for _, want := range []string{"brokers/" + l.cluster + "-2.yaml", "logs/" + l.cluster + "-2.log", "objects/statefulsets.yaml", "events.txt"} {
			if !slices.Contains(names, want) {
				t.Errorf("the archive has no %s, but %v", want, names)
			}
		}
	})
}

// openPages asks for the management pages at the address that the plugin says.
func openPages(t *testing.T, l *line) {
	t.Helper()
	ctx, end := context.WithCancel(t.Context())
	from, to := io.Pipe()
	ended := make(chan error, 1)
	go func() {
		err := kubectlWarren(ctx, to, "manage", l.cluster, "-n", l.namespace, "--port", "0")
		_ = to.CloseWithError(errors.Join(err, io.EOF))
		ended <- err
	}()
	said, err := bufio.NewReader(from).ReadString('\n')
	if err != nil {
		t.Fatalf("manage says %q: %v", said, err)
	}
	go func() { _, _ = io.Copy(io.Discard, from) }()
	address, _, _ := strings.Cut(said, " ")
	response, err := http.Get(address)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if text, err := io.ReadAll(response.Body); err != nil || !strings.Contains(string(text), "RabbitMQ Management") {
		t.Errorf("%s has %s: %v", address, text, err)
	}
	end()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
