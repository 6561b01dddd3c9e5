//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
)

// backupsOf are the Secrets with definitions of a cluster, oldest first.
func backupsOf(t *testing.T, c *v1alpha1.WorkloadCluster) []corev1.Secret {
	t.Helper()
	var secrets corev1.SecretList
	must(t, kube.List(t.Context(), &secrets, client.InNamespace(c.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: c.Name}, client.HasLabels{v1alpha1.LabelBackup}))
	return secrets.Items
}

func backupsAre(t *testing.T, c *v1alpha1.WorkloadCluster, want int) []corev1.Secret {
	t.Helper()
	var backups []corev1.Secret
	eventually(t, fmt.Sprintf("there are %d backups, and the status names the last", want), func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		backups = backupsOf(t, c)
		if s := c.Status.DefinitionsBackup; len(backups) != want || want > 0 && (s == nil || s.Secret != backups[want-1].Name || s.SavedAt == nil) {
			return fmt.Errorf("%d: %+v", len(backups), s)
		}
		return nil
	})
	return backups
}

// Definitions are saved by the clock when they have changed, and another cluster gets all of them back.
func TestDefinitionsAreSavedAndComeBack(t *testing.T) {
	t.Parallel()
	namespace, now := newNamespaceWithClock(t)
	c := newCluster(namespace, "runtime", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.DefinitionsBackup = v1alpha1.DefinitionsBackupSpec{Cron: "0 2 * * *", Keep: 2}
	})
	must(t, kube.Create(t.Context(), c))
	server := brokertest.New(t, brokertest.V4)
	brokers.set(c.Namespace, c.Name, server)
	server.AddQueue(broker.Queue{VHost: "orders", Name: "new", Type: broker.Quorum, Durable: true})
	server.SetPolicy(broker.Policy{VHost: "orders", Name: "limits", Pattern: "^new", Definition: map[string]any{"max-length": 5}})
	playKubelet(t, c, server)
	first := backupsAre(t, c, 1)[0]
	clusterSays(t, c, v1alpha1.ConditionDefinitionsSaved, metav1.ConditionTrue, v1alpha1.ReasonAsExpected, first.Name)
	if len(first.OwnerReferences) > 0 {
		t.Error("it goes with the cluster, whose data stay")
	}

	checked := c.Status.DefinitionsBackup.CheckedAt
	now.advance(24 * time.Hour)
	eventually(t, "the broker was asked again", func() error {
		must(t, get(t, c.Namespace, c.Name, c))
		if !checked.Before(c.Status.DefinitionsBackup.CheckedAt) {
			return errors.New("it was not")
		}
		return nil
	})
	if n := len(backupsOf(t, c)); n != 1 {
		t.Errorf("%d backups, though nothing has changed", n)
	}
	for i := range 2 {
		server.AddQueue(broker.Queue{VHost: "orders", Name: fmt.Sprint("more-", i), Type: broker.Quorum, Durable: true})
		now.advance(24 * time.Hour)
		backupsAre(t, c, 2)
	}
	eventually(t, "the oldest is gone", func() error {
		if err := get(t, c.Namespace, first.Name, &corev1.Secret{}); client.IgnoreNotFound(err) != nil || err == nil {
			return errors.Join(errors.New("it is there"), err)
		}
		return nil
	})

	last := backupsAre(t, c, 2)[1]
	again := newCluster(c.Namespace, "again", "4.3", func(c *v1alpha1.WorkloadCluster) {
		c.Spec.DefinitionsFrom = &v1alpha1.DefinitionsSource{SecretRef: &v1alpha1.LocalReference{Name: last.Name}}
	})
	other := startCluster(t, again, brokertest.V4)
	api, err := other.Connector().Connect(other.Target("somebody"))
	must(t, err)
	eventually(t, "the other broker has all", func() error {
		queues, err := api.Queues(t.Context(), "orders")
		if policies := other.Policies("orders"); err == nil && (len(queues) != 3 || len(policies) != 1) {
			err = fmt.Errorf("%+v %+v", queues, policies)
		}
		return err
	})
}

// Before the nodes get another line the definitions are saved, and the upgrade waits for that.
func TestDefinitionsAreSavedBeforeAnUpgrade(t *testing.T) {
	t.Parallel()
	c := newCluster(newNamespace(t), "runtime", "4.2.9")
	must(t, kube.Create(t.Context(), c))
	server := brokertest.New(t, brokertest.V4)
	runs(server, "4.2.9")
	brokers.set(c.Namespace, c.Name, server)
	playKubelet(t, c, server)
	eventually(t, "the cluster is ready", func() error { return ready(t, c) })
	if n := len(backupsOf(t, c)); n != 0 {
		t.Errorf("%d backups of a cluster that nobody changes", n)
	}
	writes.refuse("create", "Secret", c.Namespace)
	edit(t, c, func() { c.Spec.Version = "4.3" })
	clusterSays(t, c, v1alpha1.ConditionReconciled, metav1.ConditionFalse, v1alpha1.ReasonUpgradeWaits, "cannot back up the definitions before this change")
	if image := imageOf(t, c); image != "rabbitmq:4.2.9" {
		t.Errorf("the nodes get %s", image)
	}
	writes.allow(c.Namespace)
	eventually(t, "the nodes get the new version", func() error {
		if image := imageOf(t, c); !strings.HasSuffix(image, ":4.3") {
			return errors.New(image)
		}
		return nil
	})
	backupsAre(t, c, 1)
}
