package copies

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// object is how the readings of all clusters show one exchange, queue or binding.
type object struct {
	id        string
	transient bool
	shapeOn   func(*snapshot.Site) record.Shape
	// hiddenOn reports whether a cluster may have the object without listing it.
	hiddenOn func(*snapshot.Site) bool
	// queue is the name of the queue that it is, or that it is bound to; "" for none.
	queue string
	// unlisted: no cluster shows what kind of object it is.
	unlisted bool
}

func nodeDown(s *snapshot.Site) bool { return s.Losses.NodeDown }

// readChanges records what applications have declared and removed since the last reading.
func (g *graph) readChanges() {
	for _, q := range g.vhost.Queues {
		g.readQueue(q)
		g.revive(q, g.leases.Expires(q))
	}
	g.readExchanges()
	g.readBindings()
	g.readUnlisted()
}

// addEntry adds the next entry of an object. It also returns the sites on which an application has declared the object.
func (g *graph) addEntry(o object) (entry *record.Entry, declaredOn []*snapshot.Site) {
	previous := cmp.Or(g.recorded[o.id], &record.Entry{})
	entry = &record.Entry{Want: previous.Want, Home: previous.Home, Apart: previous.Apart, Visits: previous.Visits, Returning: previous.Returning,
		Transient: o.transient, Copies: map[string]record.Copy{}}
	g.entries[o.id] = entry

	for _, s := range g.vhost.Sites {
		before, recorded := previous.Copies[s.Key]
		shape := o.shapeOn(s)

		switch {
		case s.Gone:
			// Its copies have gone with it.
		case s.Former:
			// If it becomes a target again, what it has kept is not a declaration.
			if kept := cmp.Or(shape, before.Shape); recorded && kept != "" {
				entry.Copies[s.Key] = record.Copy{Shape: kept}
			}
		case shape != "":
			entry.Copies[s.Key] = record.Copy{Shape: shape}
			if shape != before.Shape && !before.Written {
				declaredOn = append(declaredOn, s)
			}
		case recorded:
			if next, kept := o.unlistedCopy(s, previous, g.mayBeLost(o, s)); kept {
				entry.Copies[s.Key] = next
				entry.Transient = entry.Transient || previous.Transient
			} else {
				g.noteLoss(o, s, previous)
			}
		}
	}
	return entry, declaredOn
}

// unlistedCopy returns what to record of a copy that a cluster no longer lists. kept is false if no application has removed it.
func (o object) unlistedCopy(s *snapshot.Site, previous *record.Entry, mayBeLost bool) (next record.Copy, kept bool) {
	before := previous.Copies[s.Key]

	switch {
	case !s.Readable():
		// A retired source may never show whether it has restarted.
		unconfirmable := before.Missing && s.Retired && previous.Transient
		return before, !unconfirmable
	case mayBeLost, s.Losses.Restarted && previous.Transient:
		// That holds even if it was missing before: a node deletes its transient queues while it still responds.
		return record.Copy{}, false
	case before.Missing:
		return before, true
	case before.Written || !previous.Fits(before.Shape) || s.Losses.Emptied:
		return record.Copy{}, false
	}
	return record.Copy{Shape: before.Shape, Host: before.Host, Missing: !o.hiddenOn(s)}, true
}

// queueShape returns the shape of a queue's copy; "" if a site has none.
func queueShape(q *snapshot.Queue, s *snapshot.Site) record.Shape {
	if q.On(s) == nil {
		return ""
	}
	if q.Stream {
		return record.AnyShape // the relay of a stream has no properties in common with it
	}
	return record.QueueShape(q.On(s), converted(q))
}

func (g *graph) readQueue(q *snapshot.Queue) {
	entry, declaredOn := g.addEntry(object{
		id:        record.QueueID(q.Name),
		transient: g.vhost.AnySite(func(s *snapshot.Site) bool { return q.On(s) != nil && !q.On(s).Durable }),
		shapeOn:   func(s *snapshot.Site) record.Shape { return queueShape(q, s) },
		hiddenOn:  nodeDown,
		queue:     q.Name,
	})
	recordHosts(q, entry)
	entry.Apart = q.Apart
	if q.Class == nil {
		entry.Home = q.Usual.Key
	}
	g.queues[q] = entry
	g.noteReplacements(q, declaredOn)

	// Without a Record every copy looks new, also Warren's own.
	if g.recorded == nil && q.Home.Readable() && q.Reach != split.LocalCopies {
		declaredOn = slices.DeleteFunc(declaredOn, func(s *snapshot.Site) bool { return ownEmptyCopy(q, s) })
	}

	if slices.Contains(declaredOn, q.Home) {
		entry.Declare(queueShape(q, q.Home))
	} else if len(declaredOn) > 0 {
		entry.Declare(queueShape(q, declaredOn[0]))
	}
}

// ownEmptyCopy reports whether a copy is empty, and is a relay or a queue that Warren has just prepared on a target.
func ownEmptyCopy(q *snapshot.Queue, s *snapshot.Site) bool {
	justPrepared := q.Planned != nil && !q.VHost.HasLinks()
	ours := justPrepared || s.Protected(q.On(s))
	return ours && s != q.Home && link.Empty(q.On(s))
}

