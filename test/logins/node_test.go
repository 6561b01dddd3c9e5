//go:build broker && (!suite || suite_versions_long)

package logins

import (
	"crypto"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/brokers"
)

const (
	// The users of the applications. The second is the common name in each certificate of an authority.
	byPassword    = "admin"
	byCertificate = "rabbitmq"
	byToken       = "service"

	password     = "secret"
	queue        = "work"
	tokenKeyFile = "token.pem"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// keys sign the certificates and the tokens.
type keys struct {
	t      *testing.T
	ca     *authority.Authority
	issuer *rsa.PrivateKey
}

func newKeys(t *testing.T) *keys {
	issuer, err := rsa.GenerateKey(rand.Reader, 2048)
	must(t, err)
	return &keys{t: t, ca: authority.New(t, "ca"), issuer: issuer}
}

func (k *keys) certificate() (certificate, key []byte) {
	return k.ca.Certificate(k.t, time.Now().Add(-time.Hour), time.Now().Add(time.Hour), "localhost")
}

func (k *keys) token() string {
	encode := base64.RawURLEncoding.EncodeToString
	claims := fmt.Appendf(nil, `{"sub": %q, "aud": ["rabbitmq"], "exp": %d, "scope": "rabbitmq.configure:*/* rabbitmq.read:*/*"}`,
		byToken, time.Now().Add(time.Hour).Unix())
	signed := encode([]byte(`{"alg": "RS256", "kid": "static"}`)) + "." + encode(claims)

	sum := sha256.Sum256([]byte(signed))
	signature, err := rsa.SignPKCS1v15(nil, k.issuer, crypto.SHA256, sum[:])
	must(k.t, err)
	return signed + "." + encode(signature)
}

func (k *keys) write(directory string, files map[string][]byte) {
	for name, content := range files {
		must(k.t, os.WriteFile(filepath.Join(directory, name), content, 0o644))
	}
}

// node is a broker with TLS.
type node struct {
	*keys
	*brokers.Broker
	api     broker.Client
	address string
	stop    func()
}

func (k *keys) start(version string) *node {
	directory := k.t.TempDir()
	certificate, key := k.certificate()
	k.write(directory, map[string][]byte{"ca.pem": k.ca.PEM, "cert.pem": certificate, "key.pem": key})

	b, err := brokers.Start(version, fmt.Sprintf("logins-%s-%d", strings.ReplaceAll(version, ".", ""), os.Getpid()), "--tls", directory)
	n := &node{keys: k, Broker: b, stop: sync.OnceFunc(func() { must(k.t, b.Stop()) })}
	k.t.Cleanup(n.stop)
	must(k.t, err)

	at, err := url.Parse(b.AMQPS)
	must(k.t, err)
	n.address = "localhost:" + at.Port()
	n.api = n.connect(b.Username, b.Password)
	return n
}

func (n *node) connect(user, password string) broker.Client {
	api, err := management.NewConnector(management.Options{CallTimeout: time.Minute}).Connect(broker.Target{
		URL: n.Management, Username: user, Password: password, Hosts: n.address, CABundle: string(n.ca.PEM)})
	must(n.t, err)
	return api
}

// configure restarts the broker with the plugins and the config of a spec.
func (n *node) configure(spec v1alpha1.WorkloadClusterSpec) {
	public, err := x509.MarshalPKIXPublicKey(n.issuer.Public())
	must(n.t, err)
	var config []byte
	for _, line := range spec.Config {
		config = fmt.Appendf(config, "%s = %s\n", line.Key, line.Value)
	}

	// Restart kills the broker, which could lose its newest users.
	_, err = n.Run("rabbitmqctl", "stop_app")
	must(n.t, err)
	n.write(filepath.Join(n.Dir, "etc"), map[string][]byte{
		tokenKeyFile:          pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: public}),
		"conf.d/20-spec.conf": config,
		"enabled_plugins":     fmt.Appendf(nil, "[rabbitmq_management,rabbitmq_prometheus,%s].\n", strings.Join(spec.Plugins, ",")),
	})
	must(n.t, n.Restart())
	_, err = n.Run("rabbitmqctl", "await_startup")
	must(n.t, err)
}

// consume connects the application of a user until the broker stops.
func (n *node) consume(user string) error {
	config := amqp.Config{ChannelMax: 5000, TLSClientConfig: &tls.Config{RootCAs: x509.NewCertPool()}}
	config.TLSClientConfig.RootCAs.AppendCertsFromPEM(n.ca.PEM)

	switch user {
	case byToken:
		config.SASL = []amqp.Authentication{&amqp.PlainAuth{Password: n.token()}}
	case byCertificate:
		pair, err := tls.X509KeyPair(n.certificate())
		must(n.t, err)
		config.TLSClientConfig.Certificates = []tls.Certificate{pair}
		config.SASL = []amqp.Authentication{&amqp.ExternalAuth{}}
	default:
		config.SASL = []amqp.Authentication{&amqp.PlainAuth{Username: user, Password: password}}
	}

	connection, err := amqp.DialConfig("amqps://"+n.address, config)
	if err != nil {
		return err
	}
	channel, err := connection.Channel()
	must(n.t, err)
	_, err = channel.QueueDeclare(queue, true, false, false, false, nil)
	must(n.t, err)
	_, err = channel.Consume(queue, "", false, false, false, false, nil)
	return err
}
