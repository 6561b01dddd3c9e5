package management_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

// clientOf is a client over the loopback network.
func clientOf(t *testing.T, server *brokertest.Server, options management.Options) broker.Client {
	t.Helper()
	connector := management.NewConnector(options)
	t.Cleanup(func() { connector.Forget("test") })
	client, err := connector.Connect(server.Target("test"))
	if err != nil {
		t.Fatal(err)
	}
	return client
}

func clientAt(t *testing.T, address string, options management.Options) broker.Client {
	t.Helper()
	options.RetryPause = time.Millisecond
	client, err := management.NewConnector(options).Connect(broker.Target{Key: "test", URL: address, Username: "u", Password: "hunter2"})
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// A redirect must not be followed: its path is not the one that was escaped.
func TestRedirectsAreNotFollowed(t *testing.T) {
	followed := false
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/elsewhere" {
			followed = true
			return
		}
		http.Redirect(w, r, "/elsewhere", http.StatusTemporaryRedirect)
	}))
	defer server.Close()
	client := clientAt(t, server.URL, management.Options{})
	for what, err := range map[string]error{
		"delete": client.DeletePolicy(t.Context(), "/", "p"),
		"put":    client.PutVHost(t.Context(), "v"),
	} {
		if broker.KindOf(err) != broker.Unavailable || !strings.Contains(err.Error(), "redirects are not followed") {
			t.Errorf("%s: got %v", what, err)
		}
	}
	if followed {
		t.Error("a redirect was followed")
	}
}

// Answers that are no answers of a broker must not become empty lists.
func TestNonsenseIsUnavailable(t *testing.T) {
	for name, body := range map[string]string{
		"HTML": "<html>welcome</html>", "empty": "", "half": `[{"name":"a"`, "object": `{"name":"a","vhost":"/"}`,
		"list": `[]`, "null": "null", "page without counts": `{"items":[]}`, "other vhost": `{"items":[{"vhost":"other","name":"a"}],"page_count":1,"total_count":1}`,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(body)) }))
		queues, err := clientAt(t, server.URL, management.Options{}).Queues(t.Context(), "/")
		if broker.KindOf(err) != broker.Unavailable {
			t.Errorf("%s: got %v, %v", name, queues, err)
		}
		server.Close()
	}
}

// That there is no alarm is only what a broker says: a load balancer's 503, or an answer of something else, is none.
func TestAlarmsAreOnlyTheBrokersWord(t *testing.T) {
	for name, c := range map[string]struct {
		status int
		body   string
		alarms string // "error" for none that is known
	}{
		"none":            {200, `{"status":"ok"}`, ""},
		"two":             {503, `{"status":"failed","reason":"There are alarms","alarms":[{"node":"a@b","resource":"memory"},{"node":"c@d","resource":"disk space"}]}`, "[{a@b memory} {c@d disk space}]"},
		"a load balancer": {503, `Service Unavailable`, "error"},
		"failed of what":  {503, `{"status":"failed","reason":"?"}`, "error"},
		"nothing":         {200, ``, "error"},
		"something else":  {200, `{}`, "error"},
		"not allowed":     {401, `{"error":"not_authorised","reason":"Not_Authorized"}`, "error"},
		"not there":       {404, `{"error":"Object Not Found","reason":"Not Found"}`, "error"},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/api/health/checks/alarms" {
				t.Errorf("asked %s", r.URL.Path)
			}
			w.Header().Set("Vary", "origin") // as every handler of the broker does
			w.WriteHeader(c.status)
			_, _ = w.Write([]byte(c.body))
		}))
		alarms, err := clientAt(t, server.URL, management.Options{}).Alarms(t.Context())
		got := ""
		switch {
		case err != nil:
			got = "error"
		case len(alarms) > 0:
			got = fmt.Sprint(alarms)
		}
		if got != c.alarms {
			t.Errorf("%s: got %v, %v", name, alarms, err)
		}
		server.Close()
	}
}

// Whether a node is quorum critical is only what the node itself says, in either of two forms.
func TestQuorumCriticalIsSaidByTheNode(t *testing.T) {
	for name, c := range map[string]struct {
		status   int
		body     string
		critical bool
		fails    bool
	}{
		"it is not":       {200, `{"status":"ok"}`, false, false},
		"it is":           {503, `{"status":"failed","reason":"There are quorum queues","queues":[{"name":"q"}]}`, true, false},
		"a load balancer": {503, `Service Unavailable`, false, true},
		"something else":  {200, `{}`, false, true},
		"not allowed":     {401, `{"error":"not_authorised","reason":"Not_Authorized"}`, false, true},
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if host, _, _ := net.SplitHostPort(r.Host); r.URL.Path != "/api/health/checks/node-is-quorum-critical" || host != "localhost" {
				t.Errorf("asked %s of %s", r.URL.Path, r.Host)
			}
			w.WriteHeader(c.status)
			_, _ = w.Write([]byte(c.body))
		}))
		critical, err := clientAt(t, server.URL, management.Options{}).QuorumCritical(t.Context(), "localhost")
		if critical != c.critical || (err != nil) != c.fails {
			t.Errorf("%s: got %v, %v", name, critical, err)
		}
		server.Close()
	}
}

