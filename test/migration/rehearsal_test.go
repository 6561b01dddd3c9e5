//go:build broker && (!suite || suite_versions_long)

package migration

import (
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// provider is a proxy in front of a management API, which changes what passes as a hosting provider may.
type provider struct {
	mu sync.Mutex
	// disguise replaces texts in the overview.
	disguise *strings.Replacer
	// mirrors adds ha-mode to every policy that could apply to a classic queue.
	mirrors      bool
	policyWrites atomic.Int32
}

func (p *provider) pretend(oldNew ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.disguise = strings.NewReplacer(oldNew...)
}

func (p *provider) front(t *testing.T, b brokers.Broker) *brokers.Broker {
	at, err := url.Parse(b.Management)
	must(t, err)
	server := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(at)
		r.Out.Header.Set("Accept-Encoding", "identity")
		if r.In.Method == http.MethodPut && strings.HasPrefix(r.In.URL.Path, "/api/policies/") {
			p.putPolicy(r.Out)
		}
	}, ModifyResponse: func(r *http.Response) error {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.disguise == nil || r.Request.URL.Path != "/api/overview" {
			return nil
		}
		text, err := io.ReadAll(r.Body)
		r.Body, r.ContentLength = io.NopCloser(strings.NewReader(p.disguise.Replace(string(text)))), -1
		r.Header.Del("Content-Length")
		return err
	}})
	t.Cleanup(server.Close)
	b.Management = server.URL
	return &b
}

func (p *provider) putPolicy(r *http.Request) {
	p.policyWrites.Add(1)
	var policy map[string]any
	text, _ := io.ReadAll(r.Body) // the broker rejects what is missing
	if json.Unmarshal(text, &policy) == nil && p.mirrors && policy["apply-to"] != string(broker.ApplyToQuorumQueues) {
		maps.Copy(policy["definition"].(map[string]any), map[string]any{"ha-mode": "all", "ha-sync-mode": "automatic"})
		text, _ = json.Marshal(policy)
	}
	r.Body, r.ContentLength = io.NopCloser(bytes.NewReader(text)), int64(len(text))
}

func lockOperatorPolicies(t *testing.T, b *brokers.Broker) {
	t.Helper()
	_, err := b.Run("rabbitmqctl", "eval", "application:set_env(rabbitmq_management, restrictions, [{operator_policy_changes, [{disabled, true}]}]).")
	must(t, err)
}

// A source as Amazon MQ sets it up locks operator policies, has one of its own, and adds keys to every policy. An operator policy with
// a limit blocks the plan. Without it, the split moves and rolls back, and writes no policy once it has settled.
func TestVersionsOfAHostedSource(t *testing.T) {
	versionsLong(t)
	hosted := &provider{mirrors: true}
	s := newTrip(t, "hosted", layout{source: "3.13.7", target: "4.1.3", plugins: allPlugins, sourcePlugins: allPlugins,
		front: func(cluster string, b brokers.Broker) *brokers.Broker {
			if cluster == source {
				return hosted.front(t, b)
			}
			return &b
		}}, *shop(t))
	operatorPolicy := func(definition string) {
		_, err := s.brokers[source].Run("rabbitmqctl", "set_operator_policy", "-p", "hosted", "--apply-to", "classic_queues", "provider", ".*", definition)
		must(t, err)
	}
	lockOperatorPolicies(t, s.brokers[source])
	operatorPolicy(`{"ha-mode": "all", "max-length": 100000}`)
	s.apply()
	s.awaitCondition(v1alpha1.ConditionExecutable, metav1.ConditionFalse, v1alpha1.ReasonInTheWay, string(split.OperatorPoliciesLocked), "max-length")
	s.remove()
	operatorPolicy(`{"ha-mode": "all"}`)
	s.there(func() {})
	before := hosted.policyWrites.Load()
	sleep(t.Context(), 20*time.Second) // four poll intervals in which nothing is to happen
	if writes := hosted.policyWrites.Load() - before; writes > 0 {
		t.Errorf("Warren wrote %d policies after the split had settled", writes)
	}
	s.back()
	cleanLogs(t, slices.Collect(maps.Values(s.brokers))...)
}

// Faults that no plan can see stop a split in its rehearsal, before anything switches: brokers that hide what they reject, and a network
// that is cut in one direction. The operator is killed in the middle of a rehearsal. Without the faults, the split proceeds by itself.
func TestVersionsThatARehearsalFindsOut(t *testing.T) {
	versionsLong(t)
	fronts := map[string]*provider{source: {}, "a": {}}
	s := newTrip(t, "rehearsal", layout{source: "3.13.7", target: "4.1.3", plugins: allPlugins, sourcePlugins: split.FederationPlugins,
		front: func(cluster string, b brokers.Broker) *brokers.Broker { return fronts[cluster].front(t, b) }}, *shop(t))
	from := s.pairs[0].split
	for _, v := range []*tenant{from, s.pairs[0].untouched} { // it would need an outbox
		must(t, v.api.DeleteQueue(t.Context(), v.vhost, "a.sessions"))
		v.queue("a.sessions", nil, "events", "session.*")
	}
	s.has.Queues[slices.IndexFunc(s.has.Queues, func(q broker.Queue) bool { return q.Name == "a.sessions" })].Arguments = nil
	channel, done := from.channel()
	defer done()
	q, err := channel.QueueDeclare("", false, true, true, false, nil)
	must(t, err)
	must(t, channel.QueueBind(q.Name, "", "notices", false, nil))
	lockOperatorPolicies(t, s.brokers[source])
	fronts[source].pretend(`"is_op_policy_updating_enabled":false`, `"is_op_policy_updating_enabled":true`)
	s.there(func() {
		s.failsRehearsal("put operator policy", "disallow")
		fronts[source].pretend()
		s.lines[source].Cut()
		s.failsRehearsal("old", "did not arrive")
		s.lines[source].Mend()
		s.lines["a"].Cut()
		s.failsRehearsal("the federation link", "did not arrive")
		until(t, "the next rehearsal has begun", func() bool { return len(s.scratch()) > 0 })
		s.operator.Kill()
		s.program.start()
		s.await("the operator rehearses again", func(now *v1alpha1.ClusterSplitStatus) bool { return !failedWith(now.Conditions, nil) })
		s.failsRehearsal("the federation link", "did not arrive")
		s.lines["a"].Mend()
	})
	s.noScratch()
}

