// Command warren tunes and shards RabbitMQ clusters on Kubernetes.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"

	"github.com/spf13/cobra"
	ctrl "sigs.k8s.io/controller-runtime"
)

// version is set by the build.
var version = "dev"

// programVersion is version, or the module's version for a program that go install built.
func programVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok && version == "dev" && info.Main.Sum != "" {
		return info.Main.Version
	}
	return version
}

func main() {
	program, args := programFor(os.Args[0], os.Args[1:])
	program.SetArgs(args)
	if err := program.ExecuteContext(untilSignalled(args)); err != nil {
		code := 1
		var exit exitError
		if errors.As(err, &exit) {
			code = exit.code
		}
		if err.Error() != "" {
			fmt.Fprintf(os.Stderr, "%s: %v\n", program.DisplayName(), err)
		}
		os.Exit(code)
	}
}

func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "warren",
		Short: "Tunes and shards RabbitMQ clusters on Kubernetes",
		Long: `Tunes and shards RabbitMQ clusters on Kubernetes.

Under the name kubectl-warren this program is a plugin of kubectl, which looks after clusters.`,
		SilenceUsage:  true,
		SilenceErrors: true,
		Version:       programVersion(),
	}
	root.AddCommand(managerCommand(), benchCommand(), planCommand(), detachCommand())
	return root
}

// untilSignalled ends with the first signal. A second one ends the program at once, but not a benchmark, which removes from
// the broker what it made: who runs it may signal its whole process group twice.
func untilSignalled(args []string) context.Context {
	if len(args) == 0 || args[0] != "bench" {
		return ctrl.SetupSignalHandler()
	}
	ctx, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	return ctx
}
