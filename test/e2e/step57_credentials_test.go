//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"maps"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// TestCredentialsFollowTheirSecret: an administrator from somebody else's Secret, whose password rabbitmq.conf cannot hold, is there after
// the first boot; a changed one is brought to the broker; one that somebody changed in the broker, and one whose Secret is lost, are set
// through the node. No pod restarts for any of it, and clients that publish and consume all the while lose nothing.
func TestCredentialsFollowTheirSecret(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"4.3", "3.10"} {
		t.Run("RabbitMQ "+version, func(t *testing.T) {
			namespace := "e2e-credentials-" + strings.ReplaceAll(version, ".", "-")
			shareMachine(t, namespace)
			theirs := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "vault"}}
			theirs.Data = map[string][]byte{"username": []byte("ops team"), "password": []byte(`a # "b" 'c' $(d) ö`)}
			if err := k.Client.Create(t.Context(), theirs); err != nil {
				t.Fatal(err)
			}
			c := single(namespace, "credentials", version)
			c.Spec.Admin = &v1alpha1.AdminSpec{SecretRef: &v1alpha1.LocalSecretReference{Name: theirs.Name}}
			if err := k.Client.Create(t.Context(), c); err != nil {
				t.Fatal(err)
			}
			rabbit := k.Rabbit(namespace, c.Name)
			admin := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: c.Name + "-admin"}}
			follows := func(what string, wanted func() bool) {
				t.Helper()
				eventually(t, patience, what, func(ctx context.Context) (string, error) {
					if err := k.Client.Get(ctx, client.ObjectKeyFromObject(admin), admin); err != nil || !wanted() {
						return "the Secret is not yet as wanted", nil
					}
					object, err := rabbit.Object(ctx)
					return readiness(object, object.Status.Conditions), err
				})
			}
			equal := func() bool {
				return string(admin.Data["username"]) == string(theirs.Data["username"]) && string(admin.Data["password"]) == string(theirs.Data["password"])
			}
			follows("the administrator of the first day is theirs", equal)
			if err := rabbit.Declare(t.Context(), "quorum", "flowing"); err != nil {
				t.Fatal(err)
			}
			traffic := startTraffic(t, rabbit, "flowing")
			before := uids(t, rabbit)
			users := func(want string) {
				t.Helper()
				out, err := k.Exec(t.Context(), namespace, c.Name+"-0", "rabbitmq", "rabbitmqctl", "-q", "list_users", "--no-table-headers")
				if err != nil || strings.TrimSpace(out) != want+"\t[administrator]" {
					t.Errorf("users are %q, %v, want %q alone", out, err, want)
				}
			}
			users("ops team")
			theirs.Data = map[string][]byte{"username": []byte("ops"), "password": []byte(`2. "ö" #`)}
			if err := k.Client.Update(t.Context(), theirs); err != nil {
				t.Fatal(err)
			}
			follows("another user takes its place", equal)
			users("ops")
			if _, err := k.Exec(t.Context(), namespace, c.Name+"-0", "rabbitmq", "rabbitmqctl", "change_password", "ops", "another"); err != nil {
				t.Fatal(err)
			}
			eventually(t, patience, "the refusal is seen", func(ctx context.Context) (string, error) {
				object, err := rabbit.Object(ctx)
				said := condition(object, object.Status.Conditions, v1alpha1.ConditionBrokerReachable)
				if strings.Contains(said, v1alpha1.ReasonAuthFailed) {
					said = ""
				}
				return said, err
			})
			follows("the Secret's password is set through the node", equal)
			patch(t, namespace, c.Name, `{"admin":{"secretRef":null,"rotation":"1"}}`)
			second := string(theirs.Data["password"])
			follows("a password of Warren's own", func() bool { return string(admin.Data["password"]) != second })
			lost := string(admin.Data["password"])
			if err := k.Client.Delete(t.Context(), admin); err != nil {
				t.Fatal(err)
			}
			follows("a lost Secret is made anew, and its password set", func() bool { return string(admin.Data["password"]) != lost })
			if after := uids(t, rabbit); !maps.Equal(before, after) {
				t.Errorf("pods were %v and are %v", before, after)
			}
			t.Logf("longest time without a confirm while credentials changed: %.1f s", traffic.LongestPause().Seconds())
			if _, err := k.Kubectl(t.Context(), "delete", "pod", "-n", namespace, c.Name+"-0"); err != nil {
				t.Fatal(err)
			}
			follows("the node starts with what its Secret has", func() bool { return true })
			traffic.finish(t)
		})
	}
}
