package broker

import (
	"strings"
	"testing"
)

func TestKeysThatAVersionDropped(t *testing.T) {
	for _, c := range []struct {
		version, key string
		unchecked    bool
		want         string
	}{
		{"3.12.13", "mqtt.subscription_ttl", false, ""},
		{"3.13.0", "mqtt.subscription_ttl", false, "Replace it with mqtt.max_session_expiry_interval_seconds, in seconds"},
		{"4.3", "mqtt.subscription_ttl", true, "does not support"},
		{"3.13", "mqtt.default_user", true, ""},
		{"4.0", "mqtt.default_user", true, "Replace it with anonymous_login_user"},
		{"4.0", "community.key", true, ""},
		{"3.10.8", "management.http.max_body_size", true, ""}, // a distribution may backport a key
		{"4.1.3", "federation.shutdown.timeout", true, ""},
	} {
		got := capabilitiesOf(t, c.version).ConfigFault(c.key, []string{"rabbitmq_mqtt"}, c.unchecked)
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestRenamed(t *testing.T) {
	for _, c := range [][4]string{
		{"4.3", "mqtt.subscription_ttl", "3600000", "mqtt.max_session_expiry_interval_seconds = 3600"},
		{"3.13", "mqtt.subscription_ttl", "1", "mqtt.max_session_expiry_interval_seconds = 1"},
		{"3.13", "mqtt.subscription_ttl", "undefined", "mqtt.max_session_expiry_interval_seconds = infinity"},
		{"3.13", "mqtt.subscription_ttl", "-1", ""},
		{"3.12", "mqtt.subscription_ttl", "1000", ""},
		{"4.0", "mqtt.default_user", "a", ""},
		{"3.12", "management.enable_uaa", "true", "management.oauth_enabled = true"},
		{"4.1", "max_connections", "9", "connection_max = 9"},
		{"4.3", "max_connections", "9", ""},
	} {
		got := ""
		if line, ok := capabilitiesOf(t, c[0]).Renamed(ConfigLine{Key: c[1], Value: c[2]}); ok {
			got = line.Key + " = " + line.Value
		}
		if got != c[3] {
			t.Errorf("%q: %q", c, got)
		}
	}
}

func TestEverySuccessorAppliesToSomeVersion(t *testing.T) {
	for key := range successors {
		applies := false
		for _, series := range Series() {
			_, found := capabilitiesOf(t, series).successorOf(key)
			applies = applies || found
		}
		if !applies || !IsConfigKey(key) {
			t.Errorf("no version replaces %s", key)
		}
	}
}

func TestLinesThatBlockAnUpgrade(t *testing.T) {
	for _, c := range [][4]string{
		{"3.13", "mqtt.subscription_ttl", "1", "in the same edit that changes the version"},
		{"4.0", "amqp1_0.protocol_strict_mode", "true", "remove it"},
		{"4.0", "default_policies.operator.a.classic_queues.ha_mode", "all", "remove it"},
		{"4.0", "classic_queue.default_version", "1 # old", "only version 2"},
		{"4.0", "classic_queue.default_version", "2", ""},
		{"3.13", "classic_queue.default_version", "1", ""},
		{"4.3", "community.key", "1", ""},
		{"4.3", "heartbeat", "1", ""},
	} {
		got := capabilitiesOf(t, c[0]).UpgradeFault(ConfigLine{Key: c[1], Value: c[2]})
		if (got == "") != (c[3] == "") || !strings.Contains(got, c[3]) {
			t.Errorf("%q: %q", c, got)
		}
	}
}
