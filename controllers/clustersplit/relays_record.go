package clustersplit

import (
	"bytes"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/reconciler/writes"
)

// remembered is what the relays of a split keep from one reconcile to the next.
type remembered struct {
	memory relay.Memory
	record relay.Record
	// rehearsal is the last one.
	rehearsal rehearsal.State
	// encryption is what the trials of TLS have shown.
	encryption encryption.Memory
	// stored is what the ConfigMap of the record holds.
	stored []byte
	// usersChecked: the users of links were compared with the links since the last outage or failed write.
	usersChecked bool
}

// rehearsing reports whether a rehearsal or a trial of TLS is running.
func (m remembered) rehearsing() bool { return m.rehearsal.Active() || m.encryption.Rehearsal.Active() }

// recallRelays reads the record from its ConfigMap after a restart of the operator.
func (r *Reconciler) recallRelays(ctx context.Context, s *v1alpha1.ClusterSplit) (remembered, error) {
	is, known := r.relays.Lookup(s.UID)
	if known {
		return is, nil
	}
	var page corev1.ConfigMap
	found, err := r.Reader.Get(ctx, s.Namespace, split.PageName(s.Name, split.Copies, 0), &page)
	if err != nil || !found {
		return is, err
	}
	if is.record, err = relay.DecodeRecord(page.BinaryData[split.KeyCopies]); err != nil {
		ctrl.LoggerFrom(ctx).Error(err, "cannot read the record of copies; every cluster gets what any of them has", "configMap", page.Name)
	} else {
		is.stored = page.BinaryData[split.KeyCopies]
	}
	return is, nil
}

// rememberRelays keeps what a decision has learned. If its record cannot be stored, the next decision builds on this one.
func (r *Reconciler) rememberRelays(s *v1alpha1.ClusterSplit, previous remembered, d relay.Decision) {
	previous.memory = d.Memory
	previous.record = d.Record
	r.relays.Set(s.UID, previous)
}

// storeRecord returns the write that stores the record of a decision. One that is too large loses its copies, since old ones would mislead.
func (r *Reconciler) storeRecord(w *relayWrites) *writes.Write {
	record := w.decision.Record
	empty := record.Len()+len(record.Census)+len(record.Listings) == 0
	if n := record.Len(); n > relay.MostRecorded {
		record.VHosts = nil
		w.Known(fmt.Errorf("the split has %d exchanges, queues and bindings, and its record holds %d: "+
			"one that is removed while the operator restarts comes back", n, relay.MostRecorded))
	}

	return w.add("recording the copies of exchanges, queues and bindings", func(ctx context.Context) (err error) {
		kept := r.relays.Get(w.split.UID)
		if empty && kept.stored == nil {
			return nil
		}

		kept.stored, err = r.replaceRecord(ctx, w.split, record, kept.stored)
		r.relays.Set(w.split.UID, kept)
		return err
	})
}

// replaceRecord returns what the ConfigMap holds afterwards; nil if that is unknown.
func (r *Reconciler) replaceRecord(ctx context.Context, s *v1alpha1.ClusterSplit, record relay.Record, stored []byte) ([]byte, error) {
	live, err := SplitPages(ctx, r.Reader, s, split.Copies)
	if err != nil {
		return nil, err
	}

	packed, err := record.Encode()
	if err == nil && (len(live) == 0 || !bytes.Equal(packed, stored)) {
		page := split.Page(s, split.Copies, 0, split.KeyCopies, packed)
		err = r.store(ctx, s, []object.Object{page}, live)
	}
	if err != nil {
		return nil, err
	}
	return packed, nil
}

func (r *Reconciler) forgetRelays(s *v1alpha1.ClusterSplit) {
	r.abandonInterval(s)
	r.relays.Delete(s.UID)
	r.Metrics.forget(s)
}
