package controllers

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/desired"
	"github.com/warren-mq/warren/internal/gate"
	"github.com/warren-mq/warren/internal/observe"
	"github.com/warren-mq/warren/internal/status"
)

// unite finds nodes that have formed clusters of their own behind the cluster's Services, and has the first of them taken out of service: one
// that holds nothing joins the others. A spec that is refused does not hold that up: the Job is made of what runs.
func (r *WorkloadClusterReconciler) unite(ctx context.Context, c *v1alpha1.WorkloadCluster, seen observe.Cluster, answered status.Broker, held bool) ([]gate.Stray, error) {
	strays := gate.Strays(r.Reader.Standings(ctx, c, seen, answered))
	if len(strays) == 0 || held || seen.StatefulSet == nil || !metav1.IsControlledBy(seen.StatefulSet, c) {
		return strays, nil
	}
	r.Reader.LookSoon(c) // members that it had are gone
	_, err := r.act(ctx, c, seen, desired.Join(strays[0].Through, strays[0].Node))
	return strays, err
}
