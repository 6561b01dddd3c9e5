// Command warren tunes and shards RabbitMQ clusters on Kubernetes.
package main

import (
	"embed"
	"os"

	"github.com/warren-mq/warren/internal/cli"
)

// version is set by the build.
var version = "dev"

// crds have the defaults that the API server would set.
//
//go:embed config/crd/rabbitmq.warren.dev_*.yaml
var crds embed.FS

func main() {
	os.Exit(cli.Run(version, crds, os.Args))
}
