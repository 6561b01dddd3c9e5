package workloadcluster

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/cluster/desired"
)

// restartForNewCookie deletes the pods after a lost cookie was replaced. RabbitMQ has run in none of them, but an init container may
// already have copied the old cookie.
func (r *Reconciler) restartForNewCookie(ctx context.Context, s *state) error {
	secret := "Secret " + desired.CookieSecretName(s.Object.Name)
	if !s.Identity.CookieLost() || !slices.Contains(s.changed, secret) {
		return nil
	}

	r.Events.Eventf(s.Object, nil, corev1.EventTypeWarning, "CookieReplaced", "Apply",
		"%s was lost and no node was running, so the nodes start with a new Erlang cookie", secret)

	ctx = writelog.WithReason(ctx, "the Erlang cookie was replaced")
	for i := range s.Pods {
		if err := r.Writer.Delete(ctx, &s.Pods[i]); err != nil {
			return err
		}
	}
	return nil
}
