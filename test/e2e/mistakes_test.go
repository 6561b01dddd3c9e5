//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"cmp"
	"context"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/cluster"
)

// TestEveryMistakeHasAWayBack makes and corrects four mistakes in one cluster, whose messages must survive. MISTAKES lists the clusters,
// each as VERSIONxNODES.
func TestEveryMistakeHasAWayBack(t *testing.T) {
	t.Parallel()
	for _, shape := range strings.Fields(cmp.Or(os.Getenv("MISTAKES"), "4.3x3 4.1x1 3.13x1")) {
		version, count, _ := strings.Cut(shape, "x")
		nodes, err := strconv.ParseInt(count, 10, 32)
		if err != nil {
			t.Fatal(err)
		}
		if err := k.HaveRabbitMQ(t.Context(), version); err != nil {
			t.Fatal(err)
		}

		t.Run(shape, func(t *testing.T) {
			c := single("e2e-mistakes-"+strings.ReplaceAll(shape, ".", "-"), "orders", version)
			c.Spec.Replicas = new(int32(nodes))
			c.Spec.Plugins = append(c.Spec.Plugins, "rabbitmq_shovel")
			makeMistakes(t, c)
		})
	}
}

// TestMoreMemoryArrivesWhileAVersionIsRefused asks for a downgrade and for more memory in one edit.
func TestMoreMemoryArrivesWhileAVersionIsRefused(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"4.3", "4.1", "3.13"} {
		if err := k.HaveRabbitMQ(t.Context(), version); err != nil {
			t.Fatal(err)
		}

		t.Run(version, func(t *testing.T) {
			downgradeWithMoreMemory(t, version)
		})
	}
}

func downgradeWithMoreMemory(t *testing.T, version string) {
	const backlog = 50
	c := single("e2e-downgrade-"+strings.ReplaceAll(version, ".", "-"), "orders", version)
	shareMachine(t, c.Namespace)
	createAll(t, c)
	waitCluster(t, c.Namespace, c.Name)
	r := k.Rabbit(c.Namespace, c.Name)
	declareClassic(t, r, backlog, "classic")

	patch(t, r.Namespace, r.Name, `{"version": "3.12", "resources": {"limits": {"memory": "1100Mi"}}}`)
	waitSays(t, r, v1alpha1.ConditionReady, "False "+v1alpha1.ReasonUpgradeRefused, "Other edits are applied")
	awaitMemoryLimit(t, r, "1100Mi")

	before := brokerPods(t, r)
	patch(t, r.Namespace, r.Name, `{"version": %q}`, version)
	waitCluster(t, r.Namespace, r.Name)
	wantSamePods(t, before, r)
	wantBacklog(t, r, backlog, "classic")
}

func makeMistakes(t *testing.T, c *v1alpha1.WorkloadCluster) {
	const backlog = 50
	shareMachine(t, c.Namespace)
	r := k.Rabbit(c.Namespace, c.Name)

	misspellStorageClass(t, r, c)

	declareClassic(t, r, backlog, "classic")
	if err := r.Declare(t.Context(), "quorum", "quorum", "outbox", "inbox"); err != nil {
		t.Fatal(err)
	}
	publish(t, r, "quorum", backlog)

	// RabbitMQ encrypts the URIs of a running shovel with the cookie.
	shovel := map[string]string{"src-uri": "amqp://", "src-queue": "outbox", "dest-uri": "amqp://", "dest-queue": "inbox"}
	if err := r.Call(t.Context(), "PUT", "parameters/shovel/%2F/own", map[string]map[string]string{"value": shovel}, nil); err != nil {
		t.Fatal(err)
	}

	// The next mistake is made and corrected while this one lasts, so that one rolling update serves both.
	patch(t, r.Namespace, r.Name, `{"storage": {"size": "2Gi"}}`)
	waitSays(t, r, v1alpha1.ConditionReady, "False "+v1alpha1.ReasonGrowthRefused, "Revert storage.size")
	misspellConfigMap(t, r)
	patch(t, r.Namespace, r.Name, `{"storage": {"size": "1Gi"}}`)
	waitCluster(t, r.Namespace, r.Name)

	loseCookie(t, r)

	publish(t, r, "outbox", backlog)
	wantBacklog(t, r, backlog, "classic", "quorum", "inbox")
}

