package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/bench/report"
	"github.com/warren-mq/warren/internal/bench/store"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

// benchFlags are the flags of bench run.
type benchFlags struct {
	place
	prometheus, pids, cgroups []string
	disks                     []string
	link                      string
	scenarios                 []string
	runs                      int
	duration, warmUp          time.Duration
	out                       string
	json, production          bool
	maxRate                   float64
	maxConnections            int
	maxDisk                   string
	interval                  time.Duration
}

// defaultScenarios are short enough for a first look and answer the usual questions.
var defaultScenarios = []string{"SmallConfirmed", "SteadyRate"}

func benchRunCommand() *cobra.Command {
	var f benchFlags
	command := &cobra.Command{
		Use:   "run",
		Short: "Run scenarios against a cluster",
		Long: `Run scenarios against a cluster, report throughput, latency and the bottleneck, and write the results to files.

A benchmark creates its own vhost and user and deletes them afterwards, even if it fails or is interrupted. If it is killed,
"warren bench sweep" deletes them. It does not start on a cluster with an alarm or, unless you pass --yes-production, with
other clients. An alarm during a run ends it.

Without --management, it uses the vhost and user of the URI, with unique object names. It then cannot detect alarms or other
clients, and requires --yes-production.
` + placeHelp,
		Example: `  export WARREN_BENCH_URI=amqp://user:password@rabbit:5672
  warren bench run --management http://rabbit:15672 --prometheus http://rabbit:15692
  warren bench run --management http://rabbit:15672 --scenario SmallConfirmed --scenario mine.yaml --runs 5 --out results`,
		Args: misused(cobra.NoArgs),
		RunE: func(command *cobra.Command, _ []string) error { return runBench(command, f) },
	}
	flags := command.Flags()
	flags.StringVar(&f.uri, "uri", "", "AMQP URI, such as amqp://HOST:5672 or amqps://HOST:5671; separate several with commas")
	f.place.flags(command)
	flags.StringSliceVar(&f.prometheus, "prometheus", nil, "Prometheus endpoint of each node, such as http://HOST:15692")
	flags.StringArrayVar(&f.pids, "pid", nil, "NODE=PID: a process of a broker node on this machine")
	flags.StringArrayVar(&f.cgroups, "cgroup", nil, "NODE=DIRECTORY: the cgroup of a broker node on this machine")
	flags.StringArrayVar(&f.disks, "disk", nil, "NODE=DIRECTORY: the data directory of a broker node on this machine (default with --pid: its "+load.DataOf+")")
	flags.StringVar(&f.link, "link", "", "network link speed of each node, such as 10Gbit; without it a saturated link is not detected")
	flags.StringArrayVar(&f.scenarios, "scenario", defaultScenarios, "name of a built-in scenario, a file, or all")
	flags.IntVar(&f.runs, "runs", 0, "runs of each scenario; the median is reported (default: from the scenario)")
	flags.DurationVar(&f.duration, "duration", 0, "duration of the measurement; also limits filling a backlog, which gets at least a minute (default: from the scenario)")
	flags.DurationVar(&f.warmUp, "warm-up", 0, "time excluded from the measurement at the start (default: from the scenario)")
	flags.StringVar(&f.out, "out", "", "directory for results (default: bench-results/TIME)")
	flags.BoolVar(&f.json, "json", false, "print the results as JSON instead of a table")
	flags.BoolVar(&f.production, "yes-production", false, "run even if other clients use, or may use, the cluster")
	flags.Float64Var(&f.maxRate, "max-rate", 0, "maximum publish rate in messages per second; 0 uses the scenario's cap")
	flags.IntVar(&f.maxConnections, "max-connections", 0, "reject scenarios that need more connections; 0 uses the scenario's cap")
	flags.StringVar(&f.maxDisk, "max-disk", "", "maximum backlog in queues, such as 500MiB; empty uses the scenario's cap")
	flags.DurationVar(&f.interval, "interval", 2*time.Second, "interval at which the broker is sampled, 1s to 5s")
	return command
}

