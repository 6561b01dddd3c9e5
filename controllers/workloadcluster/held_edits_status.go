package workloadcluster

import (
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// whyEditsWait explains the problems on which every restart depends. A lost cookie and a blocked version explain themselves.
var whyEditsWait = map[string]string{
	v1alpha1.ReasonSourceMissing:      "the new configuration would lack the settings of that source",
	v1alpha1.ReasonCertificateRefused: "a new pod would have no usable certificate",
	v1alpha1.ReasonApplyFailed:        "a new pod may need an object that was not written",
}

// problemMessage describes the problem, and what became of the other edits.
func problemMessage(in state, configuration *v1alpha1.ConfigurationStatus) string {
	message := in.Problem.Message
	if why := whyEditsWait[in.Problem.Reason]; why != "" && in.StatefulSet != nil {
		return message + ". Other edits of the pods wait, because " + why
	}
	if !in.applied || configuration == nil || configuration.TakenBack == nil {
		return message
	}

	// While the broker is unreachable, VolumeInTheWay repeats its previous message.
	const separator = ". In addition, "
	message, _, _ = strings.Cut(message, separator)
	return message + separator + takenBack(configuration.TakenBack).Message
}
