//go:build broker && (!suite || suite_policy_long)

package policy_test

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/policy"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

var argumentVersions = flag.String("versions", "3.13.7,4.1.3,4.3.6", "the releases on which TestQueueArguments runs with -long")

// declaration is one way in which applications declare a queue.
type declaration struct {
	name string
	// queueType and series restrict it to one queue type, and to the versions with that prefix.
	queueType, series string
	arguments         amqp.Table
	probe             probe
}

const hour = int64(time.Hour / time.Millisecond)

var declarations = []declaration{
	{"plain", "", "", nil, kept},
	{"length", "", "", amqp.Table{"x-max-length": 1}, kept},
	{"bytes", "", "", amqp.Table{"x-max-length-bytes": 2}, kept},
	{"drop-head", "", "", amqp.Table{"x-max-length": 2, "x-overflow": "drop-head"}, kept},
	{"reject-publish", "", "", amqp.Table{"x-max-length": 2, "x-overflow": "reject-publish"}, kept},
	{"exchange", "", "", amqp.Table{"x-dead-letter-exchange": ownExchange}, rejected},
	{"routing-key", "", "", amqp.Table{"x-dead-letter-exchange": ownExchange, "x-dead-letter-routing-key": true}, rejected},
	{"delay", "", "", amqp.Table{"x-dead-letter-exchange": ownExchange, "x-message-ttl": 1}, delayed},
	{"ttl", "", "", amqp.Table{"x-message-ttl": 2 * hour}, kept},
	{"expires", "", "", amqp.Table{"x-expires": 2 * hour}, kept},
	{"single-active", "", "", amqp.Table{"x-single-active-consumer": true}, consumed},
	{"priority", "classic", "", amqp.Table{"x-max-priority": 5}, kept},
	{"version", "classic", "", amqp.Table{"x-queue-version": 2}, kept},
	{"lazy", "classic", "3.", amqp.Table{"x-queue-mode": "lazy"}, kept},
	{"placement", "quorum", "", amqp.Table{"x-queue-leader-locator": "client-local", "x-quorum-initial-group-size": 1}, kept},
	{"timeout", "quorum", "", amqp.Table{"x-consumer-timeout": 2 * hour}, consumed},
	{"deliveries", "quorum", "", amqp.Table{"x-delivery-limit": 100}, requeued},
	{"unlimited", "quorum", "4.", amqp.Table{"x-delivery-limit": -1}, requeued},
	{"retry", "quorum", "4.3", amqp.Table{"x-delayed-retry-type": "all", "x-delayed-retry-min": 1000}, kept},
	{"strategy", "quorum", "", amqp.Table{
		"x-dead-letter-exchange": ownExchange, "x-dead-letter-strategy": "at-least-once", "x-overflow": "reject-publish"}, rejected},
}

var streams = []declaration{
	{"stream.plain", "stream", "", nil, streamed},
	{"stream.age", "stream", "", amqp.Table{"x-max-age": "2h"}, streamed},
	{"stream.bytes", "stream", "", amqp.Table{"x-max-length-bytes": 1 << 20}, streamed},
}

// policyCase is a part of a spec.
type policyCase struct {
	name, series, spec string
	// conflicts are the queues that Warren must name before it writes the policy.
	conflicts []string
	// intended are the queues whose behaviour the spec asks to change.
	intended []string
}

const (
	quorumMode = "replication: {mode: Quorum, size: 1}\n"
	deadQueue  = "deadLetter: {exchange: dlx, queue: dead}\n"
)

var keepNewest = []string{"classic.length", "classic.bytes", "quorum.length", "quorum.bytes", "quorum.drop-head"}

