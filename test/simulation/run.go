package simulation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// World is a split: a model, or real brokers and a real operator.
type World interface {
	// Split plans and approves the split of what the source has.
	Split() error
	Do(e Event) error
	// Topology is what applications see on a cluster. It is nil while one of the cluster's nodes is down.
	Topology(cluster string) *Broker
	// Settle ends all outages, and waits until the operator has nothing left to do and Run.Compare finds no difference.
	Settle() error
	// Probe publishes to every address on a cluster, and returns the queues that each message reached at their home, sorted.
	Probe(cluster string, all []Address) (map[Address][]string, error)
}

// Run follows a sequence on the untouched broker.
//
// No API of RabbitMQ shows an operation without effect, or tells the order of two operations on different clusters. So Run lets the
// split settle before an application changes what another cluster has just changed, or what its own cluster does not have yet.
// Everything else happens at any time between two polls.
type Run struct {
	Untouched Broker
	// changed and used hold the clusters that have changed, or bound to, each object since the split last settled.
	changed, used map[string][]string
	// removed and interrupted are the clusters on which an application has removed something, or a node has stopped, since then.
	// A removal beside an interruption cannot be told from a loss, so the split settles between the two.
	removed, interrupted []string
	// deletedQueue, unreadable: an application has deleted a queue, or a cluster has stopped responding, since then. Warren restores a
	// relay that is deleted during an outage of any cluster, which may hold its messages, so the split settles between those two as well.
	deletedQueue, unreadable bool
	// Retired: sourceRetention has passed. Connected: a publisher is connected to the source. Removed: the source is gone.
	Retired, Connected, Removed bool
}

// anyone stands for a change that the operator has to repair, on whichever cluster.
const anyone = "*"

// Members are the clusters that have to route as the untouched broker does.
func (r *Run) Members() []string {
	if r.Retired && !r.Connected {
		return Clusters[1:]
	}
	return Clusters
}

// Compare returns how the members differ from the untouched broker.
func (r *Run) Compare(w World) error {
	for _, cluster := range r.Members() {
		if err := r.Untouched.Compare(cluster, w.Topology(cluster)); err != nil {
			return err
		}
	}
	return nil
}

// Stable reports whether the untouched broker has had a binding ever since the split last settled.
func (r *Run) Stable(b broker.Binding) bool {
	byApplication := func(cluster string) bool { return cluster != anyone }
	return slices.ContainsFunc(r.Untouched.Bindings, same(b)) && !slices.ContainsFunc(r.changed[describeBinding(b)], byApplication) &&
		!slices.ContainsFunc(r.changed[b.Source], byApplication) && !slices.ContainsFunc(r.changed[b.Destination], byApplication)
}

// Play runs a sequence, and checks the outcome.
func (r *Run) Play(w World, s Sequence) error {
	for _, e := range s.Topology {
		if r.effective(e) {
			r.Untouched.Do(e)
			if err := w.Do(e); err != nil {
				return err
			}
		}
	}
	if err := w.Split(); err != nil {
		return err
	}
	if err := r.settle(w); err != nil {
		return fmt.Errorf("after the approval: %w", err)
	}
	stays := slices.ContainsFunc(slices.Concat(s.Topology, s.Events), func(e Event) bool { return e.Name == Stays })
	for i, e := range s.Events {
		if e.Verb == Retire && stays {
			continue
		}
		if err := r.step(w, e); err != nil {
			return fmt.Errorf("at event %d (%s): %w", i+1, e, err)
		}
	}
	if err := r.settle(w); err != nil {
		return fmt.Errorf("at the end: %w", err)
	}
	return r.probe(w)
}

func (r *Run) settle(w World) error {
	err := w.Settle()
	r.changed, r.used = map[string][]string{}, map[string][]string{}
	r.removed = nil
	r.interrupted = nil
	r.deletedQueue = false
	r.unreadable = false
	return err
}

func (r *Run) probe(w World) error {
	for _, cluster := range r.Members() {
		reached, err := w.Probe(cluster, r.Untouched.Addresses())
		if err != nil {
			return err
		}
		for _, to := range r.Untouched.Addresses() {
			if want := r.Untouched.Reached(cluster, to); !slices.Equal(reached[to], want) {
				return fmt.Errorf("a message for %+v on %s reaches %q instead of %q", to, cluster, reached[to], want)
			}
		}
	}
	return nil
}

func (r *Run) step(w World, e Event) error {
	switch {
	case (r.Removed && (e.Verb == RollBack || (e.Cluster == Source && !slices.Contains([]Verb{Poll, Read, Kill, Rearrange}, e.Verb)))),
		e.Verb == Remove && (!r.Retired || r.Connected):
		return nil
	case e.Verb == Unreadable:
		return r.hide(w, e)
	case e.Verb == NodeDown, e.Verb == Restart, e.Verb == LoseVolume:
		return r.interrupt(w, e)
	case e.Verb == Retire, e.Verb == Remove, r.Retired && slices.Contains([]Verb{Connect, Disconnect, RollBack}, e.Verb):
		return r.changeMembers(w, e)
	case e.Name != "":
		return r.application(w, e)
	}
	r.Connected = e.Verb == Connect || (r.Connected && e.Verb != Disconnect)
	return w.Do(e)
}

