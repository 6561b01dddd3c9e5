package broker_test

import (
	"context"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// testAccounts: what the change of an administrator's password rests on. It is in force when the broker has answered, and nothing else
// of the user changes.
func testAccounts(t *testing.T, s *subject) {
	ctx := context.Background()
	admin := s.client(t)
	const name = prefix + "admin ö"
	t.Cleanup(func() {
		if err := admin.DeleteUser(ctx, name); err != nil && !broker.IsNotFound(err) {
			t.Errorf("clean up: %v", err)
		}
	})
	as := func(password string) broker.Client {
		target := s.target()
		target.Username, target.Password = name, password
		return connect(t, target, s.options())
	}
	refused := func(password string) {
		t.Helper()
		_, err := as(password).WhoAmI(ctx)
		s.wantKind(t, err, broker.Unauthorized)
	}
	if me, err := admin.WhoAmI(ctx); err != nil || me.Name != s.username || !slices.Contains(me.Tags, broker.Administrator) {
		t.Errorf("%+v, %v", me, err)
	}
	refused("anything")
	must(t, admin.PutUser(ctx, broker.User{Name: name, Password: "first", Tags: []string{broker.Administrator}}))
	limit := broker.Limit{OfUser: true, Of: name, Name: broker.MaxChannels, Value: 7}
	must(t, admin.PutLimit(ctx, limit))
	must(t, admin.PermitAll(ctx, name, "/"))
	refused("wrong")
	refused("")
	if me, err := as("first").WhoAmI(ctx); err != nil || me.Name != name || !slices.Equal(me.Tags, []string{broker.Administrator}) {
		t.Errorf("%+v, %v", me, err)
	}
	t.Run("D4-an-administrator-changes-its-own-password", func(t *testing.T) {
		passwords := []string{"first", `a "quoted" #, ö and $(all)`, "third"}
		for i := 1; i < len(passwords); i++ {
			must(t, as(passwords[i-1]).PutUser(ctx, broker.User{Name: name, Password: passwords[i], Tags: []string{broker.Administrator, "more"}}))
			refused(passwords[i-1])
			if me, err := as(passwords[i]).WhoAmI(ctx); err != nil || !slices.Contains(me.Tags, broker.Administrator) {
				t.Errorf("%+v, %v", me, err)
			}
		}
		all, err := admin.Limits(ctx)
		must(t, err)
		if !slices.Contains(all, limit) {
			t.Errorf("the user's limit is gone: %+v", all)
		}
		if _, err := as("third").Policies(ctx, "/"); err != nil {
			t.Errorf("the user's permissions are gone: %v", err)
		}
	})
	t.Run("without-a-tag-there-is-no-login", func(t *testing.T) {
		must(t, admin.PutUser(ctx, broker.User{Name: name, Password: "third"}))
		refused("third")
	})
	t.Run("D5-a-user-that-is-gone-is-refused-like-a-wrong-password", func(t *testing.T) {
		must(t, admin.DeleteUser(ctx, name))
		refused("third")
	})
}

// testLimits: limits of vhosts and users come and go by name, and nothing is made for those that do not exist.
func testLimits(t *testing.T, s *subject) {
	ctx, client := context.Background(), s.client(t)
	admin := client
	vhost := s.vhost(t, client, "/limits")
	const user = prefix + "limited"
	must(t, admin.PutUser(ctx, broker.User{Name: user, Password: "a secret of its own"}))
	t.Cleanup(func() { must(t, admin.DeleteUser(ctx, user)) })
	ours := func() []broker.Limit {
		t.Helper()
		all, err := admin.Limits(ctx)
		must(t, err)
		return slices.DeleteFunc(all, func(l broker.Limit) bool { return l.Of != vhost && l.Of != user })
	}
	want := []broker.Limit{
		{Of: vhost, Name: broker.MaxConnections, Value: 0},
		{Of: vhost, Name: broker.MaxQueues, Value: 12},
		{OfUser: true, Of: user, Name: broker.MaxChannels, Value: 3},
		{OfUser: true, Of: user, Name: broker.MaxConnections, Value: 2},
	}
	if got := ours(); len(got) > 0 {
		t.Errorf("new ones have limits: %+v", got)
	}
	for range 2 {
		for _, limit := range want {
			must(t, admin.PutLimit(ctx, limit))
		}
		if got := ours(); !slices.Equal(got, want) {
			t.Errorf("%+v, want %+v", got, want)
		}
	}
	for range 2 {
		for _, limit := range want[1:] {
			must(t, admin.DeleteLimit(ctx, limit))
		}
		if got := ours(); !slices.Equal(got, want[:1]) {
			t.Errorf("%+v, want %+v", got, want[:1])
		}
	}
	must(t, admin.DeleteLimit(ctx, want[0]))
	if got := ours(); len(got) > 0 {
		t.Errorf("after the last one was deleted there are %+v", got)
	}
	gone := broker.NotFound
	if s.oldest() {
		gone = broker.Unavailable // it stumbles over it
	}
	for limit, refused := range map[broker.Limit]broker.ErrorKind{
		{Of: vhost + "-absent", Name: broker.MaxQueues, Value: 1}:                broker.NotFound,
		{OfUser: true, Of: user + "-absent", Name: broker.MaxChannels, Value: 1}: broker.Invalid,
	} {
		s.wantKind(t, admin.PutLimit(ctx, limit), refused)
		s.wantKind(t, admin.DeleteLimit(ctx, limit), gone)
	}
}
