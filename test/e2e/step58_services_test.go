//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/cluster"
)

const (
	// stockPassword is that of all applications. Each has its own user: they share the address of this machine, and Warren would take
	// them for one.
	stockPassword = "app-secret"
	// pauseGoal is how long a cutover may pause a consumer, beyond the client's own reconnect delay.
	pauseGoal = 5 * time.Second
)

// TestStockApplicationsFollowASplit: three mirrored nodes of 3.10, which the ClusterSplit knows only by a connection Secret, become three
// clusters of 4.3, one of them with three nodes, under Spring AMQP, Node.js and Celery applications that share a topic exchange and are
// never restarted. Each cutover meets a fault, and then the class with the retry loop is rolled back. No confirmed message is lost.
// Duplicates and pauses are in out/bench/split-stock.json.
func TestStockApplicationsFollowASplit(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make split-long")
	}
	const namespace = "e2e-stock"
	applications := []stockApplication{springOrders, nodeNotify, celeryTasks}
	shareMachine(t, namespace)
	source := single(namespace, "legacy", "3.10")
	source.Spec.Replicas = new(int32(3))
	createAll(t, source)
	installStock(t)
	s := newServiceSplit(t, k.Rabbit(namespace, source.Name), springOrders.class, nodeNotify.class, celeryTasks.class, "producer")
	s.put("policies/%2F/ha-all", cluster.Policy{Pattern: ".*", ApplyTo: "queues", Definition: map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic"}})
	s.create(map[string]string{"managementUri": fmt.Sprintf("http://legacy.%s.svc:15672", namespace)},
		classWithService(springOrders.class, templateOf(3)), classWithService(nodeNotify.class, templateOf(1)),
		classWithService(celeryTasks.class, templateOf(1)))
	// Celery's publisher stays on the source, so that the links from there always have traffic.
	stays := fmt.Sprintf("SOURCE_URL=amqp://producer:%s@legacy.%s.svc:5672", stockPassword, namespace)
	run := startStock(t, func(class string) []string { return []string{s.address("amqp", class, 5672), stays} }, applications...)
	run.openLedger()

	began := time.Now()
	s.approve(4)
	s.reaches(springOrders, v1alpha1.HomeSource, v1alpha1.CutoverSwitching)
	killWarren(t)
	s.reaches(nodeNotify, v1alpha1.HomeSource, v1alpha1.CutoverSwitching)
	s.killSourceNode(springOrders, nodeNotify)
	s.reaches(celeryTasks, v1alpha1.HomeSource, v1alpha1.CutoverSwitching)
	s.cutLink(springOrders)
	s.isTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionRelaysHealthy, v1alpha1.ConditionReady)
	for _, a := range applications {
		s.consumesOnly(a, k.Rabbit(namespace, a.class), s.source)
	}
	s.hasReplicas(springOrders, 3)
	run.flows()

	s.patch(types.JSONPatchType, `[{"op": "add", "path": "/spec/classes/0/rollBack", "value": true}]`)
	backFrom, backUntil := s.cutover(springOrders, v1alpha1.HomeSource)
	s.isTrue(v1alpha1.ConditionRelaysHealthy)
	s.consumesOnly(springOrders, s.source, k.Rabbit(namespace, springOrders.class))
	accounts := run.closeLedger()

	var report figures.Report
	pause := func(what string, a stockApplication, from, until time.Time) {
		report.Add(a.client+": longest pause at "+what, run.longestPause(a.class, from, until).Seconds(), "s",
			figures.AtMost((pauseGoal + a.reconnect).Seconds()), fmt.Sprintf("between two deliveries; the client's own reconnect delay is %s", a.reconnect))
	}
	for _, a := range applications {
		from, until := s.cutover(a, v1alpha1.HomeTarget)
		pause("cutover", a, from, until)
		report.Add(a.client+": longest pause of all", run.longestPause(a.class, began, time.Now()).Seconds(), "s", figures.Goal{}, "including the faults")
		account := accounts[a.class]
		note := fmt.Sprintf("of %d confirmed", account.Confirmed)
		report.Add(a.client+": lost", float64(account.Lost), "messages", figures.AtMost(0), note)
		report.Add(a.client+": duplicates", float64(account.Repeated), "messages", figures.Goal{}, note)
	}
	pause("rollback", springOrders, backFrom, backUntil)
	if err := report.Write(os.Stdout, filepath.Join(k.Root, "out", "bench", "split-stock.json")); err != nil {
		t.Error(err)
	}
}

