//go:build api

package controllers_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/queuemigration"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/authority"
)

func bySecretOf(name string) v1alpha1.SplitSource {
	return v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: name}}
}

func newMigration(namespace string, edit ...func(*v1alpha1.QueueMigration)) *v1alpha1.QueueMigration {
	m := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "worker-1"}, Spec: v1alpha1.QueueMigrationSpec{
		Source: bySecretOf("old"), Target: bySecretOf("new"), WorkloadClass: "worker", Strategy: v1alpha1.StrategyShovel,
		Quiet:  metav1.Duration{Duration: 15 * time.Second},
		Queues: []v1alpha1.MigratedQueue{{Name: "jobs", Type: v1alpha1.SplitToQuorum}, {Name: "idle", Type: v1alpha1.SplitToQuorum}},
	}}
	m.Spec.ClientsDeclareQuorum = true
	for _, f := range edit {
		f(m)
	}
	return m
}

// twoOutside are clusters that Warren does not run, by their Secrets old and new.
func twoOutside(t *testing.T, namespace string) (old, target *brokertest.Server) {
	t.Helper()
	for _, name := range []string{"old", "new"} {
		secret := connectionSecret(namespace, name+"."+namespace+".svc:15671", "secret")
		secret.Name = name
		must(t, kube.Create(t.Context(), secret))
	}
	return outside(t, namespace, "old", brokertest.V3), outside(t, namespace, "new", brokertest.V4)
}

// inPlace is a migration whose queues stay on their cluster.
func inPlace(m *v1alpha1.QueueMigration) {
	m.Spec.Target, m.Spec.WorkloadClass = v1alpha1.SplitSource{}, ""
}

