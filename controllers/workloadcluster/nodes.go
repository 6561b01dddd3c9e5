package workloadcluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// brokerNodes reads the broker's overview and nodes.
func (r *Reconciler) brokerNodes(ctx context.Context, s *state) error {
	s.Broker = askBroker(ctx, r.Reader, s)
	return nil
}

// nodeRuntime reads each node's own metrics.
func (r *Reconciler) nodeRuntime(ctx context.Context, s *state) error {
	h := r.histories.of(s.Object)
	s.runtimeReused = h.scrape.reusable(s, r.Now(), r.PollInterval)
	if s.runtimeReused {
		s.Runtime = h.scrape.nodes
	} else {
		s.Runtime = Runtime(ctx, r.Reader, s)
		h.scrape = h.scrape.followedBy(s, r.Now())
	}

	s.Broker = WithRuntime(s.Object, s.Pods, s.Broker, s.Runtime)
	return nil
}

// askBroker asks the management API, if there is a ready node that could answer.
func askBroker(ctx context.Context, r observe.Reader, s *state) Broker {
	target, err := observe.Target(s.Object, s.Identity.Admin)
	if err != nil || !slices.ContainsFunc(s.Pods, gate.HasReadyCondition) {
		return Broker{}
	}
	return brokerAt(ctx, r, target)
}

func brokerAt(ctx context.Context, r observe.Reader, target broker.Target) Broker {
	out := Broker{Asked: true}
	api, err := r.Connector.Connect(target)
	if err != nil {
		out.Err = err
		return out
	}
	// One that does not answer is not asked again in this pass: each question to a dead cluster costs a worker its limit.
	if out.Overview, out.Err = api.Overview(ctx); out.Err == nil {
		out.Nodes, out.Err = api.Nodes(ctx)
		slices.SortFunc(out.Nodes, func(a, b broker.Node) int { return numbers.CompareNames(a.Name, b.Name) })
	}
	if out.Err == nil {
		out.readVHosts(ctx, api)
	}
	return out
}

// Runtime asks the Prometheus endpoint of every ready node, all at once; a node that does not answer is left out, and
// all of them when the broker could not be asked.
func Runtime(ctx context.Context, r observe.Reader, s *state) map[string]broker.Runtime {
	if !s.Broker.Asked || broker.KindOf(s.Broker.Err) == broker.Unavailable {
		return nil
	}
	authorities := string(s.Identity.Admin.Data[desired.KeyCA])
	var (
		mu  sync.Mutex
		wg  sync.WaitGroup
		out = map[string]broker.Runtime{}
	)
	for _, pod := range s.Pods {
		if !gate.HasReadyCondition(pod) {
			continue
		}
		wg.Go(func() {
			figures, err := r.Connector.Runtime(ctx, desired.PrometheusURL(s.Object.Namespace, s.Object.Name, pod.Name, authorities != ""), authorities)
			if err != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			out[pod.Name] = figures
		})
	}
	wg.Wait()
	return out
}

// WithRuntime fills in what the management API does not say yet of a node that runs: it collects figures every 5 s, and the
// node itself has them from its start. What the API says stays.
func WithRuntime(c *v1alpha1.WorkloadCluster, pods []corev1.Pod, b Broker, runtime map[string]broker.Runtime) Broker {
	byNode := map[string]broker.Runtime{}
	for _, pod := range pods {
		byNode[desired.NodeName(c.Namespace, c.Name, pod.Name)] = runtime[pod.Name]
	}
	b.Nodes = slices.Clone(b.Nodes)
	for i := range b.Nodes {
		node := &b.Nodes[i]
		if !node.Running {
			continue
		}
		said := byNode[node.Name]
		node.MemoryUsed, node.MemoryLimit = cmp.Or(node.MemoryUsed, said.MemoryUsed), cmp.Or(node.MemoryLimit, said.MemoryLimit)
		node.DiskFreeLimit = cmp.Or(node.DiskFreeLimit, said.DiskFreeLimit)
		node.MemoryAlarm, node.DiskAlarm = cmp.Or(node.MemoryAlarm, said.MemoryAlarm), cmp.Or(node.DiskAlarm, said.DiskAlarm)
	}
	return b
}

