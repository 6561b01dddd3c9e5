//go:build broker && (!suite || suite_test_broker)

package policy_test

import (
	"crypto/md5"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

var everything = v1alpha1.UserPermissions{Configure: ".*", Write: ".*", Read: ".*"}

// createUser creates a WorkloadUser for both clusters, and waits until it is Ready.
func createUser(t *testing.T, name string, spec v1alpha1.WorkloadUserSpec) *v1alpha1.WorkloadUser {
	t.Helper()
	spec.ClusterSelector = &v1alpha1.ClusterSelector{WorkloadClass: "runtime"}
	u := &v1alpha1.WorkloadUser{ObjectMeta: metav1.ObjectMeta{Namespace: userNamespace, Name: name}, Spec: spec}
	must(t, lab.Kube.Create(t.Context(), u))
	changeUser(t, u, func() {})
	return u
}

func removeUser(t *testing.T, u *v1alpha1.WorkloadUser) {
	must(t, lab.Kube.Delete(t.Context(), u))
	eventually(t, userPatience, func() error {
		return unless(apierrors.IsNotFound(lab.Kube.Get(t.Context(), client.ObjectKeyFromObject(u), u)), "the object exists")
	})
}

// testRevocation has a consumer in each of two vhosts on each broker, and changes the access to one of the vhosts.
func testRevocation(t *testing.T, both map[string]*cluster) {
	u := createUser(t, "reader", v1alpha1.WorkloadUserSpec{Tags: []v1alpha1.UserTag{v1alpha1.TagImpersonator}, VHosts: []v1alpha1.UserVHost{
		{Name: "kept", Create: true, Permissions: everything},
		{Name: "a/changed", Create: true, Permissions: v1alpha1.UserPermissions{Configure: ".*", Read: "^(in)$"}},
	}})
	defer removeUser(t, u)
	password := userSecret(t, "reader-binding")["password"]
	consume := func(c *cluster, vhost string) *amqp.Connection {
		must(t, c.api.PutQueue(t.Context(), broker.Queue{VHost: vhost, Name: "in", Durable: true}))
		connection, err := c.loginAs("reader", password, vhost)
		must(t, err)
		t.Cleanup(func() { connection.Close() })
		channel, err := connection.Channel()
		must(t, err)
		_, err = channel.Consume("in", "", true, false, false, false, nil)
		must(t, err)
		return connection
	}
	for _, step := range []struct {
		name   string
		change func()
		closes []string
	}{
		{"wider permissions", func() { u.Spec.VHosts[1].Permissions.Read = "^(in|more)$" }, nil},
		{"a new tag", func() { u.Spec.Tags = append(u.Spec.Tags, "team:shop") }, nil},
		{"narrower permissions", func() { u.Spec.VHosts[1].Permissions.Read = "^in$" }, []string{"a/changed"}},
		{"a topic permission", func() { u.Spec.VHosts[1].TopicPermissions = []v1alpha1.UserTopicPermission{{Exchange: "amq.topic"}} },
			[]string{"a/changed"}},
		{"the loss of a tag", func() { u.Spec.Tags = u.Spec.Tags[1:] }, []string{"a/changed", "kept"}},
		{"the loss of a vhost", func() { u.Spec.VHosts = u.Spec.VHosts[:1] }, []string{"a/changed"}},
	} {
		open := map[[2]string]*amqp.Connection{}
		for name, c := range both {
			open[[2]string{name, "kept"}], open[[2]string{name, "a/changed"}] = consume(c, "kept"), consume(c, "a/changed")
		}
		changeUser(t, u, step.change)
		for at, connection := range open {
			if slices.Contains(step.closes, at[1]) {
				eventually(t, userPatience, func() error {
					return unless(connection.IsClosed(), fmt.Sprint(step.name, " leaves open ", at))
				})
			} else if _, err := connection.Channel(); err != nil {
				t.Errorf("%s has closed %v: %v", step.name, at, err)
			}
		}
	}
}

func testHashAndNoPassword(t *testing.T, both map[string]*cluster) {
	salted := func(sum []byte) string { return base64.StdEncoding.EncodeToString(append([]byte("salt"), sum...)) }
	old, short, long := md5.Sum([]byte("saltone")), sha256.Sum256([]byte("salttwo")), sha512.Sum512([]byte("saltthree"))
	must(t, lab.Kube.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: userNamespace, Name: "hashes"},
		StringData: map[string]string{"one": salted(old[:]), "two": salted(short[:]), "three": salted(long[:])},
	}))
	hashOf := func(password string) v1alpha1.UserPassword {
		return v1alpha1.UserPassword{HashSecretRef: &v1alpha1.PasswordHashReference{Name: "hashes", Key: password}}
	}
	u := createUser(t, "device", v1alpha1.WorkloadUserSpec{
		Username: "CN=device,O=shop", Password: v1alpha1.UserPassword{None: true},
		VHosts: []v1alpha1.UserVHost{{Name: "devices", Create: true, Permissions: everything}},
	})
	defer removeUser(t, u)
	for _, valid := range []string{"three", "one", "two", "none"} {
		changeUser(t, u, func() {
			if u.Spec.Password = hashOf(valid); valid == "none" {
				u.Spec.Password = v1alpha1.UserPassword{None: true}
			}
		})
		for name, c := range both {
			for _, password := range []string{"one", "two", "three", ""} {
				connection, err := c.loginAs(u.Username(), password, "devices")
				if err == nil {
					must(t, connection.Close())
				}
				if (err == nil) != (password == valid) {
					t.Errorf("%s with the password %s: the login with %q gives %v", name, valid, password, err)
				}
			}
		}
		if published := userSecret(t, "device-binding"); published["username"] != u.Username() || published["password"] != "" {
			t.Errorf("with the password %s, the Secret has %v", valid, published)
		}
	}
}

