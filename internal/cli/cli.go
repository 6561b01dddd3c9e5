// Package cli holds the commands and their flags. It is the only package that names concrete adapters.
package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/signal"
	"runtime/debug"
	"syscall"

	"github.com/spf13/cobra"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/internal/base/printable"
)

// What the build gives to Run.
var (
	version = "dev"
	// kinds holds the CustomResourceDefinitions, under config/crd.
	kinds fs.FS
)

// programVersion is version, or the module's version for a program that go install built.
func programVersion() string {
	if info, ok := debug.ReadBuildInfo(); ok && version == "dev" && info.Main.Sum != "" {
		return info.Main.Version
	}
	return version
}

// Run executes a command line, whose first word is the name of the binary, and returns the exit code.
func Run(buildVersion string, crds fs.FS, commandLine []string) int {
	version, kinds = buildVersion, crds
	program, args := programFor(commandLine[0], commandLine[1:])
	program.SetArgs(args)
	if err := program.ExecuteContext(untilSignalled(args)); err != nil {
		code := 1
		var exit interface{ ExitCode() int }
		if errors.As(err, &exit) {
			code = exit.ExitCode()
		}
		if err.Error() != "" {
			fmt.Fprintf(os.Stderr, "%s: %s\n", program.DisplayName(), printable.Text(err.Error()))
		}
		return code
	}
	return 0
}

func rootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "warren",
		Short: "Tunes and shards RabbitMQ clusters on Kubernetes",
		Long: `Tunes and shards RabbitMQ clusters on Kubernetes.

Installed as kubectl-warren, this binary is a kubectl plugin for managing clusters.`,
		SilenceUsage:  true,
		SilenceErrors: true,
		Version:       programVersion(),
	}
	root.AddCommand(managerCommand(), benchCommand(), adviseCommand(), planCommand(), convertCommand(), detachCommand())
	root.AddCommand(&cobra.Command{Use: "version", Short: "Print the version", Args: cobra.NoArgs, Run: func(command *cobra.Command, _ []string) {
		fmt.Fprintln(command.OutOrStdout(), "warren version", programVersion())
	}})
	return root
}

// untilSignalled ends with the first signal. A second one ends the program at once, but not a benchmark, which removes from
// the broker what it made: who runs it may signal its whole process group twice. A plan has nothing to clean up, so the first
// signal ends it.
func untilSignalled(args []string) context.Context {
	if len(args) > 0 && args[0] == "plan" {
		return context.Background()
	}
	if len(args) == 0 || args[0] != "bench" {
		return ctrl.SetupSignalHandler()
	}
	ctx, _ := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	return ctx
}
