package retries_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/move/split/retries"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

const owner = "warren-0123456789ab-"

func inlet(queue string) string {
	return snapshot.Names{Owner: owner, VHost: "/"}.Link(queue, "", "a") + link.InletSuffix
}

func shop() *topology.Vhost {
	return &topology.Vhost{Name: "/",
		Queues: []broker.Queue{{Name: "tasks"}, {Name: "other"}},
		Exchanges: []broker.Exchange{{Name: "events", Type: "topic"}, {Name: "chain", Type: "topic"}, {Name: "front", Type: "direct"},
			{Name: "hidden", Type: "fanout", Internal: true}},
		Bindings: []broker.Binding{
			{Source: "events", Destination: "tasks", RoutingKey: "tasks.#"},
			{Source: "chain", Destination: "events", RoutingKey: "mail", ToExchange: true},
			{Source: "front", Destination: "hidden", ToExchange: true},
			{Source: "hidden", Destination: "tasks"},
		}}
}

func login(write, read, keys string) broker.Login {
	return broker.Login{Permissions: []broker.Permission{{VHost: "/", Write: write, Read: read}},
		TopicPermissions: []broker.TopicPermission{{VHost: "/", Exchange: "events", Write: keys}}}
}

func TestAUserGetsOnlyTheInletsOfQueuesThatItReaches(t *testing.T) {
	for name, c := range map[string]struct {
		login broker.Login
		need  retries.Need
	}{
		"every exchange":           {login(".*", ".*", ".*"), retries.Nothing},
		"no exchange":              {login("", ".*", ".*"), retries.Nothing},
		"the default exchange":     {login(`^amq\.default$`, "^tasks$", ".*"), retries.Grant},
		"a bound exchange":         {login("^events$", ".*", ".*"), retries.Grant},
		"through a fanout":         {login("^front$", ".*", ".*"), retries.Grant},
		"an internal exchange":     {login("^hidden$", ".*", ".*"), retries.Nothing},
		"only the queue's name":    {login("^tasks$", ".*", ".*"), retries.Nothing},
		"a publisher":              {login("^events$", "^replies", ".*"), retries.Nothing},
		"two selective bindings":   {login("^chain$", ".*", ".*"), retries.Consent},
		"some keys of the queue":   {login("^events$", ".*", `^tasks\.mail`), retries.Consent},
		"an optional character":    {login("^events$", ".*", `^x?tasks`), retries.Consent},
		"other keys":               {login("^events$", ".*", `^mail\.`), retries.Nothing},
		"the printed fix":          {login("^chain$"+retries.Alternative("/", "tasks"), ".*", ".*"), retries.Nothing},
		"an expression beyond RE2": {login(`^(e)v\1nts$`, ".*", ".*"), retries.Unknown},
	} {
		access, _ := retries.In(shop(), owner).Of(c.login)
		wanted := access.Wanted()
		if access.Needs["tasks"] != c.need || (wanted != access.Permission) != (c.need == retries.Grant) {
			t.Errorf("%s: needs %v, and gets %q", name, access.Needs, wanted.Write)
		}
		if c.need != retries.Grant {
			continue
		}

		writable := regexp.MustCompile(wanted.Write)
		if !writable.MatchString(inlet("tasks")) || writable.MatchString(inlet("other")) != writable.MatchString("amq.default") {
			t.Errorf("%s: gets %q", name, wanted.Write)
		}
	}
}

func TestAGrantEndsWithItsCause(t *testing.T) {
	own := "^events$" + definitions.InletGrant("warren-ffffffffffff-", "ab")
	decide := func(has *topology.Vhost, write string, leaving bool) string {
		users := retries.ByVHost(map[string]broker.Login{"app": login(write, ".*", ".*")})
		for _, change := range retries.In(has, owner).Decide(users["/"], nil, leaving).Changes {
			write = change.To.Write
		}
		return write
	}
	granted := decide(shop(), own, false)

	linked := shop()
	linked.Exchanges = append(linked.Exchanges, broker.Exchange{Name: inlet("tasks"), Type: "fanout"})
	unbound := *linked
	unbound.Bindings = []broker.Binding{{Source: inlet("tasks"), Destination: "tasks"}}

	for name, c := range map[string]struct{ got, want string }{
		"nothing changes":        {decide(linked, granted, false), granted},
		"an inlet is left":       {decide(linked, granted, true), granted},
		"the last inlet is gone": {decide(shop(), granted, true), own},
		"the binding is gone":    {decide(&unbound, granted, false), own},
	} {
		if c.got != c.want || granted == own {
			t.Errorf("%s: got %q, want %q", name, c.got, c.want)
		}
	}
}

func TestAConsumerWithoutAGrantIsNamed(t *testing.T) {
	restricted := login("^events$", ".*", "^tasks")
	users := map[string]broker.Login{"app": restricted, "absent": restricted}

	denied := retries.In(shop(), owner).Decide(users, map[string][]broker.Consumer{"tasks": {{User: "app"}}}, false).Denied
	if len(denied) != 1 || !strings.Contains(denied[0], "user app ") {
		t.Errorf("got %q", denied)
	}
}

func TestAnImportDoesNotCountAGrantAsDrift(t *testing.T) {
	document := func(write string) definitions.Document {
		return definitions.Document{Permissions: []definitions.Permission{{User: "app", VHost: "/", Write: write}}}
	}

	granted := document("^a" + definitions.InletGrant(owner, "ab", "cd"))
	if len(definitions.Compare(document("^a"), granted).Why) != 0 || len(definitions.Compare(document("^b"), granted).Why) != 1 {
		t.Error("only the rest of the permission may differ")
	}
}

func TestAnMQTTSessionNeedsNothing(t *testing.T) {
	has := shop()
	has.Queues[0].Name = "mqtt-subscription-deviceqos1"
	has.Bindings[0].Destination = has.Queues[0].Name
	if access, _ := retries.In(has, owner).Of(login("^events$", ".*", "^tasks")); len(access.Needs) > 0 {
		t.Errorf("it needs %v", access.Needs)
	}
}
