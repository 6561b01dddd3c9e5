package convert

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// example is an input with what the command has to print.
type example struct {
	// file of testdata/kinds, or else the input itself.
	file, input string
	options     Options
	blocked     bool
	// want and never are looked for in the output, with all white space collapsed.
	want, never []string
	// notes has the outcome that the report shows for each of some fields.
	notes map[string]Outcome
}

func checkExamples(t *testing.T, examples map[string]example) {
	for name, e := range examples {
		t.Run(name, func(t *testing.T) {
			documents := documentsOf(t, e.input)
			if e.file != "" {
				documents = append(fixture(t, "kinds/"+e.file), documents...)
			}
			result, output := converted(t, documents, e.options)
			words := strings.Join(strings.Fields(output), " ")
			for _, want := range e.want {
				if !strings.Contains(words, want) {
					t.Errorf("missing %q", want)
				}
			}
			for _, never := range append(e.never, "hunter2") {
				if strings.Contains(words, never) {
					t.Errorf("must not have %q", never)
				}
			}
			for path, want := range e.notes {
				if got := outcomeOf(result, path); got != want {
					t.Errorf("%s is in %q, not in %q", path, headings[got], headings[want])
				}
			}
			if t.Failed() || result.Blocked() != e.blocked {
				t.Errorf("blocked %t:\n%s", result.Blocked(), output)
			}
		})
	}
}

// outcomeOf is the first section of the report that has a field; -1 if none has.
func outcomeOf(result Result, path string) Outcome {
	for outcome := Blocker; outcome <= Carried; outcome++ {
		if slices.ContainsFunc(result.Notes, func(n Note) bool { return n.Path == path && n.Outcome == outcome }) {
			return outcome
		}
	}
	return -1
}

func TestTheAdministratorLogsInFromAnotherPod(t *testing.T) {
	admitted, none := []string{`key: loopback_users.guest value: "false"`}, []string{"loopback_users"}
	external := cluster("secretBackend: {externalSecret: {name: login}}") + "\n---\n{kind: Secret, metadata: {name: login, namespace: shop}, "
	checkExamples(t, map[string]example{
		"guest and guest":    {file: "guest.yaml", want: append(admitted, "username=guest")},
		"only a password":    {file: "guest-by-default.conf", want: append(admitted, "username=guest")},
		"unknown name":       {file: "guest-in-a-secret.yaml", want: append(admitted, "remove the line unless it is guest")},
		"CloudPirates":       {input: "{config: {}, auth: {username: guest, password: guest}}", want: admitted},
		"rabbitmq.conf":      {input: "default_user = guest\ndefault_pass = guest", want: admitted},
		"operator":           {input: withConf("", "default_user = guest", "default_pass = guest"), want: admitted},
		"guest in a Secret":  {input: external + "stringData: {username: guest}}", want: admitted, never: []string{"unless"}},
		"other in a Secret":  {input: external + "stringData: {username: a}}", never: none},
		"generated":          {input: cluster(""), never: none},
		"no default user":    {input: "heartbeat = 1", want: []string{"creates no user guest"}, never: none},
		"guest was admitted": {input: "loopback_users.guest = false", want: append(admitted, "username=guest")},
		"nobody is confined": {input: "default_user = guest\nloopback_users = none", never: []string{"loopback_users.guest"}},
		"name is password": {input: "default_user = same\ndefault_pass = same\nloopback_users.same = true",
			want: []string{`loopback_users.same value: "false"`}},
		"variables": {want: admitted, input: withPod("containers: [{name: rabbitmq, env: [{name: RABBITMQ_DEFAULT_USER, value: guest}, " +
			"{name: RABBITMQ_DEFAULT_PASS, value: guest}]}]")},
		"advanced.config": {blocked: true, want: []string{"restrict the administrator to localhost"},
			input: `{auth: {username: guest}, advancedConfiguration: '[{rabbit, [{loopback_users, [<<"guest">>]}]}].'}`},
	})
}

