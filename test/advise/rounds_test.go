//go:build broker

package advise_test

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/advise/advisetest"
	"github.com/warren-mq/warren/internal/advise/report"
	"github.com/warren-mq/warren/internal/advise/sample"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/operator"
)

// fault provokes one rule in a vhost of its own, and returns how to apply the remedy that is printed for it.
type fault struct {
	rule    string
	provoke func(*application) cure
	// only is the prefix of the versions that can have the fault.
	only string
	// since is the first version that reports it.
	since string
	// severity and mentions, if set, are required of the finding for the fault's vhost, also without the nodes' Prometheus metrics.
	severity advise.Severity
	mentions string
}

type cure func(advise.Remedy)

// loop is a stage on which faults are provoked and cured.
type loop struct {
	*stage
	target advise.Target
	// symptoms provokes findings that all faults of a round must rank above, and returns their rules and their cure.
	symptoms func() (rules []string, end func())
	// beforeSample updates what a user would pass as flags.
	beforeSample func()
	// withoutPrometheus is the report on the latest sample that the management API alone gives.
	withoutPrometheus advise.Report

	lab       *operator.Lab
	namespace string
	nodes     cluster
	erlArgs   string
}

// onEachVersion runs rounds on a new broker of each version. Each test needs its own name, which is in those of its brokers.
// A test that judges CPU time, or that uses all of it, does not call t.Parallel.
func onEachVersion(t *testing.T, name string, arguments []string, rounds func(*loop)) {
	for _, version := range strings.Split(*releases, ",") {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			rounds(newLoop(t, version, name, arguments...))
		})
	}
}

func newLoop(t *testing.T, version, name string, arguments ...string) *loop {
	l := &loop{stage: newStage(t, version, name, arguments...), namespace: name, beforeSample: func() {}}
	l.target.Secret, l.nodes = "rabbitmq", cluster{l.broker}
	l.setWatermark(2 << 30)
	return l
}

func (l *loop) setWatermark(bytes int64) {
	l.eval(fmt.Sprintf(`rpc:multicall(vm_memory_monitor, set_vm_memory_high_watermark, [{absolute, %d}]).`, bytes))
}

// round provokes faults together. Each must be found, and rank first among the findings for its vhost. After the remedies, each finding
// must be gone, no other may have appeared, every queue must have its limits, and every confirmed message must arrive.
func (l *loop) round(faults ...fault) {
	l.Helper()
	var applications []*application
	for _, f := range faults {
		if strings.HasPrefix(l.version, f.only) && l.version >= f.since {
			a := l.newApplication(f.rule, len(applications))
			a.severity, a.mentions = f.severity, f.mentions
			a.cure, applications = f.provoke(a), append(applications, a)
		}
	}
	if len(applications) == 0 {
		return
	}
	symptoms, end := []string(nil), func() {}
	if l.symptoms != nil {
		symptoms, end = l.symptoms()
	}
	was, before := l.await(func(r advise.Report) (problems []string) {
		for _, a := range applications {
			problems = slices.Concat(problems, a.ranksFirst(r, symptoms), a.isDescribed(r, ""),
				a.isDescribed(l.withoutPrometheus, " without Prometheus"))
		}
		return problems
	})
	end()
	for _, a := range applications {
		a.endFault()
		a.cure(before.Findings[a.position(before)].Remedy)
	}
	is, _ := l.await(func(r advise.Report) (problems []string) {
		for _, a := range applications {
			if position(r, a.rule) >= 0 {
				problems = append(problems, a.rule+" remains")
			}
		}
		for _, place := range places(r) {
			// On 3.13, a new quorum queue has no delivery limit yet, and gets the notice that all such queues get.
			if !slices.Contains(places(before), place) && !strings.HasPrefix(place, "upgrade-changes") {
				problems = append(problems, place+" is new")
			}
		}
		return problems
	})
	l.keepsLimits(was.After.Queues, is.After.Queues)
	for _, a := range applications {
		a.finish()
	}
}

func position(r advise.Report, rule string) int {
	return slices.IndexFunc(r.Findings, func(f advise.Finding) bool { return f.Rule == rule })
}

