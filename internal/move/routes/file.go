// Package routes reads, writes and combines the routes file that tells applications where their queues are. It is pure.
package routes

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"
)

// The phases of the client library.
const (
	Before   = "Before"
	Watching = "Watching"
	Handover = "Handover"
	Flipped  = "Flipped"
	Settled  = "Settled"
)

var order = []string{Before, Watching, Handover, "Held", Flipped, Settled}

// Where applications find a cluster.
type Where struct {
	Name  string
	Hosts []string
	VHost string
	// TLS is all that it takes.
	TLS bool
	// AlsoTLS: the Hosts have the default plaintext port, and serve TLS on its default port too.
	AlsoTLS bool
}

// File is the routes file of the client library: docs/client-routing.md.
type File struct {
	Version   int                `json:"version"`
	Clusters  map[string]Cluster `json:"clusters"`
	Classes   map[string]Class   `json:"classes"`
	Queues    map[string]Route   `json:"queues"`
	Exchanges map[string]Route   `json:"exchanges,omitempty"`
}

// Cluster is the address of a cluster in a file.
type Cluster struct {
	Hosts []string `json:"hosts"`
	VHost string   `json:"vhost"`
	TLS   *tls     `json:"tls,omitempty"`
}

// tls is used; whom to trust applications say by variables.
type tls struct {
	Enabled bool `json:"enabled"`
}

// The default ports of AMQP.
const (
	plainPort = ":5672"
	tlsPort   = ":5671"
)

// Cluster returns the entry of a file.
//
// A cluster that serves both plaintext and TLS is listed without a port. A client then takes the default port of whichever it is
// configured for. An additional field could not offer TLS: clients of version 1 reject a file with a field that they do not know.
func (w Where) Cluster() Cluster {
	out := Cluster{VHost: w.VHost}
	if w.TLS {
		out.TLS = &tls{Enabled: true}
	}
	for _, host := range w.Hosts {
		switch {
		case w.AlsoTLS:
			host = strings.TrimSuffix(host, plainPort)
		case !w.TLS && !hasPort(host):
			host += plainPort
		}
		out.Hosts = append(out.Hosts, host)
	}
	return out
}

func hasPort(host string) bool {
	address := url.URL{Host: strings.TrimSpace(host)}
	return address.Port() != ""
}

// servesBoth reports whether the entry leaves the choice of TLS to the client.
func (c Cluster) servesBoth() bool {
	return c.TLS == nil && len(c.Hosts) > 0 && !slices.ContainsFunc(c.Hosts, hasPort)
}

// addresses returns the hosts of an entry that has no ports, with this one.
func (c Cluster) addresses(port string) string { return strings.Join(c.Hosts, port+",") + port }

// Class moves from Old to Cluster.
type Class struct {
	Cluster string `json:"cluster"`
	// Old is "" for a class that has no other cluster.
	Old   string `json:"old,omitempty"`
	Phase string `json:"phase"`
}

// Route is the state of a queue or an exchange.
type Route struct {
	Class  string `json:"class"`
	Phase  string `json:"phase,omitempty"`
	Marker string `json:"marker,omitempty"`
	// Old is the cluster of a queue that stays there, whatever becomes of its class. With Cluster, the queue moves between those two.
	Cluster string `json:"cluster,omitempty"`
	Old     string `json:"old,omitempty"`
}

// Parse returns a file with the phase of each queue and exchange written out.
func Parse(text string) (File, error) {
	out := File{Version: 1}
	if text != "" {
		if err := json.Unmarshal([]byte(text), &out); err != nil {
			return out, err
		}
	}
	for _, into := range []*map[string]Route{&out.Queues, &out.Exchanges} {
		if *into == nil {
			*into = map[string]Route{}
		}
		for name, r := range *into {
			if r.Phase == "" {
				r.Phase = out.Classes[r.Class].Phase
				(*into)[name] = r
			}
		}
	}
	if out.Clusters == nil {
		out.Clusters, out.Classes = map[string]Cluster{}, map[string]Class{}
	}
	return out, nil
}
