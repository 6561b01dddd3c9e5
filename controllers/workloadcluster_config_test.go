//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

const annotationConfig = "rabbitmq.warren.dev/config"

// templateOf waits until the StatefulSet's template is another one, or again the one.
func templateOf(t *testing.T, c *v1alpha1.WorkloadCluster, want func(revision string) bool) (revision string) {
	t.Helper()
	eventually(t, "the template is stored", func() error {
		set := &appsv1.StatefulSet{}
		must(t, get(t, c.Namespace, c.Name, set))
		if revision = set.Spec.Template.Annotations[annotationConfig]; !want(revision) {
			return fmt.Errorf("revision %s", revision)
		}
		return nil
	})
	return revision
}

func reconciledSays(t *testing.T, c *v1alpha1.WorkloadCluster, words ...string) {
	t.Helper()
	eventually(t, "Reconciled says "+strings.Join(words, ", "), func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		condition := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReconciled)
		if condition == nil {
			return errors.New("no condition")
		}
		said := fmt.Sprintf("%s %s: %s", condition.Status, condition.Reason, condition.Message)
		for _, word := range words {
			if !strings.Contains(said, word) {
				return errors.New(said)
			}
		}
		return nil
	})
}

// A configuration with which the first node does not come up is taken back: its pod gets the last good one, and the others stay.
func TestAConfigurationThatStopsTheFirstNodeIsTakenBack(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	before := podUIDs(t, c)
	allow(t, c, 1)
	first := templateOf(t, c, func(revision string) bool { return revision != "" })
	eventually(t, "it is the last good one", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		if got := c.Status.Configuration; got == nil || got.Revision != first || got.LastGood != first {
			return fmt.Errorf("status.configuration of a ready cluster: %+v", got)
		}
		return nil
	})
	edit(t, c, func() { c.Spec.Config = []v1alpha1.ConfigLine{{Key: "channel_max", Value: "abc"}} })
	bad := templateOf(t, c, func(revision string) bool { return revision != first })
	seen(t, c, "two")
	goes(t, c, "runtime-2", before)
	pod := podOf(seen(t, c, "two"), "runtime-2")
	pod.Labels[appsv1.ControllerRevisionHashLabelKey] = "two"
	pod.Status.Conditions[0].Status = corev1.ConditionFalse
	pod.Status.ContainerStatuses[0].Ready = false
	pod.Status.ContainerStatuses[0].RestartCount = 2
	pod.Status.ContainerStatuses[0].State.Waiting = &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff", Message: "back-off"}
	pod.Status.ContainerStatuses[0].LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1}
	createPod(t, pod)
	broken := podUIDs(t, c)
	reconciledSays(t, c, "False ConfigurationTakenBack", "pod runtime-2", "exit code 1")
	templateOf(t, c, func(revision string) bool { return revision == first })
	if back := c.Status.Configuration.TakenBack; back.Revision != bad || back.Generation != c.Generation || c.Status.Configuration.LastGood != first {
		t.Errorf("status.configuration: %+v", c.Status.Configuration)
	}
	allow(t, c, 1)
	seen(t, c, firstRevision)
	goes(t, c, "runtime-2", broken)
	createPod(t, podOf(seen(t, c, firstRevision), "runtime-2"))
	delete(before, "runtime-2")
	stay(t, c, before)
	reconciledSays(t, c, "False ConfigurationTakenBack")

	edit(t, c, func() { c.Spec.Config[0].Value = "512" })
	templateOf(t, c, func(revision string) bool { return revision != first && revision != bad })
	reconciledSays(t, c, "True")
	if c.Status.Configuration.TakenBack != nil {
		t.Errorf("status.configuration: %+v", c.Status.Configuration)
	}
}