// newServiceSplit waits for the source, and gives it the users of the applications and of Warren.
func newServiceSplit(t *testing.T, source *cluster.Rabbit, users ...string) *serviceSplit {
	t.Helper()
	s := &serviceSplit{t: t, source: source, key: client.ObjectKey{Namespace: source.Namespace, Name: "shop"}, phases: map[string][]v1alpha1.SplitClassStatus{}}
	waitCluster(t, source.Namespace, source.Name)
	s.addUser("planner", "planner-secret", "administrator")
	for _, user := range users {
		s.addUser(user, stockPassword, "")
	}
	return s
}

func (s *serviceSplit) addUser(name, password, tags string) {
	s.t.Helper()
	s.put("users/"+name, map[string]string{"password": password, "tags": tags})
	s.put("permissions/%2F/"+name, map[string]string{"configure": ".*", "write": ".*", "read": ".*"})
}

func (s *serviceSplit) put(path string, body any) {
	s.t.Helper()
	eventually(s.t, time.Minute, path, func(ctx context.Context) (string, error) {
		return "", s.source.Call(ctx, http.MethodPut, path, body, nil)
	})
}

func serviceHost(namespace, class string) string {
	return fmt.Sprintf("shop-%s.%s.svc", class, namespace)
}

// address is the variable that points an application at the Service of its class, with the class's name as its user.
func (s *serviceSplit) address(scheme, class string, port int) string {
	return fmt.Sprintf("AMQP_URL=%s://%s:%s@%s:%d", scheme, class, stockPassword, serviceHost(s.key.Namespace, class), port)
}

// templateOf is a target of 4.3 that Warren creates.
func templateOf(nodes int) v1alpha1.SplitTarget {
	spec := fmt.Appendf(nil, `{"replicas": %d, "version": "4.3", "storage": {"size": "1Gi", "deletionPolicy": "Delete"},
		"resources": {"limits": {"cpu": "1", "memory": "1Gi"}, "requests": {"cpu": "50m", "memory": "256Mi"}}}`, nodes)
	return v1alpha1.SplitTarget{Template: &v1alpha1.ClusterTemplate{Spec: runtime.RawExtension{Raw: spec}}}
}

// classWithService has the queues whose names begin with its own.
func classWithService(name string, target v1alpha1.SplitTarget) v1alpha1.SplitClass {
	return v1alpha1.SplitClass{Name: name, Queues: []string{"^" + name + `\.`}, Target: target, Service: true}
}

// create the connection Secret and the ClusterSplit, and wait for the Services.
func (s *serviceSplit) create(connection map[string]string, classes ...v1alpha1.SplitClass) {
	s.t.Helper()
	at := metav1.ObjectMeta{Namespace: s.key.Namespace, Name: s.key.Name}
	connection["username"], connection["password"] = "planner", "planner-secret"
	split := &v1alpha1.ClusterSplit{ObjectMeta: at, Spec: v1alpha1.ClusterSplitSpec{
		Source:    v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: at.Name}},
		Migration: v1alpha1.SplitMigration{Quiet: serviceQuiet},
		Classes:   classes,
	}}
	createAll(s.t, &corev1.Secret{ObjectMeta: at, StringData: connection}, split)
	s.watch()
	for _, class := range classes {
		eventually(s.t, 2*time.Minute, "the Service of "+class.Name, func(ctx context.Context) (string, error) {
			return "", k.Client.Get(ctx, client.ObjectKey{Namespace: at.Namespace, Name: at.Name + "-" + class.Name}, &corev1.Service{})
		})
	}
}

