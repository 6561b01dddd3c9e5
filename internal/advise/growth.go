package advise

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const (
	// minGrowth is how many objects one owner must add during the sample, and minLeakedConnections how many connections.
	minGrowth, minLeakedConnections = 10, 20
	minIdleChannels                 = 100
)

// timeToLimit is empty if there is no limit, or if it is reached or not approached.
func timeToLimit(used, limit, perSecond float64) string {
	if limit <= used || perSecond <= 0 {
		return ""
	}
	switch seconds := (limit - used) / perSecond; {
	case seconds < 2*time.Minute.Seconds():
		return count(max(int(seconds), 1), "second")
	case seconds < 2*time.Hour.Seconds():
		return count(int(seconds/60), "minute")
	case seconds < 48*time.Hour.Seconds():
		return count(int(seconds/3600), "hour")
	default:
		return count(int(seconds/86400), "day")
	}
}

// outlook tells when objects reach a limit, if they keep growing as they did during the sample. A limit of 0 is none.
func (c *check) outlook(added, used, limit float64, name string) string {
	left := timeToLimit(used, limit, rate(Number{}, broker.Known(added), c.Before.Totals.At, c.After.Totals.At))
	switch {
	case limit <= 0:
		return "; no limit is known"
	case left == "":
		return fmt.Sprintf("; %s of %.0f is reached", name, limit)
	}
	return fmt.Sprintf("; %s of %.0f is reached in %s", name, limit, left)
}

func (c *check) vhostLimit(vhost, name string) float64 {
	if i := slices.IndexFunc(c.Limits, func(l broker.Limit) bool { return l.Of == vhost && l.Name == name }); i >= 0 {
		return float64(c.Limits[i].Value)
	}
	return 0
}

// rise is the growth of a number that rose in both halves of the sample, and otherwise 0.
func (c *check) rise(number func(*Reading) Number) float64 {
	before, middle, after := number(&c.Before), number(&c.Middle), number(&c.After)
	if !before.Known || !middle.Known || !after.Known {
		c.skip("the broker did not report the number of some kinds of objects in all readings")
	} else if before.Value < middle.Value && middle.Value < after.Value {
		return after.Value - before.Value
	}
	return 0
}

// tally is the number of an owner's objects at the end of the sample, and how many of them it has added.
type tally struct {
	now, added float64
	example    string
}

// growing counts objects by owner, and keeps the owners that added minGrowth. identify returns the owner and the name of an object.
func growing[T any](before, after []T, identify func(*T) (owner key, name string)) map[key]tally {
	type object struct {
		owner key
		name  string
	}
	old, owners := map[object]bool{}, map[key]tally{}
	for i := range before {
		owner, name := identify(&before[i])
		old[object{owner, name}], owners[owner] = true, tally{added: owners[owner].added - 1}
	}
	for i := range after {
		owner, name := identify(&after[i])
		t := owners[owner]
		if t.now, t.added = t.now+1, t.added+1; !old[object{owner, name}] {
			t.example = name
		}
		owners[owner] = t
	}
	maps.DeleteFunc(owners, func(_ key, t tally) bool { return t.added < minGrowth })
	return owners
}

// population is a kind of object. owners names those that added many; it is nil for a kind whose owners another rule names.
type population struct {
	noun   string
	total  func(*check, *Reading) Number
	owners func(*check) []Subject
}

var populations = []population{
	{"connections", func(_ *check, r *Reading) Number { return r.Totals.Objects.Connections }, nil},
	{"channels", func(_ *check, r *Reading) Number { return r.Totals.Objects.Channels }, nil},
	{"consumers", func(_ *check, r *Reading) Number { return r.Totals.Objects.Consumers }, (*check).growingConsumers},
	{"queues", func(_ *check, r *Reading) Number { return r.Totals.Objects.Queues }, (*check).growingQueues},
	{"exchanges", func(_ *check, r *Reading) Number { return r.Totals.Objects.Exchanges }, (*check).growingExchanges},
	{"bindings", (*check).bindingCount, (*check).growingBindings},
}

