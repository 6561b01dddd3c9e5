package offer

import (
	"slices"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Topic is what a gap is about.
type Topic int

// The topics.
const (
	OfLogin Topic = iota
	OfTLS
	OfSetting
)

// Weight is how sure it is that a gap harms a client.
type Weight int

// The weights.
const (
	// Unverified is for the user to check, and holds nothing back.
	Unverified Weight = iota
	// Differs harms the clients that depend on it, and no broker reports which ones do.
	Differs
	// Rejects keeps the client from connecting.
	Rejects
)

// Gap is something that a client has on its present cluster, and may lack on the next one.
type Gap struct {
	Topic  Topic
	Weight Weight
	// ID is the entry of spec.acceptedDifferences that accepts it.
	ID string
	// Text gives the cause and the fix.
	Text string

	// ofAddress: it does not concern a client that gets another address and login for the target.
	ofAddress bool
	// ofConfig: it follows from the absence of a key in the target's configuration.
	ofConfig bool
}

func (g Gap) String() string {
	if g.Weight == Unverified {
		return g.Text
	}
	return g.Text + " [" + g.ID + "]"
}

// Client is what the comparison needs of a connection. Equal ones have the same gaps.
type Client struct {
	User, VHost string
	// Family is that of its protocol.
	Family string
	// Secured and Plain are both false if it is unknown whether it uses TLS.
	Secured, Plain             bool
	Mechanism, Subject, Issuer string
	Consumes                   bool
}

// ClientOf describes a connection to a vhost.
func ClientOf(c broker.ClientConnection, vhost string, consumes bool) Client {
	h := c.Handshake
	return Client{User: c.User, VHost: vhost, Family: c.Wire.Family(), Secured: h.TLS != nil && *h.TLS, Plain: h.TLS != nil && !*h.TLS,
		Mechanism: h.Mechanism, Subject: h.Subject, Issuer: h.Issuer, Consumes: consumes}
}

// Comparison is the move of a class from one cluster to another.
type Comparison struct {
	From, To *Offer
	// Service: the clients follow the class's Service, and so keep their address and login.
	Service bool
	// OtherLogin: the class gives the clients that follow its routes a login of its own.
	OtherLogin bool
	// Services are the names of all class Services of the split.
	Services []string
	// Accepted is spec.acceptedDifferences.
	Accepted []string
	// Copied: the users have to be on the target by now. Otherwise it is enough that the split will copy them.
	Copied bool

	// known spares thousands of equal connections the checks of signatures.
	known map[Client][]Gap
}

// Gaps returns what a client would lack on the target.
func (m *Comparison) Gaps(c Client) []Gap {
	if gaps, known := m.known[c]; known {
		return gaps
	}

	var gaps []Gap
	for _, gap := range slices.Concat(m.loginGaps(c), m.mechanismGaps(c), m.tlsGaps(c), m.settingGaps(c), m.lossGaps(c)) {
		if !m.accepts(gap.ID) {
			gap.Weight = m.weightOf(gap)
			gaps = append(gaps, gap)
		}
	}

	if m.known == nil {
		m.known = map[Client][]Gap{}
	}
	m.known[c] = gaps
	return gaps
}

func (m *Comparison) accepts(id string) bool { return slices.Contains(m.Accepted, id) }

func (m *Comparison) weightOf(gap Gap) Weight {
	closedByRepointing := gap.ofAddress || (m.OtherLogin && gap.Topic == OfLogin)

	switch {
	case closedByRepointing && !m.Service:
		return Unverified
	case gap.ofConfig && !m.To.Complete:
		return Unverified
	}
	return gap.Weight
}
