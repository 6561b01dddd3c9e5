package convert

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// enableTLS references a new Secret: the old certificate has the names of the old cluster.
func (c *conversion) enableTLS(from ...*node) {
	name := c.cluster.Name + "-tls"
	if c.spec.TLS == nil {
		c.spec.TLS = &v1alpha1.TLSSpec{SecretRef: v1alpha1.LocalSecretReference{Name: name}}
		namespace := cmp.Or(c.cluster.Namespace, unknownNamespace)
		c.remark(Action, "Secret "+name, "create it with tls.crt, an unencrypted tls.key and ca.crt. The old certificate does not fit: "+
			"the new one needs the DNS names %s and %s, and those that your clients use",
			desired.ClientHost(namespace, c.cluster.Name), desired.NodeHost(namespace, c.cluster.Name, "*"))
	}
	c.carry("spec.tls, with a new certificate in Secret "+name, from...)
}

var certificateKey = regexp.MustCompile(`^(ssl_options|(management|prometheus|web_mqtt|web_stomp)\.ssl)\.(cacertfile|certfile|keyfile)$`)

// applyTLS turns the lines that name a certificate into spec.tls.
func (c *conversion) applyTLS() {
	c.lines = slices.DeleteFunc(c.lines, func(l line) bool {
		if certificateKey.MatchString(l.key) {
			c.enableTLS(l.from)
			return true
		}
		return false
	})
	closed := func(l line) bool { return l.key == "listeners.tcp" && l.plain() == "none" }
	if c.spec.TLS != nil && slices.ContainsFunc(c.lines, closed) {
		c.spec.TLS.Required, c.old.tlsOnly = true, true
		c.note(Changed, c.takeLine("listeners.tcp").from, "it becomes spec.tls.required, which also closes the plain ports of the "+
			"management API, Prometheus and plugins")
	}
}