func TestQueueMigrationSchema(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	for _, c := range []refusal[*v1alpha1.QueueMigration]{
		{"plain", func(*v1alpha1.QueueMigration) {}, ""},
		{"no source", func(m *v1alpha1.QueueMigration) { m.Spec.Source = v1alpha1.SplitSource{} }, "set exactly one of clusterRef and connectionSecretRef"},
		{"no queues", func(m *v1alpha1.QueueMigration) { m.Spec.Queues = nil }, "spec.queues"},
		{"a queue twice", func(m *v1alpha1.QueueMigration) { m.Spec.Queues[1].Name = "jobs" }, "Duplicate value"},
		{"a class called old", func(m *v1alpha1.QueueMigration) { m.Spec.WorkloadClass = "old" }, "cannot be old or end with -old"},
		{"too short a silence", func(m *v1alpha1.QueueMigration) { m.Spec.Quiet.Duration = time.Second }, "quiet must be between 15s and 24h"},
		{"order without a shovel", func(m *v1alpha1.QueueMigration) { m.Spec.Ordering, m.Spec.Strategy = "Strict", "Drain" }, "requires strategy Shovel"},
		{"too long a pause", func(m *v1alpha1.QueueMigration) { m.Spec.MaxPause.Duration = time.Hour }, "maxPause must be between 1s and 1m"},
		{"another strategy", func(m *v1alpha1.QueueMigration) { m.Spec.Strategy = "Copy" }, "strategy"},
		{"no class for another cluster", func(m *v1alpha1.QueueMigration) { m.Spec.WorkloadClass = "" }, "workloadClass is required with target"},
		{"approval of a move", func(m *v1alpha1.QueueMigration) { m.Spec.Approved = true }, "approved applies only to in-place conversions"},
		{"in place", inPlace, ""},
		{"in place without a shovel", func(m *v1alpha1.QueueMigration) { inPlace(m); m.Spec.Strategy = "" }, "requires strategy Shovel and type Quorum"},
		{"in place as they are", func(m *v1alpha1.QueueMigration) { inPlace(m); m.Spec.Queues[1].Type = "" }, "requires strategy Shovel and type Quorum"},
		{"in place in order", func(m *v1alpha1.QueueMigration) { inPlace(m); m.Spec.Ordering = "Strict" }, "without target, ordering must be BestEffort"},
		{"in place with users to keep out", func(m *v1alpha1.QueueMigration) { inPlace(m); m.Spec.FencedUsers = []string{"shop"} }, "remove them or set target"},
		{"in place after a split", func(m *v1alpha1.QueueMigration) { inPlace(m); m.Spec.UndoneSplit = "one-to-two" }, "remove them or set target"},
		{"in place with a class", func(m *v1alpha1.QueueMigration) { inPlace(m); m.Spec.WorkloadClass = "worker" }, "remove them or set target"},
	} {
		t.Run(c.name, func(t *testing.T) {
			check(t, c.says, kube.Create(t.Context(), newMigration(namespace, c.edit), client.DryRunAll))
		})
	}
	stored := newMigration(namespace, func(m *v1alpha1.QueueMigration) { m.Spec.Paused, m.Spec.Ordering = true, v1alpha1.OrderingStrict })
	must(t, kube.Create(t.Context(), stored))
	for _, c := range []refusal[*v1alpha1.QueueMigration]{
		{"order given up", func(m *v1alpha1.QueueMigration) { m.Spec.Ordering = v1alpha1.OrderingBestEffort }, ""},
		{"more at once", func(m *v1alpha1.QueueMigration) { m.Spec.MaxInFlight = new(int32(20)) }, ""},
		{"none at once", func(m *v1alpha1.QueueMigration) { m.Spec.MaxInFlight = new(int32) }, ""},
		{"other dead letters", func(m *v1alpha1.QueueMigration) { m.Spec.DeadLetterExchanges = []string{"dlx"} }, "are immutable"},
		{"old queues go at once", func(m *v1alpha1.QueueMigration) { m.Spec.SourceRetention = &metav1.Duration{} }, ""},
		{"old queues go before they have moved", func(m *v1alpha1.QueueMigration) { m.Spec.SourceRetention = &metav1.Duration{Duration: -time.Hour} }, "sourceRetention cannot be negative"},
		{"users to keep out", func(m *v1alpha1.QueueMigration) { m.Spec.FencedUsers = []string{"shop"} }, "are immutable"},
		{"another way back", func(m *v1alpha1.QueueMigration) { m.Spec.UndoneSplit = "one-to-two" }, "are immutable"},
		{"other queues", func(m *v1alpha1.QueueMigration) { m.Spec.Queues = m.Spec.Queues[:1] }, "are immutable"},
		{"another target", func(m *v1alpha1.QueueMigration) { m.Spec.Target = bySecretOf("third") }, "are immutable"},
		{"no target any more", func(m *v1alpha1.QueueMigration) { inPlace(m); m.Spec.Ordering = v1alpha1.OrderingBestEffort }, "are immutable"},
	} {
		t.Run(c.name, func(t *testing.T) {
			changed := stored.DeepCopy()
			c.edit(changed)
			check(t, c.says, kube.Patch(t.Context(), changed, client.MergeFrom(stored), client.DryRunAll))
		})
	}
}

// With as many queues as there may be, and names as long as they may be, all of them on their way, an object is well within the 1.5 MiB that etcd takes, and can
// be changed.
func TestTheLargestQueueMigration(t *testing.T) {
	t.Parallel()
	const queues, characters = 2000, 100
	named := func(n, size int) func(*v1alpha1.QueueMigration) {
		return func(m *v1alpha1.QueueMigration) {
			m.Spec.Queues = nil
			for i := range n {
				m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: fmt.Sprintf("%0*d", size, i), Type: v1alpha1.SplitToQuorum})
			}
		}
	}
	namespace := newNamespace(t)
	check(t, "must have at most 2000 items", kube.Create(t.Context(), newMigration(namespace, named(queues+1, 10)), client.DryRunAll))
	check(t, "at most 200000 characters", kube.Create(t.Context(), newMigration(namespace, named(queues, characters+1)), client.DryRunAll))
	check(t, "", kube.Create(t.Context(), newMigration(namespace, named(queues*characters/250, 250)), client.DryRunAll))
	m := newMigration(namespace, named(queues, characters)) // its clusters are not there, so that Warren leaves its steps as they are
	must(t, kube.Create(t.Context(), m))
	d := migration.Decision{Ledger: strings.Repeat("F", queues)}
	for _, q := range m.Spec.Queues {
		d.InFlight = append(d.InFlight, v1alpha1.MovingQueue{Name: q.Name, Since: metav1.Now(), WaitsFor: "publishers of " + q.Name, Held: 1_000_000, Left: 100_000})
	}
	eventually(t, "its status is written", func() error {
		must(t, get(t, namespace, m.Name, m))
		m.Status = queuemigration.ForMigration(queuemigration.Migration{Object: m, Decision: &d}, time.Now())
		return kube.Status().Update(t.Context(), m)
	})
	edit(t, m, func() { m.Spec.MaxInFlight = new(int32(20)) })
	must(t, get(t, namespace, m.Name, m))
	text, err := json.Marshal(m)
	must(t, err)
	if len(m.Status.InFlight) != queues || len(text) > 1<<20 {
		t.Errorf("%d queues are on their way, and the object has %d KiB", len(m.Status.InFlight), len(text)>>10)
	}
	t.Logf("the object has %d KiB", len(text)>>10)
}

