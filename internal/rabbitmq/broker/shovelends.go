package broker

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// VHosts returns the vhosts in which a shovel may have an end, sorted.
func (s Shovel) VHosts() []string {
	all := slices.Concat(s.SourceVHosts, s.DestinationVHosts)
	if !s.Static {
		all = append(all, s.VHost)
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// Reaches reports whether a URI of a shovel names a vhost.
func (s Shovel) Reaches(vhost string) bool {
	return slices.Contains(s.SourceVHosts, vhost) || slices.Contains(s.DestinationVHosts, vhost)
}

// EndsIn returns the ends of a shovel that may be in a vhost, the destination first. Whether a host is this broker is unknown, so any
// counts. In the shovel's own vhost both ends count, because the export of a single vhost does not have its name.
func (s Shovel) EndsIn(vhost string) (ends []ShovelEnd) {
	own := !s.Static && s.VHost == vhost
	if own || slices.Contains(s.DestinationVHosts, vhost) {
		ends = append(ends, s.Destination)
	}
	if own || slices.Contains(s.SourceVHosts, vhost) {
		ends = append(ends, s.Source)
	}
	return ends
}

// NameIn names a shovel in a message about a vhost.
func (s Shovel) NameIn(vhost string) string {
	switch {
	case s.Static:
		return s.Name + " of a configuration file"
	case s.VHost != vhost:
		return fmt.Sprintf("%s of vhost %s", s.Name, s.VHost)
	}
	return s.Name
}

// shovelURI is a URI without its scheme and credentials.
type shovelURI struct{ host, path, query string }

func lacksHost(uri shovelURI) bool { return uri.host == "" }

// urisOf reads a field that is a URI or a list of them. url.Parse would reject some passwords that RabbitMQ accepts.
func urisOf(field any) (all []shovelURI) {
	list, isList := field.([]any)
	if !isList {
		list = []any{field}
	}

	for _, item := range list {
		text, _ := item.(string)
		_, rest, isURI := strings.Cut(text, "://")
		if !isURI {
			continue
		}

		rest, query, _ := strings.Cut(rest, "?")
		authority, path, _ := strings.Cut(rest, "/")
		host := authority[strings.LastIndex(authority, "@")+1:]
		all = append(all, shovelURI{host: host, path: path, query: query})
	}
	return all
}

// vhostsOf returns the vhosts that the URIs of a shovel's end connect to.
func vhostsOf(field any, protocol string) (vhosts []string) {
	for _, uri := range urisOf(field) {
		vhost, _ := url.PathUnescape(uri.path)
		if protocol == "amqp10" {
			vhost = vhostOfAMQP10(uri)
		}

		vhost = cmp.Or(vhost, "/")
		if !slices.Contains(vhosts, vhost) {
			vhosts = append(vhosts, vhost)
		}
	}
	return vhosts
}

// vhostOfAMQP10 returns "" for the default vhost. That protocol has no vhosts, so RabbitMQ takes one from the option hostname.
func vhostOfAMQP10(uri shovelURI) string {
	options, _ := url.ParseQuery(uri.query)
	if vhost, named := strings.CutPrefix(options.Get("hostname"), "vhost:"); named {
		return vhost
	}
	return ""
}
