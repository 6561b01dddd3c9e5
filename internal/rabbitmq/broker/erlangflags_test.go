package broker

import (
	"strings"
	"testing"
)

func TestErlangFlagFault(t *testing.T) {
	for flag, want := range map[string]string{
		"+P 2000000": "", "+SDio 20": "", "+sbwt short": "", "+JMsingle true": "", "+MBlmbcs512": "", "-kernel net_ticktime 30": "",
		"-ssl protocol_version ['tlsv1.3']": "",

		"+S 4:4": "erlang.schedulers", "+S4": "erlang.schedulers", "+SP 50": "erlang.schedulers", "+stbt db": "erlang.bindType",
		"+sbt u": "erlang.bindType", "+Q 1024": "connections", "-kernel inet_dist_listen_min 1": "the operator configures",
		"+P 1 +S 4": "not accepted", "+e +S4": "not accepted", "-kernel a +S4": "not accepted", "-proto_dist inet_tls": "not accepted",
		"-setcookie hunter2": "not accepted", "-rabbit default_pass hunter2": "advancedConfig",
	} {
		if got := ErlangFlagFault(flag); (got == "") != (want == "") || !strings.Contains(got, want) || strings.Contains(got, "hunter2") {
			t.Errorf("%s: %q, want %q", flag, got, want)
		}
	}
}