// movesTo waits until the ledger is as wanted, and what is waited for has these words.
func movesTo(t *testing.T, m *v1alpha1.QueueMigration, ledger, waitsFor string) {
	t.Helper()
	eventually(t, "the ledger is "+ledger, func() error { // queues have to be quiet for a while
		if err := get(t, m.Namespace, m.Name, m); err != nil {
			return err
		}
		if m.Status.Ledger != ledger || !strings.Contains(m.Status.WaitsFor, waitsFor) {
			return fmt.Errorf("the status is %+v", m.Status)
		}
		return nil
	})
}

// printed is what kubectl get shows of a QueueMigration, by column.
func printed(t *testing.T, m *v1alpha1.QueueMigration) map[string]any {
	t.Helper()
	api, err := rest.HTTPClientFor(superuser)
	must(t, err)
	at, err := url.JoinPath(superuser.Host, "apis", v1alpha1.GroupVersion.String(), "namespaces", m.Namespace, "queuemigrations", m.Name)
	must(t, err)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, at, nil)
	must(t, err)
	request.Header.Set("Accept", "application/json;as=Table;v=v1;g=meta.k8s.io")
	answer, err := api.Do(request)
	must(t, err)
	defer answer.Body.Close()
	var table metav1.Table
	must(t, json.NewDecoder(answer.Body).Decode(&table))
	out := map[string]any{}
	for i, column := range table.ColumnDefinitions {
		out[column.Name] = table.Rows[0].Cells[i]
	}
	return out
}

