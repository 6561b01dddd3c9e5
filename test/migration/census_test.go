//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

func TestVersionsOfACensus(t *testing.T) {
	versionsLong(t)
	for _, pair := range [][2]string{{"3.13.7", "4.1.3"}, {"4.1.3", "4.3.6"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			t.Parallel()
			namespace, stomp := "census-"+strings.ReplaceAll(pair[0], ".", "-"), freePort(t)
			s := &wholeScene{mesh: layout{source: pair[0], target: pair[1], plugins: split.LinkPlugins(),
				sourcePlugins: append([]string{"rabbitmq_stomp"}, split.ShovelPlugins...),
				arguments:     map[string][]string{source: {"--erl-args", fmt.Sprintf("-rabbitmq_stomp tcp_listeners [{{127,0,0,1},%d}]", stomp)}},
			}.start(t, namespace, v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true, QueueType: v1alpha1.SplitToClassic})}
			s.from = newTenant(t, s.brokers[source], namespace)
			must(t, s.from.api.PermitAll(t.Context(), s.brokers[source].Username, s.from.vhost))
			s.from.queue("a.jobs", nil)
			s.suggestsWholeVHosts()
			s.suggestsDeadLettersWithTheirOrigin()
			s.from.queue("a.waiting", nil)
			s.blocksSTOMP(stomp)

			channel, done := s.from.channel() // these consumers never reconnect
			defer done()
			for _, queue := range []string{"a.jobs", "a.waiting"} {
				_, err := channel.Consume(queue, "", true, false, false, false, nil)
				must(t, err)
			}
			admit := s.rejectRecord()
			s.approve()
			s.await("the cutover waits for its census", func(is *v1alpha1.ClusterSplitStatus) bool {
				return len(is.Classes) > 0 && strings.Contains(is.Classes[0].WaitsFor, "census")
			})
			sleep(t.Context(), 4*s.settings.Poll)
			if at := s.resolve(t.Context(), namespace, "a"); at == "a" || channel.IsClosed() {
				t.Fatalf("the cutover began without a stored census: the Service leads to %q", at)
			}
			admit()
			until(t, "the consumers are closed", channel.IsClosed)
			s.missesTheConsumerOf("a.waiting")
			s.await("the source is idle", func(is *v1alpha1.ClusterSplitStatus) bool { return is.Relays != nil && is.Relays.SourceIdle })

			must(t, s.brokers[source].Kill())
			s.edit(func(o *v1alpha1.ClusterSplit) { o.Spec.SourceRetention = &metav1.Duration{} })
			s.awaitCondition(v1alpha1.ConditionOldQueuesRemoved, metav1.ConditionUnknown, v1alpha1.ReasonUnreachable, "what it still has is unknown")
		})
	}
}

// missesTheConsumerOf leaves a message for a queue while the operator restarts. Only an acknowledgement then releases its consumer.
func (s *wholeScene) missesTheConsumerOf(queue string) {
	s.operator.Kill()
	s.from.send(letters(1, "", queue, ""))
	s.program.start()
	s.warns("because the queue was empty")
	s.awaitCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonClientsMissing, queue, "has not reconnected", "rollBack")
	s.edit(func(o *v1alpha1.ClusterSplit) {
		o.Annotations = map[string]string{v1alpha1.AnnotationAcceptMissing: queue}
	})
	s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
}

