package link

import (
	"net/netip"
	"net/url"
	"strings"

	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Trust is how a link that is created now connects to its peer, and verifies it.
type Trust struct {
	// Hosts are the TLS addresses of the peer, which replace its others; nil if the link does not use them.
	Hosts []string
	// Proven: a trial has shown that links can connect to those.
	Proven bool
	// Unencrypted is why the link cannot use the TLS that its peer offers; "" if it can, or that is not known yet.
	Unencrypted string
	// File on each node of the target, with the authority.
	File string
	// Missing says why the target could not fetch now; "" when nothing is.
	Missing string
}

// Addresses by which another cluster fetches from this one, as a user. With TLS each host has to show a certificate with its own name, of an authority
// in a file of the cluster that fetches. Whatever a version or its configuration would do without being told is told.
func Addresses(w routes.Where, username, password string, trusted Trust) (out []string) {
	escape := func(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }
	if trusted.Hosts != nil {
		w.Hosts, w.TLS = trusted.Hosts, true
	}
	for _, host := range w.Hosts {
		at := url.URL{Scheme: "amqp", User: url.UserPassword(username, password), Host: strings.TrimSpace(host)}
		options := "heartbeat=5&connection_timeout=5000&" + broker.GenerationOption + "=" + Generation
		if w.TLS {
			at.Scheme = "amqps"
			options += "&verify=verify_peer&depth=10&customize_hostname_check=https&cacertfile=" + escape(trusted.File)
			if name := at.Hostname(); !isAddress(name) { // an address is checked as one
				options += "&server_name_indication=" + escape(name)
			}
		}
		out = append(out, at.String()+"/"+url.PathEscape(w.VHost)+"?"+options)
	}
	return out
}

func isAddress(host string) bool {
	_, err := netip.ParseAddr(host)
	return err == nil
}
