package desired

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/cluster/tuning"
)

// limitsFile takes the place of rabbitmq-env.conf, which the scripts of every version source before they start Erlang. A pod cannot set
// a ulimit, and RABBITMQ_MAX_OPEN_FILES is not in older versions and stops a node whose hard limit is lower.
const limitsFile = homeFolder + "/.rabbitmq-env.conf"

var limitsVariable = corev1.EnvVar{Name: "RABBITMQ_CONF_ENV_FILE", Value: limitsFile}

// limits is the content of limitsFile. The image's own file comes last, so that it still counts.
func limits(s tuning.Settings) string {
	return nodeops.Limits(s.OpenFiles, s.Ports)
}

// writeLimits continues a script that prepares the home directory.
func writeLimits(s tuning.Settings) string {
	return nodeops.WriteLimits(limits(s), limitsFile)
}
