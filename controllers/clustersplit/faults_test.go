package clustersplit_test

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"runtime/debug"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// mostReconciles is how many a stage may take.
	mostReconciles = 80
	// mostFaultyReconciles ends a fault that keeps coming back. A rehearsal would never pass with it.
	mostFaultyReconciles = 20
	// outage is how long a lasting fault lasts. That is longer than every timeout of the controller.
	outage = 6 * time.Minute
)

var allFaults = flag.Bool("all-faults", false, "also fail writes, and single requests (make faults-calls)")

// stage is one event in the life of a split.
type stage struct {
	name  string
	begin func(*world)
	// unfinished returns what the controller has yet to do.
	unfinished func(*world) error
}

const deletionOfVolume = "the deletion of a volume"

var life = []stage{
	{"the plan", func(*world) {}, (*world).isPlanned},
	{"the split", (*world).approve, (*world).isReady},
	{deletionOfVolume, (*world).deleteVolume, (*world).refusesClients},
	{"the loss of its queues", (*world).loseQueues, (*world).isReady},
	{"the loss of a target's vhosts", (*world).loseVHostsOfTarget, (*world).isReady},
	{"the loss of a vhost of the source", (*world).loseVHostOfSource, (*world).isReadyWithoutAccount},
	{"the retirement", (*world).retire, (*world).hasRetired},
	{"the rollback", (*world).rollBack, (*world).hasRolledBack},
	{"the plan of an edit", (*world).editLayout, (*world).isPlanned},
	{"the edit", (*world).approve, (*world).hasMovedQueue},
}

// TestASplitSurvivesTheFailureOfEachCall fails each kind of call in every stage of a split's life that has it. The gate has time only
// for outages of reads, which a controller must not take for the absence of what it reads.
func TestASplitSurvivesTheFailureOfEachCall(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(800)) // the lives allocate much, and keep little

	sent := live(t, make(schedule, len(life)), false)
	if t.Failed() {
		return
	}

	if !*allFaults {
		maps.DeleteFunc(sent, func(c call, _ []int) bool { return c.writes })
	}

	for _, victims := range schedules(sent) {
		t.Run(victims.String(), func(t *testing.T) {
			t.Parallel()
			live(t, victims, true)
			if *allFaults {
				live(t, victims, false)
			}
		})
	}
}

// schedule has the call that fails in each stage.
type schedule []call

func (s schedule) String() string {
	var names []string
	for _, victim := range s {
		if victim.name != "" && !slices.Contains(names, victim.name) {
			names = append(names, victim.name)
		}
	}
	return strings.ReplaceAll(strings.Join(names, ", "), "/", " ")
}

// schedules takes the stages of each call. Calls of different stages share a life, since a life takes seconds.
func schedules(stagesOf map[call][]int) (all []schedule) {
	commonFirst := func(a, b call) int {
		return cmp.Or(cmp.Compare(len(stagesOf[b]), len(stagesOf[a])), cmp.Compare(a.name, b.name))
	}

	for _, victim := range slices.SortedFunc(maps.Keys(stagesOf), commonFirst) {
		// The other target has more happen to it, and gets the same kinds of request.
		if strings.Contains(victim.name, rest) {
			continue
		}

		at := slices.IndexFunc(all, func(s schedule) bool {
			return !slices.ContainsFunc(stagesOf[victim], func(stage int) bool { return s[stage] != call{} })
		})
		if at < 0 {
			at = len(all)
			all = append(all, make(schedule, len(life)))
		}
		for _, stage := range stagesOf[victim] {
			all[at][stage] = victim
		}
	}
	return all
}

// live returns the stages in which each call was sent.
func live(t *testing.T, victims schedule, lasting bool) map[call][]int {
	stagesOf := map[call][]int{}
	brokers := startBrokers(t)
	synctest.Test(t, func(t *testing.T) {
		faults := &injector{lasting: lasting, seen: map[call]bool{}}
		w := newWorld(t, brokers, faults)
		for i, s := range life {
			// A stage without a victim keeps the previous one, which an earlier fault may have delayed until then.
			faults.victim = cmp.Or(victims[i], faults.victim)
			w.stage = s.name
			s.begin(w)
			w.finish(s)

			for sent := range faults.seen {
				stagesOf[sent] = append(stagesOf[sent], i)
			}
			clear(faults.seen)
		}
	})
	return stagesOf
}

// finish reconciles until a stage is over. The fault begins with the stage.
func (w *world) finish(s stage) {
	faults := w.injector
	faults.active = true
	faults.strikes = 0
	if !faults.lasting { // so that it also strikes the reads of a restarted operator
		w.restartOperator()
	}

	var left error
	for n := range mostReconciles {
		w.reconcile(shortestStep)
		if struck := faults.endReconcile(); struck && faults.lasting {
			w.outlastFault()
		}
		if n == mostFaultyReconciles {
			faults.active = false
		}

		if w.t.Failed() {
			w.t.FailNow()
		}
		if left = s.unfinished(w); left == nil {
			return
		}
	}
	w.t.Fatalf("%s does not end: %v", s.name, left)
}

// outlastFault ends with a restart of the operator, which loses all that it could not store.
func (w *world) outlastFault() {
	pause := outage
	if w.stage == deletionOfVolume { // a node that keeps its queues for that long takes clients again
		pause = shortestStep
	}
	w.reconcile(pause)
	w.reconcile(shortestStep)
	w.reconcile(shortestStep)

	w.injector.endReconcile()
	w.injector.active = false
	w.restartOperator()
}

