package convert

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/internal/kube/stored/validation"
	"github.com/warren-mq/warren/test/golden"
)

var (
	fixtures   = []string{"operator.yaml", "bitnami.yaml", "cloudpirates.yaml", "plain.conf"}
	structured = append(fixtures[:3:3], "kinds/flux.yaml", "kinds/argocd.yaml", "kinds/old-ports.yaml")
	validators = map[string]*validation.Validator{}
)

func admit(resource string, manifest []byte, into any) error {
	if validators[resource] == nil {
		text, err := os.ReadFile("../../config/crd/rabbitmq.warren.dev_" + resource + ".yaml")
		if err != nil {
			return err
		}
		schema, err := stored.SchemaOf(text)
		if err != nil {
			return err
		}
		if validators[resource], err = validation.New(schema); err != nil {
			return err
		}
	}
	return validators[resource].Decode(context.Background(), manifest, into)
}

func documentsOf(t testing.TB, texts ...string) (out []Document) {
	t.Helper()
	for _, text := range texts {
		if IsConf([]byte(text)) {
			out = append(out, Document{File: "rabbitmq.conf", Conf: text})
			continue
		}
		manifests, err := textfile.Manifests([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range manifests {
			out = append(out, Document{File: "input", JSON: m.JSON})
		}
	}
	return out
}

func fixture(t testing.TB, name string) []Document {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	return documentsOf(t, string(text))
}

// converted returns the result, and all that the command would print of it.
func converted(t testing.TB, documents []Document, options Options) (Result, string) {
	t.Helper()
	options.Admit = admit
	result, err := Convert(documents, options)
	if err != nil {
		t.Fatal(err)
	}
	manifests, err := result.Manifests()
	if err != nil {
		t.Fatal(err)
	}
	return result, string(manifests) + "\n" + result.Report(true)
}

// cluster is a RabbitmqCluster with a spec in flow style.
func cluster(spec string) string {
	return "{apiVersion: rabbitmq.com/v1beta1, kind: RabbitmqCluster, metadata: {name: mq, namespace: shop}, spec: {" + spec + "}}"
}

func withConf(spec string, lines ...string) string {
	return cluster(fmt.Sprintf("rabbitmq: {additionalConfig: %q}, %s", strings.Join(lines, "\n"), spec))
}

func withPod(pod string) string {
	return cluster("override: {statefulSet: {spec: {template: {spec: {" + pod + "}}}}}")
}

func withPolicy(spec, policy string) string {
	return cluster(spec) + "\n---\n{apiVersion: rabbitmq.com/v1beta1, kind: Policy, metadata: {name: p, namespace: shop}, " +
		"spec: {name: p, rabbitmqClusterReference: {name: mq}, " + policy + "}}"
}

func TestFixtures(t *testing.T) {
	for _, name := range fixtures {
		t.Run(name, func(t *testing.T) {
			result, output := converted(t, fixture(t, name), Options{})
			if result.Blocked() || strings.Contains(output, "hunter2") {
				t.Errorf("blocked, or a password is printed:\n%s", output)
			}
			golden.Equal(t, filepath.Join("testdata", "golden", name+".txt"), []byte(output))
		})
	}
}

// A field that no conversion knows is added to every map of the fixtures in turn. It has to arrive in the manifests, or be covered by
// a note that is shown.
func TestNoFieldIsDroppedSilently(t *testing.T) {
	for _, name := range structured {
		documents := fixture(t, name)
		for i, document := range documents {
			root, _ := parse(document.File, document.JSON)
			for parent := range root.all() {
				if parent.fields == nil {
					continue
				}
				parent.fields["novel"] = &node{value: "novelty"}
				changed := slices.Clone(documents)
				changed[i].JSON, _ = json.Marshal(root.plain())
				delete(parent.fields, "novel")
				result, _ := converted(t, changed, Options{})
				manifests, _ := result.Manifests()
				path := strings.TrimPrefix(parent.path+".novel", ".")
				if !strings.Contains(string(manifests), "novelty") && !slices.ContainsFunc(result.Notes, func(n Note) bool {
					return covers(n, root, path) && (n.Outcome != Carried || strings.Contains(n.Text, "definitionsFrom"))
				}) {
					t.Errorf("%s, document %d: %s is in neither the manifests nor the report", name, i+1, path)
				}
			}
		}
	}
}

func covers(n Note, root *node, path string) bool {
	field, _, _ := strings.Cut(n.Path, ": ")
	return strings.HasPrefix(n.Source, root.get("kind").text()) &&
		(n.Path == "" || path == field || strings.HasPrefix(path, field+".") || strings.HasPrefix(path, field+"["))
}

// Whatever has the wrong type is reported: it is no reason to panic.
func TestFieldsOfTheWrongType(t *testing.T) {
	accept := func(string, []byte, any) error { return fmt.Errorf("not checked") }
	for _, name := range structured {
		documents := fixture(t, name)
		for i, document := range documents {
			root, _ := parse(document.File, document.JSON)
			for _, n := range slices.Collect(root.all())[1:] {
				for _, wrong := range []node{{value: "a = {{"}, {items: []*node{{}}}} {
					before := *n
					*n = wrong
					changed := slices.Clone(documents)
					changed[i].JSON, _ = json.Marshal(root.plain())
					*n = before
					if result, err := Convert(changed, Options{Admit: accept}); err == nil && len(result.Objects) == 0 {
						t.Errorf("%s: no manifest and no error", n.path)
					}
				}
			}
		}
	}
}

func TestNoPasswordIsPrinted(t *testing.T) {
	sidecar := func(fields string) string { return withPod("containers: [{name: s, image: s, " + fields + "}]") }
	env := func(name, value string) string {
		return withPod(fmt.Sprintf("containers: [{name: rabbitmq, env: [{name: %s, value: %q}]}]", name, value))
	}
	for name, input := range map[string]string{
		"default user":        withConf("", "default_user = hunter2", "default_pass = hunter2"),
		"default user, chart": "{auth: {username: hunter2, password: hunter2}, clustering: {}}",
		"default user, conf":  "default_user = hunter2\ndefault_pass = hunter2",
		"lines": withConf("", "mqtt.default_pass = hunter2a", "anonymous_login_pass = hunter2b", "default_users.a\\.b.password = hunter2c",
			"management.oauth_client_secret = hunter2d", "amqp_client.ssl_options.key.RSAPrivateKey = hunter2e", "my.token = hunter2f"),
		"URI in a line": withConf("", "auth_http.user_path = https://u:hunter2@auth/user",
			"definitions.https.url = https://u:hunter2@d"),
		"query in a line":       withConf("", "auth_http.user_path = https://auth/user?token=hunter2"),
		"comment":               withConf("", "# default_pass = hunter2", "heartbeat = 30 # hunter2"),
		"malformed line":        withConf("", "default_pass hunter2", "hunter2==", "default_pass: hunter2"),
		"invalid size":          withConf("", "disk_free_limit.absolute = hunter2"),
		"advanced string":       cluster(`rabbitmq: {advancedConfig: '[{a, [{b, {"cn=x", "hunter2"}}]}].'}`),
		"advanced binary":       cluster(`rabbitmq: {advancedConfig: '[{a, [{b, <<"hunter2">>}]}].'}`),
		"advanced atom":         cluster(`rabbitmq: {advancedConfig: '[{a, [{password, hunter2}]}].'}`),
		"advanced comment":      cluster(`rabbitmq: {advancedConfig: "[]. % hunter2"}`),
		"advanced syntax error": cluster(`rabbitmq: {advancedConfig: '[{a, [{b, "x" Hunter2 hunter2}]}].'}`),
		"env conf":              cluster(`rabbitmq: {envConfig: "DEFAULT_PASS=hunter2\nexport X=hunter2b\nrun hunter2"}`),
		"Erlang flags":          env("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS", "+S 2 -setcookie hunter2"),
		"cookie":                env("RABBITMQ_ERLANG_COOKIE", "hunter2"),
		"variable of any name":  env("X", "hunter2"),
		"URI in a variable":     env("BROKER_URL", "amqp://u:hunter2@mq"),
		"slash in a password":   env("BROKER_URL", "amqp://u:a/hunter2@mq"),
		"sidecar variable":      sidecar("env: [{name: X, value: hunter2}]"),
		"sidecar flag":          sidecar("args: [--password, hunter2]"),
		"sidecar curl":          sidecar(`command: [sh, -c, "curl -su admin:hunter2 localhost"]`),
		"sidecar add_user":      sidecar("command: [rabbitmqctl, add_user, bob, hunter2]"),
		"sidecar URI":           sidecar(`args: ["amqp://u:hunter2@mq"]`),
		"sidecar probe":         sidecar("livenessProbe: {exec: {command: [check, --password, hunter2]}}"),
		"probe header":          sidecar("livenessProbe: {httpGet: {port: 1, httpHeaders: [{name: X, value: hunter2}]}}"),
		"plugin URL":            `{installPlugins: ["https://u:hunter2@host/p.ez", "https://host/p.ez?t=hunter2"]}`,
		"CSI attribute":         withPod("volumes: [{name: v, csi: {driver: d, volumeAttributes: {password: hunter2}}}]"),
		"annotation":            cluster(`service: {annotations: {a: '{"password": "hunter2"}', example.org/token: hunter2b}}`),
		"known elsewhere":       withConf("service: {annotations: {note: hunter2}}", "default_pass = hunter2"),
		"policy":                withPolicy("", `pattern: a, definition: {federation-upstream: "amqp://u:hunter2@mq"}`),
		"last applied": `{kind: RabbitmqCluster, metadata: {name: mq, annotations: ` +
			`{kubectl.kubernetes.io/last-applied-configuration: hunter2}}}`,
		"Secret":          cluster("") + "\n---\n{kind: Secret, metadata: {name: s}, stringData: {a: hunter2}}",
		"LDAP URI":        `{ldap: {enabled: true, uri: "ldap://u:hunter2@ldap"}}`,
		"private key":     "{auth: {tls: {enabled: true, serverKey: hunter2, sslOptionsPassword: {password: hunter2b}}}}",
		"plugin download": `{extraPlugins: "https://u:hunter2@host/p.ez"}`,
	} {
		t.Run(name, func(t *testing.T) {
			if _, output := converted(t, documentsOf(t, input), Options{}); strings.Contains(strings.ToLower(output), "hunter2") {
				t.Errorf("the password is printed:\n%s", output)
			}
		})
	}
}

func TestConversions(t *testing.T) {
	const old, memory = "image: 'rabbitmq:3.13.7', ", "resources: {limits: {cpu: 1, memory: 5Gi}}"
	for _, c := range []struct {
		name, input string
		options     Options
		blocked     bool
		// want and never are looked for in the output, with all white space collapsed.
		want  []string
		never string
	}{
		{name: "defaults of the operator", input: cluster(""),
			want: []string{"replicas: 1", `limits: cpu: "2" memory: 2Gi requests: cpu: "1" memory: 2Gi`, "size: 10Gi", "4.3 is assumed"}},
		{name: "32 nodes", input: cluster("replicas: 32"), want: []string{"replicas: 32"}},
		{name: "33 nodes", input: cluster("replicas: 33"), blocked: true, want: []string{"at most 32 nodes"}},
		{name: "RabbitMQ 3.9", input: cluster("image: 'rabbitmq:3.9.11'"), blocked: true,
			want: []string{"RabbitMQ 3.9.11 is not supported"}, never: "would reject"},
		{name: "3.9 cannot be a source", input: cluster("image: 'rabbitmq:3.9'"), options: Options{Version: "4.3"}, blocked: true,
			want: []string{"Upgrade the old cluster to 3.10 first"}},
		{name: "moving tag", input: cluster("image: 'rabbitmq:3-management'"), blocked: true, want: []string{"--rabbitmq-version"}},
		{name: "moving tag with a version", input: cluster("image: 'rabbitmq:latest'"), options: Options{Version: "4.1"},
			want: []string{`version: "4.1"`}, never: "rabbitmq:latest"},
		{name: "running version", input: "{kind: RabbitmqCluster, metadata: {name: mq, annotations: {rabbitmq.com/version: 4.0.9}}}",
			want: []string{"version: 4.0.9", "replace NAMESPACE"}},
		{name: "newer version", input: cluster(old), options: Options{Version: "4.3"},
			want: []string{"4.3 instead of 3.13.7", "permit.transient_nonexcl_queues"}, never: "rabbitmq:3.13.7"},
		{name: "Bitnami's image under the operator", input: cluster("image: 'bitnami/rabbitmq:4.1.3-debian-12-r1'"),
			want: []string{"version: 4.1.3"}, never: "bitnami/"},
		{name: "plugin of a custom image", input: cluster("image: 'example.org/mq:4.1.0', rabbitmq: {additionalPlugins: [my_plugin]}"),
			want: []string{"uncheckedPlugins: - my_plugin"}},
		{name: "size without a unit", input: cluster("persistence: {storage: 10}"), blocked: true, want: []string{"10 means 10 bytes"}},
		{name: "no volume", input: cluster("persistence: {storage: '0'}"), want: []string{"ephemeral: true"}},
		{name: "rejected by the operator", input: cluster(old + "replicas: 3, persistence: {storage: '0'}"), blocked: true,
			want: []string{"Warren would reject it: storage.ephemeral with several nodes"}},
		{name: "rejected by the schema", input: cluster("resources: {requests: {cpu: 3}, limits: {cpu: 1}}"), blocked: true,
			want: []string{"the API server would reject it", "requests.cpu must not exceed limits.cpu"}},
		{name: "request above the default limit", input: cluster("resources: {requests: {cpu: 6}}"), want: []string{`limits: cpu: "6"`}},
		{name: "huge exponent", input: cluster("resources: {limits: {cpu: '1e999999999'}}"), blocked: true, want: []string{"a quantity"}},
		{name: "absolute watermark", input: withConf(memory, "vm_memory_high_watermark.absolute = 2GiB",
			"vm_memory_high_watermark.relative = 0.8"),
			want: []string{"highWatermark: 0.5", absoluteWins}},
		{name: "watermark of an override", input: withConf(memory, "total_memory_available_override_value = 2GiB",
			"vm_memory_high_watermark.relative = 0.8"), want: []string{"highWatermark: 0.4"}},
		{name: "watermark too high", input: withConf(memory, "vm_memory_high_watermark.relative = 1.0"),
			want: []string{"highWatermark: 0.9", "3686 MiB instead of 4096 MiB"}},
		{name: "relative disk limit under the operator", input: withConf(memory, "disk_free_limit.relative = 1.0"),
			want: []string{"freeLimit: 2G", "it had no effect"}},
		{name: "disk limit above the volume", input: withConf("", "disk_free_limit.absolute = 20GB"),
			want: []string{"20G does not fit"}, never: "freeLimit: "},
		{name: "repeats", input: withConf(old+"replicas: 3", "log.console = true", "cluster_partition_handling = pause_minority",
			"queue_master_locator = min-masters"), want: []string{repeatsWarren, "config: - key: event_exchange.vhost value: warren-events image:"}},
		{name: "guest as administrator", input: withConf("", "default_user = guest"),
			want: []string{`loopback_users.guest value: "false"`}},
		{name: "administrator on localhost", input: "default_user = a\nloopback_users.a = true",
			want: []string{`loopback_users.a value: "false"`}},
		{name: "double quotes under the operator", input: withConf("", `log.console.level = "debug"`), want: []string{"value: debug"}},
		{name: "hash in quotes", input: "auth_ldap.dn_lookup_base = 'ou=#1' # comment",
			want: []string{`'''ou=#1'''`, "- rabbitmq_auth_backend_ldap"}},
		{name: "old Service selects the new pods", input: "{kind: RabbitmqCluster, metadata: {name: rabbitmq}}", blocked: true,
			want: []string{"--target-namespace"}},
		{name: "another namespace", input: "{kind: RabbitmqCluster, metadata: {name: rabbitmq, namespace: a}}",
			options: Options{TargetNamespace: "b"},
			want:    []string{"namespace: b", "http://rabbitmq.a.svc:15672", "kubectl -n a get secret"}},
		{name: "same name", input: cluster(""), options: Options{Name: "mq"}, blocked: true, want: []string{"same Services and volumes"}},
		{name: "long name", input: "{kind: RabbitmqCluster, metadata: {name: 1." + strings.Repeat("a", 50) + "}}",
			want: []string{"name: " + strings.Repeat("a", 33) + "-warren"}},
		{name: "selector of others", input: cluster("affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
			"[{topologyKey: a, labelSelector: {matchLabels: {app.kubernetes.io/name: db}}}]}}"),
			want:  []string{"app.kubernetes.io/name: db"},
			never: "rabbitmq.warren.dev/cluster"},
		{name: "selector of several", input: cluster("affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
			"[{topologyKey: a, labelSelector: {matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [mq, db]}]}}]}}"),
			want: []string{"- db", "matches the old pods and not the new ones"}},
		{name: "mirrors on RabbitMQ 4",
			input: withPolicy("", "pattern: a, definition: {ha-mode: all, max-length: 5, overflow: reject-publish}"),
			want:  []string{"max-length: 5", "has no mirrored queues"}, never: "ha-mode: all"},
		{name: "limit on every queue", input: withPolicy("", "pattern: '', definition: {message-ttl: 1000}"),
			want: []string{"pattern: .*", "acceptDataLoss: true", "rollout: {}"}},
		{name: "delivery limit", input: withPolicy("", "pattern: a, definition: {dead-letter-exchange: failed, delivery-limit: 1}"),
			want: []string{"delivery-limit: 1"}, never: "relays: Never"},
		{name: "plugins that the old cluster lacks", input: cluster("rabbitmq: {additionalPlugins: [rabbitmq_shovel, rabbitmq_shovel_management]}"),
			want: []string{"enable rabbitmq_federation, rabbitmq_federation_management there", "value: warren-events"}},
		{name: "events that applications read", input: cluster("rabbitmq: {additionalPlugins: [rabbitmq_event_exchange]}"),
			never: "warren-events"},
		{name: "policy that would gain a key", blocked: true, want: []string{"Warren would add overflow: reject-publish"},
			input: withPolicy("", "pattern: a, definition: {dead-letter-exchange: failed, dead-letter-strategy: at-least-once}")},
		{name: "policy that waits for the split", input: withPolicy("", "pattern: a, definition: {dead-letter-exchange: ''}"),
			want: []string{"until you approve the ClusterSplit"}},
		{name: "policy without a pattern", input: withPolicy("", "definition: {message-ttl: 1000}"), blocked: true, never: "pattern: .*"},
		{name: "invalid policy", input: withPolicy("", "pattern: a, definition: {max-lenght: 1}"), blocked: true,
			want: []string{"max-lenght"}},
		{name: "an alarm that an empty node raises", blocked: true, want: []string{"may never clear"},
			input: "{resourcesPreset: micro, extraConfiguration: 'vm_memory_high_watermark.absolute = 100MiB'}"},
		{name: "release", input: "resourcesPreset: nano", options: Options{Release: "jobs", Namespace: "work"},
			want: []string{"http://jobs-rabbitmq.work.svc:15672", "raised from 192Mi to 384Mi"}},
		{name: "line added to the chart's template",
			input: `configuration: "{{ if .a }}\nchannel_max = 1\n{{ end }}\n{{ template \"extraConfiguration\" . }}\nheartbeat = 5"`,
			want:  []string{"key: heartbeat", "configuration its templates"}, never: "channel_max"},
		{name: "parent chart", input: "{rabbitmq: {enabled: true, replicaCount: 3, extraPlugins: ''}, redis: {a: b}}",
			want: []string{"replicas: 3", "redis it is not a value"}},
		{name: "later values override", input: "{replicaCount: 3, persistence: {size: 1Gi}, config: {}}\n---\n{replicaCount: 5}",
			want: []string{"replicas: 5", "size: 1Gi"}},
		{name: "control characters", input: cluster(`"a\e[2J": 1`), want: []string{`spec.a\x1b[2J`}, never: "\x1b"},
		{name: "names stay words of a shell", input: `{clustering: {}, auth: {username: "a b"}}`, want: []string{`'username=a b'`}},
	} {
		t.Run(c.name, func(t *testing.T) {
			result, output := converted(t, documentsOf(t, c.input), c.options)
			words := strings.Join(strings.Fields(output), " ")
			missing := slices.DeleteFunc(c.want, func(want string) bool { return strings.Contains(words, want) })
			if len(missing) > 0 || result.Blocked() != c.blocked || (c.never != "" && strings.Contains(words, c.never)) {
				t.Errorf("missing %q, blocked %t, must not have %q:\n%s", missing, result.Blocked(), c.never, output)
			}
		})
	}
}

func TestUnusableInput(t *testing.T) {
	second := strings.Replace(cluster(""), "name: mq", "name: other", 1)
	for want, c := range map[string]struct {
		inputs  []string
		options Options
	}{
		"no RabbitmqCluster": {inputs: []string{"kind: Deployment"}},
		"found RabbitMQCluster, ConfigMap.": {inputs: []string{
			"{kind: ConfigMap, metadata: {name: a}}", "{kind: ConfigMap, metadata: {name: b}}",
			strings.Replace(cluster(""), "RabbitmqCluster", "RabbitMQCluster", 1)}},
		"pass --chart":            {inputs: []string{"replicaCount: 3"}},
		"no metadata.name":        {inputs: []string{"kind: RabbitmqCluster"}},
		"convert them separately": {inputs: []string{cluster(""), second, "heartbeat = 1"}},
		"would both become":       {inputs: []string{cluster(""), cluster("")}},
		"levels deep":             {inputs: []string{strings.Repeat("{a: ", 70) + "1" + strings.Repeat("}", 70)}},
		"--name must be":          {options: Options{Name: "A_b"}},
		"--class cannot":          {options: Options{Class: "old"}},
		"is neither":              {options: Options{Chart: "other"}},
		"3.8 is not supported":    {options: Options{Version: "3.8"}},
	} {
		c.options.Admit = admit
		if _, err := Convert(documentsOf(t, c.inputs...), c.options); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}
