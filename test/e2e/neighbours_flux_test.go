//go:build e2e && (!suite || suite_neighbours_long)

package e2e_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// flux handles the manifests of one namespace with Flux's apply library.
type flux struct {
	*testing.T
	program, namespace string
	files              []string
}

// do runs apply, wait or prune, and fails unless that has the same effect on every object.
func (f flux) do(verb, effect string) {
	f.Helper()
	args := append([]string{"-namespace", f.namespace, "-timeout", patience.String(), verb}, f.files...)
	said := output(f.Context(), f.T, f.program, args...)
	for line := range strings.SplitSeq(strings.TrimSpace(said), "\n") {
		if !strings.HasSuffix(line, effect) {
			f.Errorf("%s of %v: %q, want %q", verb, f.files, line, effect)
		}
	}
}

// TestNeighbourFlux installs a cluster with its policy and users, waits for their health, finds no drift, and prunes them.
func TestNeighbourFlux(t *testing.T) {
	const namespace = "e2e-flux"
	files := []string{"config/samples/demo/runtime.yaml", "config/samples/workloaduser.yaml"}
	f := flux{t, withNeighbour(t, namespace, "fluxapply"), namespace, files}
	kubectlIn(t, namespace, "create", "secret", "generic", "billing-hash", "--from-literal", "passwordHash="+strings.Repeat("A", 48))
	f.do("apply", " created")
	f.do("wait", "")
	kubectlIn(t, namespace, "wait", "wlc,qpol,wlu", "--all", "--for", "condition=Ready", "--timeout", "0")
	f.do("apply", " unchanged")
	f.do("prune", " deleted")
	eventually(t, patience, "the cluster has left nothing", func(ctx context.Context) (string, error) {
		left, err := objects(ctx, namespace, "runtime")
		return strings.Join(names(left), ", "), err
	})
}

// TestNeighbourFluxWithEverySample applies each sample in a namespace that admits no pod, because most are too large for one machine. No
// sample may drift once the operator has reconciled it, and none may hold up its deletion.
func TestNeighbourFluxWithEverySample(t *testing.T) {
	const namespace = "e2e-flux-samples"
	program := withNeighbour(t, namespace, "fluxapply")
	kubectlIn(t, namespace, "create", "quota", "no-pods", "--hard", "pods=0,persistentvolumeclaims=0")
	samples, err := filepath.Glob(filepath.Join(k.Root, "config", "samples", "*.yaml"))
	if err != nil || len(samples) == 0 {
		t.Fatal("there are no samples: ", err)
	}
	for _, sample := range samples {
		f := flux{t, program, namespace, []string{withLocalBroker(t, sample, namespace)}}
		f.do("apply", " created")
		eventually(t, time.Minute, sample+" is reconciled", func(ctx context.Context) (string, error) {
			const unseen = `go-template={{range .items}}{{if not .status.conditions}}{{.metadata.name}} {{end}}{{end}}`
			return k.Kubectl(ctx, "get", "warren", "-n", namespace, "-o", unseen)
		})
		f.do("apply", " unchanged")
		f.do("prune", " deleted")
	}
}

// withLocalBroker copies a sample, so that the operator looks for an external broker in the namespace, and not on the internet.
func withLocalBroker(t *testing.T, sample, namespace string) string {
	t.Helper()
	text, err := os.ReadFile(sample)
	path := filepath.Join(t.TempDir(), filepath.Base(sample))
	if err == nil {
		err = os.WriteFile(path, []byte(strings.ReplaceAll(string(text), "rabbit.example.org", "absent."+namespace+".svc")), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	return path
}
