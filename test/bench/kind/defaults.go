package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/warren-mq/warren/hack/progress"
	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/cluster"
)

// side is the nodes of one configuration, each a cluster of its own.
type side struct {
	endpoints []load.Endpoint
	// runs is what the nodes report about their limits and schedulers.
	runs []string
}

// sides starts a WorkloadCluster of one node for each name, and a plain pod that has the same image and resources. The load comes from
// this process, so the pods' addresses must be reachable from it.
func (j *job) sides(ctx context.Context, names ...string) (tuned, plain side, err error) {
	for _, name := range names {
		managed, err := j.rabbit(ctx, name, "4.3", 1, nil)
		if err != nil {
			return tuned, plain, err
		}
		unmanaged, err := j.plainCopy(ctx, managed)
		if err != nil {
			return tuned, plain, err
		}
		if err := errors.Join(tuned.add(ctx, managed), plain.add(ctx, unmanaged)); err != nil {
			return tuned, plain, err
		}
	}
	return tuned, plain, nil
}

func (j *job) againstDefaults(warmUp time.Duration, seconds int) bench.Scenario {
	return j.load("Defaults", "", func(s *bench.Scenario) {
		s.Publishers, s.Queues.Count = bench.Publishers{Count: 4, ConfirmWindow: 100}, 4
		s.Consumers.Count = 4
		s.WarmUp, s.Duration = bench.Duration(warmUp), bench.Duration(time.Duration(seconds)*time.Second)
	})
}

// defaults compares the throughput of two WorkloadClusters with that of two plain pods.
func (j *job) defaults(ctx context.Context) error {
	tuned, plain, err := j.sides(ctx, "one", "two")
	if err != nil {
		return err
	}
	note := fmt.Sprintf("Warren %s, defaults %s", slices.Compact(tuned.runs), slices.Compact(plain.runs))
	progress.Say("%s", note)
	s := j.againstDefaults(time.Second, j.pairSeconds)
	for _, window := range []int{500, 100} { // with the larger one, the generator leaves more of a small machine to the brokers
		s.Publishers.ConfirmWindow = window
		two, err := alternate(ctx, j.pairs, s, tuned.endpoints, plain.endpoints)
		if err != nil {
			return err
		}
		name := fmt.Sprintf("two clusters of 1 CPU, confirm window %d, Warren / defaults, total throughput", window)
		j.rows = append(j.rows, two.row(name, total, figures.AtLeast(1.5), note))
	}
	one, err := alternate(ctx, j.pairs, s, tuned.endpoints[:1], plain.endpoints[:1])
	if err != nil {
		return err
	}
	j.rows = append(j.rows, one.row("one cluster of 1 CPU, Warren / defaults, throughput", total, figures.AtLeast(0.95), ""))
	return nil
}

// defaultsP99 compares the latency of one node at a fixed rate. P99 is set by the few pauses of a run, so a run must be long enough to
// contain everything periodic, such as statistics, probes and the operator's poll, on both sides. Each pair has new nodes, because
// P99 differs more between two starts of a node than between two runs on it.
func (j *job) defaultsP99(ctx context.Context) error {
	var one pairs
	for i := range j.latencyPairs {
		pair, err := j.latencyOnNewNodes(ctx, i%2 == 1)
		if err != nil {
			return err
		}
		progress.Say("P99 of pair %d: Warren %.1f ms, defaults %.1f ms", i+1, longestP99(pair[0]), longestP99(pair[1]))
		one = append(one, pair)
	}
	name := fmt.Sprintf("one cluster of 1 CPU at %d/s, Warren / defaults, ", shortRate)
	median := func(nodes []bench.Figures) float64 { return 1000 * *nodes[0].Latency.P50Seconds }
	j.rows = append(j.rows, one.row(name+"P99", longestP99, figures.AtMost(1.2), "in milliseconds"),
		one.row(name+"P50", median, figures.Goal{}, "in milliseconds"))
	return nil
}

// latencyOnNewNodes replaces the nodes of both sides, and measures one pair on them.
func (j *job) latencyOnNewNodes(ctx context.Context, plainFirst bool) (pair [2][]bench.Figures, err error) {
	if err := errors.Join(j.removeNamespace(ctx), j.makeNamespace(ctx)); err != nil {
		return pair, err
	}
	tuned, plain, err := j.sides(ctx, "one")
	if err != nil {
		return pair, err
	}
	sides, order := [2]side{tuned, plain}, []int{0, 1}
	if plainFirst {
		slices.Reverse(order)
	}
	// The first run is discarded: a new node loads code and grows its heaps during it.
	for _, s := range []bench.Scenario{j.againstDefaults(time.Second, 10), j.againstDefaults(5*time.Second, j.latencySeconds)} {
		s.Load = bench.Load{Mode: bench.OpenLoop, Rate: shortRate}
		for _, i := range order {
			if pair[i], err = together(ctx, s, sides[i].endpoints); err != nil {
				return pair, err
			}
		}
	}
	return pair, nil
}

