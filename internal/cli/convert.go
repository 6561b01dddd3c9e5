package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/convert"
	"github.com/warren-mq/warren/internal/kube/stored/validation"
)

// convertFlags are the flags of the convert command.
type convertFlags struct {
	convert.Options
	fromCluster, kubeconfig, context string
	verbose                          bool
}

func convertCommand() *cobra.Command {
	var f convertFlags
	command := &cobra.Command{
		Use:   "convert [FILE...]",
		Short: "Convert a RabbitmqCluster, Helm chart values or a rabbitmq.conf to Warren's manifests",
		Long: `Convert the description of an existing RabbitMQ cluster to Warren's manifests. Nothing is changed in any cluster.

A FILE, or - for standard input, holds one of:
  - a RabbitmqCluster, and the Policy, User, Permission and Vhost objects of the topology operator
  - values of the Bitnami or CloudPirates chart; later files override earlier ones
  - a Flux HelmRelease or an Argo CD Application of one of these charts, with the values files, ConfigMaps and Secrets that it refers to
  - a rabbitmq.conf, by itself or in addition to one of the above

The manifests go to standard output: a WorkloadCluster that runs next to the old cluster, its QueuePolicies and WorkloadUsers, and a
ClusterSplit that moves the queues once you approve its plan. A report goes to standard error: what you have to do, what behaves differently,
and every field that is not carried over. Passwords are not printed: the report has the commands that create their Secrets.

Exit codes: 0 converted; 1 the report has blockers; 2 wrong arguments or unreadable input.`,
		Example: `  warren convert cluster.yaml policies.yaml > warren.yaml
  warren convert --from-cluster orders -n shop > warren.yaml
  warren convert --from-cluster orders -n shop --adopt > warren.yaml
  helm get values orders -n shop | warren convert - --release orders -n shop > warren.yaml`,
		RunE: func(command *cobra.Command, paths []string) error { return runConvert(command, paths, f) },
	}
	flags := command.Flags()
	flags.StringVar(&f.fromCluster, "from-cluster", "", "read the RabbitmqCluster or Helm release of this name from Kubernetes")
	flags.StringVarP(&f.Namespace, "namespace", "n", "", "namespace of the old cluster, unless its manifests have one")
	flags.StringVar(&f.kubeconfig, "kubeconfig", "", "path of the kubeconfig, for --from-cluster")
	flags.StringVar(&f.context, "context", "", "context of the kubeconfig, for --from-cluster")
	flags.StringVar((*string)(&f.Chart), "chart", "", "bitnami or cloudpirates (default: detected from the values)")
	flags.StringVar(&f.Release, "release", "", "name of the Helm release that the values belong to")
	flags.StringVar(&f.ValuesKey, "values-key", "",
		"key of the chart's values in those of a parent chart, or . for the top level (default: detected from the values)")
	flags.StringVar(&f.Name, "name", "", "name of the WorkloadCluster (default: the old name with -warren)")
	flags.StringVar(&f.Class, "class", "", "its workload class (default: the old name)")
	flags.StringVar(&f.TargetNamespace, "target-namespace", "", "its namespace (default: that of the old cluster)")
	flags.StringVar(&f.Version, "rabbitmq-version", "", "its RabbitMQ version, such as 4.3 (default: that of the old cluster)")
	flags.BoolVar(&f.Adopt, "adopt", false, "take over a RabbitmqCluster in place, instead of moving its queues to a second cluster")
	flags.BoolVarP(&f.verbose, "verbose", "v", false, "also list the fields that are carried over")
	command.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return exitError{2, err.Error()} })
	return command
}

func runConvert(command *cobra.Command, paths []string, f convertFlags) error {
	result, err := conversionOf(command, paths, f)
	if err != nil {
		return exitError{2, err.Error()}
	}
	manifests, err := result.Manifests()
	if err != nil {
		return err
	}
	if _, err := command.OutOrStdout().Write(manifests); err != nil {
		return err
	}
	fmt.Fprint(command.ErrOrStderr(), result.Report(f.verbose))
	if result.Blocked() {
		return exitError{1, "the manifests do not work as they are: see the blockers at the top of the report"}
	}
	return nil
}

func conversionOf(command *cobra.Command, paths []string, f convertFlags) (result convert.Result, err error) {
	var documents []convert.Document
	if f.fromCluster != "" {
		if documents, err = readFromCluster(command.Context(), &f, command.ErrOrStderr()); err != nil {
			return result, err
		}
	} else if len(paths) == 0 {
		return result, errors.New("name a file, - for standard input, or a cluster with --from-cluster")
	}
	for _, path := range paths {
		read, err := readDocuments(path, command.InOrStdin(), f.Chart != "")
		if err != nil {
			return result, err
		}
		documents = append(documents, read...)
	}
	f.Admit = admitter(command.Context())
	return convert.Convert(documents, f.Options)
}

// admitter checks manifests as the API server does. It compiles the rules of each Kind once.
func admitter(ctx context.Context) func(resource string, manifest []byte, into any) error {
	validators := map[string]*validation.Validator{}
	return func(resource string, manifest []byte, into any) error {
		if validators[resource] == nil {
			schema, err := schemaOf(resource)
			if err != nil {
				return err
			}
			validator, err := validation.New(schema)
			if err != nil {
				return err
			}
			validators[resource] = validator
		}
		return validators[resource].Decode(ctx, manifest, into)
	}
}

// helmHeading is the first line of helm get values, and what follows if there are none.
var helmHeading = regexp.MustCompile(`^(USER-SUPPLIED|COMPUTED) VALUES:(\s+null\s*$)?`)

// readDocuments reads one file. With a chart, an empty file stands for its default values.
func readDocuments(path string, stdin io.Reader, chart bool) ([]convert.Document, error) {
	text, err := textfile.Read(path, stdin, textfile.MaxManifestBytes)
	if err != nil {
		return nil, err
	}
	name := textfile.Name(path)
	if strings.HasSuffix(path, ".conf") || convert.IsConf(text) {
		return []convert.Document{{File: name, Conf: string(text)}}, nil
	}
	manifests, err := textfile.Manifests(helmHeading.ReplaceAll(text, nil))
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", name, err)
	case len(manifests) == 0 && chart:
		return []convert.Document{{File: name, JSON: []byte("{}")}}, nil
	case len(manifests) == 0:
		return nil, fmt.Errorf("%s is empty: for a chart with its default values, pass --chart", name)
	}
	var out []convert.Document
	for _, m := range manifests {
		out = append(out, convert.Document{File: name, JSON: m.JSON})
	}
	return out, nil
}
