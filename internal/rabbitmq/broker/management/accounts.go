package management

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"

	rabbithole "github.com/michaelklishin/rabbit-hole/v2"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

type userReply struct {
	Name string          `json:"name"`
	Tags json.RawMessage `json:"tags"`
}

// WhoAmI implements broker.Accounts.
func (c *client) WhoAmI(ctx context.Context) (broker.User, error) {
	var reply userReply
	if err := c.get(ctx, "log in", at("whoami"), nil, &reply); err != nil {
		return broker.User{}, err
	}
	return broker.User{Name: reply.Name, Tags: tags(reply.Tags)}, nil
}

// Users implements broker.Accounts.
func (c *client) Users(ctx context.Context) ([]broker.User, error) {
	var replies []userReply
	if err := c.getList(ctx, "list users", at("users"), nil, &replies); err != nil {
		return nil, err
	}
	users := make([]broker.User, 0, len(replies))
	for _, reply := range replies {
		users = append(users, broker.User{Name: reply.Name, Tags: tags(reply.Tags)})
	}
	slices.SortFunc(users, func(a, b broker.User) int { return strings.Compare(a.Name, b.Name) })
	return users, nil
}

// PutUser implements broker.Accounts.
func (c *client) PutUser(ctx context.Context, user broker.User) error {
	op := fmt.Sprintf("put user %q", user.Name)
	if user.Password == "" { // rabbit-hole would omit the field, which is another request
		return refused(op, "the password is empty")
	}
	api, result := c.write(ctx, call{op: op})
	return result(api.PutUser(user.Name, rabbithole.UserSettings{Name: user.Name, Password: user.Password, Tags: user.Tags}))
}

// DeleteUser implements broker.Accounts.
func (c *client) DeleteUser(ctx context.Context, name string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("delete user %q", name)})
	return result(api.DeleteUser(name))
}

// PermitAll implements broker.Accounts.
func (c *client) PermitAll(ctx context.Context, user, vhost string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("permit user %q in vhost %q", user, vhost)})
	return result(api.UpdatePermissionsIn(vhost, user, rabbithole.Permissions{Configure: ".*", Write: ".*", Read: ".*"}))
}

// Limits implements broker.Accounts.
func (c *client) Limits(ctx context.Context) ([]broker.Limit, error) {
	return c.limits(ctx, false, true)
}

// VHostLimits implements broker.Surveyor.
func (c *client) VHostLimits(ctx context.Context) ([]broker.Limit, error) {
	return c.limits(ctx, false)
}

func (c *client) limits(ctx context.Context, ofUsers ...bool) ([]broker.Limit, error) {
	var all []broker.Limit
	for _, ofUser := range ofUsers {
		var replies []struct {
			VHost string          `json:"vhost"`
			User  string          `json:"user"`
			Value json.RawMessage `json:"value"`
		}
		what := limitsOf(ofUser)
		if err := c.getList(ctx, "list "+what, at(what), nil, &replies); err != nil {
			return nil, err
		}
		for _, reply := range replies {
			var values map[string]int
			if string(reply.Value) != "[]" { // so it is written where the last one was deleted
				if err := decode("list "+what, reply.Value, &values); err != nil {
					return nil, err
				}
			}
			for name, value := range values {
				all = append(all, broker.Limit{OfUser: ofUser, Of: reply.VHost + reply.User, Name: name, Value: value})
			}
		}
	}
	slices.SortFunc(all, func(a, b broker.Limit) int {
		return cmp.Or(strings.Compare(limitsOf(b.OfUser), limitsOf(a.OfUser)), strings.Compare(a.Of, b.Of), strings.Compare(a.Name, b.Name))
	})
	return all, nil
}

// limitsOf is the resource that has them.
func limitsOf(user bool) string {
	if user {
		return "user-limits"
	}
	return "vhost-limits"
}

// PutLimit implements broker.Accounts.
func (c *client) PutLimit(ctx context.Context, limit broker.Limit) error {
	api, result := c.write(ctx, limitCall("put", limit))
	values := map[string]int{url.PathEscape(limit.Name): limit.Value} // rabbit-hole does not escape a limit's name
	if limit.OfUser {
		return result(api.PutUserLimits(limit.Of, values))
	}
	return result(api.PutVhostLimits(limit.Of, values))
}

// DeleteLimit implements broker.Accounts.
func (c *client) DeleteLimit(ctx context.Context, limit broker.Limit) error {
	api, result := c.write(ctx, limitCall("delete", limit))
	names := []string{url.PathEscape(limit.Name)}
	if limit.OfUser {
		return result(api.DeleteUserLimits(limit.Of, names))
	}
	return result(api.DeleteVhostLimits(limit.Of, names))
}

func limitCall(verb string, limit broker.Limit) call {
	owner := strings.TrimSuffix(limitsOf(limit.OfUser), "-limits")
	return call{op: fmt.Sprintf("%s %s of %s %q", verb, limit.Name, owner, limit.Of), silent: true}
}
