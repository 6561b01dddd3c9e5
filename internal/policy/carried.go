package policy

const (
	// CarriedPrefix begins the names of the policies that carry the settings of a moved queue over to its target.
	CarriedPrefix = "warren-carried-"
	// LowestPriority lets every other operator policy take precedence over the one that lifts the default delivery limit.
	LowestPriority = -1000
)
