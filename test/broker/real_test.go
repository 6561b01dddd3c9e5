//go:build broker

package broker_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/test/brokers"
)

func runOnRealBroker(t *testing.T, version, variable string) {
	t.Run("real-"+version, func(t *testing.T) {
		t.Parallel() // each version has a broker of its own
		runContract(t, real(t, version, variable))
	})
}

// between are further versions, which WARREN_BETWEEN names as "3.12.13 4.2.5"; hack/local makes these with packages of conda-forge.
func between() []string { return strings.Fields(os.Getenv("WARREN_BETWEEN")) }

// noPlugin is one that no image has.
const noPlugin = "warren_no_plugin"

const plugins = noPlugin + ",rabbitmq_peer_discovery_k8s,rabbitmq_management,rabbitmq_prometheus,rabbitmq_federation," +
	"rabbitmq_federation_management,rabbitmq_sharding,rabbitmq_shovel,rabbitmq_shovel_management"

func real(t *testing.T, version, variable string) *subject {
	t.Helper()
	at, err := brokers.FromVariable(os.Getenv(variable))
	if err != nil {
		t.Fatalf("%s: %v", variable, err)
	}
	if at == nil {
		at = startLocal(t, version)
	}
	s := newSubject(t, version)
	s.url, s.prometheus, s.username, s.password = at.Management, at.Prometheus, at.Username, at.Password
	s.amqp = at.AMQP[strings.LastIndex(at.AMQP, "@")+1:]
	s.setStatistics = func(t *testing.T, on bool) {
		t.Helper()
		const set = "application:set_env(rabbitmq_management_agent, disable_metrics_collector, %v)."
		if _, err := at.Run("rabbitmqctl", "eval", fmt.Sprintf(set, !on)); err != nil {
			t.Fatal(err)
		}
	}
	s.lockOperatorPolicies = func(t *testing.T, on bool) {
		t.Helper()
		const set = "application:set_env(rabbitmq_management, restrictions, [{operator_policy_changes, [{disabled, %v}]}])."
		_, err := at.Run("rabbitmqctl", "eval", fmt.Sprintf(set, on))
		must(t, err)
	}
	s.leaks = func(t *testing.T) int {
		t.Helper()
		if at.Dir == "" { // the log of a broker that runs elsewhere cannot be read
			return 0
		}
		log, err := os.ReadFile(filepath.Join(at.Dir, "log"))
		must(t, err)
		return strings.Count(string(log), "Basic ")
	}
	s.restart = func(t *testing.T) {
		t.Helper()
		must(t, at.Restart())
	}
	s.hold = func(t *testing.T, vhost, queue string, n int) {
		t.Helper()
		channel := dial(t, at.AMQP, vhost)
		must(t, channel.Qos(n, 0, false))
		deliveries, err := channel.Consume(queue, "holder", false, false, false, false, nil)
		must(t, err)
		for range n {
			if _, got := <-deliveries; !got {
				t.Fatalf("queue %q gave less than %d messages", queue, n)
			}
		}
	}
	s.suspend = func(t *testing.T, vhost, queue string, on bool) {
		t.Helper()
		verb := map[bool]string{true: "suspend", false: "resume"}[on]
		const code = `{ok, Q} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"%s">>, queue, <<"%s">>)), sys:%s(amqqueue:get_pid(Q)).`
		if _, err := at.Run("rabbitmqctl", "eval", fmt.Sprintf(code, vhost, queue, verb)); err != nil {
			t.Fatal(err)
		}
	}
	s.more = append(proofs(at), part{"proof-a-node-starts-without-a-plugin-that-it-does-not-have", proveUnplugged})
	s.more = append(s.more, part{"survey-of-traffic", func(t *testing.T, s *subject) { testSurveyOfTraffic(t, s, at) }})
	s.more = append(s.more, part{"new-channels-with-confirms", func(t *testing.T, s *subject) { testNewChannelsWithConfirms(t, s, at) }})
	if strings.HasPrefix(version, "4.") { // those before do not say it of a queue
		s.more = append(s.more, part{"proof-a-queue-that-was-half-declared", func(t *testing.T, s *subject) { proveHalfDeclared(t, s, at) }})
	}
	s.forbidden = forbiddenUser
	overview, err := s.client(t).Overview(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := newSubject(t, overview.RabbitMQVersion); got.version.Line() != s.version.Line() {
		t.Fatalf("the broker is %s, want the line %s", got.version, s.version.Line())
	} else {
		s.version, s.caps = got.version, got.caps
	}
	return s
}

// proveUnplugged: nothing but this tells that a plugin is missing. All others that are enabled are among the applications.
func proveUnplugged(t *testing.T, s *subject) {
	eventually(t, func() (bool, string) {
		nodes, err := s.client(t).Nodes(t.Context())
		must(t, err)
		got := gate.Unplugged(nodes[0])
		return strings.HasSuffix(got, " does not run "+noPlugin), got
	})
}

func startLocal(t *testing.T, version string) *brokers.Broker {
	t.Helper()
	at, err := brokers.Start(version, fmt.Sprintf("contract-%s-%d", strings.ReplaceAll(version, ".", "-"), os.Getpid()), "--plugins", plugins)
	t.Cleanup(func() {
		if err := at.Stop(); err != nil {
			t.Errorf("the broker is not stopped: %v", err)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	return at
}

// forbiddenUser is a policymaker without permission for any vhost.
func forbiddenUser(t *testing.T, s *subject, _ string) (string, string) {
	t.Helper()
	const name, password = prefix + "stranger", "a stranger's password"
	if status, reply := s.raw(t, http.MethodPut, "/api/users/"+name, `{"password":"`+password+`","tags":"policymaker"}`); status/100 != 2 {
		t.Fatalf("make a user: %d %v", status, reply)
	}
	t.Cleanup(func() { s.raw(t, http.MethodDelete, "/api/users/"+name, "") })
	return name, password
}
