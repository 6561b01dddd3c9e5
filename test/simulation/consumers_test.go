package simulation

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// withConsumers deploys, stops and repoints the consumers of the durable queues at any point of a sequence.
func withConsumers(seed uint64) Sequence {
	s := withLostVolumes(seed, Generate(seed))
	chance := rand.New(rand.NewPCG(seed, 3))
	for range 8 {
		events := []Event{{Cluster: Source, Verb: Deploy, To: queues[chance.IntN(3)], Variant: chance.IntN(1 << len(Clusters))}}
		for range chance.IntN(6) { // so that the next event meets any step of the visit
			events = append(events, Event{Cluster: Source, Verb: Poll})
		}
		s.Events = slices.Insert(s.Events, chance.IntN(len(s.Events)), events...)
	}
	return s
}

// deploy gives a queue consumers on the clusters whose bits are set. None connects to a source that is to retire.
func (m *model) deploy(queue string, clusters int) {
	// On one broker, it would find no queue or only the new one.
	if m.run.Untouched.queue(queue) == nil || len(m.run.changed[queue]) > 0 {
		clusters = 0
	}

	for i, name := range Clusters {
		m.clusters[name].content(queue).consumed = clusters&(1<<i) != 0 && (name != Source || !m.run.Retired)
	}
}

// leavePreviousHomes ends the consumers that a cutover or a retirement waits for, as closing their connections does.
func (m *model) leavePreviousHomes() {
	if !m.deploys {
		return
	}

	for _, queue := range queues {
		class := relay.Recorded(m.in.Split, queue[:1])
		if class == nil || m.run.Untouched.queue(queue) == nil {
			continue
		}

		home := m.home(queue)
		if strings.Contains(class.WaitsFor, " of "+queue) {
			m.clusters[class.Name].content(queue).consumed = true
			m.clusters[home].content(queue).consumed = true
		}
		for _, name := range []string{Source, class.Name} {
			waitedFor := strings.Contains(class.WaitsFor, "to leave") && name != home
			if waitedFor || (name == Source && m.run.Retired) {
				m.clusters[name].content(queue).consumed = false
			}
		}
	}
}

// outlets returns the clusters on which the messages of a queue may end. Only a consumer, or the time for its return, keeps them from
// the usual home.
func (m *model) outlets(queue string) []string {
	home := m.home(queue)
	consumed := slices.DeleteFunc(slices.Clone(Clusters), func(name string) bool { return !m.clusters[name].content(queue).consumed })
	lessSafe := func(name string) bool {
		there, usual := m.clusters[name].queue(queue), m.clusters[home].queue(queue)
		return there == nil || usual == nil || (usual.Type == broker.Quorum && there.Type != broker.Quorum)
	}

	fit := slices.DeleteFunc(consumed, lessSafe)
	switch {
	case slices.Contains(fit, home) || !m.deploys:
		return []string{home}
	case len(fit) > 0:
		return fit
	}
	return slices.DeleteFunc(slices.Clone(Clusters), lessSafe)
}

// checkDirections fails the run if a new link would pass messages back and forth with another one.
func (m *model) checkDirections(l relay.Link) {
	for _, c := range m.clusters {
		for _, other := range c.shovels {
			if l.Queue != "" && other.Queue == l.Queue && l.From != l.To && other.From == l.To && other.To == l.From {
				m.failure = cmp.Or(m.failure, fmt.Errorf("queue %s has links in both directions between %q and %q", l.Queue, l.From, l.To))
			}
		}
	}
}

// Wherever the consumers go, the messages of every cluster reach one of them, unless its queue would keep them less safely.
func TestMessagesFollowTheirConsumers(t *testing.T) {
	play := func(seed uint64, s Sequence) error {
		var run Run
		m := newModel(&run, SourceVersion(seed))
		m.deploys = true
		m.crowded = seed%7 < 2
		return run.Play(m, s)
	}

	for seed := *first; seed < *first+*seeds/10; seed++ {
		s := withConsumers(seed)
		if play(seed, s) == nil {
			continue
		}
		s = Shortest(s, func(s Sequence) bool {
			err := play(seed, s)
			return err != nil && !errors.Is(err, errNothingToSplit)
		})
		t.Fatalf("seed %d fails %v\nits shortest sequence:\n%s", seed, play(seed, s), s)
	}
}
