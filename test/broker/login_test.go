//go:build broker

package broker_test

import (
	"context"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// proveLogin: the commands that set lost credentials through a node do so for a user that is there and for one that is not, whatever the
// password holds, and may be repeated.
func proveLogin(t *testing.T, w world) {
	nodes, err := w.client.Nodes(t.Context())
	must(t, err)
	const name, file = prefix + "lost it", "/tmp/warren-password"
	accounts := w.client
	t.Cleanup(func() { must(t, accounts.DeleteUser(context.Background(), name)) })
	for _, password := range []string{"first", `a # "b" 'c' $(d) ö`, `a # "b" 'c' $(d) ö`} {
		for _, command := range desired.SetLogin(nodes[0].Name, name, "1").Commands {
			for i, word := range command {
				command[i] = strings.Replace(word, "/run/secrets/admin/password", file, 1)
			}
			const script = `printf %s "$1" > ` + file + `; shift; LC_ALL=C.UTF-8 exec "$@"`
			if out, err := w.at.Run(append([]string{"sh", "-c", script, "sh", password}, command...)...); err != nil {
				t.Fatalf("%q: %v %s", command, err, out)
			}
		}
		target := w.s.target()
		target.Username, target.Password = name, password
		as := connect(t, target, w.s.options())
		if me, err := as.WhoAmI(t.Context()); err != nil || len(me.Tags) != 1 || me.Tags[0] != broker.Administrator {
			t.Errorf("with %s: %+v, %v", password, me, err)
		}
		if _, err := as.Policies(t.Context(), "/"); err != nil {
			t.Errorf("with %s: %v", password, err)
		}
	}
}
