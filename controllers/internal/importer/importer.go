// Package importer imports definitions into a broker, except those that other objects manage.
package importer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/migration"
	"github.com/warren-mq/warren/internal/move/split/execution"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/internal/reconciler/observe"
	"github.com/warren-mq/warren/internal/users"
)

// Importer brings definitions into one broker.
type Importer struct {
	Reader   observe.Reader
	API      broker.Client
	Cluster  *v1alpha1.WorkloadCluster
	Want     definitions.Document
	Together bool
	// Missing are not in force, Fixed exist in another form, and Waits is what a part of Missing waits for: all as of the last Look.
	Missing, Fixed []definitions.Finding
	Waits          string
	// refusals are the broker's own words about objects that it did not take.
	refusals map[definitions.Object]string
	splits   int
}

// Look records what is not in force, and answers what of it can be put now.
func (i *Importer) Look(ctx context.Context, fresh bool) (definitions.Difference, error) {
	have, err := i.Reader.Definitions(ctx, i.Cluster, i.API, i.Want, fresh)
	if err != nil {
		return definitions.Difference{}, err
	}
	now := definitions.Compare(i.Want, Unmarked(have))
	i.Missing, i.Fixed, i.Waits = slices.Clone(now.Why), now.Fixed, ""
	for at, finding := range i.Missing {
		if why := i.refusals[finding.Object]; why != "" {
			i.Missing[at].What += ": " + why
		}
	}
	if i.Together {
		return now, nil
	}
	now, later := now.Later(definitions.KindQueue, definitions.KindBinding) // a quorum queue gets its members when it is made
	if len(later) > 0 {
		i.Waits = "queues and bindings are imported once all nodes are running"
	}
	return now, nil
}

const (
	// importBatch is how many objects are sent at once.
	importBatch = 200
	// importTime is how long one pass goes on with it. The next one goes on from what is there then.
	importTime = 20 * time.Second
	// mostSplits is how often one pass divides what was refused, to find out what of it.
	mostSplits = 100
)

// Send puts the document in parts, in the order in which the broker can take them.
func (i *Importer) Send(ctx context.Context, put definitions.Document, now func() time.Time) error {
	i.refusals, i.splits = map[definitions.Object]string{}, mostSplits
	// A broker that is busy with a part goes on with it when nobody waits any more; the status has to be written in this pass.
	ctx, cancel := context.WithTimeout(ctx, 3*importTime/2)
	defer cancel()
	until := now().Add(importTime)
	for _, batch := range put.Batches(importBatch) {
		if now().After(until) {
			return nil
		}
		if err := i.sendBatch(ctx, batch); err != nil {
			return err
		}
	}
	return nil
}

// sendBatch halves what is refused until the refusal is about one object: the broker stops at the first policy that it does not take.
func (i *Importer) sendBatch(ctx context.Context, batch definitions.Document) error {
	text, err := batch.JSON()
	if err != nil {
		return err
	}
	switch err := i.API.Import(ctx, text); {
	case !broker.IsInvalid(err):
		return err
	case batch.Len() > 1 && i.splits > 0:
		i.splits--
		for _, half := range batch.Batches((batch.Len() + 1) / 2) {
			if err := i.sendBatch(ctx, half); err != nil {
				return err
			}
		}
	default:
		for _, object := range batch.Objects() {
			i.refusals[object] = "the broker rejects it: see the broker's log for the cause"
			if !object.Secret() {
				i.refusals[object] = causeOf(batch, err)
			}
		}
	}
	return nil
}

// causeOf a rejected batch is the broker's text, except for the limit on wildcards, which it reports as an unformatted Erlang term.
func causeOf(batch definitions.Document, err error) string {
	isOneBinding := batch.Len() == 1 && len(batch.Bindings) == 1
	if isOneBinding && strings.Contains(err.Error(), "'#' wildcards") {
		return broker.WildcardRule + " Give it a key with at most two, in the definitions and in its application"
	}
	return err.Error()
}

// Importable is what of a document the broker of c can have and Warren may put there, and what was said of the rest.
func Importable(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, overview broker.Overview, document definitions.Document) (definitions.Document, []definitions.Finding, error) {
	version, err := broker.ParseVersion(overview.RabbitMQVersion)
	if err != nil {
		return document, nil, err
	}
	capabilities, err := broker.CapabilitiesOf(version)
	if err != nil {
		return document, nil, err
	}
	admin, err := r.AdminSecret(ctx, c)
	if err != nil {
		return document, nil, err
	}
	administrators := append(desired.Identity{Admin: admin}.Administrators(), desired.AdminUser)
	policies, err := r.PoliciesOf(ctx, c)
	unsure := errors.Is(err, observe.ErrNotServed)
	if err != nil && !unsure {
		return document, nil, err
	}
	document, adapted := definitions.Map(document, capabilities)
	document, left := unmanaged(c, administrators, policies, document)
	if unsure {
		var waits []definitions.Finding
		document, waits = WithoutPolicies(document)
		left = append(left, waits...)
	}
	var all v1alpha1.WorkloadUserList
	if r.Kinds.Has("WorkloadUser") {
		if err := r.Cached.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
			return document, nil, fmt.Errorf("list WorkloadUsers: %w", err)
		}
	}
	document, managed := users.WithoutUsers(c, all.Items, document)
	document, relayed, err := withoutRelayed(ctx, r, c, document)
	if err != nil {
		return document, nil, err
	}
	migrations, err := migrationsFrom(ctx, r, c)
	document, moving := migration.Importable(migrations, document)
	return document, slices.Concat(adapted, left, managed, relayed, moving), err
}

// migrationsFrom are those that name c as their source. They are the informer's own, and must not be changed.
func migrationsFrom(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster) (out []*v1alpha1.QueueMigration, err error) {
	if !r.Kinds.Has("QueueMigration") {
		return nil, nil
	}
	var list v1alpha1.QueueMigrationList
	if err := r.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list QueueMigrations: %w", err)
	}
	for i := range list.Items {
		if m := &list.Items[i]; target.From(m.Namespace, m.Spec.Source, []*v1alpha1.WorkloadCluster{c}).Cluster != nil {
			out = append(out, m)
		}
	}
	return out, nil
}

// withoutRelayed leaves out what splits with relays have moved away from c.
func withoutRelayed(ctx context.Context, r observe.Reader, c *v1alpha1.WorkloadCluster, d definitions.Document,
) (_ definitions.Document, left []definitions.Finding, err error) {
	if !r.Kinds.Has("ClusterSplit") {
		return d, nil, nil
	}
	var list v1alpha1.ClusterSplitList
	if err := r.Cached.List(ctx, &list, client.UnsafeDisableDeepCopy); err != nil {
		return d, nil, fmt.Errorf("list ClusterSplits: %w", err)
	}
	for i := range list.Items {
		s := &list.Items[i]
		replaced := slices.ContainsFunc(s.Status.Clusters, func(one v1alpha1.SplitClusterStatus) bool {
			return one.Name == target.ClusterKey(c.Namespace, c.Name) && (one.Deletable || one.WaitsFor != "")
		})
		if replaced || (len(s.Status.Classes) > 0 && target.From(s.Namespace, s.Spec.Source, []*v1alpha1.WorkloadCluster{c}).Cluster != nil) {
			var moved []definitions.Finding
			d, moved = execution.Importable(s, d)
			left = append(left, moved...)
		}
	}
	return d, left, nil
}
