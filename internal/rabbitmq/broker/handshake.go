package broker

import (
	"context"
	"crypto/x509"
)

// NoConsumerTimeout stands for a consumer timeout that is disabled, which rabbitmq.conf cannot express. It is 49 days in milliseconds.
const NoConsumerTimeout int64 = 1<<32 - 1

// Handshake is how a connection has logged in. A text that the broker did not report is empty.
type Handshake struct {
	// TLS is nil if the broker did not report it.
	TLS *bool
	// Mechanism is the SASL mechanism, such as PLAIN. STOMP reports "ssl" for a login by certificate, and MQTT reports none.
	Mechanism string
	// Subject and Issuer are the distinguished names in the client's certificate.
	Subject, Issuer string
	// ChannelMax is the negotiated limit of channels; 0 means no limit.
	ChannelMax Number
}

// CertificateReader reads what a cluster presents to its TLS clients.
type CertificateReader interface {
	// ServedChain makes a TLS handshake with the first of Target.Hosts, and sends no data. It returns the verified chain, from the
	// server's certificate to its CA. The result can be 15 seconds old.
	ServedChain(ctx context.Context) ([]*x509.Certificate, error)
}
