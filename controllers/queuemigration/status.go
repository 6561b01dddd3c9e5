package queuemigration

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/move/migration"
)

// Migration is what one pass over a QueueMigration saw.
type Migration struct {
	Object         *v1alpha1.QueueMigration
	Source, Target string
	// Decision of the pass; nil when there was none, and Problem says why.
	Decision *migration.Decision
	Problem  *status.Problem
	// Paused is how long publishers paused for it.
	Paused time.Duration
	// DeletionBlocked: the object is being deleted, and Problem is in the way.
	DeletionBlocked bool
	// UsersReleased: this reconcile let the fencedUsers connect again, since a grant was revoked.
	UsersReleased bool
}

// mostBlocked is how many queues that cannot begin the status names.
const mostBlocked = 10

// ForMigration is the status that follows. How far the queues are stays as it was when nothing was decided.
func ForMigration(in Migration, now time.Time) v1alpha1.QueueMigrationStatus {
	m := in.Object
	out := *m.Status.DeepCopy()
	out.ObservedGeneration = m.Generation
	set := status.Setter{Conditions: &out.Conditions, Generation: m.Generation, Now: now}
	if in.Source != "" {
		out.Source, out.Target = in.Source, in.Target
		set.Drop(v1alpha1.ConditionFencedUsersReleased) // both clusters are granted
	}
	reachable := status.Yes(v1alpha1.ReasonAsExpected, "both clusters are reachable")
	if in.Problem != nil {
		reachable = status.No(in.Problem.Reason, in.Problem.Message)
		if in.DeletionBlocked {
			set.Set(v1alpha1.ConditionDeletionBlocked, status.Yes(in.Problem.Reason, in.Problem.Message+". To skip the cleanup on that broker, set "+
				"the annotation "+v1alpha1.AnnotationOrphan+"=true"))
		}
	}
	set.Set(v1alpha1.ConditionBrokerReachable, reachable)
	out.Left = nil // of a broker that is silent nobody knows it
	if in.UsersReleased {
		set.Set(v1alpha1.ConditionFencedUsersReleased, status.Yes(v1alpha1.ReasonAsExpected,
			"a grant was revoked, so the fencedUsers may connect to the source again. Restore the grant to resume"))
	}
	if d := in.Decision; d != nil {
		out.Ledger, out.InFlight, out.BlockedCount, out.OutOfOrder = d.Ledger, explained(d.InFlight), int32(len(d.Blocked)), d.OutOfOrder
		out.InFlightCount, out.Messages, out.Left = int32(len(d.InFlight)), movedMessages(d), left(d.Left)
		if in.Paused > 0 && (out.LongestPause == nil || in.Paused > out.LongestPause.Duration) {
			out.LongestPause = &metav1.Duration{Duration: in.Paused.Round(time.Millisecond)}
		}
		out.Blocked = d.Blocked[:min(len(d.Blocked), mostBlocked)]
		out.WaitsFor = waitsFor(d)
		out.Moved = fmt.Sprintf("%d/%d", strings.Count(d.Ledger, string(migration.Moved)), len(d.Ledger))
		set.Set(v1alpha1.ConditionMoved, moved(m, d))
		account(m, d, &out, set)
		if m.Spec.SourceRetention == nil {
			set.Drop(v1alpha1.ConditionOldQueuesRemoved)
		} else {
			set.Set(v1alpha1.ConditionOldQueuesRemoved, removed(d.Old))
		}
	}
	if m.Spec.InPlace() && !m.Spec.Approved || m.Spec.MaxInFlight != nil && *m.Spec.MaxInFlight == 0 {
		set = set.Treating(v1alpha1.ReasonWaiting, status.Suspended)
	}
	set.Summarize(status.Yes(v1alpha1.ReasonReady, allThere(m)), v1alpha1.ConditionBrokerReachable,
		v1alpha1.ConditionMessagesAccounted, v1alpha1.ConditionMoved)
	return out
}

// account records shortfalls. The condition exists once a queue has been converted in place, and a shortfall keeps it False.
func account(m *v1alpha1.QueueMigration, d *migration.Decision, out *v1alpha1.QueueMigrationStatus, set status.Setter) {
	for _, s := range d.Shortfalls {
		out.MissingMessages += s.Messages
	}
	switch {
	case out.MissingMessages > 0:
		set.Set(v1alpha1.ConditionMessagesAccounted, status.No(v1alpha1.ReasonMessagesMissing, fmt.Sprintf("%d messages are missing after the "+
			"conversion, and consumers and dead-lettering do not explain it. The MessagesMissing events name the queues: check whether "+
			"they were purged, or hold messages that expire without a dead-letter exchange", out.MissingMessages)))
	case m.Spec.InPlace() && strings.Contains(d.Ledger, string(migration.Moved)):
		set.Set(v1alpha1.ConditionMessagesAccounted, status.Yes(v1alpha1.ReasonAsExpected, "no converted queue is missing messages"))
	}
}