// changeMembers lets the source leave or return. Its subscriber disconnects first.
func (r *Run) changeMembers(w World, e Event) error {
	if err := r.application(w, Event{Cluster: Source, Verb: DeleteQueue, Name: "subscriber." + Source}); err != nil {
		return err
	}
	r.Retired, r.Removed = e.Verb != RollBack, e.Verb == Remove
	r.Connected = e.Verb == Connect || (r.Connected && e.Verb != Disconnect)
	if err := w.Do(e); err != nil {
		return err
	}
	return r.settle(w)
}

// fragile reports whether an object can be lost in a restart.
func fragile(object string) bool {
	return strings.Contains(object, "transient") || autoDelete(object)
}

// restart stops a node or restarts a cluster. What applications have just done to transient objects there is lost with them, as it is
// on any broker, so the split settles first. The subscriber then declares its exchanges and bindings again.
func (r *Run) restart(w World, e Event) error {
	unseen := w.Topology(e.Cluster) == nil
	for object, clusters := range r.changed {
		last := len(clusters) >= len(r.Members())-1 // the other clusters may have lost it already
		unseen = unseen || (fragile(object) && (last || slices.ContainsFunc(clusters, func(c string) bool { return c != anyone })))
	}
	if unseen {
		if err := r.settle(w); err != nil {
			return err
		}
	}
	all := []Event{e}
	for _, b := range r.Untouched.Bindings {
		if b.Destination == "subscriber."+e.Cluster {
			variant := slices.Index(types, r.Untouched.exchange(b.Source).Type)
			all = append(all, Event{Cluster: e.Cluster, Verb: DeclareExchange, Name: b.Source, Variant: variant},
				Event{Cluster: e.Cluster, Verb: Bind, Name: b.Source, To: b.Destination, Key: b.RoutingKey})
		}
	}
	for _, one := range all {
		if one.Name != "" && !fragile(one.Name) {
			continue
		}
		if err := w.Do(one); err != nil {
			return err
		}
	}
	for object, names := range r.Untouched.objects("") {
		if fragile(object) {
			r.changed[key(object, names)] = append(r.changed[key(object, names)], anyone)
		}
	}
	return nil
}

// key identifies an object across redeclarations.
func key(object string, names []string) string {
	if len(names) == 1 {
		return names[0]
	}
	return object
}

// effective reports whether an application can perform an event, and changes something by it.
func (r *Run) effective(e Event) bool {
	if !slices.Contains(r.Members(), e.Cluster) || !local(e.Name, e.Cluster) || !local(e.To, e.Cluster) {
		return false
	}
	// An auto-delete exchange that is deleted looks like one that has lost its last binding, and stays for its other subscribers.
	if (e.Verb == DeleteExchange || r.Untouched.Conflicts(e)) && slices.ContainsFunc(r.Untouched.Bindings, func(b broker.Binding) bool {
		return b.Source == e.Name && e.Exchange().AutoDelete && !local(b.Destination, e.Cluster)
	}) {
		return false
	}
	return len(r.Untouched.effects(e)) > 0
}

// effects returns the objects that an event adds to a broker or removes from it.
func (b *Broker) effects(e Event) map[string][]string {
	after := b.clone()
	after.Do(e)
	return difference(b.objects(""), after.objects(""))
}

func (r *Run) application(w World, e Event) error {
	if !r.effective(e) {
		return nil
	}
	effects := r.Untouched.effects(e)
	if err := r.awaitTurn(w, e, effects); err != nil {
		return err
	}
	r.Untouched.Do(e)
	if err := w.Do(e); err != nil {
		return err
	}
	for object, names := range effects {
		r.changed[key(object, names)] = append(r.changed[key(object, names)], e.Cluster)
		for _, name := range names {
			if r.used[name] = append(r.used[name], e.Cluster); name == names[0] && autoDelete(name) {
				r.changed[name] = append(r.changed[name], e.Cluster) // each of its bindings decides whether it exists
			}
			// An auto-delete exchange can go on this cluster although it has a subscriber on another.
			// And subscribers on other clusters stay bound to an exchange that is deleted and declared again between two polls.
			if (r.Untouched.exchange(name) != nil && w.Topology(e.Cluster).exchange(name) == nil) || !local(names[len(names)-1], e.Cluster) {
				r.changed[name] = append(r.changed[name], anyone)
			}
		}
	}
	return nil
}

// races reports whether a change concerns something that another cluster has just changed, or has another effect on this cluster.
func (r *Run) races(w World, e Event, effects map[string][]string) bool {
	cluster, has := e.Cluster, w.Topology(e.Cluster)
	if has == nil {
		return true
	}
	elsewhere := func(clusters []string) bool {
		return slices.ContainsFunc(clusters, func(c string) bool { return c != cluster })
	}
	if len(difference(has.effects(e), effects)) > 0 {
		return true
	}
	for object, names := range effects {
		if elsewhere(r.changed[key(object, names)]) || (len(names) == 1 && elsewhere(r.used[names[0]])) {
			return true
		}
		for _, name := range names {
			if elsewhere(r.changed[name]) {
				return true
			}
		}
	}
	return false
}
