package split

import (
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// ownUsers begin the names of users that Warren makes for a while.
const ownUsers = "warren-"

// Accounts are the users who may do something in some vhosts of a broker, with these vhosts and what they may do there. Passwords stay hashes. Nobody
// comes along as an administrator, nor do guest, Warren's own users and those in without.
func Accounts(has definitions.Document, vhosts map[string]bool, without ...string) definitions.Document {
	var out definitions.Document
	for _, v := range has.VHosts {
		if vhosts[v.Name] {
			out.VHosts = append(out.VHosts, v)
		}
	}
	leave := func(user, vhost string) bool {
		return !vhosts[vhost] || user == "guest" || strings.HasPrefix(user, ownUsers) || slices.Contains(without, user)
	}
	may := map[string]bool{}
	for _, p := range has.Permissions {
		if !leave(p.User, p.VHost) {
			out.Permissions, may[p.User] = append(out.Permissions, p), true
		}
	}
	for _, p := range has.TopicPermissions {
		if !leave(p.User, p.VHost) && may[p.User] {
			out.TopicPermissions = append(out.TopicPermissions, p)
		}
	}
	for _, u := range has.Users {
		if may[u.Name] {
			u.Tags = slices.DeleteFunc(slices.Clone(u.Tags), func(tag string) bool { return tag == "administrator" })
			out.Users = append(out.Users, u)
		}
	}
	return out
}

// Unfenced returns users without the connection limit by which a migration locks the fencedUsers of a class out of the source.
func Unfenced(users []definitions.User, classes []v1alpha1.SplitClass) []definitions.User {
	users = slices.Clone(users)
	for i, u := range users {
		if slices.ContainsFunc(classes, func(c v1alpha1.SplitClass) bool { return slices.Contains(c.FencedUsers, u.Name) }) {
			users[i].Limits = maps.Clone(u.Limits)
			delete(users[i].Limits, broker.MaxConnections)
		}
	}
	return users
}
