package offer

import (
	"crypto/x509"
	"fmt"
	"slices"
	"strings"
)

const (
	external          = "EXTERNAL"
	anonymous         = "ANONYMOUS"
	certificatePlugin = "rabbitmq_auth_mechanism_ssl"

	keyVerify             = "ssl_options.verify"
	keyRequireCertificate = "ssl_options.fail_if_no_peer_cert"
	keyLoginFrom          = "ssl_cert_login_from"
)

var passwordMechanisms = []string{"PLAIN", "AMQPLAIN"}

// mechanismGaps checks that the target accepts the way in which a client proves its identity.
func (m *Comparison) mechanismGaps(c Client) (gaps []Gap) {
	var steps []string
	mechanism := c.Mechanism

	if c.usesSASL() && !m.To.offersMechanism(mechanism) {
		steps = append(steps, m.To.extend("auth_mechanisms", passwordMechanisms, "'"+mechanism+"'", " = "+mechanism))
	}
	if c.usesSASL() && mechanism == external && !slices.Contains(m.To.Plugins, certificatePlugin) {
		steps = append(steps, "add "+certificatePlugin+" to plugins")
	}
	if mechanism == anonymous && m.To.Capabilities.AnonymousLogin && m.To.Config["anonymous_login_user"].Value != c.User {
		steps = append(steps, "set anonymous_login_user = "+c.User+" and its anonymous_login_pass in a Secret of configFrom")
	}
	if m.logsInByCertificate(c) {
		mechanism = external
		if lines := m.To.certificateLines(c); len(lines) > 0 {
			steps = append(steps, setInConfig(lines))
		}
	}

	if len(steps) > 0 {
		gaps = append(gaps, Gap{Topic: OfLogin, Weight: Rejects, ID: "mechanism:" + mechanism, ofConfig: true,
			Text: fmt.Sprintf("the target does not accept its %s login: %s", mechanism, strings.Join(steps, "; "))})
	}
	return append(gaps, m.issuerGaps(c)...)
}

// usesSASL reports whether auth_mechanisms applies to a client. Brokers report an unknown mechanism with a lower-case word.
func (c Client) usesSASL() bool {
	if strings.HasSuffix(c.Family, "MQTT") || strings.HasSuffix(c.Family, "STOMP") {
		return false
	}
	return c.Mechanism != "" && c.Mechanism == strings.ToUpper(c.Mechanism)
}

func (o *Offer) offersMechanism(name string) bool {
	if listed := o.valuesBelow("auth_mechanisms."); len(listed) > 0 {
		return slices.Contains(listed, name)
	}
	return slices.Contains(passwordMechanisms, name) || name == anonymous
}

func (m *Comparison) logsInByCertificate(c Client) bool {
	if c.Mechanism == external || c.Mechanism == "ssl" {
		return true
	}
	if c.Subject == "" || !strings.HasSuffix(c.Family, "MQTT") {
		return false
	}

	// MQTT reports no mechanism.
	login, internal := m.From.Logins[c.User]
	passwordless := internal && login.Hash == ""
	return c.User == c.Subject || passwordless || m.From.Config["mqtt.ssl_cert_login"].Value == "true"
}

// certificateLines are the settings that a cluster lacks to derive the user of a client from its certificate.
func (o *Offer) certificateLines(c Client) (lines []string) {
	if !o.verifiesClients() {
		// Erlang would otherwise require a certificate from every client, and links have none.
		lines = append(lines, keyVerify+" = verify_peer", keyRequireCertificate+" = false")
	}
	if !c.usesSASL() {
		key := strings.ToLower(strings.TrimPrefix(c.Family, "Web ")) + ".ssl_cert_login"
		if o.Config[key].Value != "true" {
			lines = append(lines, key+" = true")
		}
	}

	// The first is the one to suggest. A common name is often an alternative name too, which the broker does not report.
	working := []string{"subject_alternative_name", "subject_alt_name"}
	switch {
	case c.Subject == "":
		return lines
	case c.User == c.Subject:
		working = []string{"distinguished_name", ""}
	case hasCommonName(c.Subject, c.User):
		working = slices.Insert(working, 0, "common_name")
	}
	if !slices.Contains(working, o.Config[keyLoginFrom].Value) {
		lines = append(lines, keyLoginFrom+" = "+working[0])
	}
	return lines
}

func (o *Offer) verifiesClients() bool {
	return o.Config[keyVerify].Value == "verify_peer" || strings.Contains(o.Advanced, "verify_peer")
}

// hasCommonName compares only that attribute, because RabbitMQ and Go order and escape the others differently.
func hasCommonName(distinguished, name string) bool {
	return strings.Contains(","+strings.ReplaceAll(distinguished, `\`, "")+",", ",CN="+name+",")
}

// issuerGaps checks that the target trusts the certificate that a client presents.
func (m *Comparison) issuerGaps(c Client) []Gap {
	verified := m.To.verifiesClients() || m.logsInByCertificate(c)
	if c.Issuer == "" || !verified || m.To.TLS.Authorities == nil {
		return nil
	}

	issued := func(ca *x509.Certificate) bool {
		return c.Issuer == ca.Subject.String() || hasCommonName(c.Issuer, ca.Subject.CommonName)
	}
	if slices.ContainsFunc(m.To.TLS.Authorities, issued) {
		return nil
	}

	// The issuer may be an intermediate CA that the client sends along, so the rejection is not certain.
	return []Gap{{Topic: OfLogin, Weight: Differs, ID: "issuer:" + c.Issuer,
		Text: fmt.Sprintf("the target does not know %s, the issuer of its certificate: append that CA to the ca.crt of tls", c.Issuer)}}
}
