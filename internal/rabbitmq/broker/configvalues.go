package broker

import (
	"fmt"
	"strings"
)

// ConfigText is how a value stands in rabbitmq.conf, or why it cannot stand there: # begins a comment, wherever it is, and
// since 3.13.7 single quotes around the whole value keep it from that. There is no way to write a quote within quotes.
func (c Capabilities) ConfigText(key, value string) (text, fault string) {
	quoted := len(value) > 1 && strings.HasPrefix(value, "'") && strings.HasSuffix(value, "'") && strings.Count(value, "'") == 2
	switch {
	case strings.ContainsAny(value, "\r\n"):
		return "", fmt.Sprintf("the value of %s is more than one line", key)
	case !c.QuotedConfigValues && strings.Contains(value, "#"):
		return "", fmt.Sprintf("the value of %s contains #, which starts a comment in rabbitmq.conf, and RabbitMQ %s does not support quoting it "+
			"(3.13.7 does): use advancedConfig",
			key, c.Version)
	case !c.QuotedConfigValues || quoted:
		return value, ""
	case strings.HasPrefix(value, "'") && strings.Count(value, "'") > 1:
		return "", fmt.Sprintf("the value of %s starts with a quote that does not enclose the whole value, and a node would not start with it", key)
	case !strings.Contains(value, "#"):
		return value, ""
	case strings.Contains(value, "'"):
		return "", fmt.Sprintf("the value of %s contains both #, which must be quoted, and a quote, which cannot be: use advancedConfig", key)
	}
	return "'" + value + "'", ""
}
