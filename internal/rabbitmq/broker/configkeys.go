package broker

import (
	_ "embed"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
)

// Both tables have one line for each name, with the versions that have it: "all", or the lines, each from its first patch on
// if that is not 0 ("3.12.13,3.13"). In keys, $word stands for any one segment. They were read from the schemas of every
// release; make config-keys updates the keys from real brokers, and test/broker compares both tables with them.
var (
	//go:embed configkeys.txt
	configKeysText string
	//go:embed plugins.txt
	pluginsText string
)

// configKey is one key of rabbitmq.conf.
type configKey struct {
	pattern, owner string
	segments       []string
	in             availability
}

// availability are the versions that have something, one for each line.
type availability []Version

func parseAvailability(text string) availability {
	if text == "all" {
		text = strings.Join(lines, ",")
	}
	var out availability
	for word := range strings.SplitSeq(text, ",") {
		v, err := ParseVersion(word)
		if err != nil {
			panic(err) // the table is part of the program, and a test reads all of it
		}
		out = append(out, v)
	}
	return out
}

func (a availability) has(v Version) bool {
	return slices.ContainsFunc(a, func(first Version) bool { return first.Line() == v.Line() && v.reaches(first) })
}

// instead says which versions have it.
func (a availability) instead() string {
	words := make([]string, len(a))
	for i, v := range a {
		words[i] = v.String()
	}
	return strings.Join(words, ", ")
}

var configKeys = sync.OnceValue(func() []configKey {
	var out []configKey
	for line := range strings.Lines(configKeysText) {
		words := strings.Fields(line)
		out = append(out, configKey{pattern: words[0], owner: words[1], segments: segments(words[0]), in: parseAvailability(words[2])})
	}
	return out
})

var plugins = sync.OnceValue(func() map[string]availability {
	out := map[string]availability{}
	for line := range strings.Lines(pluginsText) {
		words := strings.Fields(line)
		out[words[0]] = parseAvailability(words[1])
	}
	return out
})

// segments of a key end at dots that have no backslash before them.
func segments(key string) []string {
	parts := strings.Split(strings.ReplaceAll(key, `\.`, "\x00"), ".")
	for i := range parts {
		parts[i] = strings.ReplaceAll(parts[i], "\x00", `\.`)
	}
	return parts
}

func (k configKey) matches(parts []string) bool {
	return slices.EqualFunc(k.segments, parts, func(want, got string) bool { return strings.HasPrefix(want, "$") && got != "" || want == got })
}

// refusedKeys are not for users, whatever the version: by whole key, or by what it begins with, if that ends with a dot.
var refusedKeys = map[string]string{
	"hipe_compile":                          "has no effect since Erlang 24 and will be removed: delete the line; Erlang compiles to native code automatically",
	"cluster_name":                          "is set by Warren: it is the WorkloadCluster's name",
	"cluster_formation.":                    "is set by Warren, which forms the cluster",
	"autocluster.":                          "is set by Warren, which forms the cluster",
	"cluster_nodes.":                        "is set by Warren, which forms the cluster",
	"cluster_partition_handling":            "is set by Warren from the number of nodes",
	"vm_memory_high_watermark.":             "is set by Warren: use memory.highWatermark and resources.limits.memory",
	"total_memory_available_override_value": "is set by Warren: use resources.limits.memory",
	"disk_free_limit.":                      "is set by Warren: use disk.freeLimit",
	"listeners.":                            "is set by Warren: probes and Services rely on the ports",
	"management.tcp.port":                   "is set by Warren: probes and Services rely on the ports",
	"management.listener.":                  "is set by Warren: probes and Services rely on the ports",
	"prometheus.tcp.port":                   "is set by Warren: probes and Services rely on the ports",
	"ssl_options.cacertfile":                "is set by Warren: use tls",
	"ssl_options.cacerts.":                  "is set by Warren: use tls",
	"ssl_options.cert":                      "is set by Warren: use tls",
	"ssl_options.certfile":                  "is set by Warren: use tls",
	"ssl_options.key.":                      "is set by Warren: use tls",
	"ssl_options.keyfile":                   "is set by Warren: use tls",
	"management.ssl.cacertfile":             "is set by Warren: use tls",
	"management.ssl.certfile":               "is set by Warren: use tls",
	"management.ssl.keyfile":                "is set by Warren: use tls",
	"management.ssl.port":                   "is set by Warren: use tls",
	"management.ssl.ip":                     "is set by Warren: probes and Services rely on the ports",
	"management.ssl.fail_if_no_peer_cert":   "would lock out Warren and the kubelet, which have no client certificate",
	"prometheus.ssl.cacertfile":             "is set by Warren: use tls",
	"prometheus.ssl.certfile":               "is set by Warren: use tls",
	"prometheus.ssl.keyfile":                "is set by Warren: use tls",
	"prometheus.ssl.port":                   "is set by Warren: use tls",
	"prometheus.ssl.ip":                     "is set by Warren: probes and Services rely on the ports",
	"prometheus.ssl.fail_if_no_peer_cert":   "would lock out Warren, which has no client certificate",
	"default_user":                          "is set by Warren, which keeps the administrator in a Secret",
	"default_pass":                          "is set by Warren, which keeps the administrator in a Secret",
	"log.console":                           "is set by Warren: Kubernetes collects the console log",
}

