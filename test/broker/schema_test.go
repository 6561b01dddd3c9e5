//go:build broker

package broker_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// proveConfigKeys: the keys that Warren knows are those that the node knows. A key too many is a crash loop; one that is missing
// cannot be used.
func proveConfigKeys(at *brokers.Broker) func(*testing.T, *subject) {
	return func(t *testing.T, s *subject) {
		keys, err := at.ConfigKeys()
		must(t, err)
		for _, key := range keys {
			if fault := s.caps.ConfigFault(key.Pattern, []string{key.Owner}, false); fault != "" && !refusedAnyway(s.caps, key.Pattern) {
				t.Errorf("the node knows %s of %s: %s", key.Pattern, key.Owner, fault)
			}
		}
		table, err := os.ReadFile("../../internal/rabbitmq/broker/configkeys.txt")
		must(t, err)
		for line := range strings.Lines(string(table)) {
			words := strings.Fields(line)
			knows := slices.ContainsFunc(keys, func(key brokers.ConfigKey) bool { return key.Covers(words[0]) })
			if !knows && s.caps.ConfigFault(words[0], []string{words[1]}, false) == "" {
				t.Errorf("the node does not know %s of %s", words[0], words[1])
			}
		}
	}
}

// refusedAnyway tells whether a key is refused for what it is, and not because the version does not know it.
func refusedAnyway(c broker.Capabilities, key string) bool {
	fault := c.ConfigFault(key, nil, true)
	return (fault != "" && !strings.Contains(fault, "does not support the key")) || !c.MirroredQueues && strings.Contains(key, ".ha_")
}

// proveConfigChanges: of the lines that differ between versions, the node accepts those that Warren accepts, and their translations.
func proveConfigChanges(at *brokers.Broker) func(*testing.T, *subject) {
	return func(t *testing.T, s *subject) {
		lines := []broker.ConfigLine{
			{Key: "mqtt.subscription_ttl", Value: "90500"}, {Key: "mqtt.subscription_ttl", Value: "undefined"},
			{Key: "mqtt.default_user", Value: "a"}, {Key: "management.enable_uaa", Value: "true"}, {Key: "max_connections", Value: "9"},
			{Key: "classic_queue.default_version", Value: "1"}, {Key: "classic_queue.default_version", Value: "2"},
		}
		for _, line := range lines {
			if renamed, ok := s.caps.Renamed(line); ok {
				lines = append(lines, renamed)
			}
		}
		var texts []string
		for _, line := range lines {
			texts = append(texts, fmt.Sprintf(`<<"%s = %s\n">>`, line.Key, line.Value))
		}
		answer, err := at.Run("rabbitmqctl", "-q", "eval", fmt.Sprintf(`
{ok, Path} = application:get_env(rabbit, plugins_dir),
Schema = cuttlefish_schema:files(lists:append([filelib:wildcard(Dir ++ "/*/priv/schema/*.schema") || Dir <- string:tokens(Path, ":")])),
Accepted = [is_list(cuttlefish_generator:map(Schema, conf_parse:parse(Text))) || Text <- [%s]],
io:format("accepted:~s~n", [[[" ", atom_to_list(A)] || A <- Accepted]]), ok.`, strings.Join(texts, ",")))
		must(t, err)
		_, verdicts, _ := strings.Cut(string(answer), "accepted:")
		accepted := strings.Fields(verdicts)
		if len(accepted) < len(lines) {
			t.Fatalf("the node answers %s", answer)
		}
		for i, line := range lines {
			fault := s.caps.ConfigFault(line.Key, []string{"rabbitmq_management", "rabbitmq_mqtt"}, false) + s.caps.ValueFault(line)
			if accepted[i] != fmt.Sprint(fault == "") {
				t.Errorf("%s = %s: the node accepts it: %s; Warren reports %q", line.Key, line.Value, accepted[i], fault)
			}
		}
	}
}