var policyCases = []policyCase{
	{name: "quick-start", spec: quorumMode + deadQueue + "limits: {maxLength: 1000000}\nrollout: {batchSize: 10, soak: 1s}"},
	{name: "dead-letters", spec: deadQueue},
	{name: "lengths", spec: "limits: {maxLength: 1000000, maxLengthBytes: 1Gi}", conflicts: []string{"classic.drop-head"}},
	{name: "hard-length", spec: "hardLimits: {maxLength: 1000000}", conflicts: []string{"classic.bytes", "quorum.bytes"}},
	{name: "hard-limits", spec: "hardLimits: {maxLengthBytes: 1Gi, messageTTL: 3h, expires: 3h}\nacceptDataLoss: true"},
	{name: "reject", spec: "limits: {overflow: RejectPublish}", intended: keepNewest},
	{name: "reject-dlx", spec: "applyTo: ClassicQueues\nlimits: {overflow: RejectPublishDeadLetter}", conflicts: keepNewest[:2]},
	{name: "drop-head", spec: "limits: {overflow: DropHead}", conflicts: []string{"quorum.reject-publish", "quorum.strategy"}},
	{name: "routing-key", spec: "deadLetter: {exchange: dlx, queue: dead, routingKey: dead}",
		conflicts: []string{"classic.exchange", "classic.delay", "quorum.exchange", "quorum.delay", "quorum.strategy"}},
	{name: "at-least-once", spec: quorumMode + "deadLetter: {exchange: dlx, queue: dead, strategy: AtLeastOnce}", conflicts: keepNewest[2:]},
	{name: "ttl", spec: deadQueue + "limits: {messageTTL: 1h}", conflicts: []string{
		"classic.ttl", "classic.exchange", "classic.routing-key", "quorum.ttl", "quorum.exchange", "quorum.routing-key", "quorum.strategy"}},
	{name: "expires", spec: "limits: {expires: 3h}\nacceptDataLoss: true"},
	{name: "deliveries", spec: quorumMode + "limits: {deliveryLimit: 5, consumerTimeout: 1h}",
		conflicts: []string{"quorum.deliveries", "quorum.unlimited", "quorum.timeout"}},
	{name: "quorum", spec: quorumMode},
	{name: "hard-deliveries", spec: quorumMode + "hardLimits: {deliveryLimit: 5}", conflicts: []string{"quorum.deliveries", "quorum.unlimited"}},
	{name: "retry", series: "4.3", spec: quorumMode + "delayedRetry: {type: Returned, min: 1ms, max: 2ms}", conflicts: []string{"quorum.retry"}},
	{name: "version", spec: "applyTo: ClassicQueues\nqueueVersion: 2"},
	{name: "mirrors", series: "3.", spec: "replication: {mode: HATwo}\nquorumDecision: {by: '2099-01-01', owner: platform}"},
}

// TestQueueArguments applies each key of a QueuePolicy and of spec.defaults to queues with each argument. A queue either behaves like
// one without the policy, also if it is declared later, or Warren names it before it writes the policy.
func TestQueueArguments(t *testing.T) {
	versions := []string{newVersion}
	if *long {
		versions = strings.Split(*argumentVersions, ",")
	}

	for _, version := range versions {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			c := newCluster(t, version, 1)
			m := matrix{cluster: c, version: version, queues: declarationsOn(version)}
			m.untouched = m.behaviourWithoutPolicy(t)

			cases := map[string]func(*testing.T){
				"defaults": m.testDefaults, "inspection": m.testInspection, "repair": m.testRepair, "exception": m.testException,
				"edits": m.testEdits, "dead-letter-limits": m.testLimitsOfDeadLetterQueues, "unlimited": m.testUnlimited,
			}
			for _, one := range policyCases[:size(3, len(policyCases))] {
				if strings.HasPrefix(version, one.series) {
					cases[one.name] = func(t *testing.T) { m.testPolicy(t, one) }
				}
			}
			runCases(t, cases)
		})
	}
}

// runCases runs more cases at once than -parallel would on a small machine: each has its own vhost, and mostly waits for statistics.
func runCases(t *testing.T, cases map[string]func(*testing.T)) {
	const atOnce = 5
	slots := make(chan struct{}, atOnce)

	var running sync.WaitGroup
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			t.Run(name, cases[name])
		})
	}
	running.Wait()
}

// matrix is one broker with the declarations that it supports.
type matrix struct {
	cluster *cluster
	version string
	queues  []declaration
	// untouched is the behaviour of each declaration without a policy.
	untouched map[string]string
}

func declarationsOn(version string) []declaration {
	var all []declaration
	for _, queueType := range []string{"classic", "quorum"} {
		for _, d := range declarations {
			if strings.HasPrefix(version, d.series) && (d.queueType == "" || d.queueType == queueType) {
				d.name = queueType + "." + d.name
				d.queueType = queueType
				all = append(all, d)
			}
		}
	}
	return append(all, streams...)
}

func (m matrix) scene(t *testing.T, name string) (*scene, application) {
	s := newScene(t, m.cluster, "args-"+name+"-"+strings.ReplaceAll(m.version, ".", "-"))
	return s, newApplication(t, m.cluster.amqp(0, s.vhost))
}

func (m matrix) behaviourWithoutPolicy(t *testing.T) map[string]string {
	_, app := m.scene(t, "untouched")
	behaviour := map[string]string{}
	for _, d := range m.queues {
		app.declare(d.name, d.queueType, d.arguments)
		behaviour[d.name] = d.probe(app, d.name)
	}

	if behaviour["classic.length"] != "5" || behaviour["quorum.length"] != "5" || behaviour["classic.reject-publish"] != "12" {
		t.Fatalf("the probes do not tell the overflow modes apart: %v", behaviour)
	}
	return behaviour
}

