//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/cluster"
)

// eavesdrop subscribes to the events in the vhost / of a target, as any application could. The check fails if one has a new password.
func eavesdrop(t *testing.T, r *cluster.Rabbit) (check func()) {
	t.Helper()
	vhosts, err := eventVHosts(t.Context(), r)
	if err != nil {
		t.Fatal(err)
	}
	if len(vhosts) == 0 { // the first targets had no event plugin
		return func() {}
	}

	channel := channelTo(t, r)
	queue, err := channel.QueueDeclare("", false, true, true, false, nil)
	if err == nil {
		err = channel.QueueBind(queue.Name, "parameter.set", broker.EventExchange, false, nil)
	}
	if err != nil {
		t.Fatal(err)
	}

	return func() {
		t.Helper()
		wantPrivateEvents(t, r)
		for {
			event, found, err := channel.Get(queue.Name, true)
			if err != nil {
				t.Fatal(err)
			}
			if !found {
				return
			}

			// RabbitMQ also sets a parameter while it deletes an exchange, which has no password.
			if event.Headers["component"] != "exchange-delete-in-progress" {
				t.Errorf("an application has read the event of link %v", event.Headers["name"])
			}
		}
	}
}

// wantPrivateEventsAfterACrash restarts a target whose update is not approved. Its files have to keep the events private.
func wantPrivateEventsAfterACrash(t *testing.T, r *cluster.Rabbit) {
	t.Helper()
	if vhosts, _ := eventVHosts(t.Context(), r); len(vhosts) == 0 {
		return
	}

	files := kubectlIn(t, r.Namespace, "get", "configmap", desired.ConfigMapName(r.Name), "-o", "jsonpath={.data}")
	if !strings.Contains(files, privateEvents.Key+" = "+privateEvents.Value) {
		t.Errorf("the files of %s lack %s", r.Name, privateEvents.Key)
	}

	kubectlIn(t, r.Namespace, "delete", "pod", "--selector", v1alpha1.LabelCluster+"="+r.Name)
	eventually(t, patience, r.Name+" has restarted", func(ctx context.Context) (string, error) {
		if err := r.Call(ctx, http.MethodGet, "overview", nil, &struct{}{}); err != nil {
			return fmt.Sprint("it does not respond: ", err), nil
		}
		return "", nil
	})
	if vhosts, err := eventVHosts(t.Context(), r); err != nil || len(vhosts) != 1 || vhosts[0] != broker.PrivateEventVHost {
		t.Errorf("after a restart, the events are in the vhosts %q: %v", vhosts, err)
	}
}
