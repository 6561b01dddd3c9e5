package broker

import (
	"context"
	"net/netip"
)

type addressesKey struct{}

// WithAddresses makes the calls under ctx connect to these hosts without DNS, whose caches can lead to a pod's previous address and so to
// another pod. Certificates are still verified against the host name.
func WithAddresses(ctx context.Context, byHost map[string]netip.Addr) context.Context {
	return context.WithValue(ctx, addressesKey{}, byHost)
}

// AddressOf returns the address that WithAddresses gave for a host.
func AddressOf(ctx context.Context, host string) (address netip.Addr, known bool) {
	byHost, _ := ctx.Value(addressesKey{}).(map[string]netip.Addr)
	address, known = byHost[host]
	return address, known
}