// has returns an error unless the status is current, and a condition is true.
func (w *world) has(condition string) error {
	s := w.split()
	if s.Status.ObservedGeneration != s.Generation || !meta.IsStatusConditionTrue(s.Status.Conditions, condition) {
		return fmt.Errorf("%s is not true: %+v", condition, s.Status.Conditions)
	}
	return nil
}

func (w *world) isPlanned() error {
	if s := w.split(); s.Status.Plan == nil || s.Status.Plan.Hash == s.Spec.ApprovedPlan {
		return fmt.Errorf("there is no new plan: %+v", s.Status.Conditions)
	}
	return w.has(v1alpha1.ConditionExecutable)
}

func (w *world) approve() {
	hash := w.split().Status.Plan.Hash
	w.edit(func(spec *v1alpha1.ClusterSplitSpec) { spec.ApprovedPlan = hash })
}

func (w *world) isReady() error {
	return cmp.Or(w.has(v1alpha1.ConditionReady), w.serves(source, orders, rest))
}

func (w *world) volume() *corev1.PersistentVolumeClaim {
	c, claim := &v1alpha1.WorkloadCluster{}, &corev1.PersistentVolumeClaim{}
	w.get(orders, c)
	w.get(desired.ClaimOfPod(c, orders+"-0"), claim)
	return claim
}

func (w *world) deleteVolume() { w.must(w.kube.Delete(w.t.Context(), w.volume())) }

func (w *world) refusesClients() error {
	for vhost := range queuesOf {
		if !w.closed(site{orders, vhost}) {
			return fmt.Errorf("vhost %q is open", vhost)
		}
	}
	return nil
}

// loseQueues deletes the queues of a node, as the other nodes of its cluster do when it returns with an empty volume.
func (w *world) loseQueues() {
	claim := w.volume()
	claim.Finalizers = nil
	w.must(w.kube.Update(w.t.Context(), claim))
	w.booted[orders] = time.Now()

	for vhost, queues := range queuesOf {
		for _, name := range queues {
			w.brokers[orders].RemoveQueue(vhost, name)
		}
	}
}

// empty recreates a vhost, which keeps the identity of its cluster. Only the marker shows that loss.
func (w *world) empty(at site) {
	api := w.admin(at.cluster)
	w.must(api.DeleteVHost(w.t.Context(), at.vhost))
	w.must(api.PutVHost(w.t.Context(), at.vhost))
	w.promises.accounts[at] = false
}

func (w *world) loseVHostsOfTarget() {
	for vhost := range queuesOf {
		w.empty(site{orders, vhost})
		w.promises.emptied[site{orders, vhost}] = true
	}
}

// loseVHostOfSource must not reach the targets as a deletion. Warren closes no vhost of a cluster that it does not run for a loss.
func (w *world) loseVHostOfSource() {
	w.empty(site{source, "billing"})
	w.promises.routed[site{source, "billing"}] = false
}

func (w *world) isReadyWithoutAccount() error {
	if !w.routes(site{source, "billing"}) {
		return errors.New("the source lacks its relays")
	}
	return cmp.Or(w.has(v1alpha1.ConditionReady), w.serves(orders, rest))
}

func (w *world) retire() {
	w.addAccount("billing")
	w.edit(func(spec *v1alpha1.ClusterSplitSpec) { spec.SourceRetention = &metav1.Duration{Duration: time.Minute} })
}

func (w *world) hasRetired() error {
	return cmp.Or(w.has(v1alpha1.ConditionOldQueuesRemoved), w.serves(orders, rest))
}

func (w *world) rollBack() {
	w.edit(func(spec *v1alpha1.ClusterSplitSpec) { spec.Classes[0].RollBack = true })
}

func (w *world) hasRolledBack() error {
	if class := w.split().Status.Classes[0]; class.Home != v1alpha1.HomeSource || class.Phase != v1alpha1.CutoverSettled {
		return fmt.Errorf("the class is %+v: %+v", class, w.split().Status.Conditions)
	}
	if limit, _ := w.brokers[source].VHostLimit("/", broker.MaxConnections); limit != connectionLimit {
		return fmt.Errorf("the connection limit of the source is %d", limit)
	}
	if billing := (site{source, "billing"}); w.closed(billing) || !w.routes(billing) {
		return fmt.Errorf("%v does not serve", billing)
	}
	return cmp.Or(w.has(v1alpha1.ConditionRelaysHealthy), w.serves(orders, rest))
}

// editLayout moves the queue mail to the other class.
func (w *world) editLayout() {
	w.edit(func(spec *v1alpha1.ClusterSplitSpec) {
		spec.Classes[0].RollBack = false
		spec.Classes[0].Queues = append(spec.Classes[0].Queues, "^mail$")
	})
}

func (w *world) hasMovedQueue() error {
	shovels, err := w.admin(rest).Shovels(w.t.Context())
	if err != nil || len(shovels) > 0 {
		return errors.Join(err, fmt.Errorf("the cluster that has no queue runs %d links: %+v", len(shovels), w.split().Status.Conditions))
	}
	return cmp.Or(w.has(v1alpha1.ConditionReady), w.serves(orders, rest))
}
