package observe

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/broker"
	"github.com/warren-mq/warren/internal/definitions"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/migration"
	"github.com/warren-mq/warren/internal/policy"
)

// export is all that a broker has, and how long it took to say so.
type export struct {
	document definitions.Document
	took     time.Duration
}

const (
	// exportShare bounds the time that a broker spends on exports: a twentieth.
	exportShare = 20
	// oldestExport is how many polls an export may be old for that.
	oldestExport = 3
)

// Definitions are all that the broker of c has, asked for in one read: in this pass if fresh, or at most a poll ago, or longer where
// the broker needs long for it. want says which vhosts matter where that is not all of it.
func (r Reader) Definitions(ctx context.Context, c *v1alpha1.WorkloadCluster, api broker.Client, want definitions.Document, fresh bool) (definitions.Document, error) {
	s := r.Snapshots
	shared := cellOf(s, s.exports, string(c.UID))
	notOlderThan := s.now()
	if !fresh {
		notOlderThan = notOlderThan.Add(-min(oldestExport*s.poll, max(s.poll, exportShare*shared.last().took)))
	}
	answer, _, err := shared.get(ctx, s, notOlderThan, anything[export], func(ctx context.Context) (export, error) {
		begun := s.now()
		text, err := api.Definitions(ctx)
		if err != nil {
			return export{}, err
		}
		document, err := definitions.Parse(text)
		if err != nil {
			err = &broker.Error{Kind: broker.Unavailable, Op: "read the definitions", Reason: err.Error(), Err: err}
		} else {
			err = withInternal(ctx, api, want, &document)
		}
		return export{document: document, took: s.now().Sub(begun)}, err
	})
	return answer.document, err
}

// withInternal adds the internal exchanges, which 4.2.9 and 4.3.3 began to leave out of their export, of the vhosts where some are wanted.
func withInternal(ctx context.Context, api broker.Client, want definitions.Document, have *definitions.Document) error {
	asked := map[string]bool{}
	for _, e := range want.Exchanges {
		if !e.Internal || asked[e.VHost] {
			continue
		}
		asked[e.VHost] = true
		exchanges, err := api.Exchanges(ctx, e.VHost)
		if err != nil && !broker.IsNotFound(err) {
			return err
		}
		for _, there := range exchanges {
			if there.Internal {
				have.Exchanges = append(have.Exchanges, there) // it may be there twice, and once is enough
			}
		}
	}
	return nil
}

// DefinitionsSource is what definitionsFrom names.
func (r Reader) DefinitionsSource(ctx context.Context, c *v1alpha1.WorkloadCluster) (desired.Source, error) {
	return r.named(ctx, c.Namespace, c.Spec.DefinitionsFrom.SecretRef, c.Spec.DefinitionsFrom.ConfigMapRef)
}

// Importable is what of a document the broker of c can have and Warren may put there, and what was said of the rest.
func (r Reader) Importable(ctx context.Context, c *v1alpha1.WorkloadCluster, overview broker.Overview, document definitions.Document) (definitions.Document, []definitions.Finding, error) {
	version, err := broker.ParseVersion(overview.RabbitMQVersion)
	if err != nil {
		return document, nil, err
	}
	capabilities, err := broker.CapabilitiesOf(version)
	if err != nil {
		return document, nil, err
	}
	admin, err := r.adminSecret(ctx, c)
	if err != nil {
		return document, nil, err
	}
	administrators := append(desired.Identity{Admin: admin}.Administrators(), desired.AdminUser)
	policies, err := r.PoliciesOf(ctx, c)
	unsure := errors.Is(err, errNotServed)
	if err != nil && !unsure {
		return document, nil, err
	}
	document, adapted := definitions.Map(document, capabilities)
	document, left := policy.Importable(c, administrators, policies, document)
	if unsure {
		var waits []definitions.Finding
		document, waits = policy.WithoutPolicies(document)
		left = append(left, waits...)
	}
	migrations, err := r.migrationsFrom(ctx, c)
	document, moving := migration.Importable(migrations, document)
	return document, slices.Concat(adapted, left, moving), err
}

// migrationsFrom are those that name c as their source. They are the informer's own, and must not be changed.
func (r Reader) migrationsFrom(ctx context.Context, c *v1alpha1.WorkloadCluster) (out []*v1alpha1.QueueMigration, err error) {
	if !r.Kinds.Has("QueueMigration") {
		return nil, nil
	}
	var list v1alpha1.QueueMigrationList
	if err := r.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list QueueMigrations: %w", err)
	}
	for i := range list.Items {
		if m := &list.Items[i]; policy.From(m.Namespace, m.Spec.Source, []*v1alpha1.WorkloadCluster{c}).Cluster != nil {
			out = append(out, m)
		}
	}
	return out, nil
}

// Export is all that the broker of c has, to be saved.
func (r Reader) Export(ctx context.Context, c *v1alpha1.WorkloadCluster) ([]byte, error) {
	api, err := r.Connect(ctx, c)
	if err != nil {
		return nil, err
	}
	text, err := api.Definitions(ctx)
	if err != nil {
		return nil, err
	}
	vhosts, err := api.VHosts(ctx)
	if err != nil {
		return nil, err
	}
	var hidden []broker.Exchange
	for _, vhost := range vhosts {
		exchanges, err := api.Exchanges(ctx, vhost)
		if err != nil && !broker.IsNotFound(err) {
			return nil, err
		}
		for _, e := range exchanges {
			if e.Internal && !strings.HasPrefix(e.Name, "amq.") { // those the broker makes itself
				hidden = append(hidden, e)
			}
		}
	}
	return definitions.Ordered(text, hidden)
}

// Backups are the saved definitions of a cluster, the oldest first. The API server is asked: no informer has what they hold, and one may lag behind.
func (r Reader) Backups(ctx context.Context, c *v1alpha1.WorkloadCluster) ([]*corev1.Secret, error) {
	var list corev1.SecretList
	if err := r.Direct.List(ctx, &list, client.InNamespace(c.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: c.Name}, client.HasLabels{v1alpha1.LabelBackup}); err != nil {
		return nil, fmt.Errorf("list backups: %w", err)
	}
	out := make([]*corev1.Secret, len(list.Items))
	for i := range list.Items {
		out[i] = &list.Items[i]
	}
	slices.SortFunc(out, func(a, b *corev1.Secret) int { return strings.Compare(a.Name, b.Name) })
	return out, nil
}

// NamedDefinitions are the Secrets that definitionsFrom of any cluster of a namespace names.
func (r Reader) NamedDefinitions(ctx context.Context, namespace string) (map[string]bool, error) {
	var list v1alpha1.WorkloadClusterList
	if err := r.Cached.List(ctx, &list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list WorkloadClusters: %w", err)
	}
	named := map[string]bool{}
	for _, c := range list.Items {
		if from := c.Spec.DefinitionsFrom; from != nil && from.SecretRef != nil {
			named[from.SecretRef.Name] = true
		}
	}
	return named, nil
}
