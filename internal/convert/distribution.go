package convert

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/cluster/desired"
)

var (
	protocolFlag = regexp.MustCompile(`^-proto_dist ["']?inet(6?)_(tcp|tls)["']?$`)
	// companionFlag configures that protocol. Warren derives it from the spec.
	companionFlag = regexp.MustCompile(`^-(ssl_dist_opt(file)? |kernel inetrc |pa \S*ssl)`)
	familyTerm    = regexp.MustCompile(`\{\s*inet6\s*,\s*(true|false)\s*\}\s*\.\s*`)
)

// distributionFlag carries a flag that decides how the nodes reach each other, and reports whether it was one.
func (c *conversion) distributionFlag(flag string) bool {
	protocol := protocolFlag.FindStringSubmatch(flag)
	if protocol == nil {
		return companionFlag.MatchString(flag)
	}

	ipv6, encrypted := protocol[1] != "", protocol[2] == "tls"
	if ipv6 {
		c.useIPv6()
	}
	if encrypted {
		c.encryptDistribution()
	}
	if c.spec.Adopt != nil && (ipv6 || encrypted) {
		c.remark(Blocker, "--adopt", "the nodes use TLS or IPv6 between them, so a restarted node might not reach the others: "+
			"convert again without it, to move the queues to a new cluster")
	}
	return true
}

func (c *conversion) encryptDistribution() {
	c.enableTLS()
	c.spec.TLS.Internode = true
	c.remark(Action, "inter-node TLS", "spec.tls.internode replaces the old flags and their file of options. The certificate also needs "+
		"the DNS name *.%s.%s, and has to allow client authentication",
		desired.NodesServiceName(c.cluster.Name), cmp.Or(c.cluster.Namespace, unknownNamespace))
}

// useIPv6 leaves the families of a dual-stack Service alone. Its nodes reach each other in either.
func (c *conversion) useIPv6() {
	network := &c.spec.Network
	dualStack := strings.Contains(string(network.IPFamilyPolicy), "DualStack")
	if !dualStack && !slices.Contains(network.IPFamilies, corev1.IPv6Protocol) {
		network.IPFamilies = []corev1.IPFamily{corev1.IPv6Protocol}
	}
}

// inetConfig carries the settings of Erlang's name resolver. Warren sets its IP family from spec.network.
func (c *conversion) inetConfig(n *node) {
	text, _ := decode[string](c, n, "spec.erlang.inetConfig and spec.network")
	if family := familyTerm.FindStringSubmatch(text); family != nil && family[1] == "true" {
		c.useIPv6()
	}
	c.spec.Erlang.InetConfig = familyTerm.ReplaceAllString(text, "")
}
