//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"cmp"
	"flag"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

var (
	operationSeed  = flag.Uint64("seed", 0, "decides the order of the day-2 operations; 0 picks a seed")
	operationNames = flag.String("operations", "", "runs only these day-2 operations and their prerequisites, in this order (comma-separated)")
)

// operation is something that the manual tells an administrator to do to a running system.
type operation struct {
	name string
	run  func(*dayTwo, *testing.T)

	// needs are the operations whose results it builds on.
	needs []string
	// before is an operation that makes it impossible.
	before string
}

// follows reports whether the operation has to run after another.
func (op operation) follows(other operation) bool {
	return slices.Contains(op.needs, other.name) || other.before == op.name
}

var operations = []operation{
	{name: "edit-queuepolicy", run: (*dayTwo).editQueuePolicy},
	{name: "select-clusters", run: (*dayTwo).selectClusters, needs: []string{"edit-queuepolicy"}},
	{name: "stage-queuepolicy", run: (*dayTwo).stageQueuePolicy},
	{name: "delete-queuepolicy", run: (*dayTwo).deleteQueuePolicy, needs: []string{"stage-queuepolicy"}},
	{name: "edit-source-policy", run: (*dayTwo).editSourcePolicy, before: "retire-source"},
	{name: "default-dead-letters", run: (*dayTwo).defaultDeadLetters},

	{name: "edit-source-users", run: (*dayTwo).editSourceUsers, before: "retire-source"},
	{name: "drift-on-target", run: (*dayTwo).driftOnTarget},
	{name: "rotate-workloaduser", run: (*dayTwo).rotateWorkloadUser, before: "delete-workloaduser"},
	{name: "delete-workloaduser", run: (*dayTwo).deleteWorkloadUser},
	{name: "add-vhost", run: (*dayTwo).addVHost, needs: []string{"retire-source"}},
	{name: "delete-vhost", run: (*dayTwo).deleteVHost, needs: []string{"add-vhost"}},
	{name: "untyped-queue", run: (*dayTwo).declareUntypedQueue},
	{name: "convert-queue", run: (*dayTwo).convertQueue},
	{name: "import-definitions", run: (*dayTwo).importDefinitions},
	{name: "delete-queue", run: (*dayTwo).deleteQueue},

	{name: "apply-config", run: (*dayTwo).applyConfig},
	{name: "plugin-and-limits", run: (*dayTwo).addPluginAndLimits},
	{name: "rotate-admin", run: (*dayTwo).rotateAdmin},
	{name: "lose-admin-secret", run: (*dayTwo).loseAdminSecret},
	{name: "lose-cookie", run: (*dayTwo).loseCookieSecret},
	{name: "tls", run: (*dayTwo).requireAndRemoveTLS},
	{name: "scale-out", run: (*dayTwo).scaleOut},
	{name: "scale-in", run: (*dayTwo).scaleIn, needs: []string{"scale-out"}},
	{name: "upgrade", run: (*dayTwo).upgrade},
	{name: "stop-and-start", run: (*dayTwo).stopAndStart},
	{name: "benchmark", run: (*dayTwo).benchmark},

	{name: "drain", run: (*dayTwo).drain},
	{name: "network-policy", run: (*dayTwo).restrictNetwork},
	{name: "restart-operator", run: (*dayTwo).restartOperator},
	{name: "pause", run: (*dayTwo).pauseAndResume},
	{name: "recreate-split", run: (*dayTwo).recreateSplit},

	{name: "expand-volumes", run: (*dayTwo).expandVolumes},
	{name: "replace-volume", run: (*dayTwo).replaceVolume},
	{name: "lose-volume", run: (*dayTwo).loseVolume},
	{name: "lose-all-data", run: (*dayTwo).loseAllData},
	{name: "backup-and-restore", run: (*dayTwo).backUpAndRestore},

	{name: "edit-template", run: (*dayTwo).editTemplate},
	{name: "roll-back", run: (*dayTwo).rollBackAndReturn, before: "retire-source"},
	{name: "add-class", run: (*dayTwo).addClass},
	{name: "rebalance", run: (*dayTwo).rebalance, needs: []string{"add-class"}, before: "merge-classes"},
	{name: "replace-cluster", run: (*dayTwo).replaceCluster, needs: []string{"add-class"}, before: "merge-classes"},
	{name: "merge-classes", run: (*dayTwo).mergeClasses, needs: []string{"add-class", "edit-template"}},
	{name: "retire-source", run: (*dayTwo).retireSource},
	{name: "delete-leftovers", run: (*dayTwo).deleteLeftovers, needs: []string{"retire-source"}},
}

