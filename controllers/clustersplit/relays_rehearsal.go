package clustersplit

import (
	"cmp"
	"context"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/link/encryption"
	"github.com/warren-mq/warren/internal/move/link/rehearsal"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler"
)

// rehearse begins or continues the rehearsal of a split, or its trials of TLS. A split that is being deleted no longer rehearses.
func (r *Reconciler) rehearse(ctx context.Context, s *v1alpha1.ClusterSplit, all members, out *Relayed) error {
	stage := reconciler.Stage{Prefix: relay.Scratch(s), Ends: all.between, Seen: map[string][]*topology.Vhost{}, Now: r.Now}
	for _, m := range all {
		for _, v := range m.seen.VHosts {
			stage.Seen[m.seen.Key] = append(stage.Seen[m.seen.Key], v.Vhost)
		}
	}
	if !s.DeletionTimestamp.IsZero() {
		r.abandonRehearsal(s)
	}
	is := r.relays.Get(s.UID)
	var err error
	out.Rehearsing, err = stage.Play(ctx, &is.rehearsal, out.Rehearse, &is.encryption, all.pairs(out.Unlinked))
	r.relays.Set(s.UID, is)
	out.Unswept = err != nil || is.rehearsing()
	return err
}

// abandonTLSTrial forgets a running trial whose scratch objects have been removed.
func (r *Reconciler) abandonTLSTrial(s *v1alpha1.ClusterSplit) {
	if is, known := r.relays.Lookup(s.UID); known {
		is.encryption = encryption.Memory{}
		r.relays.Set(s.UID, is)
	}
}

// abandonRehearsal forgets the rehearsal of a split, so that its scratch objects count as leftovers.
func (r *Reconciler) abandonRehearsal(s *v1alpha1.ClusterSplit) {
	if is, known := r.relays.Lookup(s.UID); known {
		is.rehearsal = rehearsal.State{}
		r.relays.Set(s.UID, is)
	}
}

// begun reports whether a split has relays to maintain or scratch objects to remove, which it does even if its approval no longer stands.
func (r *Reconciler) begun(st *state) bool { return st.input.Relayed || r.rehearsing(st) }

// rehearsing reports whether the planning of this reconcile has found scratch objects, or may have missed those of a running rehearsal.
func (r *Reconciler) rehearsing(st *state) bool {
	if st.input == nil {
		return false
	}
	has := []*definitions.Document{&st.input.Source.Has}
	for _, t := range st.input.Targets {
		has = append(has, cmp.Or(t.Has, &definitions.Document{}))
	}
	return r.relays.Get(st.Object.UID).rehearsing() || slices.ContainsFunc(has, func(d *definitions.Document) bool {
		return len(relay.Scratch(st.Object).Leftovers(&topology.Vhost{Queues: d.Queues, Exchanges: d.Exchanges, Policies: d.Policies})) > 0
	})
}
