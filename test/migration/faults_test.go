//go:build broker

package migration

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime/pprof"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/brokers"
)

// checks that the target takes nothing from a source whose certificate is not for the address that it was told.
func (g *ground) checks(t *testing.T) {
	t.Helper()
	const queue = "checked"
	to, user := g.source.end(t, "warren-checks"), g.target.end(t, "warren-checks")
	source, target := connect(t, to.Target), connect(t, user.Target)
	for _, api := range []broker.Client{source, target} {
		must(t, api.PutQueue(t.Context(), broker.Queue{VHost: "/", Name: queue, Durable: true}))
		must(t, api.PutBinding(t.Context(), broker.Binding{VHost: "/", Source: "amq.fanout", Destination: queue}))
	}
	_, err := source.Tell(t.Context(), "/", "amq.fanout", "hello")
	must(t, err)
	fetch := func(hosts string) {
		at := routes.Where{Hosts: strings.Split(hosts, ","), VHost: "/", TLS: true}
		must(t, target.PutFetch(t.Context(),
			broker.Fetch{VHost: "/", Name: queue, Queue: queue, Exchange: "amq.fanout", Prefetch: 10,
				Target: broker.Capabilities{PredeclaredShovels: true},
				From:   link.Addresses(at, to.Username, to.Password, link.Trust{File: to.AuthoritiesFile})}))
	}
	fetch(strings.ReplaceAll(to.told.Hosts, "localhost", "127.0.0.1"))
	until(t, "the target says why it does not fetch", func() bool {
		return slices.ContainsFunc(g.target.nodes, func(b *brokers.Broker) bool {
			log, err := os.ReadFile(filepath.Join(b.Dir, "log"))
			return err == nil && strings.Contains(string(log), "hostname_check_failed")
		})
	})
	nothing, err := source.HoldsNothing(t.Context(), "/", queue)
	if nothing || err != nil {
		t.Errorf("the message has gone (%v)", err)
	}
	fetch(to.told.Hosts)
	until(t, "the target has the message", func() bool {
		nothing, err := target.HoldsNothing(t.Context(), "/", queue)
		return !nothing && err == nil
	})
	must(t, target.DeleteShovel(t.Context(), "/", queue))
}

// fault is what happens while the target fetches. It is over when it returns.
type fault struct {
	name    string
	happens func(g *ground, ctx context.Context, scenes ...*scene) error
}

const targetNodeDies = "a node of the target dies"

var (
	// ofScenes hurt nobody but the moves that they happen to.
	ofScenes = []fault{
		{"the network between the clusters is cut", (*ground).cut},
		{"the routes are deleted", (*ground).forgetRoutes},
		{"Warren's password ends", (*ground).expire},
		{"somebody changes both clusters", (*ground).meddle},
	}
	ofClusters = []fault{
		{"a node of the source dies", func(g *ground, ctx context.Context, _ ...*scene) error { return g.source.bereave(ctx) }},
		{targetNodeDies, func(g *ground, ctx context.Context, _ ...*scene) error { return g.target.bereave(ctx) }},
		{"the target's disk is full", (*ground).fill},
	}
)

// newGround starts a source of 3.10 and a target of 4.3, each with that many nodes.
func newGround(t *testing.T, nodes int) *ground {
	t.Helper()
	certificates := certificates(t)
	g := &ground{source: newSite(t, "3.10.8", nodes, certificates), target: newSite(t, "4.3.6", nodes, certificates)}
	g.source.authority = filepath.Join(certificates, "ca.pem")
	g.checks(t)
	return g
}

// certificates of a broker that is called localhost.
func certificates(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	ca := authority.New(t, "messaging")
	certificate, key := ca.Certificate(t, time.Now().Add(-time.Hour), time.Now().Add(24*time.Hour), "localhost")
	for name, text := range map[string][]byte{"ca.pem": ca.PEM, "cert.pem": certificate, "key.pem": key} {
		must(t, os.WriteFile(filepath.Join(dir, name), text, 0o644))
	}
	return dir
}

// ground is where queues move.
type ground struct {
	source, target *site
	kills          atomic.Int32
}

// site is a cluster with the lines by which Warren and other clusters reach it. Applications have its nodes' own addresses.
type site struct {
	nodes []*brokers.Broker
	api   *brokers.Line // to the first node that answers
	amqp  []*brokers.Line
	// authority of a cluster that takes TLS only.
	authority string
}

