//go:build e2e

package e2e_test

import (
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/tools/clientcmd"

	kubectl "github.com/warren-mq/warren/internal/plugin"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/cluster"
)

func onFirstNode(t *testing.T, r *cluster.Rabbit, command ...string) string {
	t.Helper()
	return kubectlIn(t, r.Namespace, append([]string{"exec", r.Name + "-0", "-c", "rabbitmq", "--"}, command...)...)
}

func evalOnFirstNode(t *testing.T, r *cluster.Rabbit, code string) string {
	t.Helper()
	return onFirstNode(t, r, "rabbitmqctl", "-q", "eval", code)
}

// kubectlWarren calls the plugin of kubectl, which writes to out until it ends.
func kubectlWarren(ctx context.Context, out io.Writer, args ...string) error {
	command := kubectl.Command(kubectl.Options{
		NewScheme: func() (*runtime.Scheme, error) { return k.Client.Scheme(), nil },
		Connector: func(dial kubectl.Dial) broker.Connector {
			return management.NewConnector(management.Options{Dial: dial})
		},
		Now: time.Now,
	})
	command.SetOut(out)
	command.SetArgs(append(args, "--kubeconfig", k.Kubeconfig))
	return command.ExecuteContext(ctx)
}

func kubectlIn(t *testing.T, namespace string, args ...string) string {
	t.Helper()
	out, err := k.Kubectl(t.Context(), append([]string{"-n", namespace}, args...)...)
	if err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return strings.TrimSpace(out)
}

var (
	shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")
	forwarding = regexp.MustCompile(`^Forwarding from (127\.0\.0\.1:\d+) `)
)

// readersTerminal returns shells in the checkout that have kubectl and helm, with the namespace as the default.
func readersTerminal(t *testing.T, namespace string) func(script string) *exec.Cmd {
	t.Helper()
	config, err := clientcmd.LoadFromFile(k.Kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	config.Contexts[config.CurrentContext].Namespace = namespace
	directory := t.TempDir()
	kubeconfig := filepath.Join(directory, "kubeconfig")
	if err := clientcmd.ResolveLocalPaths(config); err != nil {
		t.Fatal(err)
	}
	if err := clientcmd.WriteToFile(*config, kubeconfig); err != nil {
		t.Fatal(err)
	}
	for _, tool := range []string{"kubectl", "helm"} {
		path, err := k.ToolPath(t.Context(), tool)
		if err == nil {
			err = os.Symlink(path, filepath.Join(directory, tool))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return func(script string) *exec.Cmd {
		shell := exec.CommandContext(t.Context(), "bash", "-euo", "pipefail", "-c", script)
		shell.Dir = k.Root
		shell.Env = append(os.Environ(), "KUBECONFIG="+kubeconfig, "PATH="+directory+":"+os.Getenv("PATH"), "no_proxy=127.0.0.1")
		return shell
	}
}
