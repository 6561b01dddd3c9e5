package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/warren-mq/warren/internal/base/output"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/move/split/report"
	"github.com/warren-mq/warren/internal/move/split/suggest"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// planFlags are the flags of the plan command.
type planFlags struct {
	definitions, vhost, sourceVersion string
	live                              place
	split, output, html               string
	sample                            sampleFlags
	suggest, upgrade                  bool
	maxClasses                        int
}

// planStreams are the standard streams. Results go to out; progress and warnings go to log.
type planStreams struct {
	in       io.Reader
	out, log io.Writer
}

const planHelp = `Plan how the queues of one RabbitMQ cluster move to several. The command changes nothing on any cluster.

The source is a definitions export ("rabbitmqctl export_definitions", GET /api/definitions), or with --management a running broker.
An export has no exclusive queues, message counts or consumers, so values that depend on them are shown as "?".
The traffic of a running broker is sampled, to estimate how much capacity the split adds.

The --split file holds a ClusterSplit, and may hold the WorkloadClusters that it names, from which versions and sizes are read. A target
that is not in the file is assumed to run the newest RabbitMQ. Manifests are validated as the API server would validate them.
With --suggest instead, the command prints a first ClusterSplit for you to edit. It keeps the source's release series, queue types and
replication, unless you add --upgrade.

Files may be UTF-8 or UTF-16, and compressed with gzip. The limits are %d MiB for an export and %d MiB for manifests.

For --management, set WARREN_USERNAME and WARREN_PASSWORD, or use --username and --password-file.
A password is never an argument, because other users of the machine could read it.

Exit codes: 0 the plan has no blockers, or a suggestion was written; 1 the plan has blockers; 2 invalid arguments or files, or the broker
cannot be read.`

func planCommand() *cobra.Command {
	var f planFlags
	command := &cobra.Command{
		Use:   "plan (--definitions EXPORT.json | --management URL) (--split SPLIT.yaml | --suggest)",
		Short: "Plan how one RabbitMQ cluster becomes several, from a definitions export or a running broker",
		Long:  fmt.Sprintf(planHelp, definitions.MaxFileBytes>>20, textfile.MaxManifestBytes>>20),
		Example: `  curl -fsSu admin https://rabbit.example.org:15671/api/definitions > export.json
  warren plan --definitions export.json --suggest > split.yaml
  warren plan --definitions export.json --split split.yaml --html plan.html
  warren plan --management https://rabbit.example.org:15671 --username admin --password-file password.txt --split split.yaml`,
		Args: misused(cobra.NoArgs),
		RunE: func(command *cobra.Command, _ []string) error {
			if command.Flags().Changed("max-classes") && !f.suggest {
				return exitError{2, "--max-classes applies only to --suggest"}
			}
			f.sample.requested = command.Flags().Changed("sample") || command.Flags().Changed("prometheus")
			return runPlan(command.Context(), planStreams{command.InOrStdin(), command.OutOrStdout(), command.ErrOrStderr()}, f, time.Now())
		},
	}
	flags := command.Flags()
	flags.StringVar(&f.definitions, "definitions", "", "definitions export; - reads standard input")
	flags.StringVar(&f.vhost, "vhost", "", `name of the vhost, for the export of a single one (default: the name in the export, or "/")`)
	flags.StringVar(&f.sourceVersion, "source-version", "", "plan as if the source ran this RabbitMQ version (default: the one it reports)")
	f.live.flags(command)
	f.sample.add(command)
	flags.StringVar(&f.split, "split", "", "file with a ClusterSplit; - reads standard input")
	flags.BoolVar(&f.suggest, "suggest", false, "print a ClusterSplit based on queue names, bindings and, with --management, consumers and load")
	flags.BoolVar(&f.upgrade, "upgrade", false, "with --suggest, also upgrade to the newest RabbitMQ and convert classic queues to quorum queues")
	flags.IntVar(&f.maxClasses, "max-classes", 4, "maximum number of classes for --suggest")
	flags.StringVarP(&f.output, "output", "o", output.Text, "text, json or yaml; json and yaml have every queue")
	flags.StringVar(&f.html, "html", "", "also write the plan as one page of HTML to this file")
	command.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return exitError{2, err.Error()} })
	return command
}

func (f *planFlags) checkSource() error {
	switch live := f.live.management != ""; {
	case live == (f.definitions != ""):
		return errors.New("specify the source with either --definitions or --management")
	case live && f.vhost != "":
		return errors.New("--vhost applies only to --definitions; to plan some vhosts of a broker, set vhosts in the classes")
	case !live && f.live != place{}:
		return errors.New("--username, --password-file and --ca-file apply only to --management")
	case f.definitions == "-" && f.split == "-":
		return errors.New("only one of --definitions and --split can read standard input")
	}
	return f.sample.check(f.live.management != "")
}

