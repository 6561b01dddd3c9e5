package cli

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"github.com/go-logr/logr"
	snapshotv1 "github.com/kubernetes-csi/external-snapshotter/client/v8/apis/volumesnapshot/v1"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/client-go/discovery"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers"
	"github.com/warren-mq/warren/controllers/benchmark"
	"github.com/warren-mq/warren/controllers/clustersplit"
	"github.com/warren-mq/warren/controllers/queuemigration"
	"github.com/warren-mq/warren/controllers/queuepolicy"
	"github.com/warren-mq/warren/controllers/workloadbackup"
	"github.com/warren-mq/warren/controllers/workloadcluster"
	"github.com/warren-mq/warren/controllers/workloaduser"
	"github.com/warren-mq/warren/internal/base/egress"
	"github.com/warren-mq/warren/internal/bench/notify"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/kube/lease"
	"github.com/warren-mq/warren/internal/kube/undecodable"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// managerFlags are the flags of the manager command.
type managerFlags struct {
	metricsAddress, probeAddress string
	secureMetrics                bool
	clusterDomain                string
	metricsCertificate           string
	profilesPort                 int
	leaderElection               bool
	leaderNamespace              string
	lease                        leaseTimes
	namespaces                   []string
	image, ownImage              string
	pullSecrets, allowedHosts    []string
	poll, brokerTimeout          time.Duration
	passTimeout                  time.Duration
	concurrency                  int
	memoryLimit                  int64
	debug                        bool
	brokerCgroups                bool
	podNamespace, podIPs         string
	podLabels                    map[string]string
	prometheus                   desired.Pods
}

// leaseTimes say how soon another replica takes over from one that is gone, and how long one that cannot reach the API server goes on.
type leaseTimes struct{ duration, renew, retry time.Duration }

// brokerRequests shows that a steady state only reads.
var brokerRequests = prometheus.NewCounterVec(prometheus.CounterOpts{
	Name: "warren_broker_requests_total",
	Help: "Requests sent to brokers, by HTTP method.",
}, []string{"method"})

func managerCommand() *cobra.Command {
	var f managerFlags
	command := &cobra.Command{
		Use:   "manager",
		Short: "Run the operator",
		Long:  "Run the operator. It reconciles Warren's custom resources: it manages RabbitMQ clusters and their policies, moves queues, splits clusters, and runs benchmarks.",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return runManager(command.Context(), f) },
	}
	f.addTo(command)
	return command
}

