package queuemigration

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/ownership"
	"github.com/warren-mq/warren/internal/rabbitmq/topology"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// Ends are the clusters of a QueueMigration. The error names one that cannot be worked on; the other one is there all the same, if it can be.
func Ends(ctx context.Context, r observe.Reader, m *v1alpha1.QueueMigration) (source, target reconciler.End, err error) {
	clusters, err := r.Clusters(ctx, nil)
	if err != nil {
		return source, target, err
	}
	if !m.DeletionTimestamp.IsZero() {
		clusters, _ = withRevokedGrants(m, clusters)
	}
	source, err = end(ctx, r, m, m.Spec.Source, "source", clusters)
	if m.Spec.InPlace() {
		return source, source, err
	}
	target, failure := end(ctx, r, m, m.Spec.Target, "target", clusters)
	if err = cmp.Or(err, failure); err != nil {
		return source, target, err
	}
	if source.Where.Name == target.Where.Name { // a Secret and a cluster
		old := &source
		if m.Spec.UndoneSplit != "" { // applications know them already
			old = &target
		}
		old.Where.Name += "-old"
	}
	refuse := func(why string) error { return &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: why} }
	one, err := source.Is(ctx, target.Broker)
	if err == nil && one {
		err = refuse("source and target are the same cluster: omit target to convert its classic queues to quorum queues in place")
	}
	return source, target, err
}

func end(ctx context.Context, r observe.Reader, m *v1alpha1.QueueMigration, ref v1alpha1.SplitSource, which string, clusters []*v1alpha1.WorkloadCluster) (reconciler.End, error) {
	at, leaving := target.From(m.Namespace, ref, clusters), !m.DeletionTimestamp.IsZero()
	if at.Reason != "" && (!leaving || at.Reason != v1alpha1.ReasonLinksHeld) { // a cleanup starts no link
		return reconciler.End{}, &status.Problem{Reason: at.Reason, Message: which + ": " + at.Message}
	}
	b, err := r.Open(ctx, m.Namespace, at, false)
	if errors.Is(err, target.ErrNoSecret) && leaving { // as when the namespace is deleted
		b, err = r.OpenToLeave(ctx, m.Namespace, at)
	}
	var facts observe.ClusterFacts
	if err == nil {
		if facts, _, err = b.Facts(ctx); broker.KindOf(err) == broker.Unauthorized && at.Secret != "" { // it may have changed since it was read
			if b, err = r.Open(ctx, m.Namespace, at, true); err == nil {
				facts, _, err = b.Facts(ctx)
			}
		}
	}
	behind, problem := r.Behind(ctx, at, facts)
	if problem != nil && !leaving {
		return reconciler.End{}, problem
	}
	where := reconciler.Where(b, at, m.Namespace)
	where.VHost = m.Spec.VHost
	return reconciler.End{Broker: b, Where: where, At: at, Behind: behind}, err
}

// OtherMigrations are all QueueMigrations, and the rivals of m among them, which name a queue of it on one of its clusters. One whose cluster does not
// answer can do nothing, and is known by the cluster's address alone.
func OtherMigrations(ctx context.Context, r observe.Reader, m *v1alpha1.QueueMigration, source, destination reconciler.End) (all, rivals []*v1alpha1.QueueMigration, err error) {
	var list v1alpha1.QueueMigrationList
	if err := r.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, nil, fmt.Errorf("list QueueMigrations: %w", err)
	}
	clusters, err := r.Clusters(ctx, nil)
	if err != nil {
		return nil, nil, err
	}
	shares := migration.Shares(m)
	for i := range list.Items {
		other := &list.Items[i]
		all = append(all, other)
		if !shares(other) {
			continue
		}
		for _, ref := range []v1alpha1.SplitSource{other.Spec.Source, other.Spec.Target} {
			if ref == (v1alpha1.SplitSource{}) {
				continue
			}
			if meets(ctx, r, target.From(other.Namespace, ref, clusters), other.Namespace, source, destination) {
				rivals = append(rivals, other)
				break
			}
		}
	}
	return all, rivals, nil
}

// meets tells whether what is named from a namespace is one of two clusters.
func meets(ctx context.Context, r observe.Reader, at target.Target, namespace string, source, target reconciler.End) bool {
	if at.Cluster == nil && at.Secret == "" {
		return false // there is no such cluster
	}
	b, err := r.Open(ctx, namespace, at, false)
	if err != nil {
		return at.Cluster != nil && (string(at.Cluster.UID) == source.UID || string(at.Cluster.UID) == target.UID)
	}
	for _, end := range []reconciler.End{source, target} {
		if one, err := b.Is(ctx, end.Broker); one && err == nil {
			return true
		}
	}
	return false
}