// In a vhost that the class shares, the cutover closes a publisher with confirms once, also if the operator restarts, and spares one
// without. With allowSeparating, it spares both. Queues that live as long as one process do not change the plan's hash.
func TestVersionsOfASharedVHost(t *testing.T) {
	versionsLong(t)
	for i, pair := range [][2]string{{"3.13.7", "4.1.3"}, {"4.1.3", "4.3.6"}, {"3.13.7", "4.3.6"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			t.Parallel()
			namespace, closes := fmt.Sprint("shared-", i), int64(1)
			s := &wholeScene{mesh: layout{source: pair[0], target: pair[1], plugins: split.LinkPlugins(), sourcePlugins: split.ShovelPlugins}.start(
				t, namespace, v1alpha1.SplitClass{Name: "a", Queues: []string{`^a\.`}, Service: true, QueueType: v1alpha1.SplitToClassic})}
			t.Cleanup(s.running.Wait)
			s.from = newTenant(t, s.brokers[source], namespace)
			must(t, s.from.api.PermitAll(t.Context(), s.brokers[source].Username, s.from.vhost))
			s.from.exchange("ev", "direct", nil)
			s.from.queue("a.jobs", nil)
			s.from.queue("stays", nil, "ev", "stays")
			careless := s.start("careless", "", publishing)
			careful, returning := s.start("careful", "", confirming), s.start("returning", source, confirming)
			if i == 2 {
				s.object.Spec.Classes[0].AllowSeparating, closes = []v1alpha1.SplitSeparation{v1alpha1.SeparatePublishers}, 0
			}
			s.apply()
			s.awaitTrue(v1alpha1.ConditionExecutable)
			s.keepsItsHash()
			s.approve()
			until(t, "the closing has begun", func() bool { return returning.closes.Load() >= closes })
			s.operator.Kill()
			sleep(t.Context(), 3*s.settings.Poll) // until the statistics list the new connection
			s.program.start()
			s.awaitTrue(v1alpha1.ConditionMoved, v1alpha1.ConditionReady)
			until(t, "the publisher with confirms has moved", func() bool { return closes == 0 || careful.cluster.Load() == "a" })
			if careful.closes.Load() != closes || returning.closes.Load() != closes || careless.closes.Load() != 0 {
				t.Errorf("closed: the publishers with confirms %d and %d times, the other %d", careful.closes.Load(), returning.closes.Load(),
					careless.closes.Load())
			}
		})
	}
}

func confirming(ctx context.Context, a *plainApp, channel *amqp.Channel) {
	if channel.Confirm(false) == nil {
		publishing(ctx, a, channel)
	}
}

// keepsItsHash declares an exclusive, an auto-delete and an expiring queue of the class between two live plans.
func (s *wholeScene) keepsItsHash() {
	var was, is split.Plan
	suggestion := s.plan(nil, "--suggest")
	must(s.t, json.Unmarshal(s.plan(suggestion, "--split", "-", "-o", "json"), &was))
	channel, done := s.from.channel()
	defer done()
	for name, arguments := range map[string]table{"a.exclusive": nil, "a.auto": nil, "a.expiring": {"x-expires": int64(3_600_000)}} {
		_, err := channel.QueueDeclare(name, true, name == "a.auto", name == "a.exclusive", false, arguments)
		must(s.t, err)
	}
	must(s.t, json.Unmarshal(s.plan(suggestion, "--split", "-", "-o", "json"), &is))
	if is.Hash != was.Hash || len(is.Queues) <= len(was.Queues) {
		s.t.Errorf("plan %s has %d queues, and then plan %s has %d", was.Hash, len(was.Queues), is.Hash, len(is.Queues))
	}
}

func freePort(t *testing.T) int {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	must(t, listener.Close())
	return listener.Addr().(*net.TCPAddr).Port
}

// blocksSTOMP applies the split while a STOMP client consumes, which the target could not serve.
func (s *wholeScene) blocksSTOMP(port int) {
	connection, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", port))
	must(s.t, err)
	_, err = fmt.Fprintf(connection, "CONNECT\naccept-version:1.2\nhost:%s\nlogin:%s\npasscode:%s\n\n\x00"+
		"SUBSCRIBE\nid:1\ndestination:/amq/queue/a.jobs\n\n\x00", s.from.vhost, s.from.target.Username, s.from.target.Password)
	must(s.t, err)
	s.apply()
	s.awaitCondition(v1alpha1.ConditionExecutable, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, string(split.ProtocolUnsupported),
		"a needs rabbitmq_stomp")
	must(s.t, connection.Close())
}

