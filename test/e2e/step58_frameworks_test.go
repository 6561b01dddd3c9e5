//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
)

// framework is an application of testdata/stock with its own vhost and user, which both have its name. One without a class connects to
// the source itself.
type framework struct {
	name, class string
	commands    []string
}

var frameworks = []framework{
	{"symfony", "jobs", []string{"php delays.php worker", "php delays.php sender delays"}},
	{"symfony", "", []string{"php delays.php sender remote"}},
	{"stomp", "jobs", []string{"venv/bin/python frames.py listener", "venv/bin/python frames.py sender"}},
	{"rhea", "jobs", []string{"node sessions.js receiver", "node sessions.js sender"}},
	{"aio-pika", "calls", []string{"venv/bin/python procedures.py server", "venv/bin/python procedures.py caller"}},
	{"oslo", "calls", []string{"venv/bin/python topics.py server", "venv/bin/python topics.py caller"}},
	{"rstream", "", []string{"venv/bin/python records.py"}},
}

var frameworkFlows = []flow{
	{name: "delays", title: "Symfony Messenger: delays"},
	{name: "remote", title: "Symfony Messenger: delays from the source"},
	{name: "frames", title: "stomp.py"},
	{name: "sessions", title: "rhea"},
	{name: "procedures", title: "aio-pika: calls", transient: true, newCallers: true},
	{name: "topics", title: "oslo.messaging: calls", transient: true},
	{name: "records", title: "rstream"},
}

// frameworkSplit is the split of a node of 3.13 into two clusters of 4.3 from templates, whose classes take whole vhosts.
type frameworkSplit struct {
	*serviceSplit
	log     *flowLog
	running map[string][]deployment
	periods []period
}

// TestFrameworksFollowASplit: applications of four protocols run with their default settings on a node that Warren has not written to,
// and then through a cutover, a rollback, another cutover and the retirement of the source. The status names the client that has to be
// restarted, and what is left on the source.
func TestFrameworksFollowASplit(t *testing.T) {
	if !*long {
		t.Skip("takes some minutes: make split-long")
	}
	s := newFrameworkSplit(t, "e2e-frameworks", frameworks, frameworkFlows)
	jobs := stockApplication{class: "jobs"}
	s.during("cutover", func() {
		s.approveAny(split.ClientsNeedRestart)
		s.says(v1alpha1.ConditionReady, "False "+v1alpha1.ReasonClientsMissing, "the consumer of sessions of vhost rhea", "restart it", "rollBack")
		killWarren(t)
		s.restart("rhea")
	}, v1alpha1.HomeTarget)
	s.during("rollback", func() { s.rollBack(true) }, v1alpha1.HomeSource)
	s.during("second cutover", func() {
		s.rollBack(false)
		s.reaches(jobs, v1alpha1.HomeTarget, v1alpha1.CutoverSettled, v1alpha1.CutoverDraining)
		s.restart("rhea")
	}, v1alpha1.HomeTarget)

	s.patch(types.MergePatchType, `{"spec": {"sourceRetention": "0s"}}`)
	s.says(v1alpha1.ConditionOldQueuesRemoved, "False", "of user symfony to vhost symfony", "of user rstream to vhost rstream (stream)",
		"stream records in vhost rstream")
	s.retire("remote", "records")
	s.says(v1alpha1.ConditionOldQueuesRemoved, "False", "the source still has stream records in vhost rstream")
	if err := s.source.Call(t.Context(), http.MethodDelete, "vhosts/rstream", nil, nil); err != nil {
		t.Fatal(err)
	}
	s.during("retirement", func() { s.isTrue(v1alpha1.ConditionOldQueuesRemoved) }, v1alpha1.HomeTarget)
}

func newFrameworkSplit(t *testing.T, namespace string, all []framework, flows []flow) *frameworkSplit {
	t.Helper()
	shareMachine(t, namespace)
	if err := k.HaveRabbitMQ(t.Context(), "3.13"); err != nil {
		t.Fatal(err)
	}
	source := single(namespace, "legacy", "3.13")
	source.Spec.Plugins = slices.Concat([]string{"rabbitmq_stomp", "rabbitmq_amqp1_0", "rabbitmq_stream"}, split.ShovelPlugins, split.FederationPlugins)
	createAll(t, source)
	installStock(t)
	s := &frameworkSplit{serviceSplit: newServiceSplit(t, k.Rabbit(namespace, source.Name)), running: map[string][]deployment{}}
	s.log = newFlowLog(s.serviceSplit, flows)
	s.create(map[string]string{"managementUri": fmt.Sprintf("http://legacy.%s.svc:15672", namespace)}, s.declare(all)...)
	for _, f := range all {
		host, key := serviceHost(namespace, f.class), f.name
		if f.class == "" {
			host, key = fmt.Sprintf("legacy.%s.svc", namespace), ""
		}
		for _, command := range f.commands {
			address := fmt.Sprintf("AMQP_URL=amqp://%s:%s@%s:5672/%[1]s", f.name, stockPassword, host)
			name := f.name + "-" + command[strings.LastIndex(command, " ")+1:]
			s.running[key] = append(s.running[key], deploy(t, name, command, []string{address}, s.log.read))
		}
	}
	s.periods = []period{s.log.steady("untouched broker", planAge)}
	t.Cleanup(func() {
		s.log.flows = flows
		t.Log("\n" + s.log.table(s.periods...))
	})
	if s.log.judge(s.periods...); t.Failed() {
		t.FailNow()
	}
	return s
}

