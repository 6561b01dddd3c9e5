// Package followtest is a broker's users, limits and policies in memory.
package followtest

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/internal/move/split/follow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Objects are those of one broker.
type Objects map[follow.Key]follow.Value

// Set writes or deletes an object as RabbitMQ does: permissions and limits need their user, and go with it.
func (o Objects) Set(key follow.Key, value follow.Value) (accepted bool) {
	belongsToUser := key.User != "" && key.Kind != follow.User

	switch {
	case value == follow.Absent && key.Kind == follow.User:
		maps.DeleteFunc(o, func(other follow.Key, _ follow.Value) bool { return other.User == key.User })
	case value == follow.Absent:
		delete(o, key)
	case belongsToUser && o[follow.Key{Kind: follow.User, User: key.User}] == follow.Absent:
		return false
	default:
		o[key] = value
	}
	return true
}

// Fill adds the objects to the reading of a cluster.
func (o Objects) Fill(c *follow.Cluster) {
	c.Logins = map[string]broker.Login{}

	for key, value := range o {
		v := c.VHosts[key.VHost]
		switch {
		case key.User != "":
			c.Logins[key.User] = with(c.Logins[key.User], key, value.Content())
		case key.Kind == follow.VHostLimit:
			c.Limits = append(c.Limits, broker.Limit{Of: key.VHost, Name: key.Name, Value: value.Content().Limit})
		case v == nil:
		case key.Kind == follow.Policy:
			v.Policies = append(slices.Clip(v.Policies), value.Policy(key))
		default:
			v.OperatorPolicies = append(slices.Clip(v.OperatorPolicies), value.Policy(key))
		}
	}
}

func with(login broker.Login, key follow.Key, c follow.Content) broker.Login {
	if login.Limits == nil {
		login.Limits = map[string]int{}
	}

	switch key.Kind {
	case follow.User:
		login.Hash = c.Hash
		login.Tags = c.Tags
	case follow.UserLimit:
		login.Limits[key.Name] = c.Limit
	case follow.Permission:
		login.Permissions = append(login.Permissions, broker.Permission{VHost: key.VHost, Configure: c.Configure, Write: c.Write, Read: c.Read})
	default:
		login.TopicPermissions = append(login.TopicPermissions, broker.TopicPermission{VHost: key.VHost, Exchange: key.Name, Write: c.Write, Read: c.Read})
	}
	return login
}
