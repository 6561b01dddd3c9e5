package offer

import (
	"fmt"
	"slices"
	"strings"
)

// The name of a backend, such as ldap, follows these in the names of its plugin and of its module.
const (
	backendPlugin = "rabbitmq_auth_backend_"
	backendModule = "rabbit_auth_backend_"
)

// backends returns the backends other than the internal database that a cluster may ask.
func (o *Offer) backends() (names []string) {
	for _, plugin := range o.Plugins {
		name, isBackend := strings.CutPrefix(plugin, backendPlugin)
		if !isBackend || name == "cache" || strings.HasPrefix(name, "internal") {
			continue
		}
		if !o.Complete || o.asks(name) {
			names = append(names, name)
		}
	}

	slices.Sort(names)
	return names
}

// asks reports whether the configuration names a backend, by its module or by one of its aliases.
func (o *Offer) asks(backend string) bool {
	named := slices.Concat(o.valuesBelow("auth_backends."), o.valuesBelow("auth_cache.cached_backend"))
	spellings := []string{backend, backendModule + backend, strings.TrimSuffix(backend, "2")}

	return strings.Contains(o.Advanced, backendModule+backend) ||
		slices.ContainsFunc(named, func(value string) bool { return slices.Contains(spellings, value) })
}

// backendGaps checks a client that an external backend has accepted. If the source has several, it may have been any of them.
// ownPermissions: the internal database has the permissions of its user.
func (m *Comparison) backendGaps(c Client, ownPermissions bool) (gaps []Gap) {
	backends := m.From.backends()
	if len(backends) == 0 {
		return []Gap{{Topic: OfLogin, ID: "user:" + c.User,
			Text: "the source's user database does not explain this login: check that it works on the target"}}
	}

	for _, backend := range backends {
		gap := Gap{Topic: OfLogin, ID: "backend:" + backend,
			Text: fmt.Sprintf("Warren cannot try a login by %s: check that it works on the target", backend)}

		if fix := m.backendFix(backend, ownPermissions); fix != "" {
			gap.Weight = Rejects
			gap.Text = fmt.Sprintf("its login needs an external backend, and the target cannot ask %s as the source does: %s", backend, fix)
			if len(backends) > 1 {
				gap.Weight = Differs
			}
		}
		gaps = append(gaps, gap)
	}
	return gaps
}

// backendFix returns what the target lacks to ask a backend; "" for nothing that Warren can see.
func (m *Comparison) backendFix(backend string, ownPermissions bool) string {
	prefix := "auth_" + backend + "."
	var steps []string

	if !slices.Contains(m.To.Plugins, backendPlugin+backend) {
		steps = append(steps, "add "+backendPlugin+backend+" to plugins")
	}
	if !m.To.Complete {
		return strings.Join(steps, "; ")
	}
	if !m.To.asks(backend) {
		steps = append(steps, m.To.addBackend(backendModule+backend, ownPermissions))
	}

	// Only the keys are compared. The values can be secret, or be paths that differ between the clusters.
	missing := slices.DeleteFunc(m.From.keysBelow(prefix), func(key string) bool { return m.To.Config[key].Value != "" })
	switch {
	case strings.Contains(m.To.Advanced, backendPlugin+backend):
	case len(m.To.keysBelow(prefix)) == 0:
		steps = append(steps, "copy the source's "+prefix+"* settings")
	case len(missing) > 0:
		steps = append(steps, "copy the source's "+strings.Join(missing, ", "))
	}
	return strings.Join(steps, "; ")
}

// addBackend tells how to make a cluster ask a backend. One that only authenticates on the source must not authorise on the target,
// since LDAP permits everything by default.
func (o *Offer) addBackend(module string, onlyAuthenticates bool) string {
	const list = "auth_backends"
	if onlyAuthenticates {
		return o.extend(list, []string{"internal"}, "{"+module+", "+backendModule+"internal}", ".authn = "+module, ".authz = internal")
	}
	return o.extend(list, []string{"internal"}, module, " = "+module)
}

// extend tells how to add an entry to a list. term is the entry in advanced.config, and endings follow its key in rabbitmq.conf.
func (o *Offer) extend(list string, defaults []string, term string, endings ...string) string {
	key := func(number int) string { return fmt.Sprint(list, ".", number) }
	if o.Config[key(1)].Field == fieldAdvanced {
		return fmt.Sprintf("append %s to %s in %s", term, list, fieldAdvanced)
	}

	// The first line of a list replaces its defaults, so they are repeated.
	var lines []string
	if len(o.keysBelow(list+".")) == 0 {
		for i, value := range defaults {
			lines = append(lines, key(i+1)+" = "+value)
		}
	}

	free := len(lines) + 1
	for len(o.keysBelow(key(free))) > 0 {
		free++
	}
	for _, ending := range endings {
		lines = append(lines, key(free)+ending)
	}
	return setInConfig(lines)
}

func setInConfig(lines []string) string { return "set " + strings.Join(lines, ", ") + " in config" }