func (f *managerFlags) addTo(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&f.metricsAddress, "metrics-bind-address", ":8080", "address of the Prometheus endpoint; 0 disables it")
	flags.BoolVar(&f.secureMetrics, "metrics-secure", true, "serve metrics over HTTPS, only to authenticated clients with the RBAC permission to get /metrics; the operator needs the permission to create tokenreviews and subjectaccessreviews")
	flags.StringVar(&f.metricsCertificate, "metrics-certificate", "", "directory with tls.crt and tls.key for --metrics-secure, reloaded on change; if empty, a self-signed certificate is generated at each start")
	flags.StringVar(&f.probeAddress, "health-probe-bind-address", ":8081", "address of /healthz and /readyz")
	flags.BoolVar(&f.leaderElection, "leader-elect", false, "enable leader election, so that only one replica is active at a time")
	flags.StringVar(&f.leaderNamespace, "leader-election-namespace", "", "namespace of the leader election Lease; the pod's namespace if empty")
	flags.DurationVar(&f.lease.duration, "lease-duration", 15*time.Second, "how long other replicas wait before they take over a lease that is not renewed")
	flags.DurationVar(&f.lease.renew, "lease-renew-deadline", 10*time.Second, "how long the leader keeps running if it cannot renew its lease; less than --lease-duration")
	flags.DurationVar(&f.lease.retry, "lease-retry-period", 2*time.Second, "interval between attempts to acquire or renew the lease; less than --lease-renew-deadline")
	flags.StringSliceVar(&f.namespaces, "namespaces", nil, "namespaces to watch; all if empty")
	flags.StringVar(&f.clusterDomain, "cluster-domain", "cluster.local", "DNS domain of the Kubernetes cluster, for the Services of a split's classes")
	flags.StringVar(&f.image, "rabbitmq-image", "docker.io/library/rabbitmq:{version}-management", "default RabbitMQ image; {version} is replaced by spec.version")
	flags.StringSliceVar(&f.pullSecrets, "image-pull-secrets", nil, "default image pull Secrets for WorkloadClusters that specify none; they must exist in each cluster's namespace")
	flags.StringSliceVar(&f.allowedHosts, "allowed-hosts", nil,
		"host names (also *.example.com), IP addresses and CIDRs that connection Secrets and webhooks may name; if empty, all but loopback, link-local and metadata addresses, which always need an entry of their own")
	flags.StringVar(&f.ownImage, "image", "", "Warren image for the generator pods of Benchmarks; required to run Benchmarks")
	flags.BoolVar(&f.brokerCgroups, "broker-cgroups", false, "allow Benchmarks to read the cgroups of broker pods; the operator needs the permission to create pods/exec in order to grant it")
	flags.DurationVar(&f.poll, "poll-interval", 30*time.Second, "how often brokers are checked for drift")
	flags.DurationVar(&f.brokerTimeout, "broker-timeout", 10*time.Second, "timeout of one request to a broker")
	flags.DurationVar(&f.passTimeout, "pass-timeout", time.Minute, "timeout of one reconcile of a WorkloadCluster, so that a hanging broker does not delay other clusters")
	flags.IntVar(&f.concurrency, "concurrency", 10, "maximum number of concurrent reconciles per Kind")
	flags.Int64Var(&f.memoryLimit, "memory-limit", 0,
		"memory limit of the container in bytes; unless GOMEMLIMIT is set, Go's soft limit becomes 90% of it")
	flags.StringVar(&f.podNamespace, "pod-namespace", "", "namespace of the operator's pod, which the clusters' NetworkPolicies allow")
	flags.StringToStringVar(&f.podLabels, "pod-labels", nil, "labels that select the operator's pods in those NetworkPolicies, such as app.kubernetes.io/name=warren")
	flags.StringVar(&f.prometheus.Namespace, "prometheus-namespace", "", "namespace of the Prometheus that scrapes RabbitMQ nodes, which the clusters' NetworkPolicies allow by default")
	flags.StringToStringVar(&f.prometheus.Labels, "prometheus-labels", nil, "labels that select the pods of that Prometheus; all pods of its namespace if empty")
	flags.StringVar(&f.podIPs, "pod-ips", "", "comma-separated IP addresses of the operator's pod; if all are IPv6, new clusters use IPv6 only")
	flags.IntVar(&f.profilesPort, "profiles-port", 0, "port on the pod's loopback address that serves /debug/pprof; 0 disables it")
	flags.BoolVar(&f.debug, "debug", false, "enable verbose, human-readable logs")
}

func (f managerFlags) validate() error {
	switch {
	case !strings.Contains(f.image, desired.VersionPlaceholder):
		return fmt.Errorf("--rabbitmq-image %q must contain %s", f.image, desired.VersionPlaceholder)
	case f.poll < time.Second:
		return fmt.Errorf("--poll-interval %s must be at least 1s", f.poll)
	case f.brokerTimeout <= 0:
		return fmt.Errorf("--broker-timeout %s must be greater than 0", f.brokerTimeout)
	case f.passTimeout < f.brokerTimeout:
		return fmt.Errorf("--pass-timeout %s must be at least --broker-timeout %s", f.passTimeout, f.brokerTimeout)
	case f.concurrency < 1:
		return fmt.Errorf("--concurrency %d must be at least 1", f.concurrency)
	case f.metricsCertificate != "" && !f.secureMetrics:
		return errors.New("--metrics-certificate requires --metrics-secure")
	case f.profilesPort < 0 || f.profilesPort > 65535:
		return fmt.Errorf("--profiles-port %d is not a valid port", f.profilesPort)
	}
	return errors.Join(f.lease.validate(), validatePrometheus(f.prometheus))
}

// validatePrometheus rejects at the start what the API server would reject in the NetworkPolicy of every cluster.
func validatePrometheus(pods desired.Pods) error {
	if pods.Namespace == "" && len(pods.Labels) > 0 {
		return errors.New("--prometheus-labels requires --prometheus-namespace")
	}
	if _, err := labels.ValidatedSelectorFromSet(pods.Labels); err != nil {
		return fmt.Errorf("--prometheus-labels: %w", err)
	}
	if pods.Namespace != "" && len(validation.IsDNS1123Label(pods.Namespace)) > 0 {
		return fmt.Errorf("--prometheus-namespace %q is not the name of a namespace", pods.Namespace)
	}
	return nil
}

