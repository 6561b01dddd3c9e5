package relay

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/split"
)

// class is a class of the approved plan, in its recorded state.
type class struct {
	split.RelayClass
	move  split.Move
	Home  v1alpha1.SplitHome
	Phase v1alpha1.CutoverPhase
	Since time.Time
	want  v1alpha1.SplitHome

	// queues are those that change their cluster when the class does.
	queues []placed
	// unlinked are the clusters from which one of its links is not running.
	unlinked map[string]bool
	// blocker is why it cannot move to its target.
	blocker string
}

// placed is a queue with its vhost.
type placed struct {
	*vhost
	*queue
}

func (c *class) settled() bool { return c.Phase == v1alpha1.CutoverSettled }

func (c *class) switching() bool { return c.Phase == v1alpha1.CutoverSwitching }

func (c *class) status(home v1alpha1.SplitHome, phase v1alpha1.CutoverPhase, since time.Time) v1alpha1.SplitClassStatus {
	return v1alpha1.SplitClassStatus{Name: c.Name, Home: home, Previous: c.move.From, Move: c.move.Number, Phase: phase,
		Since: metav1.NewTime(since.Truncate(time.Second))}
}

func (c *class) other(home v1alpha1.SplitHome) v1alpha1.SplitHome {
	if home == v1alpha1.HomeTarget {
		return c.move.Home()
	}
	return v1alpha1.HomeTarget
}

// clusters are the keys of those that have the class's queues when it has a home.
func (c *class) clusters(home v1alpha1.SplitHome) []string {
	if home == v1alpha1.HomeTarget {
		return []string{c.Target}
	}
	return c.move.Origins
}

// allows reports whether the spec of a class allows a separation.
func allows(s *v1alpha1.ClusterSplit, class string, separation v1alpha1.SplitSeparation) bool {
	return slices.ContainsFunc(s.Spec.Classes, func(c v1alpha1.SplitClass) bool {
		return c.Name == class && slices.Contains(c.AllowSeparating, separation)
	})
}

func (p *pass) class(name string) *class {
	return p.classes[slices.IndexFunc(p.classes, func(c *class) bool { return c.Name == name })]
}

// needsPreparation reports whether a class without links has to wait for its target to be prepared.
func (p *pass) needsPreparation(c *class) bool {
	return !p.in.Prepared && !p.in.Departed[c.Name] && !p.added(c) && len(c.move.Origins) > 0
}

// resume reads the state of each class from the status. Where that is missing, or the links contradict it, as after a restore, the
// links count. It returns false if the state has to be recorded first, or cannot be determined.
func (p *pass) resume() (recorded bool) {
	leads := p.leads()
	unknown := slices.IndexFunc(p.in.Clusters, func(c *Cluster) bool { return c.Unreadable != "" && p.in.Plan.Relays.IsTarget(c.Key) })
	current := Current(p.in.Split, p.in.Plan)
	recorded = slices.Equal(current.Status.Classes, p.in.Split.Status.Classes)
	for _, rules := range p.in.Plan.Relays.Classes {
		c := &class{RelayClass: rules, move: p.in.Plan.Relays.MoveOf(rules.Name), want: v1alpha1.HomeTarget, unlinked: map[string]bool{}}
		if rollsBack(p.in.Split, c.Name) {
			c.want = c.move.Home()
		}
		is, to := Recorded(current, c.Name), leads[c.Name]
		switch {
		case is != nil && (unknown >= 0 || is.Phase == v1alpha1.CutoverDraining || to[is.Home] || !to[c.other(is.Home)]):
		case unknown >= 0 && !p.added(c):
			p.out.Classes = nil
			p.problem("cannot read %s: %s", p.in.Clusters[unknown].Name, p.in.Clusters[unknown].Unreadable)
			return false
		case len(leads) == 0 && p.needsPreparation(c):
			p.out.Classes = nil
			p.wait("the targets to be prepared")
			return false
		default:
			is, recorded = new(p.resumed(c, to)), false
		}
		c.Home, c.Phase, c.Since = is.Home, is.Phase, is.Since.Time
		p.classes, p.out.Classes = append(p.classes, c), append(p.out.Classes, *is)
	}
	if !recorded {
		p.wait("the next reconcile, which checks the relays")
	}
	return recorded
}

// added reports whether a class without a status is new in a running split. It begins where its queues are, also while its target is down.
func (p *pass) added(c *class) bool {
	return len(p.in.Split.Status.Classes) > 0 && !p.in.Departed[c.Name]
}

// leads returns the homes that the links of each class lead to.
func (p *pass) leads() map[string]map[v1alpha1.SplitHome]bool {
	out := map[string]map[v1alpha1.SplitHome]bool{}
	for _, v := range p.vhosts {
		planned := v.planned()
		for _, l := range v.links {
			c, _ := p.classify(split.Object{VHost: v.name, Name: l.Queue})
			if c == nil || l.Queue == "" || l.From == l.To || (planned[l.Queue] != nil && planned[l.Queue].Fate == split.Stays) {
				continue
			}
			if out[c.Name] == nil {
				out[c.Name] = map[v1alpha1.SplitHome]bool{}
			}
			switch move := p.in.Plan.Relays.MoveOf(c.Name); {
			case move.Origin(planned[l.Queue]) == c.Target:
			case move.Origin(planned[l.Queue]) == l.To:
				out[c.Name][move.Home()] = true
			case c.Target == l.To || move.Number == 0:
				out[c.Name][v1alpha1.HomeTarget] = true
			}
		}
	}
	return out
}

// resumed is the state of a class by its links, its Service and its routes.
func (p *pass) resumed(c *class, to map[v1alpha1.SplitHome]bool) v1alpha1.SplitClassStatus {
	home := c.want // links in both directions: the cutover continues
	switch {
	case p.added(c) && !to[v1alpha1.HomeTarget], len(to) == 0 && !p.in.Departed[c.Name] && p.in.Services[c.Name] != v1alpha1.HomeTarget:
		return c.status(c.move.Home(), v1alpha1.CutoverSettled, p.in.Now)
	case len(to) == 0:
		home = v1alpha1.HomeTarget
	case !to[home]:
		home = c.other(home)
	}
	if home != c.want && p.in.Services[c.Name] == c.want {
		return c.status(home, v1alpha1.CutoverSwitching, p.in.Now)
	}
	return c.status(home, v1alpha1.CutoverDraining, p.in.Now)
}