// plainCopy starts a pod with the image, the resources and the login of a cluster's pod, and no configuration.
func (j *job) plainCopy(ctx context.Context, of *cluster.Rabbit) (*cluster.Rabbit, error) {
	pods, err := of.Pods(ctx)
	if err != nil || len(pods) != 1 {
		return nil, errors.Join(err, fmt.Errorf("cluster %s has %d pods, want 1", of.Name, len(pods)))
	}
	model, r := pods[0].Spec, j.k.Rabbit(namespace, "plain-"+of.Name)
	r.Selector, r.LoginSecret = map[string]string{"plain": of.Name}, of.Name+"-admin"
	login := func(name, key string) corev1.EnvVar {
		return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{
			SecretKeyRef: &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: r.LoginSecret}, Key: key},
		}}
	}
	c := model.Containers[0]
	c.SecurityContext.ReadOnlyRootFilesystem = nil
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: r.Name, Labels: r.Selector}, Spec: corev1.PodSpec{
		NodeName: model.NodeName, SecurityContext: model.SecurityContext, TerminationGracePeriodSeconds: new(int64(0)),
		Volumes: []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}},
		Containers: []corev1.Container{{
			Name: c.Name, Image: c.Image, Resources: c.Resources, SecurityContext: c.SecurityContext,
			Ports: c.Ports, ReadinessProbe: c.ReadinessProbe,
			Env:          []corev1.EnvVar{login("RABBITMQ_DEFAULT_USER", "username"), login("RABBITMQ_DEFAULT_PASS", "password")},
			VolumeMounts: []corev1.VolumeMount{{Name: "data", MountPath: "/var/lib/rabbitmq/mnesia"}},
		}},
	}}
	owner, err := of.Object(ctx)
	if err != nil {
		return nil, err
	}
	if err := controllerutil.SetOwnerReference(owner, pod, j.k.Client.Scheme()); err != nil { // the pod is deleted with the cluster
		return nil, err
	}
	if err := j.k.Client.Create(ctx, pod); err != nil {
		return nil, err
	}
	return r, cluster.Wait(ctx, formLimit, func(ctx context.Context) (string, error) {
		if pods, err := r.Pods(ctx); err != nil || len(pods) != 1 || !cluster.PodReady(&pods[0]) {
			return "pod " + r.Name + " is not ready", err
		}
		return "", nil
	})
}

func (s *side) add(ctx context.Context, r *cluster.Rabbit) error {
	user, password, err := r.Admin(ctx)
	if err != nil {
		return err
	}
	pods, err := r.Pods(ctx)
	if err != nil {
		return err
	}
	for _, pod := range pods {
		host := net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(desired.PortAMQP))
		s.endpoints = append(s.endpoints, load.Endpoint{Hosts: []string{host}, Username: user, Password: password, VHost: "/"})
	}
	nodes, err := r.Nodes(ctx)
	for _, n := range nodes {
		s.runs = append(s.runs, fmt.Sprintf("%s on %g CPU, schedulers %d:%d %s", n.Version, n.CPULimit, n.Schedulers, n.Online, n.BindType))
	}
	return err
}

// pairs are consecutive runs of the tuned and the plain nodes. Each run has the figures of every node.
type pairs [][2][]bench.Figures

// alternate changes the order in every pair, so that drift favours neither side.
func alternate(ctx context.Context, count int, s bench.Scenario, sides ...[]load.Endpoint) (out pairs, err error) {
	out = make(pairs, count)
	for turn := range 2 * count {
		which := (turn + turn/2) % 2
		if out[turn/2][which], err = together(ctx, s, sides[which]); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// together runs a scenario on several clusters, which are measured over the same seconds.
func together(ctx context.Context, s bench.Scenario, endpoints []load.Endpoint) ([]bench.Figures, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	var warm atomic.Int64
	allWarm := make(chan struct{})
	meet := func(ctx context.Context, step load.Step) error {
		if step != load.StepWarm {
			return nil
		}
		if warm.Add(1) == int64(len(endpoints)) {
			close(allWarm)
		}
		select {
		case <-allWarm:
			return nil
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	out := make([]bench.Figures, len(endpoints))
	var running sync.WaitGroup
	for i, endpoint := range endpoints {
		running.Go(func() {
			run, err := load.Plan{Scenario: s, Endpoint: endpoint, Prefix: "load", Mark: 1, Number: 1, Meet: meet}.Do(ctx)
			if err != nil {
				fail(err)
				return
			}
			bench.Finish(&run, s)
			if out[i] = run.Figures; !run.Validity.Valid || out[i].Latency == nil || out[i].Latency.P99Seconds == nil {
				fail(fmt.Errorf("the run is invalid, or too short for its P99: %v", run.Validity.Reasons))
			}
		})
	}
	running.Wait()
	return out, context.Cause(ctx)
}

func total(nodes []bench.Figures) (sum float64) {
	for _, f := range nodes {
		sum += f.Throughput
	}
	return sum
}

func longestP99(nodes []bench.Figures) (milliseconds float64) {
	for _, f := range nodes {
		milliseconds = max(milliseconds, 1000**f.Latency.P99Seconds)
	}
	return milliseconds
}

// row is the median of the pairs' ratios.
func (all pairs) row(name string, of func([]bench.Figures) float64, goal figures.Goal, note string) figures.Row {
	var tuned, plain, ratios figures.Series
	for _, p := range all {
		tuned, plain, ratios = append(tuned, of(p[0])), append(plain, of(p[1])), append(ratios, of(p[0])/of(p[1]))
	}
	note = strings.TrimSuffix(fmt.Sprintf("%.1f by %.1f, pairs %.2f, load average %s; %s", tuned.Median(), plain.Median(), ratios,
		figures.LoadAverage(), note), "; ")
	progress.Say("%s: %.2f, %s", name, ratios.Median(), note)
	return figures.Row{Name: name, Value: ratios.Median(), Unit: "×", Spread: ratios.Spread(), Note: note}.With(goal)
}