func (l leaseTimes) validate() error {
	switch {
	case l.retry <= 0:
		return fmt.Errorf("--lease-retry-period %s must be greater than 0", l.retry)
	case float64(l.renew) <= leaderelection.JitterFactor*float64(l.retry):
		return fmt.Errorf("--lease-renew-deadline %s must be greater than %g times --lease-retry-period %s", l.renew, leaderelection.JitterFactor, l.retry)
	case l.duration <= l.renew:
		return fmt.Errorf("--lease-duration %s must be greater than --lease-renew-deadline %s, or two replicas could be active at once", l.duration, l.renew)
	}
	return nil
}

func runManager(ctx context.Context, f managerFlags) error {
	if err := f.validate(); err != nil {
		return err
	}
	ctrl.SetLogger(zap.New(zap.UseDevMode(f.debug)))
	ctx = logr.NewContext(ctx, ctrl.Log)
	debug.SetMemoryLimit(softMemoryLimit(f.memoryLimit, os.Getenv("GOMEMLIMIT")))
	build, err := buildOf(os.Executable)
	if err != nil {
		return err
	}
	own, err := f.ownPod()
	if err != nil {
		return err
	}
	allowed, err := egress.Parse(f.allowedHosts)
	if err != nil {
		return fmt.Errorf("--allowed-hosts: %w", err)
	}
	guard := f.guard()
	manager, err := newManager(f, guard)
	if err != nil {
		return err
	}
	if err := metrics.Registry.Register(brokerRequests); err != nil {
		return err
	}
	connector := management.NewConnector(management.Options{
		CallTimeout:  f.brokerTimeout,
		DialDirect:   allowed.ForServices().DialContext,
		DialExternal: allowed.DialContext,
		OnRequest:    func(method, _ string) { brokerRequests.WithLabelValues(method).Inc() },
		BeforeWrite:  guard.Wait,
	})
	logs, err := observe.LogsFrom(manager.GetConfig())
	if err != nil {
		return err
	}
	clusterSchema, err := schemaOf("workloadclusters")
	if err != nil {
		return err
	}
	options := reconciler.Options{
		Reader: observe.Reader{
			Cached: manager.GetClient(), Direct: manager.GetAPIReader(), Connector: connector, Snapshots: observe.NewSnapshots(time.Now, f.poll), Logs: logs,
			Namespaced: len(f.namespaces) > 0, ClusterSchema: clusterSchema, Kinds: &observe.Kinds{},
		},
		Writer:        apply.Writer{Client: manager.GetClient(), Admissions: apply.NewAdmissions(), StatusWrites: &apply.StatusWrites{}},
		Connector:     connector,
		Events:        manager.GetEventRecorder("warren"),
		Now:           time.Now,
		PollInterval:  f.poll,
		Concurrency:   f.concurrency,
		ImageTemplate: f.image,
		PullSecrets:   f.pullSecrets,
		Build:         build,
		Manager:       own,
	}
	webhook := notify.NewLimited(allowed)
	webhook.Client.Transport = guard.Transport(webhook.Client.Transport)
	if err := f.addControllers(ctx, manager, options, webhook); err != nil {
		return err
	}
	return manager.Start(ctx)
}

// softMemoryLimit leaves a tenth of the container's limit for memory that Go does not count. A negative result changes nothing.
func softMemoryLimit(container int64, variable string) int64 {
	if container <= 0 || variable != "" {
		return -1
	}
	return container - container/10
}

func (f managerFlags) addControllers(ctx context.Context, manager ctrl.Manager, options reconciler.Options, webhook notify.Webhook) error {
	clusters, clusterErr := workloadcluster.NewMetrics(metrics.Registry)
	sums, policyErr := queuepolicy.NewMetrics(metrics.Registry)
	moves, migrationErr := queuemigration.NewMetrics(metrics.Registry)
	relays, splitErr := clustersplit.NewMetrics(metrics.Registry)
	gauges, benchmarkErr := benchmark.NewMetrics(metrics.Registry)
	ages, backupErr := workloadbackup.NewMetrics(metrics.Registry)
	api, err := discovery.NewDiscoveryClientForConfig(manager.GetConfig())
	if err := errors.Join(clusterErr, policyErr, migrationErr, splitErr, benchmarkErr, backupErr, err); err != nil {
		return err
	}
	starter := controllers.Starter{
		Manager: manager, API: api, Kinds: options.Reader.Kinds, SchemaOf: schemaOf, Interval: min(f.poll, 10*time.Second),
		SetUp: map[string]func(ctrl.Manager) error{
			"WorkloadCluster": (&workloadcluster.Reconciler{Options: options, Metrics: clusters, PassTimeout: f.passTimeout}).SetupWithManager,
			"QueuePolicy":     (&queuepolicy.Reconciler{Options: options, Metrics: sums}).SetupWithManager,
			"QueueMigration":  (&queuemigration.Reconciler{Options: options, Metrics: moves}).SetupWithManager,
			"ClusterSplit":    (&clustersplit.Reconciler{Options: options, Metrics: relays, ClusterDomain: f.clusterDomain}).SetupWithManager,
			"WorkloadUser":    (&workloaduser.Reconciler{Options: options}).SetupWithManager,
			"WorkloadBackup":  (&workloadbackup.Reconciler{Options: options, Metrics: ages}).SetupWithManager,
			"Benchmark": (&benchmark.Reconciler{
				Options: options, Image: f.ownImage, MayExec: f.brokerCgroups, Channel: webhook, Metrics: gauges,
			}).SetupWithManager,
		},
	}
	return starter.Begin(ctx, metrics.Registry)
}