func TestKeysOfAnotherVersion(t *testing.T) {
	community := func(lines ...string) string {
		return fmt.Sprintf("{image: {tag: 4.1.3}, communityPlugins: 'https://example.org/own.ez', extraPlugins: own rabbitmq_mqtt, "+
			"extraConfiguration: %q}", strings.Join(lines, "\n"))
	}
	checkExamples(t, map[string]example{
		"newest": {file: "old-keys.conf",
			want:  []string{`key: mqtt.max_session_expiry_interval_seconds value: "91"`, "key: management.oauth_enabled"},
			never: []string{"key: mqtt.subscription_ttl"},
			notes: map[string]Outcome{"mqtt.subscription_ttl": Changed, "mqtt.allow_anonymous": Changed,
				"classic_queue.default_version": NotCarried, "cluster_tags.region": NotCarried}},
		"the version that has them": {file: "old-keys.conf", options: Options{Version: "3.11"},
			notes: map[string]Outcome{"mqtt.subscription_ttl": Carried, "management.enable_uaa": Carried}},
		"both names": {input: "mqtt.max_session_expiry_interval_seconds = 5\nmqtt.subscription_ttl = 9000", want: []string{`value: "5"`},
			notes: map[string]Outcome{"mqtt.subscription_ttl": Redundant}},
		"unreadable value": {input: "mqtt.subscription_ttl = soon", notes: map[string]Outcome{"mqtt.subscription_ttl": NotCarried}},
		"renamed secret":   {input: "management.uaa_client_secret = hunter2", want: []string{"--from-file=management.oauth_client_secret"}},
		"community plugin": {input: community("own.size = 1", "channel_tx_message_max = 1"),
			want: []string{"key: own.size unchecked: true"},
			notes: map[string]Outcome{"extraConfiguration: own.size": Action,
				"extraConfiguration: channel_tx_message_max": NotCarried}},
		"half of a pair": {input: "{ldap: {enabled: true, binddn: '{{ .Values.dn }}', bindpw: hunter2}}", blocked: true,
			want: []string{"both auth_ldap.dn_lookup_bind.user_dn and"}},
		"variable that is carried": {input: "{extraEnvVars: [{name: MY_REGION, value: a}], extraConfiguration: 'default_vhost = $(MY_REGION)'}",
			notes: map[string]Outcome{"extraConfiguration: default_vhost": Carried}},
	})
}

func TestTheLevelOfTheValues(t *testing.T) {
	const both = "{replicaCount: 3, persistence: {size: 9Gi}, rabbitmq: {replicaCount: 5, clustering: {}}}"
	three, five := []string{"replicas: 3"}, []string{"replicas: 5"}
	checkExamples(t, map[string]example{
		"stray key": {file: "stray-key.yaml", want: append(five, "size: 40Gi", "username=billing"),
			notes: map[string]Outcome{"rabbitmq": NotCarried}},
		"both":               {input: both, blocked: true, want: []string{"--values-key rabbitmq"}},
		"both, top":          {input: both, options: Options{ValuesKey: TopLevel, Chart: Bitnami}, want: three},
		"both, key":          {input: both, options: Options{ValuesKey: "rabbitmq"}, want: five},
		"both of the broker": {input: "{clustering: {}, rabbitmq: {replicaCount: 5}}", blocked: true},
		"only a line below":  {input: "{replicaCount: 3, rabbitmq: {extraConfiguration: 'heartbeat = 1'}}", blocked: true},
		"application":        {input: "{replicaCount: 3, image: {repository: shop}, rabbitmq: {replicaCount: 5, clustering: {}}}", want: five},
		"enabled":            {input: "{replicaCount: 3, rabbitmq: {enabled: true, replicaCount: 5, clustering: {}}}", want: five},
		"alias":              {input: "{broker: {replicaCount: 5, clustering: {}}, cache: {a: b}}", want: five},
		"deeper":             {input: "{a: {b: {replicaCount: 5, clustering: {}}}}", options: Options{ValuesKey: "a.b"}, want: five},
		"chart 6": {input: "{replicas: 3, persistence: {size: 9Gi}, rabbitmq: {username: a, password: hunter2}}",
			options: Options{Chart: Bitnami}, blocked: true, want: []string{"layout of chart 6"}},
	})
}

func helmRelease(spec string) string {
	return "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: mq, namespace: shop}, spec: {" + spec + "}}"
}

func application(spec string) string {
	return "{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: mq}, spec: {destination: {namespace: shop}, " + spec + "}}"
}

const fluxChart = "chart: {spec: {chart: rabbitmq, sourceRef: {kind: HelmRepository, name: bitnami}}}, "

