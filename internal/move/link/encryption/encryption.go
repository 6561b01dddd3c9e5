// Package encryption decides whether the links from one cluster to another use TLS. It is pure.
//
// A peer that serves TLS beside its plaintext port may still be out of reach there, as behind a firewall, or ask for a client
// certificate. So a link between scratch queues tries TLS first: new links wait for that trial, and running ones change over after it.
package encryption

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// mountedWithin is how long the kubelet may take to update a mounted ConfigMap. By default it syncs a pod every 60 to 90 seconds.
const mountedWithin = 2 * time.Minute

// Pair is the keys of a cluster that runs links, and of the one that they connect to.
type Pair struct{ Runner, Peer string }

// Offer is how the nodes of a runner could connect to a peer with TLS.
type Offer struct {
	// Hosts are the TLS addresses of the peer; nil if it has none. Required: it has no others.
	Hosts    []string
	Required bool
	// File on each node of the runner has the CA certificate of the peer. Mounted: the kubelet delivers it.
	File    string
	Mounted bool
	// Lacking is why the nodes have no such file until a user acts, and Pending why they do not have it yet.
	Lacking, Pending string
}

func (o Offer) usable() bool { return len(o.Hosts) > 0 && o.Lacking == "" && o.Pending == "" }

// Declared is which kinds of link the runner has to the peer.
type Declared struct{ Plain, TLS bool }

// Add notes a shovel or an upstream.
func (d *Declared) Add(remote broker.Remote) {
	switch {
	case remote.TLS:
		d.TLS = true
	case remote.Connects:
		d.Plain = true
	}
}

// Sample is what one reconcile knows of a pair.
type Sample struct {
	Pair
	Offer
	Declared Declared
	// Trial is a link of the pair between scratch queues.
	Trial rehearsal.Trial
	// Needed: a link is about to be created.
	Needed bool
}

// Trust returns how a link of the pair connects if it is created now.
func (m Memory) Trust(s Sample, now time.Time) link.Trust {
	if len(s.Hosts) == 0 {
		return link.Trust{}
	}
	past := m.historyOf(s, now)

	// A trial runs on one node. The others may get the CA certificate later, and a running link must not move to one that lacks it.
	onAllNodes := !s.Mounted || now.Sub(past.since) >= mountedWithin
	secure := link.Trust{Hosts: s.Hosts, File: s.File, Missing: cmp.Or(s.Lacking, s.Pending), Proven: past.passed && onAllNodes}

	switch {
	case s.Required, s.Declared.TLS: // no failure takes links back to plaintext
		return secure
	case s.Lacking != "":
		return link.Trust{Unencrypted: s.Lacking}
	case secure.Proven, past.passed && !s.Declared.Plain:
		return secure
	case past.rejected(s, now):
		return link.Trust{Unencrypted: "a trial with TLS failed: " + past.failure}
	case s.Declared.Plain:
		return link.Trust{}
	}

	runner, peer := s.Trial.Ends()
	trying := fmt.Sprintf("%s offers TLS, and Warren is checking that the nodes of %s can connect with it", peer.Name, runner.Name)
	if past.failure != "" {
		trying += "; the last trial failed: " + past.failure
	}
	secure.Missing = cmp.Or(s.Pending, trying)
	return secure
}

// historyOf returns what is known of a pair. Trials with another address or CA certificate prove nothing.
func (m Memory) historyOf(s Sample, now time.Time) history {
	past, known := m.pairs[s.Pair]
	if !known || !s.usable() || !slices.Equal(past.hosts, s.Hosts) || past.file != s.File {
		return history{hosts: s.Hosts, file: s.File, since: now}
	}
	return past
}
