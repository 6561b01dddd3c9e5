//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// TestDeletionKeepsWhatItShouldAndNothingElse goes through the life of a cluster's data. It is deleted while Warren is away, and waits for nobody: its nodes
// stop together. With Retain the volumes and the two Secrets stay, and a cluster of the same name has the messages and the password again
// (D5); the QueuePolicy comes into force on the new cluster (E1). With Delete nothing is left, although one node is frozen and one hangs in its shutdown: they end only when they are killed.
func TestDeletionKeepsWhatItShouldAndNothingElse(t *testing.T) {
	const messages = 100
	var (
		mu     sync.Mutex
		before = map[*line]*v1alpha1.WorkloadCluster{}
		logins = map[*line]string{}
	)
	t.Run("filled", func(t *testing.T) {
		eachLine(t, func(t *testing.T, l *line) {
			rabbit, queue := l.rabbit(), l.prefix+"kept"
			object := l.onDeletion(t, "Retain")
			waitCluster(t, l.namespace, l.cluster)
			if err := rabbit.Declare(t.Context(), l.queueType, queue); err != nil {
				t.Fatal(err)
			}
			l.replicated(t, queue)
			publish(t, rabbit, queue, messages)
			_, password, err := rabbit.Admin(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			mu.Lock()
			defer mu.Unlock()
			before[l], logins[l] = object, password
		})
	})

	for l := range before {
		explainFailure(t, l.namespace)
	}
	withoutWarren(t, func() {
		for l, object := range before {
			l.formed = false
			deleteCluster(t, object)
			deletePlannedRoutes(t, l.namespace)
		}
		for l := range before {
			leaves(t, l.namespace, "",
				"PersistentVolumeClaim data-"+l.cluster+"-0", "PersistentVolumeClaim data-"+l.cluster+"-1", "PersistentVolumeClaim data-"+l.cluster+"-2",
				"Secret "+l.cluster+"-admin", "Secret "+l.cluster+"-erlang-cookie")
		}
	})

	t.Run("again", func(t *testing.T) {
		for l, object := range before {
			t.Run("RabbitMQ "+l.version, func(t *testing.T) {
				t.Parallel()
				explainFailure(t, l.namespace)
				rabbit, queue := l.rabbit(), l.prefix+"kept"
				again := &v1alpha1.WorkloadCluster{ObjectMeta: object.ObjectMeta, Spec: object.Spec}
				again.ResourceVersion, again.UID, again.ManagedFields = "", "", nil
				began := time.Now()
				if err := k.Client.Create(t.Context(), again); err != nil {
					t.Fatal(err)
				}
				waitCluster(t, l.namespace, l.cluster)
				t.Logf("Ready again on the kept volumes after %.0f s", time.Since(began).Seconds())
				if _, now, err := rabbit.Admin(t.Context()); err != nil || now != logins[l] {
					t.Errorf("the password is another one: %v", err)
				}
				waitPolicy(t, l.namespace, l.policy)
				if got := consume(t, rabbit, queue, messages); got != messages {
					t.Errorf("%d of %d messages of %s are there again", got, messages, queue)
				}

				l.onDeletion(t, "Delete")
				shell(t, l.namespace, l.cluster+"-1", hangInShutdown)
				shell(t, l.namespace, l.cluster+"-0", freeze)
			})
		}
	})

	withoutWarren(t, func() {
		for _, object := range before {
			deleteCluster(t, object)
		}
		for l := range before {
			leaves(t, l.namespace, "")
		}
	})
	for l := range before {
		policy, err := getPolicy(t.Context(), l.namespace, l.policy)
		if err != nil {
			t.Fatal(err)
		}
		deletePolicyObject(t, policy) // its cluster is gone, so there is nothing to wait for (E2)
	}
}

// onDeletion sets the deletion policy, and waits until it needs Warren no more.
func (l *line) onDeletion(t *testing.T, policy string) (object *v1alpha1.WorkloadCluster) {
	t.Helper()
	patch(t, l.namespace, l.cluster, `{"storage":{"deletionPolicy":%q}}`, policy)
	eventually(t, time.Minute, policy+" is in force, and nothing holds the cluster", func(ctx context.Context) (_ string, err error) {
		if object, err = l.rabbit().Object(ctx); err == nil && object.Status.OwnsData != (policy == "Delete") {
			return "not yet", nil
		}
		return strings.Join(object.Finalizers, ", "), err
	})
	return object
}
