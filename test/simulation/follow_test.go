package simulation

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/warren-mq/warren/internal/move/split/follow"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/followtest"
)

// administeredVHost stands for the model's vhost, which has no name.
const administeredVHost = "v"

// administered is a model in which an administrator changes the source's users and policies between all other events, and targets
// lose theirs.
type administered struct {
	*model
	random *rand.Rand
	// has and losses are by cluster key. Warren never writes to the source, so that is also the untouched broker.
	has      map[string]followtest.Objects
	losses   map[string]int
	record   follow.Record
	decision follow.Decision
	// active: the split has settled once. retired: its source has retired, and the administrator leaves it alone since.
	active, retired bool
	// reverts: the administrator returns to earlier values. At a restart that counts as a rollback, so the source then reports no uptime.
	reverts bool
	changes int
}

func (a *administered) Do(e Event) error {
	if e.Verb == Retire {
		if err := a.Settle(); err != nil {
			return err
		}
		a.retired = true
	}
	if err := a.model.Do(e); err != nil || !a.active {
		return err
	}

	if a.random.IntN(15) == 0 {
		a.lose(Clusters[1+a.random.IntN(2)])
	}
	for i := 0; i < 3 && !a.retired; i++ {
		a.administer()
	}
	if e.Verb == Poll || e.Verb == Kill {
		return a.reconcile(a.random.IntN(12))
	}
	return nil
}

func (a *administered) lose(target string) {
	a.losses[target]++
	for key := range a.has[target] {
		a.set(target, key, follow.Absent)
	}
}

func (a *administered) administer() {
	which := a.random.IntN(2)
	name := fmt.Sprint("n", which)
	a.changes++
	variant := 1 + a.random.IntN(3)
	if !a.reverts {
		variant = a.changes
	}
	policy := follow.Content{Pattern: []string{"^a", "^b", "."}[a.random.IntN(3)], ApplyTo: broker.ApplyToQueues, Priority: which,
		Definition: fmt.Appendf(nil, `{"max-length":%d000,"overflow":"reject-publish"}`, variant)}

	changes := []follow.Write{
		{Key: follow.Key{Kind: follow.User, User: name}, Value: follow.Content{Hash: fmt.Sprint(variant)}.Value()},
		{Key: follow.Key{Kind: follow.Permission, VHost: administeredVHost, User: name}, Value: follow.Content{Read: fmt.Sprint(variant)}.Value()},
		{Key: follow.Key{Kind: follow.UserLimit, User: name, Name: broker.MaxChannels}, Value: follow.Content{Limit: variant}.Value()},
		{Key: follow.Key{Kind: follow.Policy, VHost: administeredVHost, Name: name}, Value: policy.Value()},
	}
	change := changes[a.random.IntN(len(changes))]
	if a.random.IntN(4) == 0 {
		change.Value = follow.Absent
	}
	a.set(relay.Source, change.Key, change.Value)
}

// set also gives a policy to the model's cluster, where the relays see it.
func (a *administered) set(cluster string, key follow.Key, value follow.Value) {
	a.has[cluster].Set(key, value)
	if !key.IsPolicy() {
		return
	}

	action := broker.Action{Verb: broker.PutPolicy, Policy: value.Policy(follow.Key{Name: key.Name})}
	if value == follow.Absent {
		action.Verb = broker.DeletePolicy
	}
	a.clusters[cluster].send(action)
}

// reconcile ends the operator after mostWrites on each cluster.
func (a *administered) reconcile(mostWrites int) (err error) {
	a.poll()
	in := follow.Input{VHosts: []string{administeredVHost}, Record: a.record, Began: a.in.Now, Now: a.in.Now}
	retiring := relay.Retiring(a.in.Split, a.in.Plan, a.in.Now)

	for _, seen := range a.in.Clusters {
		c := follow.ClusterOf(a.in.Split, seen, a.last.Actions[seen.Key], retiring[seen.Key])
		if c == nil {
			continue
		}
		if a.reverts {
			c.Started = nil
		}
		in.Clusters = append(in.Clusters, c)
		if v := c.VHosts[""]; v != nil {
			a.has[c.Key].Fill(c) // the reading has the policies already
			c.VHosts = map[string]*follow.VHost{administeredVHost: v}
			c.Identity = fmt.Sprint(a.losses[c.Key])
		}
	}

	a.decision = follow.Next(in)
	for cluster, writes := range a.decision.Writes {
		for _, write := range writes[:min(mostWrites, len(writes))] {
			a.set(cluster, write.Key, write.Value)
		}
	}
	a.record, err = follow.Decode(a.decision.Record.Encode())
	return err
}

// effective leaves out the users that can use no vhost.
func (a *administered) effective(cluster string) followtest.Objects {
	all := maps.Clone(a.has[cluster])
	maps.DeleteFunc(all, func(key follow.Key, _ follow.Value) bool {
		permission := follow.Key{Kind: follow.Permission, VHost: administeredVHost, User: key.User}
		return key.User != "" && a.has[cluster][permission] == follow.Absent
	})
	return all
}

// Settle expects equal users and policies as soon as the operator waits for nothing.
func (a *administered) Settle() error {
	if err := a.model.Settle(); err != nil {
		return err
	}
	a.active = true

	for range mostPolls {
		if err := a.reconcile(100); err != nil {
			return err
		}
		if a.decision.Pending == "" {
			break
		}
	}

	reported := slices.Concat(a.decision.Problems, a.decision.Differences)
	for _, target := range Clusters[1:] {
		if a.decision.Pending != "" || len(reported) > 0 || !maps.Equal(a.effective(target), a.effective(relay.Source)) {
			return fmt.Errorf("%s has %v, and the source %v; the split waits for %q and reports %q",
				target, a.has[target], a.has[relay.Source], a.decision.Pending, reported)
		}
	}
	return a.model.Settle()
}

func TestUsersAndPoliciesFollowTheSource(t *testing.T) {
	t.Parallel()

	for seed := *first; seed < *first+*seeds/10; seed++ {
		var run Run
		world := &administered{model: newModel(&run, SourceVersion(seed)), random: rand.New(rand.NewPCG(seed, 0)),
			has: map[string]followtest.Objects{relay.Source: {}, "a": {}, "b": {}}, losses: map[string]int{}, reverts: seed%2 == 0}
		if err := run.Play(world, Generate(seed)); err != nil && !errors.Is(err, errNothingToSplit) {
			t.Fatalf("seed %d fails %v", seed, err)
		}
	}
}