// A target of 4.1 that reports 4.2.5 gets the shovel argument that it rejects. The rehearsal quotes it, in a split and in a migration.
func TestVersionsThatABrokerMisreports(t *testing.T) {
	versionsLong(t)
	target := &provider{}
	target.pretend(`"rabbitmq_version":"4.1.3"`, `"rabbitmq_version":"4.2.5"`)
	var disguised *brokers.Broker
	s := newTrip(t, "misreported", layout{source: "3.13.7", target: "4.1.3", plugins: allPlugins, sourcePlugins: allPlugins,
		front: func(cluster string, b brokers.Broker) *brokers.Broker {
			if cluster == source {
				return &b
			}
			disguised = target.front(t, b)
			return disguised
		}}, *shop(t))
	s.apply()
	s.approve()
	s.failsRehearsal("put shovel", broker.CancelOnFailover)
	s.remove()
	s.noScratch()
	t.Run("migration", func(t *testing.T) {
		migrates(t, s.brokers[source], disguised, 20, func(m *move) {
			m.failsRehearsal("put shovel", broker.CancelOnFailover)
			target.pretend()
		})
	})
}

// The nodes of the target do not trust the certificate of the source.
func TestVersionsWithAnUntrustedCertificate(t *testing.T) {
	versionsLong(t)
	old := startNode(t, "3.13.7", "untrusted-old", nil, "--tls", certificates(t))
	from := newTenant(t, old, "untrusted")
	to := newTenant(t, startNode(t, "4.1.3", "untrusted-new", split.ShovelPlugins, "--tls", certificates(t)), "untrusted")
	from.queue("q", nil)
	from.target.Hosts, from.target.TLS, to.target.AuthoritiesFile = named(hostOf(old.AMQPS)), true, "/etc/rabbitmq/ca.pem"
	m := newMove(from, to, "q")
	m.apply()
	m.failsRehearsal("did not arrive", "certificate")
	m.remove()
	if left := append(from.helpers(), to.helpers()...); len(left) > 0 {
		t.Errorf("left on the brokers: %v", left)
	}
}

func failedWith(conditions []metav1.Condition, texts []string) bool {
	c := meta.FindStatusCondition(conditions, v1alpha1.ConditionReady)
	return c != nil && c.Reason == v1alpha1.ReasonRehearsalFailed &&
		!slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(c.Message, text) })
}

// failsRehearsal waits until Ready quotes a failure, and checks that no class has a home or a link by then.
func (m *mesh) failsRehearsal(texts ...string) {
	m.t.Helper()
	m.await("the rehearsal fails with "+strings.Join(texts, " and "), func(s *v1alpha1.ClusterSplitStatus) bool {
		if leads := m.resolve(m.t.Context(), m.object.Namespace, "a"); len(s.Classes) > 0 || leads != source {
			m.t.Fatalf("the Service leads to %q, and the classes are %+v", leads, s.Classes)
		}
		return failedWith(s.Conditions, texts)
	})
	m.noScratch()
}

func (m *move) failsRehearsal(texts ...string) {
	m.t.Helper()
	m.await("the rehearsal fails with "+strings.Join(texts, " and "), func(s *v1alpha1.QueueMigrationStatus) bool {
		if strings.Trim(s.Ledger, ".") != "" {
			m.t.Fatalf("it has begun: %s", s.Ledger)
		}
		return failedWith(s.Conditions, texts)
	})
}

// scratch lists what the split's rehearsals have on any cluster.
func (m *mesh) scratch() (names []string) {
	for cluster, b := range m.brokers {
		has, err := admin(m.t, b).Definitions(m.t.Context())
		must(m.t, err)
		for _, name := range scratchName.FindAllString(string(has), -1) {
			if relay.Scratch(m.object).Owns(name) {
				names = append(names, name+" on "+cluster)
			}
		}
	}
	return names
}

var scratchName = regexp.MustCompile(`warren-[0-9a-z-]+-rehearsal-[0-9a-z-]+`)

func (m *mesh) noScratch() {
	m.t.Helper()
	if left := m.scratch(); len(left) > 0 {
		m.t.Errorf("a rehearsal has left %v", left)
	}
}
