package egress

import (
	"net/netip"
	"slices"
)

// localRanges lead to the operator's own pod, or to the metadata service of its Kubernetes node, which hands out cloud credentials.
var localRanges = []netip.Prefix{
	// Loopback.
	netip.MustParsePrefix("127.0.0.0/8"),
	netip.MustParsePrefix("::1/128"),
	// A connection to the unspecified address arrives on loopback.
	netip.MustParsePrefix("0.0.0.0/32"),
	netip.MustParsePrefix("::/128"),
	// Link-local.
	netip.MustParsePrefix("169.254.0.0/16"),
	netip.MustParsePrefix("fe80::/10"),
	// Metadata services that are not link-local: AWS and Google Cloud over IPv6, and Alibaba Cloud.
	netip.MustParsePrefix("fd00:ec2::254/128"),
	netip.MustParsePrefix("fd20:ce::254/128"),
	netip.MustParsePrefix("100.100.100.200/32"),
}

// isLocal reports whether an address is in one of the localRanges.
func isLocal(ip netip.Addr) bool {
	return slices.ContainsFunc(localRanges, func(local netip.Prefix) bool { return local.Contains(ip) })
}

// onlyLocal reports whether all addresses of a range are local.
func onlyLocal(r netip.Prefix) bool {
	return slices.ContainsFunc(localRanges, func(local netip.Prefix) bool { return local.Contains(r.Addr()) && local.Bits() <= r.Bits() })
}
