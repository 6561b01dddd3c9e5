package broker

import (
	"slices"
	"strings"
)

// ownedVariables are variables that Warren sets, or that work against what it sets; the one that decides alone, whatever the
// configuration file says, wins over it. One that ends with _ stands for all that begin with it.
var ownedVariables = map[string]string{
	"POD_NAME":                            "is set by Warren",
	"HOME":                                "is set by Warren",
	"PATH":                                "is set by the image",
	"LD_PRELOAD":                          "is set by the image",
	"RABBITMQ_NODENAME":                   "is set by Warren: nodes need it to find each other",
	"RABBITMQ_USE_LONGNAME":               "is set by Warren: nodes need it to find each other",
	"RABBITMQ_NODE_PORT":                  "would change a port: probes and Services rely on the ports",
	"RABBITMQ_NODE_IP_ADDRESS":            "would change a listener: probes and Services rely on the ports",
	"RABBITMQ_DIST_PORT":                  "would change a port that nodes use to find each other",
	"RABBITMQ_ERLANG_COOKIE":              "is set by Warren, which keeps it in a Secret",
	"RABBITMQ_DEFAULT_USER":               "is set by Warren, which keeps the administrator in a Secret",
	"RABBITMQ_DEFAULT_PASS":               "is set by Warren, which keeps the administrator in a Secret",
	"RABBITMQ_DEFAULT_PASS_FILE":          "is set by Warren, which keeps the administrator in a Secret",
	"RABBITMQ_DEFAULT_USER_FILE":          "is set by Warren, which keeps the administrator in a Secret",
	"RABBITMQ_VM_MEMORY_HIGH_WATERMARK":   "is rejected by the image: use memory.highWatermark",
	"RABBITMQ_ENABLED_PLUGINS":            "is set by Warren: use plugins",
	"RABBITMQ_ENABLED_PLUGINS_FILE":       "is set by Warren: use plugins",
	"RABBITMQ_PLUGINS_DIR":                "is set by the image",
	"RABBITMQ_CONFIG_FILE":                "is set by Warren: use config",
	"RABBITMQ_CONFIG_FILES":               "is set by Warren: use config",
	"RABBITMQ_ADVANCED_CONFIG_FILE":       "is set by Warren: use advancedConfig",
	"RABBITMQ_CONF_ENV_FILE":              "is set by Warren: use env",
	"RABBITMQ_LOGS":                       "is set by Warren: Kubernetes collects the console log",
	"RABBITMQ_LOG_BASE":                   "is set by Warren: Kubernetes collects the console log",
	"RABBITMQ_MNESIA_":                    "is set by Warren to the data volume",
	"RABBITMQ_QUORUM_DIR":                 "is set by Warren to the data volume",
	"RABBITMQ_STREAM_DIR":                 "is set by Warren to the data volume",
	"RABBITMQ_KEEP_PID_FILE_ON_EXIT":      "is set by Warren, which uses the PID file to stop nodes",
	"RABBITMQ_PID_FILE":                   "is set by Warren, which uses the PID file to stop nodes",
	"RABBITMQ_SCHEDULER_BIND_TYPE":        "is set by Warren: use erlang.bindType",
	"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": "is set by Warren: use erlang",
	"RABBITMQ_SERVER_ERL_ARGS":            "would replace the flags that RabbitMQ itself sets",
	"RABBITMQ_SERVER_START_ARGS":          "would override the flags that Warren sets: use erlang",
	"RABBITMQ_CTL_ERL_ARGS":               "is set by Warren: the CLI tools need it to reach the nodes",
	"ERL_INETRC":                          "is set by Warren: nodes need it to find each other",
	"RABBITMQ_IO_THREAD_POOL_SIZE":        "has no effect since 3.8.10: remove it",
	"RABBITMQ_HIPE_COMPILE":               "has no effect since Erlang 24: remove it",
	"ERL_FLAGS":                           "would override the flags that Warren sets: use erlang",
	"ERL_AFLAGS":                          "is set by Warren: use erlang",
	"ERL_ZFLAGS":                          "would override the flags that Warren sets: use erlang",
	"ERL_EPMD_":                           "would change a port that nodes use to find each other",
	"K8S_":                                "is set by Warren, which forms the cluster",
}

// secretParts are words in the names of variables whose values are secret.
var secretParts = []string{"PASSWORD", "PASSWD", "SECRET", "TOKEN", "PASSPHRASE", "CREDENTIAL", "PRIVATE_KEY", "ACCESS_KEY"}

// EnvironmentFault says why a variable that all may read must not be set; "" if it may.
func EnvironmentFault(name string) string {
	if fault := SecretEnvironmentFault(name); fault != "" {
		return fault
	}
	if slices.ContainsFunc(secretParts, func(part string) bool { return strings.Contains(strings.ToUpper(name), part) }) {
		return name + " would be stored in plain text: move it to a Secret, with envFrom"
	}
	return ""
}

// SecretEnvironmentFault is EnvironmentFault of a variable that stands in a Secret, where passwords may be.
func SecretEnvironmentFault(name string) string {
	for owned, why := range ownedVariables {
		if name == owned || strings.HasSuffix(owned, "_") && strings.HasPrefix(name, owned) {
			return name + " " + why
		}
	}
	return ""
}