func TestPoliciesOfAnotherVHostAreRefused(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte(`[{"vhost":"a/b","name":"p","pattern":".","definition":{},"priority":0,"apply-to":"all"}]`))
	}))
	defer server.Close()
	if got, err := clientAt(t, server.URL, management.Options{}).Policies(t.Context(), "v"); broker.KindOf(err) != broker.Unavailable {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestUnaddressableNamesAreRefusedBeforeTheCall(t *testing.T) {
	server := brokertest.New(t, brokertest.V4)
	client := clientOf(t, server, management.Options{})
	for _, name := range []string{"", ".", "..", "\xff"} {
		err := client.DeletePolicy(t.Context(), "/", name)
		if broker.KindOf(err) != broker.Invalid {
			t.Errorf("%q: got %v", name, err)
		}
	}
	if requests := server.Requests(); len(requests) != 0 {
		t.Errorf("the broker was asked: %v", requests)
	}
}

// Up to 4.1 a missing policy name means none, except on a queue whose node is down.
func TestPolicyOfAQueueThatIsDownIsUnknown(t *testing.T) {
	server := brokertest.New(t, brokertest.V3)
	server.AddQueue(broker.Queue{VHost: "v", Name: "down", State: "down"})
	server.AddQueue(broker.Queue{VHost: "v", Name: "up"})
	queues, err := clientOf(t, server, management.Options{}).Queues(t.Context(), "v", broker.WithoutCounts)
	if err != nil {
		t.Fatal(err)
	}
	if down := queues[0]; down.Policy != nil || down.EffectiveDefinition != nil || down.OperatorPolicy != nil {
		t.Errorf("got %+v", down)
	}
	if up := queues[1]; up.Policy == nil || *up.Policy != "" || up.EffectiveDefinition == nil {
		t.Errorf("got %+v", up)
	}
}

func TestRuntime(t *testing.T) {
	server := brokertest.New(t, brokertest.V4)
	eight, four := 8, 4
	server.SetRuntime(broker.Runtime{Schedulers: &eight, SchedulersOnline: &four})
	connector := management.NewConnector(management.Options{})
	got, err := connector.Runtime(t.Context(), server.URL(), "")
	if err != nil || *got.Schedulers != 8 || *got.SchedulersOnline != 4 {
		t.Errorf("got %+v, %v", got, err)
	}
	gibi, no, yes := int64(1<<30), false, true
	server.SetRuntime(broker.Runtime{MemoryUsed: &gibi, MemoryLimit: &gibi, DiskFreeLimit: &gibi, MemoryAlarm: &no, DiskAlarm: &yes})
	if got, err = connector.Runtime(t.Context(), server.URL(), ""); err != nil || *got.MemoryUsed != gibi || *got.MemoryLimit != gibi ||
		*got.DiskFreeLimit != gibi || *got.MemoryAlarm || !*got.DiskAlarm || got.Schedulers != nil {
		t.Errorf("got %+v, %v", got, err)
	}
	cpu, wall := int64(3000), int64(4000)
	for _, version := range []string{brokertest.V3, brokertest.V4} { // which name these two differently
		of := brokertest.New(t, version)
		of.SetRuntime(broker.Runtime{CPUTime: &cpu, WallTime: &wall})
		if got, err = connector.Runtime(t.Context(), of.URL(), ""); err != nil || got.CPUTime == nil || *got.CPUTime != cpu || got.WallTime == nil || *got.WallTime != wall {
			t.Errorf("%s: got %+v, %v", version, got, err)
		}
	}
	server.SetRuntime(broker.Runtime{Schedulers: &eight})
	if got, err = connector.Runtime(t.Context(), server.URL(), ""); err != nil || got.SchedulersOnline != nil {
		t.Errorf("an absent series: got %+v, %v", got, err)
	}
	server.FailNext(1, 503)
	if _, err = connector.Runtime(t.Context(), server.URL(), ""); broker.KindOf(err) != broker.Unavailable {
		t.Errorf("got %v", err)
	}
	if _, err = connector.Runtime(t.Context(), "http://user:hunter2@host", ""); broker.KindOf(err) != broker.Invalid || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("got %v", err)
	}
}