// observeMigration is what both clusters say of the vhost of a QueueMigration.
func observeMigration(ctx context.Context, r observe.Reader, m *v1alpha1.QueueMigration, source, target reconciler.End, notOlderThan time.Time) (in migration.Input, err error) {
	in = migration.Input{Object: m, SourceName: source.Where.Name, Shovels: map[string]migration.Shovel{}}
	parts := observe.Parts{Needs: topology.Needs{Counts: true, Bytes: true, Topology: true}, Operators: true}
	if in.Source, err = source.Vhost(ctx, m.Spec.VHost, parts, notOlderThan); err != nil {
		return in, err
	}
	if in.Limits, err = LimitsOf(ctx, source.Broker, m.Spec.FencedUsers); err != nil {
		return in, err
	}
	if in.Target, err = target.Vhost(ctx, m.Spec.VHost, parts, notOlderThan); err != nil {
		return in, err
	}
	if err := beforeBeginning(ctx, r, source, target, &in); err != nil || m.Spec.Strategy != v1alpha1.StrategyShovel {
		return in, err
	}
	if !m.Spec.InPlace() {
		if c := target.At.Cluster; c != nil {
			in.MessageSize = split.MessageLimitOf(c).Bytes(in.Target.Capabilities)
		}
		events, err := target.Events(ctx)
		if err != nil {
			return in, err
		}
		in.Discloses = events.Refusal(target.Where.Name)
		if in.TLS, err = reconciler.TLSOffer(ctx, r, m.Namespace, source, target); err != nil {
			return in, err
		}
	}
	if in.QuorumHomes, err = quorumHomes(ctx, r, m, source.At.Key); err != nil {
		return in, err
	}
	declared, err := target.Shovels(ctx)
	if err != nil {
		return in, err
	}
	in.Shovels = migration.Declared(declared, in.Target)
	if in.Others, err = otherShovels(ctx, m, target.Client, declared); err != nil {
		return in, err
	}
	if in.Strangers, err = strangers(ctx, source.Broker); err != nil {
		return in, err
	}
	running, err := target.Client.RunningShovels(ctx, m.Spec.VHost)
	for _, s := range running {
		is := in.Shovels[s.Name]
		is.State, is.Reason = s.State, s.Reason
		in.Shovels[s.Name] = is
	}
	return in, err
}

// Holders of messages of some queues, in words, by queue. They only explain something: what cannot be read is left out.
func Holders(ctx context.Context, e reconciler.End, vhost string, queues []string) map[string]string {
	out := map[string]string{}
	for _, name := range queues {
		if consumers, err := e.Client.ConsumersOf(ctx, vhost, name); err == nil {
			out[name] = migration.Holders(consumers)
		}
	}
	return out
}

// LimitsOf connections of those users whom the cluster has itself.
func LimitsOf(ctx context.Context, b observe.Broker, users []string) (map[string]int, error) {
	if len(users) == 0 {
		return nil, nil
	}
	accounts := b.Client
	all, err := accounts.Users(ctx)
	if err != nil {
		return nil, err
	}
	limits, err := accounts.Limits(ctx)
	if err != nil {
		return nil, err
	}
	out := map[string]int{}
	for _, user := range all {
		if slices.Contains(users, user.Name) {
			out[user.Name] = migration.Unlimited
		}
	}
	for _, limit := range limits {
		if _, asked := out[limit.Of]; asked && limit.OfUser && limit.Name == broker.MaxConnections {
			out[limit.Of] = limit.Value
		}
	}
	return out, nil
}

// strangers tells whether users may connect to a cluster that it does not know itself, by the word of a plugin. A node that does not name its plugins may have one.
func strangers(ctx context.Context, b observe.Broker) (bool, error) {
	facts, _, err := b.Facts(ctx)
	return slices.ContainsFunc(facts.Nodes, func(n broker.Node) bool {
		return n.Running && (n.EnabledPlugins == nil || slices.ContainsFunc(n.EnabledPlugins, func(name string) bool { return strings.HasPrefix(name, "rabbitmq_auth_backend_") }))
	}), err
}

// RoutesOf is the ConfigMap with the routes of a QueueMigration, by name.
func RoutesOf(ctx context.Context, r observe.Reader, m *v1alpha1.QueueMigration) (map[object.Key]object.Object, error) {
	live := map[object.Key]object.Object{}
	err := r.Live(ctx, &corev1.ConfigMapList{}, live, client.InNamespace(m.Namespace), client.MatchingLabels{v1alpha1.LabelMigration: object.LabelValue(m.Name)})
	return live, err
}

// UndoneRoutes are the routes that the applications of a split have whose queues a migration brings back. It has to be deleted, since it would write them too.
func UndoneRoutes(ctx context.Context, r observe.Reader, m *v1alpha1.QueueMigration) (*corev1.ConfigMap, error) {
	refuse := func(why string) error {
		return &status.Problem{Reason: v1alpha1.ReasonInvalidSpec, Message: "undoneSplit: " + why}
	}
	s := execution.Undone(m)
	name := execution.RoutesName(s)
	switch err := r.Cached.Get(ctx, client.ObjectKeyFromObject(s), s); {
	case err == nil:
		return nil, refuse("ClusterSplit " + s.Name + " still exists: delete it before its queues can move back")
	case !apierrors.IsNotFound(err):
		return nil, err
	}
	var live corev1.ConfigMap
	found, err := r.Get(ctx, m.Namespace, name, &live)
	if err == nil && !found {
		err = refuse("ConfigMap " + name + ", which holds the routes for the applications of that ClusterSplit, does not exist")
	}
	return &live, err
}

// otherShovels returns the declared shovels that belong to no move, and for a conversion in place the static ones too.
func otherShovels(ctx context.Context, m *v1alpha1.QueueMigration, api broker.Parameters, declared []broker.Shovel) ([]broker.Shovel, error) {
	others := slices.DeleteFunc(declared, func(s broker.Shovel) bool { return ownership.OfName(s.Name).IsMove() })
	if !m.Spec.InPlace() {
		return others, nil
	}

	static, err := api.StaticShovels(ctx)
	return append(others, static...), err
}
