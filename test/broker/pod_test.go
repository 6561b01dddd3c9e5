//go:build broker && (!suite || suite_test_broker)

package broker_test

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/golden"
)

const smallNodeLimit = 5

// smallNode is a broker with the limits, the scripts and the probe of a pod with 512Mi and a few connections.
type smallNode struct {
	*brokers.Broker
	tuning tuning.Settings
	pod    corev1.PodSpec
}

func TestASmallNode(t *testing.T) {
	for _, version := range []string{"3.10.8", "4.3.6"} {
		t.Run(version, func(t *testing.T) {
			n := startSmallNode(t, version)
			t.Run("has its open files", n.hasOpenFiles)
			t.Run("has a WAL that fits its memory", n.hasWALSize)
			t.Run("finds no foreign data on its own volume", n.passesDataCheck)
			t.Run("opens a stream whose index ends with an incomplete record", n.repairsStreamIndex)
			t.Run("opens a stream whose first messages did not reach the disk", n.opensUnwrittenStream)
			t.Run("writes its metadata to disk for a backup", n.flushesMetadata)
			t.Run("lets a Job wait for the network", n.awaitsNetwork)
			t.Run("passes more than its memory through a quorum queue", n.passesMessages)
			t.Run("is ready while it is full, and not while it is drained", n.isReadyWhileFull)
			t.Run("is managed below a path prefix", n.isManagedBelowPrefix)
		})
	}
}

func startSmallNode(t *testing.T, version string) smallNode {
	c := &v1alpha1.WorkloadCluster{}
	golden.Stored(t, fmt.Appendf(nil, `{metadata: {name: t, namespace: ns}, spec: {workloadClass: t, version: %q,
  resources: {limits: {memory: 512Mi}}, connections: {maxPerNode: %d, listenBacklog: 16}}}`, version, smallNodeLimit),
		"../../config/crd/rabbitmq.warren.dev_workloadclusters.yaml", c)
	resolved, faults := desired.Resolve(c, desired.VersionPlaceholder)
	if len(faults) > 0 {
		t.Fatal(faults)
	}
	node, err := brokers.Start(version, fmt.Sprint("small-", os.Getpid()), "--plugins", "rabbitmq_management,rabbitmq_prometheus")
	t.Cleanup(func() { _ = node.Stop() })
	must(t, err)
	n := smallNode{Broker: node, tuning: tuning.Decide(c.Spec)}
	for _, o := range desired.Build(desired.Input{Cluster: c, Capabilities: resolved.Capabilities, Tuning: n.tuning}) {
		switch o := o.(type) {
		case *appsv1.StatefulSet:
			n.pod = o.Spec.Template.Spec
		case *corev1.ConfigMap:
			limits := regexp.MustCompile(`(?m)^(vm_memory|\w+\.wal_|connection_max|tcp_listen).*\n`)
			lines := limits.FindAllString(o.Data["10-warren.conf"], -1)
			must(t, os.WriteFile(filepath.Join(n.Dir, "etc", "conf.d", "20-small.conf"), []byte(strings.Join(lines, "")), 0o644))
		}
	}
	_, err = n.Run("sh", "-ec", n.script(t, `echo 'ulimit.*?env.conf\n`))
	must(t, err)
	const asContainerd2 = `[ -n "$ONCE" ] || { ONCE=1; ulimit -S -n 1024; . /var/lib/rabbitmq/.rabbitmq-env.conf; }` + "\n"
	must(t, os.WriteFile(filepath.Join(n.Dir, "etc", "rabbitmq-env.conf"), []byte(asContainerd2), 0o644))
	must(t, n.Restart())
	return n
}

// script is a part of what the init container runs.
func (n smallNode) script(t *testing.T, pattern string) string {
	part := regexp.MustCompile("(?s)" + pattern).FindString(n.pod.InitContainers[0].Command[2])
	if part == "" {
		t.Fatalf("the init container has no %s", pattern)
	}
	return part
}

func (n smallNode) runtime(t *testing.T) broker.Runtime {
	runtime, err := management.NewConnector(management.Options{CallTimeout: time.Minute}).Runtime(t.Context(), n.Prometheus, "")
	must(t, err)
	return runtime
}

func (n smallNode) hasOpenFiles(t *testing.T) {
	out, err := n.Run("sh", "-c", "ulimit -H -n")
	must(t, err)
	hard, err := strconv.ParseInt(strings.TrimSpace(string(out)), 10, 64)
	must(t, err)
	eventually(t, func() (bool, string) {
		got := n.runtime(t).MaxOpenFiles
		if got == nil {
			return false, "the node reports no limit"
		}
		return *got == min(hard, n.tuning.OpenFiles), fmt.Sprintf("the limit is %d, and the hard limit %d", *got, hard)
	})
}

// hasWALSize asks the node, because RabbitMQ 4.3 accepts the key of earlier versions and ignores it. With its default WAL, that version
// blocks publishers only in some runs of passesMessages.
func (n smallNode) hasWALSize(t *testing.T) {
	got := evaluate(t, n.Broker, `maps:get(wal_max_size_bytes, ra_system:fetch(quorum_queues)).`)

	if want := strconv.FormatInt(*n.tuning.WALSize, 10); got != want {
		t.Errorf("the WAL has a limit of %s bytes, want %s", got, want)
	}
}

