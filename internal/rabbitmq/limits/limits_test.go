package limits

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func limited(edit func(*v1alpha1.WorkloadCluster)) *v1alpha1.WorkloadCluster {
	n := func(i int32) *int32 { return &i }
	c := &v1alpha1.WorkloadCluster{}
	c.Spec.Limits = &v1alpha1.LimitsSpec{
		VHosts: []v1alpha1.VHostLimits{{Name: "/", MaxConnections: n(100)}, {Name: "a b", MaxQueues: n(0)}},
		Users:  []v1alpha1.UserLimits{{Name: "app", MaxChannels: n(5)}},
	}
	if edit != nil {
		edit(c)
	}
	return c
}

func TestPlanLimits(t *testing.T) {
	slash, ab := broker.Limit{Of: "/", Name: broker.MaxConnections, Value: 100}, broker.Limit{Of: "a b", Name: broker.MaxQueues}
	app := broker.Limit{OfUser: true, Of: "app", Name: broker.MaxChannels, Value: 5}
	other, drifted := broker.Limit{Of: "other", Name: broker.MaxQueues, Value: 3}, slash
	drifted.Value = 7
	all := []string{"user app max-channels", "vhost / max-connections", "vhost a b max-queues"}
	vhosts, users := []string{"/", "a b", "other"}, []string{"app", "warren"}
	owning := func(names ...string) func(*v1alpha1.WorkloadCluster) {
		return func(c *v1alpha1.WorkloadCluster) { c.Status.Limits = names }
	}
	without := func(names ...string) func(*v1alpha1.WorkloadCluster) {
		return func(c *v1alpha1.WorkloadCluster) { c.Spec.Limits, c.Status.Limits = nil, names }
	}
	for _, c := range []struct {
		name string
		edit func(*v1alpha1.WorkloadCluster)
		have Seen
		want Plan
	}{
		{"what is new is recorded first", nil, Seen{VHosts: vhosts, Users: users}, Plan{Owned: all, Recorded: true}},
		{"what is recorded is set", owning(all...), Seen{VHosts: vhosts, Users: users}, Plan{Put: []broker.Limit{slash, ab, app}, Owned: all}},
		{"at rest", owning(all...), Seen{Limits: []broker.Limit{slash, ab, other, app}}, Plan{Owned: all}},
		{"drift is put back", owning(all...), Seen{Limits: []broker.Limit{drifted, ab, app}, VHosts: vhosts, Users: users}, Plan{Put: []broker.Limit{slash}, Owned: all}},
		{"what somebody else has set stays theirs", nil, Seen{Limits: []broker.Limit{slash, ab, app}}, Plan{}},
		{"and is not removed", without(), Seen{Limits: []broker.Limit{slash, ab, app}}, Plan{}},
		{"until it has to be changed", nil, Seen{Limits: []broker.Limit{drifted, ab, app}, VHosts: vhosts, Users: users}, Plan{Owned: all[1:2], Recorded: true}},
		{"what the spec says no more goes, and stays recorded until then", without(all[1]), Seen{Limits: []broker.Limit{drifted, ab, other}}, Plan{Delete: []broker.Limit{drifted}, Owned: all[1:2]}},
		{"what is gone is forgotten", without(all...), Seen{Limits: []broker.Limit{other}}, Plan{}},
		{"nothing is made for what does not exist", owning(all[0]), Seen{VHosts: []string{"/"}, Users: []string{"warren"}},
			Plan{Owned: all[:2], Recorded: true, Absent: []string{`user "app"`, `vhost "a b"`}}},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster := limited(c.edit)
			if got := PlanLimits(cluster, c.have); !reflect.DeepEqual(got, c.want) {
				t.Errorf("%+v\nwant %+v", got, c.want)
			}
			if needed := c.have.NamesNeeded(cluster); needed != (c.have.VHosts != nil) {
				t.Errorf("names needed: %v", needed)
			}
		})
	}
	said := Plan{Put: []broker.Limit{slash}, Delete: []broker.Limit{app}}.Describe()
	if !strings.Contains(said, "set vhost / max-connections to 100") || !strings.Contains(said, "remove user app max-channels") {
		t.Errorf("%q", said)
	}
	if !slices.IsSorted(all) {
		t.Error("the record is not sorted")
	}
}
