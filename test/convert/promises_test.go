//go:build broker

package convert_test

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/brokers"
)

// promises are read from the text of an input, without the conversion. Each is an Erlang expression that is true on the old cluster.
var promises = map[*regexp.Regexp]string{
	regexp.MustCompile(`-proto_dist (\w+)`):                             `init:get_argument(proto_dist) =:= {ok, [["%s"]]}`,
	regexp.MustCompile(`auth_mechanisms\.\d+ = (\w+)`):                  `element(1, rabbit_registry:lookup_module(auth_mechanism, '%s')) =:= ok`,
	regexp.MustCompile(`(?:auth_backends\.\d+|cached_backend) = (\w+)`): `%[1]s =:= internal orelse lists:member(rabbitmq_auth_backend_%[1]s, rabbit_plugins:active())`,
	regexp.MustCompile(`ssl_options\.(verify) = verify_peer`): `proplists:get_value(%s, application:get_env(rabbit, ssl_options, [])) ` +
		`=:= verify_peer`,
	regexp.MustCompile(`\brabbitmq_(mqtt|stomp|stream|federation)\b`): `lists:member(rabbitmq_%s, rabbit_plugins:active())`,
}

func (old installation) keepsPromises(t *testing.T, node *brokers.Broker) {
	for pattern, expression := range promises {
		for _, match := range pattern.FindAllStringSubmatch(old.text, -1) {
			answer, err := node.Run("rabbitmqctl", "eval", fmt.Sprintf(expression, match[1])+".")
			if err != nil || !slices.Contains(strings.Fields(string(answer)), "true") {
				t.Errorf("the input has %q, and the node answers %s (%v)", match[0], answer, err)
			}
		}
	}
}

// admitsCertificates logs in with the node's own certificate, whose first name is that of the client Service.
func (p pod) admitsCertificates(t *testing.T, node *brokers.Broker, host string) {
	user := desired.ClientHost(p.cluster.Namespace, p.cluster.Name)
	for _, command := range [][]string{{"add_user", user, "unused"}, {"set_permissions", "-p", p.vhost(), user, ".*", ".*", ".*"}} {
		_, err := node.Run(append([]string{"rabbitmqctl"}, command...)...)
		must(t, err)
	}

	secure, err := p.clientTLS()
	must(t, err)
	connection, err := amqp.DialConfig(fmt.Sprint("amqps://", host, ":", desired.PortAMQPS),
		amqp.Config{TLSClientConfig: secure, Vhost: p.vhost(), SASL: []amqp.Authentication{&amqp.ExternalAuth{}}})
	must(t, err)
	must(t, connection.Close())
}

// connectsAsPublished uses the address in the administrator's Secret. The dialer stands in for DNS.
func (p pod) connectsAsPublished(t *testing.T, host string) {
	published := find[*corev1.Secret](p, desired.AdminSecretName(p.cluster.Name)).Data[desired.KeyConnectionString]
	secure, err := p.clientTLS()
	must(t, err)

	connection, err := amqp.DialConfig(string(published), amqp.Config{TLSClientConfig: secure, Dial: func(network, address string) (net.Conn, error) {
		_, port, _ := net.SplitHostPort(address)
		return net.Dial(network, net.JoinHostPort(host, port))
	}})
	must(t, err)
	must(t, connection.Close())
}

func (p pod) vhost() string { return cmp.Or(p.setting("default_vhost"), "/") }

func (p pod) clientTLS() (*tls.Config, error) {
	pair, err := tls.X509KeyPair(p.certificate[corev1.TLSCertKey], p.certificate[corev1.TLSPrivateKeyKey])
	secure := &tls.Config{RootCAs: x509.NewCertPool(), ServerName: desired.ClientHost(p.cluster.Namespace, p.cluster.Name)}
	secure.Certificates = []tls.Certificate{pair}
	secure.RootCAs.AppendCertsFromPEM(p.certificate[desired.KeyCA])
	return secure, err
}
