package follow_test

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/follow"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/test/followtest"
)

type objects = followtest.Objects

var (
	app        = follow.Key{Kind: follow.User, User: "app"}
	appAccess  = follow.Key{Kind: follow.Permission, VHost: "v", User: "app"}
	appOutside = follow.Key{Kind: follow.Permission, VHost: "other", User: "app"}
	appTopics  = follow.Key{Kind: follow.TopicPermission, VHost: "v", User: "app", Name: "events"}
	appLimit   = follow.Key{Kind: follow.UserLimit, User: "app", Name: broker.MaxChannels}
	late       = follow.Key{Kind: follow.User, User: "late"}
	lateAccess = follow.Key{Kind: follow.Permission, VHost: "v", User: "late"}
	vhostLimit = follow.Key{Kind: follow.VHostLimit, VHost: "v", Name: broker.MaxConnections}
	rule       = follow.Key{Kind: follow.Policy, VHost: "v", Name: "rule"}
	second     = follow.Key{Kind: follow.Policy, VHost: "v", Name: "second"}
	ceiling    = follow.Key{Kind: follow.OperatorPolicy, VHost: "v", Name: "ceiling"}
	carried    = follow.Key{Kind: follow.OperatorPolicy, VHost: "v", Name: "warren-carried-1"}
)

const gone = follow.Absent

func user(password string, tags ...string) follow.Value {
	return follow.Content{Hash: "hash-" + password, Tags: tags}.Value()
}

func access(write string) follow.Value { return follow.Content{Write: write, Read: ".*"}.Value() }

func limit(n int) follow.Value { return follow.Content{Limit: n}.Value() }

// policy needs the keys of its definition in order.
func policy(priority int, definition string) follow.Value {
	return follow.Content{Pattern: "^q", ApplyTo: broker.ApplyToQueues, Priority: priority, Definition: []byte("{" + definition + "}")}.Value()
}

type cluster struct {
	follow.Cluster
	has      objects
	version  string
	queue    broker.Queue
	bindings []broker.Binding

	unreadable, hidesUsers, unmarked, noVHost, unfinished, retired bool
}

func (c *cluster) set(changes objects) {
	for range 2 { // permissions need their users
		for key, value := range changes {
			c.has.Set(key, value)
		}
	}
}

func (c *cluster) wipe() {
	clear(c.has)
	c.Identity += "'"
}

func (c *cluster) read() *follow.Cluster {
	out := c.Cluster
	if c.unreadable {
		return &out
	}

	version, _ := broker.ParseVersion(c.version)
	can, _ := broker.CapabilitiesOf(version)
	out.VHosts = map[string]*follow.VHost{}
	if !c.noVHost {
		out.VHosts["v"] = &follow.VHost{Marked: !c.unmarked, Unfinished: c.unfinished, Links: 1,
			Vhost: &topology.Vhost{Capabilities: can, Queues: []broker.Queue{c.queue}, Bindings: c.bindings}}
	}

	c.has.Fill(&out)
	if c.hidesUsers {
		out.Logins = nil
	}
	return &out
}

// world is a source whose classic queue has become a quorum queue on target a. The operator restarts after every poll.
type world struct {
	t            *testing.T
	source, a, b *cluster
	in           follow.Input
	last         follow.Decision
}

func newWorld(t *testing.T) *world {
	start := func(key, version string, queue broker.Queue) *cluster {
		started := []time.Time{time.Unix(1e8, 0), time.Unix(1e8, 0)}
		return &cluster{Cluster: follow.Cluster{Key: key, Name: key, Identity: "id", StandIns: []string{"management"}, Started: started},
			version: version, queue: queue, has: objects{app: user("1"), appAccess: access(".*"), rule: policy(1, `"max-length":100`)}}
	}
	return &world{t: t, in: follow.Input{VHosts: []string{"v"}, Now: time.Unix(1e9, 0)},
		source: start(split.SourceKey, "3.13.7", broker.Queue{Name: "q", Type: broker.Classic}),
		a:      start("a", "4.1.3", broker.Queue{Name: "q", Type: broker.Quorum}),
		b:      start("b", "4.1.3", broker.Queue{Name: "r", Type: broker.Quorum})}
}

func (w *world) all() []*cluster { return []*cluster{w.source, w.a, w.b} }

func (w *world) everywhere(changes objects) {
	for _, c := range w.all() {
		c.set(changes)
	}
}

func (w *world) poll() {
	w.in.Now = w.in.Now.Add(follow.Confirmation)
	w.in.Began = w.in.Now
	w.in.Clusters = nil
	w.in.Retired = nil
	if w.source.retired {
		w.in.Retired = w.source.read()
	}
	for _, c := range w.all() {
		if !c.retired {
			w.in.Clusters = append(w.in.Clusters, c.read())
		}
	}

	w.last = follow.Next(w.in)
	var err error
	w.in.Record, err = follow.Decode(w.last.Record.Encode())
	if err != nil {
		w.t.Fatal(err)
	}

	for _, c := range w.all() {
		c.noVHost = c.noVHost && len(w.last.VHosts[c.Key]) == 0
		for _, write := range w.last.Writes[c.Key] {
			if c == w.source || w.last.Pending == "" || !c.has.Set(write.Key, write.Value) {
				w.t.Fatalf("wrong or unreported write on %q: %+v", c.Key, write)
			}
		}
	}
}

func (w *world) settle() {
	for range 4 {
		w.poll()
	}
}

// scenario changes a split that has settled.
type scenario struct {
	// before precedes the first reading. then follows the changes onSource and onTarget.
	before, then       func(*world)
	onSource, onTarget objects
	// want is how target a ends up differing from its state at the first reading. The texts are parts of the last report.
	want                         objects
	difference, problem, pending string
}

func (s scenario) run(t *testing.T) {
	w := newWorld(t)
	if s.before != nil {
		s.before(w)
	}
	want := cluster{has: maps.Clone(w.a.has)}
	want.set(s.want)
	w.settle()

	w.source.set(s.onSource)
	w.a.set(s.onTarget)
	if s.then != nil {
		s.then(w)
	}
	w.settle()

	if !maps.Equal(w.a.has, want.has) {
		t.Errorf("the target has %v, want %v", w.a.has, want.has)
	}
	for _, report := range []struct{ got, want string }{
		{strings.Join(w.last.Differences, "; "), s.difference}, {strings.Join(w.last.Problems, "; "), s.problem}, {w.last.Pending, s.pending},
	} {
		if (report.got == "") != (report.want == "") || !strings.Contains(report.got, report.want) || strings.Contains(report.got, "hash-") {
			t.Errorf("reported %q, want %q", report.got, report.want)
		}
	}
}

func run(t *testing.T, all map[string]scenario) {
	for name, s := range all {
		t.Run(name, s.run)
	}
}
