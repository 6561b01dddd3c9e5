package clustersplit

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

var errRefused = errors.New("the call has failed")

// refusing is a client whose calls of one method fail.
type refusing struct {
	broker.Client
	method string
}

func (c refusing) WhoAmI(ctx context.Context) (broker.User, error) {
	if c.method == "WhoAmI" {
		return broker.User{}, errRefused
	}
	return broker.User{Name: "warren"}, nil
}

func (c refusing) PutVHost(ctx context.Context, name string) error {
	if c.method == "PutVHost" {
		return errRefused
	}
	return c.Client.PutVHost(ctx, name)
}

func (c refusing) PermitAll(ctx context.Context, user, vhost string) error {
	if c.method == "PermitAll" {
		return errRefused
	}
	return c.Client.PermitAll(ctx, user, vhost)
}

func (c refusing) Logins(ctx context.Context) (map[string]broker.Login, error) {
	if c.method == "Logins" {
		return nil, errRefused
	}
	return c.Client.Logins(ctx)
}

func (c refusing) Users(ctx context.Context) ([]broker.User, error) {
	if c.method == "Users" {
		return nil, errRefused
	}
	return c.Client.Users(ctx)
}

func (c refusing) DeleteUser(ctx context.Context, name string) error {
	if c.method == "DeleteUser" {
		return errRefused
	}
	return c.Client.DeleteUser(ctx, name)
}

func someSplit() *v1alpha1.ClusterSplit {
	return &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "split"}}
}

func TestAFailureToAddAVHostIsReported(t *testing.T) {
	for _, method := range []string{"WhoAmI", "PutVHost", "PermitAll"} {
		m, _ := fakeMember(t, "a")
		m.Client = refusing{m.Client, method}

		if err := m.addVHosts(t.Context(), someSplit(), nil); err != nil {
			t.Errorf("without a vhost to add, %s is called: %v", method, err)
		}
		if err := m.addVHosts(t.Context(), someSplit(), []string{"new"}); !errors.Is(err, errRefused) {
			t.Errorf("when %s fails, the result is %v", method, err)
		}
	}
}

func TestOnlyLinkUsersWithoutAVHostAreDropped(t *testing.T) {
	s := someSplit()
	idle, running := relay.Owner(s)+"idle", relay.Owner(s)+"running"

	for name, c := range map[string]struct {
		deleted []string
		fails   string
		left    []string
	}{
		"a deleted vhost":   {deleted: []string{"old"}, left: []string{"app", "guest", running}},
		"no deleted vhost":  {left: []string{"app", "guest", idle, running}},
		"a failed listing":  {deleted: []string{"old"}, fails: "Logins", left: []string{"app", "guest", idle, running}},
		"a failed deletion": {deleted: []string{"old"}, fails: "DeleteUser", left: []string{"app", "guest", idle, running}},
	} {
		m, _ := fakeMember(t, "a")
		for _, user := range []string{"app", idle, running} {
			check(t, m.PutUserHash(t.Context(), broker.User{Name: user, Hash: someHash}))
		}
		check(t, m.PermitAll(t.Context(), running, "/"))

		faulty := *m
		faulty.Client = refusing{m.Client, c.fails}
		err := faulty.dropLinkUsers(t.Context(), s, c.deleted)

		left := slices.Sorted(maps.Keys(loginsOn(t, m)))
		if !slices.Equal(left, c.left) || (err != nil) != (c.fails != "") {
			t.Errorf("%s: the users are %q, and the failure is %v", name, left, err)
		}
	}
}
