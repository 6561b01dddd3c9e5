package broker

import (
	"context"
	"encoding/base64"
	"fmt"
)

// Permission is a user's access to a vhost, as regular expressions on names.
type Permission struct {
	VHost, Configure, Write, Read string
}

// TopicPermission is a user's access to a topic exchange, as regular expressions on routing keys.
type TopicPermission struct {
	VHost, Exchange, Write, Read string
}

// Login is a user with everything that the broker stores for it.
type Login struct {
	// Hash of the password in base64, with its salt; "" if the user has no password.
	Hash string
	// Hashing is the module with which the broker checks a password against Hash; "" if it was not reported.
	Hashing          string
	Tags             []string
	Permissions      []Permission
	TopicPermissions []TopicPermission
	// Limits by name, such as MaxConnections.
	Limits map[string]int
}

// LoginStore reads users in bulk and writes their permissions. All of it needs an administrator.
type LoginStore interface {
	// Logins returns all users by name, in three requests.
	Logins(ctx context.Context) (map[string]Login, error)
	// AllPermissions is Logins with only the permissions and topic permissions, so it reads no password hash.
	AllPermissions(ctx context.Context) (map[string]Login, error)
	// PermissionsOf returns those of one user, or an error of kind NotFound.
	PermissionsOf(ctx context.Context, user string) ([]Permission, error)
	// PutUserHash is PutUser with the hash of a password. An empty hash leaves the user without a password.
	PutUserHash(ctx context.Context, user User) error
	// UserConnections lists the connections of a user, without their state. It needs no statistics, and does not lag behind as they do.
	UserConnections(ctx context.Context, user string) ([]Connection, error)
	// PutPermission and PutTopicPermission return an error of kind Invalid for a missing user or vhost, and for an invalid expression.
	PutPermission(ctx context.Context, user string, permission Permission) error
	// A missing exchange is an error of kind NotFound on RabbitMQ 4.3, and none on 3.10.
	PutTopicPermission(ctx context.Context, user string, permission TopicPermission) error
	// DeletePermission keeps the topic permissions. It returns an error of kind NotFound if there is no permission.
	DeletePermission(ctx context.Context, user, vhost string) error
	// DeleteTopicPermission returns an error of kind NotFound if the user has no topic permission in the vhost at all.
	DeleteTopicPermission(ctx context.Context, user, vhost, exchange string) error
}

// LoginVerb is a write to a user.
type LoginVerb string

// The login verbs. All may be repeated, and none deletes a vhost.
const (
	CreateVHost           LoginVerb = "CreateVHost"
	PutUser               LoginVerb = "PutUser"
	PutUserHash           LoginVerb = "PutUserHash"
	PutPermission         LoginVerb = "PutPermission"
	DeletePermission      LoginVerb = "DeletePermission"
	PutTopicPermission    LoginVerb = "PutTopicPermission"
	DeleteTopicPermission LoginVerb = "DeleteTopicPermission"
	PutUserLimit          LoginVerb = "PutUserLimit"
	DeleteUserLimit       LoginVerb = "DeleteUserLimit"
)

// LoginAction is one write to a user. It holds no password.
type LoginAction struct {
	Verb LoginVerb
	// Permission is that of the permission verbs, and names the vhost of CreateVHost.
	Permission Permission
	Topic      TopicPermission
	// CreateExchange declares the exchange of PutTopicPermission if the broker requires it.
	CreateExchange bool
	Limit          Limit
	// Revokes is the vhost in which the write takes access away, EveryVHost, or "" for none.
	Revokes string
	// Why describes the difference that the write removes.
	Why string
}

// EveryVHost stands for all vhosts in a revocation.
const EveryVHost = "*"

// HashingOf returns the broker's module for a salted hash in base64, which follows from its length; "" if it is no such hash.
func HashingOf(hash string) string {
	const salt = 4
	decoded, err := base64.StdEncoding.Strict().DecodeString(hash)
	if err != nil {
		return ""
	}
	return map[int]string{
		salt + 16: "rabbit_password_hashing_md5", salt + 32: "rabbit_password_hashing_sha256", salt + 64: "rabbit_password_hashing_sha512",
	}[len(decoded)]
}

// SendLogin executes one action on a user.
func SendLogin(ctx context.Context, api Client, user User, a LoginAction) error {
	switch a.Verb {
	case CreateVHost:
		return api.PutVHost(ctx, a.Permission.VHost)
	case PutUser:
		return api.PutUser(ctx, user)
	case PutUserHash:
		return api.PutUserHash(ctx, user)
	case PutPermission:
		return api.PutPermission(ctx, user.Name, a.Permission)
	case DeletePermission:
		return UnlessGone(api.DeletePermission(ctx, user.Name, a.Permission.VHost))
	case PutTopicPermission:
		if err := api.PutTopicPermission(ctx, user.Name, a.Topic); !IsNotFound(err) || !a.CreateExchange {
			return err
		}
		if err := api.PutExchange(ctx, Exchange{VHost: a.Topic.VHost, Name: a.Topic.Exchange, Type: "topic", Durable: true}); err != nil {
			return err
		}
		return api.PutTopicPermission(ctx, user.Name, a.Topic)
	case DeleteTopicPermission:
		return UnlessGone(api.DeleteTopicPermission(ctx, user.Name, a.Topic.VHost, a.Topic.Exchange))
	case PutUserLimit:
		return api.PutLimit(ctx, a.Limit)
	case DeleteUserLimit:
		return api.DeleteLimit(ctx, a.Limit)
	}
	return fmt.Errorf("unknown action %q", a.Verb)
}
