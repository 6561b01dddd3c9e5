//go:build broker

package advise_test

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/test/brokers"
)

// The remedies for one node. The values of a WorkloadCluster patch become the limits of the node's cgroup and configuration. Each node has
// its own volume, because the fault of disk-headroom reserves space that the node of another version would miss.
func TestRemediesForANode(t *testing.T) {
	onEachVersion(t, "node", []string{"--cpus", "0.5", "--disk-mib", "4096"}, func(l *loop) {
		l.target.Cluster, l.target.CPUs, l.target.WALBytes = "runtime", 0.5, 512<<20
		l.beforeSample = func() {
			node := l.broker.Name + "@localhost"
			bound, known := sample.SchedulersBound(os.DirFS("/proc"), l.broker.PID)
			if !known {
				l.Fatal("the scheduler threads of the node were not found")
			}
			l.target.Bound, l.sampler.Kernel = map[string]bool{node: bound}, load.Kernel{{Node: node, PID: l.broker.PID}}
		}
		for _, round := range nodeRounds {
			l.round(round...)
		}
	})
}

// restart restarts the node with additional arguments of the Erlang VM.
func (l *loop) restart(erlArgs string) {
	l.Helper()
	l.erlArgs = erlArgs
	l.stopGracefully()
	l.must(l.broker.RestartWith(erlArgs))
	l.setWatermark(2 << 30)
	if l.target.CPUs > 0 {
		l.setCPUs(l.target.CPUs)
	}
}

// stopGracefully precedes a restart, which kills the process. RabbitMQ loses a quorum queue that was declared just before a kill.
func (l *loop) stopGracefully() {
	l.Helper()
	_, err := l.broker.Run("rabbitmqctl", "stop_app")
	l.must(err)
}

func (l *loop) setCPUs(cpus float64) {
	l.target.CPUs = cpus
	l.setQuota(int(cpus * 100_000))
}

func (s *stage) number(code string) int64 {
	s.Helper()
	out, err := s.broker.Run("rabbitmqctl", "eval", code)
	s.must(err)
	n, err := strconv.ParseInt(strings.TrimSpace(string(out)), 10, 64)
	s.must(err)
	return n
}

func (s *stage) patched(r advise.Remedy, field string) *resource.Quantity {
	s.Helper()
	return new(resource.MustParse(s.printed(r.Patch, `"`+field+`":"(\w+)"`)))
}

// ofNode is a fault of a node that holds a backlog.
func ofNode(rule string, provoke func(*loop) cure) fault {
	return fault{rule: rule, provoke: func(a *application) cure {
		a.backlog("jobs", 200)
		return provoke(a.loop)
	}}
}

const erlFlags = `((?:\+\w+ [\w:]+ ?)+) in RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS`

func (l *loop) withPrintedFlags(r advise.Remedy) { l.restart(l.printed(r.Text, erlFlags)) }

// withPrintedWAL restarts a node whose watermark is 1 GiB with the size of the write-ahead log that a remedy names.
func (l *loop) withPrintedWAL(r advise.Remedy) {
	line := l.printed(r.Text, `[Ss]et (\S+ = \d+)`)
	l.must(os.WriteFile(filepath.Join(l.broker.Dir, "etc", "conf.d", "20-advice.conf"), []byte(line+"\n"), 0o644))
	l.restart(l.erlArgs)
	l.setWatermark(1 << 30)
	l.target.WALBytes = l.number(`maps:get(wal_max_size_bytes, ra_system:fetch(quorum_queues)).`)
}

func (l *loop) withPatchedCPUs(r advise.Remedy) {
	l.setCPUs(l.patched(r, "cpu").AsApproximateFloat64())
}

// restartWithFiles restarts the node with a lower limit of open files than it inherits from this process.
func (l *loop) restartWithFiles(files int) {
	l.stopGracefully()
	root, err := brokers.Root()
	l.must(err)
	command := exec.Command("prlimit", fmt.Sprint("--nofile=", files), filepath.Join(root, "out", "local"),
		"broker", "restart", "--name", l.broker.Name, "--erl-args", l.erlArgs)
	command.Dir = root
	out, err := command.Output()
	l.must(err)
	l.must(json.Unmarshal(out, l.broker))
}

var nodeRounds = [][]fault{
	{ofNode("bound-schedulers", func(l *loop) cure { return l.withPrintedFlags })},
	{ofNode("schedulers", func(l *loop) cure {
		l.restart("+S 8:8")
		return l.withPrintedFlags
	})},
	{
		ofNode("wal-size", func(l *loop) cure { return l.withPrintedWAL }),
		{rule: "open-files", provoke: func(a *application) cure {
			a.queue("jobs.quorum", amqp.Table{"x-queue-type": "quorum"})
			a.backlog("jobs.quorum", 200)
			const limit = openFiles / 2
			a.loop.restartWithFiles(limit)
			use := func() {
				a.loop.setWatermark(1 << 30)
				a.eval(fmt.Sprintf(`spawn(fun() ->
					Open = [file:open("/dev/null", [read, raw]) || _ <- lists:seq(1, %d)], timer:sleep(infinity), Open end).`, limit*3/4))
			}
			use()
			return func(advise.Remedy) {
				a.loop.restart(a.loop.erlArgs)
				use()
			}
		}},
	},
	{
		ofNode("memory-headroom", func(l *loop) cure {
			l.target.MemoryBytes = l.number(`vm_memory_monitor:get_process_memory().`) * 5 / 4
			return func(r advise.Remedy) { l.setWatermark(l.patched(r, "memory").Value()) }
		}),
		ofNode("disk-headroom", func(l *loop) cure {
			l.setWatermark(l.target.MemoryBytes)
			// The volume grows when the space that this file reserves is released.
			free, reserved := l.number(`rabbit_disk_monitor:get_disk_free().`), filepath.Join(l.broker.Dir, "data", "reserved")
			l.must(exec.Command("fallocate", "--length", fmt.Sprint(free/5), reserved).Run())
			l.eval(fmt.Sprintf(`rabbit_disk_monitor:set_disk_free_limit(%d).`, free*3/5))
			return func(advise.Remedy) { l.must(os.Remove(reserved)) }
		}),
	},
	{
		ofNode("cpu-throttling", func(l *loop) cure { return l.withPatchedCPUs }),
		ofNode("run-queue", func(l *loop) cure { return l.withPatchedCPUs }),
		ofNode("cpu-headroom", func(l *loop) cure { // 20 processes want 0.2 CPUs together, and the node may use 0.1
			l.eval(`rabbit_disk_monitor:set_disk_free_limit(50000000),
				Spin = fun Again(0) -> ok; Again(N) -> Again(N - 1) end,
				Micros = lists:min([element(1, timer:tc(fun() -> Spin(1000) end)) || _ <- lists:seq(1, 50)]),
				Work = fun Again(Due) ->
					Spin(2000 * 1000 div Micros), timer:sleep(max(0, Due - erlang:monotonic_time(millisecond))),
					Again(max(Due + 200, erlang:monotonic_time(millisecond) - 1000)) end,
				[spawn_opt(fun() -> Work(erlang:monotonic_time(millisecond) + 10 * I) end, [{priority, low}]) || I <- lists:seq(1, 20)].`)
			l.setCPUs(0.1)
			return l.withPatchedCPUs
		}),
	},
}
