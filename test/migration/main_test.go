//go:build broker

package migration

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/operator"
)

// patience bounds every wait for what must happen, also on a machine that has much else to do.
const patience = 8 * time.Minute

var (
	long    = flag.Bool("long", false, "every fault, on clusters of three nodes")
	measure = flag.Bool("measure", false, "also run the rounds and controls that only measure, as the bench tasks do")
	report  = flag.String("report", "", "file for the figures")

	lab      *operator.Lab
	old, now *brokers.Broker
	found    figures.Report
)

func TestMain(m *testing.M) {
	flag.Parse()
	code := 1
	err := func() (err error) {
		if lab, err = operator.NewLab(); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, lab.Close()) }()

		var booting sync.WaitGroup
		var oldErr, nowErr error
		booting.Go(func() { old, oldErr = brokers.Start("3.10.8", fmt.Sprintf("move-old-%d", os.Getpid())) })
		booting.Go(func() { now, nowErr = brokers.Start("4.3.6", fmt.Sprintf("move-new-%d", os.Getpid())) })
		booting.Wait()
		defer func() { err = errors.Join(err, old.Stop(), now.Stop()) }()
		if err := errors.Join(oldErr, nowErr); err != nil {
			return err
		}

		if code = m.Run(); *report != "" {
			return found.Write(os.Stdout, *report)
		}
		return nil
	}()
	if err != nil {
		fmt.Println(err)
		code = 1
	}
	os.Exit(code)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func admin(t *testing.T, b *brokers.Broker) broker.Client {
	t.Helper()
	return connect(t, b.Target())
}

func connect(t *testing.T, at broker.Target) broker.Client {
	t.Helper()
	api, err := management.NewConnector(management.Options{CallTimeout: time.Minute}).Connect(at)
	must(t, err)
	return api
}

type scene struct {
	t                *testing.T
	namespace, vhost string
	source, target   end
	object           *v1alpha1.QueueMigration
	*program
}

// end of a move: a cluster as applications find it, and as Warren is told of it.
type end struct {
	broker.Target
	told broker.Target
	// authority is a file by which applications check it; "" without TLS.
	authority string
}

// program is Warren, which may be killed at any time.
type program struct {
	t        *testing.T
	settings operator.Settings
	operator *operator.Operator
	mu       sync.Mutex
}

// run Warren until the test ends. shown is what to log when it has failed.
func run(t *testing.T, settings operator.Settings, shown func() string) *program {
	t.Helper()
	p := &program{t: t, settings: settings}
	if p.start(); t.Failed() {
		t.FailNow()
	}
	t.Cleanup(func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if t.Failed() {
			t.Logf("%s\nthe end of Warren's log:\n%s\nwhat it was about:\n%s", shown(), p.operator.LogEnd(), p.operator.Stacks())
		}
		p.operator.Stop()
	})
	return p
}

func (p *program) start() {
	o, err := lab.StartWith(p.settings)
	if err != nil {
		p.t.Error(err)
		return
	}
	p.operator = o
}

