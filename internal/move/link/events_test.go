package link

import (
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const eventQueue = "warren-0123456789ab-0123456789abcdef-relay-events"

// eventsIn returns a cluster that publishes its events to a vhost, and whose user app has a read permission in /.
func eventsIn(vhost, read string, changes ...func(*Events, *broker.Login)) Events {
	events := Events{Enabled: true, Outlets: []broker.EventOutlet{{VHost: vhost}}}
	app := broker.Login{Permissions: []broker.Permission{{VHost: "/", Read: read}}}
	events.Logins = map[string]broker.Login{}
	for _, change := range changes {
		change(&events, &app)
	}
	if events.Logins != nil {
		events.Logins["app"] = app
	}
	return events
}

func TestWhoReadsEvents(t *testing.T) {
	const private = broker.PrivateEventVHost
	const app, unknown = `user "app" may read amq.rabbitmq.event in vhost "/"`, `Warren cannot see who reads amq.rabbitmq.event in vhost "/"`

	topic := func(read string) func(*Events, *broker.Login) {
		return func(_ *Events, login *broker.Login) {
			login.TopicPermissions = []broker.TopicPermission{{VHost: "/", Exchange: broker.EventExchange, Read: read}}
		}
	}
	bound := func(key string) func(*Events, *broker.Login) {
		return func(e *Events, _ *broker.Login) {
			e.Outlets[0].Bindings = []broker.Binding{{Destination: "audit", RoutingKey: key}}
		}
	}
	administrator := func(_ *Events, login *broker.Login) { login.Tags = []string{broker.Administrator} }
	otherBackend := func(e *Events, _ *broker.Login) { e.OtherBackend = true }
	unreadable := func(e *Events, _ *broker.Login) { e.Outlets[0].Unreadable = true }
	noLogins := func(e *Events, _ *broker.Login) { e.Logins = nil }
	leftover := func(e *Events, _ *broker.Login) { e.Outlets = append(e.Outlets, broker.EventOutlet{VHost: "/"}) }

	for name, c := range map[string]struct {
		events Events
		// followIn is the vhost for Warren's own queue.
		exposure, followIn string
	}{
		"no plugin":                      {Events{}, "", ""},
		"a hidden exchange":              {Events{Enabled: true}, "Warren's user cannot see who reads amq.rabbitmq.event", ""},
		"the private vhost":              {eventsIn(private, ".*"), "", private},
		"the default vhost":              {eventsIn("/", ".*"), app, "/"},
		"a second exchange":              {eventsIn(private, ".*", leftover), app, ""},
		"an administrator":               {eventsIn("/", ".*", administrator), "", "/"},
		"a scoped permission":            {eventsIn("/", "^orders"), "", "/"},
		"an empty permission":            {eventsIn("/", ""), "", "/"},
		"all but the broker's exchanges": {eventsIn("/", `^(?!amq\.).*`), "", ""},
		"a pattern that needs PCRE":      {eventsIn("/", "^a(?!x)"), app, "/"},
		"a topic permission":             {eventsIn("/", ".*", topic(`^(user|queue)\.`)), "", ""},
		"a topic permission with #":      {eventsIn("/", ".*", topic(`^(?!parameter)`)), app, "/"},
		"a topic permission with *":      {eventsIn("/", ".*", topic(`\.set$`)), app, "/"},
		"a binding for other events":     {eventsIn("/", "^audit$", bound("user.#")), "", "/"},
		"a binding for all events": {eventsIn("/", "^audit$", bound("#")),
			`"audit" is bound with the key "#" to amq.rabbitmq.event in vhost "/"`, "/"},
		"another backend":                      {eventsIn("/", "^orders", otherBackend), unknown, ""},
		"another backend beside a private one": {eventsIn(private, ".*", otherBackend), "", private},
		"unknown bindings":                     {eventsIn("/", "^orders", unreadable), unknown, ""},
		"unknown users":                        {eventsIn("/", "", noLogins), unknown, ""},
	} {
		if got := c.events.Exposure(); got != c.exposure {
			t.Errorf("%s: the exposure is %q, want %q", name, got, c.exposure)
		}
		if got := c.events.VHostFor(eventQueue); got != c.followIn {
			t.Errorf("%s: the events are followed in %q, want %q", name, got, c.followIn)
		}
	}
}