// places lists each rule that has a finding, and each rule with a vhost of its subjects.
func places(r advise.Report) (all []string) {
	for _, f := range r.Findings {
		all = append(all, f.Rule)
		for _, subject := range f.Subjects {
			if subject.VHost != "" {
				all = append(all, f.Rule+" in "+subject.VHost)
			}
		}
	}
	return all
}

// subjects are those of a finding that concern the application's vhost.
func (a *application) subjects(f advise.Finding) []advise.Subject {
	return slices.DeleteFunc(slices.Clone(f.Subjects), func(s advise.Subject) bool { return s.VHost != a.vhost && s.Name != a.vhost })
}

// position prefers the finding for the application's vhost, because a rule can have several.
func (a *application) position(r advise.Report) int {
	if i := slices.IndexFunc(r.Findings, func(f advise.Finding) bool { return f.Rule == a.rule && len(a.subjects(f)) > 0 }); i >= 0 {
		return i
	}
	return position(r, a.rule)
}

func (a *application) isDescribed(r advise.Report, how string) []string {
	if i := a.position(r); a.severity != "" &&
		(i < 0 || r.Findings[i].Severity != a.severity || !strings.Contains(fmt.Sprint(a.subjects(r.Findings[i])), a.mentions)) {
		return []string{fmt.Sprintf("%s has no %s finding that mentions %q%s", a.vhost, a.severity, a.mentions, how)}
	}
	return nil
}

func (a *application) ranksFirst(r advise.Report, symptoms []string) (problems []string) {
	own := a.position(r)
	if own < 0 {
		return []string{a.rule + " is not found"}
	}
	for _, f := range r.Findings[:own] {
		if !slices.Contains(a.causes, f.Rule) && len(a.subjects(f)) > 0 {
			problems = append(problems, a.rule+" ranks below "+f.Rule)
		}
	}
	for _, symptom := range symptoms {
		if position(r, symptom) < own {
			problems = append(problems, symptom+" is missing, or ranks above "+a.rule)
		}
	}
	return problems
}

func (l *loop) sample() (*advise.Observation, advise.Report) {
	l.beforeSample()
	o, err := (&advisetest.Recording{}).Record(l.sampler, l.broker.Target()).Observe(l.Context(), l.duration)
	l.must(err)
	result := advise.Evaluate(o, l.target)
	for _, nodes := range [][]advise.Node{o.Before.Nodes, o.After.Nodes} {
		for i := range nodes {
			nodes[i].Metrics = advise.Metrics{}
		}
	}
	l.withoutPrometheus = advise.Evaluate(o, l.target)
	return o, result
}

// await samples until a report has no problems, because statistics lag behind the clients.
func (l *loop) await(check func(advise.Report) []string) (*advise.Observation, advise.Report) {
	l.Helper()
	l.must(sample.Sleep(l.Context(), 6*time.Second))
	for attempt := 1; ; attempt++ {
		o, result := l.sample()
		problems := check(result)
		l.Logf("attempt %d: found %v; problems: %q", attempt, advisetest.Rules(result), problems)
		if len(problems) == 0 {
			return o, result
		}
		if attempt == 6 {
			l.Fatalf("%s:\n%s", strings.Join(problems, "; "), report.Text(result))
		}
	}
}

// keepsLimits requires the same limits on each queue as before, and a limit on each new dead-letter queue.
func (l *loop) keepsLimits(before, after []advise.Queue) {
	l.Helper()
	for _, q := range after {
		is := broker.WithArguments(q.Type, q.Arguments, q.Definition)
		i := slices.IndexFunc(before, func(old advise.Queue) bool { return old.VHost == q.VHost && old.Name == q.Name })
		if i < 0 {
			if strings.HasSuffix(q.Name, "dead-letters") && (is["max-length"] == nil || is["max-length-bytes"] == nil) {
				l.Errorf("the new queue %s in %s has no limits: %v", q.Name, q.VHost, is)
			}
			continue
		}
		was := broker.WithArguments(before[i].Type, before[i].Arguments, before[i].Definition)
		for _, key := range []string{"max-length", "max-length-bytes", "overflow", "message-ttl", "expires", "delivery-limit"} {
			if was[key] != nil && !reflect.DeepEqual(was[key], is[key]) {
				l.Errorf("%s of queue %s in %s was %v, and is %v", key, q.Name, q.VHost, was[key], is[key])
			}
		}
	}
}