// Two queues with their exchange go from an old cluster to a new one: nothing runs on a broker before consumers are on both sides, and
// nothing is left there afterwards. A queue that gets messages after all is served again.
func TestQueuesMoveToAnotherCluster(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	old, target := twoOutside(t, namespace)
	five, one, none := int64(5), int64(1), int64(0)
	old.AddQueue(broker.Queue{VHost: "/", Name: "jobs", Durable: true, Ready: &five, Consumers: &one})
	old.AddQueue(broker.Queue{VHost: "/", Name: "idle", Durable: true, Ready: &none, Consumers: &none})
	must(t, admin(t, old).PutExchange(t.Context(), broker.Exchange{VHost: "/", Name: "work", Type: "direct", Durable: true}))
	must(t, admin(t, old).PutBinding(t.Context(), broker.Binding{VHost: "/", Source: "work", Destination: "jobs", RoutingKey: "j"}))

	m := newMigration(namespace)
	quiet := m.Spec.Quiet
	m.Spec.Quiet.Duration = time.Hour // keeps the idle queue in flight while the first steps are checked
	must(t, kube.Create(t.Context(), m))
	movesTo(t, m, "WF", "consumers of jobs")
	there, err := admin(t, target).Queue(t.Context(), "/", "jobs")
	must(t, err)
	bindings, err := admin(t, target).Bindings(t.Context(), "/")
	must(t, err)
	if there.Type != broker.Quorum || len(bindings) != 1 || bindings[0].RoutingKey != "j" {
		t.Errorf("the target has %+v and %+v", there, bindings)
	}
	phase := func(want ...string) {
		t.Helper()
		eventually(t, "applications are told "+strings.Join(want, " and "), func() error {
			var routes corev1.ConfigMap
			if err := get(t, namespace, "worker-1-routes", &routes); err != nil {
				return err
			}
			for _, text := range want {
				if !strings.Contains(strings.Join(strings.Fields(routes.Data[migration.KeyRoutes]), ""), text) {
					return fmt.Errorf("routes are %s", routes.Data[migration.KeyRoutes])
				}
			}
			return nil
		})
	}
	phase(`"jobs":{"class":"worker","phase":"Watching"}`, `"work":{"class":"worker","phase":"Watching"}`, `"idle":{"class":"worker","phase":"Flipped"}`)

	target.SetCounts("/", "jobs", 0, 0, 1)
	movesTo(t, m, "FF", "")
	running := func(want int) func() error {
		return func() error {
			shovels, err := admin(t, target).Shovels(t.Context())
			if err != nil {
				return err
			}
			users, err := admin(t, old).Users(t.Context())
			if err != nil {
				return err
			}
			ours := slices.DeleteFunc(users, func(u broker.User) bool { return !strings.HasPrefix(u.Name, migration.Prefix(string(m.UID))) })
			if len(shovels) != want || len(ours) != want {
				return fmt.Errorf("shovels %v, their users %v", shovels, ours)
			}
			return nil
		}
	}
	eventually(t, "the target fetches both queues", running(2))
	eventually(t, "it says what is left", func() error {
		if row := printed(t, m); row["Queues"] != "0/2" || row["In Flight"] != float64(2) || row["Messages"] != "0/5" || row["Rate"] != "0/s" {
			return fmt.Errorf("kubectl get shows %v", row)
		}
		return nil
	})
	edit(t, m, func() { m.Spec.Quiet = quiet })
	old.SetCounts("/", "jobs", 0, 0, 1)
	eventually(t, "all has moved", func() error {
		must(t, get(t, namespace, m.Name, m))
		if c := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionReady); c == nil || c.Status != metav1.ConditionTrue || m.Status.Moved != "2/2" {
			return fmt.Errorf("the status is %+v", m.Status)
		}
		return nil
	})
	eventually(t, "nothing runs any more", running(0))
	if row := printed(t, m); row["Queues"] != "2/2" || row["Messages"] != "5/5" || row["Rate"] != nil {
		t.Errorf("kubectl get shows %v", row)
	}
	phase(`"jobs":{"class":"worker","phase":"Settled"}`)

	old.SetCounts("/", "idle", 1, 0, 0)
	movesTo(t, m, "MF", "idle")
	eventually(t, "the late message is fetched", running(1))
	must(t, kube.Delete(t.Context(), m))
	eventually(t, "the object is gone", func() error {
		if err := get(t, namespace, m.Name, m); !apierrors.IsNotFound(err) {
			return fmt.Errorf("it is there: %v", err)
		}
		return nil
	})
	must(t, running(0)())
	// E5: it was deleted halfway. Both sides have their queues, and consumers go on to look for the late message where it is.
	for _, server := range []*brokertest.Server{old, target} {
		if queues, err := admin(t, server).Queues(t.Context(), "/"); err != nil || len(queues) != 2 {
			t.Errorf("left are %+v (%v)", queues, err)
		}
	}
	if n := old.Ready("/", "idle"); n != 1 {
		t.Errorf("the old queue holds %d messages", n)
	}
	phase(`"jobs":{"class":"worker","phase":"Settled"}`, `"idle":{"class":"worker","phase":"Flipped"}`)
	for _, server := range []*brokertest.Server{old, target} {
		for _, request := range server.Requests() {
			lifted := server == target && strings.Contains(request.Path, "operator-policies/%2F/"+policy.CarriedPrefix) // the delivery limit
			if strings.Contains(request.Path, "polic") && request.Method != http.MethodGet && !lifted && !strings.Contains(request.Path, "-rehearsal-") {
				t.Errorf("a policy was changed: %s %s", request.Method, request.Path)
			}
		}
	}
}

