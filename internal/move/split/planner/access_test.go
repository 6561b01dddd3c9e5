package planner

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

func userWith(pattern string, tags ...string) map[string]broker.Login {
	permission := broker.Permission{VHost: "/", Configure: pattern, Write: pattern, Read: pattern}
	return map[string]broker.Login{"app": {Tags: tags, Permissions: []broker.Permission{permission}}}
}

func changeTarget(change func(*split.Target)) func(*split.Input) {
	return func(in *split.Input) {
		target := in.Targets["runtime"]
		change(&target)
		in.Targets["runtime"] = target
	}
}

func sourceUsers(logins map[string]broker.Login) func(*split.Input) {
	return func(in *split.Input) { in.Source.Offer = &offer.Offer{Logins: logins} }
}

// blockerCase is a split with relays after some changes, and the examples of one blocker; "" for none.
type blockerCase struct {
	changes []func(*split.Input)
	want    string
}

func after(want string, changes ...func(*split.Input)) blockerCase { return blockerCase{changes, want} }

func checkBlocker(t *testing.T, code split.Code, cases map[string]blockerCase) {
	t.Helper()
	for name, c := range cases {
		in := crossing(t, definitions.Document{})
		in.Namespace = "shop"
		for _, change := range c.changes {
			change(&in)
		}

		plan := Make(in)
		if got := finding(plan, code); got != c.want || plan.Executable != (c.want == "") {
			t.Errorf("%s: got %q, want %q; blockers: %s", name, got, c.want, codes(plan, split.Blocks))
		}
	}
}

func TestASplitWidensNoAccess(t *testing.T) {
	residents := func(logins map[string]broker.Login) func(*split.Input) {
		return changeTarget(func(target *split.Target) {
			target.Offer = &offer.Offer{Capabilities: target.Capabilities, Logins: logins}
		})
	}
	accepted := func(in *split.Input) { in.Options.AcceptedDifferences = []string{"access:app"} }
	nobody, allButRuntime := sourceUsers(map[string]broker.Login{}), sourceUsers(userWith(`^(?!runtime\.).*`))
	const resident = "app (its read permission on runtime covers runtime.a)"

	checkBlocker(t, split.AccessWidens, map[string]blockerCase{
		"all names":                      after("", sourceUsers(userWith(".*"))),
		"a prefix":                       after("", sourceUsers(userWith("^worker"))),
		"all but the broker's names":     after("", sourceUsers(userWith(`^(?!amq\.).*`))),
		"all but some queues":            after("app (its read permission excludes runtime.a, but not Warren's objects)", allButRuntime),
		"also without Warren's names":    after("", sourceUsers(userWith(`^(?!runtime\.|warren-|federation:).*`))),
		"an accepted difference":         after("", allButRuntime, accepted),
		"a split that has its relays":    after("", allButRuntime, func(in *split.Input) { in.Relayed = true }),
		"a user of the target":           after(resident, nobody, residents(userWith(".*"))),
		"a wider namesake":               after(resident, sourceUsers(userWith("^worker")), residents(userWith(".*"))),
		"an equal namesake":              after("", sourceUsers(userWith(".*")), residents(userWith(".*"))),
		"a user of other queues":         after("", nobody, residents(userWith("^billing"))),
		"an administrator of the target": after("", nobody, residents(userWith(".*", broker.Administrator))),
		"a WorkloadUser of the split":    after("", nobody, residents(userWith(".*", ownership.UserTagPrefix+"shop/app"))),
		"a WorkloadUser of another team": after(resident, nobody, residents(userWith(".*", ownership.UserTagPrefix+"shop-2/app"))),
	})
}

func TestASplitCopiesNoUserBeyondTheReachOfItsWorkloadUser(t *testing.T) {
	ungranted := func(in *split.Input) { in.Source.Ungranted = true }
	const marker = ownership.UserTagPrefix + "team/app"
	owned := sourceUsers(userWith(".*", marker))

	checkBlocker(t, split.UsersNeedGrant, map[string]blockerCase{
		"no grant":                    after("app", owned, ungranted),
		"a grant":                     after("", owned),
		"a user of no WorkloadUser":   after("", sourceUsers(userWith(".*")), ungranted),
		"a user that is not copied":   after("", sourceUsers(map[string]broker.Login{"app": {Tags: []string{marker}}}), ungranted),
		"a split that has its relays": after("app", owned, ungranted, func(in *split.Input) { in.Relayed = true }),
	})
}

func eventsIn(vhost string, logins map[string]broker.Login) link.Events {
	return link.Events{Enabled: true, Outlets: []broker.EventOutlet{{VHost: vhost}}, Logins: logins}
}

func targetEventsIn(vhost string) func(*split.Input) {
	return changeTarget(func(target *split.Target) { target.Events = new(eventsIn(vhost, map[string]broker.Login{})) })
}

func templateWith(config map[string]offer.Setting) func(*split.Input) {
	return changeTarget(func(target *split.Target) {
		target.Made, target.Templated, target.Identity = true, true, ""
		target.Offer = &offer.Offer{Capabilities: target.Capabilities, Config: config}
	})
}

func TestASplitDisclosesNoPassword(t *testing.T) {
	app := sourceUsers(userWith(".*"))
	onSource := func(in *split.Input) { in.Source.Events = eventsIn("/", userWith(".*")) }
	federation := func(in *split.Input) { in.Source.Plugins = split.FederationPlugins }
	const reader = ` (user "app" may read amq.rabbitmq.event in vhost "/")`

	checkBlocker(t, split.EventsDisclosePasswords, map[string]blockerCase{
		"a source that federates":     after("old"+reader, onSource, federation),
		"a source that runs no link":  after("", onSource),
		"a user that a target gets":   after("runtime"+reader, app, targetEventsIn("/")),
		"the copy of an admin":        after("runtime"+reader, sourceUsers(userWith(".*", broker.Administrator)), targetEventsIn("/")),
		"a private vhost":             after("", app, targetEventsIn(broker.PrivateEventVHost)),
		"a template":                  after("", app, templateWith(nil)),
		"a template with a vhost":     after("runtime"+reader, app, templateWith(map[string]offer.Setting{broker.KeyEventVHost: {Value: "/"}})),
		"a split that has its relays": after("", app, targetEventsIn("/"), func(in *split.Input) { in.Relayed = true }),
	})
}

func TestAReaderOfEventsMovesOnlyToAClusterThatHasThem(t *testing.T) {
	reader := func(in *split.Input) {
		in.Source.Has.Bindings = append(in.Source.Has.Bindings, bind(broker.EventExchange, "runtime.a", "user.#"))
	}

	checkBlocker(t, split.EventsStayBehind, map[string]blockerCase{
		"a template":     after("runtime.a", reader, templateWith(nil)),
		"the same vhost": after("", reader, targetEventsIn("/")),
	})
}
