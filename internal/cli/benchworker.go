package cli

import (
	"github.com/spf13/cobra"

	"github.com/warren-mq/warren/internal/bench/benchworker"
	"github.com/warren-mq/warren/internal/bench/job"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

func benchWorkerCommand() *cobra.Command {
	var path string
	command := &cobra.Command{
		Use:    "worker",
		Short:  "Run as a generator pod of a Benchmark",
		Hidden: true,
		Long: `Run as a generator pod of a Benchmark: read the plan that the operator wrote, share the load with the other pods, and
write the results to existing ConfigMaps. The operator starts this command; to run a benchmark yourself, use "warren bench run".`,
		Args: cobra.NoArgs,
		RunE: func(command *cobra.Command, _ []string) error {
			return benchworker.Run(command.Context(), benchworker.Options{
				PlanFile: path, Version: version, Log: command.ErrOrStderr(),
				OnProgress: newTeller(command.ErrOrStderr()).second, Open: openBroker,
			})
		},
	}
	command.Flags().StringVar(&path, "plan", job.PlanPath, "file with the plan of the run")
	return command
}

// openBroker reads the address and the credentials that a benchmark pod is given.
func openBroker(p job.Plan) (benchworker.Broker, error) {
	at := place{uri: p.URI, management: p.Management, caFile: p.Template.CAFile(), renewFrom: job.BrokerFolder}
	endpoint, err := at.endpoint()
	if err != nil {
		return benchworker.Broker{}, err
	}
	username, password, err := at.credentials(endpoint)
	connect := func() (broker.Client, broker.Connector, error) {
		api, err := at.connect(endpoint, management.Options{})
		return api.Client, api.connector, err
	}
	return benchworker.Broker{Endpoint: endpoint, Username: username, Password: password, Connect: connect}, err
}
