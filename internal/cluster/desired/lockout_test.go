package desired

import (
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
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
		"raft.data_dir = /var/lib/rabbitmq/raft":                           "not on a volume",
		"raft.data_dir = /var/lib/rabbitmq/mnesia/raft":                    "",
		"stream.data_dir = /var/lib/rabbitmq/mnesia/../streams":            "not on a volume",
		"auth_backends.1 = ldap":                                           "admin.secretRef",
		"auth_backends.1 = cache":                                          "",
		"auth_backends.1 = cache\nauth_cache.cached_backend = http":        "admin.secretRef",
		"auth_backends.1 = ldap\nauth_backends.2 = internal":               "",
		"auth_backends.1 = internal\nhttp_dispatch.auth_backends.1 = ldap": "http_dispatch.auth_backends has no",
		"auth_backends.1 = ldap\nhttp_dispatch.auth_backends.1 = internal": "",
	} {
		lines, _ := configText("a.conf", text)
		inSpec := read(t, "minimal")
		for _, line := range lines {
			configLine(line.Key, line.Value)(inSpec)
		}
		for _, faults := range [][]string{LockoutFaults(inSpec, Sourced{}), LockoutFaults(read(t, "minimal"), Sourced{Lines: lines})} {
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
	c.Spec.Pod.VolumeMounts = []v1alpha1.ExtraMount{{Name: "streams", MountPath: "/streams"}}
	if faults := LockoutFaults(c, Sourced{Lines: []broker.ConfigLine{
		{Key: "default_permissions.write", Value: "^$"}, {Key: "management.tcp.ip", Value: "127.0.0.1"},
		{Key: "auth_backends.1", Value: "ldap"},
		{Key: "stream.data_dir", Value: "/streams/data"},
	}}); len(faults) > 0 {
		t.Error(faults)
	}
}

func TestTheProbeDoesNotDependOnThePathPrefix(t *testing.T) {
	if got := probeKind(t, "4.3", configLine("management.path_prefix", "/rabbit")); got != "tcp" {
		t.Errorf("the probe is %s", got)
	}
}

func TestAdvancedSettingsThatLockTheOperatorOut(t *testing.T) {
	for setting, says := range map[string]string{
		`rabbitmq_management, [{path_prefix, "/rabbit"}]`:                                       "",
		`rabbitmq_management, [{path_prefix, "/a b"}]`:                                          "as /rabbit",
		`rabbitmq_management, [{disable_basic_auth, true}]`:                                     "advancedConfig: rabbitmq_management.",
		`rabbitmq_management, [{disable_basic_auth, false}]`:                                    "",
		`rabbitmq_prometheus, [{path, "/other"}]`:                                               "hide the metrics",
		`rabbitmq_prometheus, [{authentication, [{enabled, true}]}]`:                            "network.policy.monitoring",
		`kernel, [{inet_dist_use_interface, {127,0,0,1}}]`:                                      "from its peers",
		`kernel, [{inet_dist_use_interface, {0,0,0,0,0,0,0,1}}]`:                                "from its peers",
		`kernel, [{inet_dist_use_interface, {0,0,0,0}}]`:                                        "",
		`rabbit, [{loopback_users, [<<"guest">>, <<"warren">>]}]`:                               "another pod",
		`rabbit, [{loopback_users, []}]`:                                                        "",
		`rabbit, [{default_permissions, [<<".*">>, <<"^$">>, <<".*">>]}]`:                       "default_permissions.write",
		`rabbit, [{default_permissions, [<<".*">>, <<".*">>, <<".*">>]}]`:                       "",
		`rabbit, [{default_user_tags, [monitoring]}]`:                                           "add default_user_tags.administrator",
		`rabbit, [{default_user_tags, []}]`:                                                     "add default_user_tags.administrator",
		`rabbit, [{default_user_tags, [administrator]}]`:                                        "",
		`rabbit, [{auth_backends, [rabbit_auth_backend_ldap]}]`:                                 "admin.secretRef",
		`rabbit, [{auth_backends, [{rabbit_auth_backend_ldap, rabbit_auth_backend_internal}]}]`: "admin.secretRef",
		`rabbit, [{auth_backends, [rabbit_auth_backend_ldap, rabbit_auth_backend_internal]}]`:   "",
		`rabbitmq_web_dispatch, [{auth_backends, [rabbit_auth_backend_ldap]}]`:                  "http_dispatch.auth_backends has no",
		`osiris, [{data_dir, "/tmp/streams"}]`:                                                  "not on a volume",
	} {
		text := "[{" + setting + "}]."
		inSpec, bySource := read(t, "minimal"), read(t, "minimal")
		inSpec.Spec.AdvancedConfig = text
		overridden := []broker.ConfigLine{{Key: "auth_backends.9", Value: "internal"}}
		sourced := Sourced{Lines: overridden, Advanced: text}
		for _, faults := range [][]string{LockoutFaults(inSpec, Sourced{}), LockoutFaults(bySource, sourced)} {
			if got := strings.Join(faults, "; "); (got == "") != (says == "") || !strings.Contains(got, says) {
				t.Errorf("%s: %q, want %q", text, got, says)
			}
		}
	}
}
