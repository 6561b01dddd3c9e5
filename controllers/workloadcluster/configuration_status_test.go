package workloadcluster

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
)

func TestWhatBecomesOfAConfiguration(t *testing.T) {
	failure := BootFailure{Pod: "runtime-2", Why: "it ended 2 times", Said: "no such thing"}
	running := func(in *state, revisions ...string) {
		for i, revision := range revisions {
			in.Pods[i].Annotations = map[string]string{"rabbitmq.warren.dev/config": revision}
		}
	}
	before := &v1alpha1.ConfigurationStatus{Revision: "a", LastGood: "a"}
	taken := &v1alpha1.TakenBackConfiguration{Revision: "b", Generation: 2, Pod: "runtime-2", Reason: "it crashed"}
	for _, c := range []struct {
		name string
		edit func(*state)
		want string // revision, last good, taken back
		says string
	}{
		{"not known yet", func(in *state) {}, "nil", ""},
		{"every node has it", func(in *state) {
			in.Configuration = desired.Configuration{Wanted: "a", Revision: "a"}
			running(in, "a", "a", "a")
		}, "a a -", ""},
		{"on its way", func(in *state) {
			in.Configuration, in.Object.Status.Configuration = desired.Configuration{Wanted: "b", Revision: "b"}, before
			running(in, "a", "a", "b")
		}, "b a -", ""},
		{"the first node fails", func(in *state) {
			in.Configuration, in.Object.Status.Configuration = desired.Configuration{Wanted: "b", Revision: "b", CanGoBack: true}, before
			in.BootFailure = failure
		}, "b a b", "ConfigurationTakenBack: the configuration of generation 3 was rolled back, because the node in pod runtime-2 did not start with it (it ended 2 times: no such thing)"},
		{"nothing to go back to", func(in *state) {
			in.Configuration, in.Object.Status.Configuration = desired.Configuration{Wanted: "b", Revision: "b"}, before
			in.BootFailure = failure
		}, "b a -", ""},
		{"it stays taken back", func(in *state) {
			in.Object.Status.Configuration = &v1alpha1.ConfigurationStatus{Revision: "b", LastGood: "a", TakenBack: taken}
			in.Configuration = desired.Configuration{Wanted: "b", Revision: "a", TakenBack: true, CanGoBack: true}
			running(in, "a", "a", "a")
		}, "a a b", "of generation 2"},
		{"until the spec says something else", func(in *state) {
			in.Object.Status.Configuration = &v1alpha1.ConfigurationStatus{Revision: "a", LastGood: "a", TakenBack: taken}
			in.Configuration = desired.Configuration{Wanted: "c", Revision: "c", CanGoBack: true}
		}, "c a -", ""},
		{"a spec that is refused changes nothing", func(in *state) {
			in.Object.Status.Configuration = &v1alpha1.ConfigurationStatus{Revision: "a", LastGood: "a", TakenBack: taken}
		}, "a a b", "of generation 2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			status := ForCluster(healthy(func(in *state) { in.Rollout.Verb = gate.Rest }, c.edit), noon)
			got := "nil"
			if is := status.Configuration; is != nil {
				got = is.Revision + " " + is.LastGood + " -"
				if is.TakenBack != nil {
					got = is.Revision + " " + is.LastGood + " " + is.TakenBack.Revision
				}
			}
			if got != c.want {
				t.Errorf("%s, want %s", got, c.want)
			}
			said := ""
			for _, condition := range status.Conditions {
				if condition.Type == v1alpha1.ConditionReconciled && condition.Status != "True" {
					said = condition.Reason + ": " + condition.Message
				}
			}
			if c.says == "" && said != "" || !strings.Contains(said, c.says) {
				t.Errorf("%q, want %q", said, c.says)
			}
		})
	}
}
