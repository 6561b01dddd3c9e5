package policy

import "github.com/warren-mq/warren/internal/rabbitmq/ownership"

const (
	// CarriedPrefix begins the names of the policies that carry the settings of a moved queue over to its target.
	CarriedPrefix = ownership.CarriedPrefix
	// LowestPriority lets every other operator policy take precedence over the one that lifts the default delivery limit.
	LowestPriority = -1000
)
