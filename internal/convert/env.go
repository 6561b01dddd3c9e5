package convert

import (
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// envVar is a variable of the RabbitMQ container: a value, or a reference to one.
type envVar struct {
	name, value string
	reference   origin
	from        *node
}

var (
	variableName = regexp.MustCompile(`^[A-Za-z_]\w*$`)
	tlsVariable  = regexp.MustCompile(`^RABBITMQ_(MANAGEMENT_)?SSL_`)
	shellLine    = regexp.MustCompile(`^(export\s+)?([A-Za-z_]\w*)=(?:"([^"$\\]*)"|'([^']*)'|([^\s"'$\\#]*))\s*(\s#.*)?$`)
)

// readEnv collects the env of a container.
func (c *conversion) readEnv(list *node) {
	for _, item := range list.list() {
		v := envVar{name: item.get("name").text(), value: item.get("value").text(), from: item}
		for kind, field := range map[string]string{"secret": "secretKeyRef", "configmap": "configMapKeyRef"} {
			if ref := item.get("valueFrom." + field); ref.set() {
				v.reference = origin{kind: kind, name: ref.get("name").text(), key: ref.get("key").text()}
			}
		}
		if !variableName.MatchString(v.name) {
			c.note(NotCarried, item, "it has no valid name")
			continue
		}
		item.path += ": " + v.name
		switch {
		case item.has(c.templated):
			c.note(NotCarried, item, noHelm)
		case (item.get("valueFrom").set() && v.reference.kind == "") || strings.Contains(v.value, "$("):
			c.note(NotCarried, item, "spec.env has fixed values only, without fields of the pod or other variables")
		case len(item.get("value").children()) > 0:
			c.note(Blocker, item, "its value must be a string")
		default:
			c.variables = append(c.variables, v)
		}
	}
}

// readEnvConf collects the variables of a rabbitmq-env.conf, where names have no RABBITMQ_ prefix.
func (c *conversion) readEnvConf(n *node) {
	for _, l := range c.splitLines(n) {
		match := shellLine.FindStringSubmatch(l.text)
		if match == nil {
			c.note(NotCarried, n.part(l.name(), l.text), "it is not a plain NAME=value, and no shell evaluates spec.env")
			continue
		}
		name := match[2]
		if match[1] == "" && !strings.HasPrefix(name, "RABBITMQ_") && !strings.HasPrefix(name, "ERL_") {
			name = "RABBITMQ_" + name
		}
		c.variables = append(c.variables, envVar{name: name, value: match[3] + match[4] + match[5], from: n.part(match[2], l.text)})
	}
}

// envFrom references a Secret or ConfigMap whose content is unknown.
func (c *conversion) envFrom(secret, configMap *node) {
	if name := c.name(secret, "spec.envFrom"); name != "" {
		c.spec.EnvFrom = append(c.spec.EnvFrom, *secretSource(name))
		c.note(Action, secret, checkVariables)
	}
	if name := c.name(configMap, "spec.envFrom"); name != "" {
		c.spec.EnvFrom = append(c.spec.EnvFrom, v1alpha1.Source{ConfigMapRef: &v1alpha1.LocalReference{Name: name}})
		c.note(Action, configMap, checkVariables)
	}
}

const checkVariables = "its content was not read: remove the variables that Warren sets, " +
	"such as RABBITMQ_DEFAULT_USER, or the spec is rejected"

func (c *conversion) applyVariables() {
	last := map[string]int{}
	for i, v := range c.variables {
		last[v.name] = i
	}
	for i, v := range c.variables {
		if last[v.name] == i {
			c.applyVariable(v)
		} else {
			c.note(Redundant, v.from, "a later variable of the same name overrides it")
		}
	}
}

func (c *conversion) applyVariable(v envVar) {
	from := v.reference
	if from.kind == "" {
		from = valueOf(v.from)
	}
	switch fault := broker.SecretEnvironmentFault(v.name); {
	case v.name == "RABBITMQ_DEFAULT_USER":
		if v.value != "" {
			from = c.username(v.value, v.from)
		}
		c.old.user, c.old.fixedLogin = from, true
		c.carryVariable("spec.admin.secretRef", v.from)
	case v.name == "RABBITMQ_DEFAULT_PASS":
		c.old.password, c.old.fixedLogin = from, true
		c.carryVariable("spec.admin.secretRef", v.from)
	case flagsVariable.MatchString(v.name):
		c.erlangFlags(v)
	case slices.Contains([]string{"RABBITMQ_LOGS=-", "RABBITMQ_USE_LONGNAME=true", "RABBITMQ_NODE_PORT=5672"}, v.name+"="+v.value):
		c.note(Redundant, v.from, repeatsWarren)
	case tlsVariable.MatchString(v.name):
		c.note(NotCarried, v.from, "the official image does not start with such a variable: use spec.tls and spec.config")
	case fault != "":
		c.note(NotCarried, v.from, "%s", fault)
	case v.reference.kind != "" || c.passwords.secretVariable(v.name, v.value) || broker.EnvironmentFault(v.name) != "":
		name := c.store("env", v.name, from)
		if !slices.ContainsFunc(c.spec.EnvFrom, func(s v1alpha1.Source) bool { return s.SecretRef != nil && s.SecretRef.Name == name }) {
			c.spec.EnvFrom = append(c.spec.EnvFrom, *secretSource(name))
		}
		c.carryVariable("spec.envFrom, in Secret "+name, v.from)
	default:
		c.spec.Env = append(c.spec.Env, v1alpha1.EnvironmentLine{Name: v.name, Value: v.value})
		c.carryVariable("spec.env", v.from)
	}
}

func (c *conversion) carryVariable(to string, n *node) { c.carryKeys(to, n, "name", "value", "key") }
