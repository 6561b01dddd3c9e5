package management

import (
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// currentReplies returns one status for each shovel. A node can keep the status of a shovel that was deleted while it connected, so a
// cluster lists that beside the status of its successor on another node.
func currentReplies(replies []shovelReply) (current []shovelReply) {
	type shovel struct{ vhost, name string }
	positions := map[shovel]int{}

	for _, reply := range replies {
		key := shovel{reply.VHost, reply.Name}
		at, listed := positions[key]
		switch {
		case !listed:
			positions[key] = len(current)
			current = append(current, reply)
		case reply.supersedes(current[at]):
			current[at] = reply
		}
	}
	return current
}

// supersedes prefers the later status. Timestamps have whole seconds, and within one the connected shovel is the successor.
func (r shovelReply) supersedes(other shovelReply) bool {
	since, err := time.Parse(time.DateTime, r.Since)
	otherSince, otherErr := time.Parse(time.DateTime, other.Since)
	if err == nil && otherErr == nil && !since.Equal(otherSince) {
		return since.After(otherSince)
	}

	state := broker.ShovelState(r.State)
	return state != broker.ShovelStarting && state != broker.ShovelTerminated
}
