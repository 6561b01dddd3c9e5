package management

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	rabbithole "github.com/michaelklishin/rabbit-hole/v2"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Logins implements broker.LoginStore.
func (c *client) Logins(ctx context.Context) (map[string]broker.Login, error) {
	logins, err := c.bareLogins(ctx)
	if err != nil {
		return nil, err
	}
	permitted, err := c.AllPermissions(ctx)
	if err != nil {
		return nil, err
	}
	for name, login := range logins {
		login.Permissions = permitted[name].Permissions
		login.TopicPermissions = permitted[name].TopicPermissions
		logins[name] = login
	}
	return logins, nil
}

// AllPermissions implements broker.LoginStore.
func (c *client) AllPermissions(ctx context.Context) (map[string]broker.Login, error) {
	logins := map[string]broker.Login{}
	var permissions []rabbithole.PermissionInfo
	if err := c.getList(ctx, "list permissions", at("permissions"), nil, &permissions); err != nil {
		return nil, err
	}
	var topics []rabbithole.TopicPermissionInfo
	if err := c.getList(ctx, "list topic permissions", at("topic-permissions"), nil, &topics); err != nil {
		return nil, err
	}
	for _, p := range permissions {
		login := logins[p.User]
		login.Permissions = append(login.Permissions, broker.Permission{VHost: p.Vhost, Configure: p.Configure, Write: p.Write, Read: p.Read})
		logins[p.User] = login
	}
	for _, p := range topics {
		login := logins[p.User]
		login.TopicPermissions = append(login.TopicPermissions, broker.TopicPermission{VHost: p.Vhost, Exchange: p.Exchange, Write: p.Write, Read: p.Read})
		logins[p.User] = login
	}
	return logins, nil
}

// bareLogins are the users without their permissions.
func (c *client) bareLogins(ctx context.Context) (map[string]broker.Login, error) {
	const op = "list users"
	var replies []struct {
		userReply
		Hash    string          `json:"password_hash"`
		Hashing json.RawMessage `json:"hashing_algorithm"`
		Limits  json.RawMessage `json:"limits"`
	}
	if err := c.getList(ctx, op, at("users"), nil, &replies); err != nil {
		return nil, err
	}
	logins := make(map[string]broker.Login, len(replies))
	for _, reply := range replies {
		login := broker.Login{Hash: reply.Hash, Tags: tags(reply.Tags)}
		if hashing := optionalName(reply.Hashing); hashing != nil {
			login.Hashing = *hashing
		}
		if len(reply.Limits) > len("[]") { // the broker writes an empty table as [] or {}
			if err := decode(op, reply.Limits, &login.Limits); err != nil {
				return nil, err
			}
		}
		logins[reply.Name] = login
	}
	return logins, nil
}

// PutUserHash implements broker.LoginStore. rabbit-hole would omit an empty hash, which is another request.
func (c *client) PutUserHash(ctx context.Context, user broker.User) error {
	op := fmt.Sprintf("put user %q", user.Name)
	body := map[string]string{"password_hash": user.Hash, "tags": strings.Join(user.Tags, ",")}
	if hashing := broker.HashingOf(user.Hash); hashing != "" {
		body["hashing_algorithm"] = hashing
	} else if user.Hash != "" {
		return refused(op, "the password hash is not one of RabbitMQ")
	}
	_, err := c.do(ctx, call{op: op, method: http.MethodPut, path: at("users").named(user.Name), body: body})
	return err
}

// UserConnections implements broker.LoginStore.
func (c *client) UserConnections(ctx context.Context, user string) ([]broker.Connection, error) {
	var replies []struct {
		Name  string `json:"name"`
		VHost string `json:"vhost"`
	}
	op := fmt.Sprintf("list the connections of user %q", user)
	if err := c.get(ctx, op, at("connections", "username").named(user), nil, &replies); err != nil {
		return nil, err
	}
	out := make([]broker.Connection, len(replies))
	for i, reply := range replies {
		out[i] = broker.Connection{Name: reply.Name, User: user, VHost: reply.VHost}
	}
	return out, nil
}

// PutPermission implements broker.LoginStore.
func (c *client) PutPermission(ctx context.Context, user string, p broker.Permission) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("put permissions of user %q in vhost %q", user, p.VHost)})
	return result(api.UpdatePermissionsIn(p.VHost, user, rabbithole.Permissions{Configure: p.Configure, Write: p.Write, Read: p.Read}))
}

// DeletePermission implements broker.LoginStore.
func (c *client) DeletePermission(ctx context.Context, user, vhost string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("delete permissions of user %q in vhost %q", user, vhost)})
	return result(api.ClearPermissionsIn(vhost, user))
}

// PutTopicPermission implements broker.LoginStore.
func (c *client) PutTopicPermission(ctx context.Context, user string, p broker.TopicPermission) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("put topic permissions of user %q on exchange %q in vhost %q", user, p.Exchange, p.VHost)})
	err := result(api.UpdateTopicPermissionsIn(p.VHost, user, rabbithole.TopicPermissions{Exchange: p.Exchange, Write: p.Write, Read: p.Read}))
	if failed, ok := errors.AsType[*broker.Error](err); ok && strings.HasPrefix(failed.Reason, "no_such_exchange") {
		failed.Kind = broker.NotFound // the broker answers 400
	}
	return err
}

// DeleteTopicPermission implements broker.LoginStore.
func (c *client) DeleteTopicPermission(ctx context.Context, user, vhost, exchange string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("delete topic permissions of user %q on exchange %q in vhost %q", user, exchange, vhost)})
	return result(api.DeleteTopicPermissionsIn(vhost, user, exchange))
}

// PermissionsOf implements broker.LoginStore.
func (c *client) PermissionsOf(ctx context.Context, user string) (out []broker.Permission, err error) {
	err = c.get(ctx, fmt.Sprintf("list the permissions of user %q", user), at("users").named(user).and("permissions"), nil, &out)
	return out, err
}
