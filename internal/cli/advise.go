package cli

import (
	"errors"
	"fmt"
	"math"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/run"
	"github.com/warren-mq/warren/internal/advise/sample"
)

// adviseFlags are the flags of warren advise that the kubectl plugin does not need.
type adviseFlags struct {
	at                        place
	prometheus, pids, cgroups []string
	cpus, walSize             string
	target                    advise.Target
}

func adviseCommand() *cobra.Command {
	var f adviseFlags
	var common run.Flags
	command := &cobra.Command{
		Use:   "advise --management URL",
		Short: "Find what slows a RabbitMQ cluster down, and how to fix it",
		Long: `Find what slows a RabbitMQ cluster down or puts its messages at risk.
It works with RabbitMQ 3.10 or later, without Kubernetes.

` + run.Help + `

Credentials come from the same places as for warren bench. The user needs the administrator tag, or the monitoring tag and access
to every vhost.
  WARREN_USERNAME, WARREN_PASSWORD               or --username and --password-file
  WARREN_BENCH_USERNAME, WARREN_BENCH_PASSWORD   the same, with precedence
  WARREN_BENCH_URI                               an AMQP address that holds both`,
		Example: `  warren advise --management http://rabbit:15672 --username admin --password-file password.txt
  warren advise --management http://rabbit-0:15672 --prometheus http://rabbit-0:15692,http://rabbit-1:15692 --cpus 8 --html advice.html`,
		Args:   misused(cobra.NoArgs),
		PreRun: func(*cobra.Command, []string) { ctrl.SetLogger(logr.Discard()) },
		RunE: func(command *cobra.Command, _ []string) error {
			if err := f.completeTarget(); err != nil {
				return run.WithCode(run.CodeUsage, err)
			}
			sampler, err := f.sampler()
			if err != nil {
				return run.WithCode(run.CodeUsage, err)
			}
			return common.Run(command, sampler, f.target)
		},
	}
	common.Add(command)
	f.at.flags(command)
	flags := command.Flags()
	flags.StringSliceVar(&f.prometheus, "prometheus", nil, "Prometheus endpoint of each node, such as http://HOST:15692")
	flags.StringArrayVar(&f.pids, "pid", nil, "NODE=PID: a node on this machine, for its CPU limit, throttling and scheduler binding")
	flags.StringArrayVar(&f.cgroups, "cgroup", nil,
		"NODE=DIRECTORY: the cgroup (v2) of a node on this machine, for its CPU limit and throttling")
	flags.StringVar(&f.cpus, "cpus", "", "CPUs that each node may use, such as 8 or 500m")
	flags.StringVar(&f.walSize, "wal-size", "", "size of the quorum queues' write-ahead log on each node, such as 512Mi")
	flags.Int64Var(&f.target.MaxConnections, "max-connections", 0, "connection_max of the nodes")
	flags.StringVar(&f.target.Secret, "connection-secret", "rabbitmq", "connection Secret that the manifests refer to")
	flags.StringVar(&f.target.Cluster, "cluster", "", "WorkloadCluster that the manifests refer to, instead of a connection Secret")
	return command
}

// maxClusterName is the limit of clusterRef.name in the CustomResourceDefinitions.
const maxClusterName = 40

func (f *adviseFlags) completeTarget() error {
	t := &f.target
	if problems := validation.IsDNS1123Subdomain(t.Secret); len(problems) > 0 {
		return fmt.Errorf("--connection-secret %q is not the name of a Secret: %s", t.Secret, strings.Join(problems, "; "))
	}
	if t.Cluster != "" && (len(validation.IsDNS1123Label(t.Cluster)) > 0 || len(t.Cluster) > maxClusterName) {
		return fmt.Errorf("--cluster %q is not the name of a WorkloadCluster: use at most %d of a-z, 0-9 and -", t.Cluster, maxClusterName)
	}
	if t.MaxConnections < 0 {
		return fmt.Errorf("--max-connections %d is negative", t.MaxConnections)
	}
	cpus, cpusErr := positiveQuantity("--cpus", f.cpus)
	wal, walErr := positiveQuantity("--wal-size", f.walSize)
	t.CPUs, t.WALBytes = cpus, int64(wal)
	return errors.Join(cpusErr, walErr)
}

// positiveQuantity is 0 for a flag that is not set.
func positiveQuantity(flag, text string) (float64, error) {
	if text == "" {
		return 0, nil
	}
	quantity, err := resource.ParseQuantity(text)
	if value := quantity.AsApproximateFloat64(); err == nil && value > 0 && value < math.MaxInt64/2 {
		return value, nil
	}
	return 0, fmt.Errorf("%s %q is not a positive quantity, such as 8, 500m or 512Mi", flag, text)
}

func (f *adviseFlags) sampler() (sample.Sampler, error) {
	s := sample.Sampler{Prometheus: f.prometheus, Now: time.Now, Wait: sample.Sleep}
	if f.at.management == "" {
		return s, errors.New("--management is required, such as http://HOST:15672")
	}
	for _, address := range f.prometheus {
		if u, err := url.Parse(address); err != nil || u.Host == "" || u.User != nil || (u.Scheme != "http" && u.Scheme != "https") {
			return s, errors.New("--prometheus takes http://HOST:PORT or https://HOST:PORT, without credentials")
		}
	}
	kernel, err := probesOf(f.pids, f.cgroups)
	if err != nil {
		return s, err
	}
	f.target.Bound = map[string]bool{}
	for _, probe := range kernel {
		if probe.PID == 0 {
			continue
		}
		if bound, known := sample.SchedulersBound(os.DirFS("/proc"), probe.PID); known {
			f.target.Bound[probe.Node] = bound
		}
	}
	api, err := f.at.connectAlone()
	if err != nil {
		return s, err
	}
	s.API, s.Scraper, s.Kernel = api.Client, api.connector, kernel
	return s, nil
}