// D2: names arrive byte for byte on the target, in shovels and in routes, and those that cannot hold no others up.
func TestQueuesWithAwkwardNamesMove(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	old, target := twoOutside(t, namespace)
	refused, names := []string{"..", "tail\n"}, []string{"a%2Fb", "a+b", "a/b", "görev", "q#1", "q?x=1", "日本"}
	m := newMigration(namespace, func(m *v1alpha1.QueueMigration) { m.Spec.Queues, m.Spec.MaxInFlight = nil, new(int32(20)) })
	for _, name := range slices.Concat(refused, names) {
		old.AddQueue(broker.Queue{VHost: "/", Name: name, Durable: true, Ready: new(int64(5)), Consumers: new(int64(1))})
		m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: name, Type: v1alpha1.SplitToQuorum})
	}
	must(t, kube.Create(t.Context(), m))
	movesTo(t, m, "..WWWWWWW", "")
	if !slices.EqualFunc(m.Status.Blocked, refused, func(b v1alpha1.BlockedQueue, name string) bool { return b.Name == name }) {
		t.Errorf("blocked are %q", m.Status.Blocked)
	}
	for _, name := range names {
		target.SetCounts("/", name, 0, 0, 1)
	}
	movesTo(t, m, "..FFFFFFF", "")
	eventually(t, "each has a shovel with a plain name", func() error {
		shovels, err := admin(t, target).Shovels(t.Context())
		must(t, err)
		for _, name := range names {
			if !slices.ContainsFunc(shovels, func(s broker.Shovel) bool {
				return s.Source.Queue == name && s.Destination.Exchange == s.Name+"-in" && s.Name == url.QueryEscape(s.Name)
			}) {
				return fmt.Errorf("none for %q among %+v", name, shovels)
			}
		}
		return nil
	})
	eventually(t, "applications are told of each", func() error {
		var file corev1.ConfigMap
		must(t, get(t, namespace, "worker-1-routes", &file))
		var routes struct {
			Queues map[string]struct{ Phase string }
		}
		must(t, json.Unmarshal([]byte(file.Data[migration.KeyRoutes]), &routes))
		if slices.ContainsFunc(names, func(name string) bool { return routes.Queues[name].Phase != "Flipped" }) {
			return fmt.Errorf("routes are %+v", routes)
		}
		return nil
	})
}

// A user whose applications know no routes can connect to the old cluster until publishers have gone, and again when the migration is deleted.
func TestUsersAreKeptOut(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	old, target := twoOutside(t, namespace)
	none, consumers := int64(0), int64(1)
	for _, name := range []string{"idle", "jobs"} {
		old.AddQueue(broker.Queue{VHost: "/", Name: name, Durable: true, Ready: &none, Consumers: &consumers})
	}
	m := newMigration(namespace, func(m *v1alpha1.QueueMigration) {
		m.Spec.Strategy, m.Spec.FencedUsers = v1alpha1.StrategyDrain, []string{"shop"}
	})
	must(t, kube.Create(t.Context(), m))
	eventually(t, "it says that there is no such user", func() error {
		must(t, get(t, namespace, m.Name, m))
		if len(m.Status.Blocked) != 2 || !strings.Contains(m.Status.Blocked[0].Why, "not in that broker's internal user database") {
			return fmt.Errorf("the status is %+v", m.Status)
		}
		return nil
	})
	guest := admin(t, old)
	must(t, guest.PutUser(t.Context(), broker.User{Name: "shop", Password: "x"}))
	limited := func(want string) {
		t.Helper()
		eventually(t, "the limits are "+want, func() error {
			if limits, err := guest.Limits(t.Context()); err != nil || fmt.Sprint(limits) != want {
				return fmt.Errorf("%v, %w", limits, err)
			}
			return nil
		})
	}
	movesTo(t, m, "WW", "consumers of")
	limited("[]")
	for _, name := range []string{"idle", "jobs"} {
		target.SetCounts("/", name, 0, 0, 1)
	}
	limited("[{true shop max-connections 0}]")
	eventually(t, "an event says so", func() error { return hasEvent(t, namespace, m.Name, "UsersKeptOut", "Disconnect") })
	must(t, kube.Delete(t.Context(), m))
	limited("[]")
}

