package desired

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const password = "hunter2"

func TestSourceLines(t *testing.T) {
	ldap := func(c *v1alpha1.WorkloadCluster) { c.Spec.Plugins = []string{"rabbitmq_auth_backend_ldap"} }
	const bind = "auth_ldap.dn_lookup_bind.password"
	for _, c := range []struct {
		name, version string
		source        Source
		unchecked     bool
		edit          func(*v1alpha1.WorkloadCluster)
		lines, fault  string
	}{
		{name: "an entry is a line", source: Source{Secret: true, Data: map[string]string{bind: password + "\n"}}, lines: bind + " = hunter2\n"},
		{name: "lines in an entry", source: Source{Secret: true, Data: map[string]string{
			"ldap.conf": "# of the directory\n\n" + bind + "=hunter2 # comment\nauth_ldap.port = 3269\r\n",
		}}, lines: bind + " = hunter2 # comment\nauth_ldap.port = 3269\n"},
		{name: "a value with a #", source: Source{Secret: true, Data: map[string]string{bind: password + "#"}}, lines: bind + " = 'hunter2#'\n"},
		{name: "a value with a # that cannot be quoted", version: "3.10", source: Source{Secret: true, Data: map[string]string{bind: password + "#"}}, fault: "contains #"},
		{name: "a password in a ConfigMap", source: Source{Data: map[string]string{bind: password}}, fault: "ConfigMap ldap: " + bind + " would be stored in plain text in a ConfigMap"},
		{name: "other keys in a ConfigMap", source: Source{Data: map[string]string{"auth_ldap.port": "3269"}}, lines: "auth_ldap.port = 3269\n"},
		{name: "a misspelt key", source: Source{Secret: true, Data: map[string]string{"auth_ldap.dn_lookup_bind.pasword": password}}, fault: `Secret ldap: no supported RabbitMQ version has the key auth_ldap.dn_lookup_bind.pasword (did you mean`},
		{name: "a key that only an image knows", unchecked: true, source: Source{Secret: true, Data: map[string]string{"own.key": password}}, lines: "own.key = hunter2\n"},
		{name: "Warren's own key", unchecked: true, source: Source{Secret: true, Data: map[string]string{"default_pass": password}}, fault: "default_pass is set by Warren"},
		{name: "a plugin that is not enabled", edit: func(c *v1alpha1.WorkloadCluster) { c.Spec.Plugins = nil }, source: Source{Secret: true, Data: map[string]string{bind: password}}, fault: "rabbitmq_auth_backend_ldap, which is not enabled"},
		{name: "the same as config", edit: func(c *v1alpha1.WorkloadCluster) {
			c.Spec.Config = []v1alpha1.ConfigLine{{Key: "auth_ldap.port", Value: "1"}}
		}, source: Source{Data: map[string]string{"auth_ldap.port": "3269"}}, fault: "auth_ldap.port is also set by config"},
		{name: "the same as connections", source: Source{Data: map[string]string{"max_connections": "5"}}, edit: func(c *v1alpha1.WorkloadCluster) {
			n := int32(5)
			c.Spec.Connections = &v1alpha1.ConnectionsSpec{MaxPerNode: &n}
		}, fault: "max_connections is also set by connections"},
		{name: "a port that is to be closed", source: Source{Data: map[string]string{"management.ssl.port": "15671"}}, fault: "management.ssl.port would close the non-TLS port"},
		{name: "the same twice", source: Source{Data: map[string]string{"a.conf": "auth_ldap.port = 1", "auth_ldap.port": "1"}}, fault: "auth_ldap.port is also set by ConfigMap ldap"},
		{name: "a value without a key", source: Source{Secret: true, Data: map[string]string{"ldap.conf": "\n" + password}}, fault: "line 2 of ldap.conf is not of the form key = value"},
		{name: "a value where the key should be", source: Source{Secret: true, Data: map[string]string{"ldap.conf": password + "! = a"}}, fault: "line 1 of ldap.conf"},
		{name: "no value", source: Source{Secret: true, Data: map[string]string{bind: "\n"}}, fault: bind + " has no value"},
		{name: "two lines in one", source: Source{Secret: true, Data: map[string]string{bind: password + "\na = b"}}, fault: "is more than one line"},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster := read(t, "minimal", ldap)
			if c.edit != nil {
				c.edit(cluster)
			}
			if c.version != "" {
				cluster.Spec.Version = c.version
			}
			cluster.Spec.ConfigFrom = []v1alpha1.ConfigSource{{Unchecked: c.unchecked}}
			c.source.Name = "ldap"
			lines, faults := SourceLines(cluster.Spec, input(t, cluster).Capabilities, []Source{c.source})
			said := strings.Join(faults, "; ")
			if !strings.Contains(said, c.fault) || c.fault == "" && said != "" || strings.Contains(said, password) {
				t.Errorf("said %q, want %q", said, c.fault)
			}
			if got := render(lines); c.fault == "" && got != c.lines {
				t.Errorf("lines:\n%swant:\n%s", got, c.lines)
			}
		})
	}
}