func objectGrowth(c *check) {
	f := Finding{
		Severity: Notice, Title: "The number of objects keeps growing",
		Evidence: fmt.Sprintf("The number rose in both halves of the sample, by at least %d. A deployment can look the same.", minGrowth),
		Effect:   "The nodes do not run out of memory, and clients do not reach a limit.",
		Remedy: Remedy{Text: "Declare, bind and subscribe once for each process, not for each message or request. " +
			"Cancel consumers and remove bindings after use. Declare temporary queues as exclusive, and temporary exchanges as " +
			"auto-delete. A max-queues limit for the vhost contains a leak of queues."},
	}
	leaks := len(c.leakedConnections())+len(c.leakedChannels()) > 0
	for _, p := range populations {
		rise := c.rise(func(r *Reading) Number { return p.total(c, r) })
		if rise < minGrowth || (p.owners == nil && leaks) {
			continue
		}
		var owners []Subject
		if p.owners != nil {
			owners = p.owners(c)
		}
		if f.Subjects = append(f.Subjects, owners...); len(owners) > 0 {
			f.Severity = c.causeOf(outOfRoom)
		} else {
			f.Subjects = append(f.Subjects,
				Subject{Kind: "cluster", Name: c.Cluster, Detail: fmt.Sprintf("%.0f more %s, of no single owner", rise, p.noun)})
		}
	}
	c.report(f)
}

// whole reports whether both readings have all objects of a listing.
func (c *check) whole(input Input) bool { return c.Inputs[input].Read && c.Inputs[input].Gap == "" }

func (c *check) growingQueues() (subjects []Subject) {
	for owner, t := range growing(c.Before.Queues, c.After.Queues, func(q *Queue) (key, string) { return key{vhost: q.VHost}, q.Name }) {
		subjects = append(subjects, Subject{Kind: "vhost", Name: owner.vhost, weight: t.added,
			Detail: fmt.Sprintf("%.0f more queues, such as %.100q", t.added, t.example) +
				c.outlook(t.added, t.now, c.vhostLimit(owner.vhost, broker.MaxQueues), broker.MaxQueues)})
	}
	return subjects
}

func (c *check) growingExchanges() (subjects []Subject) {
	if !c.whole(Exchanges) {
		return nil
	}
	identify := func(e *Exchange) (key, string) { return key{vhost: e.VHost}, e.Name }
	for owner, t := range growing(c.Before.Exchanges, c.After.Exchanges, identify) {
		subjects = append(subjects, Subject{Kind: "vhost", Name: owner.vhost, weight: t.added,
			Detail: fmt.Sprintf("%.0f more exchanges, such as %.100q", t.added, t.example)})
	}
	return subjects
}

func (c *check) bindingCount(r *Reading) Number {
	if r == &c.After {
		return Number{Value: float64(len(c.Bindings)), Known: c.Inputs[Bindings].Read}
	}
	return Number{Value: float64(len(r.Bindings)), Known: c.Inputs[EarlierBindings].Read}
}

func (c *check) growingBindings() (subjects []Subject) {
	identify := func(b *broker.Binding) (key, string) {
		return key{b.VHost, b.Source}, fmt.Sprintf("%.100q to %.100q", b.RoutingKey, b.Destination)
	}
	for owner, t := range growing(c.Before.Bindings, c.Bindings, identify) {
		subjects = append(subjects, Subject{Kind: "exchange", VHost: owner.vhost, Name: owner.name, weight: t.added,
			Detail: fmt.Sprintf("%.0f more bindings, such as %s", t.added, t.example)})
	}
	return subjects
}

// growingConsumers names the connections that hold many consumers of a queue whose consumers have grown. A deployment adds connections.
func (c *check) growingConsumers() (subjects []Subject) {
	type owner struct {
		queue            *queue
		connection, user string
	}
	held := map[owner]float64{}
	c.eachConsumer(func(consumer Consumer, q *queue) {
		if q.before.Consumers.Known && increase(q.before.Consumers, q.Consumers) >= minGrowth {
			held[owner{q, consumer.Channel.Connection, consumer.Channel.User}]++
		}
	})
	for o, n := range held {
		if added := increase(o.queue.before.Consumers, o.queue.Consumers); n >= minGrowth {
			subjects = append(subjects, c.client(o.connection, o.queue.VHost, o.user, added,
				fmt.Sprintf("has %.0f consumers of queue %q, which has %.0f more than at the start", n, o.queue.Name, added)))
		}
	}
	return subjects
}

