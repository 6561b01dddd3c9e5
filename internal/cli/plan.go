package cli

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/split/report"
	"github.com/warren-mq/warren/internal/stored"
)

// planFlags are the flags of the plan command.
type planFlags struct{ definitions, split, output, html string }

func planCommand() *cobra.Command {
	var f planFlags
	command := &cobra.Command{
		Use:   "plan --definitions EXPORT.json --split SPLIT.yaml",
		Short: "Plan how one RabbitMQ cluster becomes several, from an export of its definitions",
		Long: `Plan how the queues of one RabbitMQ cluster go to several, without touching any cluster.

The export is what "rabbitmqctl export_definitions" and GET /api/definitions give. The other file holds a ClusterSplit, and may hold the
WorkloadClusters that it names, from which versions and sizes are read; a target that is not in it is taken to run the newest RabbitMQ.

An export has no exclusive queues, no counts and no consumers: what follows from those is unknown, and written as "?".

Exit codes: 0 nothing is in the way of the plan; 1 something is; 2 wrong arguments or files.`,
		Example: `  curl -su admin https://rabbit.example.org:15671/api/definitions > export.json
  warren plan --definitions export.json --split split.yaml --html plan.html`,
		Args: misused(cobra.NoArgs),
		RunE: func(command *cobra.Command, _ []string) error {
			return runPlan(command.InOrStdin(), command.OutOrStdout(), f, time.Now())
		},
	}
	flags := command.Flags()
	flags.StringVar(&f.definitions, "definitions", "", "export of the definitions, as it is or packed by gzip; - reads standard input")
	flags.StringVar(&f.split, "split", "", "file with a ClusterSplit")
	flags.StringVarP(&f.output, "output", "o", "table", "table or json; json has every queue")
	flags.StringVar(&f.html, "html", "", "also write the plan as one page of HTML to this file")
	command.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return exitError{2, err.Error()} })
	return command
}

func runPlan(in io.Reader, out io.Writer, f planFlags, now time.Time) error {
	plan, err := planOf(in, f)
	if err != nil {
		return exitError{2, err.Error()}
	}
	if f.html != "" {
		page, err := report.Page(plan, now)
		if err != nil {
			return err
		}
		if err := os.WriteFile(f.html, page, 0o644); err != nil {
			return exitError{2, err.Error()}
		}
	}
	if f.output == "json" {
		encoder := json.NewEncoder(out)
		encoder.SetIndent("", " ")
		err = encoder.Encode(plan)
	} else {
		err = report.Text(out, plan)
	}
	if err == nil && !plan.Executable {
		return exitError{code: 1}
	}
	return err
}

func planOf(in io.Reader, f planFlags) (*split.Plan, error) {
	switch {
	case f.definitions == "" || f.split == "":
		return nil, fmt.Errorf("--definitions and --split are needed")
	case f.output != "table" && f.output != "json":
		return nil, fmt.Errorf("--output %q is neither table nor json", f.output)
	}
	text, err := readFileOr(in, f.definitions)
	if err != nil {
		return nil, err
	}
	has, err := definitions.ParseFile(text, "")
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.definitions, err)
	}
	manifests, err := os.ReadFile(f.split)
	if err != nil {
		return nil, err
	}
	asked, err := splitOf(manifests)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", f.split, err)
	}
	asked.Source = split.Source{Name: filepath.Base(f.definitions), Has: has.Document}
	if asked.Source.Capabilities, err = capabilitiesOf(has.Version); err != nil {
		return nil, fmt.Errorf("%s: %w", f.definitions, err)
	}
	return split.Make(asked), nil
}

func readFileOr(in io.Reader, path string) ([]byte, error) {
	if path == "-" {
		return io.ReadAll(in)
	}
	return os.ReadFile(path)
}

// capabilitiesOf a version; those of the oldest line when an export does not say it.
func capabilitiesOf(version string) (broker.Capabilities, error) {
	if version == "" {
		version = broker.OldestLine
	}
	v, err := broker.ParseVersion(version)
	if err != nil {
		return broker.Capabilities{}, err
	}
	return broker.CapabilitiesOf(v)
}

// splitOf reads a ClusterSplit, and the WorkloadClusters beside it.
func splitOf(manifests []byte) (split.Input, error) {
	found, clusters, err := splitsAndClusters(manifests)
	if err != nil {
		return split.Input{}, err
	}
	if len(found) != 1 {
		return split.Input{}, fmt.Errorf("there are %d ClusterSplits in it, and one is needed", len(found))
	}
	namespace := found[0].Namespace
	if namespace == "" {
		namespace = "default"
	}
	in := split.Read(found[0].Spec, namespace)
	for _, class := range found[0].Spec.Classes {
		key := split.KeyOf(split.RefOf(class), namespace)
		if class.Target.Template != nil && clusters[key] == nil {
			manifest, err := split.Manifest(namespace, found[0].Name, class)
			if err != nil {
				return split.Input{}, fmt.Errorf("the template of class %s: %w", class.Name, err)
			}
			clusters[key] = &v1alpha1.WorkloadCluster{}
			if err := readManifest("workloadclusters", manifest, clusters[key]); err != nil {
				return split.Input{}, fmt.Errorf("the template of class %s: %w", class.Name, err)
			}
			split.KeepClientsWorking(clusters[key])
		}
	}
	for key, target := range in.Targets {
		if c := clusters[key]; c != nil {
			in.Targets[key] = target.Describe(c)
		} else {
			in.Targets[key] = target.Suppose()
		}
	}
	return in, nil
}

// splitsAndClusters are by Kind; clusters have keys as split.KeyOf makes them.
func splitsAndClusters(manifests []byte) (found []v1alpha1.ClusterSplit, clusters map[string]*v1alpha1.WorkloadCluster, err error) {
	clusters = map[string]*v1alpha1.WorkloadCluster{}
	for i, manifest := range documents(manifests) {
		var head struct {
			Kind string `json:"kind"`
		}
		if err := yaml.Unmarshal(manifest, &head); err != nil {
			return nil, nil, fmt.Errorf("document %d: %w", i+1, err)
		}
		var err error
		switch head.Kind {
		case "ClusterSplit":
			var one v1alpha1.ClusterSplit
			err = readManifest("clustersplits", manifest, &one)
			found = append(found, one)
		case "WorkloadCluster":
			var one v1alpha1.WorkloadCluster
			err = readManifest("workloadclusters", manifest, &one)
			clusters[split.KeyOf(v1alpha1.PolicyClusterReference{Name: one.Name, Namespace: one.Namespace}, "default")] = &one
		case "":
			err = fmt.Errorf("it has no kind: it must be a ClusterSplit or a WorkloadCluster")
		}
		if err != nil {
			return nil, nil, fmt.Errorf("document %d: %w", i+1, err)
		}
	}
	return found, clusters, nil
}

// documents of a file, between lines of three dashes.
func documents(text []byte) [][]byte {
	var out [][]byte
	for _, one := range strings.Split("\n"+string(text), "\n---") {
		if lines := strings.TrimSpace(one); lines != "" {
			out = append(out, []byte(one))
		}
	}
	return out
}

func readManifest(plural string, manifest []byte, into any) error {
	schema, err := schemaOf(plural)
	if err != nil {
		return err
	}
	return schema.Into(manifest, into)
}

// schemaOf a Kind, by its plural.
func schemaOf(plural string) (stored.Schema, error) {
	definition, err := fs.ReadFile(kinds, "config/crd/rabbitmq.warren.dev_"+plural+".yaml")
	if err != nil {
		return nil, err
	}
	return stored.SchemaOf(bytes.TrimSpace(definition))
}
