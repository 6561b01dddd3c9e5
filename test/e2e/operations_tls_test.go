//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"context"
	"crypto/x509"
	"fmt"
	"testing"
	"time"

	"github.com/warren-mq/warren/test/authority"
)

// requireAndRemoveTLS closes the ports that the links of a target use, renews its certificate, and opens the ports again.
func (d *dayTwo) requireAndRemoveTLS(t *testing.T) {
	ca := authority.New(t, "shop")
	certificate := d.issueCertificate(t, ca)
	patch(t, dayTwoNamespace, d.mail.Name, `{"tls": {"secretRef": {"name": "mail-tls"}, "required": true}}`)
	defer func() {
		patch(t, dayTwoNamespace, d.mail.Name, `{"tls": null}`)
		awaitNodes(t, d.mail)
	}()

	awaitNodes(t, d.mail)
	eventually(t, spreadsWithin, "the target serves TLS", func(ctx context.Context) (string, error) {
		return serves(ctx, d.mail, certificate)
	})
	d.verify(t)

	d.renewCertificate(t, ca)
	d.verify(t)
}

// issueCertificate also names the class Services that can lead to mail, including that of a merged class.
func (d *dayTwo) issueCertificate(t *testing.T, ca *authority.Authority) *x509.Certificate {
	t.Helper()
	const domain = "." + dayTwoNamespace + ".svc"
	return keepCertificate(t, ca, dayTwoNamespace, d.mail.Name, "mail-tls", "shop-mail"+domain, "shop-reports"+domain)
}

func (d *dayTwo) renewCertificate(t *testing.T, ca *authority.Authority) {
	before := brokerPods(t, d.mail)
	renewed := d.issueCertificate(t, ca)

	eventually(t, rollsWithin, "the target serves the renewed certificate", func(ctx context.Context) (string, error) {
		// The kubelet and Erlang would take minutes to refresh the files. TestTLSAloneAndRenewed waits for that.
		kubectlIn(t, dayTwoNamespace, "annotate", "pod/mail-0", "--overwrite", fmt.Sprint("example.com/refresh=", time.Now().Unix()))
		evalOnFirstNode(t, d.mail, "ssl:clear_pem_cache().")

		return serves(ctx, d.mail, renewed)
	})

	wantSamePods(t, before, d.mail)
	d.reconnectTo(t, d.mail)
}
