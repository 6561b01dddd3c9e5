package clustersplit

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// observeSplit reads the source and the targets of a ClusterSplit: for each vhost of the source six lists of it, and of each target that has a
// vhost of this name. What cannot be read of a target is said there; without the source there is no plan, unless it has retired.
func (r *Reconciler) observeSplit(ctx context.Context, st *state) (in split.Input, err error) {
	s, notOlderThan := st.Object, r.Now().Add(-planPolls*r.PollInterval)
	in = split.Read(s.Spec, s.Namespace)
	in.Name = s.Name
	clusters, err := r.Reader.Clusters(ctx, nil)
	if err != nil {
		return in, err
	}
	if in.Splits, err = splitsIn(ctx, r.Reader, s.Namespace); err != nil {
		return in, err
	}
	if why := execution.Unplannable(s, st.approved); why != "" {
		return in, &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: why}
	}
	var homes []string
	var b observe.Broker
	if in.Layout, homes = execution.LayoutOf(s, st.approved, r.Now()); in.Layout == nil || !in.Layout.NoSource {
		if in.Source, b, err = source(ctx, r.Reader, s.Namespace, target.From(s.Namespace, s.Spec.Source, clusters), notOlderThan); err != nil {
			return in, err
		}
	}
	for _, key := range homes {
		home, _, err := source(ctx, r.Reader, s.Namespace, target.Named(s.Namespace, split.RefOfKey(key), clusters), notOlderThan)
		if err != nil {
			in.Layout.Unreadable[key] = strings.TrimPrefix(err.Error(), "source: ")
		} else {
			in.Layout.Homes[key] = home
		}
	}
	if b.Client == nil {
		observeTargets(ctx, r.Reader, s, &in, clusters, retiredSource(ctx, r.Reader, s, in.Layout, clusters), notOlderThan)
		in.Layout.Shared, err = r.sharedHomes(ctx, s, in.Layout, clusters)
		return in, err
	}
	observeTargets(ctx, r.Reader, s, &in, clusters, b, notOlderThan)
	return in, observeArrivals(ctx, b.Client, &in)
}

// retiredSource returns the source if it still responds, because an edit must not make it a target. Otherwise it has no Client.
func retiredSource(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, l *split.Layout, clusters []*v1alpha1.WorkloadCluster) observe.Broker {
	if !l.Edited || l.Sourceless {
		return observe.Broker{}
	}
	if at := target.From(s.Namespace, s.Spec.Source, clusters); at.Reason == "" {
		b, err := r.Open(ctx, s.Namespace, at, false)
		if err == nil {
			_, _, err = b.Facts(ctx)
		}
		if err == nil {
			return b
		}
	}
	return observe.Broker{}
}

// splitsIn returns the names of the splits in a namespace, by the prefix of their objects in brokers.
func splitsIn(ctx context.Context, r observe.Reader, namespace string) (map[string]string, error) {
	var list v1alpha1.ClusterSplitList
	err := r.Cached.List(ctx, &list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy)
	out := map[string]string{}
	for i := range list.Items {
		out[relay.Owner(&list.Items[i])] = "ClusterSplit " + list.Items[i].Name
	}
	return out, err
}

// observeTargets adds the targets to the input. from is the source, and has no Client if there is none.
func observeTargets(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, in *split.Input, clusters []*v1alpha1.WorkloadCluster,
	from observe.Broker, notOlderThan time.Time,
) {
	for _, class := range s.Spec.Classes {
		key := split.KeyOf(split.RefOf(class), s.Namespace)
		t := in.Targets[key]
		if t.Capabilities.Version != (broker.Version{}) || t.Unusable != "" {
			continue // of an earlier class
		}
		to := target.Named(s.Namespace, split.RefOf(class), clusters)
		if class.Target.Template != nil {
			t.Made = true
			ours := to.Cluster != nil && to.Cluster.Labels[v1alpha1.LabelSplit] == object.LabelValue(s.Name)
			if !ours || to.Cluster.Status.Version == "" { // it is about to start for the first time: nobody has to decide anything
				in.Targets[key] = toBeMade(ctx, r, s, class, t, to.Cluster != nil && !ours)
				continue
			}
		}
		in.Targets[key] = observeTarget(ctx, r, s.Namespace, to, t, in, from, notOlderThan)
		if l := in.Layout; l != nil && l.NoSource && l.Approved == nil && in.Targets[key].Unusable == "" { // it may have queues already
			home, _, err := source(ctx, r, s.Namespace, to, notOlderThan)
			if l.Homes[key] = home; err != nil {
				l.Unreadable[key] = err.Error()
			}
		}
	}
}

// toBeMade is a target as its template describes it. taken says that somebody else's cluster has its name.
func toBeMade(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, class v1alpha1.SplitClass, t split.Target, taken bool) split.Target {
	c, err := FromTemplate(r, s, class)
	if err != nil {
		t = t.Suppose()
		t.Unusable = "target.template: " + err.Error()
		return t
	}
	t = withTemplateOffer(ctx, r, c, t.Describe(c))
	if taken {
		t.Unusable = "a WorkloadCluster with this name exists and was not created for this ClusterSplit: reference it with clusterRef, or rename the class"
	}
	return t
}

