//go:build e2e

package e2e_test

import (
	"context"
	"crypto/rand"
	"strings"
	"testing"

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
			t.Parallel()
			namespace := "e2e-lockout-" + version[:1]
			ownNamespace(t, namespace)
			explainFailure(t, namespace)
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

// TestAVolumeThatIgnoresFSGroup uses a hostPath volume, which belongs to root.
func TestAVolumeThatIgnoresFSGroup(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"4.3", "3.10"} {
		t.Run(version, func(t *testing.T) { ignoresFSGroup(t, "e2e-ownership-"+version[:1], version) })
	}
}

func ignoresFSGroup(t *testing.T, namespace, version string) {
	t.Parallel()
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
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
	createAll(t, volume, c)
	t.Cleanup(func() {
		if err := k.Client.Delete(context.Background(), volume); err != nil {
			t.Error(err)
		}
	})
	waitSays(t, r, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonNodeNotReady, "pod orders-0", "reports: ")
	waitSays(t, r, v1alpha1.ConditionNodesReady, "False "+v1alpha1.ReasonNodeNotReady, "set storage.ownership to InitContainer")

	patch(t, namespace, c.Name, `{"storage": {"ownership": "InitContainer"}}`)
	waitCluster(t, namespace, c.Name)
	declareClassic(t, r, 10, "kept")
	wantBacklog(t, r, 10, "kept")
}
