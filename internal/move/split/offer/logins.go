package offer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

// Copies reports whether a split copies a user of this name. It leaves out guest, whose password is public, and Warren's own users.
func Copies(user string) bool {
	return user != "guest" && user != desired.AdminUser && !strings.HasPrefix(user, desired.AdminUser+"-")
}

// Withheld returns Warren's own login on a cluster if a split in a namespace may not copy it; "" if it may. c is nil for a connection
// Secret. Applications often share that login, but the grant of another namespace does not extend to its administrator's hash.
func Withheld(c *v1alpha1.WorkloadCluster, namespace, login string) string {
	if c == nil || c.Namespace == namespace {
		return ""
	}
	return login
}

// loginGaps checks that the target can authenticate and authorise the user of a client.
func (m *Comparison) loginGaps(c Client) []Gap {
	if c.User == "" {
		return nil
	}
	if m.From.Logins == nil {
		return []Gap{{Topic: OfLogin, ID: "users", Text: "Warren cannot list the source's users: check that its login works on the target"}}
	}

	// No broker reports which backend has accepted a connection. It was another one if the internal database could not have.
	login := m.From.Logins[c.User]
	_, permitted := permissionIn(login, c.VHost)
	authenticated := login.Hash != "" || m.logsInByCertificate(c)
	if !authenticated || !permitted {
		return m.backendGaps(c, permitted)
	}

	weight, text := m.userFault(c, login)
	if text == "" {
		return nil
	}
	return []Gap{{Topic: OfLogin, Weight: weight, ID: "user:" + c.User, Text: text, ofAddress: true}}
}

// userFault returns why an internal user of the source would not work on the target; "" if it would.
func (m *Comparison) userFault(c Client, login broker.Login) (Weight, string) {
	const ownUser = "create another user on the source, and let the application log in with that"
	there, exists := m.To.Logins[c.User]
	_, permitted := permissionIn(there, c.VHost)
	copied := Copies(c.User) && c.User != m.From.Withheld

	switch {
	case c.User == m.To.Administrator.Name:
		if !definitions.IsHashOf(m.To.Administrator.Password, login.Hash) {
			return Rejects, "the target's administrator has the same username, and another password: " + ownUser
		}
		// The administrator is permitted in each vhost that it creates.
		if permitted || !m.Copied {
			return Unverified, ""
		}
		return Rejects, fmt.Sprintf("the user has no permissions in vhost %q of the target: set them there", c.VHost)
	case !permitted && !copied:
		return Rejects, "a split does not copy this user: " + ownUser
	case !permitted && m.Copied:
		return Rejects, fmt.Sprintf("the user has no permissions in vhost %q of the target yet: Warren copies them with its next plan; "+
			"if a WorkloadUser manages the user, check its status", c.VHost)
	case exists:
		return namesakeFault(c, login, there)
	}
	return Unverified, ""
}

// namesakeFault compares a user with the one of its name that the target has, and that a split does not change.
func namesakeFault(c Client, login, there broker.Login) (Weight, string) {
	needs, _ := permissionIn(login, c.VHost)
	has, permitted := permissionIn(there, c.VHost)
	topic, restricted := restrictedTopic(login, there, c.VHost)

	switch {
	case there.Hash == "" && c.Subject == "":
		return Rejects, "the target has this user without a password: set the application's password there"
	case permitted && !covers(has, needs):
		return Differs, fmt.Sprintf("the user has other permissions in vhost %q of the target: set them to configure '%s', write '%s', read '%s'",
			c.VHost, needs.Configure, needs.Write, needs.Read)
	case restricted:
		return Differs, fmt.Sprintf("the user has other topic permissions on exchange %q in vhost %q of the target: "+
			"set them to write '%s', read '%s'", topic.Exchange, c.VHost, topic.Write, topic.Read)
	case there.Hash != login.Hash:
		// Hashes are salted, so the password may still be the same.
		return Unverified, "the target has this user with another password hash: check that the application's password works there"
	}
	return Unverified, ""
}

// PermissionIn returns what a user may do in a vhost; the zero value for nothing.
func PermissionIn(login broker.Login, vhost string) broker.Permission {
	permission, _ := permissionIn(login, vhost)
	return permission
}

func permissionIn(login broker.Login, vhost string) (broker.Permission, bool) {
	at := slices.IndexFunc(login.Permissions, func(p broker.Permission) bool { return p.VHost == vhost })
	if at < 0 {
		return broker.Permission{}, false
	}

	// The split maintains its own additions on each cluster.
	permission := login.Permissions[at]
	permission.Write = definitions.WithoutInletGrants(permission.Write)
	return permission, true
}

// restrictedTopic returns what a user may do on an exchange of the source, if it may do less on the target. Without a topic permission,
// a user may use every routing key.
func restrictedTopic(login, there broker.Login, vhost string) (broker.TopicPermission, bool) {
	for _, has := range there.TopicPermissions {
		if has.VHost != vhost {
			continue
		}

		needs := broker.TopicPermission{Exchange: has.Exchange, Write: ".*", Read: ".*"}
		for _, own := range login.TopicPermissions {
			if own.VHost == vhost && own.Exchange == has.Exchange {
				needs = own
			}
		}
		if !includes(has.Write, needs.Write) || !includes(has.Read, needs.Read) {
			return needs, true
		}
	}
	return broker.TopicPermission{}, false
}

func covers(has, needs broker.Permission) bool {
	return includes(has.Configure, needs.Configure) && includes(has.Write, needs.Write) && includes(has.Read, needs.Read)
}

// includes reports whether a pattern evidently matches all that another does.
func includes(has, needs string) bool {
	matchesAll := slices.Contains([]string{".*", "^.*", "^.*$"}, has)
	needsNothing := needs == "" || needs == "^$"
	isAlternative := strings.Contains("|"+has+"|", "|"+needs+"|")

	return matchesAll || needsNothing || isAlternative
}
