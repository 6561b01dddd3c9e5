package convert

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// guest is RabbitMQ's default user, who by default logs in only from localhost.
const guest = "guest"

// applyLogin makes the old default user the administrator: a ClusterSplit does not copy the user that it logs in as.
func (c *conversion) applyLogin() {
	user, password := c.takeLine("default_user"), c.takeLine("default_pass")
	c.loginOfLines(user, password)
	c.carry("spec.admin.secretRef", user.from, password.from)
	if c.old.service == "" && user.from == nil && password.from == nil && !slices.ContainsFunc(c.lines, admitsGuest) {
		c.remark(Changed, "administrator", "the input names no default user, so Warren generates an administrator and creates no user guest: "+
			"the login is in Secret %s-admin", c.cluster.Name)
		return
	}
	if c.spec.Admin == nil {
		c.store("login", "username", c.old.user)
		c.spec.Admin = &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: c.store("login", "password", c.old.password)}}
	}
	if !c.old.user.generated {
		c.admitRemotely(c.administrator())
	}
}

// loginOfLines reads default_user and default_pass, each of which may be absent.
func (c *conversion) loginOfLines(user, password line) {
	switch {
	case c.old.user.generated && user.from != nil: // the operator copies the line to its Secret
		c.old.user.known, c.old.user.generated = c.username(user.plain(), user.from).known, false
	case c.old.fixedLogin:
	case user.from != nil:
		c.old.user = c.username(user.plain(), user.from)
	case c.old.service == "":
		c.old.user = c.username(guest, nil)
	}
	if password.from != nil && !c.old.fixedLogin {
		c.old.password = valueOf(password.from)
	}
}

// admitsGuest reports whether a line lets guest in from other machines, which means that applications log in with it.
func admitsGuest(l line) bool {
	return l.key == "loopback_users" || (l.key == "loopback_users."+guest && l.plain() == "false")
}

// plainName has none of the characters by which a template, a variable or a reference to a secret store is written.
var plainName = regexp.MustCompile(`^[\pL\pN_.@+ -]*$`)

// username is printed unless it is a password too. That of guest is no secret.
func (c *conversion) username(name string, from *node) origin {
	switch {
	case !plainName.MatchString(name):
		return valueOf(from)
	case name != guest && c.passwords.in(name):
		return origin{manual: valueOf(from).manual, known: name}
	}
	return origin{literal: name, known: name}
}

// administrator is the name of the old default user; "" if the input does not have it.
func (c *conversion) administrator() string {
	if from := c.old.user; from.known == "" && from.kind == "secret" {
		return secretValue(findObject(c.others, "Secret", from.name, cmp.Or(from.namespace, c.old.namespace)), from.key)
	}
	return c.old.user.known
}

// admitRemotely lifts a restriction of the administrator to localhost. An administrator whose name is unknown may be guest.
func (c *conversion) admitRemotely(name string) {
	const why = "Warren logs in as this user from another pod"
	admin := cmp.Or(name, guest)
	key := "loopback_users." + strings.ReplaceAll(admin, ".", `\.`)
	if c.advancedLoopback(name) {
		return
	}
	i := slices.IndexFunc(c.lines, func(l line) bool { return l.key == key || l.key == "loopback_users" })
	restricted := i >= 0 && c.lines[i].plain() == "true"
	switch {
	case restricted && name == "":
		c.note(Action, c.lines[i].from, "set it to false if the administrator, whose name is not in the input, is guest: "+why)
	case restricted:
		c.lines[i].value = "false"
		c.note(Changed, c.lines[i].from, "set to false: "+why)
	case i >= 0 || admin != guest:
	case name == "":
		c.addLine(key, "false", c.implied(key))
		c.remark(Changed, key, "set to false, because the name of the administrator is not in the input: remove the line unless it is guest")
	default:
		c.addLine(key, "false", c.implied(key))
		c.remark(Changed, key, "set to false: "+why)
	}
}

// advancedLoopback reports whether advanced.config lists the users of localhost, which overrides rabbitmq.conf.
func (c *conversion) advancedLoopback(name string) bool {
	for _, setting := range broker.AdvancedLines(cmp.Or(c.spec.AdvancedConfig, c.sourced.Advanced)) {
		if setting.Key != "loopback_users" {
			continue
		}
		switch lists := func(l broker.ConfigLine) bool { return l.Key == "loopback_users."+name }; {
		case slices.ContainsFunc(setting.Lines, lists):
			c.remark(Blocker, "advanced.config", "its loopback_users restrict the administrator to localhost, and Warren logs in from "+
				"another pod: remove the user from that list, and convert again")
		case name == "" && len(setting.Lines) > 0:
			c.remark(Action, "advanced.config", "check that its loopback_users do not list the administrator: Warren logs in from another pod")
		}
		return true
	}
	return false
}
