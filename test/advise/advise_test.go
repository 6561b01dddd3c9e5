//go:build broker

package advise_test

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/report"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/golden"
)

var record = flag.Bool("record", false, "save the brokers' answers for the tests of internal/advise")

var releases = flag.String("versions", strings.Join(advisetest.Versions, ","), "RabbitMQ releases on which the remedies are applied")

// openFiles is the limit that the brokers inherit: low enough to get close to it.
const openFiles = 4096

const plugins = "rabbitmq_management,rabbitmq_prometheus"

func TestMain(m *testing.M) {
	if err := syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: openFiles, Max: openFiles}); err != nil {
		fmt.Println("limit the open files:", err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// provoked lists the rules that each scene must trigger: on both versions, and on one only.
var provoked = map[string][]string{
	"applications": {
		"channel-churn", "channel-leak", "connection-churn", "connection-leak", "connection-limit", "dead-letters-unroutable",
		"large-messages", "mixed-classes", "no-confirms", "no-dead-letters", "polling", "prefetch-one", "prefetch-unlimited",
		"skipped-policy", "ttl-drops", "unbounded-backlog", "unroutable", "wide-fanout", "no-consumers", "requeue-loop", "stuck-consumers",
	},
	"applications 3.10.8": {"deprecated-features", "global-qos", "mirror-all", "mirrored-queues"},
	"nodes": {"cpu-headroom", "cpu-throttling", "disk-headroom", "memory-headroom", "open-files", "run-queue",
		"schedulers", "wal-size"},
	"nodes 3.10.8":  {"even-nodes", "leader-imbalance"},
	"confirms":      {"single-confirms"},
	"no-statistics": {"no-dead-letters"},
}

// cured are the rules whose manifests are applied between two scenes.
var cured = []string{"dead-letters-unroutable", "mirror-all", "skipped-policy", "ttl-drops", "unbounded-backlog"}

func TestRulesOnRealBrokers(t *testing.T) {
	for _, version := range advisetest.Versions {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			s := newStage(t, version, "a", "--cpus", "0.5")
			s.eval(`vm_memory_monitor:set_vm_memory_high_watermark({absolute, 2147483648}).`)
			s.healthyApplications(t.Context())
			healthy := s.advise("healthy", func(r advise.Report) bool { return slices.Contains(r.Passed, "prefetch-unlimited") })
			if len(healthy.Findings) > 0 {
				t.Errorf("a healthy broker has findings:\n%s", report.Text(healthy))
			}

			ctx, stop := context.WithCancel(t.Context())
			s.waitForEachConfirm(ctx)
			s.advise("confirms", nil)
			stop()
			s.must(s.admin.DeleteQueue(t.Context(), "/", "audit.single"))

			ctx, stop = context.WithCancel(t.Context())
			s.badQueues(t.Context())
			s.badClients(ctx)
			found := s.advise("applications", nil)
			stop()

			s.applyRemedies(found)
			if s.mirrors() {
				s.start("b", "--join", s.broker.Name)
			}
			s.exhaustNode()
			s.sampler.Kernel = &throttler{stage: s}
			after := s.advise("nodes", nil)
			for _, rule := range cured {
				if slices.Contains(advisetest.Rules(after), rule) {
					t.Errorf("the remedy of %s did not remove the finding:\n%s", rule, report.Text(after))
				}
			}

			s.sampler.Kernel, s.duration = nil, 0
			s.eval(`[exit(P, kill) || P <- persistent_term:get(busy)],
				application:set_env(rabbitmq_management, disable_management_stats, true).`)
			blind := s.advise("no-statistics", nil)
			for _, rule := range []string{"memory-headroom", "prefetch-one", "polling", "no-confirms", "connection-churn",
				"unbounded-backlog"} {
				if slices.Contains(blind.Passed, rule) {
					t.Errorf("%s passes without statistics", rule)
				}
			}
		})
	}
}

// stage is one broker with its applications.
type stage struct {
	*testing.T
	version  string
	broker   *brokers.Broker
	admin    broker.Client
	sampler  sample.Sampler
	duration time.Duration
	vhost    string
}

func newStage(t *testing.T, version, node string, arguments ...string) *stage {
	s := &stage{T: t, version: version, duration: 10 * time.Second, vhost: "/"}
	s.broker = s.start(node, arguments...)
	var err error
	s.admin, err = management.NewConnector(management.Options{CallTimeout: time.Minute}).Connect(s.broker.Target())
	s.must(err)
	s.sampler = sample.Sampler{Prometheus: []string{s.broker.Prometheus}, Now: time.Now, Wait: sample.Sleep}
	return s
}

func (s *stage) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *stage) mirrors() bool { return strings.HasPrefix(s.version, "3.") }

func (s *stage) start(node string, arguments ...string) *brokers.Broker {
	name := fmt.Sprintf("advise%s%s-%d", strings.ReplaceAll(s.version, ".", ""), node, os.Getpid())
	b, err := brokers.Start(s.version, name, append([]string{"--plugins", plugins}, arguments...)...)
	s.Cleanup(func() { s.must(b.Stop()) })
	s.must(err)
	return b
}