// compare probes a queue and deletes it.
func (m matrix) compare(app application, d declaration, queue string, changeIntended bool) {
	got := d.probe(app, queue)
	if changed := got != m.untouched[d.name]; changed != changeIntended {
		app.t.Errorf("%s: %q, and %q without the policy", queue, got, m.untouched[d.name])
	}
	_, err := app.channel.QueueDelete(queue, false, false, false)
	must(app.t, err)
}

func (m matrix) testPolicy(t *testing.T, one policyCase) {
	s, app := m.scene(t, one.name)
	var harmless []declaration
	var conflicts []string
	for _, d := range m.queues {
		app.declare("app.early."+d.name, d.queueType, d.arguments)
		if slices.Contains(one.conflicts, d.name) {
			conflicts = append(conflicts, "app.early."+d.name)
		} else {
			harmless = append(harmless, d)
		}
	}

	s.apply("p", `^app\.`, one.spec)
	s.warren()
	s.deleteAsNamed(app, conflicts)
	s.settled("p")

	for _, d := range harmless {
		app.declare("app.late."+d.name, d.queueType, d.arguments)
	}
	s.settled("p")

	for _, d := range harmless {
		m.compare(app, d, "app.early."+d.name, slices.Contains(one.intended, d.name))
		m.compare(app, d, "app.late."+d.name, slices.Contains(one.intended, d.name))
	}
}

// deleteAsNamed deletes each queue once the refusal of the policy has named it. Until the last one, the broker must have no policy.
func (s *scene) deleteAsNamed(app application, queues []string) {
	eventually(s.t, 3*time.Minute, func() error {
		accepted := meta.FindStatusCondition(s.get("p").Status.Conditions, v1alpha1.ConditionAccepted)
		refused := accepted != nil && accepted.Reason == v1alpha1.ReasonNeedsAcceptDataLoss

		var unnamed []string
		for _, queue := range queues {
			if !refused || !strings.Contains(accepted.Message, queue) {
				unnamed = append(unnamed, queue)
				continue
			}
			if v := s.read(); len(v.Policies)+len(v.OperatorPolicies) > 0 {
				s.t.Fatalf("the policy was written before %s was named", queue)
			}
			_, err := app.channel.QueueDelete(queue, false, false, false)
			must(s.t, err)
		}

		queues = unnamed
		return unless(len(queues) == 0, fmt.Sprintf("not named: %v", queues))
	})
}

func (s *scene) apply(name, pattern, spec string) {
	s.policy(name, pattern, v1alpha1.ReplicationNone, func(into *v1alpha1.QueuePolicySpec) {
		must(s.t, yaml.UnmarshalStrict([]byte(spec), into))
	})
}

// settled waits until the status counts all matching queues of the broker, and none of them waits for the policy.
func (s *scene) settled(name string) {
	s.t.Helper()
	eventually(s.t, 4*time.Minute, func() error {
		p := s.get(name)
		current := p.Status.ObservedGeneration == p.Generation
		if !current || !meta.IsStatusConditionTrue(p.Status.Conditions, v1alpha1.ConditionInSync) || p.Status.Clusters[0].Queues == nil {
			return fmt.Errorf("not in sync: %+v", p.Status.Conditions)
		}

		if inForce := meta.FindStatusCondition(p.Status.Conditions, v1alpha1.ConditionInForce); inForce.Reason == v1alpha1.ReasonPending {
			return fmt.Errorf("pending: %s", inForce.Message)
		}

		counted := p.Status.Clusters[0].Queues
		for _, group := range counted.NotInForce {
			if group.Reason == v1alpha1.ReasonNotYetApplied || group.Reason == v1alpha1.ReasonUnknown {
				return fmt.Errorf("%+v", group)
			}
		}

		v := s.read()
		want, err := policy.Render(p, v.Capabilities)
		must(s.t, err)
		matched := policy.EffectIn(p, want, &v).Matched
		return unless(matched == nil || int(*counted.Matched) == *matched, fmt.Sprintf("the status counts only %s", p.Status.InForce))
	})
}

// read returns the vhost as the broker has it now.
func (s *scene) read() topology.Vhost {
	api := s.cluster.api
	ctx := s.t.Context()
	v := topology.Vhost{Name: s.vhost}

	version, err := broker.ParseVersion(s.cluster.nodes[0].Version)
	must(s.t, err)
	v.Capabilities, err = broker.CapabilitiesOf(version)
	must(s.t, err)
	v.Queues, err = api.Queues(ctx, s.vhost, broker.WithoutCounts)
	must(s.t, err)
	v.Policies, err = api.Policies(ctx, s.vhost)
	must(s.t, err)
	v.OperatorPolicies, err = api.OperatorPolicies(ctx, s.vhost)
	must(s.t, err)
	return v
}