// connectionOutlook is the time to the vhost's limit, or else to that of all nodes together.
func (c *check) connectionOutlook(who peer, added float64) string {
	if limit := c.vhostLimit(who.vhost, broker.MaxConnections); limit > 0 {
		used := 0.0
		for _, connection := range c.connections {
			if connection.VHost == who.vhost {
				used++
			}
		}
		return c.outlook(added, used, limit, broker.MaxConnections)
	}
	if limit := float64(c.target.MaxConnections); limit > 0 {
		return c.outlook(added, float64(len(c.connections)), limit*float64(len(c.nodes)), "the nodes' connection_max")
	}
	used, limit := 0.0, 0.0
	for _, n := range c.nodes {
		used, limit = used+n.FilesUsed.Value, limit+n.FilesLimit.Value
	}
	return c.outlook(added, used, limit, "the nodes' limit of open files")
}

func (c *check) leakedConnections() (subjects []Subject) {
	_, growth := c.newConnections()
	idle, direct := c.idleConnections(), map[peer]bool{}
	for _, connection := range c.connections { // those of shovels and federation inside the broker
		if strings.HasPrefix(connection.Protocol, "Direct") {
			direct[peer{connection.VHost, connection.User, connection.Host}] = true
		}
	}
	for who, connections := range growth {
		switch {
		case who.user == "" || direct[who]:
		case idle[who] >= minIdleConnections:
			subjects = append(subjects, who.subject(idle[who], "without a consumer or traffic"))
		case connections >= minLeakedConnections:
			outlook := c.connectionOutlook(who, connections)
			subjects = append(subjects, who.subject(connections, "more than at the start of the sample"+outlook))
		}
	}
	return subjects
}

func connectionLeak(c *check) {
	c.report(Finding{
		Severity: c.causeOf(outOfRoom), Title: "A client's connections keep growing", Subjects: c.leakedConnections(),
		Evidence: fmt.Sprintf("One user on one host added at least %d connections during the sample, or holds %d idle ones. "+
			"A deployment or a proxy can look the same.", minLeakedConnections, minIdleConnections),
		Effect: "The nodes do not run out of memory or file descriptors.",
		Remedy: Remedy{Text: "Reuse connections, and close them on every error path. " +
			"A max-connections limit for the user contains the leak."},
	})
}

// leakedChannels names the connections that added channels while the channels of the cluster rose through the sample.
func (c *check) leakedChannels() (subjects []Subject) {
	if !c.whole(Channels) || c.rise(func(r *Reading) Number { return r.Totals.Objects.Channels }) < minGrowth {
		return nil
	}
	old := byKey(c.Before.Connections, func(connection *Connection) string { return connection.Name })
	identify := func(ch *Channel) (key, string) { return key{ch.VHost, ch.Connection.Name}, ch.Name }
	for owner, t := range growing(c.Before.Channels, c.After.Channels, identify) {
		if connection := old[owner.name]; connection != nil { // a new connection may only have filled its pool
			subjects = append(subjects, c.client(owner.name, owner.vhost, connection.User, t.added,
				fmt.Sprintf("%.0f more channels", t.added)+c.outlook(t.added, t.now, connection.ChannelMax.Value, "its channel_max")))
		}
	}
	return subjects
}

func channelLeak(c *check) {
	subjects := c.leakedChannels()
	named := byKey(subjects, func(s *Subject) string { return s.Name })
	subjects = append(subjects, c.perConnection(func(ch channel) float64 {
		if ch.idle() && named[ch.Connection.Name] == nil {
			return 1
		}
		return 0
	}, minIdleChannels, func(channels float64) string { return count(int(channels), "idle channel") })...)
	c.report(Finding{
		Severity: c.causeOf(memoryAlarm), Title: "Connections accumulate channels", Subjects: subjects,
		Evidence: fmt.Sprintf("A connection added at least %d channels during the sample, or has %d without a consumer or traffic.",
			minGrowth, minIdleChannels),
		Effect: "Frees the broker's memory for each channel, and keeps the connection below channel_max.",
		Remedy: Remedy{Text: "Close each channel after use, also on error paths, or limit the size of the channel pool."},
	})
}
