package cutover

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/flow"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay/record"
	"github.com/warren-mq/warren/internal/move/split/relay/snapshot"
)

const (
	// baselineLength is how long the traffic is measured before a cutover. For an idle class, a shorter migration.quiet is enough.
	baselineLength = time.Minute
	// mostFlows bounds each list of a baseline, which has to fit into a ConfigMap.
	mostFlows = 5_000
	// countedProtocol is the one whose messages every version of RabbitMQ counts.
	countedProtocol = "AMQP 0-9-1"
)

// wholeHistory is the window of a baseline.
var wholeHistory flow.Window

// unmeasured waits for a baseline, after an early approval or a restart of the operator. It does not wait for a cluster that gives none.
func (d *decider) unmeasured(c *snapshot.Class) string {
	// In a shorter time, one reading with late statistics would make every flow look unsteady, and none would be compared.
	length := baselineLength
	if !d.hasTraffic(c) {
		length = min(baselineLength, d.snap.Quiet())
	}

	// The time of an earlier cutover, which may have failed, does not count.
	w := wholeHistory
	earlier := cmp.Or(d.snap.Split.Status.Traffic, &v1alpha1.SplitTrafficStatus{}).Cutovers
	if slices.ContainsFunc(earlier, func(t v1alpha1.CutoverTraffic) bool { return t.Class == c.Name }) {
		w.After = c.Since
	}

	for _, key := range c.Move.Origins {
		old := d.snap.Cluster(key)
		if old.Traffic.WhyUnknown() == "" && !old.Traffic.Fills(w, length) {
			return fmt.Sprintf("the traffic of %s to be measured for %s", old.Name, length)
		}
	}

	// The failed logins of the target need one interval.
	if next := d.snap.Cluster(c.Target); next.Traffic.WhyUnknown() == "" && next.Traffic.Empty() {
		return "the traffic of " + next.Name + " to be measured"
	}
	return ""
}

// hasTraffic reports whether a message was counted for a queue or a publisher that would leave with a class.
func (d *decider) hasTraffic(c *snapshot.Class) bool {
	inUse := func(q *snapshot.Queue) bool {
		return received(q, wholeHistory).Count() > 0 || q.Series(flow.Delivered, wholeHistory).Count() > 0
	}

	return slices.ContainsFunc(d.departures(c, v1alpha1.HomeTarget), func(leaving departure) bool {
		publishes := func(u *split.Use) bool { return leaving.old.Series(flow.Published, u.User, wholeHistory).Count() > 0 }
		return slices.ContainsFunc(leaving.queues, inUse) || slices.ContainsFunc(leaving.MovingClients(), publishes)
	})
}

// survey builds a baseline.
type survey struct {
	*decider
	baseline record.Baseline
	// senders are the publishers of each queue, on any cluster.
	senders map[flow.Queue][]flow.Application
	users   map[record.Client]bool
	sound   int
}

// takeBaseline records the traffic of a class that is about to leave for a home.
func (d *decider) takeBaseline(c *snapshot.Class, to v1alpha1.SplitHome) *record.Baseline {
	s := &survey{decider: d, senders: sendersOf(d.snap), users: map[record.Client]bool{}}
	s.baseline.Sound = map[string][]string{}
	s.baseline.FailedLogins = d.failedLoginsBefore(c, to)

	for _, leaving := range d.departures(c, to) {
		old := leaving.old
		if !old.Traffic.Covers(0) {
			s.baseline.Unknown = "the traffic of " + old.Name + " is not compared: " + cmp.Or(old.Traffic.WhyUnknown(), "it had too few readings")
			continue
		}
		s.addPublishers(leaving)
		s.addQueues(leaving)
	}

	b := &s.baseline
	slices.SortStableFunc(b.Flows, func(a, b record.Flow) int { return cmp.Compare(b.Before, a.Before) })
	if max(len(b.Flows), len(b.Publishers), s.sound) > mostFlows {
		b.Unknown = fmt.Sprintf("only %d flows, publishers and queues are compared", mostFlows)
		b.Flows = b.Flows[:min(len(b.Flows), mostFlows)]
		b.Publishers = b.Publishers[:min(len(b.Publishers), mostFlows)]
	}
	return b
}

