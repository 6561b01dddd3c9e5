package execution

import (
	"encoding/pem"
	"net/http/httptest"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func relayedSplit(home v1alpha1.SplitHome, phase v1alpha1.CutoverPhase) (*v1alpha1.ClusterSplit, *split.Plan) {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: "n", Name: "s"}}
	s.Spec.Classes = []v1alpha1.SplitClass{{Name: "a"}}
	s.Status.Classes = []v1alpha1.SplitClassStatus{{Name: "a", Home: home, Phase: phase}}
	return s, &split.Plan{
		Queues: []split.Queue{{VHost: "/", Name: "a.q", Class: "a", Target: "n/a", Fate: split.Moves, Relay: split.Everywhere}},
		Relays: &split.Relays{RelayRules: split.RelayRules{Classes: []split.RelayClass{{Name: "a", Target: "n/a", Patterns: []string{"^a"}}}}},
	}
}

func TestRoutesFollowTheCutoverInBothDirections(t *testing.T) {
	file := ""
	for _, step := range []struct {
		home       v1alpha1.SplitHome
		phase      v1alpha1.CutoverPhase
		hosts, old string
		departed   bool
	}{
		{v1alpha1.HomeSource, v1alpha1.CutoverSettled, "old:1", "", false},
		{v1alpha1.HomeSource, v1alpha1.CutoverSwitching, "new:1", "old:1", false},
		{v1alpha1.HomeTarget, v1alpha1.CutoverDraining, "new:1", "", true},
		{v1alpha1.HomeTarget, v1alpha1.CutoverSettled, "new:1", "", true},
		{v1alpha1.HomeTarget, v1alpha1.CutoverSwitching, "old:1", "new:1", true},
		{v1alpha1.HomeSource, v1alpha1.CutoverDraining, "old:1", "", false},
		{v1alpha1.HomeSource, v1alpha1.CutoverSettled, "old:1", "", false},
	} {
		s, plan := relayedSplit(step.home, step.phase)
		layouts := Layouts(s, plan, routes.Where{Name: "old", Hosts: []string{"old:1"}},
			map[string]routes.Where{"n/a": {Name: "a", Hosts: []string{"new:1"}}})
		var err error
		if file, err = routes.Combined(file, layouts["/"], nil); err != nil {
			t.Fatal(err)
		}
		variables, _ := routes.Variables([]string{file})
		if variables["RMQ_A_HOSTS"] != step.hosts || variables["RMQ_A_OLD_HOSTS"] != step.old || routes.Departed(file, "old")["a"] != step.departed {
			t.Errorf("%+v: %v\n%s", step, variables, file)
		}
	}
}

func TestSingleActiveConsumersAreNeverSentToBothClusters(t *testing.T) {
	file := ""
	for home, want := range []string{"new:1", "old:1"} {
		s, plan := relayedSplit([]v1alpha1.SplitHome{v1alpha1.HomeSource, v1alpha1.HomeTarget}[home], v1alpha1.CutoverSwitching)
		plan.Queues[0].Arguments = map[string]any{"x-single-active-consumer": true}
		layouts := Layouts(s, plan, routes.Where{Name: "old", Hosts: []string{"old:1"}},
			map[string]routes.Where{"n/a": {Name: "a", Hosts: []string{"new:1"}}})
		var err error
		if file, err = routes.Combined(file, layouts["/"], nil); err != nil {
			t.Fatal(err)
		}
		if variables, _ := routes.Variables([]string{file}); len(variables) != 1 || variables["RMQ_A_HOSTS"] != want {
			t.Errorf("while the class switches to %s, the variables are %v", want, variables)
		}
	}
}

func TestTheEngineOfASplit(t *testing.T) {
	moved, relayed := relayedSplit(v1alpha1.HomeTarget, v1alpha1.CutoverSettled)
	fresh, plain := &v1alpha1.ClusterSplit{}, &split.Plan{}
	for name, c := range map[string]struct{ got, want Engine }{
		"no plan":                         {EngineOf(fresh, nil, nil), Migrations},
		"a new plan adds relays":          {EngineOf(fresh, plain, relayed), Relays},
		"a new plan drops unused relays":  {EngineOf(fresh, relayed, plain), Migrations},
		"the source cannot be read":       {EngineOf(fresh, relayed, nil), Relays},
		"the approved plan has been lost": {EngineOf(moved, nil, nil), Relays},
	} {
		if c.got != c.want {
			t.Errorf("%s: engine %d, want %d", name, c.got, c.want)
		}
	}
}

func TestAlias(t *testing.T) {
	for host, want := range map[string]string{
		"Rabbit.example.org:5671": "rabbit.example.org", "old.legacy.svc:5672": "old.legacy.svc.k8s", "old": "old.n.svc.k8s",
	} {
		if got := Alias([]string{host}, "n", "k8s"); got != want {
			t.Errorf("%s: %s", host, got)
		}
	}
}

func TestServiceFaults(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.StartTLS()
	defer server.Close()
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	s, _ := relayedSplit(v1alpha1.HomeSource, v1alpha1.CutoverSettled)
	for _, c := range []struct {
		host string
		tls  *v1alpha1.TLSSpec
		want string
	}{
		{"old:5672", nil, ""},
		{"old", &v1alpha1.TLSSpec{}, ""},
		{"192.0.2.1:5672", nil, "a DNS name"},
		{"old:30672", nil, "port 5672"},
		{"old:5672", &v1alpha1.TLSSpec{Required: true}, "the target requires TLS"},
		{"old:5671", nil, "no spec.tls"},
		{"old:5671", &v1alpha1.TLSSpec{}, "must name s-a.n.svc"},
	} {
		target := &v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{TLS: c.tls}}
		got := ServiceFault(s, "a", routes.Where{Hosts: []string{c.host}}, target, certificate)
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestAnApprovedPlanFollowsTheVHostsWithoutQueues(t *testing.T) {
	approved, now := &split.Plan{Hash: "1", WithoutQueues: []string{"deleted", "kept", "lost"}}, &split.Plan{WithoutQueues: []string{"new"}}
	source := definitions.Document{Exchanges: []broker.Exchange{{VHost: "kept"}, {VHost: "new"}}}
	mayLeave := func(vhost string) bool { return vhost != "lost" }
	for prepared, want := range map[bool]string{false: "kept lost", true: "kept lost new"} {
		got := FollowVHosts(approved, now, source, prepared, mayLeave)
		if strings.Join(got.WithoutQueues, " ") != want || got.Hash != "1" || FollowVHosts(got, now, source, prepared, mayLeave) != nil {
			t.Errorf("prepared is %t: %+v", prepared, got)
		}
	}
}
