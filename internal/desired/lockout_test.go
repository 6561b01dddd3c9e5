package desired

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
)

func TestLinesThatLockTheOperatorOut(t *testing.T) {
	for text, says := range map[string]string{
		"management.path_prefix = /rabbit":                                 "",
		"management.path_prefix = /a b":                                    "as /rabbit",
		"management.disable_basic_auth = true # OAuth only":                "logs in with a password",
		"management.disable_basic_auth = false":                            "",
		"management.tcp.ip = 127.0.0.1":                                    "network.policy",
		"management.tcp.ip = ::":                                           "",
		"prometheus.tcp.ip = ::1":                                          "network.policy",
		"prometheus.tcp.listener = none":                                   "network.policy",
		"prometheus.path = /other":                                         "hide the metrics",
		"prometheus.authentication.enabled = true":                         "network.policy.monitoring",
		"distribution.listener.interface = 127.0.0.1":                      "from its peers",
		"loopback_users.warren = true":                                     "another pod",
		"loopback_users.guest = true":                                      "",
		"default_permissions.write = ^$":                                   "definitionsFrom",
		"default_user_tags.administrator = false":                          "definitionsFrom",
		"default_user_tags.monitoring = true":                              "add default_user_tags.administrator",
		"auth_backends.1 = ldap":                                           "admin.secretRef",
		"auth_backends.1 = ldap\nauth_backends.2 = internal":               "",
		"auth_backends.1 = internal\nhttp_dispatch.auth_backends.1 = ldap": "http_dispatch.auth_backends has no",
		"auth_backends.1 = ldap\nhttp_dispatch.auth_backends.1 = internal": "",
	} {
		lines, _ := configText("a.conf", text)
		inSpec := read(t, "minimal")
		for _, line := range lines {
			configLine(line.Key, line.Value)(inSpec)
		}
		for _, faults := range [][]string{LockoutFaults(inSpec, nil), LockoutFaults(read(t, "minimal"), lines)} {
			if got := strings.Join(faults, "; "); (got == "") != (says == "") || !strings.Contains(got, says) {
				t.Errorf("%s: %q, want %q", text, got, says)
			}
		}
	}
}

func TestLinesThatDoNoHarmToThisClusterAreAccepted(t *testing.T) {
	c := read(t, "minimal")
	c.Status.Configuration = &v1alpha1.ConfigurationStatus{LastGood: "booted"}
	c.Spec.TLS, c.Spec.Admin = &v1alpha1.TLSSpec{}, &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: "ldap"}}
	if faults := LockoutFaults(c, []broker.ConfigLine{
		{Key: "default_permissions.write", Value: "^$"}, {Key: "management.tcp.ip", Value: "127.0.0.1"},
		{Key: "auth_backends.1", Value: "ldap"},
	}); len(faults) > 0 {
		t.Error(faults)
	}
}

func TestTheProbeDoesNotDependOnThePathPrefix(t *testing.T) {
	if got := probeKind(t, "4.3", configLine("management.path_prefix", "/rabbit")); got != "tcp" {
		t.Errorf("the probe is %s", got)
	}
}
