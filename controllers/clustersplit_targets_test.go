//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// templatedSplit is an approved split with relays whose one target comes from a template. Its manifests are applied with kubectl.
type templatedSplit struct {
	t         *testing.T
	s         *v1alpha1.ClusterSplit
	target    *v1alpha1.WorkloadCluster
	directory string
}

func newTemplatedSplit(t *testing.T) *templatedSplit {
	namespace := newNamespace(t)
	g := &templatedSplit{t: t, s: newSplit(namespace), target: newCluster(namespace, "all", "4.3"), directory: t.TempDir()}
	must(t, clientcmd.WriteToFile(clientcmdapi.Config{
		Clusters:       map[string]*clientcmdapi.Cluster{"test": {Server: superuser.Host, CertificateAuthorityData: superuser.CAData}},
		AuthInfos:      map[string]*clientcmdapi.AuthInfo{"test": {ClientCertificateData: superuser.CertData, ClientKeyData: superuser.KeyData}},
		Contexts:       map[string]*clientcmdapi.Context{"test": {Cluster: "test", AuthInfo: "test", Namespace: namespace}},
		CurrentContext: "test",
	}, filepath.Join(g.directory, "config")))

	outside(t, namespace, "outside", brokertest.V3).AddQueue(broker.Queue{VHost: "/", Name: "mail", Durable: true})
	must(t, kube.Create(t.Context(), connectionSecret(namespace, "outside."+namespace+".svc:15671", "secret")))
	g.applyTemplate("")
	splitIs(t, g.s, v1alpha1.ConditionExecutable, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "")
	approve(t, g.s)
	g.renders(broker.RelaxedRedeclarationKey)
	return g
}

