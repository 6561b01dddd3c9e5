package cluster

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/warren-mq/warren/hack/progress"
)

// buildWarren builds the program, and answers the name of its image.
func (c *Cluster) buildWarren(ctx context.Context) (string, error) {
	return c.Image(ctx, "warren", ".")
}

// Image builds a static program of the checkout, puts an image of it on the nodes, and answers the image's name. Its tag follows from the program's bytes:
// the same program is not rolled out again, another one is.
func (c *Cluster) Image(ctx context.Context, name, folder string) (image string, err error) {
	return c.imageOf(ctx, c.Root, name, folder)
}

// imageOf is Image for the source tree at root.
func (c *Cluster) imageOf(ctx context.Context, root, name, folder string) (image string, err error) {
	if c.Kind == "current" {
		return "", fmt.Errorf("CLUSTER=current: an image of %s cannot be put there", folder)
	}
	program, err := c.folder(name)
	if err != nil {
		return "", err
	}
	err = progress.Step("build "+name, func() error {
		command := exec.CommandContext(ctx, "go", "build", "-trimpath", "-buildvcs=false", "-ldflags", "-s -w", "-o", program, folder)
		command.Dir, command.Env, command.Stderr = root, append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux"), os.Stderr
		return command.Run()
	})
	if err != nil {
		return "", err
	}
	content, err := os.ReadFile(program)
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(content)
	image = "localhost/warren/" + name + ":" + hex.EncodeToString(sum[:6])
	return image, progress.Step("put image "+image+" on the nodes", func() error {
		archive := program + ".tar"
		if _, err := c.run(ctx, "go", "run", "./hack/local", "image", "--binary", program, "--tag", image, "-o", archive); err != nil {
			return err
		}
		return c.backend.load(ctx, archive)
	})
}

// HaveRabbitMQ puts images of further versions of RabbitMQ on the nodes; other Kubernetes than those of hack/local pull them.
func (c *Cluster) HaveRabbitMQ(ctx context.Context, versions ...string) error {
	if c.Kind != "local" {
		return nil
	}
	out, err := c.loud(ctx, "go", append([]string{"run", "./hack/local", "images"}, versions...)...)
	for line := range strings.Lines(out) {
		archive, _, _ := strings.Cut(line, "\t")
		if err == nil {
			err = c.loadOnce(ctx, archive)
		}
	}
	return err
}

// loadOnce skips an archive that another test has loaded: on a busy machine, an import takes minutes.
func (c *Cluster) loadOnce(ctx context.Context, archive string) error {
	c.loading.Lock()
	defer c.loading.Unlock()

	if slices.Contains(c.loaded, archive) {
		return nil
	}
	if err := c.backend.load(ctx, archive); err != nil {
		return err
	}

	c.loaded = append(c.loaded, archive)
	return nil
}

// PrometheusNamespace is where the installed chart expects Prometheus.
const PrometheusNamespace = "e2e-monitoring"

// Install installs the chart of the checkout, or upgrades it, and waits until Warren runs. values are additional ones, as KEY=VALUE.
func (c *Cluster) Install(ctx context.Context, values ...string) error {
	images, err := c.backend.images(ctx)
	if err != nil {
		return err
	}
	return c.install(ctx, "charts/warren", images, append(values, "metrics.prometheus.namespace="+PrometheusNamespace)...)
}

