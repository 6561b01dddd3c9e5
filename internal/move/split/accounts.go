package split

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Accounts are the users that have permissions in some vhosts of a broker, with those vhosts and permissions. Passwords stay hashes.
// standIns replace the administrator tag. The users in without are left out, and so are those that no split copies.
func Accounts(has definitions.Document, vhosts map[string]bool, standIns []string, without ...string) definitions.Document {
	var out definitions.Document
	for _, v := range has.VHosts {
		if vhosts[v.Name] {
			out.VHosts = append(out.VHosts, v)
		}
	}
	leave := func(user, vhost string) bool {
		return !vhosts[vhost] || !offer.Copies(user) || slices.Contains(without, user)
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
			u.Tags = offer.CopiedTags(u.Tags, standIns)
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
