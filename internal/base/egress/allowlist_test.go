package egress

import (
	"errors"
	"net"
	"net/netip"
	"testing"
)

func parse(t *testing.T, entries ...string) AllowList {
	t.Helper()
	l, err := Parse(entries)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// Allows opens no connection.
func TestAllows(t *testing.T) {
	l := parse(t, "Rabbit.example.com", "*.example.org", "192.0.2.0/24", "2001:db8::1")
	for _, c := range []struct {
		host, ip string
		want     bool
	}{
		{"rabbit.example.com.", "198.51.100.1", true}, {"a.rabbit.example.com", "198.51.100.1", false},
		{"a.b.example.org", "198.51.100.1", true}, {"example.org", "198.51.100.1", false}, {"badexample.org", "198.51.100.1", false},
		{"other.example", "192.0.2.9", true}, {"other.example", "::ffff:192.0.2.9", true}, {"other.example", "2001:db8::1", true},
		{"other.example", "2001:db8::2", false},
		{"rabbit.example.com", "127.0.0.1", false}, {"rabbit.example.com", "fe80::1%eth0", false}, {"rabbit.example.com", "0.0.0.0", false},
	} {
		if got := l.Allows(c.host, netip.MustParseAddr(c.ip)); got != c.want {
			t.Errorf("%s at %s: %t", c.host, c.ip, got)
		}
	}
}

// Allows opens no connection.
func TestALocalAddressNeedsAnEntryOfItsOwn(t *testing.T) {
	lists := map[string]AllowList{
		"no list":     {},
		"wide ranges": parse(t, "0.0.0.0/0", "::/0", "169.254.0.0/15"),
		"its name":    parse(t, "rabbit.example.com"),
		"a Service":   parse(t, "other.example.com").ForServices(),
	}
	local := []string{
		"127.0.0.1", "127.9.9.9", "::1", "0.0.0.0", "::", "169.254.0.1", "fe80::1%eth0",
		"::ffff:127.0.0.1", "::ffff:169.254.0.1", "::ffff:0.0.0.0", "fd00:ec2::254",
	}

	for name, list := range lists {
		if !list.Allows("rabbit.example.com", netip.MustParseAddr("10.0.0.1")) {
			t.Errorf("%s: a private address is refused", name)
		}
		for _, ip := range local {
			if list.Allows("rabbit.example.com", netip.MustParseAddr(ip)) {
				t.Errorf("%s: %s is allowed", name, ip)
			}
		}
	}

	for _, ip := range local {
		if !parse(t, ip).Allows("rabbit.example.com", netip.MustParseAddr(ip)) {
			t.Errorf("%s is refused although it is listed", ip)
		}
	}
}

func TestParseRejectsTypos(t *testing.T) {
	for _, entry := range []string{"", "*", "https://example.com", "example.com:443", "192.0.2.0/33", "192.0.2", "a.*.com"} {
		if _, err := Parse([]string{entry}); err == nil {
			t.Errorf("%q is accepted", entry)
		}
	}
}

func TestTheResolvedAddressIsChecked(t *testing.T) {
	listener, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	for name, c := range map[string]struct {
		list AllowList
		want error
	}{
		"no list":       {AllowList{}, ErrNotAllowed},
		"a Service":     {AllowList{}.ForServices(), ErrNotAllowed},
		"its range":     {parse(t, "127.0.0.0/8"), nil},
		"another range": {parse(t, "192.0.2.0/24"), ErrNotAllowed},
		"only its name": {parse(t, "localhost"), ErrNotAllowed},
	} {
		conn, err := c.list.DialContext(t.Context(), "tcp4", "localhost:"+port)
		if !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
		if err == nil {
			conn.Close()
		}
	}
}
