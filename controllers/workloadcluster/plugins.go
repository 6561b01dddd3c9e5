package workloadcluster

import (
	"context"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
)

// pluginPatience is how long nodes may take to say that they run what they have enabled, or anything at all after a start: 30 s by default.
// Until the next statistics are collected, the management API shows a node as it was before.
func pluginPatience(is desired.Configuration) time.Duration {
	return 20*time.Second + 2*max(is.StatisticsInterval(), desired.DefaultStatisticsInterval)
}

// +kubebuilder:rbac:groups="",resources=pods,verbs=patch

// plugins has running nodes enable the plugins that the spec has besides those that they began with. Where that fails, the nodes restart
// for them, the first one as the test of it.
func (r *Reconciler) plugins(ctx context.Context, s *state) error {
	is, rollout := s.Configuration, s.Rollout
	plugins := is.Enabling()
	if rollout.Verb != gate.Rest && !rollout.Unplugged || !s.Broker.Asked || s.Broker.Err != nil {
		return nil
	}
	// A node that has just started may have its plugins, and not say so yet: that is waited for, and no reason for a Job or a restart.
	nodes, early := s.Broker.Nodes, ReadyFor(s.Pods, r.Now()) < pluginPatience(is)
	if rollout.Unplugged { // files of the others do not get further plugins, and are not to hold up a rolling update that waits for these
		nodes = NodesOf(s.Object, s.Pods, nodes, is.Revision)
	}
	verb, ask := gate.NextPlugins(plugins, nodes)
	out := Plugins{Waits: "enabling the plugins " + strings.Join(plugins, ", ")}
	var err error
	switch {
	case verb == gate.PluginsRest && early:
		out = Plugins{}
	case verb == gate.PluginsRest:
		out = Plugins{Missing: gate.FirstUnplugged(s.Broker.Nodes)}
		err = r.restartShovels(ctx, s)
	case s.holds.Objects:
		out.Waits += ": " + gate.OnHold(s.holds.Cause)
	case verb == gate.PluginsWait:
		out.Waits += ": the updated ConfigMap has not reached the pods yet"
		err = r.Writer.Edits(ctx, desired.HurryPlugins(s.Pods, is))
	case early:
		out.Waits += ": a node has only just become ready"
	case verb == gate.PluginsUnknown:
		out.Refused = "the nodes do not report their enabled plugins"
	default:
		out, err = r.askToEnable(ctx, s, desired.EnablePlugins(ask, is), pluginPatience(is), out)
	}
	if out.Refused != "" {
		r.Events.Eventf(s.Object, nil, corev1.EventTypeWarning, "PluginsNeedRestart", "EnablePlugins", "%s",
			reconciler.Note("could not enable "+strings.Join(plugins, ", ")+" on the running nodes, so they restart one at a time: "+out.Refused))
	}
	s.Plugins = out
	return err
}

// restartShovels starts the shovel plugin where it has crashed. Its supervisor allows no restart, so all shovels of the node would stay down.
func (r *Reconciler) restartShovels(ctx context.Context, s *state) error {
	stopped := gate.Stopped(broker.ShovelPlugin, s.Broker.Nodes)
	if len(stopped) == 0 || s.holds.Objects {
		return nil
	}

	_, err := r.act(writelog.WithReason(ctx, "the shovel plugin has stopped"), s, desired.EnablePlugins(stopped, s.Configuration))
	return err
}

// askToEnable has the Job made unless it has been of no use, and adds to out what became of it.
func (r *Reconciler) askToEnable(ctx context.Context, s *state, action desired.Action, patience time.Duration, out Plugins) (Plugins, error) {
	var err error
	if out.Refused, err = r.couldNot(ctx, s, action, patience); err != nil || out.Refused != "" {
		return out, err
	}
	waits, err := r.act(ctx, s, action)
	out.Waits += ": " + waits
	return out, err
}

// couldNot says why an action that has been done is of no use; "" if it may yet be.
func (r *Reconciler) couldNot(ctx context.Context, s *state, action desired.Action, patience time.Duration) (string, error) {
	job := s.JobOf(action)
	if job == nil {
		return "", nil
	}
	switch ended, failed := desired.JobEnd(job); {
	case failed:
		said, err := JobSays(ctx, r.Reader, job)
		if !strings.Contains(said, desired.PluginsRefused) { // a node that did not answer is asked again
			said = ""
		}
		return said, err
	case !ended.IsZero() && r.Now().Sub(ended) > patience:
		return "Job " + job.Name + " enabled the plugin, but it is not running", nil
	}
	return "", nil
}

// NodesOf are the broker's nodes whose pods were made for a revision of the configuration.
func NodesOf(c *v1alpha1.WorkloadCluster, pods []corev1.Pod, nodes []broker.Node, revision string) []broker.Node {
	return slices.DeleteFunc(slices.Clone(nodes), func(node broker.Node) bool {
		return !slices.ContainsFunc(pods, func(pod corev1.Pod) bool {
			return desired.NodeName(c.Namespace, c.Name, pod.Name) == node.Name && desired.RevisionOf(pod) == revision
		})
	})
}
