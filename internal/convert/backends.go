package convert

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// backendKey has an authentication or authorization backend as its value.
var backendKey = regexp.MustCompile(`(^|\.)auth_backends\.|^auth_cache\.cached_backend`)

// loginPlugin returns the plugin that provides the backend or mechanism which a setting names. A built-in one gives no plugin's name.
func loginPlugin(key, value string) string {
	switch {
	case strings.HasPrefix(key, "auth_mechanisms.") && value == "EXTERNAL":
		return "rabbitmq_auth_mechanism_ssl"
	case !backendKey.MatchString(key):
		return ""
	case value == "oauth":
		return "rabbitmq_auth_backend_oauth2"
	}
	return "rabbitmq_auth_backend_" + strings.TrimPrefix(value, "rabbit_auth_backend_")
}

// checkLogins completes what the logins of the old cluster need, once all settings have their place.
func (c *conversion) checkLogins() {
	for _, setting := range broker.AdvancedLines(cmp.Or(c.spec.AdvancedConfig, c.sourced.Advanced)) {
		for _, l := range setting.Lines {
			c.enableFor(setting.Name, loginPlugin(l.Key, l.Value))
		}
	}

	verifiesClients := slices.Contains(c.spec.Config, v1alpha1.ConfigLine{Key: "ssl_options.verify", Value: "verify_peer"})
	if verifiesClients && c.spec.TLS != nil && c.spec.TLS.CASecretRef == nil && c.spec.Adopt == nil {
		c.remark(Action, "client certificates", "put the CA of your clients into ca.crt of Secret %s. The nodes accept the clients of every "+
			"CA in that file, so let the same CA issue the new certificate", c.spec.TLS.SecretRef.Name)
	}
	c.checkAdministratorBackend()
}

// checkAdministratorBackend finds an administrator that exists only in the internal database, which no backend reads.
func (c *conversion) checkAdministratorBackend() {
	if c.spec.Admin == nil { // the operator's own validation finds it
		return
	}
	generated := c.cluster.DeepCopy()
	generated.Spec.Admin = nil
	lacksInternal := slices.ContainsFunc(desired.LockoutFaults(generated, c.sourced), func(fault string) bool {
		return strings.Contains(fault, "auth_backends has no")
	})

	switch {
	case !lacksInternal:
	case c.old.user.generated:
		c.remark(Blocker, "administrator", "no backend reads the internal database, which alone has the generated default user, so Warren "+
			"could not log in: add a backend internal, or name an administrator of your backend in spec.admin.secretRef")
	default:
		c.remark(Action, "administrator", "check that your backend accepts the old default user as an administrator: Warren logs in "+
			"as that user, and no backend reads the internal database")
	}
}