// An old queue that somebody is connected to stays, and goes when nobody is any more. Applications are told of its exchange as before.
func TestOldQueuesAreDeletedAfterTheirTime(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	old, _ := twoOutside(t, namespace)
	const name, other = "a%2Fb", "a/b" // D2: they differ only in how often they are escaped
	none := int64(0)
	old.AddQueue(broker.Queue{VHost: "/", Name: other, Durable: true, Ready: &none, Consumers: &none})
	old.AddQueue(broker.Queue{VHost: "/", Name: name, Durable: true, Ready: &none, Consumers: &none})
	must(t, admin(t, old).PutExchange(t.Context(), broker.Exchange{VHost: "/", Name: "work", Type: "direct", Durable: true}))
	must(t, admin(t, old).PutBinding(t.Context(), broker.Binding{VHost: "/", Source: "work", Destination: name, RoutingKey: "i"}))
	m := newMigration(namespace, func(m *v1alpha1.QueueMigration) {
		m.Spec.Strategy, m.Spec.Queues, m.Spec.SourceRetention = v1alpha1.StrategyDrain, m.Spec.Queues[1:], &metav1.Duration{Duration: time.Hour}
		m.Spec.Queues[0].Name = name
	})
	must(t, kube.Create(t.Context(), m))
	removed := func(reason, says string) {
		t.Helper()
		eventually(t, "of old queues it says "+reason, func() error {
			must(t, get(t, namespace, m.Name, m))
			if c := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionOldQueuesRemoved); c == nil || c.Reason != reason || !strings.Contains(c.Message, says) {
				return fmt.Errorf("the status is %+v", m.Status)
			}
			return nil
		})
	}
	removed(v1alpha1.ReasonRetained, "until all queues have moved")
	removed(v1alpha1.ReasonRetained, "source queues are retained until 2")
	old.SetCounts("/", name, 0, 0, 1)
	edit(t, m, func() { m.Spec.SourceRetention.Duration = 0 })
	removed(v1alpha1.ReasonStillUsed, name+": it has consumers")
	old.SetCounts("/", name, 0, 0, 0)
	removed(v1alpha1.ReasonAsExpected, "all source queues are deleted")
	if q, err := admin(t, old).Queue(t.Context(), "/", name); err != nil || !broker.IsPlaceholder(q) {
		t.Errorf("the old queue is %+v: %v", q, err)
	}
	if _, err := admin(t, old).Queue(t.Context(), "/", other); err != nil {
		t.Errorf("another queue went with it: %v", err)
	}
	throughout(t, "applications are told of the exchange", func() error {
		var routes corev1.ConfigMap
		must(t, get(t, namespace, "worker-1-routes", &routes))
		if text := routes.Data[migration.KeyRoutes]; !strings.Contains(text, `"work"`) {
			return errors.New(text)
		}
		return nil
	})
}

