package cli

import (
	"cmp"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

func benchCommand() *cobra.Command {
	command := &cobra.Command{
		Use:   "bench",
		Short: "Measure a RabbitMQ cluster and compare results",
		Long: `Measure a RabbitMQ cluster under load, and report its bottleneck.

A benchmark creates its own vhost and user, and deletes them afterwards. It does not run on a cluster that has an alarm or
other clients. docs/benchmarks/reading-results.md explains what is measured and how.`,
		Args: misused(cobra.NoArgs),
		RunE: func(command *cobra.Command, _ []string) error { return command.Help() },
		// A library that is linked for the manager complains, in the middle of a result, that nobody gave it a log.
		PersistentPreRun: func(*cobra.Command, []string) { ctrl.SetLogger(logr.Discard()) },
	}
	command.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return exitError{2, err.Error()} })
	command.AddCommand(benchRunCommand(), benchCompareCommand(), benchReportCommand(), benchScenariosCommand(), benchSweepCommand(), benchWorkerCommand())
	return command
}

// misused has wrong arguments end with a code of their own: 1 would tell a CI that something got worse.
func misused(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(command *cobra.Command, args []string) error {
		if err := check(command, args); err != nil {
			return exitError{2, fmt.Sprintf("%v; usage: %s", err, command.UseLine())}
		}
		return nil
	}
}

// place is where a cluster is and how to log in.
type place struct {
	uri, management, username, passwordFile, caFile string
	// renewFrom is a folder with the files username and password, which change when the broker's do; "" for none.
	renewFrom string
}

// renewed are the credentials in the folder; none when it has none.
func (p *place) renewed() (username, password string) {
	read := func(name string) string {
		text, err := os.ReadFile(filepath.Join(p.renewFrom, name))
		if err != nil {
			return "" // then it stays at the refusal
		}
		return string(text)
	}
	return read(desired.KeyAdminUser), read(desired.KeyAdminPassword)
}

const placeHelp = `
Passwords are never arguments, because other users of the machine could read them. Set credentials in the environment, or read
the password from a file:
  WARREN_BENCH_USERNAME, WARREN_BENCH_PASSWORD   an administrator's credentials
  WARREN_BENCH_URI                               the AMQP URI, which may contain both`

func (p *place) flags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&p.management, "management", "", "URL of the management API, such as http://HOST:15672")
	flags.StringVar(&p.username, "username", "", "management API user (default: WARREN_BENCH_USERNAME, the user in WARREN_BENCH_URI, or WARREN_USERNAME)")
	flags.StringVar(&p.passwordFile, "password-file", "", "file with the user's password (default: WARREN_BENCH_PASSWORD or WARREN_PASSWORD)")
	flags.StringVar(&p.caFile, "ca-file", "", "PEM file with the CA certificates that verify the servers (default: the system's)")
}

// readCredentialFile reads a password or a CA bundle. Unlike textfile.Read it accepts bytes that are not UTF-8, which both may have.
func readCredentialFile(path string) ([]byte, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	text, err := textfile.Decode(raw, textfile.MaxBytes(16<<20))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return text, nil
}

// credentials from flags, files and the environment.
func (p *place) credentials(endpoint load.Endpoint) (username, password string, err error) {
	username = cmp.Or(p.username, os.Getenv("WARREN_BENCH_USERNAME"), endpoint.Username, os.Getenv("WARREN_USERNAME"))
	password = cmp.Or(os.Getenv("WARREN_BENCH_PASSWORD"), endpoint.Password, os.Getenv("WARREN_PASSWORD"))
	if p.passwordFile != "" {
		text, err := readCredentialFile(p.passwordFile)
		if err != nil {
			return "", "", err
		}
		password = strings.TrimRight(string(text), "\r\n")
	}
	if username == "" || password == "" {
		return "", "", errors.New("no credentials: set WARREN_USERNAME, and WARREN_PASSWORD or --password-file, or include both in WARREN_BENCH_URI")
	}
	return username, password, nil
}

