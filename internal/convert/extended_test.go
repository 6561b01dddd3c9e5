package convert

import (
	"strings"
	"testing"
)

func TestSettingsBecomeTheirFields(t *testing.T) {
	spread := func(skew string) string {
		return withPod("topologySpreadConstraints: [{topologyKey: rack, whenUnsatisfiable: DoNotSchedule, maxSkew: " + skew + "}]")
	}
	for name, c := range map[string]struct {
		input, never string
		// want are looked for in the output, with all white space collapsed.
		want []string
	}{
		"hard spread":      {input: spread("1"), want: []string{"requiredSpreadAcross: - rack"}},
		"with a wide skew": {input: spread("2"), want: []string{"spreadAcross: - rack"}, never: "requiredSpreadAcross:"},
		"OpenShift": {input: withPod("securityContext: {}, initContainers: [{name: setup-container, securityContext: {}}], " +
			"containers: [{name: rabbitmq, securityContext: {}}]"), want: []string{"pod: runAs: Platform"}, never: "Not carried over"},
		"OpenShift, Bitnami": {input: "{clustering: {}, global: {compatibility: {openshift: {adaptSecurityContext: force}}}}",
			want: []string{"pod: runAs: Platform"}},
		"another user": {input: withPod("securityContext: {runAsUser: 1001}"), want: []string{"Not carried over"}, never: "pod: runAs"},
		"sidecar": {input: withPod("containers: [{name: s, image: s, envFrom: [{secretRef: {name: e}}], livenessProbe: {tcpSocket: {port: 1}}, " +
			"securityContext: {runAsUser: 7, runAsNonRoot: true, capabilities: {drop: [ALL]}}}]"), never: "Not carried over",
			want: []string{"envFrom: - secretRef: name: e", "livenessProbe: tcpSocket: port: 1", "readOnlyRootFilesystem: false runAsUser: 7"}},
		"root, and a probe with headers": {input: withPod("containers: [{name: s, image: s, securityContext: {runAsUser: 0}, " +
			"livenessProbe: {httpGet: {port: 1, httpHeaders: [{name: a, value: b}]}}}]"), want: []string{"no headers", "containers[0].securityContext"}, never: "runAsUser: 0"},
		"ports": {input: cluster("override: {service: {spec: {ports: [{name: web, port: 80, targetPort: 15672}, {name: amqp, port: 5672}, " +
			"{name: dist, port: 25672}]}}}"), want: []string{"additionalPorts: - name: web port: 80 targetPort: 15672", "ports[1]"}, never: "name: dist"},
		"Erlang flags": {input: cluster(`rabbitmq: {envConfig: 'SERVER_ADDITIONAL_ERL_ARGS="+S 4:2 +sbwt  short +stbt db -kernel net_ticktime 9"'}`),
			want: []string{"additionalFlags: - +sbwt short - -kernel net_ticktime 9", "count: 2", "1 of 4 flags", "erlang.bindType"}},
		"plugins of an init container": {input: cluster("rabbitmq: {additionalPlugins: [own], envConfig: 'PLUGINS_DIR=/opt/rabbitmq/plugins:/p/ez'}, " +
			"override: {statefulSet: {spec: {template: {spec: {volumes: [{name: v, emptyDir: {medium: Memory}}], " +
			"containers: [{name: rabbitmq, volumeMounts: [{name: v, mountPath: /p}]}]}}}}}"),
			want: []string{"pluginsFrom: - path: /ez volume: v", "uncheckedPlugins: - own"}, never: "Not carried over"},
		"plugins from URLs": {input: "{communityPlugins: 'https://example.org/own-1.ez', extraPlugins: own}", never: "Not carried over",
			want: []string{"- https://example.org/own-1.ez", "pluginsFrom: - volume: download-plugins", "uncheckedPlugins: - own"}},
		"Ingress, Bitnami": {input: "{clustering: {}, ingress: {enabled: true, hostname: a.example, tls: true, ingressClassName: c}}",
			want: []string{"host: a-warren.example ingress: className: c tlsSecretRef: name: a-warren.example-tls"}, never: "Not carried over"},
		"Ingress, CloudPirates": {input: "{config: {}, ingress: {enabled: true, hosts: [{host: a.example, paths: [{path: /mq, pathType: Prefix}]}], " +
			"tls: [{secretName: s, hosts: [a.example]}]}}", want: []string{"ingress: tlsSecretRef: name: s path: /mq"}, never: "Not carried over"},
		"Ingress whose authentication is withheld": {input: "{clustering: {}, ingress: {enabled: true, annotations: {example.org/auth-secret: s}}}",
			want: []string{"write spec.managementUI yourself"}, never: "managementUI:"},
		"HTTPRoute": {input: "{gatewayAPI: {httpRoute: {enabled: true, hostnames: [a.example, b.example], parentRefs: [{name: g, namespace: ns}]}}}",
			want: []string{"host: a-warren.example httpRoute: parentRefs: - name: g namespace: ns", "hostnames[1]"}},
	} {
		t.Run(name, func(t *testing.T) {
			result, output := converted(t, documentsOf(t, c.input), Options{})
			words := strings.Join(strings.Fields(output), " ")
			for _, want := range c.want {
				if !strings.Contains(words, want) {
					t.Errorf("missing %q", want)
				}
			}
			if t.Failed() || result.Blocked() || (c.never != "" && strings.Contains(words, c.never)) {
				t.Errorf("blocked %t, must not have %q:\n%s", result.Blocked(), c.never, output)
			}
		})
	}
}