// turnedBack returns the baseline of a class that returns before it has settled. The traffic of a failed cutover is no measure, so the
// flows from before it are expected again.
func turnedBack(last *record.Baseline) *record.Baseline {
	b := last.Clone()
	if b == nil {
		return nil
	}

	b.Drained = time.Time{}
	b.Faulty = false
	for i := range b.Flows {
		if b.Flows[i].State == v1alpha1.FlowResumed {
			b.Flows[i].State = v1alpha1.FlowAwaited
		}
	}
	return b
}

func sendersOf(snap *snapshot.Snapshot) map[flow.Queue][]flow.Application {
	senders := map[flow.Queue][]flow.Application{}
	for _, cluster := range snap.Clusters {
		for _, f := range cluster.Model(wholeHistory).Flows {
			for _, c := range f.Copies {
				senders[c.Queue] = append(senders[c.Queue], f.Publisher)
			}
		}
	}
	return senders
}

// failedLoginsBefore adds up both ends of a move, because a client with a wrong password follows its Service too.
func (d *decider) failedLoginsBefore(c *snapshot.Class, to v1alpha1.SplitHome) *float64 {
	old := d.failedLogins(c.ClustersBefore(to), wholeHistory)
	next := d.failedLogins(c.ClustersAt(to), wholeHistory)
	if old.Observed() == 0 || next.Observed() == 0 {
		return nil
	}
	return new(old.Rate().Value + next.Rate().Value)
}

func (d *decider) failedLogins(clusters []string, w flow.Window) flow.Series {
	return flow.SeriesOf(flow.Signal{Kind: flow.FailedLogins}, w, d.histories(clusters)...)
}

func (d *decider) histories(clusters []string) (all []*flow.History) {
	for _, key := range clusters {
		all = append(all, d.snap.Cluster(key).Traffic)
	}
	return all
}

// usesOtherProtocol reports whether the messages of a user, or with "" of any user, may be counted on only one side of a move.
func usesOtherProtocol(v *snapshot.VHost, user string) bool {
	return v.Series(flow.OtherProtocol, user, wholeHistory).Count() > 0
}

// addPublishers records the users whose connections the cutover concerns.
func (s *survey) addPublishers(leaving departure) {
	v := leaving.old.Parent
	for _, u := range leaving.MovingClients() {
		user := record.Client{VHost: v.Name, User: u.User}
		if u.Published == 0 || s.users[user] {
			continue
		}
		s.users[user] = true

		published := v.Series(flow.Published, u.User, wholeHistory)
		if published.Count() == 0 || usesOtherProtocol(v, u.User) {
			continue
		}

		s.baseline.Busy = true
		application := u.Identity().String()
		s.addIfSteady(record.Flow{Kind: flow.Published, VHost: v.Name, Name: u.User, Application: application}, published)
		s.baseline.Publishers = append(s.baseline.Publishers, record.Publisher{
			VHost: v.Name, User: u.User, Application: application,
			Unroutable: v.Series(flow.Unroutable, u.User, wholeHistory).Count() / published.Count(),
		})
	}
}

func (s *survey) addQueues(leaving departure) {
	v := leaving.old.Parent
	consumers := consumersByQueue(leaving.old)
	deadLetters := v.DeadLetters()

	mixed := usesOtherProtocol(v, "")
	if mixed {
		s.baseline.Unknown = "clients that do not use AMQP 0-9-1 are only checked for their return: RabbitMQ does not always count their messages"
	}

	for _, q := range leaving.queues {
		if ofOneProcess(q) {
			continue
		}

		// The broker counts a dead letter as received only if a link has brought it.
		if !mixed && !deadLetters.Receivers[q.Name] {
			s.addIfSteady(s.flowInto(q), received(q, wholeHistory))
		}
		if s.usedAtHome(q) && !slices.ContainsFunc(consumers[q.Name], uncounted) {
			s.addConsumed(q, consumers[q.Name])
		}
	}
}