// newSite with as many nodes.
func newSite(t *testing.T, version string, nodes int, certificates string) *site {
	t.Helper()
	s := &site{}
	line := func(to ...string) *brokers.Line {
		l, err := brokers.NewLine(nil, to...)
		must(t, err)
		t.Cleanup(func() { _ = l.Close() })
		return l
	}
	var apis []string
	for i := range nodes {
		arguments := []string{"--tls", certificates}
		if i > 0 {
			arguments = append(arguments, "--join", s.nodes[0].Name)
		}
		name := fmt.Sprintf("move-%s-%dof%d-%d", strings.ReplaceAll(version, ".", "-"), i+1, nodes, os.Getpid())
		b, err := brokers.Start(version, name, arguments...)
		t.Cleanup(func() { must(t, b.Stop()) })
		must(t, err)
		s.nodes = append(s.nodes, b)
		apis = append(apis, strings.TrimPrefix(b.Management, "http://"))
	}
	for _, at := range s.nodes {
		s.amqp = append(s.amqp, line(hostOf(at.AMQPS)))
	}
	s.api = line(apis...)
	return s
}

func hostOf(uri string) string { return uri[strings.LastIndex(uri, "@")+1:] }

// end of a move, where Warren has a user of its own. A source takes TLS only, as far as anybody is told.
func (s *site) end(t *testing.T, user string) end {
	t.Helper()
	out := end{Target: s.nodes[0].Target(), authority: s.authority}
	out.URL, out.TLS = "http://"+s.api.Address(), s.authority != ""
	out.AuthoritiesFile = "/etc/rabbitmq/ca.pem" // as hack/local has it
	var direct, told []string
	for i, b := range s.nodes {
		at := b.AMQP
		if out.TLS {
			at = b.AMQPS
		}
		direct, told = append(direct, named(hostOf(at))), append(told, named(s.amqp[i].Address()))
	}
	out.Hosts = strings.Join(direct, ",")
	out.told = out.Target
	out.told.Hosts, out.told.Username, out.told.Password = strings.Join(told, ","), user, "first"
	must(t, out.login(t))
	return out
}

// named as in the certificate.
func named(address string) string { return strings.Replace(address, "127.0.0.1", "localhost", 1) }

// login of Warren, as it is told.
func (e end) login(t *testing.T) error {
	return connect(t, e.Target).PutUser(t.Context(), broker.User{Name: e.told.Username, Password: e.told.Password, Tags: []string{broker.Administrator}})
}

// survive faults, one after the other, with one move for each ordering.
func (g *ground) survive(t *testing.T, name string, faults []fault, orderings ...v1alpha1.MigrationOrdering) {
	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	var apps sync.WaitGroup
	defer apps.Wait()
	defer stop()
	var scenes []*scene
	defer func() { explain(t, scenes) }() // before the applications end
	var accounts []*account
	for i, ordering := range orderings { // the one that keeps the order takes longer
		name := fmt.Sprintf("%s-%d", name, i)
		s := newSceneBetween(t, g.source.end(t, "warren-of-"+name), g.target.end(t, "warren-of-"+name), name, func(m *v1alpha1.QueueMigration) {
			m.Spec.Strategy, m.Spec.Ordering = v1alpha1.StrategyShovel, ordering
		}, "jobs", "mail")
		if len(g.source.nodes) > 1 {
			must(t, connect(t, s.source.Target).PutPolicy(ctx, broker.Policy{VHost: s.vhost, Name: "mirrors", Pattern: "^(jobs|mail)$", ApplyTo: broker.ApplyToQueues,
				Definition: map[string]any{"ha-mode": "exactly", "ha-params": 2, "ha-sync-mode": "automatic", "ha-promote-on-failure": "when-synced"}}))
		}
		a := newAccount()
		a.slow = 8 * time.Millisecond // so that there are messages in the queues when they move
		for p := range 2 {
			publish(ctx, t, &apps, s.router(ctx, &apps, time.Duration(1+4*p)*time.Second), fmt.Sprint("p", p, "."), a, toBoth...)
		}
		consume(ctx, t, &apps, s.router(ctx, &apps, 2*time.Second), a, "jobs", "mail")
		s.edit(func(m *v1alpha1.QueueMigration) { m.Spec.Paused = false })
		s.killedOften(ctx, &apps, &g.kills, rand.New(rand.NewPCG(7, uint64(i))))
		s.await("the target fetches", func(m *v1alpha1.QueueMigration) bool { return strings.ContainsAny(m.Status.Ledger, "HFCM") })
		scenes, accounts = append(scenes, s), append(accounts, a)
	}
	for _, f := range faults {
		if err := f.happens(g, ctx, scenes...); err != nil {
			t.Errorf("%s: %v", f.name, err)
		}
	}
	for i, s := range scenes {
		s.await("all queues have moved", func(m *v1alpha1.QueueMigration) bool { return m.Status.Ledger == "MM" })
		accounts[i].report(t, s, faults)
	}
}

