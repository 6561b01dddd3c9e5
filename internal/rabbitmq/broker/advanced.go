package broker

import (
	"fmt"
	"slices"
	"strings"
)

// ownedSettings are settings of applications that Warren makes itself, or that keep a node from starting.
var ownedSettings = map[string]string{
	"rabbit.cluster_nodes":                             "is set by Warren, which forms the cluster",
	"rabbit.cluster_formation":                         "is set by Warren, which forms the cluster",
	"rabbit.cluster_name":                              "is set by Warren: it is the WorkloadCluster's name",
	"rabbit.cluster_partition_handling":                "is set by Warren from the number of nodes",
	"rabbit.vm_memory_high_watermark":                  "is set by Warren: use memory.highWatermark and resources.limits.memory",
	"rabbit.total_memory_available_override_value":     "is set by Warren: use resources.limits.memory",
	"rabbit.disk_free_limit":                           "is set by Warren: use disk.freeLimit",
	"rabbit.tcp_listeners":                             "is set by Warren: probes and Services rely on the ports",
	"rabbit.ssl_listeners":                             "is set by Warren: use tls",
	"rabbit.ssl_options":                               "is set by Warren: use tls, and ssl_options.* in config for other options",
	"rabbitmq_management.ssl_config":                   "is set by Warren: use tls, and management.ssl.* in config for other options",
	"rabbitmq_prometheus.ssl_config":                   "is set by Warren: use tls, and prometheus.ssl.* in config for other options",
	"rabbit.default_user":                              "is set by Warren, which keeps the administrator in a Secret",
	"rabbit.default_pass":                              "is set by Warren, which keeps the administrator in a Secret",
	"rabbit.hipe_compile":                              "has no effect since Erlang 24: remove it",
	"rabbit.plugins_dir":                               "is set by the image",
	"rabbit.enabled_plugins_file":                      "is set by Warren: use plugins",
	"rabbit.data_dir":                                  "is set by Warren to the data volume",
	"rabbitmq_management.listener":                     "is set by Warren: probes and Services rely on the ports",
	"rabbitmq_management.tcp_config":                   "is set by Warren: probes and Services rely on the ports",
	"rabbitmq_prometheus.tcp_config":                   "is set by Warren: probes and Services rely on the ports",
	"mnesia.dir":                                       "is set by Warren to the data volume",
	"kernel.inet_dist_listen_min":                      "is set by Warren: nodes connect to each other on one fixed port",
	"kernel.inet_dist_listen_max":                      "is set by Warren: nodes connect to each other on one fixed port",
	"ra.data_dir":                                      "is set by Warren to the data volume",
	"rabbitmq_peer_discovery_common.cluster_formation": "is set by Warren, which forms the cluster",
}

// AdvancedFaults says why a text must not be the advanced.config of nodes: nothing if it may. It is one list of applications with
// lists of settings; a node that cannot read it does not start.
func (c Capabilities) AdvancedFaults(text string) []string { return advancedFaults(text, false) }

// SecretAdvancedFaults is AdvancedFaults of a text that stands in a Secret, where passwords may be. It quotes nothing but names of applications and settings.
func (c Capabilities) SecretAdvancedFaults(text string) []string { return advancedFaults(text, true) }

func advancedFaults(text string, secret bool) []string {
	whole, err := parseTerm(text)
	if err != nil {
		why := err.Error()
		if secret {
			why, _, _ = strings.Cut(why, ":") // the rest has words of the text
		}
		return []string{"it is not a valid Erlang term, and a node would not start with it: " + why}
	}
	if whole.kind != listTerm {
		return []string{"it must be a list of applications, such as [{rabbit, [...]}], or a node would not start"}
	}
	var faults, applications []string
	for _, part := range whole.parts {
		name, settings, ok := pair(part)
		if !ok || settings.kind != listTerm {
			return append(faults, "each list element must be {application, [settings]}, or a node would not start")
		}
		if slices.Contains(applications, name) {
			faults = append(faults, fmt.Sprintf("%s appears twice: merge its settings into one list", name))
		}
		applications = append(applications, name)
		for _, setting := range settings.parts {
			faults = append(faults, settingFaults(name, setting, secret)...)
		}
	}
	return faults
}

func settingFaults(application string, setting term, secret bool) []string {
	key, value, ok := pair(setting)
	if !ok {
		if setting.kind == atomTerm || setting.kind == tupleTerm && len(setting.parts) > 2 {
			return nil // as the kernel's logger has them
		}
		return []string{fmt.Sprintf("a setting of %s is not a {key, value} tuple, and a node would not start with it", application)}
	}
	name := application + "." + key
	if why := ownedSettings[name]; why != "" {
		return []string{name + " " + why}
	}
	if !secret && (slices.Contains(secretWords, key) || holdsSecret(value)) {
		return []string{name + " contains a password, which would be stored in plain text in a ConfigMap: move it to a Secret, with advancedConfigFrom"}
	}
	return nil
}

// holdsSecret tells whether a term has a {password, "text"} in it.
func holdsSecret(t term) bool {
	if key, value, ok := pair(t); ok && slices.Contains(secretWords, key) && (value.kind == stringTerm || value.kind == binaryTerm) {
		return true
	}
	return slices.ContainsFunc(t.parts, holdsSecret)
}

// pair is a tuple of an atom and something.
func pair(t term) (key string, value term, ok bool) {
	if t.kind != tupleTerm || len(t.parts) != 2 || t.parts[0].kind != atomTerm {
		return "", term{}, false
	}
	return t.parts[0].text, t.parts[1], true
}
