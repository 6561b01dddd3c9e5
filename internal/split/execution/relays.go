package execution

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/routes"
	"github.com/warren-mq/warren/internal/split"
	"github.com/warren-mq/warren/internal/split/relay"
)

// left reports whether a class of a split with relays has begun to leave the source.
func left(s *v1alpha1.ClusterSplit, class string) bool {
	is := relay.Recorded(s, class)
	return is != nil && (is.Home != v1alpha1.HomeSource || is.Phase != v1alpha1.CutoverSettled)
}

// WithRelays adds to the input of a plan what a split has done with relays. kept is the approved plan; nil for none.
func WithRelays(s *v1alpha1.ClusterSplit, kept *split.Plan, in *split.Input) {
	has, owner := in.Source.Has, relay.Owner(s)
	ours := func(name string) bool { return broker.OfRelay(name) && name[:len(owner)] == owner }
	in.Relayed = len(s.Status.Classes) > 0 || hasRelays(&has, ours)
	for _, t := range in.Targets {
		in.Relayed = in.Relayed || hasRelays(t.Has, ours)
	}
	approved := kept != nil && kept.Relays != nil
	if in.Relayed || (approved && in.Options.Relays == split.RelaysIfNeeded && kept.Hash == s.Spec.ApprovedPlan) {
		in.Options.Relays = split.RelaysAlways
	}
	noteBegun(s, kept, in, ours)
}

func noteBegun(s *v1alpha1.ClusterSplit, kept *split.Plan, in *split.Input, ours func(name string) bool) {
	has := in.Source.Has
	classify := func(Queue) (*split.RelayClass, bool) { return nil, false }
	if kept != nil && kept.Relays != nil {
		classify = kept.Relays.Classifier()
	}
	for i := range has.Queues {
		q := &has.Queues[i]
		if class, _ := classify(Queue{VHost: q.VHost, Name: q.Name}); (class != nil && left(s, class.Name)) || (q.IsRelay() && ours(*q.Policy)) {
			in.Begun[Queue{VHost: q.VHost, Name: q.Name}] = true
		}
	}
}

func hasRelays(has *definitions.Document, ours func(name string) bool) bool {
	return has != nil && (slices.ContainsFunc(has.Exchanges, func(e broker.Exchange) bool { return ours(e.Name) }) ||
		slices.ContainsFunc(has.Policies, func(p broker.Policy) bool { return ours(p.Name) }))
}

// AsApproved returns the split with the classes and targets of its approved plan with relays.
func AsApproved(s *v1alpha1.ClusterSplit, plan *split.Plan) *v1alpha1.ClusterSplit {
	out := s.DeepCopy()
	out.Spec.Classes = nil
	for _, c := range plan.Relays.Classes {
		out.Spec.Classes = append(out.Spec.Classes, v1alpha1.SplitClass{Name: c.Name, Target: v1alpha1.SplitTarget{ClusterRef: new(RefOf(c.Target))}})
	}
	return out
}

// RefOf is the WorkloadCluster with this key.
func RefOf(key string) v1alpha1.PolicyClusterReference {
	namespace, name, _ := strings.Cut(key, "/")
	return v1alpha1.PolicyClusterReference{Namespace: namespace, Name: name}
}

// EndOf names a member of a split by its key.
func EndOf(s *v1alpha1.ClusterSplit, key string) v1alpha1.SplitSource {
	if key == relay.Source {
		return s.Spec.Source
	}
	return v1alpha1.SplitSource{ClusterRef: new(RefOf(key))}
}

// Importable leaves out of the definitions of a split's source the queues whose home is elsewhere, and their bindings.
func Importable(s *v1alpha1.ClusterSplit, d definitions.Document) (definitions.Document, []definitions.Finding) {
	var rules split.RelayRules
	for _, c := range s.Spec.Classes {
		rules.Classes = append(rules.Classes, split.RelayClass{Name: c.Name, VHosts: c.VHosts, Patterns: c.Queues})
	}
	classify, moved := rules.Classifier(), map[definitions.Object]string{}
	note := func(o definitions.Object, queue Queue) {
		if class, _ := classify(queue); class != nil && left(s, class.Name) {
			moved[o] = "is managed by ClusterSplit " + s.Namespace + "/" + s.Name
		}
	}
	for _, q := range d.Queues {
		note(definitions.ObjectOfQueue(q), Queue{VHost: q.VHost, Name: q.Name})
	}
	for _, b := range d.Bindings {
		if !b.ToExchange {
			note(definitions.ObjectOfBinding(b), Queue{VHost: b.VHost, Name: b.Destination})
		}
	}
	return d.Without(func(o definitions.Object) string { return moved[o] })
}

// relayChanges are the changes that need an approval even if all queues have moved.
func relayChanges(approved, now *split.Plan) []string {
	switch {
	case approved.Relays == nil && now.Relays == nil:
		return nil
	case approved.Relays == nil || now.Relays == nil:
		return []string{"the use of relays has changed"}
	case approved.Relays.Source != now.Relays.Source:
		return []string{"the source is another cluster"}
	case text(approved.Relays.RelayRules) != text(now.Relays.RelayRules):
		return []string{"the classes or sharedQueues have changed"}
	}
	local := map[Queue]bool{}
	for _, q := range approved.Queues {
		local[Queue{VHost: q.VHost, Name: q.Name}] = q.Relay == split.LocalCopies
	}
	isShared := now.Relays.Classifier()
	var out []string
	for _, q := range now.Queues {
		at := Queue{VHost: q.VHost, Name: q.Name}
		if _, shared := isShared(at); q.Relay == split.LocalCopies && !local[at] && !shared && split.Expiry(q.Arguments) == 0 {
			out = append(out, named("queue", at)+" is a delay queue between classes")
		}
	}
	return out
}