// installReleased installs the chart and the program of the commit Released.
func (c *Cluster) installReleased(ctx context.Context) error {
	images, err := c.backend.images(ctx)
	if err != nil {
		return err
	}
	root, err := os.MkdirTemp("", "warren-released-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(root) }()
	archive := filepath.Join(root, "source.tar")
	if _, err := c.run(ctx, "git", "archive", "--output", archive, c.Released); err != nil {
		return err
	}
	if _, err := c.run(ctx, "tar", "-xf", archive, "-C", root); err != nil {
		return err
	}
	if images.warren, err = c.imageOf(ctx, root, "warren-released", "."); err != nil {
		return err
	}
	return c.install(ctx, filepath.Join(root, "charts", "warren"), images)
}

func (c *Cluster) install(ctx context.Context, chart string, images images, values ...string) error {
	args := []string{"upgrade", "--install", Release, chart, "--namespace", Namespace, "--create-namespace",
		"--set", "pollInterval=" + PollInterval.String(), "--set", "benchmark.brokerCgroups=true", "--wait", "--timeout", "3m"}
	args = append(args, images.values()...)
	for _, value := range values {
		args = append(args, "--set", value)
	}
	return progress.Step("install Warren with its chart", func() error {
		_, err := c.helm(ctx, args...)
		if err == nil || !strings.Contains(err.Error(), "another operation") {
			return err
		}
		progress.Say("an earlier installation was broken off: starting over")
		if err := c.Uninstall(ctx); err != nil {
			return err
		}
		_, err = c.helm(ctx, args...)
		return err
	})
}

// values are the arguments of helm that select the images.
func (i images) values() (args []string) {
	if i.warren != "" {
		repository, tag := splitImage(i.warren)
		args = append(args, "--set", "image.repository="+repository, "--set-string", "image.tag="+tag)
	}
	if i.rabbitmq != "" {
		args = append(args, "--set", "rabbitmq.image="+strings.NewReplacer("{", `\{`, "}", `\}`, ",", `\,`).Replace(i.rabbitmq))
	}
	return args
}

// ImageValues are the arguments of helm install that select the images of this cluster.
func (c *Cluster) ImageValues(ctx context.Context) ([]string, error) {
	images, err := c.backend.images(ctx)
	return images.values(), err
}

// Limit has the installed Warren work in one namespace only.
func (c *Cluster) Limit(ctx context.Context, namespace string) error {
	_, err := c.helm(ctx, "upgrade", Release, "charts/warren", "--namespace", Namespace, "--reuse-values", "--set", "watchNamespaces={"+namespace+"}", "--wait", "--timeout", "3m")
	return err
}

// Uninstall the chart, as people do who keep their clusters.
func (c *Cluster) Uninstall(ctx context.Context) error {
	_, err := c.helm(ctx, "uninstall", Release, "--namespace", Namespace, "--wait", "--timeout", "5m")
	return err
}

// splitImage parts a name from its tag. A colon before the last slash belongs to a port.
func splitImage(image string) (repository, tag string) {
	if i := strings.LastIndex(image, ":"); i > strings.LastIndex(image, "/") {
		return image[:i], image[i+1:]
	}
	return image, "latest"
}

func (c *Cluster) helm(ctx context.Context, args ...string) (string, error) {
	return c.tool(ctx, "helm", args...)
}

// Kubectl runs kubectl on this cluster.
func (c *Cluster) Kubectl(ctx context.Context, args ...string) (string, error) {
	return c.tool(ctx, "kubectl", args...)
}

// tool runs a client with the cluster's kubeconfig: the pinned one where Kubernetes is built anyway, else that of the
// user, if there is one.
func (c *Cluster) tool(ctx context.Context, name string, args ...string) (string, error) {
	if c.Kubeconfig == "" {
		return "", errors.New("the cluster has no kubeconfig yet")
	}
	path, err := c.ToolPath(ctx, name)
	if err != nil {
		return "", err
	}
	return c.run(ctx, path, append([]string{"--kubeconfig", c.Kubeconfig}, args...)...)
}

// ToolPath is the path of kubectl or helm.
func (c *Cluster) ToolPath(ctx context.Context, name string) (string, error) {
	path, found := c.tools.Load(name)
	if !found {
		there, err := exec.LookPath(name)
		if c.Kind == "local" || err != nil {
			out, err := c.run(ctx, "go", "run", "./hack/local", "tools", "--path", name)
			if err != nil {
				return "", fmt.Errorf("build %s: %w", name, err)
			}
			there = strings.TrimSpace(out)
		}
		path = there
		c.tools.Store(name, path)
	}
	return path.(string), nil
}

// RemoveNamespaces removes namespaces that exist with all in them. Clusters go first: Kubernetes would delete their pods
// before anybody can tell these that they need not wait for one another. Then their pods: Kubernetes looks at a namespace that has pods only
// after half of the time that these may take to end. Those of applications come back until what makes them has gone.
func (c *Cluster) RemoveNamespaces(ctx context.Context, names ...string) error {
	for _, name := range names {
		for _, args := range [][]string{
			{"delete", "deployments,jobs", "--all", "--namespace", name, "--timeout", "3m"},
			{"delete", "workloadclusters", "--all", "--namespace", name, "--timeout", "3m"},
			{"wait", "--for=delete", "pods", "--all", "--namespace", name, "--timeout", "3m"},
			{"delete", "namespace", name, "--ignore-not-found", "--timeout", "10m"},
		} {
			_, err := c.Kubectl(ctx, args...)
			if err != nil && !strings.Contains(err.Error(), "the server doesn't have a resource type") &&
				!strings.Contains(err.Error(), "no matching resources found") {
				return err
			}
		}
	}
	return nil
}