// proveConfigValues: what Warren writes is what the node reads; what it refuses the node cuts off, or does not start with.
func proveConfigValues(at *brokers.Broker) func(*testing.T, *subject) {
	values := []string{"plain", "a#b", "a # b", "#", "'a#b'", "it's", "it's #1", "'x'y", "'a''b'", "'''a", "'", "'x", `a\#b`, `"a#b"`, "a = b"}
	return func(t *testing.T, s *subject) {
		var texts, faults []string
		for _, value := range values {
			text, fault := s.caps.ConfigText("k", value)
			if fault != "" {
				text = value
			}
			texts, faults = append(texts, `<<"k = `+strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text)+`\n">>`), append(faults, fault)
		}
		answer, err := at.Run("rabbitmqctl", "-q", "eval", fmt.Sprintf(
			`[case conf_parse:parse(T) of [{["k"], V}] -> io:format("read <~s>~n", [V]); _ -> io:format("refused~n") end || T <- [%s]], ok.`, strings.Join(texts, ",")))
		must(t, err)
		got := strings.Split(string(answer), "\n")
		for i, value := range values {
			want := "read <" + value + ">"
			if s.caps.QuotedConfigValues && value == "'a#b'" {
				want = "read <a#b>"
			}
			if is := got[i] == want; is != (faults[i] == "") {
				t.Errorf("%s stands in the file as %s (refused: %q): %s", value, texts[i], faults[i], got[i])
			}
		}
	}
}

// proveAdvancedConfig: what Warren takes for an Erlang term the node reads as one, and what it refuses the node does not read.
func proveAdvancedConfig(at *brokers.Broker) func(*testing.T, *subject) {
	terms := []string{
		`[].`, `[{rabbit, [{tcp_listen_options, [binary, {backlog, 4096}]}]}].`, `[{rabbit, [{'quoted atom', "a" "b\"c"}]}].`,
		`[{a, [{n, [-1, +2, 16#FF, 1.5, 2.5e-3, 1_000, $a, $\n]}]}].`, `[{a, [{b, <<"x", 1, 2>>}, {c, <<"x"/utf8>>}, {d, <<>>}]}].`, `[{a, [{m, #{a => 1, "b" => {}}}]}].`,
		`[{a, [{t, [a|b]}]}]. % end`, `[{a, []}]`, `[{a, [{b, 1}}].`, `[{a, [{b, 1},]}].`, `[{a, [{b, Value}]}].`, `[{a, [{b, f(1)}]}].`, `[{a, [{b, "x}]}].`,
		`[{a, [{b, 12x}]}].`, `[{a, [{b, 1.}]}].`, `[{a, [{b, 1e5}]}].`, `[{a, [{b, A}]}].`, `[{a, [{b, 1 + 1}]}].`, `[{a, [{b, #{a = 1}}]}].`, `[{a, [{b, 'x}]}].`, `[{a, [{b, and}]}].`, `[{a, [{b, c@d_1}]}].`,
		`[{a, [{b, 99#1}]}].`, `[{a, [{b, 2#3}]}].`, `[{a, [{b, 1__0}]}].`, `[{a, [{b, <<"x":8>>}]}].`,
	}
	return func(t *testing.T, s *subject) {
		var texts []string
		for _, text := range terms {
			texts = append(texts, `"`+strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text)+`"`)
		}
		answer, err := at.Run("rabbitmqctl", "-q", "eval", fmt.Sprintf(
			`[case erl_scan:string(T) of {ok, Ts, _} -> case erl_parse:parse_term(Ts) of {ok, _} -> io:format("read~n"); _ -> io:format("not~n") end; _ -> io:format("not~n") end || T <- [%s]], ok.`,
			strings.Join(texts, ",")))
		must(t, err)
		got := strings.Split(string(answer), "\n")
		for i, text := range terms {
			faults := s.caps.AdvancedFaults(text)
			if reads := got[i] == "read"; reads != (len(faults) == 0) {
				t.Errorf("%s: the node reads it: %v; Warren says %q", text, reads, faults)
			}
		}
	}
}