// ownPod is what the flags say of the manager's own pod.
func (f managerFlags) ownPod() (desired.Manager, error) {
	out := desired.Manager{Namespace: f.podNamespace, Labels: f.podLabels, Prometheus: f.prometheus}
	for text := range strings.SplitSeq(f.podIPs, ",") {
		if text == "" {
			continue
		}
		ip, err := netip.ParseAddr(text)
		if err != nil {
			return out, fmt.Errorf("--pod-ips: %w", err)
		}
		out.IPs = append(out.IPs, ip)
	}
	return out, nil
}

func newManager(f managerFlags, guard *lease.Guard) (ctrl.Manager, error) {
	config, err := ctrl.GetConfig()
	if err != nil {
		return nil, err
	}
	scheme, err := newScheme()
	if err != nil {
		return nil, err
	}
	skipped, err := controllers.NewUndecodable(metrics.Registry)
	if err != nil {
		return nil, err
	}
	transport, err := rest.TransportFor(rest.AddUserAgent(rest.CopyConfig(config), "cache"))
	if err != nil {
		return nil, err
	}
	caches := controllers.CacheOptions(f.namespaces)
	caches.HTTPClient = &http.Client{Transport: undecodable.Transport{Next: transport, Scheme: scheme, Report: skipped.Report}}
	manager, err := f.electedManager(config, guard, ctrl.Options{
		Scheme:                 scheme,
		Cache:                  caches,
		Metrics:                f.metricsOptions(),
		PprofBindAddress:       f.profilesAddress(),
		HealthProbeBindAddress: f.probeAddress,
	})
	if err != nil {
		return nil, err
	}
	skipped.Events = manager.GetEventRecorder("warren")
	if err := manager.AddHealthzCheck("ping", healthz.Ping); err != nil {
		return nil, err
	}
	return manager, manager.AddReadyzCheck("caches", cachesSynced(manager))
}

// cachesSynced: until then Warren does not see what it is to look after, as without a right to list it. Who has no lease yet reads little.
func cachesSynced(manager ctrl.Manager) healthz.Checker {
	return func(request *http.Request) error {
		ctx, cancel := context.WithTimeout(request.Context(), 500*time.Millisecond)
		defer cancel()
		if !manager.GetCache().WaitForCacheSync(ctx) {
			return errors.New("the caches have not synced yet: check the log for resources that cannot be listed")
		}
		return nil
	}
}

func (f managerFlags) metricsOptions() metricsserver.Options {
	out := metricsserver.Options{BindAddress: f.metricsAddress, SecureServing: f.secureMetrics, CertDir: f.metricsCertificate}
	if f.secureMetrics {
		out.FilterProvider = filters.WithAuthenticationAndAuthorization
	}
	return out
}

// profilesAddress is on loopback alone: profiles show what is in memory, and `kubectl port-forward` reaches them.
func (f managerFlags) profilesAddress() string {
	if f.profilesPort == 0 {
		return ""
	}
	return net.JoinHostPort("localhost", strconv.Itoa(f.profilesPort))
}

// newScheme has Kubernetes' own kinds, volume snapshots, and Warren's.
func newScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	return scheme, errors.Join(clientgoscheme.AddToScheme(scheme), snapshotv1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme))
}

// buildOf is a digest of a program: versions are not enough where people build their own.
func buildOf(executable func() (string, error)) (string, error) {
	path, err := executable()
	if err != nil {
		return "", err
	}
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer func() { _ = file.Close() }()
	sum := sha256.New()
	if _, err := io.Copy(sum, file); err != nil {
		return "", err
	}
	return hex.EncodeToString(sum.Sum(nil)[:6]), nil
}
