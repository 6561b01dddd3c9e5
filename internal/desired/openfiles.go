package desired

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/tuning"
)

// limitsFile takes the place of rabbitmq-env.conf, which the scripts of every version source before they start Erlang. A pod cannot set
// a ulimit, and RABBITMQ_MAX_OPEN_FILES is not in older versions and stops a node whose hard limit is lower.
const limitsFile = homeFolder + "/.rabbitmq-env.conf"

var limitsVariable = corev1.EnvVar{Name: "RABBITMQ_CONF_ENV_FILE", Value: limitsFile}

// limits is the content of limitsFile. The image's own file comes last, so that it still counts.
func limits(s tuning.Settings) string {
	return fmt.Sprintf(`ulimit -S -n %d 2> /dev/null || ulimit -S -n "$(ulimit -H -n)"
export ERL_MAX_PORTS="${ERL_MAX_PORTS:-%d}"
if [ -f /etc/rabbitmq/rabbitmq-env.conf ]; then . /etc/rabbitmq/rabbitmq-env.conf; fi`, s.OpenFiles, s.Ports)
}

// writeLimits continues a script that prepares the home directory.
func writeLimits(s tuning.Settings) string {
	return fmt.Sprintf("\necho '%s' > %s", limits(s), limitsFile)
}
