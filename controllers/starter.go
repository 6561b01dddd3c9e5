// Package controllers starts the controllers, which are in one subpackage for each Kind, and configures their cache.
package controllers

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/client-go/discovery"
	ctrl "sigs.k8s.io/controller-runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// ownKinds are Warren's, with the plural by which their definitions are called, and with the other Kinds without which their controllers would
// take for gone what they cannot read.
var ownKinds = []struct {
	name, plural string
	needs        []string
}{
	{"WorkloadCluster", "workloadclusters", nil},
	{"QueuePolicy", "queuepolicies", []string{"WorkloadCluster"}},
	{"QueueMigration", "queuemigrations", []string{"WorkloadCluster"}},
	{"ClusterSplit", "clustersplits", []string{"WorkloadCluster", "QueuePolicy", "QueueMigration"}},
	{"Benchmark", "benchmarks", []string{"WorkloadCluster"}},
	{"WorkloadUser", "workloadusers", []string{"WorkloadCluster"}},
	{"WorkloadBackup", "workloadbackups", []string{"WorkloadCluster"}},
}

// Starter starts each controller as soon as the API server has the CustomResourceDefinitions that it needs. One that is missing keeps nobody
// else from his work, and nobody has to start Warren again when it comes.
type Starter struct {
	Manager ctrl.Manager
	API     *discovery.DiscoveryClient
	// Kinds are told of those whose objects can be read.
	Kinds *observe.Kinds
	// SetUp a controller, by Kind.
	SetUp map[string]func(ctrl.Manager) error
	// SchemaOf a Kind as this Warren knows it, by its plural.
	SchemaOf func(plural string) (stored.Schema, error)
	// Interval between two looks for what is missing.
	Interval time.Duration

	watched *prometheus.GaugeVec
	waiting map[string]string // for which definitions, by Kind
}

// Begin starts what can be started. The manager goes on with the rest while it runs.
func (s *Starter) Begin(ctx context.Context, registry prometheus.Registerer) error {
	s.watched = newWatched()
	if err := registry.Register(s.watched); err != nil {
		return err
	}
	served, err := observe.Served(ctx, s.API)
	if err != nil {
		return err
	}
	s.waiting = map[string]string{}
	for _, kind := range ownKinds {
		s.waiting[kind.name] = ""
	}
	if err := s.start(ctx, served); err != nil {
		return err
	}
	return s.Manager.Add(s)
}

func newWatched() *prometheus.GaugeVec {
	return prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "warren_kind_watched",
		Help: "1 for each Kind that the operator reconciles; 0 while a CustomResourceDefinition that it needs is missing.",
	}, []string{"kind"})
}

// start the controllers that wait, as far as the Kinds that are served allow it.
func (s *Starter) start(ctx context.Context, served map[string]bool) error {
	for _, kind := range ownKinds {
		if _, waits := s.waiting[kind.name]; !waits {
			continue
		}
		missing := undefined(served, append(kind.needs, kind.name))
		s.tell(ctx, kind.name, missing)
		if missing != "" {
			continue
		}
		if err := s.SetUp[kind.name](s.Manager); err != nil {
			return fmt.Errorf("controller for Kind %s: %w", kind.name, err)
		}
		delete(s.waiting, kind.name)
		s.watched.WithLabelValues(kind.name).Set(1)
	}
	for _, kind := range ownKinds { // when all of them have their indexes
		if _, waits := s.waiting[kind.name]; !waits {
			s.Kinds.Add(kind.name)
		}
	}
	return nil
}

// tell which definitions a Kind waits for, when they are others than before.
func (s *Starter) tell(ctx context.Context, kind, missing string) {
	log := ctrl.LoggerFrom(ctx)
	switch {
	case missing == s.waiting[kind]:
		return
	case missing == "":
		log.Info("the CustomResourceDefinitions are now installed", "kind", kind)
	default:
		log.Error(nil, "objects of this Kind are not reconciled: install the CustomResourceDefinitions of this version, with the chart (crds.install) "+
			"or from config/crd. The operator does not need a restart",
			"kind", kind, "missing", missing)
	}
	s.waiting[kind] = missing
	s.watched.WithLabelValues(kind).Set(0)
}

// undefined names the definitions of those of the Kinds that are not served.
func undefined(served map[string]bool, kinds []string) string {
	var names []string
	for _, kind := range ownKinds {
		if slices.Contains(kinds, kind.name) && !served[kind.name] {
			names = append(names, kind.plural+"."+v1alpha1.GroupVersion.Group)
		}
	}
	return strings.Join(names, ", ")
}

// NeedLeaderElection implements manager.LeaderElectionRunnable: who takes over has started all that he can.
func (*Starter) NeedLeaderElection() bool { return false }

// Start implements manager.Runnable. It ends when nothing waits any more.
func (s *Starter) Start(ctx context.Context) error {
	tick := time.NewTicker(s.Interval)
	defer tick.Stop()
	compared := false
	for !compared || len(s.waiting) > 0 {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if !compared { // the API server publishes a definition that has just come a moment later
			s.compare(ctx)
			compared = true
		}
		served, err := observe.Served(ctx, s.API)
		if err != nil {
			ctrl.LoggerFrom(ctx).Error(err, "cannot check for missing CustomResourceDefinitions; retrying")
			continue
		}
		if err := s.start(ctx, served); err != nil {
			return err
		}
	}
	return nil
}

// compare tells of definitions that are older than this Warren: the API server silently drops what they do not have.
func (s *Starter) compare(ctx context.Context) {
	log, schemas := ctrl.LoggerFrom(ctx), map[string]stored.Schema{}
	for _, kind := range ownKinds {
		schema, err := s.SchemaOf(kind.plural)
		if err != nil {
			log.Error(err, "cannot compare the installed CustomResourceDefinitions with those of this version")
			return
		}
		schemas[kind.name] = schema
	}
	dropped, err := observe.Dropped(ctx, s.API, schemas)
	if err != nil {
		log.Error(err, "cannot compare the installed CustomResourceDefinitions with those of this version")
	}
	for kind, fields := range dropped {
		log.Error(nil, "a CustomResourceDefinition is older than the operator, so the API server drops fields: install the CustomResourceDefinitions "+
			"of this version", "kind", kind, "fields", fields)
	}
}