// testAllVHosts: a monitoring user lists the queues of a vhost that is created later, and cannot read their messages.
func testAllVHosts(t *testing.T, both map[string]*cluster) {
	u := createUser(t, "monitor", v1alpha1.WorkloadUserSpec{
		Tags: []v1alpha1.UserTag{v1alpha1.TagMonitoring, "team:sre"}, AllVHosts: &v1alpha1.UserAllVHosts{},
	})
	defer removeUser(t, u)
	password := userSecret(t, "monitor-binding")["password"]
	for name, c := range both {
		must(t, errors.Join(c.api.PutVHost(t.Context(), "later"),
			c.api.PutQueue(t.Context(), broker.Queue{VHost: "later", Name: "in", Durable: true})))
		api, err := management.NewConnector(management.Options{CallTimeout: userPatience}).Connect(
			broker.Target{Key: name, URL: c.target().URL, Username: "monitor", Password: password})
		must(t, err)
		var connection *amqp.Connection
		eventually(t, userPatience, func() (err error) {
			connection, err = c.loginAs("monitor", password, "later")
			return err
		})
		defer connection.Close()
		if queues, err := api.Queues(t.Context(), "later"); err != nil || len(queues) != 1 {
			t.Errorf("%s: the queues are %v: %v", name, queues, err)
		}
		if me, err := api.WhoAmI(t.Context()); err != nil || !slices.Contains(me.Tags, "team:sre") {
			t.Errorf("%s: the user is %v: %v", name, me, err)
		}
		channel, err := connection.Channel()
		must(t, err)
		_, _, err = channel.Get("in", true)
		if refusal, ok := errors.AsType[*amqp.Error](err); !ok || refusal.Code != amqp.AccessRefused {
			t.Errorf("%s: reading a queue gives %v", name, err)
		}
	}
}

// testProtected changes and deletes a user that the management API of RabbitMQ 4.2 and later protects.
func testProtected(t *testing.T, both map[string]*cluster) {
	u := createUser(t, "tenant", v1alpha1.WorkloadUserSpec{
		Tags: []v1alpha1.UserTag{broker.ProtectedTag}, VHosts: []v1alpha1.UserVHost{{Name: "/", Permissions: everything}},
	})
	changeUser(t, u, func() { u.Spec.Tags = append(u.Spec.Tags, v1alpha1.TagManagement) })
	password := userSecret(t, "tenant-binding")["password"]
	for _, c := range both {
		connection, err := c.loginAs("tenant", password, "/")
		must(t, err)
		must(t, connection.Close())
	}
	removeUser(t, u)
	for name, c := range both {
		if _, err := c.loginAs("tenant", password, "/"); !errors.Is(err, amqp.ErrCredentials) {
			t.Errorf("%s: the deleted user's login gives %v", name, err)
		}
	}
}
