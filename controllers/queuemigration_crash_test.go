package controllers_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/queuemigration"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

// moving is Warren with one QueueMigration between two brokers, the applications of its queues, and what their shovels do.
type moving struct {
	life
	old, target *brokertest.Server
	oldAPI, api broker.Client // of somebody else
	warren      *queuemigration.Reconciler
	m           *v1alpha1.QueueMigration
	published   int
	deaths      int
}

// movingQueues are those of the migration.
var movingQueues = []string{"jobs", "mail"}

func newMoving(t *testing.T, edit func(*v1alpha1.QueueMigration)) *moving {
	t.Helper()
	g := &moving{old: brokertest.New(t, brokertest.V3), target: brokertest.New(t, brokertest.V4)}
	for _, server := range []*brokertest.Server{g.old, g.target} {
		server.SetNodes(brokertest.Node("rabbit@a"))
		server.SetCredentials("warren", "secret")
	}
	g.life = newLife(t, func(*fake.ClientBuilder) {}, rabbit("old"), rabbit("new"))
	connect := func(server *brokertest.Server) broker.Client {
		api, err := server.Connector().Connect(server.Target("somebody"))
		if err != nil {
			t.Fatal(err)
		}
		return api
	}
	g.oldAPI, g.api = connect(g.old), connect(g.target)
	secret := func(name string) v1alpha1.SplitSource {
		return v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: name}}
	}
	g.m = &v1alpha1.QueueMigration{
		ObjectMeta: metav1.ObjectMeta{Namespace: "apps", Name: "worker", UID: "1", Generation: 1, CreationTimestamp: metav1.NewTime(g.time)},
		Spec: v1alpha1.QueueMigrationSpec{
			Source: secret("old"), Target: secret("new"), VHost: "/", WorkloadClass: "worker", Strategy: v1alpha1.StrategyShovel,
			Quiet: metav1.Duration{Duration: 15 * time.Second}, MaxPause: metav1.Duration{Duration: 300 * time.Millisecond}, SourceRetention: &metav1.Duration{},
		},
	}
	g.m.Spec.ClientsDeclareQuorum = true
	for _, name := range movingQueues {
		g.old.AddQueue(broker.Queue{VHost: "/", Name: name, Durable: true})
		g.m.Spec.Queues = append(g.m.Spec.Queues, v1alpha1.MigratedQueue{Name: name, Type: v1alpha1.SplitToQuorum})
	}
	edit(g.m)
	if err := g.kube.Create(t.Context(), g.m); err != nil {
		t.Fatal(err)
	}
	g.begin()
	return g
}

// begin is a new process, that remembers nothing.
func (g *moving) begin() {
	connector := brokertest.Network(func(host string) *brokertest.Server {
		return map[string]*brokertest.Server{"old:15672": g.old, "new:15672": g.target}[host]
	}, management.Options{OnRequest: func(method, _ string) {
		if method != http.MethodGet {
			g.boundary()
		}
	}})
	g.warren = &queuemigration.Reconciler{Options: g.options(connector)}
}

// mayDie limits the crashes. The rehearsal starts again after each one and would use them all, so 15 are kept for the move itself.
func (g *moving) mayDie() bool {
	if strings.Trim(g.m.Status.Ledger, ".") == "" {
		return g.deaths < 5
	}
	return g.deaths < 20
}

// route of a queue, as applications read it.
type route struct{ Phase, Marker string }

func (g *moving) routes() map[string]route {
	var file corev1.ConfigMap
	if err := g.kube.Get(g.t.Context(), client.ObjectKey{Namespace: g.m.Namespace, Name: migration.RoutesName(g.m)}, &file); err != nil {
		return nil // they begin with the old cluster
	}
	var out struct{ Queues map[string]route }
	if err := json.Unmarshal([]byte(file.Data[migration.KeyRoutes]), &out); err != nil {
		g.t.Fatal(err)
	}
	return out.Queues
}

