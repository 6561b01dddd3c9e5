package broker

import "strconv"

// InitialQuorumSize is the number of members that a node with these lines of rabbitmq.conf and this advanced.config gives a new quorum
// queue; 0 if neither sets one. Before 4.1 only advanced.config can.
func InitialQuorumSize(lines []ConfigLine, advanced string) int {
	size := ""
	for _, line := range lines {
		if line.Key == "quorum_queue.initial_cluster_size" {
			size = line.Value
		}
	}

	applications, _ := parseTerm(advanced) // AdvancedFaults reports syntax errors
	for _, part := range applications.parts {
		application, settings, _ := pair(part)
		for _, setting := range settings.parts {
			name, value, _ := pair(setting)
			if application == "rabbit" && name == "quorum_cluster_size" {
				size = value.text
			}
		}
	}

	members, _ := strconv.Atoi(size) // 0 without a number
	return members
}
