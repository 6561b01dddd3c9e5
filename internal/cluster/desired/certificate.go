package desired

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
)

// KeyCA is the key of certificates that others are checked against, as Kubernetes and cert-manager have it.
const KeyCA = "ca.crt"

// Certificate is what nodes serve, and what it is checked against.
type Certificate struct {
	// pair and authority are the Secrets that it is from.
	pair, authority string
	chain, key, ca  []byte // PEM
	own             *x509.Certificate
	// Fingerprint is the SHA-256 of the nodes' own certificate, in hexadecimal.
	Fingerprint string
}

// NotAfter is when it ends.
func (c Certificate) NotAfter() time.Time { return c.own.NotAfter }

// Expiring tells whether the certificate should have been renewed by now: it ends within 30 days, or has less than a quarter of its
// life left if that is less. What renews by the clock does so earlier.
func (c Certificate) Expiring(now time.Time) bool {
	return c.own.NotAfter.Sub(now) < min(30*24*time.Hour, c.own.NotAfter.Sub(c.own.NotBefore)/4)
}

// readCertificate reads what Secrets hold, or says why a node could not serve it.
func readCertificate(pair, authority *corev1.Secret) (Certificate, error) {
	out, err := readPair(pair, corev1.TLSCertKey, corev1.TLSPrivateKeyKey)
	if err != nil {
		return out, err
	}
	out.authority, out.ca = authority.Name, authority.Data[KeyCA]
	if len(out.ca) == 0 {
		out.ca = selfSigned(certificatesIn(out.chain))
	}
	if len(certificatesIn(out.ca)) == 0 {
		return out, fmt.Errorf("Secret %s has no CA certificate in ca.crt, so neither clients nor Warren can verify the nodes: add it, or set "+
			"tls.caSecretRef to a Secret that has it", authority.Name)
	}
	return out, nil
}

// readPair reads a certificate and its key from two entries of a Secret.
func readPair(pair *corev1.Secret, chain, key string) (Certificate, error) {
	out := Certificate{pair: pair.Name, chain: pair.Data[chain], key: pair.Data[key]}
	if len(out.chain) == 0 || len(out.key) == 0 {
		return out, fmt.Errorf("Secret %s has no tls.crt, or no tls.key", pair.Name)
	}
	read, err := tls.X509KeyPair(out.chain, out.key)
	if err != nil {
		return out, fmt.Errorf("tls.crt and tls.key of Secret %s are not a valid key pair: %s", pair.Name, strings.TrimPrefix(err.Error(), "tls: "))
	}
	out.own = read.Leaf
	sum := sha256.Sum256(out.own.Raw)
	out.Fingerprint = hex.EncodeToString(sum[:])
	return out, nil
}

// nameFault says which hosts, under which clients, Warren and other nodes reach the cluster, the certificate does not name.
func (c Certificate) nameFault(cluster *v1alpha1.WorkloadCluster) error {
	hosts := []string{ClientHost(cluster.Namespace, cluster.Name)}
	must := []string{hosts[0], NodeHost(cluster.Namespace, cluster.Name, "*")}
	internode := cluster.Spec.TLS != nil && cluster.Spec.TLS.Internode
	if internode {
		must = append(must, peerHost(cluster.Namespace, cluster.Name, "*"))
	}
	for i := range int(cluster.Spec.Nodes()) {
		pod := PodAt(cluster, i)
		hosts = append(hosts, NodeHost(cluster.Namespace, cluster.Name, pod))
		if internode {
			hosts = append(hosts, peerHost(cluster.Namespace, cluster.Name, pod))
		}
	}
	missing := slices.DeleteFunc(slices.Clone(hosts), func(host string) bool { return c.own.VerifyHostname(host) == nil })
	if len(missing) == 0 {
		return nil
	}
	has := "no DNS names (the common name does not count)"
	if len(c.own.DNSNames) > 0 {
		has = strings.Join(c.own.DNSNames, ", ")
	}
	return fmt.Errorf("the certificate in Secret %s is not valid for %s: its DNS names must include %s (or the name of each node), and it has %s",
		c.pair, status.Names(missing), strings.Join(must, " and "), has)
}

// usageFault says why a node could not show the certificate to another one that it connects to.
func (c Certificate) usageFault(cluster *v1alpha1.WorkloadCluster) error {
	usages := c.own.ExtKeyUsage
	if !cluster.Spec.TLS.Internode || len(usages) == 0 || slices.Contains(usages, x509.ExtKeyUsageClientAuth) || slices.Contains(usages, x509.ExtKeyUsageAny) {
		return nil
	}
	return fmt.Errorf("the certificate in Secret %s allows only server authentication, and with tls.internode the nodes are also clients of each "+
		"other: add the usage client auth", c.pair)
}

// validityFault says why clients would refuse the certificate now. Equal faults have equal words at any time.
func (c Certificate) validityFault(now time.Time) error {
	switch {
	case now.After(c.own.NotAfter):
		return fmt.Errorf("the certificate in Secret %s expired on %s", c.pair, c.own.NotAfter.UTC().Format(time.RFC3339))
	case now.Before(c.own.NotBefore):
		return fmt.Errorf("the certificate in Secret %s is not valid before %s", c.pair, c.own.NotBefore.UTC().Format(time.RFC3339))
	}
	roots, between := x509.NewCertPool(), x509.NewCertPool()
	for _, certificate := range certificatesIn(c.ca) {
		roots.AddCert(certificate)
	}
	for _, certificate := range certificatesIn(c.chain) {
		between.AddCert(certificate)
	}
	_, err := c.own.Verify(x509.VerifyOptions{Roots: roots, Intermediates: between, CurrentTime: now})
	if err == nil {
		return nil
	}
	why := strings.TrimPrefix(err.Error(), "x509: ")
	var invalid x509.CertificateInvalidError
	if errors.As(err, &invalid) && invalid.Reason == x509.Expired {
		why = "a certificate in the chain has expired or is not valid yet"
	}
	return fmt.Errorf("the certificate in Secret %s cannot be verified against ca.crt of Secret %s: %s", c.pair, c.authority, why)
}

func certificatesIn(text []byte) (out []*x509.Certificate) {
	for {
		block, rest := pem.Decode(text)
		if block == nil {
			return out
		}
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil && block.Type == "CERTIFICATE" {
			out = append(out, certificate)
		}
		text = rest
	}
}

func asPEM(certificate *x509.Certificate) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw})
}

// selfSigned are those of the certificates that vouch for themselves, as PEM.
func selfSigned(certificates []*x509.Certificate) (out []byte) {
	for _, c := range certificates {
		if bytes.Equal(c.RawIssuer, c.RawSubject) && c.CheckSignature(c.SignatureAlgorithm, c.RawTBSCertificate, c.Signature) == nil {
			out = append(out, asPEM(c)...)
		}
	}
	return out
}

// joined are the certificates of both bundles, each once: the newer ones first.
func joined(newer, older []byte) (out []byte) {
	var have []*x509.Certificate
	for _, certificate := range append(certificatesIn(newer), certificatesIn(older)...) {
		if !slices.ContainsFunc(have, certificate.Equal) {
			have = append(have, certificate)
			out = append(out, asPEM(certificate)...)
		}
	}
	return out
}
