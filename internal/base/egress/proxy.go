package egress

import (
	"context"
	"net/netip"
	"regexp"
)

// Resolver is the part of net.Resolver that CheckProxied needs.
type Resolver interface {
	LookupNetIP(ctx context.Context, network, host string) ([]netip.Addr, error)
}

// endsInNumber matches spellings of an IPv4 address that Go takes for a name and a proxy may not, such as 127.1 and 0x7f000001.
var endsInNumber = regexp.MustCompile(`(^|\.)([0-9]+|0x[0-9a-f]*)$`)

// CheckProxied returns ErrNotAllowed if a proxy must not be asked to connect to a host. The dialer then sees only the proxy's address.
func (l AllowList) CheckProxied(ctx context.Context, resolver Resolver, host string) error {
	literal, err := netip.ParseAddr(host)
	isName := err != nil
	if !l.Allows(host, literal) {
		return ErrNotAllowed
	}
	if !isName {
		return nil
	}
	if endsInNumber.MatchString(canonical(host)) {
		return ErrNotAllowed
	}

	// A failure is ignored, because behind a proxy it is common that only the proxy can resolve public names.
	addresses, _ := resolver.LookupNetIP(ctx, "ip", host)
	for _, ip := range addresses {
		if !l.Allows(host, ip) {
			return ErrNotAllowed
		}
	}
	return nil
}
