package broker

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// successor takes the place of a key of rabbitmq.conf in the versions that do not accept that key.
type successor struct {
	key string
	// difference explains how it differs, if it does.
	difference string
	// value translates a value. It is nil if the user has to decide, and returns "" for a value that it cannot read.
	value func(old string) string
}

func sameValue(old string) string { return old }

const everyProtocol = "which applies to all protocols"

// successors are renamed keys. The schemas decide which version accepts which key: they only do not link the two.
var successors = map[string]successor{
	"mqtt.subscription_ttl":        {"mqtt.max_session_expiry_interval_seconds", "in seconds instead of milliseconds", sessionExpiry},
	"mqtt.default_user":            {"anonymous_login_user", everyProtocol, nil},
	"mqtt.default_pass":            {"anonymous_login_pass", everyProtocol, nil},
	"amqp1_0.default_user":         {"anonymous_login_user", everyProtocol, nil},
	"amqp1_0.default_vhost":        {"default_vhost", everyProtocol, nil},
	"management.enable_uaa":        {"management.oauth_enabled", "", sameValue},
	"management.uaa_client_id":     {"management.oauth_client_id", "", sameValue},
	"management.uaa_client_secret": {"management.oauth_client_secret", "", sameValue},
	"management.uaa_location":      {"management.oauth_provider_url", "", sameValue},
	"max_connections":              {"connection_max", "", sameValue},
	"max_channels_per_connection":  {"channel_max", "", sameValue},
}

// sessionExpiry rounds up, so that no session expires earlier than before.
func sessionExpiry(milliseconds string) string {
	if milliseconds == "undefined" || milliseconds == "infinity" {
		return "infinity"
	}
	n, err := strconv.ParseUint(milliseconds, 10, 63)
	if err != nil {
		return ""
	}
	return strconv.FormatUint((n+999)/1000, 10)
}

func keysLike(key string) (out []configKey) {
	parts := segments(key)
	for _, k := range configKeys() {
		if k.matches(parts) {
			out = append(out, k)
		}
	}
	return out
}

// IsConfigKey reports whether any supported version of RabbitMQ, or a plugin that ships with it, accepts a key.
func IsConfigKey(key string) bool { return len(keysLike(key)) > 0 }

func (c Capabilities) acceptsKey(key string) bool {
	return slices.ContainsFunc(keysLike(key), func(k configKey) bool { return k.in.has(c.Version) })
}

// dropped reports whether only earlier release series accept a key.
func (c Capabilities) dropped(known []configKey) bool {
	current := func(v Version) bool { return v.atLeast(c.Version.Major, c.Version.Minor, 0) }
	return len(known) > 0 && !slices.ContainsFunc(known, func(k configKey) bool { return slices.ContainsFunc(k.in, current) })
}

func (c Capabilities) successorOf(key string) (successor, bool) {
	next, found := successors[key]
	return next, found && !c.acceptsKey(key) && c.acceptsKey(next.key)
}

// replacement ends a message about a key that this version does not accept.
func (c Capabilities) replacement(key string) string {
	next, found := c.successorOf(key)
	if !found {
		return ""
	}
	return strings.TrimSuffix(fmt.Sprintf(". Replace it with %s, %s", next.key, next.difference), ", ")
}

// Renamed returns the line that has the same effect in this version as one whose key it does not accept.
func (c Capabilities) Renamed(line ConfigLine) (ConfigLine, bool) {
	next, found := c.successorOf(line.Key)
	if !found || next.value == nil {
		return line, false
	}
	value := next.value(line.Value)
	return ConfigLine{Key: next.key, Value: value}, value != ""
}

// ValueFault is why this version does not start with a value that earlier ones accept; "" for any other line.
func (c Capabilities) ValueFault(line ConfigLine) string {
	value, _, _ := strings.Cut(line.Value, "#")
	if line.Key == "classic_queue.default_version" && strings.Trim(value, " \t'") == "1" && c.Version.reaches(v40) {
		return fmt.Sprintf("RabbitMQ %s has only version 2 of classic queues and would not start with another in %s: remove the line",
			c.Version, line.Key)
	}
	return ""
}

// UpgradeFault is why a line that an earlier version accepts blocks the upgrade to this one; "" if it does not.
func (c Capabilities) UpgradeFault(line ConfigLine) string {
	if !c.dropped(keysLike(line.Key)) && !c.mirrorsKey(line.Key) {
		return c.ValueFault(line)
	}
	if next := c.replacement(line.Key); next != "" {
		return fmt.Sprintf("RabbitMQ %s does not support the key %s%s, in the same edit that changes the version", c.Version, line.Key, next)
	}
	return fmt.Sprintf("RabbitMQ %s does not support the key %s: remove it", c.Version, line.Key)
}

// mirrorsKey reports whether a key configures mirrored queues, and this version has none.
func (c Capabilities) mirrorsKey(key string) bool {
	return !c.MirroredQueues && strings.HasPrefix(key, "default_policies.") && strings.Contains(key, ".ha_")
}

// Series are the supported release series, from the oldest on.
func Series() []string { return slices.Clone(lines) }
