package link

import (
	"net/netip"
	"net/url"
	"strings"

	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Trust is by what the target checks a source that takes TLS only.
type Trust struct {
	// File on each node of the target, with the authority.
	File string
	// Missing says why the target could not fetch now; "" when nothing is.
	Missing string
}

// Addresses by which another cluster fetches from this one, as a user. With TLS each host has to show a certificate with its own name, of an authority
// in a file of the cluster that fetches. Whatever a version or its configuration would do without being told is told.
func Addresses(w routes.Where, username, password string, trusted Trust) (out []string) {
	escape := func(text string) string { return strings.ReplaceAll(url.QueryEscape(text), "+", "%20") }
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
