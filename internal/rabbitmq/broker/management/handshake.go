package management

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"net"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// handshakeColumns are the columns of a connection that only its broker.Handshake needs.
const handshakeColumns = ",auth_mechanism,peer_cert_subject,peer_cert_issuer,channel_max"

type handshakeReply struct {
	Mechanism json.RawMessage `json:"auth_mechanism"`
	Subject   json.RawMessage `json:"peer_cert_subject"`
	Issuer    json.RawMessage `json:"peer_cert_issuer"`
}

func (r connectionReply) handshake() broker.Handshake {
	// A connection has a protocol once its statistics have arrived.
	if r.Protocol == "" {
		return broker.Handshake{}
	}

	text := func(raw json.RawMessage) string { return *cmp.Or(optionalName(raw), new(string)) }
	return broker.Handshake{TLS: &r.TLS, Mechanism: text(r.Mechanism), Subject: text(r.Subject), Issuer: text(r.Issuer),
		ChannelMax: r.ChannelMax}
}

// consumerTimeout reads the timeout of a consumer, which brokers report from 3.12 on.
func consumerTimeout(raw json.RawMessage) int64 {
	if string(raw) == `"undefined"` {
		return broker.NoConsumerTimeout
	}
	return *cmp.Or(optional[int64](raw), new(int64))
}

// chainAge is how long the outcome of a handshake is reused. A cutover asks every second, and the broker logs each connection.
const chainAge = 15 * time.Second

// servedChain is the outcome of the last handshake.
type servedChain struct {
	sync.Mutex
	readAt time.Time
	chain  []*x509.Certificate
	err    error
}

// ServedChain implements broker.CertificateReader.
func (c *client) ServedChain(ctx context.Context) ([]*x509.Certificate, error) {
	c.served.Lock()
	defer c.served.Unlock()

	if time.Since(c.served.readAt) > chainAge {
		c.served.chain, c.served.err = c.readChain(ctx)
		c.served.readAt = time.Now()
	}
	return c.served.chain, c.served.err
}

func (c *client) readChain(ctx context.Context) (chain []*x509.Certificate, err error) {
	_, roots, err := parseTarget(c.target)
	if err != nil {
		return nil, err
	}
	first, _, _ := strings.Cut(c.target.Hosts, ",")
	host := url.URL{Host: strings.TrimSpace(first)}
	address := net.JoinHostPort(host.Hostname(), cmp.Or(host.Port(), "5671"))

	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	socket, err := c.options.Dial(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", address, err)
	}

	secured := tls.Client(socket, &tls.Config{RootCAs: roots, ServerName: host.Hostname(), MinVersion: tls.VersionTLS12,
		VerifyConnection: func(state tls.ConnectionState) error {
			chain = state.VerifiedChains[0]
			return nil
		}})
	defer func() { _ = secured.Close() }()

	// A server that requires a client certificate ends the handshake only after it has presented its own.
	err = secured.HandshakeContext(ctx)
	if chain == nil {
		return nil, fmt.Errorf("TLS handshake with %s: %w", address, err)
	}
	return chain, nil
}
