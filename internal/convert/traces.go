package convert

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

var (
	// verbatim matches the fields of the manifests that take text from the input as it is.
	verbatim = regexp.MustCompile(`^(metadata\.|spec\.(pod\.|config|advancedConfig|env|erlang\.|managementUI|service\.(labels|annotations)))`)
	// objectName matches the fields that name a Secret or a ConfigMap.
	objectName = regexp.MustCompile(`((Ref|configMap|[pP]ullSecrets\[\d+\])\.name|[pP]ullSecrets\[\d+\]|secretName|Secret|CM)$`)
	// placeholder is a variable of Flux's post-build substitution, of argocd-vault-plugin, or a value that SOPS has encrypted.
	placeholder = regexp.MustCompile(`\$\{[A-Z_][A-Z0-9_]*[:=}]|<path:|^ENC\[`)
	// storeReference is a value that the tool vals reads from a secret store, also for plain values files.
	storeReference = regexp.MustCompile(`\b(secret)?ref\+\w+://`)
	// chartPortName is a name of a port in the Service of a chart that Warren's Service does not have.
	chartPortName = regexp.MustCompile(`\b(amqp-(ssl|tls)|http-stats|stats|mgmt|metrics)\b`)
	bitnamiPath   = regexp.MustCompile(`(^|[^\w.-])(/opt)?/bitnami(/|$)`)
)

// listTraces lists the carried fields that still refer to the old installation. It quotes none of their text.
func (c *conversion) listTraces() {
	host := c.oldHost()
	for _, field := range c.carried {
		n := field.from
		text, isText := n.value.(string)
		switch {
		case !isText || n.key == "image" || passwordField.MatchString(n.key):
		case c.deployed && placeholder.MatchString(text), storeReference.MatchString(text):
			c.note(Action, n, "it has a placeholder that the deployment tool may fill in: check that the new cluster gets the same value")
		case verbatim.MatchString(field.to):
			if what := cmp.Or(c.nameTrace(field, host), c.portTrace(field)); what != "" {
				c.note(Action, n, "%s", what)
			}
		}
	}
}

// oldHost matches the DNS names of the old Services and pods.
func (c *conversion) oldHost() *regexp.Regexp {
	name, namespace := regexp.QuoteMeta(c.old.service), regexp.QuoteMeta(cmp.Or(c.old.namespace, "default"))
	const begin, end = `(^|[^\w./-]|//)`, `($|[^\w.-])`
	return regexp.MustCompile(fmt.Sprintf(`(//|@)%[1]s(-\d+)?%[4]s|%[3]s%[1]s(:\d{2,5}\b|\.%[2]s%[4]s|\.[\w-]+\.svc\b)|`+
		`(^|[^\w-])%[1]s-(headless|nodes|server-\d+)($|[^\w-])`, name, namespace, begin, end))
}

func (c *conversion) nameTrace(field carriedField, host *regexp.Regexp) string {
	n, text := field.from, field.from.text()
	copied, label := strings.Contains(field.to, "in Secret"), strings.Contains(field.to, "labels")
	switch {
	case bitnamiPath.MatchString(text):
		return "it has a path of Bitnami's image: the official image has /etc/rabbitmq, /var/lib/rabbitmq and /opt/rabbitmq instead"
	case c.old.service == "" || c.spec.Adopt != nil:
	case objectName.MatchString(n.path):
		if !copied && slices.Contains(c.old.objects, text) {
			return "this Secret or ConfigMap is deleted with the old cluster: copy it under another name, and reference the copy"
		}
	case label && (text == c.old.service || text == c.options.Release):
		return "this label names the old cluster: your Services, monitors and policies that select it match the new one too"
	case host.MatchString(text), text == c.old.service && slices.Contains([]string{"value", "args", "command"}, n.key):
		return fmt.Sprintf("it names the old cluster: replace the name with %s if it means the broker, or with localhost in a sidecar",
			c.cluster.Name)
	}
	return ""
}

func (c *conversion) portTrace(field carriedField) string {
	n, text := field.from, field.from.text()
	aboutPorts := field.to == "spec.service.annotations" && strings.Contains(strings.ToLower(n.key), "port")
	if c.helm && aboutPorts && chartPortName.MatchString(text) {
		return "it names a port of the old Service: the new ones are named amqp, amqps, management and prometheus"
	}
	words := strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == '=' || r == ' ' })
	for _, old := range slices.Sorted(maps.Keys(c.old.moved)) {
		number := fmt.Sprint(old)
		alone := slices.Contains(words, number) && !strings.HasPrefix(field.to, "spec.config")
		if !c.sidecarListens(old) && (alone || regexp.MustCompile(`[\w"\]}%]: ?"?`+number+`\b`).MatchString(text)) {
			return fmt.Sprintf("it has a port number of the old cluster: replace it with %d if it means the broker", c.old.moved[old])
		}
	}
	return ""
}

// chartObjects are the Secrets and ConfigMaps that are deleted with a release.
func chartObjects(values *node, service, release string) []string {
	out := []string{service, service + "-config", service + "-certs", service + "-definitions"}
	for _, secret := range values.get("extraSecrets").entries() {
		out = append(out, secret.key, release+"-"+secret.key)
	}
	for _, object := range slices.Concat(values.get("extraDeploy").list(), values.get("extraObjects").list()) {
		out = append(out, object.get("metadata.name").text())
	}
	return out
}
