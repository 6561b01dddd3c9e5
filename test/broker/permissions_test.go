package broker_test

import (
	"context"
	"encoding/base64"
	"maps"
	"reflect"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// testPermissions covers what a WorkloadUser relies on.
func testPermissions(t *testing.T, s *subject) {
	ctx, api := context.Background(), s.client(t)
	vhost := s.vhost(t, api, "/a b")
	user := broker.User{Name: prefix + "app/é", Password: "first é", Tags: []string{"management", "warren-user:team/app.1"}}
	login := func() broker.Login {
		t.Helper()
		all, err := api.Logins(ctx)
		must(t, err)
		return all[user.Name]
	}
	permission := broker.Permission{VHost: vhost, Write: `^a\.`, Read: ".*"}
	kept, dropped := broker.TopicPermission{VHost: vhost, Exchange: "kept", Write: "^w"}, broker.TopicPermission{VHost: vhost, Exchange: "x/y", Read: "^r"}
	s.wantKind(t, api.PutPermission(ctx, user.Name, permission), broker.Invalid)
	must(t, api.PutUser(ctx, user))
	t.Cleanup(func() { must(t, broker.UnlessGone(api.DeleteUser(ctx, user.Name))) })
	s.wantKind(t, api.DeletePermission(ctx, user.Name, vhost), broker.NotFound)
	s.wantKind(t, api.DeleteTopicPermission(ctx, user.Name, vhost, "kept"), broker.NotFound)
	s.wantKind(t, api.PutPermission(ctx, user.Name, broker.Permission{VHost: vhost + "-absent"}), broker.Invalid)
	s.wantKind(t, api.PutPermission(ctx, user.Name, broker.Permission{VHost: vhost, Read: "("}), broker.Invalid)
	s.wantKind(t, api.PutTopicPermission(ctx, user.Name, broker.TopicPermission{VHost: vhost, Exchange: "amq.topic", Read: "("}), broker.Invalid)
	if got := login(); !definitions.IsHashOf(user.Password, got.Hash) || !slices.Equal(got.Tags, user.Tags) ||
		len(got.Permissions)+len(got.TopicPermissions)+len(got.Limits) > 0 {
		t.Errorf("a new user is %+v", got)
	}

	switch err := api.PutTopicPermission(ctx, user.Name, kept); {
	case s.oldest():
		must(t, err)
	case err != nil || s.version.Line() == broker.NewestLine: // the exchange is missing
		s.wantKind(t, err, broker.NotFound)
	}
	restrict := func(p broker.TopicPermission) {
		t.Helper()
		must(t, broker.SendLogin(ctx, api, user, broker.LoginAction{Verb: broker.PutTopicPermission, Topic: p, CreateExchange: true}))
	}
	restrict(kept) // before the user may enter the vhost
	restrict(dropped)
	must(t, api.PutPermission(ctx, user.Name, permission))
	must(t, api.PutLimit(ctx, broker.Limit{OfUser: true, Of: user.Name, Name: broker.MaxChannels, Value: 7}))
	must(t, api.DeleteTopicPermission(ctx, user.Name, vhost, dropped.Exchange))
	user.Password = "second"
	must(t, api.PutUser(ctx, user))
	if got := login(); !definitions.IsHashOf("second", got.Hash) || definitions.IsHashOf("first é", got.Hash) ||
		!slices.Equal(got.Permissions, []broker.Permission{permission}) || !slices.Equal(got.TopicPermissions, []broker.TopicPermission{kept}) ||
		!maps.Equal(got.Limits, map[string]int{broker.MaxChannels: 7}) {
		t.Errorf("after a new password the user is %+v", got)
	}

	const hashSize = 4 + 64
	for _, hash := range []string{base64.StdEncoding.EncodeToString(make([]byte, hashSize)), ""} {
		must(t, api.PutUserHash(ctx, broker.User{Name: user.Name, Hash: hash, Tags: []string{"team:a"}}))
		if got := login(); got.Hash != hash || (hash != "" && got.Hashing != "rabbit_password_hashing_sha512") ||
			!slices.Equal(got.Tags, []string{"team:a"}) || len(got.Permissions) != 1 || len(got.Limits) != 1 {
			t.Errorf("with the hash %q the user is %+v", hash, got)
		}
	}
	if open, err := api.UserConnections(ctx, user.Name); err != nil || len(open) > 0 {
		t.Errorf("the user has the connections %v: %v", open, err)
	}

	must(t, api.DeletePermission(ctx, user.Name, vhost))
	if got := login(); len(got.Permissions) != 0 || len(got.TopicPermissions) != 1 {
		t.Errorf("without its permission the user is %+v", got)
	}
	for what, remove := range map[string]func() error{
		"user":  func() error { return api.DeleteUser(ctx, user.Name) },
		"vhost": func() error { return api.DeleteVHost(ctx, vhost) },
	} {
		must(t, api.PutPermission(ctx, user.Name, permission))
		restrict(kept)
		must(t, remove())
		must(t, api.PutVHost(ctx, vhost))
		must(t, api.PutUser(ctx, user))
		if got := login(); len(got.Permissions)+len(got.TopicPermissions) > 0 {
			t.Errorf("after its %s was recreated the user is %+v", what, got)
		}
	}
}

// testProtectedUsers covers the only way to revoke the login of a protected user through the management API.
func testProtectedUsers(t *testing.T, s *subject) {
	ctx, api := context.Background(), s.client(t)
	vhost := s.vhost(t, api, "protected")
	for _, hash := range []string{"", base64.StdEncoding.EncodeToString(make([]byte, 68))} {
		user := broker.User{Name: prefix + "protected é", Hash: hash, Tags: []string{broker.ProtectedTag, "warren-user:team/app"}}
		must(t, api.PutUserHash(ctx, user))
		must(t, api.PutPermission(ctx, user.Name, broker.Permission{VHost: vhost, Read: ".*"}))
		must(t, api.PutLimit(ctx, broker.Limit{OfUser: true, Of: user.Name, Name: broker.MaxChannels, Value: 3}))
		if s.caps.ProtectsUsers {
			s.wantKind(t, api.DeleteUser(ctx, user.Name), broker.Invalid)
			s.wantKind(t, api.PutUserHash(ctx, user), broker.Invalid)
		} else {
			must(t, api.PutUserHash(ctx, user))
		}
		before, err := api.Logins(ctx)
		must(t, err)
		want := before[user.Name]
		must(t, broker.Unprotect(ctx, api, user.Name, &want))
		after, err := api.Logins(ctx)
		must(t, err)
		if want.Tags = user.Tags[1:]; !reflect.DeepEqual(after[user.Name], want) {
			t.Errorf("the user is %+v, want %+v", after[user.Name], want)
		}
		must(t, api.DeleteUser(ctx, user.Name))
	}
}