func TestReleasesOfDeploymentTools(t *testing.T) {
	const argoChart, unread = "repoURL: example.org/bitnami, chart: rabbitmq, ", "valuesFrom: [{kind: Secret, name: more}]"
	three := []string{"replicas: 3", "http://mq-rabbitmq.shop.svc:15672"}
	checkExamples(t, map[string]example{
		"Flux": {file: "flux.yaml", never: []string{"pass --release", "ConfigMap flux-system/mail-values this Kind"},
			want: []string{"replicas: 3", "size: 25Gi", "version: 3.13.7", "key: heartbeat", "http://post-mail-rabbitmq.post.svc:15672",
				"-n post get secret post-mail-rabbitmq"}},
		"Argo CD": {file: "argocd.yaml", never: []string{"Not carried over"},
			want: []string{"replicas: 3", "size: 12Gi", "- rabbitmq_stream", `example.org/tier: "1"`, "http://index-rabbitmq.search.svc:15672"}},
		"inline values":    {input: helmRelease(fluxChart + "values: {replicaCount: 3}"), want: three, never: []string{"Not carried over"}},
		"no values":        {input: helmRelease(fluxChart), want: []string{"replicas: 1"}},
		"unread values":    {input: helmRelease(fluxChart + unread), blocked: true, notes: map[string]Outcome{"spec.valuesFrom[0]": Blocker}},
		"passed as a file": {input: helmRelease(fluxChart+unread) + "\n---\nreplicaCount: 3", want: three},
		"encrypted values": {blocked: true, input: helmRelease(fluxChart+unread) +
			"\n---\n{kind: Secret, metadata: {name: more}, stringData: {values.yaml: 'ENC[a]'}, sops: {version: 3}}"},
		"values of a Secret": {want: three, input: helmRelease(fluxChart+unread) +
			"\n---\n{kind: Secret, metadata: {name: more}, stringData: {values.yaml: '{replicaCount: 3, auth: {password: hunter2}}'}}"},
		"username of a Secret": {want: []string{"-n shop get secret login -o 'jsonpath={.data.user}'", "loopback_users.guest"},
			input: helmRelease(fluxChart + "valuesFrom: [{kind: Secret, name: login, valuesKey: user, targetPath: auth.username}]")},
		"patches": {input: helmRelease(fluxChart + "postRenderers: [{kustomize: {a: b}}]"),
			notes: map[string]Outcome{"spec.postRenderers": Action}},
		"placeholder": {input: helmRelease(fluxChart + "values: {podLabels: {zone: '${ZONE}'}}"),
			notes: map[string]Outcome{"spec.values.podLabels.zone": Action}},
		"long name": {input: helmRelease(fluxChart + "targetNamespace: " + strings.Repeat("a", 60)),
			want: []string{"http://" + strings.Repeat("a", 40) + "-"}, never: []string{"-mq-rabbitmq"}},
		"parent chart": {input: helmRelease("chart: {spec: {chart: shop}}, values: {rabbitmq: {replicaCount: 3, clustering: {}}}"),
			blocked: true, want: append(three, "(values.yaml of the chart)")},
		"beside another release": {want: three, input: helmRelease(fluxChart+"values: {replicaCount: 3}") + "\n---\n" +
			application("source: {chart: shop, helm: {values: 'a: ['}}")},
		"valuesObject": {input: application("source: {" + argoChart + "helm: {valuesObject: {replicaCount: 3}, values: 'fullnameOverride: a'}}"),
			want: three},
		"several sources": {blocked: true, want: three, notes: map[string]Outcome{"spec.sources[1].helm.valueFiles[0]": Blocker},
			input: application("sources: [{repoURL: a, ref: v}, {" + argoChart + "helm: {valueFiles: [$v/a.yaml], values: 'replicaCount: 3'}}]")},
		"list as a parameter": {blocked: true, input: application("source: {" + argoChart + "helm: {parameters: [{name: a, value: '{b,c}'}]}}")},
		"password as a parameter": {want: []string{"get secret mq-rabbitmq"}, input: application("source: {" + argoChart +
			"helm: {parameters: [{name: auth.password, value: hunter2}, {name: podLabels.a, value: hunter2}]}}")},
	})
}

func TestUnusableReleases(t *testing.T) {
	for want, input := range map[string]string{
		"--from-cluster":             helmRelease("chart: {spec: {chart: redis}}, values: {replicaCount: 3, rabbitmq: {host: a}}"),
		"found Application":          application("source: {path: apps/rabbitmq}"),
		"is not a map of values":     application("source: {chart: rabbitmq, helm: {values: 'a: *hunter2'}}"),
		"is not valid in Kubernetes": helmRelease(fluxChart + "targetNamespace: '${NAMESPACE}'"),
		"pass --chart":               application("source: {chart: rabbitmq}"),
		"convert them separately":    helmRelease(fluxChart) + "\n---\n" + application("source: {chart: rabbitmq}") + "\n---\na: b",
	} {
		_, err := Convert(documentsOf(t, input), Options{Admit: admit})
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("error %v, want %q", err, want)
		}
	}
}

