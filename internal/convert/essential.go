package convert

import (
	"regexp"
	"strings"
)

// essentials are the topics in which a setting is translated, or blocks. A cluster without it would be open, or lock its clients out.
var essentials = []struct {
	topic string
	words *regexp.Regexp
}{
	{"encryption", regexp.MustCompile(`(?i)ssl|tls|cert|crypto|cipher|trust_store`)},
	{"logins", regexp.MustCompile(`(?i)auth|ldap|login|loopback|anonymous|default_(user|pass|permissions)|password_hash|credential_validator`)},
	{"addresses", regexp.MustCompile(`(?i)proto_dist|inet|listeners\.|proxy_protocol|node_ip_address`)},
}

var (
	// brokerSetting matches the variables of RabbitMQ's container, and the values from which a chart renders settings.
	brokerSetting = regexp.MustCompile(`(\.env|extraEnvVars)\[|(^|\.)(auth|ldap)\.|\.additionalPlugins\[|^spec\.tls\.`)
	// clusterSecret matches what only the nodes of one cluster share.
	clusterSecret = regexp.MustCompile(`(?i)erlang_?(cookie|secret|key)`)
)

// essentialTopic returns what a field concerns if it is an essential setting of RabbitMQ, and otherwise "".
func essentialTopic(n *node) string {
	isSetting := n.isPart || brokerSetting.MatchString(n.path)
	if !isSetting || clusterSecret.MatchString(n.path) {
		return ""
	}

	// The name of a block does not count: auth also has the chart's own switches.
	name := n.path[strings.LastIndexAny(n.path, ".: ")+1:]
	if strings.Contains(n.path, "ldap.") || strings.Contains(n.path, "tls.") {
		name = n.path
	}
	for _, essential := range essentials {
		mentioned := n.has(func(each *node) bool { return essential.words.MatchString(each.text()) })
		if mentioned || essential.words.MatchString(name) {
			return essential.topic
		}
	}
	return ""
}

// unread blocks a field that can hold any setting, and whose content is unknown.
func (l *ledger) unread(n *node, why string) {
	l.note(Blocker, n, "%s. It may have settings for encryption, logins or addresses", why)
}
