package execution

import (
	"maps"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// left reports whether a class of a split with relays has begun to leave the source.
func left(s *v1alpha1.ClusterSplit, class string) bool {
	is := relay.Recorded(s, class)
	return is != nil && (is.Home != v1alpha1.HomeSource || is.Phase != v1alpha1.CutoverSettled)
}

// WithRelays adds to the input of a plan what a split has done with relays. kept is the approved plan; nil for none.
func WithRelays(s *v1alpha1.ClusterSplit, kept *split.Plan, in *split.Input) {
	has, owner := in.Source.Has, relay.Owner(s)
	ours := func(name string) bool { return ownership.OfName(name) == ownership.Split && name[:len(owner)] == owner }
	in.Relayed = len(s.Status.Classes) > 0 || hasRelays(&has, ours)
	for _, t := range in.Targets {
		in.Relayed = in.Relayed || hasRelays(t.Has, ours)
	}
	approved := kept != nil && kept.Relays != nil
	keepsEngine := kept != nil && kept.Hash == s.Spec.ApprovedPlan && in.Options.Relays == split.RelaysByDefault
	switch {
	case in.Relayed, keepsEngine && approved:
		in.Options.Relays = split.RelaysAlways
	case keepsEngine:
		in.Options.Relays = split.RelaysNever
	}

	if approved && len(s.Status.Classes) > 0 {
		in.Source.Has = withoutQueuesOfTargets(has, kept)
	}
	in.Owner = owner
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
		if class, _ := classify(Queue{VHost: q.VHost, Name: q.Name}); (class != nil && left(s, class.Name)) || (ownership.IsRelay(q) && ours(*q.Policy)) {
			in.Begun[Queue{VHost: q.VHost, Name: q.Name}] = true
		}
	}
}

func hasRelays(has *definitions.Document, ours func(name string) bool) bool {
	return has != nil && (slices.ContainsFunc(has.Exchanges, func(e broker.Exchange) bool { return ours(e.Name) }) ||
		slices.ContainsFunc(has.Policies, func(p broker.Policy) bool { return ours(p.Name) }))
}

// EndOf names a member of a split by its key.
func EndOf(s *v1alpha1.ClusterSplit, key string) v1alpha1.SplitSource {
	if key == relay.Source {
		return s.Spec.Source
	}
	return v1alpha1.SplitSource{ClusterRef: new(split.RefOfKey(key))}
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

const classesEdited = "the classes or sharedQueues have changed"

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
		return []string{classesEdited}
	}
	local := map[Queue]bool{}
	for _, q := range approved.Queues {
		local[Queue{VHost: q.VHost, Name: q.Name}] = q.Relay == split.LocalCopies
	}
	isShared := now.Relays.Classifier()
	var out []string
	for _, q := range now.Queues {
		at := Queue{VHost: q.VHost, Name: q.Name}
		if _, shared := isShared(at); q.Relay == split.LocalCopies && !q.Unchanged && !local[at] && !shared && split.Expiry(q.Arguments) == 0 {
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

// begunOf are the queues that have begun to move, by a QueueMigration or by relays.
func begunOf(now *split.Plan, migrations []*v1alpha1.QueueMigration) map[Queue]bool {
	out := Begun(migrations)
	maps.Copy(out, now.Begun)
	return out
}

// FollowVHosts returns the approved plan with the vhosts without lasting queues that it needs now; nil if it has them. It loses those that
// the source no longer has, if they may leave. If the targets have just been prepared for the current plan, it gains those of that plan.
func FollowVHosts(approved, now *split.Plan, source definitions.Document, prepared bool, mayLeave func(vhost string) bool) *split.Plan {
	exists := map[string]bool{}
	for i := range source.Exchanges { // every vhost has some
		exists[source.Exchanges[i].VHost] = true
	}
	for _, name := range now.WithoutQueues { // all of them, once there is no source
		exists[name] = true
	}
	vhosts := slices.DeleteFunc(slices.Clone(approved.WithoutQueues), func(name string) bool { return !exists[name] && mayLeave(name) })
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
