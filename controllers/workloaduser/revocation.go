package workloaduser

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/writelog"
	"github.com/warren-mq/warren/internal/kube/status"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/reconciler"
	"github.com/warren-mq/warren/internal/reconciler/observe"
	"github.com/warren-mq/warren/internal/users"
)

// recordRevocations adds those of a plan to the next status, and reports whether the stored status lacks one.
func (v *visit) recordRevocations(plan users.Plan) (added bool) {
	recorded := v.revocations[v.target.Key]
	v.revocations[v.target.Key] = users.Revoked(recorded, plan.Actions)
	return !slices.Equal(recorded, v.revocations[v.target.Key])
}

// closeRevoked closes the connections whose access is revoked. After a failure they stay recorded.
func (v *visit) closeRevoked(ctx context.Context, api observe.Broker, planned, done users.Plan) error {
	vhosts, later := users.Due(v.revocations[v.target.Key], planned.Actions, done.Actions)
	switch {
	case len(vhosts) == 0:
		return nil
	case v.object.Spec.Paused:
		return &status.Problem{Reason: v1alpha1.ReasonPaused,
			Message: "on hold: spec.paused is true; connections with revoked access are open"}
	}
	closed, err := closeConnections(writelog.WithReason(ctx, "the user's access was revoked"), api, v.object.Username(), vhosts)
	if err != nil {
		v.again(reconciler.UnreadyInterval)
		return fmt.Errorf("the access is revoked, but connections that had it may still be open: %w", err)
	}
	v.revocations[v.target.Key] = later
	if closed > 0 {
		v.Events.Eventf(v.object, nil, corev1.EventTypeNormal, "ConnectionsClosed", "CloseConnections", "%s", reconciler.Note(fmt.Sprintf(
			"closed %d connections of user %q on %s, because its access was revoked in the vhosts %q",
			closed, v.object.Username(), v.target.Key, vhosts)))
	}
	return nil
}

func closeConnections(ctx context.Context, api broker.Client, user string, vhosts []string) (closed int, err error) {
	all, err := api.UserConnections(ctx, user)
	revoked := users.InVHosts(all, vhosts)
	switch {
	case err != nil || len(revoked) == 0:
		return 0, err
	case len(revoked) == len(all):
		return len(all), api.Disconnect(ctx, user)
	}

	remaining := revoked
	attempts := wait.Backoff{Duration: time.Second, Steps: closeAttempts}
	_ = wait.ExponentialBackoffWithContext(ctx, attempts, func(ctx context.Context) (bool, error) {
		remaining, err = closeByName(ctx, api, user, remaining)
		return len(remaining) == 0, err
	})
	if err = cmp.Or(err, ctx.Err()); err != nil || len(remaining) == 0 {
		return len(revoked), err
	}

	// The attempts have run out.
	return len(all), api.Disconnect(ctx, user)
}

// closeAttempts outlast three of RabbitMQ's default statistics intervals. A later reconcile could not take over, because it would not
// tell these connections from the ones that their clients have opened since.
const closeAttempts = 15

// closeByName returns the connections that stay open: the broker finds one by name only once its statistics have it.
func closeByName(ctx context.Context, api broker.Client, user string, connections []broker.Connection) ([]broker.Connection, error) {
	unknown := map[string]bool{}
	for _, c := range connections {
		if err := api.CloseConnection(ctx, c.Name); broker.IsNotFound(err) {
			unknown[c.Name] = true
		} else if err != nil {
			return nil, err
		}
	}
	if len(unknown) == 0 {
		return nil, nil
	}
	open, err := api.UserConnections(ctx, user)
	return slices.DeleteFunc(open, func(c broker.Connection) bool { return !unknown[c.Name] }), err
}
