package clustersplit

import (
	"context"
	"fmt"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link"
	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/reconciler"
)

// observeEncryption finds out how the links of one member connect to each of the others.
func (r *Reconciler) observeEncryption(ctx context.Context, s *v1alpha1.ClusterSplit, m *member, all members) error {
	m.trusts = map[string]link.Trust{}
	m.seen.Untrusted = map[string]string{}
	m.seen.ProvenTLS = map[string]bool{}

	memory := r.relays.Get(s.UID).encryption
	for _, peer := range all {
		if peer == m || m.seen.Unreadable != "" || peer.seen.Unreadable != "" {
			continue
		}

		offer, err := reconciler.TLSOffer(ctx, r.Reader, s.Namespace, peer.End, m.End)
		if err != nil {
			return err
		}
		sample, linkable := relay.EncryptionSample(s, m.seen, peer.seen, offer)
		if !linkable {
			continue
		}

		trust := memory.Trust(sample, r.Now())
		m.pairs = append(m.pairs, sample)
		m.trusts[peer.seen.Key] = trust
		m.seen.Untrusted[peer.seen.Key] = trust.Missing
		m.seen.ProvenTLS[peer.seen.Key] = trust.Proven
	}
	return nil
}

// pairs returns the samples of all members. needed are the pairs for which a decision wants to create a link.
func (m members) pairs(needed map[encryption.Pair]bool) (all []encryption.Sample) {
	for _, runner := range m {
		if runner.seen.Discloses != "" { // a trial is a link with a password too
			continue
		}
		for _, sample := range runner.pairs {
			sample.Needed = needed[sample.Pair]
			all = append(all, sample)
		}
	}
	return all
}

// unencrypted returns a warning for each pair of members whose links cannot use the TLS that their peer offers.
func (m members) unencrypted() (warnings []string) {
	for _, sample := range m.pairs(nil) {
		runner, peer := m.at(sample.Runner), m.at(sample.Peer)
		if why := runner.trusts[sample.Peer].Unencrypted; why != "" && sample.Declared.Plain {
			warnings = append(warnings, fmt.Sprintf("the links of %s connect to %s without TLS, because %s", runner.seen.Name, peer.seen.Name, why))
		}
	}
	return warnings
}