// endpoint for AMQP.
func (p *place) endpoint() (load.Endpoint, error) {
	text := p.uri
	if text == "" {
		text = os.Getenv("WARREN_BENCH_URI")
	}
	if text == "" {
		return load.Endpoint{}, errors.New("no broker address: set WARREN_BENCH_URI=amqp://USER:PASSWORD@HOST:5672, or pass --uri amqp://HOST:5672")
	}
	endpoint, err := load.ParseEndpoint(text)
	if err != nil {
		return load.Endpoint{}, err
	}
	if p.uri != "" && endpoint.Password != "" {
		return load.Endpoint{}, errors.New("--uri contains a password, which other users can read in the process list: use WARREN_BENCH_URI or --password-file instead")
	}
	if endpoint.TLS != nil && p.caFile != "" {
		if endpoint.TLS.RootCAs, err = p.roots(); err != nil {
			return load.Endpoint{}, err
		}
		endpoint.CAFile = p.caFile
	}
	return endpoint, nil
}

// roots are the certificates of --ca-file; nil, for the system's, without it.
func (p *place) roots() (*x509.CertPool, error) {
	if p.caFile == "" {
		return nil, nil
	}
	pem, err := readCredentialFile(p.caFile)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("%s contains no PEM certificate", p.caFile)
	}
	return roots, nil
}

// connected is a management API with what it may be asked for.
type connected struct {
	broker.Client
	connector broker.Connector
	username  string
}

func (p *place) connect(endpoint load.Endpoint, options management.Options) (connected, error) {
	username, password, err := p.credentials(endpoint)
	if err != nil {
		return connected{}, err
	}
	target := broker.Target{Key: "bench", URL: p.management, Username: username, Password: password}
	if p.caFile != "" {
		pem, err := readCredentialFile(p.caFile)
		if err != nil {
			return connected{}, err
		}
		target.CABundle = string(pem)
	}
	roots, err := p.roots()
	if err != nil {
		return connected{}, err
	}
	options.RuntimeRoots = roots
	if p.renewFrom != "" {
		options.Renew = p.renewed
	}
	connector := management.NewConnector(options)
	client, err := connector.Connect(target)
	if err != nil {
		return connected{}, err
	}
	return connected{Client: client, connector: connector, username: username}, nil
}

// connectAlone is connect where nothing is done by AMQP: of its address only the credentials count, if it is given.
func (p *place) connectAlone() (connected, error) {
	var endpoint load.Endpoint
	if os.Getenv("WARREN_BENCH_URI") != "" {
		var err error
		if endpoint, err = p.endpoint(); err != nil {
			return connected{}, err
		}
	}
	return p.connect(endpoint, management.ForCommand(management.Options{}))
}

func benchSweepCommand() *cobra.Command {
	var at place
	var dry bool
	age := load.Abandoned
	command := &cobra.Command{
		Use:   "sweep",
		Short: "Delete the vhosts and users left by killed benchmarks",
		Long: `Delete the vhosts and users of benchmarks that were killed.

It only considers vhosts and users with the tag ` + load.Label + ` and the name ` + load.Label + `- followed by 32 random digits.
A running benchmark writes a heartbeat to the description of its vhost every ` + load.BeatEvery.String() + `. Vhosts with a heartbeat
within --older-than, or with open connections, are kept.
` + placeHelp,
		Args: misused(cobra.NoArgs),
		RunE: func(command *cobra.Command, _ []string) error {
			if age < 0 {
				return exitError{2, fmt.Sprintf("--older-than %s is negative: running benchmarks would be treated as dead", age)}
			}
			if at.management == "" {
				return exitError{2, "no broker address: pass --management http://HOST:15672"}
			}
			api, err := at.connectAlone()
			if err != nil {
				return err
			}
			return sweep(command, api, age, dry)
		},
	}
	at.flags(command)
	command.Flags().DurationVar(&age, "older-than", age, "minimum time since a benchmark's last heartbeat")
	command.Flags().BoolVar(&dry, "dry-run", false, "only print what would be deleted")
	return command
}

func sweep(command *cobra.Command, api connected, age time.Duration, dry bool) error {
	ctx, out := command.Context(), command.OutOrStdout()
	found, err := load.Leftovers(ctx, api, time.Now(), age)
	if err != nil {
		return err
	}
	for _, l := range found {
		switch {
		case l.Alive:
			fmt.Fprintf(out, "kept     %s: %s\n", l.Name, l.Why)
		case dry:
			fmt.Fprintf(out, "would remove %s\n", l.Name)
		}
	}
	if len(found) == 0 {
		fmt.Fprintln(out, "no leftovers of benchmarks found")
	}
	if dry {
		return nil
	}
	removed, err := load.Sweep(ctx, api, found)
	for _, name := range removed {
		fmt.Fprintf(out, "removed  %s\n", name)
	}
	return err
}

func benchScenariosCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "scenarios [NAME]",
		Short: "List the built-in scenarios, or print one to customise",
		Long: `List the built-in scenarios. With a name, print that scenario as YAML with all defaults: save it, edit it, and run it
with --scenario FILE.`,
		Args: misused(cobra.MaximumNArgs(1)),
		RunE: func(command *cobra.Command, args []string) error {
			out := command.OutOrStdout()
			if len(args) == 1 {
				s, err := bench.Builtin(args[0])
				if err != nil {
					return exitError{2, err.Error()}
				}
				text, err := scenarioYAML(s)
				if err != nil {
					return err
				}
				_, err = out.Write(text)
				return err
			}
			for _, s := range bench.Matrix() {
				fmt.Fprintf(out, "%-24s %s\n", s.Name, s.Description)
			}
			return nil
		},
	}
}

// scenariosOf reads names of built-in scenarios and files.
func scenariosOf(names []string) ([]bench.Scenario, error) {
	var all []bench.Scenario
	for _, name := range names {
		if name == "all" {
			all = append(all, bench.Matrix()...)
			continue
		}
		if !strings.ContainsAny(name, "./") {
			s, err := bench.Builtin(name)
			if err != nil {
				return nil, err
			}
			all = append(all, s)
			continue
		}
		text, err := textfile.Read(name, nil, bench.MaxScenarioBytes)
		if err != nil {
			return nil, err
		}
		s, err := bench.DecodeScenario(text)
		if err != nil {
			return nil, fmt.Errorf("%s:\n%w", name, err)
		}
		all = append(all, s)
	}
	for i, s := range all {
		if slices.ContainsFunc(all[:i], func(other bench.Scenario) bool { return other.Name == s.Name }) {
			return nil, fmt.Errorf("scenario %s is listed twice", s.Name)
		}
	}
	return all, nil
}

// probesOf reads NODE=PID or NODE=FOLDER.
func probesOf(pids, folders []string) (load.Kernel, error) {
	var probes load.Kernel
	for _, text := range pids {
		node, value, found := strings.Cut(text, "=")
		pid, err := strconv.Atoi(value)
		if !found || err != nil {
			return nil, fmt.Errorf("--pid %q: expected NODE=PID, such as rabbit@host=4711", text)
		}
		probes = append(probes, load.Probe{Node: node, PID: pid})
	}
	for _, text := range folders {
		node, folder, found := strings.Cut(text, "=")
		if !found || !strings.HasPrefix(folder, "/") {
			return nil, fmt.Errorf("--cgroup %q: expected NODE=DIRECTORY, such as rabbit@host=/sys/fs/cgroup/…", text)
		}
		probes = append(probes, load.Probe{Node: node, Cgroup: folder})
	}
	return probes, nil
}

// disksOf reads NODE=FOLDER, and finds the disks of the nodes of which a process is known.
func disksOf(folders []string, kernel load.Kernel) (disks []load.Disk, err error) {
	for _, text := range folders {
		node, folder, found := strings.Cut(text, "=")
		if !found || !strings.HasPrefix(folder, "/") {
			return nil, fmt.Errorf("--disk %q: expected NODE=DIRECTORY, such as rabbit@host=/var/lib/rabbitmq", text)
		}
		disk := load.Disk{Node: node, Folder: folder}
		if _, err := disk.Sample(context.Background()); err != nil {
			return nil, fmt.Errorf("--disk: %w", err)
		}
		disks = append(disks, disk)
	}
	for _, probe := range kernel {
		told := slices.ContainsFunc(disks, func(d load.Disk) bool { return d.Node == probe.Node })
		if disk, ok := load.DiskOf(probe.Node, probe.PID); ok && !told && probe.PID != 0 {
			disks = append(disks, disk)
		}
	}
	return disks, nil
}

// onThisMachine tells whether a host of the endpoint is this one: then generator and broker share their cores.
func onThisMachine(ctx context.Context, endpoint load.Endpoint) bool {
	own := map[string]bool{}
	addresses, err := net.InterfaceAddrs()
	if err != nil {
		return false
	}
	for _, address := range addresses {
		if network, ok := address.(*net.IPNet); ok {
			own[network.IP.String()] = true
		}
	}
	for _, at := range endpoint.Hosts {
		host, _, _ := net.SplitHostPort(at)
		found, err := net.DefaultResolver.LookupHost(ctx, host)
		if err == nil && slices.ContainsFunc(found, func(a string) bool { return own[a] || net.ParseIP(a).IsLoopback() }) {
			return true
		}
	}
	return false
}