// withoutDeleted adds to the queues that have begun those that an application has deleted, or that have expired. Relays follow a deletion.
func withoutDeleted(approved, now *split.Plan, begun map[Queue]bool) map[Queue]bool {
	if approved.Relays == nil {
		return begun
	}
	out := map[Queue]bool{}
	for _, q := range approved.Queues {
		out[Queue{VHost: q.VHost, Name: q.Name}] = true
	}
	for _, q := range now.Queues {
		at := Queue{VHost: q.VHost, Name: q.Name}
		out[at] = begun[at]
	}
	return out
}

// Reassigned returns why a plan cannot replace the approved one: it would change the home of a queue without a cutover, or the type of
// a queue that exists on its target. "" if it can.
func Reassigned(s *v1alpha1.ClusterSplit, kept, now *split.Plan) string {
	if kept == nil || kept.Relays == nil || now.Relays == nil {
		return ""
	}
	for _, was := range kept.Relays.Classes {
		same := func(c split.RelayClass) bool { return c.Name == was.Name && c.Target == was.Target }
		if left(s, was.Name) && !slices.ContainsFunc(now.Relays.Classes, same) {
			return fmt.Sprintf("class %s has moved to %s: restore it in the spec, and roll it back before you change its target", was.Name, was.Target)
		}
	}
	return cmp.Or(reclassified(s, kept, now), retyped(s, kept, now))
}

// retyped names a queue that a new queueType would convert, although its target has a copy of the earlier type.
func retyped(s *v1alpha1.ClusterSplit, kept, now *split.Plan) string {
	before, types, changed := kept.Relays.Classes, map[Queue]broker.QueueType{}, map[string]bool{}
	for _, q := range kept.Queues {
		types[Queue{VHost: q.VHost, Name: q.Name}] = q.TargetType
	}
	for _, c := range now.Relays.Classes {
		changed[c.Name] = relay.Recorded(s, c.Name) != nil &&
			slices.ContainsFunc(before, func(was split.RelayClass) bool { return was.Name == c.Name && was.QueueType != c.QueueType }) &&
			slices.ContainsFunc(before, func(was split.RelayClass) bool { return was.Target == c.Target })
	}
	for _, q := range now.Queues {
		at := Queue{VHost: q.VHost, Name: q.Name}
		if was := types[at]; changed[q.Class] && was != "" && q.TargetType != "" && was != q.TargetType {
			return fmt.Sprintf("the relays of %s have type %s: restore the queueType of class %s, or give it a target without relays",
				named("queue", at), was, q.Class)
		}
	}
	return ""
}

// reclassified names a queue that would change its class after one of the two has moved.
func reclassified(s *v1alpha1.ClusterSplit, kept, now *split.Plan) string {
	classify := kept.Relays.Classifier()
	for _, q := range now.Queues {
		at, was := Queue{VHost: q.VHost, Name: q.Name}, ""
		if class, _ := classify(at); class != nil {
			was = class.Name
		}
		unassigned := slices.ContainsFunc(q.Reasons, func(r split.Reason) bool { return r.Code == split.NotAssigned })
		if (q.Fate != split.Stays || unassigned) && was != q.Class && (left(s, was) || left(s, q.Class)) {
			return fmt.Sprintf("%s would change from class %q to %q, and one of them has moved: roll that class back first", named("queue", at), was, q.Class)
		}
	}
	return ""
}

// cutovers adds the state of each class of a split with relays to the layout of its routes. The consumers of an exclusive class, which
// has a queue with a single active consumer, never use both clusters.
func cutovers(s *v1alpha1.ClusterSplit, l *routes.Layout, exclusive map[string]bool) {
	l.Cutovers = map[string]routes.Cutover{}
	for _, c := range s.Status.Classes {
		if _, known := l.Targets[c.Name]; !known {
			continue
		}
		switching := c.Phase == v1alpha1.CutoverSwitching
		back := relay.Announced(c) == v1alpha1.HomeSource && (switching || c.Phase == v1alpha1.CutoverDraining)
		l.Cutovers[c.Name] = routes.Cutover{Back: back, Switching: switching && !exclusive[c.Name],
			Arrived: back || relay.Announced(c) == v1alpha1.HomeTarget}
	}
}

// begunOf are the queues that have begun to move, by a QueueMigration or by relays.
func begunOf(now *split.Plan, migrations []*v1alpha1.QueueMigration) map[Queue]bool {
	out := Begun(migrations)
	maps.Copy(out, now.Begun)
	return out
}

// FollowVHosts returns the approved plan with the vhosts without lasting queues that it needs now; nil if it has them. It loses those that
// the source no longer has. If the targets have just been prepared for the current plan, it gains those of that plan.
func FollowVHosts(approved, now *split.Plan, source definitions.Document, prepared bool) *split.Plan {
	exists := map[string]bool{}
	for i := range source.Exchanges { // every vhost has some
		exists[source.Exchanges[i].VHost] = true
	}
	vhosts := slices.DeleteFunc(slices.Clone(approved.WithoutQueues), func(name string) bool { return !exists[name] })
	if prepared {
		vhosts = append(vhosts, now.WithoutQueues...)
	}
	slices.Sort(vhosts)
	if vhosts = slices.Compact(vhosts); slices.Equal(vhosts, approved.WithoutQueues) {
		return nil
	}
	out := new(*approved)
	out.WithoutQueues = vhosts
	out.As(approved.Hash)
	return out
}
