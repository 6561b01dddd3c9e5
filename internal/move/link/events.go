package link

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// passwordEvent is the routing key of the event that a new shovel or upstream causes. It has the whole definition, with the password.
const passwordEvent = "parameter.set"

// EventsRemedy tells the user how to keep the passwords of links from the readers of events.
const EventsRemedy = "Set " + broker.KeyEventVHost + " = " + broker.PrivateEventVHost + " on that cluster. If Warren does not run it, " +
	"disable " + broker.EventPlugin + " first, which deletes the old exchange, and give Warren's user all permissions in that vhost. " +
	"If applications need the events, limit them with a topic permission that allows no binding for " + passwordEvent + "."

// Events is what shows who can read the events of a cluster. The zero value is a cluster without the event plugin.
type Events struct {
	// Enabled: a node reports the plugin.
	Enabled bool
	Outlets []broker.EventOutlet
	// Logins are the internal users; nil if they are unknown.
	Logins map[string]broker.Login
	// OtherBackend: a plugin can authorise users that are not among Logins.
	OtherBackend bool
}

// HasOtherBackend reports whether one of the plugins is a backend for logins.
func HasOtherBackend(plugins []string) bool {
	return slices.ContainsFunc(plugins, func(name string) bool { return strings.HasPrefix(name, "rabbitmq_auth_backend_") })
}

// Exposure names somebody who could read the password of a link that the cluster gets now; "" if only its administrators could.
func (e Events) Exposure() string {
	if e.Enabled && len(e.Outlets) == 0 {
		return "Warren's user cannot see who reads " + broker.EventExchange
	}
	for _, outlet := range e.Outlets {
		if reader := e.readerOf(outlet); reader != "" {
			return fmt.Sprintf("%s %s in vhost %q", reader, broker.EventExchange, outlet.VHost)
		}
	}
	return ""
}

// Refusal is why a cluster with this name must not get a link with a password; "" if it may.
func (e Events) Refusal(cluster string) string {
	exposure := e.Exposure()
	if exposure == "" {
		return ""
	}
	return fmt.Sprintf("the events of %s would disclose the password of a link, because %s. %s", cluster, exposure,
		strings.TrimSuffix(EventsRemedy, "."))
}

func (e Events) readerOf(outlet broker.EventOutlet) string {
	for _, name := range slices.Sorted(maps.Keys(e.Logins)) {
		if mayBindForPasswords(e.Logins[name], outlet.VHost) {
			return fmt.Sprintf("user %q may read", name)
		}
	}

	// A binding outlasts the permission with which it was made.
	for _, binding := range outlet.Bindings {
		if getsPasswords(binding.RoutingKey) {
			return fmt.Sprintf("%q is bound with the key %q to", binding.Destination, binding.RoutingKey)
		}
	}

	if e.hasUnknownReaders(outlet) {
		return "Warren cannot see who reads"
	}
	return ""
}

// hasUnknownReaders reports whether users or bindings are unknown. That matters only in a vhost that applications may use.
func (e Events) hasUnknownReaders(outlet broker.EventOutlet) bool {
	unknown := outlet.Unreadable || e.Logins == nil || e.OtherBackend
	return unknown && outlet.VHost != broker.PrivateEventVHost
}

// VHostFor returns the vhost in which a queue with this name can collect the events; "" if there is none. The queue must show them to
// nobody who cannot read them anyway.
func (e Events) VHostFor(queue string) string {
	if len(e.Outlets) != 1 || e.Outlets[0].Unreadable || e.hasUnknownReaders(e.Outlets[0]) {
		return ""
	}

	vhost := e.Outlets[0].VHost
	for _, login := range e.Logins {
		if mayRead(login, vhost, queue) && !mayBindForPasswords(login, vhost) {
			return ""
		}
	}
	return vhost
}

// mayRead reports whether an application's user may read an object. An administrator can give itself any permission, so it is none.
func mayRead(login broker.Login, vhost, name string) bool {
	if slices.Contains(login.Tags, broker.Administrator) {
		return false
	}
	return slices.ContainsFunc(login.Permissions, func(p broker.Permission) bool { return p.VHost == vhost && mayPermit(p.Read, name) })
}

func mayBindForPasswords(login broker.Login, vhost string) bool {
	if !mayRead(login, vhost, broker.EventExchange) {
		return false
	}
	for _, topic := range login.TopicPermissions {
		if topic.VHost == vhost && topic.Exchange == broker.EventExchange {
			return mayPermit(topic.Read, passwordKeys...)
		}
	}
	return true
}

// mayPermit reports whether the pattern of a permission matches one of the names, or only the broker can tell. An empty one matches none.
func mayPermit(pattern string, names ...string) bool {
	if pattern == "" {
		return false
	}

	matcher := topology.NewMatcher(pattern)
	return slices.ContainsFunc(names, func(name string) bool {
		matches, known := matcher.Match(name)
		return matches || !known
	})
}

func getsPasswords(bindingKey string) bool {
	return topology.Surely("topic", broker.Binding{RoutingKey: bindingKey}, new(passwordEvent))
}

// passwordKeys are the binding keys that match passwordEvent. A longer one only repeats a # of one of these.
var passwordKeys = func() []string {
	const mostWords = 5 // #.parameter.#.set.#
	words := append(strings.Split(passwordEvent, "."), "*", "#")

	keys, longest := slices.Clone(words), words
	for range mostWords - 1 {
		var longer []string
		for _, key := range longest {
			for _, word := range words {
				longer = append(longer, key+"."+word)
			}
		}
		keys = append(keys, longer...)
		longest = longer
	}
	return slices.DeleteFunc(keys, func(key string) bool { return !getsPasswords(key) })
}()