// explain what moves and applications were about, if the test has failed.
func explain(t *testing.T, scenes []*scene) {
	t.Helper()
	if !t.Failed() {
		return
	}
	for _, s := range scenes {
		_ = lab.Kube.Get(context.Background(), client.ObjectKeyFromObject(s.object), s.object)
		t.Logf("%s at its end: ledger %s, in flight %+v", s.namespace, s.object.Status.Ledger, s.object.Status.InFlight)
	}
	var stacks strings.Builder
	_ = pprof.Lookup("goroutine").WriteTo(&stacks, 2)
	for stack := range strings.SplitSeq(stacks.String(), "\n\n") {
		if first, _, _ := strings.Cut(stack, "\n"); strings.Contains(first, "minutes") && strings.Contains(stack, "warren/client.(") {
			t.Log(stack)
		}
	}
}

// report what has become of the messages of a move, which is over.
func (a *account) report(t *testing.T, s *scene, faults []fault) {
	lost := a.end(t)
	s.nothingLeft()
	must(t, lab.Kube.Delete(t.Context(), s.object))
	await(t, s.object, "the QueueMigration is gone", func() bool {
		return apierrors.IsNotFound(lab.Kube.Get(t.Context(), client.ObjectKeyFromObject(s.object), s.object.DeepCopy()))
	})
	s.nothingLeft()
	a.mu.Lock()
	defer a.mu.Unlock()
	twice := 0
	for _, n := range a.consumed {
		twice += n - 1
	}
	var names []string
	for _, f := range faults {
		names = append(names, f.name)
	}
	what, ordering := strings.Join(names, ", "), s.object.Spec.Ordering
	note := fmt.Sprintf("%d confirmed, %d twice, the longest wait for one %s", len(a.confirmed), twice, a.longest.Round(time.Millisecond))
	t.Logf("%s: %s", ordering, note)
	found.Add(fmt.Sprintf("lost (%s): %s", ordering, what), float64(lost), "messages", figures.AtMost(0), note)
	if ordering != v1alpha1.OrderingStrict {
		return
	}

	// A quorum queue delivers newer messages before it requeues those that a consumer on a dead node had prefetched, also without a move.
	// A shovel does not pass the redelivered flag on, so messages that reach the target out of order still count.
	reordered := len(a.disorder)
	if slices.Contains(names, targetNodeDies) {
		reordered -= a.lateRedeliveries
	}

	t.Logf("%s: %d redeliveries followed newer messages", ordering, a.lateRedeliveries)
	found.Add("out of order: "+what, float64(reordered), "messages", figures.AtMost(0), "")
	if reordered > 0 || s.object.Status.OutOfOrder > 0 {
		t.Errorf("%d messages came after later ones, the first is %s; Warren counts %d", len(a.disorder), a.disorder[:min(1, len(a.disorder))], s.object.Status.OutOfOrder)
	}
}

// killedOften ends Warren soon after each step that it records, and some times in between, ever later, so that it gets on.
func (s *scene) killedOften(ctx context.Context, apps *sync.WaitGroup, kills *atomic.Int32, chance *rand.Rand) {
	apps.Go(func() {
		seen := s.object.DeepCopy()
		last, next, between := seen.Status.Ledger, time.Now().Add(2*time.Second), 0
		for sleep(ctx, 50*time.Millisecond) {
			if lab.Kube.Get(ctx, client.ObjectKeyFromObject(seen), seen) != nil {
				return
			}
			recorded := seen.Status.Ledger != last
			if !recorded && (time.Now().Before(next) || between == 6) {
				continue
			}
			if last = seen.Status.Ledger; !recorded {
				between++
			}
			sleep(ctx, time.Duration(chance.IntN(1500))*time.Millisecond)
			s.mu.Lock()
			s.program.operator.Kill()
			s.start()
			s.mu.Unlock()
			kills.Add(1)
			next = time.Now().Add(time.Duration(3+5*between) * time.Second)
		}
	})
}

