package cli

import (
	"github.com/spf13/cobra"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/controllers"
)

func detachCommand() *cobra.Command {
	var namespaces []string
	command := &cobra.Command{
		Use:   "detach",
		Short: "Let nothing wait for Warren, once it is removed",
		Long: `Take Warren's finalizers off its objects, so that they, and their namespaces, can be deleted when Warren is not there any more.

Nothing else changes: clusters run on. A Warren that is installed again takes everything over. The chart runs this when it is uninstalled.`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			config, err := ctrl.GetConfig()
			if err != nil {
				return err
			}
			scheme, err := newScheme()
			if err != nil {
				return err
			}
			api, err := client.New(config, client.Options{Scheme: scheme})
			if err != nil {
				return err
			}
			return controllers.Detach(command.Context(), api, namespaces, command.OutOrStdout())
		},
	}
	command.Flags().StringSliceVar(&namespaces, "namespaces", nil, "namespaces to do it in; all if empty")
	return command
}
