//go:build broker

package migration

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/operator"
)

// source is the name of the cluster that a mesh splits.
const source = "old"

// legacyTarget is the name of a class whose target runs RabbitMQ 3.10.
const legacyTarget = "legacy"

// mesh is a ClusterSplit whose clusters are real brokers that reach each other by name, over lines that can be cut.
type mesh struct {
	t       *testing.T
	object  *v1alpha1.ClusterSplit
	brokers map[string]*brokers.Broker
	lines   map[string]*brokers.Line
	// others are the nodes of the source beside the one in brokers.
	others []*brokers.Broker
	// targetNodes are all nodes of a target that has several.
	targetNodes []*brokers.Broker
	*program
}

// newMesh starts a source of this version, and a target of 4.3 for each class. The ClusterSplit is not applied yet.
func newMesh(t *testing.T, namespace, version string, plugins []string, classes ...v1alpha1.SplitClass) *mesh {
	t.Helper()
	return newMeshWith(t, namespace, version, slices.Concat(plugins, split.ShovelPlugins, split.FederationPlugins), classes...)
}

// newMeshWith is newMesh with only these plugins.
func newMeshWith(t *testing.T, namespace, version string, plugins []string, classes ...v1alpha1.SplitClass) *mesh {
	t.Helper()
	return layout{source: version, target: "4.3.6", plugins: plugins, sourcePlugins: plugins}.start(t, namespace, classes...)
}

// layout describes the clusters of a mesh.
type layout struct {
	source, target         string
	plugins, sourcePlugins []string
	// targets has the classes that run another version than target.
	targets map[string]string
	// uncreated leaves the WorkloadClusters to the test, or to the templates of its split.
	uncreated bool
	// moreNodes join the source. The operator and the links reach only its first node.
	moreNodes int
	// moreTargetNodes join the target of the only class.
	moreTargetNodes int
	// memory is the limit in the spec of each target; "" for the default.
	memory string
	// poll is the operator's poll interval; 0 for five seconds.
	poll time.Duration
	// arguments are additional options of the broker of each cluster.
	arguments map[string][]string
	// front returns a broker as the operator is to see it; nil for as it is.
	front func(cluster string, b brokers.Broker) *brokers.Broker
}

func (l layout) start(t *testing.T, namespace string, classes ...v1alpha1.SplitClass) *mesh {
	t.Helper()
	if l.front == nil {
		l.front = func(_ string, b brokers.Broker) *brokers.Broker { return &b }
	}
	m := &mesh{t: t, brokers: map[string]*brokers.Broker{}, lines: map[string]*brokers.Line{},
		object: &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "split"}}}
	m.object.Spec = v1alpha1.ClusterSplitSpec{
		MaxMessageSize: new(resource.MustParse("16Mi")),

		Source:    v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: source}},
		Migration: v1alpha1.SplitMigration{Quiet: metav1.Duration{Duration: 15 * time.Second}}, UnassignedQueues: v1alpha1.UnassignedLeave,
	}
	network, err := operator.NewNetwork(0)
	must(t, err)
	t.Cleanup(network.Close)
	m.start(source, l.source, network, l.sourcePlugins, l.arguments[source]...)
	for i := range l.moreNodes {
		m.others = append(m.others, startNode(t, l.source, fmt.Sprint(namespace, "-", i), l.sourcePlugins, "--join", m.brokers[source].Name))
	}
	at := l.front(source, *m.brokers[source]).Target()
	at.Hosts = desired.ClientHost(namespace, source) + ":5672"
	must(t, lab.Connect(t.Context(), namespace, source, at))
	for _, class := range classes {
		class.Target.ClusterRef = &v1alpha1.PolicyClusterReference{Name: class.Name}
		m.object.Spec.Classes = append(m.object.Spec.Classes, class)
		runs := cmp.Or(l.targets[class.Name], l.target)
		if class.Name == legacyTarget {
			runs = "3.10.8"
		}
		c := targetOf(namespace, class.Name, runs, l.plugins)
		*c.Spec.Replicas += int32(l.moreTargetNodes)
		if l.memory != "" {
			c.Spec.Resources.Limits.Memory = resource.MustParse(l.memory)
		}
		m.start(class.Name, runs, network, l.plugins, l.arguments[class.Name]...)
		kube := client.Client(lab.Kube)
		if l.uncreated { // the cluster only gets its defaults
			kube = client.NewDryRunClient(kube)
		}
		must(t, errors.Join(kube.Create(t.Context(), c), network.Front(c, l.front(class.Name, *m.brokers[class.Name]))))
		m.growTarget(c, runs, network)
	}
	m.introduce(append(slices.Collect(maps.Values(m.brokers)), m.others...)...)
	hosts, err := lab.Hosts(network.Address, network.Hosts())
	must(t, err)
	pods, err := lab.Play(context.Background(), namespace)
	must(t, err)
	t.Cleanup(func() { must(t, pods.Stop()) })
	m.program = run(t, operator.Settings{Namespace: namespace, Poll: cmp.Or(l.poll, 5*time.Second), HostsFile: hosts}, func() string {
		return fmt.Sprintf("status: %+v\n%+v\n%+v", m.object.Status, m.object.Status.Plan, m.object.Status.Relays)
	})
	return m
}