// suggestsWholeVHosts adds a second vhost for as long as warren plan --suggest reads the source.
func (s *wholeScene) suggestsWholeVHosts() {
	other := newTenant(s.t, s.brokers[source], "billing")
	must(s.t, other.api.PermitAll(s.t.Context(), s.from.target.Username, other.vhost))
	for _, name := range []string{"invoices.new", "mail.out"} {
		other.queue(name, nil)
	}
	var suggestion v1alpha1.ClusterSplit
	must(s.t, yaml.UnmarshalStrict(s.plan(nil, "--suggest"), &suggestion))
	if all := suggestion.Spec.Classes; len(all) != 2 || slices.ContainsFunc(all, func(c v1alpha1.SplitClass) bool { return !c.Service }) {
		s.t.Errorf("want a class with a Service for each vhost, got %+v", all)
	}
	_, err := other.at.Run("rabbitmqctl", "delete_vhost", other.vhost)
	must(s.t, err)
}

// suggestsDeadLettersWithTheirOrigin divides one vhost, in which two dead-letter queues have the same prefix and different origins.
func (s *wholeScene) suggestsDeadLettersWithTheirOrigin() {
	for _, name := range []string{"mail", "print"} {
		s.from.queue("dlq."+name, nil)
		s.from.queue(name+".out", table{"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dlq." + name})
	}
	var suggestion v1alpha1.ClusterSplit
	must(s.t, yaml.UnmarshalStrict(s.plan(nil, "--suggest"), &suggestion))
	classOf := func(queue string) int {
		return slices.IndexFunc(suggestion.Spec.Classes, func(c v1alpha1.SplitClass) bool {
			return regexp.MustCompile(strings.Join(c.Queues, "|")).MatchString(queue)
		})
	}
	if classOf("mail.out") == classOf("print.out") || classOf("dlq.mail") != classOf("mail.out") || classOf("dlq.print") != classOf("print.out") {
		s.t.Errorf("want each dead-letter queue in the class of its origin, got %+v", suggestion.Spec.Classes)
	}
	channel, done := s.from.channel()
	defer done()
	for _, name := range []string{"mail.out", "print.out", "dlq.mail", "dlq.print"} {
		_, err := channel.QueueDelete(name, false, false, false)
		must(s.t, err)
	}
}

// rejectRecord makes the API server reject the ConfigMap of the split's record, until admit is called.
func (m *mesh) rejectRecord() (admit func()) {
	named := metav1.ObjectMeta{Name: m.object.Namespace}
	record := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: named.Name, Name: split.PageName(m.object.Name, split.Copies, 0)}}
	must(m.t, lab.Kube.Create(m.t.Context(), &admissionv1.ValidatingAdmissionPolicy{ObjectMeta: named, Spec: admissionv1.ValidatingAdmissionPolicySpec{
		MatchConstraints: &admissionv1.MatchResources{ResourceRules: []admissionv1.NamedRuleWithOperations{{
			ResourceNames: []string{record.Name},
			RuleWithOperations: admissionv1.RuleWithOperations{Operations: []admissionv1.OperationType{admissionv1.Create, admissionv1.Update},
				Rule: admissionv1.Rule{APIGroups: []string{""}, APIVersions: []string{"v1"}, Resources: []string{"configmaps"}}}}}},
		Validations: []admissionv1.Validation{{Expression: fmt.Sprintf("request.namespace != %q", named.Name)}},
	}}))
	binding := &admissionv1.ValidatingAdmissionPolicyBinding{ObjectMeta: named, Spec: admissionv1.ValidatingAdmissionPolicyBindingSpec{
		PolicyName: named.Name, ValidationActions: []admissionv1.ValidationAction{admissionv1.Deny}}}
	must(m.t, lab.Kube.Create(m.t.Context(), binding))
	until(m.t, "the API server rejects the record", func() bool { return lab.Kube.Create(m.t.Context(), record.DeepCopy(), client.DryRunAll) != nil })
	return func() { must(m.t, lab.Kube.Delete(context.Background(), binding)) }
}
