package management

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"net"
	"net/http/httptest"
	"testing"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestAServedChainIsVerifiedAndObeysTheAllowedHosts(t *testing.T) {
	server := httptest.NewUnstartedServer(nil)
	server.TLS = &tls.Config{ClientAuth: tls.RequireAnyClientCert, MaxVersion: tls.VersionTLS12}
	server.StartTLS()
	defer server.Close()
	ca := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	forbid := func(context.Context, string, string) (net.Conn, error) { return nil, errors.New("not allowed") }

	for name, c := range map[string]struct {
		ca   string
		dial dialFunc
		read bool
	}{
		"trusted":   {ca, nil, true},
		"untrusted": {"", nil, false},
		"forbidden": {ca, forbid, false},
	} {
		api, err := NewConnector(Options{DialExternal: c.dial}).Connect(broker.Target{
			URL: server.URL, Hosts: server.Listener.Addr().String(), CABundle: c.ca, External: true})
		if err != nil {
			t.Fatal(err)
		}

		chain, err := api.ServedChain(t.Context())
		if (err == nil) != c.read || (len(chain) > 0) != c.read {
			t.Errorf("%s: %d certificates, %v", name, len(chain), err)
		}
	}
}
