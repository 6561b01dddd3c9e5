package convert

import (
	"fmt"
	"testing"
)

func withEnvConf(line string) string { return cluster(fmt.Sprintf("rabbitmq: {envConfig: %q}", line)) }

func TestEssentialSettingsAreTranslated(t *testing.T) {
	const loads = "{clustering: {}, loadDefinition: {enabled: true, existingSecret: s}, extraSecrets: {s: {mine.json: '{}'}}"
	ipv6 := cluster(`rabbitmq: {erlangInetConfig: "{inet6, true}.", envConfig: "SERVER_ADDITIONAL_ERL_ARGS=\"-kernel inetrc /a -proto_dist inet6_tcp\""}`)
	claim := withPod("volumes: [{name: v, persistentVolumeClaim: {claimName: old}}]")

	checkExamples(t, map[string]example{
		"TLS between nodes": {file: "encrypted-nodes.yaml", want: []string{"internode: true", "*.events-warren-nodes.shop"},
			never: []string{"Not carried over", "flags are not carried"}},
		"TLS between nodes, in another variable": {input: withEnvConf(`SERVER_START_ARGS="-proto_dist inet_tls"`), want: []string{"internode: true"}},
		"TLS between adopted nodes":              {file: "encrypted-nodes.yaml", options: Options{Adopt: true}, blocked: true},
		"IPv6":                                   {input: ipv6, want: []string{"ipFamilies: - IPv6"}, never: []string{"inetConfig:"}},
		"allowed namespaces": {file: "encrypted-nodes.yaml",
			want: []string{"policyNamespaces: - billing - mail userNamespaces: - billing - mail"}},
		"client certificates": {file: "client-certificates.conf", want: []string{"- rabbitmq_auth_mechanism_ssl", "the CA of your clients"}},
		"a mechanism in advanced.config": {input: cluster(`rabbitmq: {advancedConfig: "[{rabbit, [{auth_mechanisms, ['PLAIN', 'EXTERNAL']}]}]."}`),
			want: []string{"- rabbitmq_auth_mechanism_ssl"}},
		"a cached backend":               {file: "cached-logins.conf", want: []string{"- rabbitmq_auth_backend_cache - rabbitmq_auth_backend_http"}},
		"definitions under another name": {input: loads + ", extraConfiguration: 'load_definitions = /app/mine.json'}", want: []string{`{.data.mine\.json}`}},
		"definitions that are absent":    {input: loads + "}", blocked: true},
		"a username from a secret store": {input: "{clustering: {}, auth: {username: 'ref+vault://a#/b'}}", never: []string{"ref+vault"},
			want: []string{"Write the value of auth.username"}},
		"a claim of the old pods": {input: claim, want: []string{"claimName: mq-warren-v"}},
		"a claim of adopted pods": {input: claim, options: Options{Adopt: true}, want: []string{"claimName: old"}},
		"an issued certificate of an Ingress": {want: []string{"name: a-warren.example-tls"},
			input: "{clustering: {}, ingress: {enabled: true, hostname: a.example, tls: true, existingSecret: s, " +
				"annotations: {cert-manager.io/issuer: i}}}"},
	})
}

func TestEssentialSettingsThatAreNotTranslatedBlock(t *testing.T) {
	examples := map[string]example{}
	for name, input := range map[string]string{
		"a line that locks Warren out":       "management.disable_basic_auth = true",
		"a key of another release series":    "mqtt.default_user = sensor",
		"a TLS listener, and no certificate": "mqtt.listeners.ssl.default = 8883",
		"a file that the new pods lack":      "trust_store.directory = /trusted",
		"a cache of another backend":         "auth_backends.1 = cache\nauth_cache.cached_backend = http",
		"a generated user, and no database":  withConf("", "auth_backends.1 = ldap"),
		"a flag":                             withEnvConf(`SERVER_ADDITIONAL_ERL_ARGS="-rabbit auth_backends [a]"`),
		"a line that a shell evaluates":      withEnvConf(`SERVER_ADDITIONAL_ERL_ARGS="-pa $PATH -proto_dist inet_tls"`),
		"a plugin that the image lacks":      cluster("rabbitmq: {additionalPlugins: [rabbitmq_auth_backend_own]}"),
		"a templated line":                   "{clustering: {}, extraConfiguration: 'ssl_options.verify = {{ .Values.verify }}'}",
		"settings in a Secret":               "{clustering: {}, extraConfigurationExistingSecret: s}",
		"settings in a mount": withPod("volumes: [{name: v, configMap: {name: c}}], " +
			"containers: [{name: rabbitmq, volumeMounts: [{name: v, mountPath: /etc/rabbitmq/conf.d/a.conf}]}]"),
	} {
		examples[name] = example{input: input, blocked: true}
	}
	checkExamples(t, examples)
}
