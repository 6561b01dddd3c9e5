package page

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
)

// Queue is one queue on all clusters of a split.
type Queue struct {
	split.Object
	Split *v1alpha1.ClusterSplit
	// Class is "" if none matches it.
	Class  string
	Copies []Copy
}

// Copy is what one cluster reports of a queue.
type Copy struct {
	Key, Cluster string
	Unreadable   error
	// Queue and Outbox are nil if the cluster lacks them.
	Queue, Outbox *broker.Queue
	Consumers     []broker.Consumer
	// Shovels are all that the cluster runs in the vhost.
	Shovels []broker.ShovelRun
	// away: the status has the home of its class elsewhere, and idle relays of this vhost have no policy that shows them.
	away bool
	// roleUnknown: the broker has not reported its policy yet, and another copy looks like the home too.
	roleUnknown bool
}

// QueueOf returns a queue whose copies are yet to be read. vhost may be "" if only one comes into question.
func QueueOf(s *v1alpha1.ClusterSplit, approved *split.Plan, vhost, name string) (Queue, error) {
	if vhost == "" {
		candidates := vhostsOfQueue(approved, name)
		if len(candidates) != 1 {
			return Queue{}, fmt.Errorf("set --vhost to the vhost of the queue: %s", printable.Line(strings.Join(candidates, ", ")))
		}
		vhost = candidates[0]
	}

	q := Queue{Object: split.Object{VHost: vhost, Name: name}, Split: s}
	q.Class = classOf(approved, q.Object)
	for _, key := range membersOf(approved) {
		if key != split.SourceKey {
			q.Copies = append(q.Copies, Copy{Key: key, Cluster: split.RefOfKey(key).Name})
		} else if split.HasSource(s.Spec) {
			q.Copies = append(q.Copies, Copy{Key: key, Cluster: approved.Source})
		}
	}

	if home := plannedHome(s, approved, q.Object); home != "" {
		for i := range q.Copies {
			q.Copies[i].away = q.Copies[i].Key != home
		}
	}
	return q, nil
}

// plannedHome returns the key of a queue's home if its idle relays may lack their policies; "" otherwise.
func plannedHome(s *v1alpha1.ClusterSplit, plan *split.Plan, queue split.Object) string {
	inVHost := slices.DeleteFunc(slices.Clone(plan.Queues), func(q split.Queue) bool { return q.VHost != queue.VHost || q.Relay == "" })
	at := slices.IndexFunc(inVHost, func(q split.Queue) bool { return q.Name == queue.Name && q.Relay.HasOneHome() })
	if at < 0 || len(inVHost) <= split.ManyQueues {
		return ""
	}

	planned := &inVHost[at]
	class := relay.Recorded(s, planned.Class)
	switch {
	case class == nil || planned.Fate == split.Stays:
		return split.SourceKey
	case class.Home == v1alpha1.HomeTarget:
		return planned.Target
	}
	return plan.Relays.MoveOf(class.Name).Origin(planned)
}