// ofOneProcess reports whether a queue is left behind when its client returns under another name. A generated name alone may be that
// of a tenant.
func ofOneProcess(q *snapshot.Queue) bool {
	if q == nil || !split.Generated(q.Name) {
		return false
	}
	_, expires := snapshot.Setting(q.AnyCopy(), "expires")
	return expires
}

func uncounted(u *split.Use) bool { return u.Wire.Family() != countedProtocol }

func consumersByQueue(s *snapshot.Site) map[string][]*split.Use {
	consumers := map[string][]*split.Use{}
	for _, u := range s.Uses {
		for _, q := range u.Consumes {
			consumers[q.Name] = append(consumers[q.Name], u)
		}
	}
	return consumers
}

// flowInto describes the messages that a queue receives.
func (s *survey) flowInto(q *snapshot.Queue) record.Flow {
	f := record.Flow{Kind: flow.Received, VHost: q.VHost.Name, Name: q.Name}
	for _, sender := range s.senders[flow.Queue{VHost: f.VHost, Name: f.Name}] {
		f.Senders = withUser(f.Senders, sender.User)
		if sender.Known() {
			f.Application = split.Identity{User: sender.User, Address: sender.Address, Name: sender.Name}.String()
		}
	}

	if slices.Contains(f.Senders, "") {
		f.Senders = nil
	}
	return f
}

func withUser(users []string, user string) []string {
	if slices.Contains(users, user) {
		return users
	}
	return append(users, user)
}

func (s *survey) addConsumed(q *snapshot.Queue, consumers []*split.Use) {
	acknowledged := q.Series(flow.Acknowledged, wholeHistory)
	s.baseline.Busy = s.baseline.Busy || acknowledged.Count() > 0
	if acknowledged.Observed() > 0 && !deliveries(q, wholeHistory).Loop() && !deliveries(q, flow.Window{Last: comparedLength}).Loop() {
		s.sound++
		if s.sound <= mostFlows {
			s.baseline.Sound[q.VHost.Name] = append(s.baseline.Sound[q.VHost.Name], q.Name)
		}
	}

	f := record.Flow{Kind: flow.Acknowledged, VHost: q.VHost.Name, Name: q.Name, Senders: s.flowInto(q).Senders}
	f.Backlog = q.AtHome() != nil && snapshot.OrZero(q.AtHome().Ready) > 0 && !received(q, wholeHistory).Steady()
	for _, u := range consumers {
		f.Consumers = withUser(f.Consumers, u.User)
		f.Application = u.Identity().String()
	}
	s.addIfSteady(f, acknowledged)
}

func (s *survey) addIfSteady(f record.Flow, series flow.Series) {
	if !series.Steady() {
		return
	}

	// A flow may be steady only since a deployment, or since its queue came back to this home. A longer mean would include the time before.
	latest := seriesOf(s.snap, f, flow.Window{Last: baselineLength}).Rate().Value
	f.Before = flow.Rounded(latest)
	f.Slowest = flow.Rounded(min(latest, series.Slowest()))
	f.State = v1alpha1.FlowAwaited
	s.baseline.Flows = append(s.baseline.Flows, f)
}

// received returns the messages for a queue. Its home counts those of its relays again, so the two are not added up.
func received(q *snapshot.Queue, w flow.Window) flow.Series {
	atHome := q.Series(flow.Received, w)
	if relayed := q.IntoRelays(w); atHome.Count() == 0 && relayed.Count() > 0 {
		return relayed
	}
	return atHome
}
