// Command demo shows Warren at work: it starts a Kubernetes, installs Warren with its chart, applies config/samples/demo,
// splits one cluster into two under traffic, and prints what the nodes, brokers and clients report. See docs/development/testing.md.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/warren-mq/warren/hack/progress"
	"github.com/warren-mq/warren/test/cluster"
)

const usage = `Usage: go run ./hack/demo up | status | down

up      start a Kubernetes cluster, install Warren, apply config/samples/demo, split a cluster under traffic, and show the results; safe to repeat
status  check and show the state of a running demo
down    remove the demo

Variables: CLUSTER is local, kind, or current, the current context of your kubeconfig. The default is local; make demo
prefers kind if Docker answers. NODES is the number of nodes of a new cluster. With CLUSTER=current, WARREN_IMAGE,
RABBITMQ_IMAGE (containing {version}) and APPLICATION_IMAGE specify the images.
`

const imageVariable = "APPLICATION_IMAGE"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "demo:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string) error {
	if len(args) != 1 {
		fmt.Fprint(os.Stderr, usage)
		return errors.New("expected one command")
	}
	options := cluster.FromEnvironment("demo")
	switch args[0] {
	case "up":
		return up(ctx, options)
	case "status":
		return status(ctx, options)
	case "down":
		return down(ctx, options)
	}
	fmt.Fprint(os.Stderr, usage)
	return fmt.Errorf("unknown command %q", args[0])
}

func up(ctx context.Context, options cluster.Options) error {
	if options.Kind == "current" && os.Getenv(imageVariable) == "" {
		return fmt.Errorf("CLUSTER=current cannot load the image of the demo's applications: push it and set %s, as "+
			"docs/getting-started/demo.md describes", imageVariable)
	}
	if options.Kind == "local" {
		progress.Say("The first run builds the RabbitMQ images, and without micromamba also Kubernetes; the README has the times.")
		progress.Say("They stay in a cache outside this checkout, so later runs are faster.")
	}
	c, err := cluster.Start(ctx, options)
	if err != nil {
		return err
	}
	if err := prepare(ctx, c); err != nil {
		return err
	}
	reports, err := split(ctx, c)
	if err != nil {
		return err
	}
	return show(ctx, c, reports)
}

func status(ctx context.Context, options cluster.Options) error {
	c, err := cluster.New(options)
	if err != nil {
		return err
	}
	if err := c.Connect(ctx); err != nil {
		return err
	}
	return show(ctx, c, nil)
}

func down(ctx context.Context, options cluster.Options) error {
	c, err := cluster.New(options)
	if err != nil {
		return err
	}
	return c.Down(ctx, namespace)
}
