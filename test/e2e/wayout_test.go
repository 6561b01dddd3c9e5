//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"crypto/rand"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// TestTheCureOfALockoutRollsOut: the administrator can log in only from the loopback interface, until the spec changes that. RabbitMQ 3.10
// may have mirrored queues, so there a user restarts the first pod, with the commands of the status.
func TestTheCureOfALockoutRollsOut(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"4.3", "3.10"} {
		t.Run(version, func(t *testing.T) {
			namespace := "e2e-lockout-" + version[:1]
			shareMachine(t, namespace)
			c, r := single(namespace, "orders", version), k.Rabbit(namespace, "orders")
			c.Spec.Replicas, c.Spec.Admin = new(int32(2)), &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: "login"}}
			c.Spec.Config = []v1alpha1.ConfigLine{{Key: "loopback_users.ops", Value: "true"}}
			createAll(t, &corev1.Secret{
				ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "login"},
				StringData: map[string]string{"username": "ops", "password": rand.Text()},
			}, c)
			waitSays(t, r, v1alpha1.ConditionNodesReady, "True", "")
			waitSays(t, r, v1alpha1.ConditionBrokerReachable, "False "+v1alpha1.ReasonAuthFailed, "without effect")

			patch(t, namespace, c.Name, `{"config": [{"key": "loopback_users.ops", "value": "false"}]}`)
			if version == "3.10" {
				waitSays(t, r, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonRollingUpdate, "restart one pod yourself")
				message := kubectlIn(t, namespace, "get", "wlc", c.Name, "-o",
					`jsonpath={.status.conditions[?(@.type=="NodesReady")].message}`)
				for _, command := range strings.Split(message, "kubectl ")[1:] {
					if out, err := k.Kubectl(t.Context(), strings.Fields(strings.TrimSuffix(command, "&& "))...); err != nil {
						t.Fatalf("kubectl %s: %v: %s", command, err, out)
					}
				}
			}
			waitCluster(t, namespace, c.Name)
		})
	}
}

// TestAVolumeThatIgnoresFSGroup uses a hostPath volume, which belongs to root. Its node also imports definitions at boot.
func TestAVolumeThatIgnoresFSGroup(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"4.3", "3.10"} {
		t.Run(version, func(t *testing.T) { ignoresFSGroup(t, "e2e-ownership-"+version[:1], version) })
	}
}

func ignoresFSGroup(t *testing.T, namespace, version string) {
	shareMachine(t, namespace)
	kubectlIn(t, namespace, "label", "namespace", namespace, "--overwrite", "pod-security.kubernetes.io/enforce=baseline")
	c, r := single(namespace, "orders", version), k.Rabbit(namespace, "orders")
	c.Spec.Storage.ClassName = "e2e-" + strings.ToLower(rand.Text())
	volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: c.Spec.Storage.ClassName}, Spec: corev1.PersistentVolumeSpec{
		StorageClassName: c.Spec.Storage.ClassName, Capacity: corev1.ResourceList{corev1.ResourceStorage: c.Spec.Storage.Size},
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{
			Path: "/var/lib/kubelet/" + c.Spec.Storage.ClassName, Type: new(corev1.HostPathDirectoryOrCreate),
		}},
	}}
	createAll(t, volume, importAtBoot(c), c)
	t.Cleanup(func() {
		if err := k.Client.Delete(context.Background(), volume); err != nil {
			t.Error(err)
		}
	})
	waitSays(t, r, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonNodeNotReady, "pod orders-0", "reports: ")
	waitSays(t, r, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonNodeNotReady, "set storage.ownership to InitContainer")

	patch(t, namespace, c.Name, `{"storage": {"ownership": "InitContainer"}}`)
	waitCluster(t, namespace, c.Name)
	eventually(t, time.Minute, "the administrator declares a queue in each imported vhost", func(ctx context.Context) (string, error) {
		for _, vhost := range []string{"loaded", "%2F"} {
			if err := r.Call(ctx, "PUT", "queues/"+vhost+"/probe", map[string]any{"durable": true}, nil); err != nil {
				return err.Error(), nil //nolint:nilerr // It is tried again.
			}
		}
		return "", nil
	})
	declareClassic(t, r, 10, "kept")
	wantBacklog(t, r, 10, "kept")
}