// FromTemplate is the WorkloadCluster of a class, with its defaults.
func FromTemplate(r observe.Reader, s *v1alpha1.ClusterSplit, class v1alpha1.SplitClass) (*v1alpha1.WorkloadCluster, error) {
	manifest, err := split.Manifest(s.Namespace, s.Name, class)
	if err != nil {
		return nil, err
	}
	c := &v1alpha1.WorkloadCluster{}
	if err := r.ClusterSchema.Into(manifest, c); err != nil {
		return c, err
	}
	split.KeepClientsWorking(c)
	return c, nil
}

// source is all that is in a broker.
func source(ctx context.Context, r observe.Reader, namespace string, from target.Target, notOlderThan time.Time) (split.Source, observe.Broker, error) {
	if from.Reason != "" {
		return split.Source{}, observe.Broker{}, &status.Problem{Reason: from.Reason, Message: "source: " + from.Message}
	}
	b, err := r.Open(ctx, namespace, from, false)
	if err != nil {
		return split.Source{}, b, err
	}
	facts, _, err := b.Facts(ctx)
	if broker.KindOf(err) == broker.Unauthorized && from.Secret != "" { // the Secret may have changed since it was read
		if b, err = r.Open(ctx, namespace, from, true); err == nil {
			facts, _, err = b.Facts(ctx)
		}
	}
	end := reconciler.End{Broker: b, At: from}
	if err == nil {
		end.Behind, err = r.Behind(ctx, from, facts)
	}
	if err != nil {
		return split.Source{}, b, err
	}
	out, err := ReadSource(ctx, b, from.Cluster, notOlderThan, func(int, int) {})
	if err == nil {
		out, err = withSourceOffer(ctx, r, namespace, end, out)
	}
	out.Identity, out.Name = b.UID, strings.TrimPrefix(from.Key, namespace+"/")
	out.Ungranted = end.Behind != nil && !end.Behind.GrantsMigrations(namespace)
	if from.Cluster != nil {
		out.MessageSize = split.MessageLimitOf(from.Cluster).Configured
	}
	return out, b, err
}

// content of some vhosts. What goes wrong with one is told.
func content(ctx context.Context, b observe.Broker, vhosts []string, notOlderThan time.Time, into *definitions.Document, tell func(vhost string, err error) error) error {
	for _, name := range vhosts {
		v, err := b.Vhost(ctx, name, wholeVHost, notOlderThan)
		if err != nil {
			if err := tell(name, err); err != nil {
				return err
			}
			continue
		}
		into.Queues = append(into.Queues, v.Queues...)
		into.Exchanges = append(into.Exchanges, v.Exchanges...)
		into.Bindings = append(into.Bindings, v.Bindings...)
		into.Policies = append(into.Policies, v.Policies...)
		into.OperatorPolicies = append(into.OperatorPolicies, v.OperatorPolicies...)
	}
	return nil
}

// observeTarget is what is known of a cluster that queues go to. One that does not answer is taken to be as its spec says, so that the plan stays
// what it is while a target restarts.
func observeTarget(ctx context.Context, r observe.Reader, namespace string, to target.Target, t split.Target, in *split.Input, from observe.Broker, notOlderThan time.Time) split.Target {
	if to.Reason != "" {
		t = t.Suppose()
		t.Unusable = to.Message
		return t
	}
	described := t.Describe(to.Cluster)
	described.Identity = string(to.Cluster.UID)
	fail := func(err error) split.Target {
		described.Unusable = cmp.Or(described.Unusable, err.Error())
		return described
	}
	b, err := r.Open(ctx, namespace, to, false)
	if err != nil {
		return fail(err)
	}
	facts, _, err := b.Facts(ctx)
	if err != nil {
		return fail(err)
	}
	t.Identity, t.Capabilities, t.Declarations = b.UID, facts.Capabilities, described.Declarations
	t.MessageLimit, t.Denied, t.StatisticsOff = described.MessageLimit, described.Denied, facts.StatisticsOff
	if from.Client != nil {
		if one, err := b.Is(ctx, from); err != nil {
			return fail(err)
		} else if one {
			t.Identity = from.UID
		}
	}
	split.Room(&t, facts.Nodes)
	if t.Limits, err = observeLimits(ctx, b.Client, to.Cluster, facts.Nodes, in.Source.Limits.CountsConnections()); err != nil {
		return fail(err)
	}
	t.Offer, err = runningOffer(ctx, r, namespace, reconciler.End{Broker: b, At: to})
	if err != nil {
		return fail(err)
	}
	events, err := b.Events(ctx)
	if err != nil {
		return fail(err)
	}
	t.Events = &events
	has, err := b.VHosts(ctx)
	if err != nil {
		return fail(err)
	}
	all := len(has)
	has = slices.DeleteFunc(has, func(name string) bool { return !in.Concerns(name) })
	b.Prefetch(ctx, has, all, wholeVHost.Inventory(), notOlderThan)
	t.Has = &definitions.Document{}
	if err := content(ctx, b, has, notOlderThan, t.Has, func(_ string, err error) error {
		if broker.IsNotFound(err) {
			return nil // deleted since
		}
		return err
	}); err != nil {
		return fail(err)
	}
	return t
}

// SplitPages are the ConfigMaps that hold the current or the approved plan of s, by name, without their data.
func SplitPages(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, which string) (map[object.Key]object.Object, error) {
	live := map[object.Key]object.Object{}
	err := r.Live(ctx, &corev1.ConfigMapList{}, live, client.InNamespace(s.Namespace), client.MatchingLabels{v1alpha1.LabelSplit: object.LabelValue(s.Name), v1alpha1.LabelPlan: which})
	return live, err
}