// watch records and logs the phases of the classes until the test ends, so that none is missed during a fault.
func (s *serviceSplit) watch() {
	s.t.Helper()
	changes, err := k.Client.Watch(s.t.Context(), &v1alpha1.ClusterSplitList{}, client.InNamespace(s.key.Namespace))
	if err != nil {
		s.t.Fatal(err)
	}
	var watching sync.WaitGroup
	s.t.Cleanup(watching.Wait)
	watching.Go(func() {
		last := ""
		for change := range changes.ResultChan() {
			split, ok := change.Object.(*v1alpha1.ClusterSplit)
			if !ok {
				continue
			}
			now := condition(split, split.Status.Conditions, v1alpha1.ConditionReady)
			s.mu.Lock()
			for _, c := range split.Status.Classes {
				if seen := s.phases[c.Name]; len(seen) == 0 || seen[len(seen)-1].Home != c.Home || seen[len(seen)-1].Phase != c.Phase {
					s.phases[c.Name] = append(seen, c)
				}
				now += fmt.Sprintf("\n%s: %s %s %s", c.Name, c.Home, c.Phase, c.WaitsFor)
			}
			s.mu.Unlock()
			if now != last {
				s.t.Logf("%s Ready: %s", time.Now().Format(time.TimeOnly), now)
				last = now
			}
		}
	})
}

func (s *serviceSplit) isTrue(conditions ...string) {
	s.t.Helper()
	eventually(s.t, patience, strings.Join(conditions, ", "), func(ctx context.Context) (string, error) {
		var split v1alpha1.ClusterSplit
		err := k.Client.Get(ctx, s.key, &split)
		for _, name := range conditions {
			if is := condition(&split, split.Status.Conditions, name); !strings.HasPrefix(is, "True") {
				return name + " is " + is, err
			}
		}
		return "", err
	})
}

// reaches waits until a class has been at a home in these phases, one after the other, and returns when each began.
func (s *serviceSplit) reaches(a stockApplication, home v1alpha1.SplitHome, phases ...v1alpha1.CutoverPhase) (since []time.Time) {
	s.t.Helper()
	eventually(s.t, patience, fmt.Sprintf("class %s at %s: %s", a.class, home, phases), func(context.Context) (string, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		since = nil
		for _, c := range s.phases[a.class] {
			if len(since) < len(phases) && c.Home == home && c.Phase == phases[len(since)] {
				since = append(since, c.Since.Time)
			}
		}
		if len(since) < len(phases) {
			return fmt.Sprintf("%+v", s.phases[a.class]), nil
		}
		return "", nil
	})
	return since
}

// cutover waits until a class has settled at a new home, and returns the period in which its consumers had to follow.
func (s *serviceSplit) cutover(a stockApplication, home v1alpha1.SplitHome) (from, until time.Time) {
	s.t.Helper()
	since := s.reaches(a, home, v1alpha1.CutoverDraining, v1alpha1.CutoverSettled)
	return since[0], since[1].Add(time.Second) // the status has whole seconds
}

// consumerNodes are the RabbitMQ nodes to which the consumers of an application are connected.
func consumerNodes(ctx context.Context, r *cluster.Rabbit, a stockApplication) (nodes []string, err error) {
	var consumers []struct {
		Queue   struct{ Name string }
		Channel struct{ User, Node string } `json:"channel_details"`
	}
	err = r.Call(ctx, http.MethodGet, "consumers/%2F", nil, &consumers)
	for _, c := range consumers {
		if c.Queue.Name == a.queue && c.Channel.User == cmp.Or(a.user, a.class) {
			nodes = append(nodes, c.Channel.Node)
		}
	}
	return nodes, err
}

