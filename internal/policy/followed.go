package policy

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
)

// FollowedTo returns the record that a policy has followed its queues to the cluster with this key; nil if it has not.
func FollowedTo(p *v1alpha1.QueuePolicy, key string) *v1alpha1.FollowedPolicy {
	for i := range p.Status.Clusters {
		if entry := &p.Status.Clusters[i]; entry.Cluster == key {
			return entry.Followed
		}
	}
	return nil
}

// HasFollowedFrom reports whether a policy has followed queues that left the cluster with this key.
func HasFollowedFrom(p *v1alpha1.QueuePolicy, key string) bool {
	return slices.ContainsFunc(p.Status.Clusters, func(entry v1alpha1.ClusterPolicyStatus) bool {
		return entry.Followed != nil && entry.Followed.From == key
	})
}

// NamedKey is the key of the cluster that the spec names; "" with a clusterSelector.
func NamedKey(p *v1alpha1.QueuePolicy) string {
	switch {
	case p.Spec.ConnectionSecretRef != nil:
		return target.SecretKey(p.Spec.ConnectionSecretRef.Name)
	case p.Spec.ClusterRef != nil:
		return target.ClusterKey(refOf(p))
	}
	return ""
}

// IsFor reports whether p is for the WorkloadCluster c: its spec specifies c, or it has followed its queues there.
func IsFor(p *v1alpha1.QueuePolicy, c *v1alpha1.WorkloadCluster) bool {
	if Specifies(p, c) {
		return true
	}
	usable := c.DeletionTimestamp.IsZero() && c.GrantsPolicies(p.Namespace)
	return usable && FollowedTo(p, target.ClusterKey(c.Namespace, c.Name)) != nil
}

// Targets are the clusters that p is for. Those to which it has followed its queues replace the one that they left once it is deleted.
// The problem is why there are none.
func Targets(p *v1alpha1.QueuePolicy, clusters []*v1alpha1.WorkloadCluster) ([]target.Target, *status.Problem) {
	all, problem := specifiedTargets(p, clusters)
	if problem != nil && problem.Reason != v1alpha1.ReasonClusterNotFound {
		return nil, problem
	}
	all = slices.DeleteFunc(all, func(t target.Target) bool {
		return t.Reason == v1alpha1.ReasonClusterNotFound && HasFollowedFrom(p, t.Key)
	})

	for _, entry := range p.Status.Clusters {
		listed := slices.ContainsFunc(all, func(t target.Target) bool { return t.Key == entry.Cluster })
		if entry.Followed != nil && !listed {
			all = append(all, TargetAt(p, entry.Cluster, clusters))
		}
	}
	if len(all) == 0 {
		return nil, problem
	}
	return all, nil
}

// TargetAt is the cluster with a key of status.clusters, if p may use it.
func TargetAt(p *v1alpha1.QueuePolicy, key string, clusters []*v1alpha1.WorkloadCluster) target.Target {
	if p.Spec.ConnectionSecretRef != nil && key == NamedKey(p) {
		return target.Target{Key: key, Secret: p.Spec.ConnectionSecretRef.Name}
	}

	namespace, name, _ := strings.Cut(key, "/")
	ref := v1alpha1.PolicyClusterReference{Namespace: namespace, Name: name}
	return target.Granted(p.Namespace, ref, clusters, "policyNamespaces", (*v1alpha1.WorkloadCluster).GrantsPolicies)
}

// Adapted returns p as it applies to a cluster to which it has followed its queues, and the settings that are omitted there. Like the
// plan of a split, it omits what the release series lacks, and what would keep the policy from converted queues.
func Adapted(p *v1alpha1.QueuePolicy, followed *v1alpha1.FollowedPolicy, c broker.Capabilities) (adapted *v1alpha1.QueuePolicy, omitted []string) {
	if followed == nil {
		return p, nil
	}
	adapted = p.DeepCopy()
	spec := &adapted.Spec
	omitted = slices.Concat(omitMirrors(spec, followed.Converted, c), omitKeys(adapted, followed.Converted, c))

	if spec.QueueVersion != nil {
		removed := *spec.QueueVersion == 1 && !c.MirroredQueues
		if removed || followed.Converted {
			spec.QueueVersion = nil
			omitted = append(omitted, "queueVersion")
		}
	}
	return adapted, omitted
}

func omitMirrors(spec *v1alpha1.QueuePolicySpec, converted bool, c broker.Capabilities) []string {
	mode := spec.Replication.Mode
	if c.MirroredQueues || (mode != v1alpha1.HATwo && mode != v1alpha1.HAThree) {
		return nil
	}

	spec.Replication = v1alpha1.ReplicationSpec{Mode: v1alpha1.ReplicationNone}
	if spec.ApplyTo == "" && !converted {
		spec.ApplyTo = v1alpha1.TargetClassicQueues // the mode implied it
	}
	return []string{"replication mode " + string(mode)}
}

// omitKeys edits the raw definition. An invalid definition and a misspelt key stay, so that Render reports them.
func omitKeys(p *v1alpha1.QueuePolicy, converted bool, c broker.Capabilities) (omitted []string) {
	keys, err := extraKeys(p)
	if err != nil {
		return nil
	}

	for _, key := range slices.Sorted(maps.Keys(keys)) {
		ofOtherSeries := !c.KnowsPolicyKey(key) && slices.Contains(broker.AllPolicyKeys(), key)
		if ofOtherSeries || (converted && slices.Contains(definitions.StoredBy, key)) {
			delete(keys, key)
			omitted = append(omitted, key)
		}
	}

	raw, err := json.Marshal(keys)
	if err != nil || len(omitted) == 0 {
		return nil
	}
	p.Spec.Definition = &runtime.RawExtension{Raw: raw}
	return omitted
}

// NothingRemains reports whether a cluster would omit every setting of a policy.
func NothingRemains(p *v1alpha1.QueuePolicy, followed *v1alpha1.FollowedPolicy, c broker.Capabilities) bool {
	adapted, omitted := Adapted(p, followed, c)
	if len(omitted) == 0 || adapted.Spec.HardLimits != nil {
		return false
	}
	definition, err := definitionOf(adapted, c)
	return err == nil && len(definition) == 0
}

// ReachesQueues reports whether a policy applies, or may apply, to a queue of the vhost other than a relay.
func ReachesQueues(want broker.Policy, v *topology.Vhost) bool {
	reach := ReachOf(want, *v, v.Policies, policyInForce)
	return len(reach.Queues)+len(reach.Unknown) > 0
}

// DifferingCopy is Foreign for a target of a split. There the policy may be an outdated copy, or one that a user has changed on purpose.
func DifferingCopy(p *v1alpha1.QueuePolicy, kind string, others []Claim, want, have *broker.Policy) *Standing {
	if Foreign(kind, others, want, have, false) == nil || p.Annotations[v1alpha1.AnnotationReplaceCopies] == "true" {
		return nil
	}
	return &Standing{Reason: v1alpha1.ReasonCopyDiffers, Message: fmt.Sprintf(
		"this target of a split has %s %q that differs from the spec (%s). To overwrite it, set the annotation %s=true; to keep it, "+
			"create a QueuePolicy with its name and settings for this cluster",
		article(kind), have.Name, strings.Join(diff(*want, *have), "; "), v1alpha1.AnnotationReplaceCopies)}
}