// targetOf returns the WorkloadCluster that a broker of this version stands for.
func targetOf(namespace, name, version string, plugins []string) *v1alpha1.WorkloadCluster {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Spec: v1alpha1.WorkloadClusterSpec{
		WorkloadClass: name, Version: version[:strings.LastIndex(version, ".")], Replicas: new(int32(1)), Plugins: plugins}}
	if c.Spec.Version == "4.3" {
		c.Spec.Config = []v1alpha1.ConfigLine{{Key: broker.PermitKey("transient_nonexcl_queues"), Value: "true"}}
	}
	if c.Spec.Version == "3.12" || c.Spec.Version == "3.13" { // their vhosts have no default type at first, and Ready needs this one
		c.Spec.Defaults = &v1alpha1.ClusterDefaults{QueueType: v1alpha1.DefaultQuorum}
	}
	if c.Spec.Version != "3.10" {
		c.Spec.Config = append(c.Spec.Config, v1alpha1.ConfigLine{Key: broker.RelaxedRedeclarationKey, Value: "true"})
	}
	return c
}

// startNode starts a broker that ends with the test.
func startNode(t *testing.T, version, name string, plugins []string, arguments ...string) *brokers.Broker {
	t.Helper()
	b, err := brokers.Start(version, fmt.Sprintf("%s-%d", name, os.Getpid()), append(arguments,
		"--plugins", strings.Join(append([]string{"rabbitmq_management", "rabbitmq_prometheus"}, plugins...), ","))...)
	t.Cleanup(func() { must(t, b.Stop()) })
	must(t, err)
	return b
}

func (m *mesh) start(name, version string, network *operator.Network, plugins []string, arguments ...string) {
	b := startNode(m.t, version, m.object.Namespace+"-"+name, plugins, arguments...)
	address := fmt.Sprintf("%s%d:%d", strings.TrimSuffix(network.Address, "1"), 2+len(m.lines), desired.PortAMQP)
	line, err := brokers.NewLineAt(address, nil, b.Target().Hosts)
	must(m.t, err)
	m.t.Cleanup(func() { _ = line.Close() })
	m.brokers[name], m.lines[name] = b, line
}

// introduce makes the brokers resolve each other's names, and accept what the specs of their clusters permit.
func (m *mesh) introduce(to ...*brokers.Broker) {
	script := "application:set_env(rabbit, permit_deprecated_features, #{transient_nonexcl_queues => true}), " +
		"application:set_env(rabbit, quorum_relaxed_checks_on_redeclaration, true), "
	for name, line := range m.lines {
		address, _, _ := strings.Cut(line.Address(), ":")
		script += fmt.Sprintf("inet_db:add_host({%s}, [%q]), ", strings.ReplaceAll(address, ".", ","), desired.ClientHost(m.object.Namespace, name))
	}
	for _, b := range to {
		_, err := b.Run("rabbitmqctl", "eval", script+"inet_db:set_lookup([file, native]).")
		must(m.t, err)
	}
}

// on is a vhost of the source on another cluster, where the split has created it and its user.
func (m *mesh) on(cluster string, v *tenant) *tenant {
	out := *v
	out.at, out.target = m.brokers[cluster], m.brokers[cluster].Target()
	out.api = connect(m.t, out.target)
	out.target.Username, out.target.Password = v.target.Username, v.target.Password
	return &out
}

// apply creates the object from its spec alone.
func (m *mesh) apply() {
	m.object = &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: m.object.Namespace, Name: m.object.Name}, Spec: m.object.Spec}
	must(m.t, lab.Kube.Create(m.t.Context(), m.object))
}

func (m *mesh) edit(change func(*v1alpha1.ClusterSplit)) {
	before := m.object.DeepCopy()
	change(m.object)
	must(m.t, lab.Kube.Patch(m.t.Context(), m.object, client.MergeFrom(before)))
}

