package clustersplit

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/follow"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fakeMember is a readable cluster of a split.
func fakeMember(t *testing.T, key string) (*member, *brokertest.Server) {
	t.Helper()
	server := brokertest.New(t, brokertest.V4)
	api, err := server.Connector().Connect(server.Target(key))
	check(t, err)

	m := &member{seen: &relay.Cluster{Key: key}}
	m.Client = api
	return m, server
}

func loginsOn(t *testing.T, m *member) map[string]broker.Login {
	t.Helper()
	logins, err := m.Logins(t.Context())
	check(t, err)
	return logins
}

// someHash has the length of a salted SHA-256 hash.
var someHash = base64.StdEncoding.EncodeToString(bytes.Repeat([]byte{1}, 36))

func TestEachKindOfFollowedObjectIsWrittenAndDeleted(t *testing.T) {
	m, server := fakeMember(t, "a")
	server.AddExchange(broker.Exchange{VHost: "/", Name: "events", Type: "topic"})
	policy := follow.Content{Pattern: ".*", ApplyTo: broker.ApplyToQueues, Definition: json.RawMessage(`{"max-length":5}`)}
	access := follow.Content{Configure: "c", Write: "w", Read: "r"}

	objects := []struct {
		key     follow.Key
		content follow.Content
		exists  func() bool
	}{
		{follow.Key{Kind: follow.Policy, VHost: "/", Name: "p"}, policy, func() bool { return len(server.Policies("/")) == 1 }},
		{follow.Key{Kind: follow.OperatorPolicy, VHost: "/", Name: "p"}, policy, func() bool { return len(server.OperatorPolicies("/")) == 1 }},
		{follow.Key{Kind: follow.User, User: "app"}, follow.Content{Hash: someHash}, func() bool { return loginsOn(t, m)["app"].Hash == someHash }},
		{follow.Key{Kind: follow.UserLimit, User: "app", Name: broker.MaxChannels}, follow.Content{Limit: 3},
			func() bool { return loginsOn(t, m)["app"].Limits[broker.MaxChannels] == 3 }},
		{follow.Key{Kind: follow.Permission, User: "app", VHost: "/"}, access, func() bool { return len(loginsOn(t, m)["app"].Permissions) == 1 }},
		{follow.Key{Kind: follow.TopicPermission, User: "app", VHost: "/", Name: "events"}, access,
			func() bool { return len(loginsOn(t, m)["app"].TopicPermissions) == 1 }},
	}

	for _, object := range objects {
		check(t, writeFollowedObject(t.Context(), m.Client, follow.Write{Key: object.key, Value: object.content.Value()}, broker.Login{}))
		if !object.exists() {
			t.Errorf("%s was not written", object.key)
		}
	}

	for i := len(objects) - 1; i >= 0; i-- {
		// The second deletion is a retry whose first answer was lost.
		for range 2 {
			check(t, writeFollowedObject(t.Context(), m.Client, follow.Write{Key: objects[i].key}, broker.Login{}))
		}
		if objects[i].exists() {
			t.Errorf("%s was not deleted", objects[i].key)
		}
	}
	if _, left := loginsOn(t, m)["app"]; left {
		t.Error("the user was only emptied")
	}
}

func TestAFollowedUserIsNotWrittenWhileItStaysProtected(t *testing.T) {
	m, server := fakeMember(t, "a")
	write := follow.Write{Key: follow.Key{Kind: follow.User, User: "app"}, Value: follow.Content{Hash: someHash}.Value()}

	server.FailNext(1, http.StatusForbidden)
	err := writeFollowedObject(t.Context(), m.Client, write, broker.Login{Tags: []string{broker.ProtectedTag}})
	if _, written := loginsOn(t, m)["app"]; err == nil || written {
		t.Errorf("the user exists: %t, and the failure is %v", written, err)
	}
}

func TestATopicPermissionWithoutItsExchangeIsExplained(t *testing.T) {
	m, _ := fakeMember(t, "a")
	write := follow.Write{Key: follow.Key{Kind: follow.TopicPermission, User: "app", VHost: "/", Name: "events"}, Value: follow.Content{}.Value()}

	check(t, m.PutUserHash(t.Context(), broker.User{Name: "app", Hash: someHash}))
	if err := writeFollowedObject(t.Context(), m.Client, write, broker.Login{}); err == nil || !strings.Contains(err.Error(), "declare the exchange") {
		t.Errorf("the failure is %v", err)
	}
}
