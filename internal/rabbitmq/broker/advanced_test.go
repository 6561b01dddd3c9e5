package broker

import (
	"strings"
	"testing"
)

func TestAdvancedConfig(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"empty", "[].", ""},
		{"all that there is", `%% a comment
[{rabbit, [{tcp_listen_options, [{backlog, 4096}, {nodelay, true}, binary]}, {'quoted atom', "a" "b\"c"},
   {numbers, [-1, +2, 16#FF, 1.5, 2.5e-3, 1_000, $a, $\n, $ ]}, {binary, <<"é"/utf8, 1, 2>>}, {empty, <<>>}, {map, #{a => 1, "b" => {}}}, {tail, [a|b]}]},
 {kernel, [{logger, [{handler, default, undefined, #{}}]}, {net_ticktime, 60}]},
 {rabbitmq_shovel, [{shovels, []}]}].
% the end`, ""},
		{"no full stop", "[{rabbit, []}]", `line 1: "." is missing before the end`},
		{"unbalanced", "[{rabbit, [{a, 1}\n}].", `line 2: "]" is missing before "}]."`},
		{"a comma too many", "[{rabbit, [{a, 1},]}].", `a term cannot begin with "]}]."`},
		{"a variable", "[{rabbit, [{a, Value}]}].", "Value}]}].\" is a variable"},
		{"a call", "[{rabbit, [{a, list_to_binary(\"x\")}]}].", `"}" is missing before "(`},
		{"an open string", "[{rabbit, [{a, \"x}]}].", "is not closed"},
		{"an open comment is none", "[]. % more", ""},
		{"two terms", "[]. [].", "after the full stop"},
		{"a number and letters", "[{rabbit, [{a, 12x}]}].", `"12x" is not a number`},
		{"not UTF-8", "[{rabbit, [{a, \"\xff\"}]}].", "not UTF-8"},
		{"no list", "{rabbit, []}.", "list of applications"},
		{"no settings", "[rabbit].", "{application, [settings]}"},
		{"a setting without a value", "[{rabbit, [{backlog}]}].", "not a {key, value}"},
		{"twice", "[{rabbit, []}, {rabbit, []}].", "twice"},
		{"the rabbitmq.conf form", "log.console.level = debug", "after the full stop"},
		{"Warren's", "[{rabbit, [{vm_memory_high_watermark, 0.4}]}].", "memory.highWatermark"},
		{"Warren's port", "[{rabbit, [{tcp_listeners, [5673]}]}].", "probes and Services"},
		{"hipe", "[{rabbit, [{hipe_compile, true}]}].", "has no effect"},
		{"a password", `[{rabbitmq_auth_backend_ldap, [{dn_lookup_bind, {"cn", "x"}}, {ssl_options, [{password, "secret"}]}]}].`, "ssl_options contains a password"},
		{"too deep", "[{rabbit, [{a, " + strings.Repeat("[", 100) + strings.Repeat("]", 100) + "}]}].", "nested"},
		{"nothing", "", "cannot begin with the end"},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := strings.Join(capabilitiesOf(t, "4.3.6").AdvancedFaults(c.text), "\n")
			if c.want == "" && got != "" || !strings.Contains(got, c.want) {
				t.Errorf("%q, want %q", got, c.want)
			}
			if strings.Contains(got, "secret\"") {
				t.Errorf("the secret is shown: %q", got)
			}
		})
	}
}

func FuzzTerms(f *testing.F) {
	for _, text := range []string{"[].", "[{a, <<\"x\">>}].", "$", "'", "#{", "-", "[{a,1.}].", "\x00"} {
		f.Add(text)
	}
	f.Fuzz(func(_ *testing.T, text string) { _, _ = parseTerm(text) }) // it ends, and nothing but its own fault is thrown
}
