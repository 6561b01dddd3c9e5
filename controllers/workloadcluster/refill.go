package workloadcluster

import (
	"context"
	"fmt"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/writelog"
)

// lostData finds the nodes that have lost their data. It runs before the objects are applied, so a replaced volume closes the
// PodDisruptionBudget before its pod is ready.
func (r *Reconciler) lostData(ctx context.Context, s *state) error {
	c := s.Object
	volumes := make([]gate.Volume, HaveNodes(s))
	if len(volumes) == 0 { // the records outlast a stop
		return nil
	}
	var all sync.WaitGroup
	for i := range volumes {
		v := &volumes[i]
		*v = volumeOf(s, desired.PodAt(c, i))
		if v.Ready && len(volumes) > 1 {
			all.Go(func() { v.Emptied = r.hasEmptyMembers(ctx, s, v.Pod) || v.Emptied })
		}
	}
	all.Wait()
	s.Volumes = gate.NextVolumes(s.Volumes, volumes, r.Now())
	return nil
}

// refillsAwaited names the pods whose refill a scale-in waits for. A node that is to leave and is not ready is not among them: it cannot be
// refilled, and may never return.
func (s *state) refillsAwaited() []string {
	pods := gate.Refilling(s.Volumes)
	for i := int(s.Object.Spec.Nodes()); i < HaveNodes(s); i++ {
		leaving := desired.PodAt(s.Object, i)
		if pod := s.pod(leaving); pod == nil || !gate.Ready(pod) {
			pods = slices.DeleteFunc(pods, func(name string) bool { return name == leaving })
		}
	}
	return pods
}

func volumeOf(s *state, name string) gate.Volume {
	c := s.Object
	out := gate.Volume{Pod: name, Emptied: desired.Apart(c, name)}
	if pod := s.pod(name); pod != nil {
		out.Ready = gate.Ready(pod)
		if c.Spec.Storage.Ephemeral {
			out.UID = string(pod.UID)
		}
	}
	for _, claim := range s.Claims {
		if claim.Name == desired.ClaimOfPod(c, name) && !c.Spec.Storage.Ephemeral {
			out.UID = string(claim.UID)
		}
	}
	for _, record := range s.Volumes {
		if record.Name != name || record.RefillingSince == nil {
			continue
		}
		if job := s.JobOf(refillOf(c, record)); job != nil {
			ended, failed := desired.JobEnd(job)
			out.Refilled = !ended.IsZero() && !failed
		}
	}
	return out
}

// hasEmptyMembers reports whether a node that has started has quorum queue members without any log entry, as after its disk was wiped
// under the same claim. The page has a line for each queue, so it is read only once after each start, and only from versions that leave
// such members empty.
func (r *Reconciler) hasEmptyMembers(ctx context.Context, s *state, name string) bool {
	version, _ := broker.ParseVersion(s.Broker.Overview.RabbitMQVersion)
	key := "members/" + startOf(s.pod(name))
	capabilities, err := broker.CapabilitiesOf(version)
	if err != nil || capabilities.RefillsMembers {
		return false
	}
	if r.memory.has(r.Reader.Snapshots, key) || slices.Contains(gate.Refilling(s.Volumes), name) {
		r.memory.note(r.Reader.Snapshots, key)
		return false
	}
	authorities := string(s.Identity.Admin.Data[desired.KeyCA])
	address := desired.PrometheusURL(s.Object.Namespace, s.Object.Name, name, authorities != "")
	empty, err := r.Connector.EmptyMembers(ctx, address, authorities, capabilities)
	if err == nil && empty == 0 {
		r.memory.note(r.Reader.Snapshots, key)
	}
	return empty > 0
}

// nextRefill returns the index of the first node that needs a refill and has joined the cluster, or -1. The record names the Job, so
// it has to be stored first.
func (s *state) nextRefill() int {
	return slices.IndexFunc(s.Volumes, func(record v1alpha1.NodeVolume) bool {
		pod := s.pod(record.Name)
		stored := slices.ContainsFunc(s.Object.Status.NodeVolumes, func(was v1alpha1.NodeVolume) bool {
			return was.Name == record.Name && was.UID == record.UID && was.RefillingSince.Equal(record.RefillingSince)
		})
		return record.RefillingSince != nil && stored && pod != nil && gate.Ready(pod) && !slices.Contains(s.Unconfirmed, record.Name)
	})
}

// refill runs the Job of the next node. It also runs during an adoption, whose restarts wait for it, although the StatefulSet has no
// owner yet.
func (r *Reconciler) refill(ctx context.Context, s *state) (err error) {
	c, i := s.Object, s.nextRefill()
	switch {
	case i < 0 || len(s.Strays) > 0 || s.StatefulSet == nil || (!metav1.IsControlledBy(s.StatefulSet, c) && !desired.Adopting(c)):
	case s.holds.Strays:
		s.Refill = gate.OnHold(s.holds.Cause)
	default:
		action := refillOf(c, s.Volumes[i])
		if s.Refill, err = r.act(ctx, s, action); err != nil || s.JobOf(action) == nil {
			return err
		}
		job := s.JobOf(action)
		if ended, _ := desired.JobEnd(job); ended.IsZero() && job.Status.Failed > 0 {
			var said string
			said, err = JobSays(ctx, r.Reader, job)
			s.Refill += ", and its last try reported: " + said
		}
	}
	return err
}

func refillOf(c *v1alpha1.WorkloadCluster, record v1alpha1.NodeVolume) desired.Action {
	return desired.Refill(desired.NodeName(c.Namespace, c.Name, record.Name), fmt.Sprintf("%s/%d", record.UID, record.RefillingSince.Unix()))
}

// guardRefill keeps the PodDisruptionBudget current while a problem or an error blocks the spec.
func (r *Reconciler) guardRefill(ctx context.Context, s *state) error {
	if s.Object.Spec.Paused || slices.Contains(s.changed, "PodDisruptionBudget "+s.Object.Name) {
		return nil
	}
	edits := desired.BudgetEdit(s.Object, s.Live, len(gate.Refilling(s.Volumes)) > 0)
	return r.Writer.Edits(writelog.WithReason(ctx, "a refill began or ended"), edits)
}
