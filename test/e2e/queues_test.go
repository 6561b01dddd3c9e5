//go:build e2e

package e2e_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// fault says which of the queues lack the policy or a replica, and which other queue has the policy.
func (l *line) fault(queues []cluster.Queue, names []string) string {
	var faults []string
	for _, q := range queues {
		wanted := slices.Contains(names, q.Name)
		switch {
		case !wanted && q.Policy == l.policy && !strings.HasPrefix(q.Name, l.prefix):
			faults = append(faults, q.Name+" has the policy")
		case !wanted:
		case q.Policy != l.policy:
			faults = append(faults, fmt.Sprintf("%s has policy %q", q.Name, q.Policy))
		case l.queueType == "classic" && (len(q.Mirrors) != 1 || len(q.InSync) != 1 || q.Effective["ha-mode"] != "exactly"):
			faults = append(faults, fmt.Sprintf("%s has mirrors %v, in sync %v, definition %v", q.Name, q.Mirrors, q.InSync, q.Effective))
		case l.queueType == "quorum" && (len(q.Members) != 3 || len(q.Online) != 3):
			faults = append(faults, fmt.Sprintf("%s has members %v, online %v", q.Name, q.Members, q.Online))
		}
	}
	if len(queues) < len(names) {
		faults = append(faults, fmt.Sprintf("only %d queues", len(queues)))
	}
	return strings.Join(faults, "; ")
}

// replicated waits until a queue has all its replicas and answers the pod of its leader.
func (l *line) replicated(t *testing.T, queue string) (leader string) {
	t.Helper()
	eventually(t, 2*time.Minute, queue+" is replicated", func(ctx context.Context) (string, error) {
		queues, err := l.rabbit().Queues(ctx)
		if err != nil {
			return "", err
		}
		for _, q := range queues {
			if q.Name == queue {
				leader, _, _ = strings.Cut(strings.TrimPrefix(q.LeaderNode, "rabbit@"), ".")
				return l.fault([]cluster.Queue{q}, []string{queue}), nil
			}
		}
		return "the broker does not list it", nil
	})
	return leader
}

// publish publishes persistent messages and waits until each is confirmed.
func publish(t *testing.T, r *cluster.Rabbit, queue string, n int) {
	t.Helper()
	connection, err := r.AMQP(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer connection.Close()
	channel, err := connection.Channel()
	if err != nil {
		t.Fatal(err)
	}
	if err := channel.Confirm(false); err != nil {
		t.Fatal(err)
	}
	var pending []*amqp.DeferredConfirmation
	for i := range n {
		confirm, err := channel.PublishWithDeferredConfirmWithContext(t.Context(), "", queue, true, false, amqp.Publishing{
			DeliveryMode: amqp.Persistent, MessageId: fmt.Sprint(i), Body: fmt.Appendf(nil, "message %d", i),
		})
		if err != nil {
			t.Fatal(err)
		}
		pending = append(pending, confirm)
	}
	for i, confirm := range pending {
		if ok, err := confirm.WaitContext(t.Context()); err != nil || !ok {
			t.Fatalf("message %d of %s: confirmed %v, %v", i, queue, ok, err)
		}
	}
}

// consume takes different messages from a queue until there are enough, or for two minutes, over connections that may
// break, and answers how many it got.
func consume(t *testing.T, r *cluster.Rabbit, queue string, enough int) int {
	t.Helper()
	seen := map[string]bool{}
	err := cluster.Wait(t.Context(), 2*time.Minute, func(ctx context.Context) (string, error) {
		err := take(ctx, r, queue, enough, seen)
		if len(seen) < enough {
			return fmt.Sprintf("%d of %d messages, %v", len(seen), enough, err), nil
		}
		return "", nil
	})
	if err != nil {
		t.Log(err)
	}
	return len(seen)
}

func take(ctx context.Context, r *cluster.Rabbit, queue string, enough int, seen map[string]bool) error {
	connection, err := r.AMQP(ctx)
	if err != nil {
		return err
	}
	defer connection.Close()
	channel, err := connection.Channel()
	if err != nil {
		return err
	}
	for len(seen) < enough {
		message, ok, err := channel.Get(queue, true)
		if err != nil || !ok {
			return err
		}
		seen[message.MessageId] = true
	}
	return nil
}

func newPolicy(l *line, name, pattern string) *v1alpha1.QueuePolicy {
	p := &v1alpha1.QueuePolicy{ObjectMeta: metav1.ObjectMeta{Namespace: l.namespace, Name: name}}
	p.Spec.ClusterRef, p.Spec.Pattern = &v1alpha1.PolicyClusterReference{Name: l.cluster}, pattern
	p.Spec.Replication.Mode = v1alpha1.ReplicationNone
	return p
}

func declareAll(t *testing.T, r *cluster.Rabbit, queueType string, names ...string) {
	t.Helper()
	if err := r.Declare(t.Context(), queueType, names...); err != nil {
		t.Fatal(err)
	}
}

// onlyThree says what is left of further nodes: a volume, a name in the broker, or a queue with another number of members.
func onlyThree(ctx context.Context, r *cluster.Rabbit) (string, error) {
	var claims corev1.PersistentVolumeClaimList
	if err := k.Client.List(ctx, &claims, client.InNamespace(r.Namespace)); err != nil || len(claims.Items) != 3 {
		return fmt.Sprintf("%d volume claims", len(claims.Items)), err
	}
	var nodes []struct{ Name string }
	if err := r.Call(ctx, "GET", "nodes", nil, &nodes); err != nil || len(nodes) != 3 {
		return fmt.Sprintf("nodes: %v", nodes), err
	}
	var queues []struct {
		Name, Type string
		Members    []string
	}
	err := r.Call(ctx, "GET", "queues", nil, &queues)
	for _, q := range queues {
		if q.Type != "classic" && len(q.Members) != 3 {
			return fmt.Sprintf("queue %s has members %v", q.Name, q.Members), err
		}
	}
	return "", err
}

// awaitStream reads a stream from its start. The statistics would not do: for over a minute after an election, they can add the length
// that the previous leader has reported.
func awaitStream(t *testing.T, rabbit *cluster.Rabbit, name string, messages int) {
	t.Helper()
	eventually(t, time.Minute, "the stream has its messages", func(ctx context.Context) (string, error) {
		length, err := streamLength(ctx, rabbit, name)
		if err != nil || length == messages {
			return "", err
		}
		return fmt.Sprintf("%d of %d", length, messages), nil
	})
}

// streamLength counts the messages of a stream until none comes for a while.
func streamLength(ctx context.Context, rabbit *cluster.Rabbit, name string) (length int, err error) {
	connection, err := rabbit.AMQP(ctx)
	if err != nil {
		return 0, err
	}
	defer connection.Close()
	channel, err := connection.Channel()
	if err != nil {
		return 0, err
	}
	if err := channel.Qos(100, 0, false); err != nil {
		return 0, err
	}
	deliveries, err := channel.Consume(name, "", false, false, false, false, amqp.Table{"x-stream-offset": "first"})
	if err != nil {
		return 0, err
	}

	for {
		select {
		case delivery, open := <-deliveries:
			if !open {
				return length, amqp.ErrClosed
			}
			length++
			if err := delivery.Ack(false); err != nil {
				return length, err
			}
		case <-time.After(2 * time.Second):
			return length, nil
		}
	}
}