// vhostsOfQueue returns those in which the plan has a queue of this name, or else all of the split.
func vhostsOfQueue(plan *split.Plan, name string) []string {
	var named []string
	all := slices.Clone(plan.WithoutQueues)
	for _, q := range plan.Queues {
		all = append(all, q.VHost)
		if q.Name == name {
			named = append(named, q.VHost)
		}
	}

	if named != nil {
		return named
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func classOf(plan *split.Plan, queue split.Object) string {
	if plan.Relays != nil {
		class, _ := plan.Relays.Classifier()(queue)
		return cmp.Or(class, &split.RelayClass{}).Name
	}
	if at := slices.IndexFunc(plan.Queues, func(q split.Queue) bool { return q.Object() == queue }); at >= 0 {
		return plan.Queues[at].Class
	}
	return ""
}

func membersOf(plan *split.Plan) []string {
	withRelays := *plan
	withRelays.Relays = cmp.Or(plan.Relays, &split.Relays{})
	return withRelays.Members()
}

// isHome goes by what the broker reports, and so also holds for a queue that no plan lists.
func (c Copy) isHome() bool {
	exists := c.Unreadable == nil && c.Queue != nil
	return exists && !c.roleUnknown && !c.isRelay() && !broker.IsPlaceholder(*c.Queue)
}

// withUnknownRoles takes no copy for a second home whose policy is unknown. Only its policy shows that a queue is a relay, and releases
// before 4.2 report that of a new queue some seconds late.
func (q Queue) withUnknownRoles() Queue {
	candidates := slices.DeleteFunc(slices.Clone(q.Copies), func(c Copy) bool { return !c.isHome() })
	if len(candidates) < 2 {
		return q
	}

	q.Copies = slices.Clone(q.Copies)
	for i, c := range q.Copies {
		q.Copies[i].roleUnknown = c.isHome() && c.Queue.Policy == nil
	}
	return q
}

func (c Copy) isRelay() bool {
	if c.Unreadable != nil || c.Queue == nil || broker.IsPlaceholder(*c.Queue) {
		return false
	}

	// A relay that is in use has its policy.
	idle := len(c.users()) == 0
	return ownership.IsRelay(c.Queue) || (c.away && idle)
}

func (c Copy) role() string {
	switch {
	case c.Unreadable != nil || c.roleUnknown:
		return "?"
	case c.Queue == nil:
		return "absent"
	case c.isRelay():
		return "relay"
	case c.isHome():
		return "home"
	}
	return "rejects all"
}

// messages returns nil if the broker does not report them. A queue without a leader reports 0.
func (c Copy) messages() *int64 {
	if c.Unreadable != nil {
		return nil
	}

	var sum int64
	for _, q := range []*broker.Queue{c.Queue, c.Outbox} {
		switch {
		case q == nil:
		case q.Messages == nil || slices.Contains([]string{"down", "crashed", "stopped"}, q.State):
			return nil
		default:
			sum += *q.Messages
		}
	}
	return &sum
}

func (c Copy) holdsMessages() bool { return c.messages() != nil && *c.messages() > 0 }

// users has one entry for each consumer of an application.
func (c Copy) users() (users []string) {
	for _, consumer := range c.Consumers {
		if !consumer.Relay && !(broker.Connection{User: consumer.User}).Internal() {
			users = append(users, consumer.User)
		}
	}
	return users
}

func (c Copy) describeConsumers() string {
	users := c.users()
	switch {
	case c.Unreadable != nil || (c.Queue != nil && c.Queue.Consumers == nil):
		return "?"
	case len(users) == 0:
		return "0"
	}
	return fmt.Sprintf("%d (%s)", len(users), strings.Join(slices.Compact(slices.Sorted(slices.Values(users))), ", "))
}

// linkOf returns the shovel that empties a relay, and the cluster that it fills; nil if no cluster reports one.
func (q Queue) linkOf(from Copy) (shovel *broker.ShovelRun, to string) {
	names := relay.NamesIn(q.Split, q.VHost)
	for _, home := range q.Copies {
		isLink := func(run broker.ShovelRun) bool { return run.Name == names.Link(q.Name, from.Key, home.Key) }
		shovels := slices.Concat(from.Shovels, home.Shovels)
		if at := slices.IndexFunc(shovels, isLink); at >= 0 && home.Key != from.Key {
			return &shovels[at], home.Cluster
		}
	}
	return nil, ""
}

func (q Queue) describeLink(from Copy) string {
	shovel, to := q.linkOf(from)
	switch {
	case shovel != nil:
		return strings.TrimSuffix(fmt.Sprintf("%s, to %s: %s", shovel.State, to, shovel.Reason), ": ")
	case !from.isRelay():
		return ""
	case q.homes() == "":
		return "?" // a shovel runs at home
	case from.holdsMessages():
		return "not started yet"
	}
	return "none; it starts with the first message"
}

func (q Queue) homes() string { return q.clustersWhere(Copy.isHome) }

func (q Queue) clustersWhere(matches func(Copy) bool) string {
	var names []string
	for _, c := range q.Copies {
		if matches(c) {
			names = append(names, c.Cluster)
		}
	}
	return strings.Join(names, ", ")
}

// answer states in a sentence whether its messages reach a consumer, and otherwise where they wait.
func (q Queue) answer() string {
	consumed := func(c Copy) bool { return len(c.users()) > 0 }
	unreadable := q.clustersWhere(func(c Copy) bool { return c.Unreadable != nil })
	unreported := q.clustersWhere(func(c Copy) bool { return c.roleUnknown })
	unlinked := q.clustersWhere(func(c Copy) bool {
		shovel, _ := q.linkOf(c)
		runs := shovel != nil && relay.Shovel{State: shovel.State}.Runs()
		return c.isRelay() && c.holdsMessages() && !runs
	})
	consumedAtHome := slices.ContainsFunc(q.Copies, func(c Copy) bool { return c.isHome() && consumed(c) })
	check := Call("status", q.Split.Namespace, "csplit/"+q.Split.Name)

	switch {
	case q.homes() == "" && unreadable != "":
		return "Its home is unknown, because " + unreadable + " cannot be read."
	case q.homes() == "" && unreported != "":
		return "Its home is unknown until its policy is reported on " + unreported + ". Try again in a few seconds."
	case !slices.ContainsFunc(q.Copies, func(c Copy) bool { return c.Queue != nil }):
		return "No cluster of the split has this queue. Check its name and --vhost."
	case q.homes() == "":
		return "No cluster is its home now. Check " + check
	case unlinked != "":
		return "Messages wait on " + unlinked + ", whose link does not run. If that lasts for a minute, check " + check
	case consumedAtHome:
		return "Its messages reach consumers on " + q.homes() + "."
	case slices.ContainsFunc(q.Copies, consumed):
		return fmt.Sprintf("Its messages go to %s, but its consumers are on %s. If the messages do not follow within a minute, check %s",
			q.homes(), q.clustersWhere(consumed), check)
	}
	return "It has no consumer, so its messages wait on " + q.homes() + "."
}

// Text writes the queue for a terminal.
func (q Queue) Text(into io.Writer) error {
	q = q.withUnknownRoles()
	out := &bytes.Buffer{}
	fmt.Fprintf(out, "%s\n\n", printable.Line(q.answer()))
	table(out, []string{"Queue", q.Name}, []string{"Vhost", q.VHost}, []string{"Class", cmp.Or(q.Class, "none")},
		[]string{"Home", cmp.Or(q.homes(), "?")})

	rows := [][]string{{"CLUSTER", "ROLE", "MESSAGES", "CONSUMERS", "LINK"}}
	for _, c := range q.Copies {
		messages := "?"
		if n := c.messages(); n != nil {
			messages = fmt.Sprint(*n)
		}
		rows = append(rows, []string{c.Cluster, c.role(), messages, c.describeConsumers(), q.describeLink(c)})
	}
	section(out, rows)

	for _, c := range q.Copies {
		if c.Unreadable != nil {
			fmt.Fprintf(out, "\nNot checked: %s\n", printable.Line(c.Cluster+": "+c.Unreadable.Error()))
		}
	}
	return trimmed(into, out.String())
}