// withOperator runs Warren, which applies the manifests of remedies.
func (l *loop) withOperator(hostsFile func() string) {
	var err error
	l.lab, err = operator.NewLab()
	l.must(err)
	l.Cleanup(func() { l.must(l.lab.Close()) })
	l.must(l.lab.Connect(l.Context(), l.namespace, l.target.Secret, l.broker.Target()))
	settings := operator.Settings{Namespace: l.namespace, Poll: 3 * time.Second}
	if hostsFile != nil {
		settings.HostsFile = hostsFile()
	}
	warren, err := l.lab.StartWith(settings)
	l.must(err)
	l.Cleanup(func() { warren.Stop() })
}

// apply creates the objects of a remedy as they are printed, gives the approval that its text asks for, and waits until they are ready.
func (l *loop) apply(remedy advise.Remedy) {
	l.Helper()
	for document := range strings.SplitSeq(remedy.Manifest, "---\n") {
		object := &unstructured.Unstructured{}
		l.must(yaml.Unmarshal([]byte(document), object))
		object.SetNamespace(l.namespace)
		if strings.Contains(remedy.Text, "waits for spec.approved: true") {
			l.must(unstructured.SetNestedField(object.Object, true, "spec", "approved"))
		}
		if strings.Contains(remedy.Text, "set spec.clientsDeclareQuorum: true") { // RabbitMQ 3.10 has no other way
			l.must(unstructured.SetNestedField(object.Object, true, "spec", "clientsDeclareQuorum"))
		}
		l.must(l.lab.Kube.Create(l.Context(), object, client.FieldValidation("Strict")))
		l.awaitCondition(object, v1alpha1.ConditionReady)
	}
}

func (l *loop) awaitCondition(object *unstructured.Unstructured, condition string) {
	l.Helper()
	l.eventually(5*time.Minute, func() error {
		l.must(l.lab.Kube.Get(l.Context(), client.ObjectKeyFromObject(object), object))
		var common v1alpha1.QueuePolicy // every Kind has its conditions in the same place
		conditions, _, _ := unstructured.NestedSlice(object.Object, "status", "conditions")
		text, err := yaml.Marshal(conditions)
		l.must(err)
		l.must(yaml.Unmarshal(text, &common.Status.Conditions))
		if !meta.IsStatusConditionTrue(common.Status.Conditions, condition) {
			return fmt.Errorf("%s %s is not %s: %v", object.GetKind(), object.GetName(), condition, object.Object["status"])
		}
		return nil
	})
}

func (s *stage) eventually(limit time.Duration, check func() error) {
	s.Helper()
	end := time.Now().Add(limit)
	for err := check(); err != nil; err = check() {
		if time.Now().After(end) {
			s.Fatal(err)
		}
		s.must(sample.Sleep(s.Context(), 300*time.Millisecond))
	}
}

// application has a vhost in which queues named jobs… have a length limit and a dead-letter queue. It accounts for its messages.
type application struct {
	*stage
	loop *loop
	rule string
	cure cure
	// severity and mentions are those of the fault.
	severity advise.Severity
	mentions string
	// causes are the rules that may rank above rule.
	causes []string
	// faulty ends before the remedy is applied, and lasting with the round.
	faulty, lasting  context.Context
	endFault, endAll context.CancelFunc

	mu               sync.Mutex
	published        int
	confirmed, taken map[string]bool
}

func (l *loop) newApplication(rule string, number int) *application {
	own := *l.stage
	own.vhost = fmt.Sprint(rule, "-", number)
	a := &application{stage: &own, loop: l, rule: rule, confirmed: map[string]bool{}, taken: map[string]bool{}}
	a.lasting, a.endAll = context.WithCancel(l.Context())
	a.faulty, a.endFault = context.WithCancel(a.lasting)
	a.must(a.admin.PutVHost(a.lasting, a.vhost))
	a.setUp(func(setup *amqp.Channel) {
		a.must(setup.ExchangeDeclare("dlx", "fanout", true, false, false, false, nil))
		a.declare(setup, "parked", nil)
		a.must(setup.QueueBind("parked", "", "dlx", false, nil))
	})
	a.policy("good", "^jobs", 0, withLimits(nil))
	a.queue("jobs", nil)
	return a
}