// await waits for the status of the current spec, and logs its changes.
func (m *mesh) await(what string, holds func(*v1alpha1.ClusterSplitStatus) bool) {
	m.t.Helper()
	said := ""
	await(m.t, m.object, what, func() bool {
		s := &m.object.Status
		if c := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionReady); c != nil && c.Message != said {
			said = c.Message
			m.t.Logf("%s %s: %s", time.Now().Format(time.TimeOnly), c.Reason, said)
		}
		return s.ObservedGeneration == m.object.Generation && holds(s)
	})
}

func (m *mesh) awaitTrue(conditions ...string) {
	m.t.Helper()
	m.await(strings.Join(conditions, " and "), func(s *v1alpha1.ClusterSplitStatus) bool {
		for _, condition := range conditions {
			if !meta.IsStatusConditionTrue(s.Conditions, condition) {
				return false
			}
		}
		return true
	})
}

func (m *mesh) approve() {
	m.t.Helper()
	m.awaitTrue(v1alpha1.ConditionExecutable)
	m.edit(func(s *v1alpha1.ClusterSplit) { s.Spec.ApprovedPlan = s.Status.Plan.Hash })
}

func (m *mesh) awaitCondition(condition string, is metav1.ConditionStatus, reason string, names ...string) {
	m.t.Helper()
	m.await(fmt.Sprint(condition, " is ", is, " with ", reason, names), func(now *v1alpha1.ClusterSplitStatus) bool {
		c := meta.FindStatusCondition(now.Conditions, condition)
		return c != nil && c.Status == is && c.Reason == reason &&
			!slices.ContainsFunc(names, func(name string) bool { return !strings.Contains(c.Message, name) })
	})
}

func (m *mesh) remove() {
	m.t.Helper()
	must(m.t, lab.Kube.Delete(m.t.Context(), m.object))
	until(m.t, "the ClusterSplit is gone", func() bool {
		return apierrors.IsNotFound(lab.Kube.Get(m.t.Context(), client.ObjectKeyFromObject(m.object), m.object.DeepCopy()))
	})
	must(m.t, lab.Kube.DeleteAllOf(m.t.Context(), &corev1.ConfigMap{}, client.InNamespace(m.object.Namespace), // as the garbage collector does
		client.MatchingLabels{v1alpha1.LabelSplit: m.object.Name}))
}

// orphan deletes the ClusterSplit, and leaves its relays running. Without the annotation, the deletion would wait.
func (m *mesh) orphan() {
	m.t.Helper()
	m.edit(func(s *v1alpha1.ClusterSplit) {
		metav1.SetMetaDataAnnotation(&s.ObjectMeta, v1alpha1.AnnotationOrphan, "true")
	})
	m.remove()
}

// resolve is the cluster that the Service of a class leads to; "" if there is none.
func (m *mesh) resolve(ctx context.Context, namespace, class string) string {
	var service corev1.Service
	_ = lab.Kube.Get(ctx, client.ObjectKey{Namespace: namespace, Name: "split-" + class}, &service)
	cluster, _, _ := strings.Cut(service.Spec.ExternalName, "."+namespace+".svc.cluster.local")
	return cluster
}

func (m *mesh) warns(text string) {
	m.t.Helper()
	m.await("a warning with "+text, func(is *v1alpha1.ClusterSplitStatus) bool {
		return is.Relays != nil && slices.ContainsFunc(is.Relays.Warnings, func(w string) bool { return strings.Contains(w, text) })
	})
}

// degraded waits until RelaysHealthy and Ready are False, and name a queue with the cause.
func (m *mesh) degraded(queue, cause string) {
	m.t.Helper()
	began := time.Now()
	m.await("the link of "+queue+" is reported with "+cause, func(s *v1alpha1.ClusterSplitStatus) bool {
		return !slices.ContainsFunc([]string{v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady}, func(condition string) bool {
			c := meta.FindStatusCondition(s.Conditions, condition)
			return c.Status != metav1.ConditionFalse || c.Reason != v1alpha1.ReasonRelaysDegraded ||
				!strings.Contains(c.Message, queue) || !strings.Contains(c.Message, cause)
		})
	})
	m.t.Logf("%s was reported after %s", queue, time.Since(began).Round(time.Second))
}

// plan runs warren plan against the live source.
func (s *wholeScene) plan(input []byte, arguments ...string) []byte {
	s.t.Helper()
	at := s.from.target
	arguments = append([]string{"plan", "--management", at.URL, "--username", at.Username}, arguments...)
	command := exec.CommandContext(s.t.Context(), lab.Binary(), arguments...)
	command.Env, command.Stdin = append(os.Environ(), "WARREN_BENCH_PASSWORD="+at.Password), bytes.NewReader(input)
	text, err := command.Output()
	if len(text) == 0 { // a blocked plan has an exit code too
		must(s.t, err)
	}
	return text
}