// F3: one that would move a queue back while another still looks after it does not begin, though it names the cluster by another address. It
// begins when the other is gone.
func TestQueuesDoNotGoRoundInACircle(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	old, target := outside(t, namespace, "old", brokertest.V3), outside(t, namespace, "new", brokertest.V4)
	brokers.set(namespace, "new-by-another-name", target)
	for _, name := range []string{"old", "new", "new-by-another-name"} {
		secret := connectionSecret(namespace, name+"."+namespace+".svc:15671", "secret")
		secret.Name = name
		must(t, kube.Create(t.Context(), secret))
	}
	none := int64(0)
	old.AddQueue(broker.Queue{VHost: "/", Name: "idle", Durable: true, Ready: &none, Consumers: &none})
	forth := newMigration(namespace, func(m *v1alpha1.QueueMigration) {
		m.Spec.Strategy, m.Spec.Queues = v1alpha1.StrategyDrain, m.Spec.Queues[1:]
	})
	must(t, kube.Create(t.Context(), forth))
	movesTo(t, forth, "F", "")
	back := newMigration(namespace, func(m *v1alpha1.QueueMigration) {
		m.Name, m.Spec.Strategy, m.Spec.Source, m.Spec.Target = "back", v1alpha1.StrategyDrain, bySecretOf("new-by-another-name"), bySecretOf("old")
		m.Spec.Queues = []v1alpha1.MigratedQueue{{Name: "idle"}}
	})
	must(t, kube.Create(t.Context(), back))
	blocked := func(says string) func() error {
		return func() error {
			must(t, get(t, namespace, back.Name, back))
			c := meta.FindStatusCondition(back.Status.Conditions, v1alpha1.ConditionReady)
			if c == nil || c.Reason != v1alpha1.ReasonInTheWay || !strings.Contains(c.Message, says) {
				return fmt.Errorf("the status is %+v", back.Status)
			}
			return nil
		}
	}
	eventually(t, "the way back is refused", blocked("belongs to QueueMigration "+namespace+"/worker-1"))
	must(t, kube.Delete(t.Context(), forth))
	eventually(t, "only the queues themselves are in the way now", blocked("exists with type classic instead of quorum"))

	onto := newMigration(namespace, func(m *v1alpha1.QueueMigration) {
		m.Name, m.Spec.Source, m.Spec.Target = "onto-itself", bySecretOf("new"), bySecretOf("new-by-another-name")
	})
	must(t, kube.Create(t.Context(), onto))
	eventually(t, "a cluster is no target of itself", func() error {
		must(t, get(t, namespace, onto.Name, onto))
		return conditionIs(onto.Status.Conditions, v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonInvalidSpec)
	})
}

// With ordering Strict publishers are asked to hold by way of the old cluster. Those of one queue do, and go to the target; one of the other
// queue does not, and is left in peace until the next try. Who deletes the object meanwhile leaves applications with routes that need nobody.
func TestPublishersAreHandedOver(t *testing.T) {
	t.Parallel()
	const maxPause = 10 * time.Second // real time: the handover that is to succeed must fit into it on a loaded machine
	namespace := newNamespace(t)
	old, target := twoOutside(t, namespace)
	one, none := int64(1), int64(0)
	for _, name := range []string{"idle", "jobs"} {
		old.AddQueue(broker.Queue{VHost: "/", Name: name, Durable: true, Ready: &none, Consumers: &one})
	}
	m := newMigration(namespace, func(m *v1alpha1.QueueMigration) {
		m.Spec.Ordering, m.Spec.MaxPause.Duration = v1alpha1.OrderingStrict, maxPause
	})
	must(t, kube.Create(t.Context(), m))
	movesTo(t, m, "WW", "consumers of jobs to move from old to the target")
	exchanges := old.Exchanges("/")
	if len(exchanges) != 2 {
		t.Fatalf("the exchanges that publishers watch are %+v", exchanges)
	}
	var routes struct {
		Queues map[string]struct{ Phase, Marker string }
	}
	eventually(t, "routes that name them", func() error {
		var file corev1.ConfigMap
		if err := get(t, namespace, "worker-1-routes", &file); err != nil {
			return err
		}
		must(t, json.Unmarshal([]byte(file.Data[migration.KeyRoutes]), &routes))
		if routes.Queues["jobs"].Phase != "Handover" {
			return fmt.Errorf("routes are %+v", routes)
		}
		return nil
	})
	for _, name := range []string{"idle", "jobs"} {
		watches := "publisher-of-" + name
		old.AddQueue(broker.Queue{VHost: "/", Name: watches, Exclusive: true})
		old.AddBinding(broker.Binding{VHost: "/", Source: routes.Queues[name].Marker, Destination: watches})
		old.SetCounts("/", name, 0, 0, 0)
		target.SetCounts("/", name, 0, 0, 1)
	}
	movesTo(t, m, "HH", "applications to read their routes")
	go func() { // the publisher of jobs
		for t.Context().Err() == nil && old.Ready("/", "publisher-of-jobs") == 0 {
			time.Sleep(10 * time.Millisecond)
		}
		old.RemoveQueue("/", "publisher-of-jobs")
	}()
	for _, ledger := range []string{"HH", "CH"} {
		movesTo(t, m, ledger, "")
		eventually(t, "an hour has passed", func() error {
			must(t, get(t, namespace, m.Name, m))
			for i := range m.Status.InFlight {
				m.Status.InFlight[i].Since = metav1.NewTime(time.Now().Add(-time.Hour))
			}
			return kube.Status().Update(t.Context(), m)
		})
	}
	movesTo(t, m, "MH", "the next handover attempt for publishers of idle: not all of its publishers paused in time")
	if m.Status.LongestPause == nil || m.Status.LongestPause.Duration != maxPause {
		t.Errorf("the longest pause was %v", m.Status.LongestPause)
	}
	must(t, kube.Delete(t.Context(), m))
	eventually(t, "it waits for the publisher that watches", func() error {
		must(t, get(t, namespace, m.Name, m))
		if c := meta.FindStatusCondition(m.Status.Conditions, v1alpha1.ConditionDeletionBlocked); c == nil || !strings.Contains(c.Message, "have not read") {
			return fmt.Errorf("conditions are %+v", m.Status.Conditions)
		}
		return nil
	})
	old.RemoveQueue("/", "publisher-of-idle")
	eventually(t, "the object is gone", func() error {
		if err := get(t, namespace, m.Name, m); !apierrors.IsNotFound(err) {
			return fmt.Errorf("it is there: %v", err)
		}
		return nil
	})
	if left := old.Exchanges("/"); len(left) > 0 {
		t.Errorf("left are %+v", left)
	}
	var file corev1.ConfigMap
	must(t, get(t, namespace, "worker-1-routes", &file))
	if text := file.Data[migration.KeyRoutes]; strings.Contains(text, "Handover") || !strings.Contains(text, "Flipped") || !strings.Contains(text, "Settled") {
		t.Errorf("routes are %s", text)
	}
}

