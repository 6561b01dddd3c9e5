package plugin

import (
	"fmt"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

func (s session) credentialsCommand() *cobra.Command {
	var output string
	command := s.onCluster(cobra.Command{
		Use:   "credentials CLUSTER",
		Short: "Locate or print the administrator's credentials",
		Long: `Show which Secret holds the administrator's credentials. --output prints them: avoid it in a shared or recorded terminal.

The administrator has full access. Give applications their own users.`,
		Example: `  kubectl warren credentials runtime
  kubectl warren credentials runtime -o url
  eval "$(kubectl warren credentials runtime -o env)"   # RMQ_USERNAME and RMQ_PASSWORD, as Warren's client library reads them`,
	}, func(command *cobra.Command, a access, c *v1alpha1.WorkloadCluster) error {
		name := desired.AdminSecretName(c.Name)
		if output == "" {
			_, err := fmt.Fprintf(command.OutOrStdout(), "the credentials are in Secret %s of namespace %s; to print them: %s --output url\n", name, c.Namespace, call("credentials", c))
			return err
		}
		var secret corev1.Secret
		if err := a.Get(command.Context(), client.ObjectKey{Namespace: c.Namespace, Name: name}, &secret); err != nil {
			return err
		}
		text, err := login(secret, output)
		if err == nil {
			_, err = fmt.Fprintln(command.OutOrStdout(), text)
		}
		return err
	})
	command.Flags().StringVarP(&output, "output", "o", "", "env (shell exports) or url (with the in-cluster address)")
	return command
}

// login in one of the forms.
func login(secret corev1.Secret, form string) (string, error) {
	switch form {
	case "env":
		return fmt.Sprintf("export RMQ_USERNAME=%s\nexport RMQ_PASSWORD=%s",
			shell.Command(string(secret.Data[desired.KeyAdminUser])), shell.Command(string(secret.Data[desired.KeyAdminPassword]))), nil
	case "url":
		return string(secret.Data[desired.KeyConnectionString]), nil
	}
	return "", fmt.Errorf("--output %q is neither env nor url", form)
}
