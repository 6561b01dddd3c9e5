package workloadcluster

import (
	"context"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/shell"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// diagnostics reads what only the status needs.
func (r *Reconciler) diagnostics(ctx context.Context, s *state) error {
	c := s.Object
	observed := Tuning(c, s.Pods, s.Broker, s.Runtime)
	s.Checks = tuning.Verify(s.Tuning.Searched(s.Search.Search), int(c.Spec.Nodes()), observed)
	s.AlarmAboveLimit = tuning.AlarmAboveLimit(observed)
	s.HaveNodes, s.OfAnotherBuild = HaveNodes(s), desired.OfAnotherBuild(s.StatefulSet, r.Build)
	s.BootFailure = observeBootFailure(ctx, r.Reader, s, s.Configuration, r.Now())
	s.BootError = observeBootError(ctx, r.Reader, s, r.Now())
	s.StartWarning = observeStartWarning(ctx, r.Reader, s, r.Now())
	s.Ahead, s.Critical = r.lookAhead(ctx, s), r.QuorumCritical(ctx, s)
	return nil
}

// observeBootFailure is the node that does not come up with the wanted configuration while no node is ready with it. What it said is
// asked for once: when the configuration can be taken back, and has not been.
func observeBootFailure(ctx context.Context, r observe.Reader, s *state, is desired.Configuration, now time.Time) (out BootFailure) {
	c := s.Object
	if is.TakenBack || !is.CanGoBack {
		return out
	}
	for i := range s.Pods {
		pod := &s.Pods[i]
		if desired.RevisionOf(*pod) != is.Wanted {
			continue
		}
		if gate.HasReadyCondition(*pod) {
			return BootFailure{}
		}
		if why := gate.BootFailure(pod, desired.ContainerName, now); why != "" {
			out = BootFailure{Pod: pod.Name, Why: why}
		}
	}
	if out.Pod != "" && is.HasSources() { // a node writes values that it cannot take into its log, in whatever form
		out.Said = "its log is not shown, because it may contain values from Secrets: " +
			shell.Command("kubectl", "logs", "-n", c.Namespace, out.Pod, "-c", desired.ContainerName, "--previous")
		return out
	}
	if out.Pod == "" || r.Logs == nil {
		return out
	}
	log, err := r.Logs(ctx, c.Namespace, out.Pod, desired.ContainerName)
	if err == nil { // what cannot be had is not in the reason
		out.Said = gate.Said(log, hidden(s)...)
	}
	return out
}

// hidden are values that nobody may see.
func hidden(s *state) (out []string) {
	for _, object := range s.Live {
		if secret, ok := object.(*corev1.Secret); ok {
			for _, key := range []string{desired.KeyErlangCookie, desired.KeyAdminPassword} {
				out = append(out, string(secret.Data[key]))
			}
		}
	}
	return out
}

// quorumChecks are what nodes said, by pod, and the ready pods whose nodes were asked.
type quorumChecks struct {
	asked []string
	said  map[string]bool
}

// QuorumCritical tells by pod which nodes the cluster cannot spare, by the broker's own check, which each node answers for itself; those that do
// not say are left out. A node looks at all its queues for that, so it is asked once a poll, however many passes there are,
// unless other pods are ready than then.
func (r *Reconciler) QuorumCritical(ctx context.Context, s *state) map[string]bool {
	c := s.Object
	if !s.Broker.Asked || s.Broker.Err != nil {
		return nil
	}
	api, err := r.Reader.Connect(ctx, c)
	if err != nil {
		return nil
	}
	var asked []string
	for _, pod := range s.Pods {
		if gate.HasReadyCondition(pod) {
			asked = append(asked, pod.Name)
		}
	}
	shared := r.Reader.Snapshots
	nodes, _, err := r.memory.criticalOf(shared, string(c.UID)).Get(ctx, shared, shared.Now().Add(-shared.Poll()), func(n quorumChecks) bool { return slices.Equal(n.asked, asked) }, func(ctx context.Context) (quorumChecks, error) {
		said, err := askNodes(ctx, api, c, asked)
		return quorumChecks{asked, said}, err
	})
	if err != nil {
		return nil
	}
	return nodes.said
}

// askNodes asks the nodes of pods at once; those that do not answer are left out. It is an error when none does.
func askNodes(ctx context.Context, api broker.Client, c *v1alpha1.WorkloadCluster, pods []string) (map[string]bool, error) {
	var (
		mu   sync.Mutex
		wg   sync.WaitGroup
		out  = map[string]bool{}
		last error
	)
	for _, pod := range pods {
		wg.Go(func() {
			critical, err := api.QuorumCritical(ctx, desired.NodeHost(c.Namespace, c.Name, pod))
			mu.Lock()
			defer mu.Unlock()
			if err != nil {
				last = err
				return
			}
			out[pod] = critical
		})
	}
	wg.Wait()
	if len(out) == 0 {
		return nil, last
	}
	return out, nil
}