func newSceneBetween(t *testing.T, source, target end, name string, edit func(*v1alpha1.QueueMigration), queues ...string) *scene {
	t.Helper()
	name = "move-" + name
	s := &scene{t: t, namespace: name, vhost: name, source: source, target: target}
	must(t, lab.Kube.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: name}}))
	for secret, at := range map[string]end{"old-rabbit": source, "worker": target} {
		api := connect(t, at.Target)
		must(t, api.PutVHost(t.Context(), name))
		for _, user := range []string{at.Username, at.told.Username} {
			must(t, api.PermitAll(t.Context(), user, name))
		}
		must(t, lab.Secret(t.Context(), name, secret, at.told))
	}
	api := connect(t, source.Target)
	s.object = &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: name, Name: "worker"}, Spec: v1alpha1.QueueMigrationSpec{
		Source: v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: "old-rabbit"}},
		Target: v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: "worker"}},
		VHost:  name, WorkloadClass: "worker", ClientsDeclareQuorum: true, Paused: true, Quiet: metav1.Duration{Duration: 15 * time.Second},
	}}
	edit(s.object)
	for _, queue := range queues {
		must(t, api.PutQueue(t.Context(), broker.Queue{VHost: name, Name: queue, Durable: true}))
		s.object.Spec.Queues = append(s.object.Spec.Queues, v1alpha1.MigratedQueue{Name: queue, Type: v1alpha1.SplitToQuorum})
	}
	must(t, api.PutExchange(t.Context(), broker.Exchange{VHost: name, Name: "post", Type: "direct", Durable: true}))
	must(t, api.PutBinding(t.Context(), broker.Binding{VHost: name, Source: "post", Destination: "mail", RoutingKey: "m"}))
	must(t, lab.Kube.Create(t.Context(), s.object))
	s.program = run(t, operator.Settings{Namespace: name, Poll: 2 * time.Second}, func() string {
		_ = lab.Kube.Get(context.Background(), client.ObjectKeyFromObject(s.object), s.object)
		return fmt.Sprintf("status: %+v", s.object.Status)
	})
	return s
}

// killed ends Warren five times, wherever it is, and starts it again.
func (p *program) killed(ctx context.Context, apps *sync.WaitGroup) {
	apps.Go(func() {
		for i := range 5 {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Duration(3+2*i) * time.Second): // it may be anywhere then
			}
			p.mu.Lock()
			p.operator.Kill()
			p.start()
			p.mu.Unlock()
		}
	})
}

func (s *scene) edit(change func(*v1alpha1.QueueMigration)) {
	s.t.Helper()
	before := s.object.DeepCopy()
	change(s.object)
	must(s.t, lab.Kube.Patch(s.t.Context(), s.object, client.MergeFrom(before)))
}

func (s *scene) await(what string, holds func(*v1alpha1.QueueMigration) bool) {
	s.t.Helper()
	await(s.t, s.object, what, func() bool { return holds(s.object) })
}

// await reads an object again and again until something holds: another program, Warren, writes it when it is so far.
func await(t *testing.T, object client.Object, what string, holds func() bool) {
	t.Helper()
	until(t, what, func() bool {
		must(t, client.IgnoreNotFound(lab.Kube.Get(t.Context(), client.ObjectKeyFromObject(object), object)))
		return holds()
	})
}

func until(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		if holds() {
			return
		}
	}
	t.Fatalf("not within %s: %s", patience, what)
}

// nothingLeft: neither messages on the old cluster, nor shovels and users.
func (s *scene) nothingLeft() {
	s.t.Helper()
	queues, err := connect(s.t, s.source.Target).Queues(s.t.Context(), s.vhost)
	must(s.t, err)
	for _, q := range queues {
		if q.Messages == nil || *q.Messages != 0 {
			s.t.Errorf("queue %s of the old cluster holds %v", q.Name, q.Messages)
		}
	}
	shovels, err := connect(s.t, s.target.Target).Shovels(s.t.Context())
	must(s.t, err)
	users, err := connect(s.t, s.source.Target).Users(s.t.Context())
	must(s.t, err)
	prefix := migration.Prefix(string(s.object.UID))
	for _, shovel := range shovels {
		if strings.HasPrefix(shovel.Name, prefix) {
			s.t.Errorf("shovel %s is left", shovel.Name)
		}
	}
	exchanges, err := connect(s.t, s.source.Target).Exchanges(s.t.Context(), s.vhost)
	must(s.t, err)
	for _, exchange := range exchanges {
		if strings.HasPrefix(exchange.Name, prefix) {
			s.t.Errorf("exchange %s is left", exchange.Name)
		}
	}
	for _, user := range users {
		if strings.HasPrefix(user.Name, prefix) {
			s.t.Errorf("user %s is left", user.Name)
		}
	}
}