// mostExplained is how many queues on their way have with them what they wait for: it names them once more, and an object has a limited size.
const mostExplained = 100

func explained(all []v1alpha1.MovingQueue) []v1alpha1.MovingQueue {
	out := slices.Clone(all)
	for i := mostExplained; i < len(out); i++ {
		out[i].WaitsFor = ""
	}
	return out
}

// allThere says what has become of the queues.
func allThere(m *v1alpha1.QueueMigration) string {
	if m.Spec.InPlace() {
		return "all queues are quorum queues"
	}
	return "all queues are on the target"
}

// movedMessages as people read them; nil before the first queue runs empty.
func movedMessages(d *migration.Decision) *v1alpha1.MovedMessages {
	running := slices.ContainsFunc([]byte(d.Ledger), func(letter byte) bool { return !migration.Step(letter).Returns() })
	if !running {
		return nil
	}
	out := &v1alpha1.MovedMessages{Held: d.Held, Moved: d.Held}
	for _, q := range d.InFlight {
		out.Moved -= q.Left
	}
	out.Summary = numbers.Brief(float64(out.Moved)) + "/" + numbers.Brief(float64(out.Held))
	return out
}

// left as people read it.
func left(is *migration.Left) *v1alpha1.MessagesLeft {
	if is == nil {
		return nil
	}
	out := &v1alpha1.MessagesLeft{Messages: is.Messages, Bytes: is.Bytes}
	if is.Rate != nil {
		sign := ""
		if *is.Rate <= -0.5 {
			sign = "-"
		}
		out.Rate = sign + numbers.Brief(math.Abs(*is.Rate)) + "/s"
	}
	return out
}

// waitsFor is what the queue waits for that has been at its step longest.
func waitsFor(d *migration.Decision) string {
	out := d.Idle
	var oldest *v1alpha1.MovingQueue
	for i := range d.InFlight {
		if q := &d.InFlight[i]; q.WaitsFor != "" && (oldest == nil || q.Since.Before(&oldest.Since)) {
			oldest, out = q, q.WaitsFor
		}
	}
	return status.Cut(out, status.ExampleMost)
}

// removed says what has become of old queues; nil while queues move.
func removed(old *migration.Old) status.Verdict {
	switch {
	case old == nil:
		return status.No(v1alpha1.ReasonRetained, "source queues are retained until all queues have moved")
	case !old.Until.IsZero():
		return status.No(v1alpha1.ReasonRetained, "source queues are retained until "+old.Until.UTC().Format(time.RFC3339))
	case old.Left == 0:
		return status.Yes(v1alpha1.ReasonAsExpected, "all source queues are deleted")
	case len(old.Kept) > 0:
		return status.No(v1alpha1.ReasonStillUsed, fmt.Sprintf("%d source queues cannot be deleted yet; %s: %s", len(old.Kept), old.Kept[0].Name, old.Kept[0].Why))
	}
	return status.No(v1alpha1.ReasonRemoving, "source queues are being deleted")
}

func moved(m *v1alpha1.QueueMigration, d *migration.Decision) status.Verdict {
	done := strings.Count(d.Ledger, string(migration.Moved))
	waiting := strings.Count(d.Ledger, string(migration.Waits))
	switch {
	case done == len(d.Ledger) && d.OutOfOrder > 0:
		return status.Yes(v1alpha1.ReasonAsExpected, fmt.Sprintf("all queues are on the target; %d messages arrived out of order, because they were "+
			"published to the source after the handover", d.OutOfOrder))
	case done == len(d.Ledger):
		return status.Yes(v1alpha1.ReasonAsExpected, allThere(m))
	case m.Spec.Cancel && done+waiting == len(d.Ledger):
		return status.No(v1alpha1.ReasonCancelled, fmt.Sprintf("cancelled: %d queues have moved, %d remain on the source", done, waiting))
	case m.Spec.Paused:
		return status.No(v1alpha1.ReasonPaused, "on hold: spec.paused is true, so each queue stays at its step")
	case d.RehearsalFailure != "":
		return status.No(v1alpha1.ReasonRehearsalFailed, d.RehearsalFailure)
	case len(d.InFlight) == 0 && len(d.Blocked) > 0:
		return status.No(v1alpha1.ReasonInTheWay, fmt.Sprintf("%d queues are blocked; %s: %s", len(d.Blocked), d.Blocked[0].Name, d.Blocked[0].Why))
	case len(d.InFlight) == 0 && d.Idle != "":
		return status.No(v1alpha1.ReasonWaiting, "no queue can start: "+d.Idle)
	}
	message := fmt.Sprintf("%d of %d queues have moved, with %d in progress", done, len(d.Ledger), len(d.InFlight))
	if what := waitsFor(d); what != "" {
		message += "; waiting for " + what
	}
	return status.No(v1alpha1.ReasonMoving, message)
}