// live lets applications publish where they are told, be connected as consumers there, and shovels bring over what is in old queues. Nobody takes a message, so that
// all can be counted.
func (g *moving) live() {
	routes, one := g.routes(), map[bool]int64{true: 1}
	for _, name := range movingQueues {
		to, stays := routes[name], false
		switch to.Phase {
		case "", "Before", "Watching":
			stays = true
		case "Handover": // publishers go when the marker has gone
			stays = g.watches(name, to.Marker)
		}
		if at := map[bool]*brokertest.Server{true: g.old, false: g.target}[stays]; g.time.Sub(g.started) < time.Hour {
			g.published += at.Publish("/", name, 1)
		}
		g.old.SetCounts("/", name, g.old.Ready("/", name), 0, one[slices.Contains([]string{"", "Before", "Watching", "Flipped"}, to.Phase)])
		g.target.SetCounts("/", name, g.target.Ready("/", name), 0, one[to.Phase != "" && to.Phase != "Before"])
	}
	g.target.RunShovels(g.old)
}

// watches tells whether there is the marker of a queue on the old cluster. Its publisher watches it then, when it was not asked to hold.
func (g *moving) watches(name, marker string) bool {
	if !slices.ContainsFunc(g.old.Exchanges("/"), func(e broker.Exchange) bool { return e.Name == marker }) {
		return false
	}
	own := "publisher-of-" + name
	g.old.AddQueue(broker.Queue{VHost: "/", Name: own, Exclusive: true})
	g.old.AddBinding(broker.Binding{VHost: "/", Source: marker, Destination: own})
	return true
}

// holding: publishers leave their queues when they have heard that they are to hold.
func (g *moving) holding() {
	g.old.Observe(func(brokertest.Request) {
		for _, name := range movingQueues {
			if own := "publisher-of-" + name; g.old.Ready("/", own) > 0 {
				g.old.RemoveQueue("/", own)
			}
		}
	})
}

// Warren dies between any two writes, to a broker or to Kubernetes, again and again. All queues get to the target with all of their messages, the old ones are
// deleted, and nothing that a migration runs is left.
func TestMigrationsSurviveDeathsBetweenAnyTwoWrites(t *testing.T) {
	t.Parallel()
	deaths, messages := 0, 0
	for seed := range uint64(24) {
		g := newMoving(t, func(m *v1alpha1.QueueMigration) {
			switch seed % 3 {
			case 0:
				m.Spec.Ordering = v1alpha1.OrderingStrict
			case 1:
				m.Spec.FencedUsers = []string{"shop"}
			}
		})
		guest := g.oldAPI
		if err := guest.PutUser(t.Context(), broker.User{Name: "shop", Password: "x"}); err != nil {
			t.Fatal(err)
		}
		g.holding()
		chance := rand.New(rand.NewPCG(seed, 3))
		g.dies = func() bool {
			if g.mayDie() && chance.IntN(4) == 0 {
				g.deaths++
				return true
			}
			return false
		}
		if err := g.move(guest); err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, strings.Join(g.story, "\n"))
		}
		deaths, messages = deaths+g.deaths, messages+g.published
	}
	t.Logf("Warren died %d times, and %d messages moved", deaths, messages)
	if deaths < 200 {
		t.Errorf("Warren died %d times only", deaths)
	}
}