// check says what flags hold that cannot be meant. A cap that is not one would be no cap.
func (f benchFlags) check() error {
	for _, flag := range []struct {
		name  string
		value float64
	}{
		{"runs", float64(f.runs)}, {"duration", f.duration.Seconds()}, {"warm-up", f.warmUp.Seconds()},
		{"max-rate", f.maxRate}, {"max-connections", float64(f.maxConnections)},
	} {
		if !(flag.value >= 0 && flag.value <= math.MaxFloat64) {
			return fmt.Errorf("--%s must be greater than 0, or 0 to use the scenario's value", flag.name)
		}
	}
	if f.interval < time.Second || f.interval > 5*time.Second {
		return fmt.Errorf("--interval %s must be between 1s and 5s", f.interval)
	}
	for _, address := range f.prometheus {
		at, err := url.Parse(address)
		if err != nil || at.Host == "" || at.Scheme != "http" && at.Scheme != "https" {
			return errors.New("--prometheus: expected http://HOST:15692 or https://HOST:15691, one for each node")
		}
	}
	if f.link != "" {
		if _, err := load.ParseSpeed(f.link); err != nil {
			return fmt.Errorf("--link %q: %w", f.link, err)
		}
	}
	return nil
}

// scenariosToRun reads the scenarios and bends them as the flags say.
func (f benchFlags) scenariosToRun() ([]bench.Scenario, error) {
	scenarios, err := scenariosOf(f.scenarios)
	if err != nil {
		return nil, err
	}
	var disk bench.Size
	if f.maxDisk != "" {
		if disk, err = bench.ParseSize(f.maxDisk); err != nil {
			return nil, fmt.Errorf("--max-disk: %w", err)
		}
	}
	for i := range scenarios {
		s := &scenarios[i]
		if f.runs > 0 {
			s.Runs = f.runs
		}
		if f.duration > 0 {
			s.Duration = bench.Duration(f.duration)
		}
		if f.warmUp > 0 {
			s.WarmUp = bench.Duration(f.warmUp)
		}
		if *s, err = load.Capped(*s, f.maxRate, f.maxConnections, disk); err != nil {
			return nil, err
		}
		if faults := s.Validate(); len(faults) > 0 {
			return nil, fmt.Errorf("scenario %s:\n%w", s.Name, faults)
		}
		if err := load.EnoughFiles(*s); err != nil {
			return nil, err
		}
	}
	return scenarios, nil
}

// read what the flags and the environment say. Nothing is asked yet: what is wrong is wrong whatever the broker says.
func (f benchFlags) read() (scenarios []bench.Scenario, endpoint load.Endpoint, machine []load.Source, err error) {
	if err = f.check(); err != nil {
		return
	}
	if scenarios, err = f.scenariosToRun(); err != nil {
		return
	}
	if endpoint, err = f.endpoint(); err != nil {
		return
	}
	if f.management == "" && !f.production {
		err = errors.New("cannot check for alarms or other clients without --management: pass it, or --yes-production")
		return
	}
	machine, err = f.machine()
	return
}

func runBench(command *cobra.Command, f benchFlags) error {
	scenarios, endpoint, machine, err := f.read()
	if err != nil {
		return exitError{2, err.Error()}
	}
	ctx := command.Context()
	b := load.Benchmark{Endpoint: endpoint, Scenarios: scenarios, Interval: f.interval, Alone: !f.production}
	say := newTeller(command.ErrOrStderr())
	if err := f.attach(ctx, &b, machine, say); err != nil {
		return err
	}
	b.OnProgress, b.OnRun = say.second, say.run
	parent := ""
	if f.out == "" {
		parent = "bench-results"
		f.out = filepath.Join(parent, time.Now().UTC().Format("20060102-150405"))
	}
	if err := store.Prepare(f.out); err != nil { // before the load: afterwards it would have been for nothing
		return fmt.Errorf("--out: %w", err)
	}
	results, failed := b.Do(ctx)
	if len(results) == 0 {
		_, _ = os.Remove(f.out), os.Remove(parent) // those that are empty
		return failed
	}
	printed := f.print(command.OutOrStdout(), results)
	written := store.Write(f.out, report.Input{Results: results, Written: time.Now().UTC()})
	if written == nil {
		fmt.Fprintf(command.ErrOrStderr(), "results are in %s\n", f.out)
	}
	return errors.Join(failed, printed, written, validRuns(results))
}

