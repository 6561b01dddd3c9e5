package execution

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// Applications that know of no routes get the address of their class with their own login.
func TestBindings(t *testing.T) {
	login := map[string][]byte{"username": []byte("app"), "password": []byte("a/b c"), "ca.crt": []byte("authority"), "uris": []byte("amqp://elsewhere"), "connection_string": []byte("amqp://elsewhere")}
	for _, c := range []struct {
		name      string
		login     map[string][]byte
		vhosts    []string
		variables map[string]string
		want      string
	}{
		{"before", login, nil, map[string]string{"RMQ_BULK_LOAD_HOSTS": "old.legacy.svc:5672,older:5672"},
			"addresses=old.legacy.svc:5672,older:5672 ca.crt=authority connection_string=amqp://app:a%2Fb%20c@old.legacy.svc:5672/%2F host=old.legacy.svc password=a/b c port=5672 provider=rabbitmq type=rabbitmq uri=amqp://app:a%2Fb%20c@old.legacy.svc:5672/%2F username=app virtual-host=/"},
		{"with TLS, in its vhost", login, []string{"prod"}, map[string]string{"RMQ_BULK_LOAD_HOSTS": "[::1]:5671", "RMQ_BULK_LOAD_TLS": "true"},
			"addresses=[::1]:5671 ca.crt=authority connection_string=amqps://app:a%2Fb%20c@[::1]:5671/prod host=::1 password=a/b c port=5671 provider=rabbitmq type=rabbitmq uri=amqps://app:a%2Fb%20c@[::1]:5671/prod username=app virtual-host=prod"},
		{"nobody knows where it is", login, nil, nil, ""},
		{"without a password", map[string][]byte{"username": []byte("app")}, nil, nil, "SecretMissing: Secret app-login of class bulk-load has no username and password"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSplit("bulk-load")
			s.Spec.Classes[0].VHosts, s.Spec.Classes[0].LoginSecretRef = c.vhosts, &v1alpha1.LocalSecretReference{Name: "app-login"}
			out, err := Binding(s, s.Spec.Classes[0], nil, c.login, c.variables)
			var refusal *status.Problem
			got := ""
			if errors.As(err, &refusal) {
				got = refusal.Reason + ": " + refusal.Message
			} else if out != nil {
				var entries []string
				for _, key := range slices.Sorted(maps.Keys(out.Data)) {
					entries = append(entries, fmt.Sprintf("%s=%s", key, out.Data[key]))
				}
				got = strings.Join(entries, " ")
			}
			if got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
			if _, taken := c.login["host"]; taken {
				t.Error("the login itself was changed")
			}
		})
	}
}
