package clustersplit

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/controllers/internal/importer"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/move/split/offer"
	"github.com/warren-mq/warren/internal/move/split/relay"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// MigrationsOf a split, in the order in which their queues begin. newest asks the API server: the informers may not have yet what was made last.
func MigrationsOf(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, newest bool) ([]*v1alpha1.QueueMigration, error) {
	from := r.Cached
	if newest {
		from = r.Direct
	}
	var list v1alpha1.QueueMigrationList
	if err := from.List(ctx, &list, client.InNamespace(s.Namespace), client.MatchingLabels{v1alpha1.LabelSplit: object.LabelValue(s.Name)}); err != nil {
		return nil, fmt.Errorf("list QueueMigrations: %w", err)
	}
	var out []*v1alpha1.QueueMigration
	for i := range list.Items {
		out = append(out, &list.Items[i])
	}
	return execution.Of(s, out), nil
}

// ApprovedPlan is the plan that was kept when it was approved; nil when there is none, or not the whole of it.
func ApprovedPlan(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit) (*split.Plan, error) {
	return storedPlan(ctx, r, s, split.Approved)
}

// storedPlan reads the current or the approved plan.
func storedPlan(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, which string) (*split.Plan, error) {
	var pages [][]byte
	revision := ""
	for i := 0; ; i++ {
		var page corev1.ConfigMap
		found, err := r.Get(ctx, s.Namespace, split.PageName(s.Name, which, i), &page)
		if err != nil {
			return nil, err
		}
		if !found || i > 0 && page.Annotations[v1alpha1.AnnotationPlanRevision] != revision {
			break
		}
		revision = page.Annotations[v1alpha1.AnnotationPlanRevision]
		pages = append(pages, page.BinaryData[split.KeyPlan])
	}
	plan, err := split.Unpack(pages)
	if err != nil {
		return nil, nil // one that was written in part is approved once more, or not any longer
	}
	return plan, nil
}

// find returns an object of a split's namespace; nil for none. The cache has only those that Warren created, and may be late.
func find[T any, P interface {
	*T
	client.Object
}](ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, name string) (P, error) {
	live := P(new(T))
	err := r.Cached.Get(ctx, client.ObjectKey{Namespace: s.Namespace, Name: name}, live)
	found := err == nil
	if apierrors.IsNotFound(err) {
		found, err = r.Get(ctx, s.Namespace, name, live)
	}
	if err != nil || !found {
		return nil, err
	}
	return live, nil
}

// routesOf migrations, by vhost.
func routesOf(ctx context.Context, r observe.Reader, migrations []*v1alpha1.QueueMigration) (map[string][]string, error) {
	parts := map[string][]string{}
	for _, m := range migrations {
		var part corev1.ConfigMap
		if err := r.Cached.Get(ctx, client.ObjectKey{Namespace: m.Namespace, Name: migration.RoutesName(m)}, &part); err == nil {
			parts[m.Spec.VHost] = append(parts[m.Spec.VHost], part.Data[migration.KeyRoutes])
		} else if !apierrors.IsNotFound(err) {
			return nil, err
		}
	}
	return parts, nil
}

// SplitLogin is the Secret with which the applications of a class log in. It is theirs, so that no informer has it.
func SplitLogin(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, class v1alpha1.SplitClass) (map[string][]byte, error) {
	var login corev1.Secret
	found, err := r.Get(ctx, s.Namespace, class.LoginSecretRef.Name, &login)
	if err == nil && !found {
		err = &status.Problem{Reason: v1alpha1.ReasonSecretMissing, Message: fmt.Sprintf("Secret %s does not exist: create it with the username and "+
			"password for the applications of class %s", class.LoginSecretRef.Name, class.Name)}
	}
	return login.Data, err
}

// Wheres are where applications find the source of a split, its targets, which need not be there yet, and the previous homes of a plan,
// which may be nil. A source that no class of that plan needs any more has no name if it is gone.
func Wheres(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, plan *split.Plan) (source routes.Where, targets map[string]routes.Where, err error) {
	clusters, err := r.Clusters(ctx, nil)
	if err != nil {
		return source, nil, err
	}
	from, refs := target.From(s.Namespace, s.Spec.Source, clusters), split.Clusters(s)
	needed := split.HasSource(s.Spec)
	if plan != nil && plan.Relays != nil {
		needed = needed && !plan.Relays.SourceRetired && !relay.Vacated(s, plan, relay.Source)
		for _, key := range plan.Members()[1:] {
			refs = append(refs, execution.EndOf(s, key))
		}
	}
	var b observe.Broker
	if err = (&status.Problem{Reason: from.Reason, Message: "source: " + from.Message}); from.Cluster != nil || from.Secret != "" {
		b, err = r.Open(ctx, s.Namespace, from, false)
	}
	if err == nil {
		source = reconciler.Where(b, from, s.Namespace)
	} else if !needed {
		err = nil
	}
	targets = map[string]routes.Where{}
	for _, end := range refs {
		if end == s.Spec.Source {
			continue
		}
		to := target.From(s.Namespace, end, clusters)
		targets[to.Key] = reconciler.WhereOf(to, fmt.Sprintf("%s:%d", targetHost(to.Key), desired.PortAMQP), false, s.Namespace)
		if targets[to.Key].Name == source.Name {
			source.Name += "-old"
		}
	}
	return source, targets, err
}

// Wanted is all that the queues of a split need on a target: what the plan says, and the users who may do something in their vhosts on the clusters that
// they come from. It omits those that other Warren objects manage there.
func Wanted(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, c *v1alpha1.WorkloadCluster, api broker.Client, sent *split.Sent,
) (definitions.Document, error) {
	needs, vhosts := sent.Needs, map[string]bool{}
	for i := range needs.Queues {
		vhosts[needs.Queues[i].VHost] = true
	}
	for _, v := range needs.VHosts {
		vhosts[v.Name] = true
	}
	needs.VHosts = nil
	for _, key := range sent.From {
		accounts, err := accountsOf(ctx, r, s, key, vhosts, offer.StandIns(c, s.Namespace))
		if err != nil {
			return needs, err
		}
		needs.VHosts, needs.Users = append(needs.VHosts, accounts.VHosts...), append(needs.Users, split.Unfenced(accounts.Users, s.Spec.Classes)...)
		needs.Permissions = append(needs.Permissions, accounts.Permissions...)
		needs.TopicPermissions = append(needs.TopicPermissions, accounts.TopicPermissions...)
	}
	if !slices.Contains(sent.From, relay.Source) { // of several with one name, the first counts
		needs.VHosts = append(needs.VHosts, sent.Needs.VHosts...)
	}
	overview, err := api.Overview(ctx)
	if err != nil {
		return needs, err
	}
	needs, _, err = importer.Importable(ctx, r, c, overview, needs)
	return needs, err
}

// accountsOf reads the users of some vhosts from a member of a split.
func accountsOf(ctx context.Context, r observe.Reader, s *v1alpha1.ClusterSplit, key string, vhosts map[string]bool, standIns []string,
) (has definitions.Document, err error) {
	clusters, err := r.Clusters(ctx, nil)
	if err != nil {
		return has, err
	}
	at := target.From(s.Namespace, execution.EndOf(s, key), clusters)
	from, err := r.Open(ctx, s.Namespace, at, false)
	if err != nil {
		return has, err
	}

	text, err := from.Client.Definitions(ctx)
	if err == nil {
		has, err = observe.ParseExport(ctx, text)
	}
	withheld := offer.Withheld(at.Cluster, s.Namespace, from.Target().Username)
	return split.Accounts(has, vhosts, standIns, withheld), err
}
