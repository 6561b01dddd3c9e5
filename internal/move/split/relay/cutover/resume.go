package cutover

import (
	"cmp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/effects"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

// Signs show where a class is when neither its status nor its links do.
type Signs struct {
	// Prepared: the targets have what the plan needs, so that the first relays can be created.
	Prepared bool
	// Services is where the Service of each class leads.
	Services map[string]v1alpha1.SplitHome
	// Departed are the classes that the routes of applications have on their target.
	Departed map[string]bool
}

// Resumed is the state of all classes. It is the zero value while that cannot be determined.
type Resumed struct {
	Classes []*snapshot.Class
	Status  []v1alpha1.SplitClassStatus
	// Recorded: the split has this status already. Until then, nothing may be written to a broker.
	Recorded bool
}

// homes is a set of the homes of one class.
type homes map[v1alpha1.SplitHome]bool

type resumer struct {
	Signs
	snap *snapshot.Snapshot
	// linksTo are the homes that the links of each class lead to.
	linksTo map[string]homes
	// unreadable is a target that may have more links; nil for none.
	unreadable *snapshot.Cluster
}

// Resume reads the state of each class from the status. Where that is missing, or the links contradict it, as after a restore, the
// links count. The snapshot needs no classes and no queues for that.
func Resume(snap *snapshot.Snapshot, signs Signs, out *effects.List) Resumed {
	r := resumer{Signs: signs, snap: snap, linksTo: linkDestinations(snap), unreadable: unreadableTarget(snap)}
	current := snapshot.Current(snap.Split, snap.Plan)
	resumed := Resumed{Recorded: slices.Equal(current.Status.Classes, snap.Split.Status.Classes)}

	for _, rules := range snap.Plan.Relays.Classes {
		c := &snapshot.Class{RelayClass: rules, Move: snap.Plan.Relays.MoveOf(rules.Name), Want: v1alpha1.HomeTarget}
		if snapshot.RollsBack(snap.Split, c.Name) {
			c.Want = c.Move.Home()
		}

		state := snapshot.Recorded(current, c.Name)
		switch {
		case state != nil && !r.contradicted(c, *state):
			// The status stands.
		case state == nil && snap.Plan.Relays.SourceRetired && c.Move.Number == 0:
			// The source retired only after this move had ended.
			state = new(c.Status(v1alpha1.HomeTarget, v1alpha1.CutoverSettled, snap.Now))
			resumed.Recorded = false
		case r.unreadable != nil && !r.added(c):
			out.Problem("cannot read %s: %s", r.unreadable.Name, cmp.Or(r.unreadable.Unreadable, snapshot.WhyReplacing))
			return Resumed{}
		case r.needsPreparation(c):
			out.Wait("the targets to be prepared")
			return Resumed{}
		default:
			state = new(r.inferredState(c))
			resumed.Recorded = false
		}

		c.Home = state.Home
		c.Phase = state.Phase
		c.Since = state.Since.Time
		resumed.Classes = append(resumed.Classes, c)
		resumed.Status = append(resumed.Status, *state)
	}

	if !resumed.Recorded {
		out.Wait("the next reconcile, which checks the relays")
	}
	return resumed
}

func unreadableTarget(snap *snapshot.Snapshot) *snapshot.Cluster {
	for _, c := range snap.Clusters {
		if (c.Unreadable != "" || c.ReplacingAny()) && snap.Plan.Relays.IsTarget(c.Key) {
			return c
		}
	}
	return nil
}

// contradicted reports whether all links of a class lead to the other home than its status has.
func (r resumer) contradicted(c *snapshot.Class, state v1alpha1.SplitClassStatus) bool {
	// A class that has just begun to drain still has the links of its previous home.
	if r.unreadable != nil || state.Phase == v1alpha1.CutoverDraining {
		return false
	}
	linksTo := r.linksTo[c.Name]
	return linksTo[c.Other(state.Home)] && !linksTo[state.Home]
}

// added reports whether a class without a status is new in a running split. It begins where its queues are, also while its target is down.
func (r resumer) added(c *snapshot.Class) bool {
	return len(r.snap.Split.Status.Classes) > 0 && !r.Departed[c.Name]
}

// needsPreparation reports whether a class has to wait for its target to be prepared.
func (r resumer) needsPreparation(c *snapshot.Class) bool {
	begun := len(r.linksTo) > 0 || r.Departed[c.Name] || r.added(c)
	return !begun && !r.Prepared && len(c.Move.Origins) > 0
}

// inferredState is the state of a class by its links, its Service and its routes.
func (r resumer) inferredState(c *snapshot.Class) v1alpha1.SplitClassStatus {
	linksTo := r.linksTo[c.Name]
	clientsOnTarget := r.Departed[c.Name] || r.Services[c.Name] == v1alpha1.HomeTarget
	justAdded := r.added(c) && !linksTo[v1alpha1.HomeTarget]
	if justAdded || (len(linksTo) == 0 && !clientsOnTarget) {
		return c.Status(c.Move.Home(), v1alpha1.CutoverSettled, r.snap.Now)
	}

	// With links in both directions, the cutover continues.
	home := c.Want
	if len(linksTo) == 0 {
		home = v1alpha1.HomeTarget
	} else if !linksTo[c.Want] {
		home = c.Other(c.Want)
	}

	if home != c.Want && r.Services[c.Name] == c.Want {
		return c.Status(home, v1alpha1.CutoverSwitching, r.snap.Now)
	}
	return c.Status(home, v1alpha1.CutoverDraining, r.snap.Now)
}

// linkDestinations has an entry for each class with links, even if none of them shows its home.
func linkDestinations(snap *snapshot.Snapshot) map[string]homes {
	linksTo := map[string]homes{}
	for _, v := range snap.VHosts {
		for l := range v.Links() {
			class := classOfLink(snap, v, l)
			if class == nil {
				continue
			}
			if linksTo[class.Name] == nil {
				linksTo[class.Name] = homes{}
			}

			move := snap.Plan.Relays.MoveOf(class.Name)
			origin := move.Origin(v.Planned(l.Queue))
			switch {
			case origin == class.Target:
				// The queue is on the target with either home.
			case l.To == origin:
				linksTo[class.Name][move.Home()] = true
			case l.To == class.Target || move.Number == 0:
				linksTo[class.Name][v1alpha1.HomeTarget] = true
			}
		}
	}
	return linksTo
}

// classOfLink returns nil unless a link takes the messages of a class to another cluster.
func classOfLink(snap *snapshot.Snapshot, v *snapshot.VHost, l snapshot.Link) *split.RelayClass {
	planned := v.Planned(l.Queue)
	stays := planned != nil && planned.Fate == split.Stays
	if l.Queue == "" || l.From == l.To || stays || snap.KeptApart(v, l.Queue) {
		return nil
	}
	return snap.Classify(v, l.Queue)
}