// Queues are replaced where they are, while Warren dies between any two writes. Whenever somebody can connect all queues are there, and no message is lost.
func TestReplacementsSurviveDeathsBetweenAnyTwoWrites(t *testing.T) {
	t.Parallel()
	deaths, inside, messages := 0, 0, 0
	for seed := range uint64(24) {
		g := newMoving(t, func(m *v1alpha1.QueueMigration) {
			m.Spec.Target, m.Spec.WorkloadClass, m.Spec.SourceRetention, m.Spec.Approved = v1alpha1.SplitSource{}, "", nil, true
		})
		g.old.Observe(func(brokertest.Request) { g.old.RunShovels(g.old) })
		chance := rand.New(rand.NewPCG(seed, 4))
		closed := func() bool {
			limits, err := g.oldAPI.Limits(t.Context())
			return err == nil && len(limits) > 0
		}
		g.dies = func() bool {
			if !g.mayDie() || chance.IntN(6) > 0 {
				return false
			}
			if g.deaths++; closed() {
				inside++
			}
			return true
		}
		err := g.until(func() bool {
			for _, name := range movingQueues {
				if g.time.Sub(g.started) >= time.Hour || closed() {
					break
				}
				if g.old.Publish("/", name, 1) == 0 {
					t.Fatalf("seed %d: clients can connect, and %s is not there\n%s", seed, name, strings.Join(g.story, "\n"))
				}
				g.published++
			}
			return g.m.Status.Ledger == "MM"
		})
		queues, failed := g.oldAPI.Queues(t.Context(), "/")
		has := 0
		for _, q := range queues {
			if has += int(g.old.Ready("/", q.Name)); q.Type != broker.Quorum {
				failed = errors.Join(failed, fmt.Errorf("%s is a %s queue", q.Name, q.Type))
			}
		}
		if err := errors.Join(err, failed); err != nil || has != g.published || len(queues) != 2 || closed() || len(g.old.Exchanges("/")) > 0 {
			t.Fatalf("seed %d: %d of %d messages in %d queues, closed %v, exchanges %v: %v\n%s", seed, has, g.published, len(queues), closed(), g.old.Exchanges("/"), err, strings.Join(g.story, "\n"))
		}
		deaths, messages = deaths+g.deaths, messages+g.published
	}
	if deaths < 200 || inside < 20 {
		t.Errorf("Warren died %d times only, %d of them while the vhost was closed", deaths, inside)
	}
	t.Logf("Warren died %d times, %d of them while the vhost was closed, and %d messages were kept", deaths, inside, messages)
}

// move all queues, and delete the migration.
func (g *moving) move(guest broker.Guest) error {
	ctx := g.t.Context()
	done := func() bool {
		queues, err := g.oldAPI.Queues(ctx, "/")
		displaced := func(name string) bool {
			return slices.ContainsFunc(queues, func(q broker.Queue) bool { return q.Name == name && broker.IsPlaceholder(q) })
		}
		return err == nil && displaced(movingQueues[0]) && displaced(movingQueues[1]) && strings.Trim(g.m.Status.Ledger, "M") == "" && g.m.Status.Ledger != ""
	}
	if err := g.until(done); err != nil {
		return err
	}
	arrived := 0
	for _, name := range movingQueues {
		arrived += int(g.target.Ready("/", name))
	}
	if arrived != g.published {
		return fmt.Errorf("%d of %d messages are on the target", arrived, g.published)
	}
	limits, err := guest.Limits(ctx)
	if err != nil || len(limits) != len(g.m.Spec.FencedUsers) {
		return fmt.Errorf("the limits are %v (%w)", limits, err)
	}
	g.delete(g.m)
	if err := g.until(func() bool { return g.m.UID == "" }); err != nil {
		return err
	}
	return g.nothingLeft(ctx, guest)
}

// until it holds, applications live and passes are made.
func (g *moving) until(holds func() bool) error {
	for range 3000 {
		if holds() {
			return nil
		}
		if g.m.DeletionTimestamp.IsZero() && !g.m.Spec.InPlace() {
			g.live()
		}
		g.reconcile(g.warren, g.m, g.begin)
		key := client.ObjectKeyFromObject(g.m)
		g.m = &v1alpha1.QueueMigration{}
		if err := g.kube.Get(g.t.Context(), key, g.m); apierrors.IsNotFound(err) {
			g.m = &v1alpha1.QueueMigration{}
		} else if err != nil {
			return err
		}
	}
	return fmt.Errorf("it does not end: %+v", g.m.Status)
}

func (g *moving) nothingLeft(ctx context.Context, guest broker.Guest) error {
	shovels, err1 := g.api.Shovels(ctx)
	users, err2 := guest.Users(ctx)
	limits, err3 := guest.Limits(ctx)
	exchanges, err4 := g.oldAPI.Exchanges(ctx, "/")
	for _, user := range users {
		if strings.HasPrefix(user.Name, "warren-") {
			return fmt.Errorf("user %s is left", user.Name)
		}
	}
	for _, e := range exchanges {
		if strings.HasPrefix(e.Name, "warren-") {
			return fmt.Errorf("exchange %s is left", e.Name)
		}
	}
	if len(shovels)+len(limits) > 0 {
		return fmt.Errorf("shovels %v and limits %v are left", shovels, limits)
	}
	return errors.Join(err1, err2, err3, err4)
}