// declare creates the vhosts and users of the applications, and returns their classes.
func (s *frameworkSplit) declare(all []framework) (classes []v1alpha1.SplitClass) {
	for _, f := range all {
		s.put("vhosts/"+f.name, struct{}{})
		s.put("users/"+f.name, map[string]string{"password": stockPassword, "tags": ""})
		for _, user := range []string{f.name, "planner"} {
			s.put("permissions/"+f.name+"/"+user, map[string]string{"configure": ".*", "write": ".*", "read": ".*"})
		}
		if at := slices.IndexFunc(classes, func(c v1alpha1.SplitClass) bool { return c.Name == f.class }); at >= 0 {
			classes[at].VHosts = append(classes[at].VHosts, f.name)
		} else if f.class != "" {
			classes = append(classes, v1alpha1.SplitClass{Name: f.class, VHosts: []string{f.name}, Queues: []string{".*"}, Target: templateOf(1),
				Service: true})
		}
	}
	return classes
}

func (s *serviceSplit) object(ctx context.Context) (*v1alpha1.ClusterSplit, error) {
	var object v1alpha1.ClusterSplit
	return &object, k.Client.Get(ctx, s.key, &object)
}

// approveAny approves a new plan, which has to have these notes.
func (s *frameworkSplit) approveAny(notes ...split.Code) {
	s.t.Helper()
	s.patch(types.MergePatchType, `{"spec": {"unassignedQueues": "Leave"}}`)
	s.isTrue(v1alpha1.ConditionExecutable)
	object, err := s.object(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	for _, note := range notes {
		if !slices.ContainsFunc(object.Status.Plan.Findings, func(f v1alpha1.SplitFinding) bool { return f.Reason == string(note) }) {
			s.t.Errorf("the plan lacks the note %s", note)
		}
	}
	s.approve(object.Status.Plan.Move)
}

// says waits until a condition begins with a status and reason, and has these texts.
func (s *serviceSplit) says(name, begins string, texts ...string) {
	s.t.Helper()
	eventually(s.t, 2*patience, name+" is "+begins, func(ctx context.Context) (string, error) {
		object, err := s.object(ctx)
		is := condition(object, object.Status.Conditions, name)
		if !strings.HasPrefix(is, begins) || slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(is, text) }) {
			return is, err
		}
		s.t.Logf("%s is %s", name, is)
		return "", err
	})
}

func (s *frameworkSplit) restart(name string) {
	for _, d := range s.running[name] {
		d.restart()
	}
}

// retire stops the applications that connect to the source itself, and with them their flows.
func (s *frameworkSplit) retire(flows ...string) {
	for _, d := range s.running[""] {
		d.stop()
	}
	s.log.flows = slices.DeleteFunc(slices.Clone(s.log.flows), func(f flow) bool { return slices.Contains(flows, f.name) })
}

func (s *frameworkSplit) rollBack(wanted bool) {
	var edits []string
	for i := range len(s.phases) {
		edits = append(edits, fmt.Sprintf(`{"op": "add", "path": "/spec/classes/%d/rollBack", "value": %t}`, i, wanted))
	}
	s.patch(types.JSONPatchType, "["+strings.Join(edits, ",")+"]")
}

// during judges the time from a step until all classes have settled at a home, and then a period without reconnects.
func (s *frameworkSplit) during(title string, step func(), home v1alpha1.SplitHome) {
	s.t.Helper()
	at := len(s.periods)
	s.periods = append(s.periods, period{title: title, from: s.periods[at-1].until, until: time.Now().Add(time.Hour), reconnects: true})
	step()
	if home == v1alpha1.HomeTarget {
		s.says(v1alpha1.ConditionReady, "True")
	} else {
		s.says(v1alpha1.ConditionMoved, "False "+v1alpha1.ReasonRolledBack)
	}
	s.periods = append(s.periods, s.log.steady("afterwards", 0))
	s.periods[at].until = s.periods[at+1].from
	s.log.judge(s.periods[at:]...)
}
