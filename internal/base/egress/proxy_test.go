package egress

import (
	"context"
	"errors"
	"net/netip"
	"testing"
)

// records is a Resolver that asks no name server.
type records map[string][]netip.Addr

func (r records) LookupNetIP(_ context.Context, _, host string) ([]netip.Addr, error) {
	if r[host] == nil {
		return nil, errors.New("no such host")
	}
	return r[host], nil
}

// CheckProxied opens no connection.
func TestAProxyIsNotAskedForALocalAddress(t *testing.T) {
	public := netip.MustParseAddr("192.0.2.1")
	dns := records{"chat.example.com": {public}, "sly.example.com": {public, netip.MustParseAddr("169.254.0.1")}}

	for host, want := range map[string]error{
		"chat.example.com": nil, "only-the-proxy-knows.example.com": nil, "192.0.2.1": nil,
		"sly.example.com": ErrNotAllowed, "169.254.0.1": ErrNotAllowed, "::ffff:127.0.0.1": ErrNotAllowed,
		"127.1": ErrNotAllowed, "0X7F000001": ErrNotAllowed, "2130706433.": ErrNotAllowed,
	} {
		if err := (AllowList{}).CheckProxied(t.Context(), dns, host); !errors.Is(err, want) {
			t.Errorf("%s: %v", host, err)
		}
	}
}