// Tuning joins what Kubernetes and the broker say of each node's tuned values.
func Tuning(c *v1alpha1.WorkloadCluster, pods []corev1.Pod, b Broker, runtime map[string]broker.Runtime) []tuning.Observed {
	byName := map[string]broker.Node{}
	for _, node := range b.Nodes {
		if node.Running {
			byName[node.Name] = node
		}
	}
	out := make([]tuning.Observed, 0, len(pods))
	for _, pod := range pods {
		node := byName[desired.NodeName(c.Namespace, c.Name, pod.Name)]
		o := tuning.Observed{
			Node:                pod.Name,
			Schedulers:          runtime[pod.Name].Schedulers,
			SchedulersOnline:    runtime[pod.Name].SchedulersOnline,
			MemoryHighWatermark: node.MemoryLimit,
			DiskFreeLimit:       node.DiskFreeLimit,
			OpenFiles:           runtime[pod.Name].MaxOpenFiles,
		}
		o.CPULimit, o.MemoryLimit = containerLimits(pod)
		out = append(out, o)
	}
	return out
}

// containerLimits are the limits that the kubelet says are in force, in thousandths of a CPU and in bytes.
func containerLimits(pod corev1.Pod) (cpu, memory *int64) {
	for _, container := range pod.Status.ContainerStatuses {
		if container.Name != desired.ContainerName || container.Resources == nil {
			continue
		}
		if q, ok := container.Resources.Limits[corev1.ResourceCPU]; ok {
			n := q.MilliValue()
			cpu = &n
		}
		if q, ok := container.Resources.Limits[corev1.ResourceMemory]; ok {
			n := q.Value()
			memory = &n
		}
	}
	return cpu, memory
}

// ReadyPod is the name of a pod that is ready; "" if none is.
func ReadyPod(pods []corev1.Pod) string {
	if i := slices.IndexFunc(pods, gate.HasReadyCondition); i >= 0 {
		return pods[i].Name
	}
	return ""
}

// ReadyFor is how long all pods have been ready.
func ReadyFor(pods []corev1.Pod, now time.Time) time.Duration {
	var since time.Time
	for _, pod := range pods {
		i := slices.IndexFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady })
		if i < 0 || pod.Status.Conditions[i].Status != corev1.ConditionTrue {
			return 0
		}
		if at := pod.Status.Conditions[i].LastTransitionTime.Time; at.After(since) {
			since = at
		}
	}
	return now.Sub(since)
}

func silent(b Broker) string {
	switch {
	case !b.Asked:
		return "no node is ready"
	case b.Err != nil:
		return b.Err.Error()
	}
	return ""
}

// NodeNames are those of the nodes in the cluster's pods.
func NodeNames(s *state) []string {
	names := make([]string, len(s.Pods))
	for i, pod := range s.Pods {
		names[i] = desired.NodeName(s.Object.Namespace, s.Object.Name, pod.Name)
	}
	return names
}

// HaveNodes is how many nodes the StatefulSet has, or had, if it is being made anew.
func HaveNodes(s *state) int {
	if s.StatefulSet != nil && s.StatefulSet.Spec.Replicas != nil {
		return int(*s.StatefulSet.Spec.Replicas)
	}
	have := 0
	for _, pod := range s.Pods {
		index := -1
		if _, err := fmt.Sscanf(pod.Name, desired.StatefulSetName(s.Object)+"-%d", &index); err == nil {
			have = max(have, index+1)
		}
	}
	return have
}

// pod returns the pod with a name; nil if there is none.
func (s *state) pod(name string) *corev1.Pod {
	if i := slices.IndexFunc(s.Pods, func(p corev1.Pod) bool { return p.Name == name }); i >= 0 {
		return &s.Pods[i]
	}
	return nil
}

// startOf identifies one start of the node in a pod. It also changes when the pod becomes ready again, as after rabbitmqctl start_app.
func startOf(pod *corev1.Pod) string {
	start := string(pod.UID)
	for _, c := range pod.Status.ContainerStatuses {
		start += fmt.Sprintf("/%d", c.RestartCount)
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady {
			start += fmt.Sprintf("/%d", c.LastTransitionTime.Unix())
		}
	}
	return start
}