// A plugin of the user's own image is taken unchecked. RabbitMQ starts without one that it does not find, so the first node that does not run it
// ends the update, and the others stay.
func TestAPluginThatTheImageDoesNotHaveEndsTheUpdate(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	before := podUIDs(t, c)
	allow(t, c, 1)
	first := templateOf(t, c, func(revision string) bool { return revision != "" })
	edit(t, c, func() {
		c.Spec.UncheckedPlugins = []string{"own_exchange"}
		c.Spec.Config = []v1alpha1.ConfigLine{{Key: "own.key", Value: "1", Unchecked: true}}
	})
	templateOf(t, c, func(revision string) bool { return revision != first })
	seen(t, c, "two")
	goes(t, c, "runtime-2", before)
	nodes := nodesOf(c, []string{"runtime-0", "runtime-1", "runtime-2"})
	nodes[2].EnabledPlugins = append(nodes[2].EnabledPlugins, "own_exchange")
	server.SetNodes(nodes...)
	pod := podOf(seen(t, c, "two"), "runtime-2")
	pod.Labels[appsv1.ControllerRevisionHashLabelKey] = "two"
	createPod(t, pod)
	allow(t, c, 1)
	says(t, c, v1alpha1.ReasonPluginMissing, nodes[2].Name+" does not run own_exchange, because the image does not contain it")
	delete(before, "runtime-2")
	stay(t, c, before)

	nodes[2].Applications = append(nodes[2].Applications, "own_exchange")
	server.SetNodes(nodes...)
	goes(t, c, "runtime-1", before)
}

func TestConfigurationSchema(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	line := func(value string) func(*v1alpha1.WorkloadCluster) {
		return func(c *v1alpha1.WorkloadCluster) { c.Spec.Config = []v1alpha1.ConfigLine{{Key: "k", Value: value}} }
	}
	env := func(names ...string) func(*v1alpha1.WorkloadCluster) {
		return func(c *v1alpha1.WorkloadCluster) {
			for _, name := range names {
				c.Spec.Env = append(c.Spec.Env, v1alpha1.EnvironmentLine{Name: name, Value: "$(x) #"})
			}
		}
	}
	connections := func(spec v1alpha1.ConnectionsSpec) func(*v1alpha1.WorkloadCluster) {
		return func(c *v1alpha1.WorkloadCluster) { c.Spec.Connections = &spec }
	}
	zero := int32(0)
	for _, c := range []refusal[*v1alpha1.WorkloadCluster]{
		{"a value with a #", line("a#b"), ""},
		{"two lines", line("a\nb = c"), "value"},
		{"a plugin of an image", func(c *v1alpha1.WorkloadCluster) {
			c.Spec.UncheckedPlugins = []string{"rabbitmq_delayed_message_exchange"}
		}, ""},
		{"no name of a plugin", func(c *v1alpha1.WorkloadCluster) { c.Spec.UncheckedPlugins = []string{"own]."} }, "uncheckedPlugins"},
		{"variables", env("A", "RABBITMQ_B"), ""},
		{"a variable twice", env("A", "A"), "Duplicate value"},
		{"no name of a variable", env("a-b"), "name"},
		{"advanced.config", func(c *v1alpha1.WorkloadCluster) { c.Spec.AdvancedConfig = "[]." }, ""},
		{"a long advanced.config", func(c *v1alpha1.WorkloadCluster) { c.Spec.AdvancedConfig = strings.Repeat("x", 65537) }, "advancedConfig"},
		{"connections", connections(v1alpha1.ConnectionsSpec{}), ""},
		{"no connections at all", connections(v1alpha1.ConnectionsSpec{MaxPerNode: &zero}), "maxPerNode"},
		{"too small a backlog", connections(v1alpha1.ConnectionsSpec{ListenBacklog: 1}), "listenBacklog"},
		{"no time to shake hands", connections(v1alpha1.ConnectionsSpec{HandshakeTimeout: metav1.Duration{Duration: time.Millisecond}}), "handshakeTimeout must be between 1s and 5m"},
	} {
		t.Run(c.name, func(t *testing.T) {
			object := newCluster(namespace, "schema", "4.3", c.edit)
			check(t, c.says, kube.Create(t.Context(), object, client.DryRunAll))
			if set := object.Spec.Connections; c.says == "" && set != nil &&
				(set.ListenBacklog != 4096 || set.HandshakeTimeout.Duration != 30*time.Second || set.MaxChannels != 2047) {
				t.Errorf("defaults: %+v", set)
			}
		})
	}
}