// TestOperationsOnASplit applies the day-2 operations to one split under traffic. After each, the split has to be Ready, behave as a
// broker that was never split, and have delivered every confirmed message.
func TestOperationsOnASplit(t *testing.T) {
	if !*long || !k.Snapshots {
		t.Skip("takes many minutes: make operations-long")
	}

	order := withPrerequisites(t, requestedOperations(t))
	passed := map[string]bool{}
	defer logOperations(t, order, passed)

	d := startDayTwo(t)
	d.verify(t)

	for _, op := range order {
		lacksPrerequisite := slices.ContainsFunc(op.needs, func(name string) bool { return !passed[name] })
		if lacksPrerequisite {
			continue
		}

		passed[op.name] = t.Run(op.name, func(t *testing.T) {
			defer d.dumpOnFailure(t)

			op.run(d, t)
			d.verify(t)
		})
		t.Logf("%s %s: passed=%t", time.Now().Format(time.TimeOnly), op.name, passed[op.name])

		if !passed[op.name] {
			d.goOnIfHealthy(t)
		}
	}
}

// goOnIfHealthy ends the test after a failure that would fail every later operation too.
func (d *dayTwo) goOnIfHealthy(t *testing.T) {
	eventually(t, stuckAfter, "the split is healthy enough to go on", notReady("ClusterSplit"))

	for _, kind := range dayTwoKinds {
		cause, err := notReady(kind)(t.Context())
		succeed(t, err)

		if cause != "" {
			t.Logf("later operations do not wait for this Kind: %s", cause)
			d.reported[kind] = true
		}
	}
}

// requestedOperations returns the names of the flag, or all names in the order of the seed.
func requestedOperations(t *testing.T) []string {
	if *operationNames != "" {
		return strings.Split(*operationNames, ",")
	}

	seed := cmp.Or(*operationSeed, rand.Uint64())
	t.Logf("to repeat this order: make operations-long ARGS='-seed %d'", seed)

	var shuffled []string
	for _, op := range shuffledOperations(seed) {
		shuffled = append(shuffled, op.name)
	}
	t.Log("the order is", strings.Join(shuffled, ","))
	return shuffled
}

// shuffledOperations swaps the operations that are in an impossible order. Others thus stay between an operation and its prerequisite:
// they meet the state in between, and fill the minute for which Warren measures a class between two cutovers.
func shuffledOperations(seed uint64) []operation {
	order := slices.Clone(operations)
	swap := func(i, j int) { order[i], order[j] = order[j], order[i] }
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(order), swap)

	for i := 0; i < len(order); {
		if ahead := slices.IndexFunc(order[i:], order[i].follows); ahead > 0 {
			swap(i, i+ahead)
		} else {
			i++
		}
	}
	return order
}

// withPrerequisites puts each operation after those that it needs, and after the requested ones that it would make impossible.
func withPrerequisites(t *testing.T, requested []string) (order []operation) {
	byName := map[string]operation{}
	for _, op := range operations {
		byName[op.name] = op
	}

	added := map[string]bool{}
	var add func(name string)
	add = func(name string) {
		op, known := byName[name]
		if !known {
			t.Fatalf("there is no operation %q; choose from %v", name, slices.Sorted(maps.Keys(byName)))
		}
		if added[name] {
			return
		}
		added[name] = true

		for _, needed := range op.needs {
			add(needed)
		}
		for _, other := range requested {
			if byName[other].before == name {
				add(other)
			}
		}
		order = append(order, op)
	}

	for _, name := range requested {
		add(name)
	}
	return order
}

func logOperations(t *testing.T, order []operation, passed map[string]bool) {
	for _, op := range order {
		switch ok, ran := passed[op.name]; {
		case !ran:
			t.Log("not run", op.name)
		case ok:
			t.Log("passed ", op.name)
		default:
			t.Log("FAILED ", op.name)
		}
	}
}