// revive accepts a consumer of a deleted queue's copy as a declaration. The declaration itself changed nothing on that cluster.
// A queue with x-expires is wanted for as long as it has a copy.
func (g *graph) revive(q *snapshot.Queue, expires bool) {
	entry := g.queues[q]
	for _, s := range g.vhost.Observed() {
		if !entry.Removed() {
			return
		}
		if expires || s.Consumed(q.Name) {
			entry.Declare(queueShape(q, s))
		}
	}
}

func (g *graph) readExchanges() {
	for _, s := range g.vhost.Observed() {
		for name := range s.ExchangesByName() {
			builtIn := name == "" || strings.HasPrefix(name, "amq.")
			if g.exchanges[name] == nil && !builtIn && !split.Internal(name) {
				g.readExchange(name)
			}
		}
	}
}

func (g *graph) readExchange(name string) {
	shapeOn := func(s *snapshot.Site) record.Shape { return record.ExchangeShape(s.Exchange(name)) }
	entry, declaredOn := g.addEntry(object{
		id:        record.ExchangeID(name),
		transient: g.vhost.AnySite(func(s *snapshot.Site) bool { return s.Exchange(name) != nil && !s.Exchange(name).Durable }),
		shapeOn:   shapeOn,
		hiddenOn:  func(*snapshot.Site) bool { return false },
	})
	g.exchanges[name] = &exchange{name: name, Entry: entry}
	if len(declaredOn) == 0 {
		return
	}

	// If the declarations differ, none replaces the others.
	want := shapeOn(declaredOn[0])
	if slices.ContainsFunc(declaredOn, func(s *snapshot.Site) bool { return shapeOn(s) != want }) {
		want = record.AnyShape
	}
	entry.Declare(want)
}

func (g *graph) readBindings() {
	listed := map[string]broker.Binding{}
	for _, s := range g.vhost.Observed() {
		maps.Insert(listed, s.BindingsByID())
	}
	for id, b := range listed {
		lasting := b.ToExchange || g.vhost.Queue(b.Destination) != nil
		if lasting && copied(b) {
			g.bindings = append(g.bindings, &binding{Binding: b, id: id})
		}
	}

	// Every cluster is bound in the same order: a consistent-hash exchange depends on it.
	slices.SortFunc(g.bindings, func(a, b *binding) int {
		return cmp.Or(cmp.Compare(a.Source, b.Source), cmp.Compare(a.Destination, b.Destination), cmp.Compare(a.RoutingKey, b.RoutingKey),
			cmp.Compare(a.id, b.id))
	})
	for _, b := range g.bindings {
		g.attach(b)
		g.readBinding(b)
	}
}

// copied reports whether a binding is of a kind that every cluster gets.
func copied(b broker.Binding) bool {
	// Each cluster has its own events, in a vhost of its choice. A copy would show them to whoever can bind on another cluster.
	ofOneCluster := b.Source == broker.EventExchange
	return !ofOneCluster && snapshot.OfApplication(b)
}

// attach connects a binding with its ends.
func (g *graph) attach(b *binding) {
	for _, id := range []string{record.ExchangeID(b.Source), record.DestinationID(b.Binding)} {
		if end := g.entries[id]; end != nil {
			b.ends = append(b.ends, end)
			g.attached[end] = append(g.attached[end], b)
		}
	}
	if source := g.exchanges[b.Source]; source != nil {
		source.bindings = append(source.bindings, b)
	}
}

func (g *graph) readBinding(b *binding) {
	transient := slices.ContainsFunc(b.ends, func(end *record.Entry) bool { return end.Transient })
	o := object{id: b.id, transient: transient, shapeOn: b.shapeOn, hiddenOn: b.hiddenOn}
	if !b.ToExchange {
		o.queue = b.Destination
	}

	entry, declaredOn := g.addEntry(o)
	b.Entry = entry
	if len(declaredOn) == 0 {
		return
	}
	entry.Declare(record.AnyShape)

	// An application that binds an object wants it. Without a Record, the binding may be Warren's own copy.
	if g.recorded != nil {
		for _, end := range b.ends {
			end.Declare(cmp.Or(end.Want, end.Copies[declaredOn[0].Key].Shape))
		}
	}
}

func (b *binding) shapeOn(s *snapshot.Site) record.Shape {
	if s.HasBinding(b.id) {
		return record.AnyShape
	}
	return ""
}

// hiddenOn reports whether a binding may lead to a classic queue that is unavailable. Some versions do not list it then.
func (b *binding) hiddenOn(s *snapshot.Site) bool {
	if b.ToExchange {
		return false
	}
	queue := s.Queue(b.Destination)
	if queue == nil {
		return nodeDown(s)
	}
	return queue.Type == broker.Classic && !snapshot.Available(queue)
}

// readUnlisted carries over the recorded objects that no cluster lists. A cluster that cannot be read may still have them.
func (g *graph) readUnlisted() {
	nowhere := func(*snapshot.Site) record.Shape { return "" }
	for id, previous := range g.recorded {
		if g.entries[id] != nil || previous == nil {
			continue
		}

		entry, _ := g.addEntry(object{id: id, shapeOn: nowhere, hiddenOn: nodeDown, unlisted: true})
		if entry.Missing() && g.vhost.Complete() {
			entry.Remove()
		}
	}
}
