package desired

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const privateLine = "event_exchange.vhost = warren-events\n"

// targetWithEvents returns a cluster that a split has created with the event plugin.
func targetWithEvents() *v1alpha1.WorkloadCluster {
	c := &v1alpha1.WorkloadCluster{}
	c.Name = "orders"
	c.Labels = map[string]string{v1alpha1.LabelSplit: "split"}
	c.Spec.Plugins = []string{broker.EventPlugin}
	return c
}

func TestWhichClustersHavePrivateEvents(t *testing.T) {
	vhost := func(name string) []v1alpha1.ConfigLine {
		return []v1alpha1.ConfigLine{{Key: broker.KeyEventVHost, Value: name}}
	}
	for name, c := range map[string]struct {
		change func(*Input)
		want   bool
	}{
		"a target from a template": {func(*Input) {}, true},
		"without the plugin":       {func(in *Input) { in.Cluster.Spec.Plugins = nil }, false},
		"another cluster":          {func(in *Input) { in.Cluster.Labels = nil }, false},
		"another cluster that asks": {func(in *Input) {
			in.Cluster.Labels = nil
			in.Cluster.Spec.Config = vhost(broker.PrivateEventVHost)
		}, true},
		"a vhost in config":     {func(in *Input) { in.Cluster.Spec.Config = vhost("/") }, false},
		"a vhost in configFrom": {func(in *Input) { in.Lines = []broker.ConfigLine{{Key: broker.KeyEventVHost, Value: "/"}} }, false},
		"a vhost in advancedConfig": {func(in *Input) {
			in.Cluster.Spec.AdvancedConfig = `[{rabbitmq_event_exchange, [{vhost, <<"/">>}]}].`
		}, false},
	} {
		in := Input{Cluster: targetWithEvents()}
		c.change(&in)
		if got := (Configuration{files: filesOf(in)}).HasPrivateEvents(in.Cluster); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestPrivateEventsRestartNoPod(t *testing.T) {
	target, other := Input{Cluster: targetWithEvents()}, Input{Cluster: targetWithEvents()}
	other.Cluster.Labels = nil

	if !strings.Contains(sizeHint(target), privateLine) || strings.Contains(sizeHint(other), privateLine) {
		t.Errorf("a target reads %q, and another cluster %q", sizeHint(target), sizeHint(other))
	}
	if filesOf(target).hash("") != filesOf(other).hash("") {
		t.Error("the line changes the revision")
	}
}

func TestAPendingUpdateDoesNotHoldPrivateEvents(t *testing.T) {
	const hint = "cluster_formation.target_cluster_size_hint = 3\n"
	c := targetWithEvents()
	key := object.Key{Kind: "ConfigMap", Name: ConfigMapName(c.Name)}
	live := map[object.Key]object.Object{key: &corev1.ConfigMap{Data: map[string]string{keySizeHint: hint, keyConfig: "held"}}}
	pending := Update{Pending: "template"}

	edits := pending.KeepEventsPrivate(c, live)
	if len(edits) != 1 {
		t.Fatalf("got %d edits", len(edits))
	}
	if got := edits[0].After.(*corev1.ConfigMap).Data; got[keySizeHint] != hint+privateLine || got[keyConfig] != "held" {
		t.Errorf("the ConfigMap gets %q", got)
	}

	live[key] = edits[0].After
	if again := pending.KeepEventsPrivate(c, live); len(again) > 0 {
		t.Error("the edit is repeated")
	}
}