// The nodes of a WorkloadCluster are told whom to trust when a source takes TLS only, and no queue begins before that. What is missing is said.
func TestATargetIsToldWhomToTrust(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	old := outside(t, namespace, "old", brokertest.V3)
	outside(t, namespace, "new", brokertest.V4)
	none, consumers := int64(0), int64(1)
	old.AddQueue(broker.Queue{VHost: "/", Name: "jobs", Durable: true, Ready: &none, Consumers: &consumers})
	secrets := map[string]*corev1.Secret{}
	for _, name := range []string{"old", "new"} {
		secret := connectionSecret(namespace, name+"."+namespace+".svc:15671", "secret")
		secret.Name, secret.StringData["hosts"] = name, name+".example.org:5671"
		must(t, kube.Create(t.Context(), secret))
		secrets[name] = secret
	}
	worker := newCluster(namespace, "worker", "4.3")
	withShovel(t, startCluster(t, worker, brokertest.V4))

	from := func(name string, target v1alpha1.SplitSource) *v1alpha1.QueueMigration {
		m := newMigration(namespace, func(m *v1alpha1.QueueMigration) {
			m.Name, m.Spec.Target, m.Spec.Queues = name, target, m.Spec.Queues[:1]
		})
		must(t, kube.Create(t.Context(), m))
		return m
	}
	elsewhere := from("elsewhere", bySecretOf("new"))
	movesTo(t, elsewhere, ".", "set authoritiesFile in Secret new")
	must(t, kube.Delete(t.Context(), elsewhere))
	m := from("here", v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: worker.Name}})
	movesTo(t, m, ".", "Secret old has no ca.crt")

	trusted := string(authority.New(t, "old").PEM)
	edit(t, secrets["old"], func() { secrets["old"].StringData = map[string]string{"ca.crt": trusted} })
	movesTo(t, m, "W", "consumers of jobs")
	var told corev1.ConfigMap
	must(t, get(t, namespace, desired.AuthoritiesName(worker.Name), &told))
	if len(told.Data) != 1 || slices.Collect(maps.Values(told.Data))[0] != trusted {
		t.Errorf("the nodes have %v", told.Data)
	}
}
