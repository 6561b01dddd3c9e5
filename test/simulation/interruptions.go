package simulation

import "slices"

// awaitTurn lets the split settle if the operator could not otherwise tell what an application's event means.
func (r *Run) awaitTurn(w World, e Event, effects map[string][]string) error {
	removes := slices.Contains([]Verb{DeleteQueue, DeleteExchange, Unbind}, e.Verb) || r.Untouched.Conflicts(e)
	deletesQueue := removes && (e.Verb == DeleteQueue || e.Verb == DeclareQueue) && !subscriber(e.Name)
	outage := r.unreadable || len(r.interrupted) > 0
	if r.races(w, e, effects) || (removes && slices.Contains(r.interrupted, e.Cluster)) || (deletesQueue && outage) {
		if err := r.settle(w); err != nil {
			return err
		}
	}

	if removes {
		r.removed = append(r.removed, e.Cluster)
	}
	r.deletedQueue = r.deletedQueue || deletesQueue
	return nil
}

// hide makes a cluster unreadable.
func (r *Run) hide(w World, e Event) error {
	if r.deletedQueue {
		if err := r.settle(w); err != nil {
			return err
		}
	}

	r.unreadable = true
	return w.Do(e)
}

// interrupt stops one or all nodes of a cluster.
func (r *Run) interrupt(w World, e Event) error {
	if slices.Contains(r.removed, e.Cluster) || r.deletedQueue {
		if err := r.settle(w); err != nil {
			return err
		}
	}

	stop := r.restart
	if e.Verb == LoseVolume {
		stop = r.loseVolume
	}
	err := stop(w, e)
	r.interrupted = append(r.interrupted, e.Cluster)
	return err
}

// loseVolume changes nothing on the untouched broker. An object without a copy would be lost for good, as on any broker, so the
// subscriber leaves and the split settles first.
func (r *Run) loseVolume(w World, e Event) error {
	if err := r.application(w, Event{Cluster: e.Cluster, Verb: DeleteQueue, Name: "subscriber." + e.Cluster}); err != nil {
		return err
	}
	if err := r.settle(w); err != nil {
		return err
	}

	for object, names := range r.Untouched.objects("") {
		r.changed[key(object, names)] = []string{anyone}
	}
	return w.Do(e)
}
