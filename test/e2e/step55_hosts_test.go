//go:build e2e && (!suite || suite_faults_cluster)

package e2e_test

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// hosts are the stages of what may happen to a host, in order. Each calls serves while the host is away.
var hosts = []struct {
	name string
	do   func(t *testing.T, host cluster.Host, serves func())
}{
	{"drained", drained},
	{"cut off", cutOff},
	{"between brokers cut", brokersApart},
	{"without power", withoutPower},
	{"without disks", withoutDisks},
	{"gone for good", goneForGood}, // last: its nodes live on the other hosts then
}

// TestHostsComeAndGo drains a host, cuts one off, or only its RabbitMQ nodes from the others, and takes the power or the disks from one, or all of it, while clients publish and consume on clusters of
// both lines, with a node on each host, and with the leader of a queue on the one: nothing confirmed is lost, the other nodes serve, Warren says what it sees, and nobody
// has to do anything when the host is back (B8).
func TestHostsComeAndGo(t *testing.T) {
	if !*long {
		t.Skip("takes minutes, and stops other tests' nodes: make faults-cluster")
	}
	all, err := k.Hosts(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if len(all) != 3 {
		t.Fatalf("%d nodes: this needs NODES=3", len(all))
	}
	flows := map[*line]*traffic{}
	for _, l := range lines {
		l.ready(t)
		queue := l.prefix + "hosts"
		if err := l.rabbit().Declare(t.Context(), l.queueType, queue); err != nil {
			t.Fatal(err)
		}
		l.replicated(t, queue)
		flows[l] = startTraffic(t, l.rabbit(), queue)
	}
	for _, stage := range hosts {
		ok := t.Run(stage.name, func(t *testing.T) {
			host := victim(t)
			t.Logf("host %s", host.Name)
			led := map[*line]*traffic{}
			for _, l := range lines {
				led[l] = startTraffic(t, l.rabbit(), l.ledOn(t, host))
			}
			began := time.Now()
			stage.do(t, host, func() {
				for _, l := range lines {
					led[l].flows(t)
					flows[l].flows(t)
				}
			})
			t.Logf("all well again %.0f s after it began", time.Since(began).Seconds())
			for _, l := range lines {
				t.Logf("%s: longest time without a confirm %.1f s, with the leader on the host %.1f s", l.version, flows[l].LongestPause().Seconds(), led[l].LongestPause().Seconds())
				led[l].finish(t)
			}
		})
		if !ok {
			break
		}
	}
	for _, l := range lines {
		flows[l].finish(t)
	}

	if !t.Failed() {
		removeLines(t)
	}
}

// removeLines deletes the shared clusters, whose idle nodes would take CPU time from the tests that follow.
func removeLines(t *testing.T) {
	t.Helper()
	for _, l := range lines {
		l.formed = false
		kubectlIn(t, l.namespace, "delete", "wlc", l.cluster, "--timeout", goneLimit.String())
	}
	for _, l := range lines {
		noPods(t, goneLimit, l.namespace)
	}
}

// victim is a host that has a node of each cluster, and neither the first one, which the API server reaches the pods by, nor
// Warren's: that Warren itself moves is another matter.
func victim(t *testing.T) cluster.Host {
	t.Helper()
	all, err := k.Hosts(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	pods, err := warrenPods(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, host := range all[1:] {
		if !slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.Spec.NodeName == host.Name }) {
			return host
		}
	}
	t.Fatal("no host is free of Warren")
	return cluster.Host{}
}

// on is the pod of a cluster on a host.
func (l *line) on(t *testing.T, host cluster.Host) string {
	t.Helper()
	pods, err := l.rabbit().Pods(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, pod := range pods {
		if pod.Spec.NodeName == host.Name {
			return pod.Name
		}
	}
	t.Fatalf("no node of %s is on %s", l.cluster, host.Name)
	return ""
}

// ledOn is a new queue whose leader is on a host.
func (l *line) ledOn(t *testing.T, host cluster.Host) string {
	t.Helper()
	pod, others := l.on(t, host), []string{}
	for range 9 { // the node with the fewest leaders gets the next one
		queue := fmt.Sprintf("%sled.%d", l.prefix, time.Now().UnixNano())
		if err := l.rabbit().Declare(t.Context(), l.queueType, queue); err != nil {
			t.Fatal(err)
		}
		leader := l.replicated(t, queue)
		if leader == pod {
			return queue
		}
		others = append(others, leader)
	}
	t.Fatalf("no queue gets its leader on %s, but on %v", pod, others)
	return ""
}

// says waits until a condition of each cluster begins with a text and names what it must.
func says(t *testing.T, name, begins string, names func(l *line) []string) {
	t.Helper()
	for _, l := range lines {
		waitSays(t, l.rabbit(), name, begins, names(l)...)
	}
}

func allReady(t *testing.T) {
	t.Helper()
	for _, l := range lines {
		waitCluster(t, l.namespace, l.cluster)
		waitPolicy(t, l.namespace, l.policy)
		l.replicated(t, l.prefix+"hosts")
	}
}

// drained: the budgets let one node of each cluster go and no second one; a pod whose volume is on the host waits for it.
func drained(t *testing.T, host cluster.Host, serves func()) {
	drain := func(ctx context.Context, host string, limit time.Duration) (string, error) {
		return k.Kubectl(ctx, "drain", host, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout", limit.String())
	}
	watches := map[*line]*podWatch{}
	for _, l := range lines {
		watches[l] = watchPods(t, l.rabbit())
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
		defer cancel()
		if _, err := k.Kubectl(ctx, "uncordon", host.Name); err != nil {
			t.Error(err)
		}
	})
	if out, err := drain(t.Context(), host.Name, 5*time.Minute); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	says(t, v1alpha1.ConditionSchedulable, "False "+v1alpha1.ReasonUnschedulable, func(l *line) []string { return []string{"pod " + l.cluster} })
	serves()
	next := victimsNeighbour(t, host)
	if out, err := drain(t.Context(), next, 20*time.Second); err == nil {
		t.Errorf("a second host could be drained too: %s", out)
	}
	for _, name := range []string{next, host.Name} {
		if _, err := k.Kubectl(t.Context(), "uncordon", name); err != nil {
			t.Fatal(err)
		}
	}
	allReady(t)
	for _, l := range lines {
		if fewest, _ := watches[l].seen(); fewest < 2 {
			t.Errorf("%s: at some time only %d of 3 nodes were ready", l.cluster, fewest)
		}
	}
}

// victimsNeighbour is a host that has nodes of the clusters and is not the one.
func victimsNeighbour(t *testing.T, host cluster.Host) string {
	t.Helper()
	all, err := k.Hosts(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return all[slices.IndexFunc(all, func(h cluster.Host) bool { return h.Name != host.Name })].Name
}

// cutOff: the node on the host pauses, as the smaller part of its cluster, and joins again by itself.
func cutOff(t *testing.T, host cluster.Host, serves func()) {
	if err := host.CutOff(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := host.Join(context.Background()); err != nil {
			t.Error(err)
		}
	})
	says(t, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonNodeDown, func(l *line) []string { return []string{host.Name, l.on(t, host)} })
	serves()
	if err := host.Join(t.Context()); err != nil {
		t.Fatal(err)
	}
	allReady(t)
}

// withoutPower: all processes of the host end at once. It comes back with its disk.
func withoutPower(t *testing.T, host cluster.Host, serves func()) {
	if err := host.Kill(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := k.Repair(context.Background()); err != nil {
			t.Error(err)
		}
	})
	says(t, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonNodeDown, func(l *line) []string { return []string{host.Name, l.on(t, host)} })
	serves()
	if err := k.Repair(t.Context()); err != nil {
		t.Fatal(err)
	}
	allReady(t)
}

// brokersApart: the RabbitMQ nodes on the host and the others do not hear from one another, while Kubernetes, Warren and clients reach all of them. Nobody
// takes that for a cluster beside the cluster, or restarts a node for it.
func brokersApart(t *testing.T, host cluster.Host, serves func()) {
	before := map[*line]map[string]string{}
	var mends []func(context.Context) error
	mend := func(ctx context.Context) {
		for _, mend := range mends {
			if err := mend(ctx); err != nil {
				t.Error(err)
			}
		}
		mends = nil
	}
	t.Cleanup(func() { mend(context.Background()) })
	for _, l := range lines {
		before[l] = uids(t, l.rabbit())
		pods, err := l.rabbit().Pods(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		there, others := "", []string{}
		for _, pod := range pods {
			if pod.Spec.NodeName == host.Name {
				there = pod.Status.PodIP
			} else {
				others = append(others, pod.Status.PodIP)
			}
		}
		undo, err := host.Part(t.Context(), there, others...)
		mends = append(mends, undo)
		if err != nil {
			t.Fatal(err)
		}
	}
	says(t, v1alpha1.ConditionBrokerReachable, "False "+v1alpha1.ReasonNodeDown, func(l *line) []string { return []string{"rabbit@" + l.on(t, host)} })
	serves()
	mend(t.Context())
	allReady(t)
	for _, l := range lines {
		if now := uids(t, l.rabbit()); !maps.Equal(now, before[l]) {
			t.Errorf("%s: pods were replaced: %v, were %v", l.cluster, now, before[l])
		}
		said, err := events(t.Context(), l.namespace, "WorkloadCluster", l.cluster)
		if err != nil || slices.ContainsFunc(said, func(s string) bool { return strings.HasPrefix(s, v1alpha1.ReasonSeparateCluster) }) {
			t.Errorf("%s: %v: %s", l.cluster, err, strings.Join(said, "\n"))
		}
	}
}

// goneForGood: the host does not come back. Who removes it, and the claims of the volumes that it had, gets the nodes on the other hosts.
func goneForGood(t *testing.T, host cluster.Host, serves func()) {
	if err := host.Kill(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { // another one of that name, so that the tests that follow have three
		if err := k.Repair(context.Background()); err != nil {
			t.Error(err)
		}
	})
	says(t, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonNodeDown, func(l *line) []string { return []string{host.Name, l.on(t, host)} })
	serves()
	lost := map[*line]string{}
	for _, l := range lines {
		lost[l] = l.on(t, host)
	}
	if out, err := k.Kubectl(t.Context(), "delete", "node", host.Name); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, l := range lines {
		loseDisk(t, l.namespace, lost[l], client.GracePeriodSeconds(0))
	}
	allReady(t)
}

// withoutDisks: nodes end at once, and what they had is gone. Each comes back with an empty disk and copies what the others have.
func withoutDisks(t *testing.T, host cluster.Host, serves func()) {
	for _, l := range lines {
		loseDisk(t, l.namespace, l.on(t, host), client.GracePeriodSeconds(1))
	}
	serves()
	allReady(t)
}