func sleep(ctx context.Context, d time.Duration) (slept bool) {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// cut what the target fetches by.
func (g *ground) cut(ctx context.Context, _ ...*scene) error {
	for _, l := range g.source.amqp {
		l.Cut()
		defer l.Mend()
	}
	sleep(ctx, 12*time.Second) // longer than the connection's heartbeat allows
	return nil
}

// bereave a cluster of the node that was there first, for a while.
func (s *site) bereave(ctx context.Context) error {
	if err := s.nodes[0].Kill(); err != nil {
		return err
	}
	sleep(ctx, 20*time.Second)
	return s.nodes[0].Restart()
}

// fill the disk of one node of the target, as far as the broker knows: nobody can publish to the cluster then.
func (g *ground) fill(ctx context.Context, _ ...*scene) error {
	limit := func(bytes string) error {
		_, err := g.target.nodes[0].Run("rabbitmqctl", "set_disk_free_limit", bytes)
		return err
	}
	if err := limit("1000000000000000"); err != nil {
		return err
	}
	sleep(ctx, 20*time.Second)
	return limit("50000000")
}

// forgetRoutes has Warren make them anew.
func (g *ground) forgetRoutes(ctx context.Context, scenes ...*scene) error {
	for _, s := range scenes {
		key := client.ObjectKey{Namespace: s.namespace, Name: migration.RoutesName(s.object)}
		if err := lab.Kube.Delete(ctx, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: key.Namespace, Name: key.Name}}); err != nil {
			return err
		}
		await(s.t, s.object, "the routes are there again", func() bool { return lab.Kube.Get(ctx, key, &corev1.ConfigMap{}) == nil })
	}
	return nil
}

// expire the passwords that Warren has, until it says so and somebody tells it others.
func (g *ground) expire(ctx context.Context, scenes ...*scene) error {
	for _, s := range scenes {
		for name, at := range map[string]*end{"old-rabbit": &s.source, "worker": &s.target} {
			at.told.Password += "-next"
			if err := at.login(s.t); err != nil {
				return err
			}
			s.await("Warren says that its login to "+name+" is refused", func(m *v1alpha1.QueueMigration) bool {
				ready := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionReady)
				return ready != nil && ready.Reason == v1alpha1.ReasonAuthFailed
			})
			secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: name}}
			next := secret.DeepCopy()
			next.Data = map[string][]byte{"password": []byte(at.told.Password)}
			if err := lab.Kube.Patch(ctx, next, client.MergeFrom(secret)); err != nil {
				return err
			}
		}
	}
	return nil
}

// meddle with what Warren made on both clusters, and bind a queue that does not move to the exchange of one that does.
func (g *ground) meddle(ctx context.Context, scenes ...*scene) error {
	for _, s := range scenes {
		source, target := connect(s.t, s.source.Target), connect(s.t, s.target.Target)
		spy := broker.Binding{VHost: s.vhost, Source: "post", Destination: "spy", RoutingKey: "m"}
		if err := errors.Join(source.PutQueue(ctx, broker.Queue{VHost: s.vhost, Name: spy.Destination, Durable: true}), source.PutBinding(ctx, spy)); err != nil {
			return err
		}
		users, err := source.Users(ctx)
		if err != nil {
			return err
		}
		for _, user := range users {
			if strings.HasPrefix(user.Name, migration.Prefix(string(s.object.UID))) { // the shovel has the same name
				err := errors.Join(source.DeleteUser(ctx, user.Name), target.DeleteShovel(ctx, s.vhost, user.Name))
				if err != nil && !broker.IsNotFound(err) {
					return err
				}
			}
		}
		sleep(ctx, 5*time.Second)
		if err := source.DeleteQueue(ctx, s.vhost, spy.Destination); err != nil {
			return err
		}
	}
	return nil
}
