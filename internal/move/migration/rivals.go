package migration

import (
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Shares answers whether another migration names a queue of m whose publishers have not gone to the target yet, or a user of theirs. On one cluster they
// would move it in two directions, or in a circle, and one would let in whom the other keeps out.
func Shares(m *v1alpha1.QueueMigration) func(other *v1alpha1.QueueMigration) bool {
	ledger, err := Ledger(m)
	names := map[string]bool{}
	for i := range m.Spec.Queues {
		if err == nil && ledger[i].rank() < Flipped.rank() {
			names[m.Spec.Queues[i].Name] = true
		}
	}
	return func(other *v1alpha1.QueueMigration) bool {
		return len(names) > 0 && other.UID != m.UID && (fencedByBoth(m, other) != "" || other.Spec.VHost == m.Spec.VHost &&
			slices.ContainsFunc(other.Spec.Queues, func(q v1alpha1.MigratedQueue) bool { return names[q.Name] }))
	}
}

// Taken are the queues of m that one of its rivals has, with the reason. Rivals share a queue or a user with it, on one of its clusters. Who has begun has the
// queue until it is deleted, since a queue that has moved is still looked after; of two that have not, or both have, the older.
func Taken(m *v1alpha1.QueueMigration, rivals []*v1alpha1.QueueMigration) map[string]string {
	mine, err := Ledger(m)
	if err != nil {
		return nil // nothing is decided then
	}
	out := map[string]string{}
	for _, rival := range rivals {
		theirs, err := Ledger(rival)
		if err != nil {
			theirs = slices.Repeat([]Step{Prepares}, len(rival.Spec.Queues)) // it may be anywhere
		}
		user := fencedByBoth(m, rival)
		for i, queue := range m.Spec.Queues {
			at := slices.IndexFunc(rival.Spec.Queues, func(q v1alpha1.MigratedQueue) bool { return q.Name == queue.Name && rival.Spec.VHost == m.Spec.VHost })
			switch {
			case at >= 0 && holds(rival, m, theirs[at], mine[i]):
				out[queue.Name] = fmt.Sprintf("it belongs to QueueMigration %s/%s, and a queue can be in only one migration: cancel that one, or "+
					"delete it when it has finished", rival.Namespace, rival.Name)
			case user != "" && holds(rival, m, theirs[0], mine[i]): // all queues of a user go together
				out[queue.Name] = fmt.Sprintf("QueueMigration %s/%s also fences user %s: put all queues of that user in one migration, or delete that "+
					"one when it has finished", rival.Namespace, rival.Name, user)
			}
		}
	}
	return out
}

// holds tells whether a rival at one step keeps a queue from m, where it is at another.
func holds(rival, m *v1alpha1.QueueMigration, theirs, mine Step) bool {
	if theirs == Waits && (rival.Spec.Cancel || !rival.DeletionTimestamp.IsZero()) {
		return false
	}
	if begun := theirs != Waits; begun != (mine != Waits) {
		return begun
	}
	return older(rival, m)
}

// Along are queues that other migrations bring from the same source to the same target, and that cannot come back.
func Along(m *v1alpha1.QueueMigration, all []*v1alpha1.QueueMigration) map[string]bool {
	out := map[string]bool{}
	for _, other := range all {
		ledger, err := Ledger(other)
		if err != nil || other.UID == m.UID || !sameWay(m, other) {
			continue
		}
		for i, step := range ledger {
			if !step.Returns() {
				out[other.Spec.Queues[i].Name] = true
			}
		}
	}
	return out
}

func sameWay(a, b *v1alpha1.QueueMigration) bool {
	return a.Namespace == b.Namespace && a.Spec.VHost == b.Spec.VHost &&
		equality.Semantic.DeepEqual(a.Spec.Source, b.Spec.Source) && equality.Semantic.DeepEqual(a.Spec.Target, b.Spec.Target)
}

func older(a, b *v1alpha1.QueueMigration) bool {
	return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name)) < 0
}