func (n smallNode) passesDataCheck(t *testing.T) {
	check, own := strings.ReplaceAll(n.script(t, `own=".*?done`), corev1.TerminationMessagePathDefault, "/dev/null"), n.Name+"@localhost"
	if out, err := n.Run("sh", "-ec", strings.ReplaceAll(check, desired.NodeName("ns", "t", "$(hostname)"), own)); err != nil ||
		len(out) > 0 {
		t.Errorf("under its own name: %s, %v", out, err)
	}
	if out, err := n.Run("sh", "-c", `sh -ec "$0" || echo failed`, check); err != nil || string(out) != "foreign data: "+own+"\nfailed\n" {
		t.Errorf("under another name: %s, %v", out, err)
	}
}

// With RabbitMQ's default WAL the memory alarm comes first, and no further message is confirmed.
func (n smallNode) passesMessages(t *testing.T) {
	publisher, consumer := dial(t, n.AMQP, "/"), dial(t, n.AMQP, "/")
	_, err := publisher.QueueDeclare("q", true, false, false, false, amqp.Table{"x-queue-type": "quorum"})
	must(t, err)
	must(t, publisher.Confirm(false))
	deliveries, err := consumer.Consume("q", "", true, false, false, false, nil)
	must(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 4*time.Minute)
	defer cancel()
	const size, batch = 64 << 10, 16
	for sent := 0; sent < 600<<20; sent += size * batch {
		for range batch {
			must(t, publisher.PublishWithContext(ctx, "", "q", false, false, amqp.Publishing{Body: make([]byte, size)}))
		}
		for range batch {
			select {
			case <-deliveries:
			case <-ctx.Done():
				_ = n.Kill() // a blocked connection does not close
				t.Fatalf("publishers are blocked after %d MiB", sent>>20)
			}
		}
	}
}

// probe does what the kubelet would.
func (n smallNode) probe(t *testing.T) error {
	address, err := url.Parse(n.AMQP)
	must(t, err)
	probe := n.pod.Containers[0].ReadinessProbe
	if probe.TCPSocket != nil {
		conn, err := net.DialTimeout("tcp", address.Host, 3*time.Second)
		if err != nil {
			return err
		}
		return conn.Close()
	}
	port, err := strconv.Atoi(address.Port())
	must(t, err)
	var command []string
	for _, word := range probe.Exec.Command {
		command = append(command, strings.ReplaceAll(word, fmt.Sprintf(":%04X", desired.PortAMQP), fmt.Sprintf(":%04X", port)))
	}
	_, err = n.Run(command...)
	return err
}

func (n smallNode) isReadyWhileFull(t *testing.T) {
	for range smallNodeLimit {
		dial(t, n.AMQP, "/")
	}
	eventually(t, func() (bool, string) {
		open := n.runtime(t).Connections
		return open != nil && *open == smallNodeLimit, "the node does not report its connections"
	})
	api := connect(t, n.Target(), management.Options{CallTimeout: time.Minute})
	version, err := broker.ParseVersion(n.Version)
	must(t, err)
	can, err := broker.CapabilitiesOf(version)
	must(t, err)
	eventually(t, func() (bool, string) {
		connections, err := api.ConnectionNames(t.Context())
		must(t, err)
		full := len(connections) > 0 && can.BusiestListeners(connections)[connections[0].Node] == smallNodeLimit
		return full, fmt.Sprintf("no listener is full with %+v", connections)
	})
	for range 40 { // more than the backlog holds
		must(t, n.probe(t))
	}
	_, err = n.Run("rabbitmq-upgrade", "-q", "drain")
	must(t, err)
	if n.probe(t) == nil {
		t.Error("a drained node is ready")
	}
	_, err = n.Run("rabbitmq-upgrade", "-q", "revive")
	must(t, err)
	must(t, n.probe(t))
}

func (n smallNode) isManagedBelowPrefix(t *testing.T) {
	api := connect(t, n.Target(), management.Options{CallTimeout: time.Minute})
	for i, prefix := range []string{"/rabbit", "", "team/a"} {
		evaluate(t, n.Broker, fmt.Sprintf(
			`application:set_env(rabbitmq_management, path_prefix, %q), rabbit_mgmt_app:reset_dispatcher([]).`, prefix))
		name := fmt.Sprint("a/%2F", i)
		if _, err := api.Queue(t.Context(), "/", "q"); err != nil {
			t.Errorf("below %q: %v", prefix, err)
		}
		must(t, api.PutQueue(t.Context(), broker.Queue{VHost: "/", Name: name, Type: broker.Classic, Durable: true}))
		if _, err := api.Queue(t.Context(), "/", name+"-absent"); !broker.IsNotFound(err) {
			t.Errorf("an absent queue below %q: %v", prefix, err)
		}
	}
}
