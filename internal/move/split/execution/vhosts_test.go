package execution

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/planner"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestASplitWithoutASourceLeavesTheVHostsOfOthers(t *testing.T) {
	for name, c := range map[string]struct {
		shared           bool
		listed, approved []string
		want             string
	}{
		"its own targets":       {want: "/ both ours theirs"},
		"a shared target":       {shared: true, want: "/ both ours"},
		"a class lists it":      {shared: true, listed: []string{"theirs"}, want: "/ both ours theirs"},
		"after the approval":    {shared: true, approved: []string{"/"}, want: "/ ours"},
		"it was approved first": {shared: true, approved: []string{"/", "theirs"}, want: "/ ours theirs"},
	} {
		r := newRetired(t)
		r.s.Spec.Source = v1alpha1.SplitSource{}
		r.s.Spec.Classes[0].VHosts = c.listed

		in := split.Read(r.s.Spec, r.s.Namespace)
		in.Layout = &split.Layout{NoSource: true, Sourceless: true, Homes: map[string]split.Source{}, Shared: map[string]bool{"n/b": c.shared}}
		if c.approved != nil {
			r.approved.WithoutQueues = c.approved
			in.Layout.Approved = r.approved
		}
		for key, vhost := range map[string]string{"n/a": "ours", "n/b": "theirs"} {
			home := *r.clusters[key]
			home.Has.Exchanges = append(home.Has.Exchanges, broker.Exchange{VHost: vhost}, broker.Exchange{VHost: "both"})
			in.Layout.Homes[key] = home
		}

		if got := strings.Join(planner.Make(in).VHosts(), " "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