// Lines of configFrom are of a revision as those of config are, and stand in a Secret alone. Nobody guesses them from its name.
func TestRevisionsWithLinesOfSecrets(t *testing.T) {
	k := newKubernetes(t)
	before := asJSON(t, k.set.Spec.Template)
	k.sourced.Lines = []broker.ConfigLine{{Key: "auth_ldap.dn_lookup_bind.password", Value: password}, {Key: "queue_leader_locator", Value: "client-local"}}
	made := k.apply(t)
	if !made.CanGoBack || !made.HasSources() {
		t.Errorf("%+v", made)
	}
	secretKey := object.Key{Kind: "Secret", Name: ConfigSecretName(k.c.Name)}
	for key, object := range k.live {
		if strings.Contains(asJSON(t, object), password) {
			t.Errorf("%s %s holds the password", key.Kind, key.Name)
		}
		if config, is := object.(*corev1.ConfigMap); is && strings.Contains(config.Data[keyConfig+"-"+made.Revision], "queue_leader_locator") {
			t.Error("Warren's own line stays beside that of the Secret")
		}
	}
	if text := string(k.live[secretKey].(*corev1.Secret).Data[keySources+"-"+made.Revision]); !strings.Contains(text, "password = hunter2\n") {
		t.Errorf("the Secret has %q", text)
	}
	if !ReadsSources(k.c, k.set) {
		t.Error("the template does not read the lines")
	}
	template := asJSON(t, k.set.Spec.Template)
	if k.apply(t); asJSON(t, k.set.Spec.Template) != template {
		t.Error("a second look changes the template")
	}
	k.restart(2)

	k.c.Status.Configuration.TakenBack = &v1alpha1.TakenBackConfiguration{Revision: made.Wanted}
	if back := k.apply(t); !back.TakenBack || asJSON(t, k.set.Spec.Template) != before {
		t.Errorf("it is not taken back: %+v", back)
	}
	k.restart(2)
	k.sourced.Lines[0].Value = "another"
	if next := k.apply(t); next.TakenBack || next.Revision == made.Revision {
		t.Errorf("another password is no other revision: %+v", next)
	}
	for i := range k.pods {
		k.restart(i)
	}
	k.c.Status.Configuration = &v1alpha1.ConfigurationStatus{LastGood: RevisionOf(k.pods[0])}
	if k.apply(t); len(k.live[secretKey].(*corev1.Secret).Data) != 2 {
		t.Error("what nobody needs stays in the Secret")
	}
	k.sourced.Lines = nil
	if k.apply(t); k.live[secretKey] == nil {
		t.Error("the Secret is gone while pods read it")
	}
	for i := range k.pods {
		k.restart(i)
	}
	k.c.Status.Configuration.LastGood = RevisionOf(k.pods[0])
	if k.apply(t); k.live[secretKey] != nil || ReadsSources(k.c, k.set) {
		t.Error("the Secret stays when nobody reads it")
	}
}

// Variables and advanced.config of a Secret are of the revision, too, and are read from a Secret.
func TestRevisionsWithVariablesOfSecrets(t *testing.T) {
	k := newKubernetes(t)
	before := asJSON(t, k.set.Spec.Template)
	k.sourced.Env = []v1alpha1.EnvironmentLine{{Name: "LDAP_PASSWORD", Value: password}}
	k.apply(t)
	if !ReadsSources(k.c, k.set) {
		t.Error("the template does not read the variable")
	}
	k.sourced.Advanced = `[{own, [{password, "` + password + `"}]}].`
	made := k.apply(t)
	if !made.HasSources() {
		t.Errorf("%+v", made)
	}
	for key, obj := range k.live {
		if strings.Contains(asJSON(t, obj), password) {
			t.Errorf("%s %s holds the password", key.Kind, key.Name)
		}
	}
	held, pod := k.live[object.Key{Kind: "Secret", Name: ConfigSecretName(k.c.Name)}].(*corev1.Secret).Data, k.set.Spec.Template.Spec
	read := map[string]string{}
	for _, v := range pod.Containers[0].Env {
		if v.ValueFrom != nil && v.ValueFrom.SecretKeyRef != nil {
			read[v.Name] = string(held[v.ValueFrom.SecretKeyRef.Key])
		}
	}
	for _, v := range pod.Volumes {
		if v.Name == volumeConfig {
			for _, item := range v.Projected.Sources[len(v.Projected.Sources)-1].Secret.Items {
				read[configFolder+"/"+item.Path] = string(held[item.Key])
			}
		}
	}
	if read["LDAP_PASSWORD"] != password || read[variable(t, k, "RABBITMQ_ADVANCED_CONFIG_FILE")] != k.sourced.Advanced {
		t.Errorf("the nodes read %q", read)
	}
	template := asJSON(t, k.set.Spec.Template)
	if k.apply(t); asJSON(t, k.set.Spec.Template) != template {
		t.Error("a second look changes the template")
	}
	k.sourced.Env[0].Value = "another"
	if next := k.apply(t); next.Revision == made.Revision {
		t.Error("another password is no other revision")
	}
	k.c.Status.Configuration.TakenBack = &v1alpha1.TakenBackConfiguration{Revision: k.apply(t).Wanted}
	if k.apply(t); asJSON(t, k.set.Spec.Template) != before {
		t.Error("it is not taken back")
	}
}