func TestTracesOfTheOldInstallation(t *testing.T) {
	const scraped = "service: {annotations: {prometheus.io/port: '9419'}}, "
	checkExamples(t, map[string]example{
		"chart": {file: "old-ports.yaml", never: []string{"helm.sh/chart:", `port: "9419"`},
			want: []string{"name: legacy port: 5000 targetPort: 5672", "name: ui port: 80 targetPort: 15672",
				`prometheus.io/port: "15692" prometheus.io/scrape: "true"`},
			notes: map[string]Outcome{
				"containerPorts.amqp": Changed, "containerPorts.manager": Redundant, "extraContainerPorts[0].containerPort": Redundant,
				"service.extraPorts[0].port": Redundant, "service.extraPorts[1].targetPort": Changed,
				"service.annotations.prometheus.io/port": Changed, "service.annotations.example.org/ssl-ports": Action,
				"commonLabels.app.kubernetes.io/part-of": Changed, "podLabels.app": Action, "podAnnotations.example.org/check": Action,
				"podManagementPolicy": Redundant, "persistence.accessModes[0]": Redundant, "extraVolumeMounts[0].mountPath": Action,
				"sidecars[0].image": Carried, "sidecars[0].env[0].value": Action, "sidecars[0].env[1].value": Carried,
				"sidecars[0].env[2].valueFrom.secretKeyRef.name": Action,
			}},
		"listeners": {file: "old-listeners.conf", want: []string{`key: mqtt.listeners.tcp.1 value: "1884"`}, never: []string{"192.0.2", "25700"},
			notes: map[string]Outcome{"listeners.tcp.1": Redundant, "listeners.ssl.1": Changed, "mqtt.listeners.ssl.1": Redundant,
				"stream.advertised_host": NotCarried}},
		"metrics over TLS": {input: cluster(scraped + "tls: {secretName: a, disableNonTLSListeners: true}"),
			want: []string{`prometheus.io/port: "15691" prometheus.io/scheme: https`}},
		"metrics of a sidecar": {input: "{" + scraped +
			"sidecars: [{name: e, image: e, ports: [{containerPort: 9419}], args: [--listen=:9419]}]}",
			want: []string{`prometheus.io/port: "9419"`}, never: []string{"port number of the old"}},
		"operator's Secret": {input: withPod("containers: [{name: s, image: s, envFrom: [{secretRef: {name: mq-default-user}}]}]"),
			want: []string{"deleted with the old cluster"}},
		"adopted": {input: withPod("containers: [{name: s, image: s, args: ['http://mq:15672']}]"), options: Options{Adopt: true},
			never: []string{"names the old cluster"}},
		"node name in a line": {input: withConf("", "auth_http.user_path = http://mq-server-0.mq-nodes:8000/user"),
			want: []string{"it names the old cluster"}},
		"namespace of a selector": {options: Options{TargetNamespace: "other"}, want: []string{"namespaces: - other"},
			input: cluster("affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
				"[{topologyKey: a, namespaces: [shop], labelSelector: {matchLabels: {app.kubernetes.io/name: mq}}}]}}")},
		"selector of an unknown release": {want: []string{"a selector names a release"},
			input: "{clustering: {}, affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
				"[{topologyKey: a, labelSelector: {matchLabels: {app.kubernetes.io/instance: mq}}}]}}}"},
		"one node without clustering": {input: "clustering: {enabled: false}", never: []string{"Not carried over"}},
		"separate brokers": {input: "{replicaCount: 2, clustering: {enabled: false}}",
			notes: map[string]Outcome{"clustering.enabled": Action}},
		"label with a password": {input: "{clustering: {}, commonLabels: {token: hunter2}}"},
		"variable of the image": {input: "{clustering: {}, extraEnvVars: [{name: RABBITMQ_SSL_VERIFY, value: verify_none}]}",
			blocked: true, never: []string{"name: RABBITMQ_SSL_VERIFY"}},
	})
}

// No field is listed as not carried over if it, or a part of it, is in the manifests.
func TestNothingThatIsCarriedIsCalledLost(t *testing.T) {
	kinds, err := os.ReadDir(filepath.Join("testdata", "kinds"))
	if err != nil {
		t.Fatal(err)
	}
	names := slices.Clone(fixtures)
	for _, file := range kinds {
		names = append(names, "kinds/"+file.Name())
	}
	for _, name := range names {
		result, _ := converted(t, fixture(t, name), Options{})
		for _, lost := range result.Notes {
			within := func(n Note) bool {
				rest, below := strings.CutPrefix(n.Path, lost.Path)
				return n.Outcome == Carried && n.Source == lost.Source && below &&
					(rest == "" || lost.Path == "" || strings.ContainsAny(rest[:1], ".[:"))
			}
			if i := slices.IndexFunc(result.Notes, within); lost.Outcome == NotCarried && i >= 0 {
				t.Errorf("%s: %s is called lost, and %s is in %s", name, lost.Path, result.Notes[i].Path, result.Notes[i].Text)
			}
		}
	}
}
