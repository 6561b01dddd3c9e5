package relay_test

import (
	"testing"

	"github.com/warren-mq/warren/test/relaytest"
)

func TestANewVHostTakesClients(t *testing.T) {
	for name, c := range map[string]struct {
		empty          []string
		recorded, held bool
	}{
		"a new vhost":             {empty: []string{"", "a", "b"}},
		"a loss on all clusters":  {empty: []string{"", "a", "b"}, recorded: true, held: true},
		"a loss without a record": {empty: []string{"a"}, held: true},
	} {
		w := relaytest.New(t, false)
		w.MoveAll()
		w.Cluster("a").Managed = true
		for _, key := range c.empty {
			w.Cluster(key).VHosts = relaytest.NewCluster(t, key, "4.3.6").VHosts
		}
		if !c.recorded {
			clear(w.Record.VHosts)
		}

		w.Bind("b", "amq.fanout", w.Declare("b", "a.new").Name, "")
		w.Step()
		if held := len(w.Last.Holds.Close["a"]) > 0; held != c.held {
			t.Errorf("%s: held is %t: %q", name, held, w.Last.Problems)
		}
	}
}