func (g *templatedSplit) apply(kind, name, spec string, flags ...string) {
	g.t.Helper()
	arguments := []string{"--kubeconfig", filepath.Join(g.directory, "config"), "--cache-dir", g.directory, "apply", "--validate=false", "-f-"}
	command := exec.CommandContext(g.t.Context(), filepath.Join(os.Getenv("KUBEBUILDER_ASSETS"), "kubectl"), append(arguments, flags...)...)
	command.Stdin = strings.NewReader(fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {name: %s}\nspec: {%s}", v1alpha1.GroupVersion, kind, name, spec))
	if output, err := command.CombinedOutput(); err != nil {
		g.t.Fatalf("%v: %s", err, output)
	}
}

func (g *templatedSplit) applyTemplate(fields string) {
	g.apply("ClusterSplit", g.s.Name, `source: {connectionSecretRef: {name: outside}}, allowUnmirrored: true, classes: [{name: all, `+
		`queues: [".*"], target: {template: {spec: {version: "4.3", replicas: 1, `+fields+`}}}}]`)
}

func (g *templatedSplit) applyTarget(fields string, flags ...string) {
	g.apply("WorkloadCluster", g.target.Name, `workloadClass: all, version: "4.3", `+fields, flags...)
}

// reports waits for the condition TargetsInSync, and reads the target again.
func (g *templatedSplit) reports(is metav1.ConditionStatus, reason, text string) {
	g.t.Helper()
	splitIs(g.t, g.s, v1alpha1.ConditionTargetsInSync, is, reason, text)
	must(g.t, get(g.t, g.s.Namespace, g.target.Name, g.target))
}

// renders waits until the target has reconciled its spec into files with these texts. It returns the StatefulSet.
func (g *templatedSplit) renders(texts ...string) *appsv1.StatefulSet {
	g.t.Helper()
	set := &appsv1.StatefulSet{}
	eventually(g.t, "the target is reconciled", func() error {
		var files corev1.ConfigMap
		if err := errors.Join(get(g.t, g.s.Namespace, "all", g.target), get(g.t, g.s.Namespace, desired.ConfigMapName("all"), &files)); err != nil {
			return err
		}

		absent := func(text string) bool { return !strings.Contains(fmt.Sprint(files.Data), text) }
		if g.target.Status.ObservedGeneration != g.target.Generation || slices.ContainsFunc(texts, absent) {
			return fmt.Errorf("generation %d has the files %v", g.target.Status.ObservedGeneration, files.Data)
		}
		return get(g.t, g.s.Namespace, "all", set)
	})
	return set
}

func TestATargetFollowsItsTemplate(t *testing.T) {
	t.Parallel()
	g := newTemplatedSplit(t)
	const line = `config: [{key: heartbeat, value: "17"}]`

	edit(t, g.target, func() { g.target.Spec.Resources.Limits.Memory = *quantity("5Gi") })
	g.applyTemplate(line)
	g.reports(metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "kept: spec.resources.limits.memory of WorkloadCluster all")
	g.renders("heartbeat = 17", broker.RelaxedRedeclarationKey)

	// None of the following commits may change the spec.
	generation := g.target.Generation
	g.applyTemplate(line + ", resources: {limits: {memory: 6Gi}}")
	g.reports(metav1.ConditionFalse, v1alpha1.ReasonTemplateConflict, "spec.resources.limits.memory")
	g.applyTemplate("defaults: {queueType: Stream}")
	g.reports(metav1.ConditionFalse, v1alpha1.ReasonTemplateRejected, "spec.defaults.queueType")
	g.applyTarget(line, "--server-side")
	g.applyTemplate(strings.Replace(line, "17", "18", 1))
	g.reports(metav1.ConditionFalse, v1alpha1.ReasonTemplateConflict, "spec.config.heartbeat")
	edit(t, g.s, func() { g.s.Spec.Paused = true })
	g.applyTemplate(line + ", defaults: {queueType: Quorum}")
	g.reports(metav1.ConditionFalse, v1alpha1.ReasonPaused, "all")

	// With empty annotations, the target is like that of an earlier release.
	needs := g.target.Annotations[v1alpha1.AnnotationSplitNeeds]
	edit(t, g.target, func() {
		g.target.Annotations = map[string]string{v1alpha1.AnnotationSplitNeeds: "", v1alpha1.AnnotationAppliedTemplate: ""}
	})
	edit(t, g.s, func() { g.s.Spec.Paused = false })
	g.reports(metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "spec.defaults")
	if g.target.Generation != generation {
		t.Errorf("the spec has changed to %+v", g.target.Spec)
	}
	eventually(t, "the needs are recorded again", func() error {
		must(t, get(t, g.s.Namespace, "all", g.target))
		if got := g.target.Annotations[v1alpha1.AnnotationSplitNeeds]; got != needs {
			return fmt.Errorf("got %s, want %s", got, needs)
		}
		return nil
	})
}

func TestAnApplyCannotRemoveWhatASplitNeeds(t *testing.T) {
	t.Parallel()
	g := newTemplatedSplit(t)
	needed := []string{broker.RelaxedRedeclarationKey + " = true", "max_message_size = 134217728", "rabbitmq_shovel", broker.EventPlugin}
	before := g.renders(needed...)
	generation := g.target.Generation

	// The deletion policy adds a finalizer in the middle of the same reconcile.
	g.applyTarget("config: [], plugins: [], storage: {deletionPolicy: Delete}")
	after := g.renders(needed...)
	if after.Generation != before.Generation {
		t.Errorf("the StatefulSet went from generation %d to %d", before.Generation, after.Generation)
	}

	g.applyTarget(`config: [{key: heartbeat, value: "17"}]`)
	g.renders(append(needed, "heartbeat = 17")...)
	g.applyTemplate("defaults: {queueType: Quorum}")
	g.reports(metav1.ConditionTrue, v1alpha1.ReasonAsExpected, "spec.config.heartbeat")
	if spec := g.target.Spec; len(spec.Config)+len(spec.Plugins) != 1 || g.target.Generation != generation+3 {
		t.Errorf("three commits gave generation %d, with %v and %v", g.target.Generation, spec.Config, spec.Plugins)
	}

	g.applyTarget(`config: [{key: max_message_size, value: "1024"}]`)
	g.reports(metav1.ConditionFalse, v1alpha1.ReasonSettingOverridden, "max_message_size = 1024")
}

func TestAReplacementCannotRemoveWhatASplitNeeds(t *testing.T) {
	t.Parallel()
	g := newTemplatedSplit(t)
	needed := []string{broker.RelaxedRedeclarationKey + " = true", "max_message_size = 134217728", "rabbitmq_shovel"}
	before := g.renders(needed...)
	original := g.target.DeepCopy()

	// An update without annotations and labels is what kubectl replace sends.
	edit(t, g.target, func() {
		g.target.Annotations = nil
		g.target.Labels = nil
		g.target.Spec.Config = nil
		g.target.Spec.Plugins = nil
	})
	if after := g.renders(needed...); after.Generation != before.Generation {
		t.Errorf("the StatefulSet went from generation %d to %d", before.Generation, after.Generation)
	}
	if !maps.Equal(g.target.Annotations, original.Annotations) || !maps.Equal(g.target.Labels, original.Labels) {
		t.Errorf("the target has the annotations %v and the labels %v", g.target.Annotations, g.target.Labels)
	}

	g.applyTemplate(`config: [{key: heartbeat, value: "17"}]`)
	g.renders(append(needed, "heartbeat = 17")...)
}

func TestRelaysWaitWhileQueuesAreReplaced(t *testing.T) {
	t.Parallel()
	r := newRelayedSplit(t)
	approve(t, r.s)
	r.is(v1alpha1.ConditionRelaysHealthy, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)

	r.servers["runtime"].AddExchange(closure.Exclusive("warren-0123456789ab-0123456789abcdef", nil).Marker("/"))

	r.is(v1alpha1.ConditionRelaysHealthy, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded)
	splitIs(t, r.s, v1alpha1.ConditionRelaysHealthy, metav1.ConditionFalse, v1alpha1.ReasonRelaysDegraded, "a QueueMigration is replacing")
}
