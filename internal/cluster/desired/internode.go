package desired

import (
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// keyPeers are the authorities that nodes check one another's certificates against.
const keyPeers = "peers.crt"

// peersPatience is how long it may take until every node knows what is in its Secret: the kubelet brings it within about a minute, and Erlang
// looks at its files every two.
const peersPatience = 10 * time.Minute

// peerTrust is how the nodes know one another, with tls.internode.
type peerTrust struct {
	authorities []byte
	// since they, or the certificate, were changed last.
	since time.Time
}

// peersIn the Secret of the nodes; nil if there are none.
func peersIn(c *v1alpha1.WorkloadCluster, live map[object.Key]object.Object) *peerTrust {
	secret := certificateSecret(c, live)
	if secret == nil || len(secret.Data[keyPeers]) == 0 {
		return nil
	}
	since, _ := time.Parse(time.RFC3339, secret.Annotations[v1alpha1.AnnotationPeersSince]) // without one it is long ago
	return &peerTrust{authorities: secret.Data[keyPeers], since: since}
}

// CutOff tells whether the nodes would not take in one that starts: they check one another, and the certificate has ended.
func (t TLS) CutOff(now time.Time) bool {
	return t.peers != nil && now.After(t.Certificate.NotAfter())
}

// takePeers has nodes that check one another take a new certificate. One of another authority comes in three steps, each when every node knows
// of the one before: the authority is trusted, the certificate changes, the old authority is trusted no more. Between them nodes that have
// taken a step understand those that have not, and so does a command that has just started.
func (t *TLS) takePeers(now *peerTrust, served *Certificate, fresh Certificate, at time.Time) {
	if now == nil || served == nil || at.After(served.NotAfter()) { // no node gets on with what there is
		t.peers = &peerTrust{authorities: joined(fresh.ca, nil), since: at}
		return
	}
	both := joined(fresh.ca, now.authorities)
	known := len(certificatesIn(both)) == len(certificatesIn(now.authorities))
	rested := at.Sub(now.since) >= peersPatience
	switch changed := served.Fingerprint != fresh.Fingerprint; {
	case !known:
		t.Certificate, t.Waits, t.peers = served, true, &peerTrust{authorities: both, since: at}
	case changed && !rested:
		t.Certificate, t.Waits, t.peers = served, true, now
	case changed:
		t.peers = &peerTrust{authorities: now.authorities, since: at}
	case rested:
		t.peers = &peerTrust{authorities: joined(fresh.ca, nil), since: now.since}
	default:
		t.peers = now
	}
}
