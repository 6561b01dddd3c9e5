package clustersplit

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/follow"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

func clusterWithUsers(key string, users ...string) *follow.Cluster {
	c := &follow.Cluster{Key: key, Identity: "id", Logins: map[string]broker.Login{},
		VHosts: map[string]*follow.VHost{"v": {Vhost: &topology.Vhost{}, Marked: true}}}
	for _, user := range users {
		c.Logins[user] = broker.Login{Permissions: []broker.Permission{{VHost: "v"}}}
	}
	return c
}

// afterReadings returns a running split whose reconciler has read each pair of source and target.
func afterReadings(readings ...[2]*follow.Cluster) (*Reconciler, *v1alpha1.ClusterSplit) {
	state := &following{}
	for _, clusters := range readings {
		state.record = follow.Next(follow.Input{Clusters: clusters[:], VHosts: []string{"v"}, Record: state.record}).Record
	}

	s := &v1alpha1.ClusterSplit{Status: v1alpha1.ClusterSplitStatus{Classes: []v1alpha1.SplitClassStatus{{Name: "a"}}}}
	r := &Reconciler{}
	r.following.Set(s.UID, state)
	return r, s
}

func TestAnImportLeavesOutWhatFollowsOrWasDeleted(t *testing.T) {
	target := clusterWithUsers("a", "kept")
	r, s := afterReadings([2]*follow.Cluster{clusterWithUsers(relay.Source, "kept", "deleted"), target},
		[2]*follow.Cluster{clusterWithUsers(relay.Source, "kept"), target})
	all := definitions.Document{Users: []definitions.User{{Name: "kept"}, {Name: "deleted"}, {Name: "new"}},
		Policies: []broker.Policy{{VHost: "v", Name: "unchecked"}}, Exchanges: []broker.Exchange{{VHost: "v", Name: "events"}}}

	got, err := r.withoutFollowed(t.Context(), s, &split.Sent{Key: "a", From: []string{relay.Source}}, all)
	want := definitions.Document{Users: []definitions.User{{Name: "new"}}, Exchanges: all.Exchanges}
	if err != nil || !slices.Equal(got.Objects(), want.Objects()) {
		t.Errorf("the import has %v: %v", got.Objects(), err)
	}
}

func TestThePlanDoesNotReplaceTheLimitOfAWipedTarget(t *testing.T) {
	source := clusterWithUsers(relay.Source)
	target := clusterWithUsers("a")
	target.Limits = []broker.Limit{{Of: "v", Name: broker.MaxConnections, Value: 500}}
	wiped := clusterWithUsers("a")
	wiped.Identity = "another"
	r, s := afterReadings([2]*follow.Cluster{source, target}, [2]*follow.Cluster{source, wiped})

	planned := []broker.Limit{{Of: "v", Name: broker.MaxConnections, Value: 10}, {Of: "v", Name: broker.MaxQueues, Value: 10}}
	got, err := r.unfollowedLimits(t.Context(), s, &split.Sent{Key: "a", Limits: planned})
	if err != nil || !slices.Equal(got, planned[1:]) {
		t.Errorf("the plan sets %v: %v", got, err)
	}
}