// attach connects the management API and the samplers, and refuses what must not be put under load.
func (f benchFlags) attach(ctx context.Context, b *load.Benchmark, machine []load.Source, say *teller) error {
	own := load.ThisMachine()
	b.Fingerprint = bench.Fingerprint{
		Generator: version, GeneratorCPUModel: own.CPUModel, GeneratorKernel: own.Kernel, SharedHost: onThisMachine(ctx, b.Endpoint),
	}
	if f.management == "" {
		return nil
	}
	api, err := f.connect(b.Endpoint, management.Options{})
	if err != nil {
		return err
	}
	overview, err := api.Overview(ctx)
	if err != nil {
		return err
	}
	if b.Scenarios, err = f.supported(b.Scenarios, overview.RabbitMQVersion, say); err != nil {
		return err
	}
	if err := load.Safe(ctx, api, b.Scenarios, f.production); err != nil {
		return err
	}
	nodes, err := api.Nodes(ctx)
	if err != nil {
		return err
	}
	b.API, b.Policies, b.Owner = api, api, api.username
	b.Fingerprint.BrokerVersion, b.Fingerprint.ErlangVersion, b.Fingerprint.Nodes = overview.RabbitMQVersion, overview.ErlangVersion, len(nodes)
	if hostname, err := os.Hostname(); err == nil && f.haveAll(nodes, hostname) {
		b.Fingerprint.CPUModel, b.Fingerprint.Kernel, b.Fingerprint.CPUCores = own.CPUModel, own.Kernel, float64(runtime.NumCPU())
	}
	if f.link != "" {
		link, err := load.LinkOf(nodes, f.link)
		if err != nil {
			return fmt.Errorf("--link %q: %w", f.link, err)
		}
		machine = append(machine, link)
	}
	b.Sources = func(vhost string) []load.Source {
		sources := []load.Source{load.Management{API: api, VHost: vhost}}
		if len(f.prometheus) > 0 {
			sources = append(sources, load.Prometheus{Scraper: api.connector, URLs: f.prometheus, VHost: vhost})
		}
		return append(sources, machine...)
	}
	return nil
}

// haveAll tells whether all nodes are known to run on this machine: they have its name, or were given with something of it. An address is no
// proof, since a port may be forwarded; neither is the name localhost, which every machine has. What machine another node has is unknown.
func (f benchFlags) haveAll(nodes []broker.Node, hostname string) bool {
	short, _, _ := strings.Cut(hostname, ".")
	return len(nodes) > 0 && !slices.ContainsFunc(nodes, func(n broker.Node) bool {
		_, host, _ := strings.Cut(n.Name, "@")
		named := host != "localhost" && (host == hostname || host == short)
		given := slices.ContainsFunc(slices.Concat(f.pids, f.cgroups, f.disks), func(text string) bool { return strings.HasPrefix(text, n.Name+"=") })
		return !named && !given
	})
}

// supported are the scenarios that the broker's version can run. One that it cannot is refused, since it would end the others
// when its turn came, but of "all" it is left out.
func (f benchFlags) supported(scenarios []bench.Scenario, version string, say *teller) (can []bench.Scenario, err error) {
	all := slices.Contains(f.scenarios, "all")
	for _, s := range scenarios {
		why := s.UnsupportedBy(version)
		_, builtin := bench.Builtin(s.Name)
		switch {
		case why == "":
			can = append(can, s)
		case all && builtin == nil:
			say.leftOut(why)
		default:
			return nil, errors.New(why)
		}
	}
	return can, nil
}

// machine are the sources for nodes on this machine.
func (f benchFlags) machine() (sources []load.Source, err error) {
	kernel, err := probesOf(f.pids, f.cgroups)
	if err != nil {
		return nil, err
	}
	if len(kernel) > 0 {
		sources = append(sources, kernel)
	}
	disks, err := disksOf(f.disks, kernel)
	if err != nil {
		return nil, err
	}
	for _, disk := range disks {
		sources = append(sources, disk)
	}
	return sources, nil
}

// validRuns is an error when a scenario has no run that counts.
func validRuns(results []bench.Result) error {
	var failures []error
	for _, r := range results {
		if r.Summary.ValidRuns > 0 {
			continue
		}
		reason := "it was interrupted"
		for _, run := range r.Runs {
			for _, why := range run.Validity.Reasons {
				reason = why.Message
			}
		}
		failures = append(failures, fmt.Errorf("scenario %s has no valid run: %s", r.Scenario.Name, reason))
	}
	return errors.Join(failures...)
}

