package broker

import "context"

// User is what the broker said of a user, or is to make of one. Password is only written.
type User struct {
	Name     string
	Password string
	// Hash is written instead of Password by PutUserHash.
	Hash string
	Tags []string
}

// Administrator is the tag of users who may do all.
const Administrator = "administrator"

// Limit of a vhost or a user, over all nodes.
type Limit struct {
	// OfUser: it is a user's, and not a vhost's.
	OfUser bool
	// Of is the name of the vhost or the user.
	Of string
	// Name as the broker has it: one of the constants.
	Name  string
	Value int
}

// Names of limits. A vhost has the first two, a user the first and the third.
const (
	MaxConnections = "max-connections"
	MaxQueues      = "max-queues"
	MaxChannels    = "max-channels"
)

// Accounts are the users, and what users and vhosts may take. All of it needs an administrator.
type Accounts interface {
	// WhoAmI is the user as whom the client asks. It is the check of a login.
	WhoAmI(ctx context.Context) (User, error)
	// Users lists the users, sorted by name.
	Users(ctx context.Context) ([]User, error)
	// PutUser makes a user, or changes the password and the tags of one. Permissions and limits stay.
	PutUser(ctx context.Context, user User) error
	// DeleteUser answers an error of kind NotFound when there is no such user.
	DeleteUser(ctx context.Context, name string) error
	// PermitAll lets a user do all in a vhost.
	PermitAll(ctx context.Context, user, vhost string) error
	// Limits are those of all vhosts and users, sorted.
	Limits(ctx context.Context) ([]Limit, error)
	// PutLimit answers an error of kind NotFound when there is no such vhost, and of kind Invalid when there is no such user.
	PutLimit(ctx context.Context, limit Limit) error
	// DeleteLimit removes one, whatever its value. One that is not set is success; a vhost or user that does not exist is an error.
	DeleteLimit(ctx context.Context, limit Limit) error
}
