package convert

import (
	"cmp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const (
	toUI = "spec.managementUI"
	// chartHost is the default of both charts.
	chartHost = "rabbitmq.local"
)

// managementUI carries what an Ingress and an HTTPRoute have in common; nil if the block is off or cannot be carried. It is all or nothing
// with the annotations, since they may be what restricts access.
func (c *conversion) managementUI(block, host, path *node) *v1alpha1.ManagementUISpec {
	if !block.get("enabled").on(false) || c.spec.ManagementUI != nil {
		return nil
	}
	annotations := block.get("annotations")
	if why := c.hazard(&node{items: []*node{annotations, host, path}}); why != "" {
		c.note(NotCarried, block, "write %s yourself, because of an annotation, the host or the path: %s", toUI, why)
		return nil
	}
	oldHost := cmp.Or(c.name(host, toUI), chartHost)
	ui := &v1alpha1.ManagementUISpec{Host: siblingHost(oldHost)}
	if prefix := strings.TrimSuffix(c.name(path, toUI), "*"); prefix != "/" {
		ui.Path = prefix
	}
	c.stringMap(&ui.Annotations, annotations, toUI, func(key string) string {
		if addressAnnotation.MatchString(key) {
			return "the old cluster holds this name or address: add it to " + toUI + ".annotations when the queues have moved"
		}
		return ownLabel(key)
	})
	c.carry(toUI, block.get("enabled"))
	c.remark(Action, "management UI", "it has the host %s, because the old cluster holds %s: change %s.host when the queues have moved",
		ui.Host, oldHost, toUI)
	c.spec.ManagementUI = ui
	return ui
}

// siblingHost is another name in the same domain, which a wildcard certificate or DNS record covers too.
func siblingHost(host string) v1alpha1.DNSName {
	label, _, _ := strings.Cut(host, ".")
	return v1alpha1.DNSName(strings.Trim(label+"-warren", "*-") + host[len(label):])
}

// uiCertificate keeps the Secret of the old Ingress, unless an issuer writes to it: two hosts would overwrite each other's certificate.
func (c *conversion) uiCertificate(ui *v1alpha1.ManagementUISpec, oldSecret string) *v1alpha1.LocalReference {
	issued := slices.ContainsFunc(sortedKeys(ui.Annotations), func(key string) bool {
		return strings.HasPrefix(key, "cert-manager.io/") || key == "kubernetes.io/tls-acme"
	})
	name := oldSecret
	if issued || name == "" {
		name = string(ui.Host) + "-tls"
	}
	if !issued {
		c.remark(Action, "Secret "+name, "it needs a certificate for %s", ui.Host)
	}
	return &v1alpha1.LocalReference{Name: name}
}

// prefixType accounts for a path type that means a prefix.
func (c *conversion) prefixType(n *node) {
	if slices.Contains([]string{"Prefix", "PathPrefix", "ImplementationSpecific"}, n.text()) {
		c.note(Redundant, n, repeatsWarren)
	}
}

func (c *conversion) bitnamiIngress(block *node) {
	ui := c.managementUI(block, block.get("hostname"), block.get("path"))
	if ui == nil {
		return
	}
	ui.Ingress = &v1alpha1.ManagementIngress{ClassName: c.name(block.get("ingressClassName"), toUI)}
	c.prefixType(block.get("pathType"))
	if c.carry(toUI, block.get("tls")); block.get("tls").on(false) {
		ui.Ingress.TLSSecretRef = c.uiCertificate(ui, c.name(block.get("existingSecret"), toUI))
	}
}

func (c *conversion) cloudPiratesIngress(block *node) {
	rule := head(block.get("hosts"))
	path := head(rule.get("paths"))
	ui := c.managementUI(block, rule.get("host"), path.get("path"))
	if ui == nil {
		return
	}
	ui.Ingress = &v1alpha1.ManagementIngress{ClassName: c.name(block.get("className"), toUI)}
	c.prefixType(path.get("pathType"))
	tls := head(block.get("tls"))
	if name := c.name(tls.get("secretName"), toUI); name != "" {
		ui.Ingress.TLSSecretRef = c.uiCertificate(ui, name)
		if host := head(tls.get("hosts")); siblingHost(host.text()) == ui.Host {
			c.carry(toUI, host)
		}
	}
}

func (c *conversion) cloudPiratesRoute(block *node) {
	path := head(head(block.get("rules")).get("matches")).get("path")
	ui := c.managementUI(block, head(block.get("hostnames")), path.get("value"))
	if ui == nil {
		return
	}
	c.prefixType(path.get("type"))
	parents := decodeList[v1alpha1.GatewayReference](c, block.get("parentRefs"), toUI)
	if block.get("parentRefs") == nil {
		parents = []v1alpha1.GatewayReference{{Name: "gateway"}}
	}
	ui.HTTPRoute = &v1alpha1.ManagementRoute{ParentRefs: parents}
}

// head is the first item of a list; nil if there is none.
func head(list *node) *node {
	if items := list.list(); len(items) > 0 {
		return items[0]
	}
	return nil
}