func (f benchFlags) print(out io.Writer, results []bench.Result) error {
	if f.json {
		return printJSON(out, results)
	}
	table := tabwriter.NewWriter(out, 0, 4, 2, ' ', 0)
	fmt.Fprintln(table, "SCENARIO\tRUNS\tRATE\tSPREAD\tP50\tP99\tP99.9\tLOST\tDUPLICATED\tREORDERED\tBOTTLENECK")
	for _, r := range results {
		s := r.Summary
		fmt.Fprintf(table, "%s\t%d/%d\t%s\t%s\t%s\t%s\t%s\t%d\t%d\t%d\t%s\n", r.Scenario.Name, s.ValidRuns, len(r.Runs),
			rate(s.Throughput, s.ThroughputUnit), spread(s.Throughput), quantile(r, "P50", s.P50Seconds), quantile(r, "P99", s.P99Seconds), quantile(r, "P99.9", s.P999Seconds),
			s.Lost, s.Duplicated, s.Reordered, s.Bottleneck.Text())
	}
	return table.Flush()
}

func printJSON(out io.Writer, value any) error {
	encoder := json.NewEncoder(out)
	encoder.SetIndent("", " ")
	return encoder.Encode(value)
}

func rate(s *bench.Spread, unit string) string {
	if s == nil {
		return "-"
	}
	return fmt.Sprintf("%.0f %s", s.Median, unit)
}

func spread(s *bench.Spread) string {
	if s == nil || s.Median == 0 {
		return "-"
	}
	return fmt.Sprintf("±%.1f%%", 100*s.MAD/s.Median)
}

func quantile(r bench.Result, name string, s *bench.Spread) string {
	if s == nil && r.Insufficient(name) {
		return "insufficient samples"
	}
	return wait(s)
}

func wait(s *bench.Spread) string {
	if s == nil {
		return "-"
	}
	return time.Duration(s.Median * float64(time.Second)).Round(10 * time.Microsecond).String()
}

// teller says how runs go: a line each second on a terminal, else a line for each phase.
type teller struct {
	out      io.Writer
	terminal bool
	phase    string
	silent   string
}

func newTeller(out io.Writer) *teller {
	file, ok := out.(*os.File)
	return &teller{out: out, terminal: ok && term.IsTerminal(int(file.Fd()))}
}

func (t *teller) second(s bench.Scenario, run int, p load.Progress) {
	head := fmt.Sprintf("%s run %d/%d %s", s.Name, run, s.Runs, p.Phase)
	if p.Silent != "" && p.Silent != t.silent {
		t.silent = p.Silent
		fmt.Fprintf(t.out, "cannot sample the broker: %s\n", p.Silent)
	}
	if !t.terminal {
		if head != t.phase {
			fmt.Fprintln(t.out, head)
		}
		t.phase = head
		return
	}
	second := p.Second
	fmt.Fprintf(t.out, "%-44s %4d s  published %7d  confirmed %7d  consumed %7d  waiting %9d\n",
		head, second.AtSeconds+1, second.Published, second.Confirmed, second.Consumed, p.Waiting)
}

func (t *teller) leftOut(why string) { fmt.Fprintf(t.out, "skipped: %s\n", why) }

func (t *teller) run(s bench.Scenario, r bench.Run) {
	word := "valid"
	if !r.Validity.Valid {
		var reasons []string
		for _, why := range r.Validity.Reasons {
			reasons = append(reasons, why.Message)
		}
		word = "invalid (" + strings.Join(reasons, "; ") + ")"
	}
	fmt.Fprintf(t.out, "%s run %d/%d: %.0f %s, %s; %s\n", s.Name, r.Number, s.Runs, r.Figures.Throughput, r.Figures.ThroughputUnit, word, r.Verdict.Summary)
	for _, note := range r.Validity.Notes {
		if note.Code == "Growing" { // the latency in the table is then that of the backlog
			fmt.Fprintf(t.out, "  note: %s\n", note.Message)
		}
	}
}
