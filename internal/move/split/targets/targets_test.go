package targets

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// fixture builds classes and clusters of RabbitMQ 4.1 from the other fields of their spec, in YAML.
type fixture struct {
	t      *testing.T
	schema stored.Schema
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newFixture(t *testing.T) fixture {
	definition, err := os.ReadFile("../../../../config/crd/rabbitmq.warren.dev_workloadclusters.yaml")
	must(t, err)
	schema, err := stored.SchemaOf(definition)
	must(t, err)
	return fixture{t, schema}
}

func (f fixture) class(spec string) v1alpha1.SplitClass {
	template := &v1alpha1.ClusterTemplate{}
	must(f.t, yaml.Unmarshal([]byte(`spec: {version: "4.1", `+spec+`}`), template))
	return v1alpha1.SplitClass{Name: "a", Target: v1alpha1.SplitTarget{Template: template}}
}

func (f fixture) cluster(spec string) *v1alpha1.WorkloadCluster {
	manifest, err := split.Manifest("n", "s", f.class(spec))
	must(f.t, err)
	c := &v1alpha1.WorkloadCluster{}
	must(f.t, f.schema.Into(manifest, c))
	return c
}

func (f fixture) follow(c *v1alpha1.WorkloadCluster, template string) Result {
	followed, err := Apply(c, f.class(template), nil, f.schema)
	must(f.t, err)
	return followed
}

const (
	heartbeat = `{key: heartbeat, value: "30"}`
	relaxed   = `{key: ` + broker.RelaxedRedeclarationKey + `, value: "true"}`
	size128   = `{key: max_message_size, value: "134217728"}`
	size256   = `{key: max_message_size, value: "268435456"}`
)

func config(lines ...string) string { return "config: [" + strings.Join(lines, ", ") + "]" }

var plan = &split.Plan{Relays: &split.Relays{}}

func TestATargetFollowsTheEditsOfItsTemplate(t *testing.T) {
	f := newFixture(t)
	for _, c := range []struct{ name, before, after, live, manifest, want, conflicts, kept string }{
		{name: "a changed field", before: "replicas: 1", after: "replicas: 5", live: "replicas: 1", want: "replicas: 5"},
		{name: "a field that had its default", after: "replicas: 5", want: "replicas: 5"},
		{name: "a removed field gets its default", before: "replicas: 5", live: "replicas: 5"},
		{name: "a removed object", before: "defaults: {queueType: Quorum}", live: "defaults: {queueType: Quorum}"},
		{name: "a direct edit stays", after: "paused: true", live: "replicas: 5", want: "replicas: 5, paused: true", kept: "spec.replicas"},
		{name: "a conflict holds only its field", after: "replicas: 7, paused: true", live: "replicas: 5", want: "replicas: 5, paused: true",
			conflicts: "spec.replicas"},
		{name: "the same quantity in other units", before: "storage: {size: 20480Mi}", after: "storage: {size: 30Gi}",
			live: "storage: {size: 20Gi}", want: "storage: {size: 30Gi}"},
		{name: "a line joins those of Warren", after: config(heartbeat), live: config(relaxed), want: config(relaxed, heartbeat)},
		{name: "a removed line", before: config(heartbeat), live: config(heartbeat, relaxed), want: config(relaxed)},
		{name: "a line of Warren is no direct edit", after: config(size256), live: config(size128), want: config(size256)},
		{name: "a field of a manifest", before: "replicas: 1", after: "replicas: 5", live: "replicas: 1", manifest: `{"spec":{"replicas":1}}`,
			want: "replicas: 1", conflicts: "spec.replicas"},
		{name: "a list of a manifest", after: config(heartbeat), manifest: `{"spec":{"config":[]}}`, conflicts: "spec.config.heartbeat"},
	} {
		live := f.cluster(c.live)
		must(t, RecordNeeds(live, f.class(c.before), plan))
		must(t, RecordTemplate(live, f.class(c.before), nil))
		live.Annotations[corev1.LastAppliedConfigAnnotation] = c.manifest

		got := f.follow(live, c.after)

		if !equality.Semantic.DeepEqual(got.Cluster.Spec, f.cluster(c.want).Spec) {
			t.Errorf("%s: the spec is %+v", c.name, got.Cluster.Spec)
		}
		if strings.Join(got.Conflicts, " ") != c.conflicts || strings.Join(got.Kept, " ") != c.kept {
			t.Errorf("%s: %q conflict, and %q are kept", c.name, got.Conflicts, got.Kept)
		}
		if again := f.follow(got.Cluster, c.after); !reflect.DeepEqual(again.Cluster, got.Cluster) {
			t.Errorf("%s: the next reconcile changes the cluster again", c.name)
		}
		if reverted := f.follow(got.Cluster, c.before); Pending(reverted.Cluster, f.class(c.before), nil) {
			t.Errorf("%s: %q still conflict after a revert", c.name, reverted.Conflicts)
		}
	}
}

func TestATargetOfAnEarlierReleaseKeepsItsSpec(t *testing.T) {
	f := newFixture(t)
	live := f.cluster("replicas: 1")

	got := f.follow(live, "replicas: 5")

	if !reflect.DeepEqual(got.Cluster.Spec, live.Spec) || fmt.Sprint(got.Kept) != "[spec.replicas]" {
		t.Errorf("%q changed, and %q are kept", got.Changed, got.Kept)
	}
}

func TestAnInvalidTemplateIsRejected(t *testing.T) {
	f := newFixture(t)
	live := f.follow(f.cluster(""), "").Cluster
	for _, template := range []string{"nonsense: 1", config(`{key: nonsense, value: "1"}`)} {
		if _, err := Apply(live, f.class(template), nil, f.schema); err == nil || !strings.Contains(err.Error(), "nonsense") {
			t.Errorf("%s: got %v", template, err)
		}
	}
}

func TestWhatATargetKeepsAfterAnApply(t *testing.T) {
	f := newFixture(t)
	strict := strings.Replace(relaxed, "true", "false", 1)
	for _, c := range []struct {
		name, before, applied, want string
		overridden                  int
	}{
		{name: "only needed lines", before: config(heartbeat, relaxed, size256), want: config(relaxed, size256)},
		{name: "only needed plugins", before: "plugins: [rabbitmq_shovel, rabbitmq_top]", want: "plugins: [rabbitmq_shovel]"},
		{name: "nothing that it did not have"},
		{name: "no line that contradicts the plan", before: config(strict)},
		{name: "a larger size", before: config(size128), applied: config(size256), want: config(size256)},
		{name: "contradictions", before: config(relaxed, size256), applied: config(strict, size128), want: config(strict, size128), overridden: 2},
	} {
		before := f.cluster(c.before)
		must(t, RecordNeeds(before, v1alpha1.SplitClass{}, plan))
		after := f.cluster(c.applied)
		after.Annotations = before.Annotations

		desired.AddNeeds(after)

		if !reflect.DeepEqual(after.Spec, f.cluster(c.want).Spec) || len(Overridden(after)) != c.overridden {
			t.Errorf("%s: got %v and %v, with %q", c.name, after.Spec.Config, after.Spec.Plugins, Overridden(after))
		}
	}
}

func TestWhatATargetHasInheritedIsRecordedOnce(t *testing.T) {
	f := newFixture(t)
	class := f.class("plugins: [rabbitmq_mqtt], " + config(heartbeat))
	c := f.cluster("plugins: [rabbitmq_mqtt, rabbitmq_stomp, rabbitmq_top], " +
		config(heartbeat, `{key: consumer_timeout, value: "9"}`, `{key: log.console.level, value: debug}`))

	must(t, RecordNeeds(c, class, plan))
	c.Spec.Plugins = append(c.Spec.Plugins, "rabbitmq_stream")
	must(t, RecordNeeds(c, class, plan))

	const want = `{"config":[{"key":"consumer_timeout","value":"9"}],"plugins":["rabbitmq_stomp"]}`
	if got := c.Annotations[v1alpha1.AnnotationSplitNeeds]; got != want {
		t.Errorf("got %s", got)
	}
}

func TestNoInvalidNeedIsAdded(t *testing.T) {
	c := newFixture(t).cluster("")
	c.Annotations = map[string]string{v1alpha1.AnnotationSplitNeeds: `{"plugins": ["gone"], "config": [{"key": "gone", "value": "1"},
		{"key": "two\nlines", "value": "1", "unchecked": true}]}`}

	desired.AddNeeds(c)

	if len(c.Spec.Config)+len(c.Spec.Plugins) > 0 {
		t.Errorf("got %v and %v", c.Spec.Config, c.Spec.Plugins)
	}
}