func (a *application) setUp(use func(*amqp.Channel)) {
	connection, channel := a.channel(a.lasting, "setup")
	defer connection.Close()
	use(channel)
}

func (a *application) queue(name string, arguments amqp.Table) {
	a.setUp(func(setup *amqp.Channel) { a.declare(setup, name, arguments) })
}

// smallBody is the size of most messages.
const smallBody = 16

func (a *application) batch(channel *amqp.Channel, exchange, key string, n int) {
	a.batchOf(channel, exchange, key, n, amqp.Publishing{Body: make([]byte, smallBody)})
}

// batchOf publishes n persistent copies of a message on a channel in confirm mode, and then waits for their confirms and notes them.
func (a *application) batchOf(channel *amqp.Channel, exchange, key string, n int, message amqp.Publishing) {
	pending := map[string]*amqp.DeferredConfirmation{}
	for range n {
		a.mu.Lock()
		a.published++
		message.MessageId, message.DeliveryMode = fmt.Sprint(a.published), amqp.Persistent
		a.mu.Unlock()
		if confirmation, err := channel.PublishWithDeferredConfirm(exchange, key, false, false, message); err == nil {
			pending[message.MessageId] = confirmation
		}
	}
	for id, confirmation := range pending {
		if confirmation.Wait() {
			a.mu.Lock()
			a.confirmed[id] = true
			a.mu.Unlock()
		}
	}
}

func (a *application) confirming(ctx context.Context) *amqp.Channel {
	_, channel := a.channel(ctx, "publisher")
	a.must(channel.Confirm(false))
	return channel
}

// send publishes perSecond messages, in two batches.
func (a *application) send(ctx context.Context, exchange, key string, perSecond int) {
	channel := a.confirming(ctx)
	every(ctx, 500*time.Millisecond, func() { a.batch(channel, exchange, key, perSecond/2) })
}

func (a *application) backlog(queue string, n int) { a.backlogOfSize(queue, n, smallBody) }

func (a *application) backlogOfSize(queue string, n, size int) {
	a.setUp(func(channel *amqp.Channel) {
		a.must(channel.Confirm(false))
		for ; n > 0; n -= 1000 {
			a.batchOf(channel, "", queue, min(n, 1000), amqp.Publishing{Body: make([]byte, size)})
		}
	})
}

func (a *application) note(d amqp.Delivery) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.taken[d.MessageId] = true
}

func (a *application) acknowledge(d amqp.Delivery) {
	a.note(d)
	_ = d.Ack(false)
}

// work runs a consumer that follows all advice.
func (a *application) work(ctx context.Context, queue string) {
	a.handle(ctx, queue, 200, a.acknowledge)
}

// finish empties all queues, fails if a confirmed message is missing, and deletes the vhost.
func (a *application) finish() {
	a.Helper()
	a.endAll()
	ctx, stop := context.WithCancel(a.Context())
	defer stop()
	queues, err := a.admin.Queues(ctx, a.vhost)
	a.must(err)
	_, channel := a.channel(ctx, "drain")
	a.must(channel.Qos(200, 0, false))
	for _, q := range queues {
		if q.Durable {
			a.subscribe(channel, q.Name, a.acknowledge)
		}
	}
	a.eventually(time.Minute, func() error {
		a.mu.Lock()
		defer a.mu.Unlock()
		for id := range a.confirmed {
			if !a.taken[id] {
				return fmt.Errorf("%s: message %s of %d confirmed ones is lost", a.rule, id, len(a.confirmed))
			}
		}
		if len(a.confirmed) == 0 {
			return fmt.Errorf("%s: no message was confirmed", a.rule)
		}
		return nil
	})
	a.must(a.admin.DeleteVHost(ctx, a.vhost))
}

func TestEveryRuleHasAFault(t *testing.T) {
	all := slices.Concat(clientFaults, queueFaults, alarmFaults, churnFaults, slices.Concat(nodeRounds...), slices.Concat(clusterRounds...),
		slices.Concat(memberRounds...), lossFaults, progressFaults, growthFaults, linkFaults,
		[]fault{mirroredQueues, mixedClasses, delayedMessages, rareStatistics})
	for _, rule := range advise.RuleNames() {
		if !slices.ContainsFunc(all, func(f fault) bool { return f.rule == rule }) {
			t.Errorf("no fault provokes %s", rule)
		}
	}
}