// proveInetConfig: Erlang takes each configuration of its name resolver that Warren takes, and complains of each that Warren refuses.
func proveInetConfig(at *brokers.Broker) func(*testing.T, *subject) {
	texts := []string{
		`{host, {10,0,0,1}, ["ldap", "ldap.corp"]}. {domain, "corp"}. {alt_nameserver, {0,0,0,0,0,0,0,1}}.
{lookup, [file, native, dns]}. {cache_size, 10}. {cache_refresh, 1000}. {timeout, 5000}. {retry, 2}. {servfail_retry_timeout, 100}. {usevc, true}. {edns, 0}. {udp_payload_size, 1400}.`,
		`{edns, false}.`, `{cache_size, 0}. {servfail_retry_timeout, 0}.`, `{timeout, soon}.`, `{timeouts, 1}.`, `{timeout, 1, 2}.`, `{alt_nameserver, "10.0.0.10"}.`, `{usevc, 1}.`, `{timeout, 1}`,
		`{timeout, 0}.`, `{timeout, 1}.{retry, 1}.`, `{alt_nameserver, {256,0,0,1}}.`, `{host, {10,0,0,1}, []}.`, `{udp_payload_size, 100}.`, `{domain, "a b"}.`,
	}
	return func(t *testing.T, _ *subject) {
		for _, text := range texts {
			out, err := at.Run("sh", "-c", `printf '%s\n' "$1" > /tmp/inetrc; ERL_INETRC=/tmp/inetrc erl -noinput -eval 'halt().' 2>&1`, "sh", text)
			must(t, err)
			if faults := broker.InetConfigFaults(text); strings.Contains(string(out), "inet_config") != (len(faults) > 0) {
				t.Errorf("%s: Erlang says %q, Warren %q", text, out, faults)
			}
		}
	}
}

// proveConnections: the node takes the lines that limit connections, and they mean what Warren says.
func proveConnections(at *brokers.Broker) func(*testing.T, *subject) {
	return func(t *testing.T, _ *subject) {
		most := int32(20000)
		lines := tuning.Decide(v1alpha1.WorkloadClusterSpec{Connections: &v1alpha1.ConnectionsSpec{
			MaxPerNode: &most, MaxChannels: 128, ListenBacklog: 4096, HandshakeTimeout: metav1.Duration{Duration: 30 * time.Second},
		}}).Lines
		text := ""
		for _, line := range lines {
			text += line.Key + " = " + line.Value + `\n`
		}
		answer, err := at.Run("rabbitmqctl", "-q", "eval", fmt.Sprintf(`
{ok, Path} = application:get_env(rabbit, plugins_dir),
[Schema] = lists:append([filelib:wildcard(Dir ++ "/rabbit-*/priv/schema/rabbit.schema") || Dir <- string:tokens(Path, ":")]),
Settings = proplists:get_value(rabbit, cuttlefish_generator:map(cuttlefish_schema:files([Schema]), conf_parse:parse(<<"%s">>))),
Of = fun(Keys, In) -> [io:format("~s ~p~n", [Key, proplists:get_value(Key, In)]) || Key <- Keys] end,
Of([channel_max, handshake_timeout], Settings),
Of([backlog], proplists:get_value(tcp_listen_options, Settings)),
io:format("connections ~p~n", [proplists:get_value(connection_max, Settings, proplists:get_value(max_connections, Settings))]), ok.`, text))
		must(t, err)
		for _, want := range []string{"channel_max 128\n", "handshake_timeout 30000\n", "backlog 4096\n", "connections 20000\n"} {
			if !strings.Contains(string(answer), want) {
				t.Errorf("%q is not in %s", want, answer)
			}
		}
	}
}