func (f *planFlags) check() (err error) {
	if f.output, err = output.Parse(f.output); err != nil {
		return err
	}
	switch {
	case f.suggest == (f.split != ""):
		return errors.New("specify either --split with a ClusterSplit, or --suggest to get a first one")
	case f.upgrade && !f.suggest:
		return errors.New("--upgrade applies only to --suggest; in a ClusterSplit, set queueType and the version of each target")
	case f.suggest && f.output == output.JSON:
		return errors.New("--suggest prints YAML and takes no --output")
	case f.suggest && (f.maxClasses < 2 || f.maxClasses > split.MostClasses):
		return fmt.Errorf("--max-classes must be 2 to %d", split.MostClasses)
	}
	return f.checkSource()
}

func runPlan(ctx context.Context, streams planStreams, f planFlags, now time.Time) error {
	if err := f.check(); err != nil {
		return exitError{2, err.Error()}
	}
	var plan *split.Plan
	var suggested []byte
	var err error
	if f.suggest {
		plan, suggested, err = suggestedPlan(ctx, streams, f)
	} else {
		plan, err = requestedPlan(ctx, streams, f)
	}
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
	if f.suggest {
		return printSuggestion(streams, plan, suggested)
	}
	if err := printPlan(streams.out, plan, f.output); err != nil || plan.Executable {
		return err
	}
	return exitError{code: 1}
}

// requestedPlan reads the manifests first, so that a typing error is reported before a large source is read.
func requestedPlan(ctx context.Context, streams planStreams, f planFlags) (*split.Plan, error) {
	text, err := textfile.Read(f.split, streams.in, textfile.MaxManifestBytes)
	if err != nil {
		return nil, err
	}
	in, warnings, err := splitOf(ctx, text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", textfile.Name(f.split), err)
	}
	for _, warning := range warnings {
		fmt.Fprintln(streams.log, printable.Line("Warning: "+textfile.Name(f.split)+": "+warning))
	}
	source, err := readSource(ctx, streams, f)
	if err != nil {
		return nil, err
	}
	in.Source = source.Source
	return planner.Make(in), nil
}

// suggestedPlan returns a suggested ClusterSplit and its plan. The manifest goes through the same validation as a user's.
func suggestedPlan(ctx context.Context, streams planStreams, f planFlags) (*split.Plan, []byte, error) {
	source, err := readSource(ctx, streams, f)
	if err != nil {
		return nil, nil, err
	}
	suggestion, err := suggest.Make(suggest.Input{Source: source.Source, Consumers: source.Consumers, MaxClasses: f.maxClasses, Upgrade: f.upgrade})
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", source.Name, err)
	}
	fmt.Fprintln(streams.log, printable.Line(suggestion.Basis))
	if len(suggestion.Classes) == 1 && suggestion.ByName {
		fmt.Fprintln(streams.log, "Only one class was found: queue names, vhosts and consumers suggest no division. Add classes by hand.")
	}
	if source.Has.Version == "" && f.sourceVersion == "" && !f.upgrade {
		fmt.Fprintln(streams.log, "Warning: the export names no RabbitMQ version, so the targets get the oldest one. Specify it with --source-version.")
	}
	manifest := suggestion.Manifest()
	in, _, err := splitOf(ctx, manifest)
	if err != nil {
		return nil, nil, fmt.Errorf("the suggested ClusterSplit: %w", err)
	}
	in.Source = source.Source
	return planner.Make(in), manifest, nil
}

func printSuggestion(streams planStreams, plan *split.Plan, manifest []byte) error {
	if _, err := streams.out.Write(manifest); err != nil {
		return err
	}
	fmt.Fprintln(streams.log, printable.Line(report.Headline(plan)))
	for _, obstacle := range report.Obstacles(plan) {
		fmt.Fprintln(streams.log, printable.Line(obstacle))
	}
	fmt.Fprintln(streams.log, report.Changes(plan))
	for _, caveat := range report.Caveats(plan) {
		fmt.Fprintln(streams.log, printable.Line(caveat))
	}
	fmt.Fprintln(streams.log, "Save and edit the ClusterSplit, then pass it with --split to see the whole plan.")
	return nil
}

func printPlan(out io.Writer, plan *split.Plan, format string) error {
	if format == output.Text {
		return report.Text(out, plan)
	}
	text, err := json.MarshalIndent(plan, "", " ")
	if err == nil {
		text, err = output.As(format, append(printable.JSON(text), '\n'))
	}
	if err == nil {
		_, err = out.Write(text)
	}
	return err
}
