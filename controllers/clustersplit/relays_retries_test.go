package clustersplit

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// oneUser is a broker with the user app. Its listing can be older than its current permission.
type oneUser struct {
	broker.Client
	listed     broker.Login
	listingErr error
	current    broker.Permission
}

func (b *oneUser) VHosts(context.Context) ([]string, error) { return []string{"/"}, nil }

func (b *oneUser) Logins(context.Context) (map[string]broker.Login, error) {
	return map[string]broker.Login{"app": b.listed}, b.listingErr
}

func (b *oneUser) AllPermissions(context.Context) (map[string]broker.Login, error) {
	return map[string]broker.Login{"app": {Permissions: []broker.Permission{b.current}}}, nil
}

func (b *oneUser) PermissionsOf(context.Context, string) ([]broker.Permission, error) {
	return []broker.Permission{b.current}, nil
}

func (b *oneUser) PutPermission(_ context.Context, _ string, permission broker.Permission) error {
	b.current = permission
	return nil
}

func TestInletGrantsAreMaintained(t *testing.T) {
	scoped := broker.Permission{VHost: "/", Write: "^ev$", Read: ".*"}
	reading := &relay.VHost{Consumers: map[string][]broker.Consumer{"q": {{User: "app"}}}, Vhost: &topology.Vhost{Name: "/",
		Queues: []broker.Queue{{Name: "q"}}, Exchanges: []broker.Exchange{{Name: "ev", Type: "topic"}},
		Bindings: []broker.Binding{{Source: "ev", Destination: "q", RoutingKey: "#"}}}}
	restrict := func(b *oneUser) {
		b.listed.TopicPermissions = []broker.TopicPermission{{VHost: "/", Exchange: "ev", Write: "^a"}}
	}

	for name, c := range map[string]struct {
		change         func(*oneUser)
		accepted       []string
		granted, holds bool
	}{
		"a scoped user":             {granted: true},
		"a scoped user's waiver":    {accepted: []string{"retries:app"}},
		"a denied consumer":         {change: restrict, holds: true},
		"a denied consumer, waived": {change: restrict, accepted: []string{"retries:app"}},
		"a revocation meanwhile":    {change: func(b *oneUser) { b.current.Write = "" }},
		"a withheld listing":        {change: func(b *oneUser) { b.listingErr = &broker.Error{Kind: broker.Unauthorized} }},
		"a failed listing":          {change: func(b *oneUser) { b.listingErr = context.DeadlineExceeded }, holds: true},
	} {
		api := &oneUser{current: scoped, listed: broker.Login{Permissions: []broker.Permission{scoped}}}
		if c.change != nil {
			c.change(api)
		}
		before := api.current
		s := &v1alpha1.ClusterSplit{Spec: v1alpha1.ClusterSplitSpec{AcceptedDifferences: c.accepted}}
		all := members{{End: reconciler.End{Broker: observe.Alone(api, time.Now)},
			seen: &relay.Cluster{VHosts: map[string]*relay.VHost{"/": reading}}}}

		hold := new(Reconciler).permitRetries(t.Context(), s, all, nil).obstacle()
		if strings.Contains(api.current.Write, "warren-") != c.granted || (hold != "") != c.holds {
			t.Errorf("%s: the permission is %q, and cutovers wait for %q", name, api.current.Write, hold)
		}

		err := revokeRetries(t.Context(), api, relay.Owner(s))
		if err != nil || api.current != before {
			t.Errorf("%s: a revocation leaves %q: %v", name, api.current.Write, err)
		}
	}
}
