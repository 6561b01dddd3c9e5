package migration

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/closure"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// transitOf is the transit queue that the migration with this UID creates.
func transitOf(uid, queue string) string { return Prefix(uid) + short(queue) }

// forgets returns a fault that strikes a few times at random: the status is lost, and with recreated the UID changes too.
func forgets(m *v1alpha1.QueueMigration, chance *rand.Rand, recreated bool, oneIn int) (strikes func() bool) {
	left := 4
	return func() bool {
		if left == 0 || chance.IntN(oneIn) > 0 {
			return false
		}
		left--
		if m.Status = (v1alpha1.QueueMigrationStatus{}); recreated {
			m.UID = types.UID(fmt.Sprint(m.UID, "+"))
		}
		return true
	}
}

// The object is recreated or loses its status at any step, between crashes. No publisher is sent back, and nothing is lost or left.
func TestAMoveResumesWithoutItsStatus(t *testing.T) {
	for seed := range uint64(60) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			w := busy(t, seed, []v1alpha1.MigrationStrategy{v1alpha1.StrategyDrain, v1alpha1.StrategyShovel}[seed%2])
			if seed%3 == 2 {
				w = strictly(t, seed)
			}
			w.mortal(10)
			strikes, gone := forgets(w.object, w.chance, seed%4 < 2, 40+int(seed)*8), map[string]bool{}
			w.happens = func() {
				if strikes() {
					w.heard, w.tried = map[string]Silence{}, map[string]Tried{}
				}
				for name, r := range w.told.Queues {
					left := r.Phase == "Flipped" || r.Phase == routes.Settled
					if gone[name] && !left {
						w.fault("publishers of %s are sent back: %s", name, r.Phase)
					}
					gone[name] = left
				}
			}
			w.run(6 * time.Hour)
			if seed%3 == 2 {
				w.inOrder()
			}
			w.check()
		})
	}
}

// The same for conversions, also while the vhost is closed and a queue is missing.
func TestAConversionResumesWithoutItsStatus(t *testing.T) {
	inside := 0
	for seed := range uint64(60) {
		v := threeQueues(t, seed, []string{"3.10.8", "4.3.6"}[seed%2])
		before, strikes := slices.Clone(v.bindings), forgets(v.object, v.chance, seed%4 < 2, 30)
		v.dies = func() bool {
			struck := strikes()
			if struck && v.shut() {
				inside++
			}
			return struck
		}
		v.run("M", 6*time.Hour)
		v.becameQuorum(before)
	}
	if inside < 15 {
		t.Errorf("the status was lost %d times while the vhost was closed", inside)
	}
}

// An earlier release left two transit queues for one queue, each with messages and a shovel, and a gate in the name of a UID.
func TestLeftoversOfSeveralPredecessorsAreAdopted(t *testing.T) {
	v := threeQueues(t, 1, "3.10.8")
	before := slices.Clone(v.bindings)
	for _, uid := range []string{"first", "second"} {
		kept, err := transit(transitOf(uid, "jobs"), &v.queues["jobs"].Queue, v.can)
		if err != nil {
			t.Fatal(err)
		}
		v.queues[kept.Name], v.shovels[kept.Name+outward] = &stored{Queue: kept}, &carrier{from: "jobs", into: kept.Name}
	}
	v.limit, v.exchanges["warren-closed"] = new(0), closure.Exclusive("second", nil).Marker("/")
	v.run("M", time.Hour)
	v.becameQuorum(before)
}

func TestHelpersOfAnotherMigrationAreNotAdopted(t *testing.T) {
	for name, edit := range map[string]func(*Input){
		"it exists":        func(in *Input) { in.Living = map[string]bool{Prefix("other"): true} },
		"it has the queue": func(in *Input) { in.Taken = map[string]string{"jobs": "another has it"} },
	} {
		in := aboutToBegin(t, "jobs")
		in.Shovels = map[string]Shovel{transitOf("other", "jobs"): {Declared: true}}
		if _, owned := FindHelpers(in).Owner(in.Object)(transitOf("other", "jobs")); !owned {
			t.Errorf("%s: an abandoned shovel is not adopted", name)
		}
		edit(&in)
		if _, owned := FindHelpers(in).Owner(in.Object)(transitOf("other", "jobs")); owned {
			t.Errorf("%s: its shovel is adopted", name)
		}
	}
}

func TestAConversionDoesNotAdoptTheShovelOfAMove(t *testing.T) {
	in := aboutToBegin(t, "jobs")
	in.Object.Spec.Target, in.Object.Spec.Approved, in.Target = v1alpha1.SplitSource{}, true, in.Source
	in.Shovels = map[string]Shovel{transitOf("other", "jobs"): {}}
	if d, err := Next(in); err != nil || d.Ledger != "P" {
		t.Errorf("ledger %s, blocked %v (%v)", d.Ledger, d.Blocked, err)
	}
}

func TestCleanupByNameIncludesPredecessors(t *testing.T) {
	m := aboutToBegin(t, "jobs").Object
	owner := OwnerByName(m, map[string]bool{Prefix("living"): true})
	for name, want := range map[string]bool{
		transitOf(string(m.UID), "jobs"): true, transitOf("deleted", "jobs"): true, transitOf("living", "jobs"): false,
		transitOf("deleted", "mail"): false, transitOf("deleted", "jobs") + outward: false, "jobs": false,
	} {
		if _, owned := owner(name); owned != want {
			t.Errorf("%s is owned: %t, want %t", name, owned, want)
		}
	}
}

func putPolicy(all []broker.Policy, p broker.Policy) []broker.Policy {
	return append(slices.DeleteFunc(slices.Clone(all), func(there broker.Policy) bool { return there.Name == p.Name }), p)
}
