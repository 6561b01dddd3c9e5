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
	Home  v1alpha1.SplitHome
	Phase v1alpha1.CutoverPhase
	Since time.Time
	want  v1alpha1.SplitHome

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

// key of one of its two clusters.
func (c *class) key(home v1alpha1.SplitHome) string {
	if home == v1alpha1.HomeTarget {
		return c.Target
	}
	return Source
}

func (c *class) status(home v1alpha1.SplitHome, phase v1alpha1.CutoverPhase, since time.Time) v1alpha1.SplitClassStatus {
	return v1alpha1.SplitClassStatus{Name: c.Name, Home: home, Phase: phase, Since: metav1.NewTime(since.Truncate(time.Second))}
}

func other(home v1alpha1.SplitHome) v1alpha1.SplitHome {
	if home == v1alpha1.HomeTarget {
		return v1alpha1.HomeSource
	}
	return v1alpha1.HomeTarget
}

// Wanted is the home that the spec asks for.
func Wanted(s *v1alpha1.ClusterSplit, class string) v1alpha1.SplitHome {
	if slices.ContainsFunc(s.Spec.Classes, func(c v1alpha1.SplitClass) bool { return c.Name == class && c.RollBack }) {
		return v1alpha1.HomeSource
	}
	return v1alpha1.HomeTarget
}

// allows reports whether the spec of a class allows a separation.
func allows(s *v1alpha1.ClusterSplit, class string, separation v1alpha1.SplitSeparation) bool {
	return slices.ContainsFunc(s.Spec.Classes, func(c v1alpha1.SplitClass) bool {
		return c.Name == class && slices.Contains(c.AllowSeparating, separation)
	})
}

// Announced is the cluster that applications are sent to.
func Announced(c v1alpha1.SplitClassStatus) v1alpha1.SplitHome {
	if c.Phase == v1alpha1.CutoverSwitching {
		return other(c.Home)
	}
	return c.Home
}

// Recorded returns the status of a class; nil for none.
func Recorded(s *v1alpha1.ClusterSplit, class string) *v1alpha1.SplitClassStatus {
	if at := slices.IndexFunc(s.Status.Classes, func(c v1alpha1.SplitClassStatus) bool { return c.Name == class }); at >= 0 {
		return &s.Status.Classes[at]
	}
	return nil
}

func (p *pass) class(name string) *class {
	return p.classes[slices.IndexFunc(p.classes, func(c *class) bool { return c.Name == name })]
}

// resume reads the state of each class from the status. Where that is missing, or the links contradict it, as after a restore, the
// links count. It returns false if the state has to be recorded first, or cannot be determined.
func (p *pass) resume() (recorded bool) {
	leads, unknown := p.leads(), slices.IndexFunc(p.in.Clusters[1:], func(c *Cluster) bool { return c.Unreadable != "" && !c.Former })
	recorded = true
	for _, rules := range p.in.Plan.Relays.Classes {
		c := &class{RelayClass: rules, want: Wanted(p.in.Split, rules.Name), unlinked: map[string]bool{}}
		is, to := Recorded(p.in.Split, c.Name), leads[c.Name]
		switch {
		case is != nil && (unknown >= 0 || is.Phase == v1alpha1.CutoverDraining || to[is.Home] || !to[other(is.Home)]):
		case unknown >= 0 && !p.added(c):
			p.out.Classes = nil
			p.problem("cannot read %s: %s", p.in.Clusters[1+unknown].Name, p.in.Clusters[1+unknown].Unreadable)
			return false
		case len(leads) == 0 && !p.in.Prepared && !p.in.Departed[c.Name]:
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

// added reports whether a class without a status is new in a running split. It begins on the source, also while its target is down.
func (p *pass) added(c *class) bool {
	return len(p.in.Split.Status.Classes) > 0 && !p.in.Departed[c.Name]
}

// leads returns the homes that the links of each class lead to.
func (p *pass) leads() map[string]map[v1alpha1.SplitHome]bool {
	out := map[string]map[v1alpha1.SplitHome]bool{}
	for _, v := range p.vhosts {
		stays := map[string]bool{}
		for i := range p.in.Plan.Queues {
			if q := &p.in.Plan.Queues[i]; q.VHost == v.name && q.Fate == split.Stays {
				stays[q.Name] = true
			}
		}
		for _, l := range v.links {
			c, _ := p.classify(split.Object{VHost: v.name, Name: l.Queue})
			if c == nil || l.Queue == "" || l.From == l.To || stays[l.Queue] {
				continue
			}
			if out[c.Name] == nil {
				out[c.Name] = map[v1alpha1.SplitHome]bool{}
			}
			out[c.Name][v1alpha1.HomeSource] = out[c.Name][v1alpha1.HomeSource] || l.To == Source
			out[c.Name][v1alpha1.HomeTarget] = out[c.Name][v1alpha1.HomeTarget] || l.To != Source
		}
	}
	return out
}

// resumed is the state of a class by its links, its Service and its routes.
func (p *pass) resumed(c *class, to map[v1alpha1.SplitHome]bool) v1alpha1.SplitClassStatus {
	home := c.want // links in both directions: the cutover continues
	switch {
	case to == nil && !p.in.Departed[c.Name] && p.in.Services[c.Name] != v1alpha1.HomeTarget:
		return c.status(v1alpha1.HomeSource, v1alpha1.CutoverSettled, p.in.Now)
	case to == nil:
		home = v1alpha1.HomeTarget
	case !to[home]:
		home = other(home)
	}
	if home != c.want && p.in.Services[c.Name] == c.want {
		return c.status(home, v1alpha1.CutoverSwitching, p.in.Now)
	}
	return c.status(home, v1alpha1.CutoverDraining, p.in.Now)
}