func (s *stage) eval(code string) {
	s.Helper()
	_, err := s.broker.Run("rabbitmqctl", "eval", code)
	s.must(err)
}

// advise samples until the scene's rules are all found and ready, if given, agrees: statistics lag behind the clients.
func (s *stage) advise(scene string, ready func(advise.Report) bool) advise.Report {
	s.Helper()
	for attempt := 1; ; attempt++ {
		if s.duration > 0 {
			s.must(sample.Sleep(s.Context(), 6*time.Second)) // one statistics interval
		}
		recording := &advisetest.Recording{}
		observation, err := recording.Record(s.sampler, s.broker.Target()).Observe(s.Context(), s.duration)
		s.must(err)
		result := advise.Evaluate(observation, advise.Target{Secret: "rabbitmq"})
		missing := slices.DeleteFunc(slices.Concat(provoked[scene], provoked[scene+" "+s.version]), func(rule string) bool {
			return slices.Contains(advisetest.Rules(result), rule)
		})
		done := len(missing) == 0 && (ready == nil || ready(result))
		s.Logf("%s, attempt %d: found %v, missing %v", scene, attempt, advisetest.Rules(result), missing)
		if !done && attempt < 6 {
			continue
		}
		if !done {
			s.Errorf("scene %s did not provoke %v:\n%s", scene, missing, report.Text(result))
		}
		if *record {
			root, err := brokers.Root()
			s.must(err)
			s.must(recording.Save(root, s.version, scene))
		}
		return result
	}
}

func (s *stage) applyRemedies(found advise.Report) {
	for _, f := range found.Findings {
		if slices.Contains(cured, f.Rule) {
			s.render(f.Remedy)
		}
	}
}

// render writes to the broker what the operator renders from each QueuePolicy of a remedy.
func (s *stage) render(remedy advise.Remedy) {
	version, err := broker.ParseVersion(s.version)
	s.must(err)
	capabilities, err := broker.CapabilitiesOf(version)
	s.must(err)
	for document := range strings.SplitSeq(remedy.Manifest, "---\n") {
		var object v1alpha1.QueuePolicy
		golden.Stored(s, []byte(document), "../../config/crd/rabbitmq.warren.dev_queuepolicies.yaml", &object)
		rendered, err := policy.Render(&object, capabilities)
		s.must(err)
		if dead := rendered.DeadLetter; dead != nil {
			s.must(s.admin.PutExchange(s.Context(), dead.Exchange))
			s.must(s.admin.PutQueue(s.Context(), *dead.Queue))
			s.must(s.admin.PutBinding(s.Context(), *dead.Binding))
			if dead.Collector != nil {
				s.must(s.admin.PutExchange(s.Context(), *dead.Collector))
				s.must(s.admin.PutBinding(s.Context(), broker.Binding{VHost: dead.Queue.VHost, Source: dead.Collector.Name, Destination: dead.Queue.Name}))
			}
		}
		s.must(s.admin.PutPolicy(s.Context(), rendered.Policy))
	}
}

// exhaustNode lowers the node's limits towards its use, opens files and keeps the schedulers busy.
func (s *stage) exhaustNode() {
	s.eval(fmt.Sprintf(`
		vm_memory_monitor:set_vm_memory_high_watermark({absolute, round(vm_memory_monitor:get_process_memory() * 1.15)}),
		rabbit_disk_monitor:set_disk_free_limit(round(rabbit_disk_monitor:get_disk_free() * 0.8)),
		Caller = self(),
		Files = spawn(fun() ->
			Open = [file:open("/dev/null", [read, raw]) || _ <- lists:seq(1, %d)], Caller ! opened, timer:sleep(infinity), Open end),
		receive opened -> ok end,
		Loop = fun Again() -> lists:seq(1, 1000), Again() end,
		persistent_term:put(busy, [Files | [spawn_opt(Loop, [{priority, low}]) || _ <- lists:seq(1, 20)]]).`, openFiles*3/4))
}

// throttler reads the broker's cgroup. Between two readings it lowers the CPU quota so far that the broker uses it up
// on a busy machine too.
type throttler struct {
	*stage
	low bool
}

func (k *throttler) Sample(ctx context.Context) ([]bench.Sample, error) {
	if k.low = !k.low; k.low {
		k.setQuota(8_000)
	} else {
		defer k.setQuota(50_000)
	}
	return load.Kernel{{Node: k.broker.Name + "@localhost", PID: k.broker.PID}}.Sample(ctx)
}

// setQuota sets the microseconds of CPU time for each period of 100 ms, in the cgroup that hack/local created for this broker.
func (s *stage) setQuota(microseconds int) {
	groups, err := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", s.broker.PID))
	s.must(err)
	found := regexp.MustCompile(`(?m)^\d+:(cpu|cpu,cpuacct|):(.*` + s.broker.Name + `.*)$`).FindStringSubmatch(string(groups))
	if found == nil {
		s.Fatalf("the broker has no CPU cgroup of its own:\n%s", groups)
	}
	file := "cpu.cfs_quota_us"
	if found[1] == "" {
		file = "cpu.max"
	}
	s.must(os.WriteFile(filepath.Join("/sys/fs/cgroup", found[1], found[2], file), fmt.Append(nil, microseconds), 0o644))
}
