package offer

import (
	"bytes"
	"cmp"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
)

// TLS is how a cluster serves TLS.
type TLS struct {
	Enabled, Required bool
	// Host is the name by which Warren and the links reach the cluster.
	Host string
	// Chain begins with the server's certificate. It is nil if it could not be read, and Unread may then give the cause.
	Chain  []*x509.Certificate
	Unread string
	// Public is the chain for the clients that ask for one of PublicHosts.
	Public      []*x509.Certificate
	PublicHosts []string
	// Authorities are the CAs that a WorkloadCluster trusts.
	Authorities []*x509.Certificate
}

// Certificates returns the valid certificates of a PEM text.
func Certificates(text string) (all []*x509.Certificate) {
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if certificate, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, certificate)
		}
	}
	return all
}

// chainFor returns the certificate that a client gets for a name, followed by those that may have signed it.
func (t TLS) chainFor(name string) []*x509.Certificate {
	if len(t.Public) > 0 && slices.Contains(t.PublicHosts, name) {
		return t.Public
	}
	return slices.Concat(t.Chain, t.Authorities)
}

func (t TLS) covers(name string) bool {
	served := t.chainFor(name)[0]
	return slices.Contains(served.DNSNames, name) || served.VerifyHostname(name) == nil
}

func tlsGap(weight Weight, id, text string) []Gap {
	return []Gap{{Topic: OfTLS, Weight: weight, ID: id, Text: text, ofAddress: true}}
}

// tlsGaps checks that a client can open a connection to the target as it does to the source.
func (m *Comparison) tlsGaps(c Client) []Gap {
	from, to := m.From.TLS, m.To.TLS

	switch {
	case c.Plain && to.Required && !m.accepts("plaintext"):
		return tlsGap(Rejects, "plaintext", "it connects without TLS, which the target requires: unset tls.required")
	case !c.Secured && !from.Required: // behind a proxy that ends TLS, only the source's address shows it
		return nil
	case !to.Enabled && !c.Secured:
		return tlsGap(Differs, "tls", "it may connect through a proxy that ends TLS, and the target serves no TLS: set tls")
	case !to.Enabled:
		return tlsGap(Rejects, "tls", "it connects with TLS, which the target does not serve: set tls")
	case from.Chain == nil:
		return tlsGap(Unverified, "certificates", "the source's certificate was not read ("+cmp.Or(from.Unread, "only the operator does")+
			"): check that the target's has the same names and CA")
	case to.Chain == nil:
		return tlsGap(Unverified, "certificates", "the target's certificate was not read: check that it has the names and CA of the source's")
	}
	return slices.Concat(m.nameGaps(), m.authorityGaps(), m.clientCertificateGaps(c))
}

func (m *Comparison) clientCertificateGaps(c Client) []Gap {
	if !c.Secured || c.Subject != "" || m.To.Config[keyRequireCertificate].Value != "true" {
		return nil
	}
	return tlsGap(Rejects, "setting:"+keyRequireCertificate,
		"it presents no certificate, and the target requires one: set "+keyRequireCertificate+" = false in config")
}

// nameGaps names what only the source's certificate is valid for. No broker reports which name a client has verified.
func (m *Comparison) nameGaps() (gaps []Gap) {
	var ids []string
	missing := slices.DeleteFunc(m.namesThatMayMove(), m.To.TLS.covers)
	for _, name := range missing {
		ids = append(ids, "name:"+name)
	}

	if len(missing) > 0 {
		gaps = tlsGap(Differs, strings.Join(ids, ", "), "it may verify a name that only the source's certificate has: add "+
			strings.Join(missing, ", ")+" to the target's certificate")
	}
	if host := m.From.TLS.Host; !m.To.TLS.covers(host) {
		gaps = append(gaps, tlsGap(Unverified, "name:"+host, "the target's certificate lacks "+host+
			", which has to keep leading to the source: check that the application verifies another name")...)
	}
	return gaps
}

// namesThatMayMove are the names of the source's certificates that a user can point at a class's Service.
func (m *Comparison) namesThatMayMove() []string {
	from := m.From.TLS
	names := slices.Concat(from.Chain[0].DNSNames, from.PublicHosts)
	if common := from.Chain[0].Subject.CommonName; len(names) == 0 && common != "" {
		names = []string{common}
	}

	return slices.DeleteFunc(names, func(name string) bool { return m.cannotMove(name) || m.accepts("name:"+name) })
}

func (m *Comparison) cannotMove(name string) bool {
	short, _, inKubernetes := strings.Cut(name+".", ".svc.")
	short = strings.TrimSuffix(short, ".")
	first, _, _ := strings.Cut(name, ".")
	host := m.From.TLS.Host

	switch {
	case name == "localhost", name == host:
		return true
	case strings.Contains(host+".", ".svc.") && strings.HasPrefix(host, short+"."): // another form of the same Service's name
		return true
	case inKubernetes && strings.Count(short, ".") > 1, strings.Contains(name, "-nodes."): // the name of a pod
		return true
	}

	// The plan checks the Service of this class, and the others do not lead to this target.
	return inKubernetes && slices.Contains(m.Services, first)
}

// authorityGaps checks that a client that trusts only the source's CA accepts the target.
func (m *Comparison) authorityGaps() []Gap {
	names := m.namesThatMayMove()
	if len(names) == 0 {
		names = []string{m.From.TLS.Host}
	}

	for _, name := range names {
		before := lineage(m.From.TLS.chainFor(name))
		root := before[len(before)-1]
		after := lineage(slices.Concat(m.To.TLS.chainFor(name), before))

		isRoot := func(c *x509.Certificate) bool {
			return bytes.Equal(c.RawSubjectPublicKeyInfo, root.RawSubjectPublicKeyInfo)
		}
		if !slices.ContainsFunc(after, isRoot) {
			return tlsGap(Differs, "ca", fmt.Sprintf("it may trust only the source's CA, which has not signed the target's certificate: "+
				"issue that from %s", before[0].Issuer))
		}
	}
	return nil
}

// lineage follows the signatures from the first certificate through the others.
func lineage(certificates []*x509.Certificate) []*x509.Certificate {
	line := []*x509.Certificate{certificates[0]}
	for {
		last := line[len(line)-1]
		at := slices.IndexFunc(certificates, func(ca *x509.Certificate) bool {
			return bytes.Equal(last.RawIssuer, ca.RawSubject) && !slices.ContainsFunc(line, ca.Equal) && last.CheckSignatureFrom(ca) == nil
		})
		if at < 0 {
			return line
		}
		line = append(line, certificates[at])
	}
}
