package record

import "time"

// Node is what the last reading showed of a node, in a cluster that has several.
type Node struct {
	// Created is a lower bound of the queues that it has created since RabbitMQ started on it.
	Created int64 `json:"created,omitempty"`
	// Interrupted: it was not running, had restarted, or had lost its volume.
	Interrupted bool `json:"interrupted,omitempty"`
}

// Host stands for the node that a queue would be deleted with. It is empty if that is unknown.
type Host string

// Replicated is the Host of a queue that RabbitMQ keeps when it forgets a node.
const Replicated Host = "*"

// HostOf returns the Host of the classic queues on a node.
func HostOf(node string) Host { return Host(Digest(2, node)) }

// Stage is how far the loss of a node's queues has come.
type Stage int

// The stages, in their order.
const (
	// Announced: the node still runs, and is about to lose its data.
	Announced Stage = iota + 1
	// Stopped: its queues are down, and RabbitMQ will delete them.
	Stopped
	// Restoring: queues or bindings are gone.
	Restoring
)

// Hold is why a vhost of a cluster takes no clients.
type Hold struct {
	Stage Stage `json:"stage"`
	// Since is when the Stage began.
	Since time.Time `json:"since"`
}
