package convert

import (
	"regexp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// renameKeys translates the lines whose keys have another name in the version of the new cluster.
func (c *conversion) renameKeys() {
	var kept []line
	for _, l := range c.lines {
		renamed, ok := c.can.Renamed(broker.ConfigLine{Key: l.key, Value: l.plain()})
		switch {
		case !ok:
		case c.hasLine(renamed.Key):
			c.note(Redundant, l.from, "%s takes its place in RabbitMQ %s, and is set too", renamed.Key, c.can.Version)
			continue
		case renamed.Value == l.plain():
			l.key = renamed.Key
			c.note(Changed, l.from, "it becomes %s, as RabbitMQ %s calls it", l.key, c.can.Version)
		default:
			l.key, l.value = renamed.Key, renamed.Value
			c.note(Changed, l.from, "it becomes %s = %s, as RabbitMQ %s calls it", l.key, l.value, c.can.Version)
		}
		kept = append(kept, l)
	}
	c.lines = kept
}

func (c *conversion) hasLine(key string) bool {
	return slices.ContainsFunc(c.lines, func(l line) bool { return l.key == key })
}

// anonymousMQTT reports that MQTT clients without credentials are no longer admitted: Warren sets anonymous_login_user to none.
func (c *conversion) anonymousMQTT() {
	allows := func(l line) bool { return l.key == "mqtt.allow_anonymous" && l.plain() == "true" }
	if i := slices.IndexFunc(c.lines, allows); i >= 0 && c.can.AnonymousLogin && !c.hasLine("anonymous_login_user") {
		c.note(Changed, c.lines[i].from, "clients without credentials are rejected until you set anonymous_login_user in spec.config and "+
			"anonymous_login_pass in spec.configFrom, which apply to all protocols")
	}
}

// substitution is how a value of rabbitmq.conf refers to an environment variable.
var substitution = regexp.MustCompile(`\$\(([A-Z_][A-Z0-9_]*)\)`)

// missingVariable reports whether a line refers to a variable that the new pods are known not to have.
func (c *conversion) missingVariable(l line) bool {
	unread := func(s v1alpha1.Source) bool { return s.SecretRef == nil || s.SecretRef.Name != c.cluster.Name+"-env" }
	if slices.ContainsFunc(c.spec.EnvFrom, unread) {
		return false
	}
	for _, match := range substitution.FindAllStringSubmatch(l.value, -1) {
		carried := func(v envVar) bool { return v.name == match[1] && broker.SecretEnvironmentFault(v.name) == "" }
		if !slices.Contains([]string{"HOSTNAME", "POD_NAME", "HOME"}, match[1]) && !slices.ContainsFunc(c.variables, carried) {
			return true
		}
	}
	return false
}

// checkPairs blocks an LDAP login of which the manifests have only the name or only the password.
func (c *conversion) checkPairs() {
	has := func(key string) bool {
		return slices.ContainsFunc(c.spec.Config, func(l v1alpha1.ConfigLine) bool { return l.Key == key }) ||
			slices.ContainsFunc(c.sourced.Lines, func(l broker.ConfigLine) bool { return l.Key == key })
	}
	for _, login := range []string{"auth_ldap.dn_lookup_bind", "auth_ldap.other_bind"} {
		if !has(login) && has(login+".user_dn") != has(login+".password") {
			c.remark(Blocker, login, "a node starts only with both %[1]s.user_dn and %[1]s.password, and the manifests have one of them: "+
				"add the other to the input, and convert again", login)
		}
	}
}
