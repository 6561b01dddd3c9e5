package broker

import (
	"strings"
	"testing"
)

func TestInetConfig(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"{lookup, [file, dns]}.\n{alt_nameserver, {10,0,0,10}}. % ours\n{timeout, 5000}.", ""},
		{"{nameserver, {10,0,0,10}}.", "the pod's DNS settings"},
		{"{timeout, 5000}.{retry, 2}.", "directly after"},
		{"{timeout, 0}.", "a number of 1 or more"},
		{"{alt_nameserver, {300,0,0,1}}.", "an address"},
		{"{lookup, [file]}.", "native, dns or both"},
		{"{host, {10,0,0,1}, []}.", "a list of strings"},
		{`{host, {10,0,0,1}, ["ldap", "ldap.corp"]}.`, ""},
		{"", "cannot begin with the end"},
		{"{timeout, 5000}", `"." is missing`},
		{"{timeout, soon}.", "timeout takes a number"},
		{"{timeout, 1, 2}.", "takes 1 values, not 2"},
		{"{timeouts, 1}.", `did you mean "timeout"?`},
		{`{alt_nameserver, "10.0.0.10"}.`, "an address of 4 or 8 numbers"},
		{"{lookup, [dns]}.", "own host name"},
		{"{lookup, [file, quark]}.", "native, dns or both"},
		{`{lookup, ["file", "dns"]}.`, "as [file, dns]"},
		{`{"timeout", 5000}.`, "remove the quotes"},
		{"{inet6, true}.", "use network.ipFamilies"},
		{"{hosts_file, \"/etc/hosts\"}.", "is set by Warren"},
		{"clear_hosts.", "node's own host name"},
		{"timeout.", "takes 1 values, not 0"},
		{"{}.", "not a setting"},
	} {
		t.Run(c.text, func(t *testing.T) {
			if got := strings.Join(InetConfigFaults(c.text), "\n"); c.want == "" && got != "" || !strings.Contains(got, c.want) {
				t.Errorf("%q, want %q", got, c.want)
			}
		})
	}
}
