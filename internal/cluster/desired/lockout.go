package desired

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// lockout is a key of rabbitmq.conf that can cut the operator off from a node, or leave it without a usable administrator.
type lockout struct {
	key string
	// harmless tells the values that do not.
	harmless func(value string) bool
	why      string
}

func oneOf(values ...string) func(string) bool {
	return func(value string) bool { return slices.Contains(values, value) }
}

func notLoopback(value string) bool {
	ip, err := netip.ParseAddr(value)
	return value != "localhost" && (err != nil || !ip.IsLoopback())
}

// lockouts are those that apply to a cluster.
func lockouts(c *v1alpha1.WorkloadCluster) []lockout {
	const useNetworkPolicy = "would close the port to the operator: remove it, and limit access with network.policy"
	out := []lockout{
		{"management.path_prefix", regexp.MustCompile(`^/?[A-Za-z0-9_~-][A-Za-z0-9._~-]*(/[A-Za-z0-9_~-][A-Za-z0-9._~-]*)*$`).MatchString,
			"must be a path of letters, digits and -._~ without a trailing slash, such as /rabbit"},
		{"management.disable_basic_auth", oneOf("false"),
			"would lock out the operator, which logs in with a password: remove it; OAuth 2 works alongside password logins"},
		{"prometheus.authentication.enabled", oneOf("false"),
			"would hide the metrics that verify the tuning: remove it, and use network.policy.monitoring"},
		{"prometheus.path", oneOf("/metrics"), "would hide the metrics that verify the tuning: remove it"},
		{"distribution.listener.interface", notLoopback, "would cut the node off from its peers and from the operator's Jobs: remove it"},
	}
	for _, key := range []string{"raft.data_dir", "stream.data_dir"} {
		out = append(out, lockout{key, onVolume(c), "is not on a volume, so messages would be lost with the pod: remove it, or use a directory under " +
			dataFolder + " or under one of pod.volumeMounts"})
	}
	if c.Spec.TLS == nil { // with TLS the operator uses other ports
		out = append(out, lockout{"management.tcp.ip", notLoopback, useNetworkPolicy},
			lockout{"prometheus.tcp.ip", notLoopback, useNetworkPolicy},
			lockout{"prometheus.tcp.listener", oneOf(), useNetworkPolicy})
	}
	if !ownAdministrator(c) {
		out = append(out, lockout{"loopback_users." + AdminUser, oneOf("false"),
			"would lock out the operator, which connects from another pod: remove it"})
	}
	if good := c.Status.Configuration; good == nil || good.LastGood == "" { // these act at the first boot only
		const why = "would restrict the operator's administrator, who is the default user: remove it, and create other users with " +
			"definitionsFrom"
		for _, permission := range []string{"configure", "write", "read"} {
			out = append(out, lockout{"default_permissions." + permission, oneOf(".*", "^.*", "^.*$"), why})
		}
		out = append(out, lockout{"default_user_tags.administrator", oneOf("true"), why})
	}
	return out
}

// onVolume tells the directories that are on the data volume, or on one that the user mounts.
func onVolume(c *v1alpha1.WorkloadCluster) func(string) bool {
	return func(directory string) bool {
		below := func(mount string) bool { return strings.HasPrefix(path.Clean(directory)+"/", path.Clean(mount)+"/") }
		for _, mount := range c.Spec.Pod.VolumeMounts {
			if below(mount.MountPath) {
				return true
			}
		}
		return below(dataFolder)
	}
}

func ownAdministrator(c *v1alpha1.WorkloadCluster) bool {
	return c.Spec.Admin != nil && c.Spec.Admin.SecretRef != nil
}

// LockoutFaults describes the settings of config and advancedConfig, and of their sources, that would lock the operator out or put
// data on no volume. It quotes no value.
func LockoutFaults(c *v1alpha1.WorkloadCluster, sourced Sourced) []string {
	values, advanced := effectiveSettings(c, sourced)
	faults := faultsOfValues(c, values)
	for i, fault := range faults {
		if at := slices.IndexFunc(advanced, func(s broker.AdvancedSetting) bool { return strings.HasPrefix(fault, s.Key) }); at >= 0 {
			faults[i] = fmt.Sprintf("advancedConfig: %s, in rabbitmq.conf terms: %s", advanced[at].Name, fault)
		}
	}
	return faults
}

// effectiveSettings returns the user's settings by their keys in rabbitmq.conf, and those that come from advanced.config.
func effectiveSettings(c *v1alpha1.WorkloadCluster, sourced Sourced) (map[string]string, []broker.AdvancedSetting) {
	values := map[string]string{}
	for _, line := range slices.Concat(withLines(broker.Capabilities{QuotedConfigValues: true}, nil, c.Spec.Config), sourced.Lines) {
		value, _, _ := strings.Cut(line.Value, "#")
		values[line.Key] = strings.Trim(value, " \t'")
	}
	advanced := broker.AdvancedLines(cmp.Or(c.Spec.AdvancedConfig, sourced.Advanced))
	for _, setting := range advanced { // advanced.config wins
		maps.DeleteFunc(values, func(key, _ string) bool { return strings.HasPrefix(key+".", setting.Key+".") })
		if len(setting.Lines) == 0 && (setting.Key == "default_user_tags" || setting.Key == "auth_backends") {
			values[setting.Key+".none"] = "" // an empty list replaces the default too
		}
		for _, line := range setting.Lines {
			values[line.Key] = line.Value
		}
	}
	return values, advanced
}

func faultsOfValues(c *v1alpha1.WorkloadCluster, values map[string]string) (faults []string) {
	for _, l := range lockouts(c) {
		if value, set := values[l.key]; set && !l.harmless(value) {
			faults = append(faults, l.key+" "+l.why)
		}
	}
	if good := c.Status.Configuration; (good == nil || good.LastGood == "") && values["default_user_tags.administrator"] == "" &&
		len(valuesBelow(values, "default_user_tags.")) > 0 {
		faults = append(faults, "default_user_tags replace the tags of the operator's administrator: "+
			"add default_user_tags.administrator = true")
	}
	return append(faults, backendFaults(c, values)...)
}

// backendFaults: the generated administrator exists in the internal database only. Backends for HTTP take the place of the general ones.
func backendFaults(c *v1alpha1.WorkloadCluster, values map[string]string) []string {
	for _, key := range []string{"http_dispatch.auth_backends", "auth_backends"} {
		backends := valuesBelow(values, key+".")
		if len(backends) == 0 {
			continue
		}
		if slices.ContainsFunc(backends, oneOf("cache", "rabbit_auth_backend_cache")) {
			backends = append(backends, cmp.Or(values["auth_cache.cached_backend.authn"], values["auth_cache.cached_backend"], "internal"))
		}
		if ownAdministrator(c) || slices.ContainsFunc(backends, oneOf("internal", "rabbit_auth_backend_internal")) {
			return nil
		}
		return []string{key + " has no internal backend, so the operator could not log in: add one more line with the value internal, " +
			"or name an administrator of your backend in admin.secretRef"}
	}
	return nil
}

func valuesBelow(values map[string]string, prefix string) (out []string) {
	for key, value := range values {
		if strings.HasPrefix(key, prefix) {
			out = append(out, value)
		}
	}
	return out
}
