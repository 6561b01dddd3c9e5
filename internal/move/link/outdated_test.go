package link

import (
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestOutdated(t *testing.T) {
	const released = "amqp://link:secret@old.messaging.svc:5672/%2F?heartbeat=5&connection_timeout=5000"
	current := Addresses(routes.Where{Hosts: []string{"old.messaging.svc:5672"}, VHost: "/"}, "link", "secret", Trust{})[0]
	for name, c := range map[string]struct {
		from, to any
		outdated bool
	}{
		"a pull of 0.1.0":      {[]any{released}, broker.Within("/"), true},
		"a push of 0.1.0":      {[]any{broker.Within("/")}, []any{released}, true},
		"a new link":           {[]any{current}, broker.Within("/"), false},
		"within its cluster":   {[]any{broker.Within("/")}, broker.Within("/"), false},
		"no URIs are reported": {},
	} {
		shovel := broker.ShovelOf("/", "link", map[string]any{"src-uri": c.from, "dest-uri": c.to})
		if why := Outdated(shovel.Remote, false); (why != "") != c.outdated {
			t.Errorf("%s: got %q", name, why)
		}
	}
}

func TestALinkChangesToTLSOnlyOnceThatIsProven(t *testing.T) {
	at := routes.Where{Hosts: []string{"old:5672"}, VHost: "/"}
	plain := broker.RemoteOf(Addresses(at, "link", "secret", Trust{})[0])
	secure := broker.RemoteOf(Addresses(at, "link", "secret", Trust{Hosts: []string{"old:5671"}, File: "/ca.pem"})[0])

	if Outdated(plain, true) == "" {
		t.Error("a link stays without TLS")
	}
	if why := Outdated(plain, false) + Outdated(secure, true) + Outdated(broker.Remote{}, true); why != "" {
		t.Errorf("a link is replaced because %s", why)
	}
}

func TestANewPasswordEndsTheConnectionsOfTheOldOne(t *testing.T) {
	for _, l := range []Link{{Direction: Pull}, {Direction: Push}, {Exchange: "landing"}} {
		writes := l.Creation()
		deleted := slices.Index(writes, DeleteUser)
		if deleted < 0 || deleted > slices.Index(writes, PutUser) {
			t.Errorf("link %+v is created by %v", l, writes)
		}
	}
}
