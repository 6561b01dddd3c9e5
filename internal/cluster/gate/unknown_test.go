package gate

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func wantDecision[V ~string](t *testing.T, verb V, why string, want V, says string) {
	t.Helper()
	if verb != want || !strings.Contains(why, says) {
		t.Errorf("got %s (%s), want %s (%s)", verb, why, want, says)
	}
}

func TestSpreadingNamesQueuesThatItCannotJudge(t *testing.T) {
	for name, hide := range map[string]func(*broker.Queue){
		"definition": func(q *broker.Queue) { q.EffectiveDefinition = nil },
		"members":    func(q *broker.Queue) { q.Members = nil },
		"online":     func(q *broker.Queue) { q.Online = nil },
	} {
		t.Run(name, func(t *testing.T) {
			g := newGrowing(3, 3, 3)
			hide(g.add("orders", "n0"))

			d := NextSpreading(g.facts())
			wantDecision(t, d.Verb, d.Why, ScaleWait, "orders")

			g.recorded = false
			d = NextSpreading(g.facts())
			wantDecision(t, d.Verb, d.Why, ScaleJudged, "orders")
		})
	}
}

func TestAnUnknownDefinitionHoldsOnlyWhatDependsOnIt(t *testing.T) {
	g := newGrowing(3, 3, 1)
	g.queues[0].EffectiveDefinition = nil
	d := NextSpreading(g.facts())
	wantDecision(t, d.Verb, d.Why, ScaleRest, "")

	g.nodes = 5
	d = NextSpreading(g.facts())
	wantDecision(t, d.Verb, d.Why, ScaleWait, "policies: q00")

	g.add("known", "n0")
	d = NextSpreading(g.facts())
	wantDecision(t, d.Verb, d.Why, ScaleMove, "members of 1 queues")
}

func TestTheConfiguredInitialSizeKeepsQueuesSmall(t *testing.T) {
	f := newGrowing(3, 1, 1).facts()
	f.InitialSize = 1
	d := NextSpreading(f)
	wantDecision(t, d.Verb, d.Why, ScaleRest, "")

	f.Queues[0].Arguments = map[string]any{"x-quorum-initial-group-size": int64(3)}
	d = NextSpreading(f)
	wantDecision(t, d.Verb, d.Why, ScaleMove, "")
}

func TestAStoppedVHostHoldsChangesOfTheNodes(t *testing.T) {
	for says, stop := range map[string]func(*broker.Node){
		"stopped vhosts: shop":   func(n *broker.Node) { n.StoppedVHosts = []string{"shop"} },
		"whether the vhosts run": func(n *broker.Node) { n.VHostsUnknown = true },
	} {
		t.Run(says, func(t *testing.T) {
			another := Next(rolling(func(f *Facts) { stop(&f.Nodes[0]) }))
			wantDecision(t, another.Verb, another.Why, Wait, says)

			own := Next(rolling(func(f *Facts) { stop(&f.Nodes[1]) }))
			wantDecision(t, own.Verb, own.Why, Evict, "")

			growing := newGrowing(3, 1, 1).facts()
			stop(&growing.Nodes[2])
			out := NextSpreading(growing)
			wantDecision(t, out.Verb, out.Why, ScaleWait, says)

			shrinking := newShrinking(4, 3).facts()
			stop(&shrinking.Nodes[3])
			in := NextScaleIn(shrinking)
			wantDecision(t, in.Verb, in.Why, ScaleWait, says)

			up := NextUpgrade(upgrade(t, "4.1.3", "4.2", func(f *Upgrade) { stop(&f.Nodes[0]) }))
			wantDecision(t, up.Verb, up.Why, UpgradeWait, says)
		})
	}
}

func TestAStreamThatIsDownHoldsARollingUpdate(t *testing.T) {
	f := rolling()
	f.Queues = []broker.Queue{{VHost: "/", Name: "log", Type: broker.Stream, State: "down"}}

	d := Next(f)
	wantDecision(t, d.Verb, d.Why, Wait, "log (members unknown)")
}

func TestAQueueOnAnUnknownNodeBlocksAScaleIn(t *testing.T) {
	f := newShrinking(4, 3).facts()
	f.QueuesRead = true
	f.Queues = []broker.Queue{classicOn("mail", "", 5)}

	d := NextScaleIn(f)
	wantDecision(t, d.Verb, d.Why, ScaleRefuse, "mail, whose node")
}

func TestAnUpgradeWaitsForWhatItCannotCheck(t *testing.T) {
	limit := map[string]any{"x-delivery-limit": int64(5)}

	for name, c := range map[string]struct {
		usage Usage
		// change is the one that the upgrade waits for; "" for none.
		change string
	}{
		"the policy of a quorum queue": {Usage{Queues: []broker.Queue{{Type: broker.Quorum}}}, "delivery-limit"},
		"the clients":                  {Usage{Clients: broker.Clients{Unknown: "no statistics"}}, "frame-max"},
		"policies that do not matter":  {Usage{Queues: []broker.Queue{{Type: broker.Classic}, {Type: broker.Quorum, Arguments: limit}}}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			f := upgrade(t, "3.13.7", "4.1")
			f.Found.Changes = FindChanges(broker.ChangesBetween(f.Last, f.Target.Version), c.usage)

			if c.change != "" {
				d := NextUpgrade(f)
				wantDecision(t, d.Verb, d.Why, UpgradeWait, "add "+c.change)
				if blockers := f.InTheWay(f.Last); len(blockers) != 1 {
					t.Errorf("the status would list %q", blockers)
				}
				f.Accepted = []string{c.change}
			}

			d := NextUpgrade(f)
			wantDecision(t, d.Verb, d.Why, UpgradeGo, "")
		})
	}
}

func TestReplicationIsUnknownOnlyIfAQueueMayBeShort(t *testing.T) {
	for name, c := range map[string]struct {
		members int
		hide    func(*Spreading)
		want    Replication
	}{
		"all is reported":          {1, func(*Spreading) {}, ReplicationKnown},
		"one member, no policy":    {1, func(f *Spreading) { f.Queues[0].EffectiveDefinition = nil }, ReplicationUnknown},
		"three members, no policy": {3, func(f *Spreading) { f.Queues[0].EffectiveDefinition = nil }, ReplicationKnown},
		"no members":               {3, func(f *Spreading) { f.Queues[0].Members = nil }, ReplicationUnknown},
		"the listing fails":        {3, func(f *Spreading) { f.QueuesSilent = "timeout" }, ReplicationUnknown},
		"not listed":               {1, func(f *Spreading) { f.QueuesRead = false }, ""},
	} {
		f := newGrowing(5, c.members, 1).facts()
		c.hide(&f)
		if got := NextSpreading(f).Replication; got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}
