package workloadcluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/gate"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// lostData finds the nodes that have lost their data. It runs before the objects are applied, so a replaced volume closes the
// PodDisruptionBudget before its pod is ready.
func (r *Reconciler) lostData(ctx context.Context, s *state) error {
	hasHistory := len(s.Volumes) > 0 || s.Object.Status.Version != ""
	if !hasHistory {
		s.Volumes = gate.InheritedVolumes(volumesOf(s, int(s.Object.Spec.Nodes())))
	}

	volumes := volumesOf(s, HaveNodes(s))
	if len(volumes) == 0 { // the records outlast a stop
		return nil
	}
	var ready []string
	for _, volume := range volumes {
		if volume.Ready && len(volumes) > 1 {
			ready = append(ready, volume.Pod)
		}
	}
	wiped := r.wipedAmong(ctx, s, ready)
	for i := range volumes {
		volumes[i].Emptied = volumes[i].Emptied || slices.Contains(wiped, volumes[i].Pod)
	}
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

// members names the pods whose nodes one with an empty disk has to join. The spec counts too, because the ConfigMap is written before
// the StatefulSet has pods.
func (s *state) members() []string {
	return gate.Members(s.Volumes, volumesOf(s, max(HaveNodes(s), int(s.Object.Spec.Nodes()))))
}

func volumesOf(s *state, nodes int) []gate.Volume {
	volumes := make([]gate.Volume, nodes)
	for i := range volumes {
		volumes[i] = volumeOf(s, desired.PodAt(s.Object, i))
	}
	return volumes
}

func volumeOf(s *state, name string) gate.Volume {
	c := s.Object
	out := gate.Volume{Pod: name, Emptied: desired.Apart(c, name)}
	if pod := s.pod(name); pod != nil {
		out.Ready = gate.Ready(pod)
		out.FoundEmptyAt = desired.DataCheckOf(*pod).FoundEmptyAt
		if c.Spec.Storage.Ephemeral {
			out.UID = string(pod.UID)
		}
	}
	for _, claim := range s.Claims {
		if claim.Name == desired.ClaimOfPod(c, name) && !c.Spec.Storage.Ephemeral {
			out.UID = string(claim.UID)
			out.Used = claim.Annotations[v1alpha1.AnnotationDataVersion] != "" && claim.DeletionTimestamp.IsZero()
			out.Inherited = claim.CreationTimestamp.Before(&c.CreationTimestamp)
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

// wipedAmong names the ready pods whose nodes have started without their data under the same claim. The page can have a line for each
// queue, so it is read only until a node has been compared with another after its start. A node that has no ready peer is read once, and
// again when it has one. The pods without a result are added to s.Uncompared.
func (r *Reconciler) wipedAmong(ctx context.Context, s *state, ready []string) (wiped []string) {
	started, others := r.startedAmong(s, ready)
	version, _ := broker.ParseVersion(s.Broker.Overview.RabbitMQVersion)
	capabilities, err := broker.CapabilitiesOf(version)
	if err != nil {
		return nil
	}
	key, answers := s.comparedKey, 2
	if len(started) == 1 && len(others) == 0 {
		key, answers = func(pod string) string { return "alone/" + s.comparedKey(pod) }, 1
		if r.memory.has(r.Reader.Snapshots, key(started[0])) {
			r.memory.note(r.Reader.Snapshots, key(started[0]))
			return nil
		}
	}
	members := r.raftMembers(ctx, s, started, capabilities)
	if len(members) > 0 {
		maps.Copy(members, r.raftMembers(ctx, s, others, capabilities))
	}
	for _, pod := range started {
		switch _, answered := members[pod]; {
		case answered && gate.Wiped(s.Volumes, members, pod):
			wiped = append(wiped, pod)
		case answered && len(members) >= answers:
			r.memory.note(r.Reader.Snapshots, key(pod))
		default:
			s.Uncompared = append(s.Uncompared, pod)
		}
	}
	return wiped
}

func (s *state) comparedKey(pod string) string { return "members/" + startOf(s.pod(pod)) }

// startedAmong separates the pods whose nodes have not been compared since their start from those that have. A node that is being
// refilled is in neither.
func (r *Reconciler) startedAmong(s *state, ready []string) (started, others []string) {
	for _, pod := range ready {
		switch key := s.comparedKey(pod); {
		case slices.Contains(gate.Refilling(s.Volumes), pod):
			r.memory.note(r.Reader.Snapshots, key)
		case r.memory.has(r.Reader.Snapshots, key):
			r.memory.note(r.Reader.Snapshots, key)
			others = append(others, pod)
		default:
			started = append(started, pod)
		}
	}
	return started, others
}

// raftMembers returns the counts of the pods whose nodes answer.
func (r *Reconciler) raftMembers(ctx context.Context, s *state, pods []string, of broker.Capabilities) map[string]broker.RaftMembers {
	if len(pods) == 0 {
		return nil
	}
	authorities := string(s.Identity.Admin.Data[desired.KeyCA])
	members := map[string]broker.RaftMembers{}
	var all sync.WaitGroup
	var mu sync.Mutex
	for _, pod := range pods {
		all.Go(func() {
			address := desired.PrometheusURL(s.Object.Namespace, s.Object.Name, pod, authorities != "")
			if own, err := r.Connector.RaftMembers(ctx, address, authorities, of); err == nil {
				mu.Lock()
				defer mu.Unlock()
				members[pod] = own
			}
		})
	}
	all.Wait()
	return members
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