// consumesOnly waits until the brokers report the application's consumer at its home, and none at the previous one.
func (s *serviceSplit) consumesOnly(a stockApplication, home, previous *cluster.Rabbit) {
	s.t.Helper()
	for r, want := range map[*cluster.Rabbit]int{home: 1, previous: 0} {
		eventually(s.t, time.Minute, a.client+" consumes on "+home.Name, func(ctx context.Context) (string, error) {
			nodes, err := consumerNodes(ctx, r, a)
			if len(nodes) != want {
				return fmt.Sprintf("%s has %d consumers", r.Name, len(nodes)), err
			}
			return "", err
		})
	}
}

// hasReplicas waits until the queue of an application has that many members online on its target.
func (s *serviceSplit) hasReplicas(a stockApplication, want int) {
	s.t.Helper()
	eventually(s.t, time.Minute, "the replicas of "+a.queue, func(ctx context.Context) (string, error) {
		var q cluster.Queue
		err := k.Rabbit(s.key.Namespace, a.class).Call(ctx, http.MethodGet, "queues/%2F/"+a.queue, nil, &q)
		if len(q.Online) != want {
			return fmt.Sprintf("%+v", q), err
		}
		return "", err
	})
}

// sourceQueue is the queue of an application as the source reports it.
func (s *serviceSplit) sourceQueue(ctx context.Context, a stockApplication) (q cluster.Queue, err error) {
	err = s.source.Call(ctx, http.MethodGet, "queues/%2F/"+a.queue, nil, &q)
	return q, err
}

// killSourceNode kills the node that leads the relay of a class that has moved. If the consumer of the class that is moving is connected
// there, it kills a mirror instead: that consumer would follow the Service early, and its cutover would not be measured.
func (s *serviceSplit) killSourceNode(moved, moving stockApplication) {
	s.t.Helper()
	pod := ""
	eventually(s.t, time.Minute, "a node with a replica of the relay", func(ctx context.Context) (string, error) {
		relay, err := s.sourceQueue(ctx, moved)
		if err != nil {
			return "", err
		}
		spared, err := consumerNodes(ctx, s.source, moving)
		for _, node := range append([]string{relay.LeaderNode}, relay.InSync...) {
			if err == nil && !slices.Contains(spared, node) {
				pod, _, _ = strings.Cut(strings.TrimPrefix(node, "rabbit@"), ".")
				s.t.Logf("killing %s; the relay is %+v", pod, relay)
				return "", nil
			}
		}
		return fmt.Sprintf("%+v", relay), err
	})
	// The command may end with its container.
	_, _ = k.Exec(s.t.Context(), s.key.Namespace, pod, "rabbitmq", "sh", "-c", "kill -KILL "+erlangPID)
	eventually(s.t, time.Minute, pod+" has died", func(ctx context.Context) (string, error) {
		var p corev1.Pod
		if err := k.Client.Get(ctx, client.ObjectKey{Namespace: s.key.Namespace, Name: pod}, &p); err != nil {
			return "", err
		}
		if c := p.Status.ContainerStatuses[0]; c.State.Terminated == nil && c.LastTerminationState.Terminated == nil {
			return "its container runs", nil
		}
		return "", nil
	})
}

// cutLink drops all packets between the source and the target of a class that has moved, until its relay on the source has a backlog.
func (s *serviceSplit) cutLink(moved stockApplication) {
	s.t.Helper()
	const backlog = 250
	sources, targets := podAddresses(s.t, s.source), podAddresses(s.t, k.Rabbit(s.key.Namespace, moved.class))
	hosts, err := k.Hosts(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	began := time.Now()
	for _, host := range hosts {
		mend, err := host.Part(s.t.Context(), strings.Join(targets, ","), sources...)
		if err != nil {
			s.t.Fatal(err)
		}
		defer func() {
			if err := mend(context.Background()); err != nil {
				s.t.Error(err)
			}
		}()
	}
	eventually(s.t, 3*time.Minute, "the relay has a backlog", func(ctx context.Context) (string, error) {
		relay, err := s.sourceQueue(ctx, moved)
		if relay.Messages < backlog {
			return fmt.Sprintf("%d messages", relay.Messages), err
		}
		return "", err
	})
	s.t.Logf("the link from the source to %s was cut for %s", moved.class, time.Since(began).Round(time.Second))
}
