package users

import (
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// RabbitMQ checks a consumer's permissions only when it subscribes, and a connection keeps the tags that it logged in with. Revoking access
// therefore includes closing connections. The vhosts are recorded before the write, because afterwards the broker shows no difference.

// maxRevoked is how many vhosts the status records for a cluster. More count as all.
const maxRevoked = 32

// Revoked returns the recorded vhosts together with those in which the actions take access away, sorted.
func Revoked(recorded []string, actions []broker.LoginAction) []string {
	out := slices.Clone(recorded)
	for _, a := range actions {
		if a.Revokes != "" {
			out = append(out, a.Revokes)
		}
	}
	slices.Sort(out)
	if out = slices.Compact(out); len(out) > maxRevoked || slices.Contains(out, broker.EveryVHost) {
		return []string{broker.EveryVHost}
	}
	return out
}

// Due returns the vhosts whose connections are to be closed now that some of the planned actions are done, and those that stay recorded.
// A revocation that is still outstanding closes nothing: its clients would be disconnected at every attempt, and regain their access.
func Due(recorded []string, planned, done []broker.LoginAction) (now, later []string) {
	outstanding := slices.DeleteFunc(slices.Clone(planned), func(a broker.LoginAction) bool {
		return a.Revokes == "" || slices.Contains(done, a)
	})
	if later = Revoked(nil, outstanding); len(later) == 0 {
		return recorded, nil
	}
	if slices.Contains(recorded, broker.EveryVHost) {
		return Revoked(nil, done), recorded
	}
	return Revoked(slices.DeleteFunc(slices.Clone(recorded), func(vhost string) bool { return slices.Contains(later, vhost) }), done), later
}

// InVHosts returns the connections to the vhosts of a revocation.
func InVHosts(connections []broker.Connection, vhosts []string) []broker.Connection {
	return slices.DeleteFunc(slices.Clone(connections), func(c broker.Connection) bool {
		return !slices.Contains(vhosts, c.VHost) && !slices.Contains(vhosts, broker.EveryVHost)
	})
}

// losesTag ignores the tags of the management API, which checks them at each request, and the operator's markers.
func losesTag(want, have []string) bool {
	return slices.ContainsFunc(have, func(tag string) bool {
		switch v1alpha1.UserTag(tag) {
		case v1alpha1.TagManagement, v1alpha1.TagPolicymaker, v1alpha1.TagMonitoring, v1alpha1.TagAdministrator:
			return false
		}
		return !strings.HasPrefix(tag, markerPrefix) && tag != broker.ProtectedTag && !slices.Contains(want, tag)
	})
}

// topicRevokes returns the vhost if a topic permission restricts a user that has access to it. Without one, an exchange is unrestricted.
func topicRevokes(want broker.TopicPermission, have broker.Login) string {
	was := broker.TopicPermission{Write: ".*", Read: ".*"}
	for _, p := range have.TopicPermissions {
		if p.VHost == want.VHost && p.Exchange == want.Exchange {
			was = p
		}
	}
	enters := slices.ContainsFunc(have.Permissions, func(p broker.Permission) bool { return p.VHost == want.VHost })
	if !enters || (covers(want.Write, was.Write) && covers(want.Read, was.Read)) {
		return ""
	}
	return want.VHost
}

// covers reports whether an expression certainly matches every name that another one matches. It recognises those that match all or
// nothing, and added alternatives.
func covers(wide, narrow string) bool {
	if wide == narrow || narrow == "" || narrow == "^$" || slices.Contains([]string{".*", "^.*", "^.*$"}, wide) {
		return true
	}
	offered := alternatives(wide)
	return !slices.ContainsFunc(alternatives(narrow), func(one string) bool { return !slices.Contains(offered, one) })
}

// plain is a part of an expression without groups and alternatives. It has no escape or class that could hide one of their characters.
const plain = `(?:[^\\()|\[]|\\[-.dw/$]|\[\^?[-\w.]+\])*`

var (
	ungrouped = regexp.MustCompile(`^` + plain + `(?:\|` + plain + `)*$`)
	oneGroup  = regexp.MustCompile(`^(` + plain + `)\((` + plain + `(?:\|` + plain + `)*)\)(` + plain + `)$`)
)

// alternatives expands a|b and ^(a|b)$ into expressions that together match the same names. It returns any other expression as it is.
func alternatives(expression string) []string {
	if ungrouped.MatchString(expression) && expression != "" {
		return strings.Split(expression, "|")
	}
	parts := oneGroup.FindStringSubmatch(expression)
	if parts == nil || strings.IndexAny(parts[2], "?*") == 0 || strings.IndexAny(parts[3], "?*+{") == 0 { // options, or a repeated group
		return []string{expression}
	}
	var out []string
	for one := range strings.SplitSeq(parts[2], "|") {
		out = append(out, parts[1]+one+parts[3])
	}
	return out
}
