package link

import (
	"testing"

	"github.com/warren-mq/warren/internal/move/routes"
)

func TestAddressesOfASource(t *testing.T) {
	for _, c := range []struct {
		name string
		at   routes.Where
		want string
	}{
		{"in the clear", routes.Where{Hosts: []string{"old.messaging.svc:5672"}, VHost: "/ö"}, "amqp://reader:a%20b@old.messaging.svc:5672/%2F%C3%B6?heartbeat=5&connection_timeout=5000&warren=2"},
		{"by TLS", routes.Where{Hosts: []string{"old.messaging.svc:5671"}, VHost: "/", TLS: true}, "amqps://reader:a%20b@old.messaging.svc:5671/%2F?heartbeat=5&connection_timeout=5000&warren=2&verify=verify_peer&depth=10&" +
			"customize_hostname_check=https&cacertfile=%2Fetc%2Fa%20file.pem&server_name_indication=old.messaging.svc"},
		{"an address", routes.Where{Hosts: []string{" [::1]:5671"}, VHost: "/", TLS: true}, "amqps://reader:a%20b@[::1]:5671/%2F?heartbeat=5&connection_timeout=5000&warren=2&verify=verify_peer&depth=10&" +
			"customize_hostname_check=https&cacertfile=%2Fetc%2Fa%20file.pem"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := Addresses(c.at, "reader", "a b", Trust{File: "/etc/a file.pem"}); len(got) != 1 || got[0] != c.want {
				t.Errorf("got %q\nwant %q", got, c.want)
			}
		})
	}
}
