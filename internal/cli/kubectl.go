package cli

import (
	"path/filepath"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/internal/plugin"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

// programFor is what this file does under the name by which it was called: kubectl finds its plugins, and what completes their words, by names.
func programFor(called string, args []string) (*cobra.Command, []string) {
	switch filepath.Base(called) {
	case plugin.Name:
		return pluginCommand(), args
	case plugin.Completion:
		return pluginCommand(), append([]string{cobra.ShellCompRequestCmd}, args...)
	}
	return rootCommand(), args
}

func pluginCommand() *cobra.Command {
	ctrl.SetLogger(logr.Discard()) // errors are returned
	command := plugin.Command(plugin.Options{
		NewScheme: newScheme,
		Connector: func(dial plugin.Dial) broker.Connector {
			return management.NewConnector(management.ForCommand(management.Options{Dial: dial}))
		},
		Now: time.Now,
	})
	command.Version = programVersion()
	return command
}
