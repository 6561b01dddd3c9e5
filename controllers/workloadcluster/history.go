package workloadcluster

import (
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/advise"
	"github.com/warren-mq/warren/internal/cluster/tuning"
)

// history holds the measurements of one cluster that are too volatile for its status. Only that cluster's reconcile uses it.
type history struct {
	uid    types.UID
	load   tuning.Tracker
	scrape scrape
	// listeners is empty while no node can be at its connection limit.
	listeners listenerCount
	// reading is the last one for the rules of package advise, and nextReading is when another is due.
	reading     *advise.Reading
	nextReading time.Time
	// previous and latest are the findings of the last two evaluations, of which there were so many.
	previous, latest []v1alpha1.ClusterFinding
	evaluations      int
	evaluatedAt      time.Time
}

// histories of all clusters. The zero value is ready for use.
type histories struct {
	mu       sync.Mutex
	clusters map[types.NamespacedName]*history
}

func (h *histories) of(c *v1alpha1.WorkloadCluster) *history {
	h.mu.Lock()
	defer h.mu.Unlock()
	key := types.NamespacedName{Namespace: c.Namespace, Name: c.Name}
	if h.clusters == nil {
		h.clusters = map[types.NamespacedName]*history{}
	}
	if known := h.clusters[key]; known == nil || known.uid != c.UID {
		h.clusters[key] = &history{uid: c.UID}
	}
	return h.clusters[key]
}

func (h *histories) forget(key types.NamespacedName) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.clusters, key)
}