func refused(key string) string {
	for name, why := range refusedKeys {
		if key == name || strings.HasSuffix(name, ".") && strings.HasPrefix(key, name) {
			return why
		}
	}
	return ""
}

// secretWords are last segments of keys whose values are secret.
var secretWords = []string{"password", "pass", "secret", "passphrase", "client_secret", "secret_access_key", "secret_key", "acl_token"}

// pluginNeeds are plugins that are enabled together with another and have keys.
var pluginNeeds = map[string][]string{
	"rabbitmq_management":            {"rabbitmq_management_agent", "rabbitmq_web_dispatch"},
	"rabbitmq_prometheus":            {"rabbitmq_management_agent", "rabbitmq_web_dispatch"},
	"rabbitmq_peer_discovery_k8s":    {"rabbitmq_peer_discovery_common"},
	"rabbitmq_federation":            {"rabbitmq_exchange_federation", "rabbitmq_queue_federation"},
	"rabbitmq_federation_management": {"rabbitmq_federation", "rabbitmq_exchange_federation", "rabbitmq_queue_federation"},
	"rabbitmq_shovel_management":     {"rabbitmq_shovel"},
	"rabbitmq_stream_management":     {"rabbitmq_stream"},
	"rabbitmq_web_mqtt":              {"rabbitmq_mqtt"},
	"rabbitmq_web_stomp":             {"rabbitmq_stomp"},
}

// libraries are always there; the broker itself is one for this.
var libraries = []string{"rabbit", "credentials_obfuscation"}

func enabled(owner string, enabledPlugins []string) bool {
	return slices.Contains(libraries, owner) || slices.ContainsFunc(enabledPlugins, func(plugin string) bool {
		return plugin == owner || slices.Contains(pluginNeeds[plugin], owner)
	})
}

// ConfigFault says why a line of rabbitmq.conf with this key must not be written; "" if it may. A key that no supported
// version knows passes if it is unchecked.
func (c Capabilities) ConfigFault(key string, enabledPlugins []string, unchecked bool) string {
	if parts := segments(key); refused(key) == "" && slices.Contains(secretWords, parts[len(parts)-1]) {
		return key + " would be stored in plain text in a ConfigMap: move it to a Secret, with configFrom"
	}
	return c.SecretConfigFault(key, enabledPlugins, unchecked)
}

// SecretConfigFault is ConfigFault of a line that stands in a Secret, where passwords may be.
func (c Capabilities) SecretConfigFault(key string, enabledPlugins []string, unchecked bool) string {
	if why := refused(key); why != "" {
		return fmt.Sprintf("%s %s", key, why)
	}
	known := keysLike(key)
	if unchecked && !c.dropped(known) { // no plugin brings back a key that RabbitMQ has removed
		return ""
	}
	return c.keyFault(key, known, enabledPlugins)
}

func (c Capabilities) keyFault(key string, known []configKey, enabledPlugins []string) string {
	if len(known) == 0 {
		return fmt.Sprintf("no supported RabbitMQ version has the key %s%s, and a node would not start with it; if your image supports it, set unchecked: true",
			key, suggestion(key, configPatterns()))
	}
	here := slices.DeleteFunc(slices.Clone(known), func(k configKey) bool { return !k.in.has(c.Version) })
	if len(here) == 0 {
		return fmt.Sprintf("RabbitMQ %s does not support the key %s and would not start with it: it exists in %s%s",
			c.Version, key, known[0].in.instead(), c.replacement(key))
	}
	if !slices.ContainsFunc(here, func(k configKey) bool { return enabled(k.owner, enabledPlugins) }) {
		return fmt.Sprintf("%s belongs to the plugin %s, which is not enabled: add it to plugins", key, here[0].owner)
	}
	if c.mirrorsKey(key) {
		return fmt.Sprintf("RabbitMQ %s has no mirrored queues: remove %s", c.Version, key)
	}
	return ""
}

func configPatterns() []string {
	var out []string
	for _, k := range configKeys() {
		out = append(out, k.pattern)
	}
	return out
}

// PluginFault says why a plugin cannot be enabled; "" if it can.
func (c Capabilities) PluginFault(name string) string {
	in, known := plugins()[name]
	switch {
	case !known:
		return fmt.Sprintf("%s does not ship with any supported RabbitMQ version%s; if your image has it, list it in uncheckedPlugins instead", name, suggestion(name, slices.Sorted(maps.Keys(plugins()))))
	case !in.has(c.Version):
		return fmt.Sprintf("RabbitMQ %s has no plugin %s, and a node would run without it: it exists in %s", c.Version, name, in.instead())
	}
	return ""
}