// misspellStorageClass creates the cluster. It changes the class first by deleting and reapplying, and then by an edit.
func misspellStorageClass(t *testing.T, r *cluster.Rabbit, c *v1alpha1.WorkloadCluster) {
	first := c.DeepCopy()
	first.Spec.Storage.ClassName = "first-typo"
	first.Spec.Storage.DeletionPolicy = v1alpha1.RetainOnDelete
	createAll(t, first)
	waitSays(t, r, v1alpha1.ConditionReady, "False "+v1alpha1.ReasonUnschedulable)
	deleteCluster(t, first)

	c.Spec.Storage.ClassName = "second-typo"
	createAll(t, c)
	waitSays(t, r, v1alpha1.ConditionReady, "False "+v1alpha1.ReasonUnschedulable, "second-typo")

	patch(t, r.Namespace, r.Name, `{"storage": {"className": null}}`)
	waitCluster(t, r.Namespace, r.Name)
}

// misspellConfigMap misspells its name, which stops no node, and then its key, which leaves a pod that cannot start.
func misspellConfigMap(t *testing.T, r *cluster.Rabbit) {
	const mount = `{"resources": {"limits": {"memory": "1100Mi"}}, "pod": {"volumeMounts": [{"name": "extra", "mountPath": "/extra"}],
		"volumes": [{"name": "extra", "configMap": {"name": %q, "items": [{"key": %q, "path": "file"}]}}]}}`
	kubectlIn(t, r.Namespace, "create", "configmap", "extra", "--from-literal=key=value")
	before := brokerPods(t, r)

	patch(t, r.Namespace, r.Name, mount, "typo", "key")
	waitSays(t, r, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonSourceMissing, "typo", "it keeps running")
	wantSamePods(t, before, r)

	patch(t, r.Namespace, r.Name, mount, "extra", "typo")
	waitSays(t, r, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonNodeNotReady, "has not started", "typo")

	patch(t, r.Namespace, r.Name, mount, "extra", "key")
	awaitMemoryLimit(t, r, "1100Mi")
}

// awaitMemoryLimit waits for the rolling update of a cluster that is not Ready for another reason.
func awaitMemoryLimit(t *testing.T, r *cluster.Rabbit, want string) {
	t.Helper()
	eventually(t, 5*time.Minute, "the edit has rolled out", func(ctx context.Context) (string, error) {
		object, err := r.Object(ctx)
		if said := condition(object, object.Status.Conditions, v1alpha1.ConditionNodesReady); !strings.HasPrefix(said, "True") {
			return said, err
		}
		return "", err
	})
	for pod := range uids(t, r) {
		limit := kubectlIn(t, r.Namespace, "get", "pod", pod, "-o", "jsonpath={.spec.containers[0].resources.limits.memory}")
		if limit != want {
			t.Errorf("pod %s has a memory limit of %s", pod, limit)
		}
	}
}

// loseCookie deletes the Secret twice, and runs each of the two commands that the status advises.
func loseCookie(t *testing.T, r *cluster.Rabbit) {
	secret := r.Name + "-erlang-cookie"
	cookie := func() string { return kubectlIn(t, r.Namespace, "get", "secret", secret, "-o", "jsonpath={.data}") }
	followAdvice := func(index int) {
		kubectlIn(t, r.Namespace, "delete", "secret", secret)
		waitSays(t, r, v1alpha1.ConditionReady, "False "+v1alpha1.ReasonSecretMissing, "delete pod")
		message := kubectlIn(t, r.Namespace, "get", "wlc", r.Name, "-o", `jsonpath={.status.conditions[?(@.type=="Reconciled")].message}`)
		runPrinted(t, strings.Split(message, "`")[2*index+1], "")
		waitCluster(t, r.Namespace, r.Name)
	}
	original := cookie()
	before := brokerPods(t, r)

	followAdvice(0)
	wantSamePods(t, before, r)
	if cookie() != original {
		t.Error("the restored cookie is not that of the nodes")
	}

	followAdvice(1)
	if cookie() == original {
		t.Error("the cookie was not replaced")
	}
}