// A further plugin is enabled by the running nodes, all together, when their files have it. Where that fails they restart for it.
func TestPluginsAreEnabledWhileNodesRun(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	before := podUIDs(t, c)
	allow(t, c, 1)
	first := templateOf(t, c, func(revision string) bool { return revision != "" })
	nodes := func(files, runs []string) {
		all := nodesOf(c, []string{"runtime-0", "runtime-1", "runtime-2"})
		for i := range all {
			all[i].EnabledPlugins, all[i].Applications = files, runs
		}
		server.SetNodes(all...)
	}
	jobs := func(n int) (out []batchv1.Job) {
		t.Helper()
		eventually(t, fmt.Sprintf("%d Jobs", n), func() error {
			var list batchv1.JobList
			must(t, kube.List(t.Context(), &list, client.InNamespace(c.Namespace)))
			if out = list.Items; len(out) != n {
				return fmt.Errorf("%d", len(out))
			}
			return nil
		})
		return out
	}
	edit(t, c, func() { c.Spec.Plugins = []string{"rabbitmq_mqtt"} })
	says(t, c, v1alpha1.ReasonEnablingPlugins, "enabling the plugins rabbitmq_mqtt: the updated ConfigMap has not reached the pods yet")
	jobs(0)
	with := []string{"rabbitmq_mqtt"}
	nodes(with, nil)
	job := jobs(1)[0]
	endJob(t, &job, batchv1.JobComplete)
	done := job.Name
	late := nodesOf(c, []string{"runtime-0", "runtime-1", "runtime-2"})
	for i := range late {
		late[i].EnabledPlugins = with
	}
	late[0].Applications = with // the others tell of it a moment later, and get no Job of their own
	server.SetNodes(late...)
	throughout(t, "one Job", func() error { jobs(1); return nil })
	nodes(with, with)
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })
	templateOf(t, c, func(revision string) bool { return revision == first })

	edit(t, c, func() { c.Spec.Plugins = []string{"rabbitmq_mqtt", "rabbitmq_stomp"} })
	nodes([]string{"rabbitmq_mqtt", "rabbitmq_stomp"}, with)
	for _, job := range jobs(2) {
		if job.Name != done {
			now := metav1.Now()
			job.Status = batchv1.JobStatus{StartTime: &now, Conditions: []batchv1.JobCondition{
				{Type: batchv1.JobFailureTarget, Status: corev1.ConditionTrue, LastTransitionTime: now},
				{Type: batchv1.JobFailed, Status: corev1.ConditionTrue, LastTransitionTime: now, Message: "rabbit@a " + desired.PluginsRefused + ": eaddrinuse"},
			}}
			must(t, kube.Status().Update(t.Context(), &job))
		}
	}
	templateOf(t, c, func(revision string) bool { return revision != first })
	stay(t, c, before) // until Kubernetes has seen the template
	seen(t, c, "two")
	goes(t, c, "runtime-2", before)
}

// Plugins that are asked for just after a node became ready are not taken for enabled, though no Job is made yet.
func TestPluginsWaitForANodeThatHasJustStarted(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	server := startCluster(t, c, brokertest.V4)
	pod := &corev1.Pod{}
	must(t, get(t, c.Namespace, "runtime-1", pod))
	for i := range pod.Status.Conditions {
		pod.Status.Conditions[i].LastTransitionTime.Time = time.Now().Add(time.Hour) // just now, however long this takes
	}
	must(t, kube.Status().Update(t.Context(), pod))
	nodes := nodesOf(c, []string{"runtime-0", "runtime-1", "runtime-2"})
	edit(t, c, func() { c.Spec.Plugins = []string{"rabbitmq_mqtt"} })
	waits := func(text string) {
		t.Helper()
		eventually(t, text, func() error {
			setSeen(t, c)
			must(t, get(t, c.Namespace, c.Name, c))
			if said := nodesReadySays(c); !strings.HasPrefix(said, v1alpha1.ReasonEnablingPlugins) || !strings.Contains(said, text) {
				return errors.New(said)
			}
			return nil
		})
	}
	waits("the updated ConfigMap has not reached the pods yet")
	for i := range nodes {
		nodes[i].EnabledPlugins = c.Spec.Plugins
	}
	server.SetNodes(nodes...)
	waits("has only just become ready")
}

// A kubelet shows a pod its changed files within a minute or two, and at once when the pod has changed.
func TestPodsAreShownFurtherPluginsAtOnce(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.3")
	startCluster(t, c, brokertest.V4)
	edit(t, c, func() { c.Spec.Plugins = append(c.Spec.Plugins, "rabbitmq_shovel") })
	eventually(t, "every pod has changed", func() error {
		setSeen(t, c)
		for i := range 3 {
			pod := &corev1.Pod{}
			must(t, get(t, c.Namespace, desired.PodName(c.Name, i), pod))
			if got := pod.Annotations["rabbitmq.warren.dev/plugins"]; got != "rabbitmq_shovel" {
				return fmt.Errorf("%s has %q", pod.Name, got)
			}
		}
		return nil
	})
}