// importAtBoot makes a cluster import two vhosts from the ConfigMap that it returns.
func importAtBoot(c *v1alpha1.WorkloadCluster) *corev1.ConfigMap {
	const name = "boot-definitions"
	source := &corev1.ConfigMapVolumeSource{LocalObjectReference: corev1.LocalObjectReference{Name: name}}
	c.Spec.Pod.Volumes = []v1alpha1.ExtraVolume{{Name: name, ConfigMap: source}}
	c.Spec.Pod.VolumeMounts = []v1alpha1.ExtraMount{{Name: name, MountPath: "/definitions", ReadOnly: true}}
	c.Spec.Config = []v1alpha1.ConfigLine{{Key: "load_definitions", Value: "/definitions/all.json"}}
	return &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: name},
		Data:       map[string]string{"all.json": `{"vhosts": [{"name": "/"}, {"name": "loaded"}]}`},
	}
}

// TestOutsideChangesAreNamed checks on one node that the status names maintenance mode, a Job that a ResourceQuota rejects, and a memory
// limit that was lowered in place. Each subtest leaves the cluster ready.
func TestOutsideChangesAreNamed(t *testing.T) {
	const namespace = "e2e-outside"
	shareMachine(t, namespace)
	c, r := single(namespace, "orders", "4.3"), k.Rabbit(namespace, "orders")
	createAll(t, c)
	waitCluster(t, namespace, c.Name)

	t.Run("quota", func(t *testing.T) {
		kubectlIn(t, namespace, "create", "quota", "one-pod", "--hard=pods=1")
		kubectlIn(t, namespace, "wait", "quota/one-pod", "--for=jsonpath={.status.hard.pods}=1", "--timeout=1m")
		patch(t, namespace, c.Name, `{"plugins": ["rabbitmq_shovel"]}`)
		waitSays(t, r, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonEnablingPlugins, "cannot start", "exceeded quota: one-pod")
		kubectlIn(t, namespace, "delete", "quota", "one-pod")
		waitCluster(t, namespace, c.Name)
	})
	t.Run("resize", func(t *testing.T) {
		resize := func(limit string) {
			kubectlIn(t, namespace, "patch", "pod", "orders-0", "--subresource=resize", "-p",
				`{"spec": {"containers": [{"name": "rabbitmq", "resources": {"limits": {"memory": "`+limit+`"}}}]}}`)
		}
		resize("512Mi")
		waitSays(t, r, v1alpha1.ConditionReady, "False "+v1alpha1.ReasonLimitsOverridden, "set resources.limits.memory to")
		resize("1Gi")
		waitCluster(t, namespace, c.Name)
	})
	t.Run("maintenance", func(t *testing.T) { drainAndRevive(t, r, "orders-0", "if its node was put into maintenance mode") })
}

// TestALimitThatAnEmptyNodeExceeds checks that the status explains the permanent alarm, and that its remedy ends it.
func TestALimitThatAnEmptyNodeExceeds(t *testing.T) {
	r := k.Rabbit("e2e-small", "orders")
	shareMachine(t, r.Namespace)
	c := single(r.Namespace, r.Name, "4.3")
	c.Spec.Resources.Limits.Memory = quantity("256Mi")
	createAll(t, c)
	waitSays(t, r, v1alpha1.ConditionAlarmsClear, "False "+v1alpha1.ReasonAlarm, "raise resources.limits.memory", "144 MiB")
	patch(t, c.Namespace, c.Name, `{"resources": {"limits": {"memory": "320Mi"}}}`)
	waitCluster(t, c.Namespace, c.Name)
}