func TestSourcesOfVariablesAndAdvancedConfig(t *testing.T) {
	const bind = `[{rabbitmq_auth_backend_ldap, [{dn_lookup_bind, {"cn", "x"}}, {ssl_options, [{password, "hunter2"}]}]}].`
	source := func(secret bool, entries ...string) []Source {
		out := Source{Secret: secret, Name: "own", Data: map[string]string{}}
		for i := 0; i < len(entries); i += 2 {
			out.Data[entries[i]] = entries[i+1]
		}
		return []Source{out}
	}
	for _, c := range []struct {
		name    string
		sources Sources
		says    string
	}{
		{"a secret variable", Sources{Env: source(true, "LDAP_PASSWORD", password+"\n")}, ""},
		{"one in a ConfigMap", Sources{Env: source(false, "LDAP_PASSWORD", password)}, "envFrom: ConfigMap own: LDAP_PASSWORD would be stored in plain text"},
		{"Warren's own", Sources{Env: source(true, "RABBITMQ_NODENAME", "x")}, "envFrom: Secret own: RABBITMQ_NODENAME is set by Warren"},
		{"the same as env", Sources{Env: source(true, "REGION", "x")}, "REGION is also set by env"},
		{"the same twice", Sources{Env: append(source(true, "A", "x"), source(false, "A", "y")...)}, "ConfigMap own: A is also set by Secret own"},
		{"no name", Sources{Env: source(true, "ldap.conf", "x")}, `"ldap.conf" is not a valid variable name`},
		{"advanced.config with a password", Sources{Advanced: source(true, "advanced.config", bind, "other", "")}, ""},
		{"the only entry", Sources{Advanced: source(true, "ldap", bind)}, ""},
		{"which one", Sources{Advanced: source(true, "a", bind, "b", bind)}, "it has 2 keys, and none is named advanced.config"},
		{"a password for all to read", Sources{Advanced: source(false, "ldap", bind)}, "advancedConfigFrom: ConfigMap own: rabbitmq_auth_backend_ldap.ssl_options contains a password"},
		{"no term", Sources{Advanced: source(true, "ldap", "[\n"+password+" "+password+"].")}, "a node would not start with it: line 2"},
		{"Warren's own setting", Sources{Advanced: source(true, "ldap", "[{rabbit, [{disk_free_limit, 1}]}].")}, "rabbit.disk_free_limit is set by Warren"},
	} {
		t.Run(c.name, func(t *testing.T) {
			cluster := read(t, "minimal", func(c *v1alpha1.WorkloadCluster) { c.Spec.Env = []v1alpha1.EnvironmentLine{{Name: "REGION"}} })
			got, faults := c.sources.Read(cluster.Spec, input(t, cluster).Capabilities)
			said := strings.Join(faults, "; ")
			if !strings.Contains(said, c.says) || c.says == "" && said != "" || strings.Contains(said, password) {
				t.Errorf("said %q, want %q", said, c.says)
			}
			if c.says == "" && got.Advanced != "" && got.Advanced != bind+"\n" || len(got.Env) > 0 && c.says == "" && got.Env[0].Value != password {
				t.Errorf("got %+v", got)
			}
		})
	}
}

func TestTheRevisionDoesNotTellWhatSecretsHold(t *testing.T) {
	text := files{keyConfig: "a", keySources: password}
	if text.hash("one") == text.hash("two") {
		t.Error("the salt does not count")
	}
	if plain := (files{keyConfig: "a"}); plain.hash("one") != plain.hash("two") {
		t.Error("the salt restarts clusters without lines of Secrets")
	}
}
