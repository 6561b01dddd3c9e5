// Package egress limits the addresses that tenants can make the operator connect to.
package egress

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"
)

// ErrNotAllowed marks a connection that the allow-list forbids.
var ErrNotAllowed = errors.New("the address is not on the operator's allow-list: ask its administrator to add it to allowedHosts")

// AllowList holds host names and address ranges. The zero value allows every address that is not local.
type AllowList struct {
	// names are in lower case; one that begins with a dot stands for all names below it.
	names  []string
	ranges []netip.Prefix
	// allowsUnlisted: an address that is not local needs no entry, even if the list has some.
	allowsUnlisted bool
}

// hostName ends with a label that begins with a letter, so that a mistyped address is not taken for a name.
var hostName = regexp.MustCompile(`^(\*\.)?([a-z0-9][-a-z0-9]*\.)*[a-z][-a-z0-9]*$`)

// Parse reads entries such as "rabbit.example.com", "*.example.com", "192.0.2.7" and "192.0.2.0/24".
func Parse(entries []string) (AllowList, error) {
	var l AllowList
	for _, entry := range entries {
		if prefix, err := netip.ParsePrefix(entry); err == nil {
			l.ranges = append(l.ranges, prefix)
		} else if ip, err := netip.ParseAddr(entry); err == nil {
			l.ranges = append(l.ranges, netip.PrefixFrom(ip.Unmap(), ip.Unmap().BitLen()))
		} else if name := canonical(entry); hostName.MatchString(name) {
			l.names = append(l.names, strings.TrimPrefix(name, "*"))
		} else {
			return AllowList{}, fmt.Errorf("%q is not a host name, IP address or CIDR", entry)
		}
	}
	return l, nil
}

func canonical(host string) string { return strings.TrimSuffix(strings.ToLower(host), ".") }

// ForServices returns the list for the Services of WorkloadClusters. They need no entry, but a tenant can edit a Service so that its name
// resolves to a local address.
func (l AllowList) ForServices() AllowList {
	l.allowsUnlisted = true
	return l
}

// Allows tells whether a host may be reached at the address that it resolved to. The zero address is one that is not known.
func (l AllowList) Allows(host string, ip netip.Addr) bool {
	ip, host = ip.Unmap().WithZone(""), canonical(host)

	// Neither a name nor a wide range such as 0.0.0.0/0 shows that the administrator meant a local address.
	if isLocal(ip) {
		return slices.ContainsFunc(l.ranges, func(r netip.Prefix) bool { return r.Contains(ip) && onlyLocal(r) })
	}

	empty := len(l.names)+len(l.ranges) == 0
	if empty || l.allowsUnlisted || slices.ContainsFunc(l.ranges, func(r netip.Prefix) bool { return r.Contains(ip) }) {
		return true
	}
	return slices.ContainsFunc(l.names, func(name string) bool { return name == host || (name[0] == '.' && strings.HasSuffix(host, name)) })
}

// DialContext checks each address after the name is resolved and before the socket connects, so a second DNS answer cannot change it.
func (l AllowList) DialContext(ctx context.Context, network, address string) (net.Conn, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	dialer := net.Dialer{KeepAlive: 30 * time.Second, Control: func(_, resolved string, _ syscall.RawConn) error {
		at, err := netip.ParseAddrPort(resolved)
		if err != nil || !l.Allows(host, at.Addr()) {
			return ErrNotAllowed
		}
		return nil
	}}
	conn, err := dialer.DialContext(ctx, network, address)
	if errors.Is(err, ErrNotAllowed) {
		return nil, ErrNotAllowed // without the address that the name resolved to
	}
	return conn, err
}
