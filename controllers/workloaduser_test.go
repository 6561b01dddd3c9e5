//go:build api

package controllers_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func newWorkloadUser(namespace, name string, c *v1alpha1.WorkloadCluster, edits ...func(*v1alpha1.WorkloadUser)) *v1alpha1.WorkloadUser {
	u := &v1alpha1.WorkloadUser{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name}, Spec: v1alpha1.WorkloadUserSpec{
		ClusterRef: &v1alpha1.PolicyClusterReference{Namespace: c.Namespace, Name: c.Name},
		VHosts:     []v1alpha1.UserVHost{{Name: "orders", Create: true, Permissions: v1alpha1.UserPermissions{Read: ".*"}}},
	}}
	for _, e := range edits {
		e(u)
	}
	return u
}

// userIs waits for the reason of Ready at the current generation.
func userIs(t *testing.T, u *v1alpha1.WorkloadUser, reason string) {
	t.Helper()
	eventually(t, u.Name+" is "+reason, func() error {
		must(t, get(t, u.Namespace, u.Name, u))
		if u.Status.ObservedGeneration != u.Generation || !slices.ContainsFunc(u.Status.Conditions, func(c metav1.Condition) bool {
			return c.Type == v1alpha1.ConditionReady && c.Reason == reason && (c.Status == metav1.ConditionTrue) == (reason == v1alpha1.ReasonReady)
		}) {
			return fmt.Errorf("the status is %+v", u.Status)
		}
		return nil
	})
}

func deleteUser(t *testing.T, u *v1alpha1.WorkloadUser) {
	t.Helper()
	must(t, client.IgnoreNotFound(kube.Delete(t.Context(), u)))
	eventually(t, u.Name+" is gone", func() error {
		if err := get(t, u.Namespace, u.Name, u); !apierrors.IsNotFound(err) {
			return errors.Join(err, fmt.Errorf("the status is %+v", u.Status))
		}
		return nil
	})
}

func loginOn(t *testing.T, server *brokertest.Server, name string) broker.Login {
	t.Helper()
	all, err := admin(t, server).Logins(t.Context())
	must(t, err)
	return all[name]
}

// publishedIsOn returns the password of a Secret, after it has checked that the brokers have it.
func publishedIsOn(t *testing.T, namespace, name string, servers ...*brokertest.Server) string {
	t.Helper()
	var secret corev1.Secret
	eventually(t, "the brokers have the login of "+name, func() error {
		must(t, get(t, namespace, name, &secret))
		for _, server := range servers {
			if !definitions.IsHashOf(string(secret.Data["password"]), loginOn(t, server, string(secret.Data["username"])).Hash) {
				return errors.New("the password differs")
			}
		}
		return nil
	})
	return string(secret.Data["password"])
}

func oneNodeCluster(namespace, name string) *v1alpha1.WorkloadCluster {
	return newCluster(namespace, name, "4.3", func(c *v1alpha1.WorkloadCluster) { c.Spec.Replicas = ptr(int32(1)) })
}

func TestWorkloadUserSchema(t *testing.T) {
	t.Parallel()
	type user = *v1alpha1.WorkloadUser
	c := oneNodeCluster(newNamespace(t), "absent")
	topics := func(exchanges ...string) func(user) {
		return func(u user) {
			for _, exchange := range exchanges {
				u.Spec.VHosts[0].TopicPermissions = append(u.Spec.VHosts[0].TopicPermissions, v1alpha1.UserTopicPermission{Exchange: exchange})
			}
		}
	}
	for _, one := range []refusal[user]{
		{"valid", topics("events"), ""},
		{"no cluster", func(u user) { u.Spec.ClusterRef = nil }, "exactly one of"},
		{"two clusters", func(u user) { u.Spec.ClusterSelector = &v1alpha1.ClusterSelector{WorkloadClass: "a"} }, "exactly one of"},
		{"long name", func(u user) { u.Name = strings.Repeat("a", 64) }, "at most 63"},
		{"reserved name", func(u user) { u.Name = "warren-x" }, "reserved"},
		{"reserved username", func(u user) { u.Spec.Username = "warren" }, "reserved"},
		{"reserved name with a username", func(u user) { u.Name, u.Spec.Username = "warren", "warrens" }, ""},
		{"line break", func(u user) { u.Spec.Username = "a\n" }, "spec.username"},
		{"username of dots", func(u user) { u.Spec.Username = ".." }, "cannot address"},
		{"vhost of dots", func(u user) { u.Spec.VHosts[0].Name = "." }, "cannot address"},
		{"exchange of dots", topics(".."), "cannot address"},
		{"exchange twice", topics("a", "a"), "Duplicate"},
		{"two tags in one", func(u user) { u.Spec.Tags = []v1alpha1.UserTag{"management,administrator"} }, "spec.tags"},
		{"no connections", func(u user) { u.Spec.Limits.MaxConnections = ptr(int32(0)) }, "maxConnections"},
		{"rotation of a Secret", func(u user) {
			u.Spec.Password = v1alpha1.UserPassword{Rotation: "1", SecretRef: &v1alpha1.PasswordReference{Name: "a"}}
		}, "change that Secret"},
		{"custom tags", func(u user) { u.Spec.Tags = []v1alpha1.UserTag{"team:shop", "A/b_c.d"} }, ""},
		{"a tag that the broker would trim", func(u user) { u.Spec.Tags = []v1alpha1.UserTag{" administrator"} }, "spec.tags"},
		{"the marker of another object", func(u user) { u.Spec.Tags = []v1alpha1.UserTag{"warren-user:a/b"} }, "reserved"},
		{"a hash", func(u user) { u.Spec.Password.HashSecretRef = &v1alpha1.PasswordHashReference{Name: "a"} }, ""},
		{"rotation of a hash", func(u user) {
			u.Spec.Password = v1alpha1.UserPassword{Rotation: "1", HashSecretRef: &v1alpha1.PasswordHashReference{Name: "a"}}
		}, "hashSecretRef cannot be combined"},
		{"rotation of no password", func(u user) { u.Spec.Password = v1alpha1.UserPassword{Rotation: "1", None: true} }, "none cannot be"},
		{"topology without a password", func(u user) {
			u.Spec.TopologyOperatorSecret, u.Spec.Tags, u.Spec.Password.None = true, []v1alpha1.UserTag{v1alpha1.TagManagement}, true
		}, "needs the password itself"},
		{"topology with a custom tag", func(u user) {
			u.Spec.TopologyOperatorSecret, u.Spec.Tags = true, []v1alpha1.UserTag{"team"}
		}, "add the tag management"},
		{"topology without a tag", func(u user) { u.Spec.TopologyOperatorSecret = true }, "add the tag management"},
	} {
		t.Run(one.name, func(t *testing.T) {
			check(t, one.says, kube.Create(t.Context(), newWorkloadUser(c.Namespace, "app", c, one.edit), client.DryRunAll))
		})
	}
	u := newWorkloadUser(c.Namespace, "app", c)
	must(t, kube.Create(t.Context(), u))
	check(t, "immutable", kube.Patch(t.Context(), u, client.RawPatch(types.MergePatchType, []byte(`{"spec":{"username":"b"}}`)), client.DryRunAll))
	userIs(t, u, v1alpha1.ReasonClusterNotFound)
	deleteUser(t, u)
}

func TestAWorkloadUserOnSeveralClusters(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	a, b := oneNodeCluster(namespace, "a"), oneNodeCluster(namespace, "b")
	one, two := startCluster(t, a, brokertest.V4), startCluster(t, b, brokertest.V4)
	u := newWorkloadUser(namespace, "app", a, func(u *v1alpha1.WorkloadUser) {
		u.Spec.ClusterRef, u.Spec.ClusterSelector = nil, &v1alpha1.ClusterSelector{WorkloadClass: "runtime"}
		u.Spec.Tags, u.Spec.TopologyOperatorSecret = []v1alpha1.UserTag{v1alpha1.TagManagement}, true
		u.Spec.VHosts[0].TopicPermissions = []v1alpha1.UserTopicPermission{{Exchange: "events"}}
	})
	must(t, kube.Create(t.Context(), u))
	userIs(t, u, v1alpha1.ReasonExchangeNotFound)
	if login := loginOn(t, one, "app"); len(login.Permissions) > 0 {
		t.Errorf("the user has access without its topic permission: %+v", login)
	}
	edit(t, u, func() { u.Spec.VHosts[0].TopicPermissions[0].CreateExchange = true })
	userIs(t, u, v1alpha1.ReasonReady)
	first := publishedIsOn(t, namespace, u.Status.Binding.Name, one, two)

	edit(t, u, func() { u.Spec.Password.Rotation = "2" })
	userIs(t, u, v1alpha1.ReasonReady)
	second := publishedIsOn(t, namespace, "app-binding", one, two)
	if second == first || publishedIsOn(t, namespace, "app.a-binding", one) != second || publishedIsOn(t, namespace, "app.b-topology", two) != second {
		t.Error("the rotation has not reached every Secret")
	}
	must(t, admin(t, two).PutUser(t.Context(), broker.User{Name: "app", Password: "by hand"}))
	publishedIsOn(t, namespace, "app-binding", two)
	eventually(t, "the drift is reported", func() error { return hasEvent(t, namespace, "app", "DriftCorrected") })

	// A restore: the object returns with a new UID and without status.
	brokerWrites := one.Writes() + two.Writes()
	edit(t, u, func() { u.Annotations = map[string]string{v1alpha1.AnnotationOrphan: "true"} })
	deleteUser(t, u)
	u = &v1alpha1.WorkloadUser{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "app"}, Spec: u.Spec}
	must(t, kube.Create(t.Context(), u))
	userIs(t, u, v1alpha1.ReasonReady)
	kubeWrites := len(writes.of(namespace))
	throughout(t, "nothing is written", func() error {
		if n, more := one.Writes()+two.Writes()-brokerWrites, writes.of(namespace)[kubeWrites:]; n > 0 || len(more) > 0 {
			return fmt.Errorf("%d writes to the brokers, and %v", n, more)
		}
		return nil
	})

	edit(t, u, func() { u.Spec.ClusterSelector, u.Spec.ClusterRef = nil, &v1alpha1.PolicyClusterReference{Name: "a"} })
	userIs(t, u, v1alpha1.ReasonReady)
	if err := get(t, namespace, "app.b-topology", &corev1.Secret{}); !apierrors.IsNotFound(err) || loginOn(t, two, "app").Hash != "" {
		t.Errorf("the cluster that was left has the user, or a Secret: %v", err)
	}

	one.Unavailable(true)
	must(t, kube.Delete(t.Context(), u))
	eventually(t, "the deletion is blocked", func() error {
		must(t, get(t, namespace, "app", u))
		return conditionIs(u.Status.Conditions, v1alpha1.ConditionDeletionBlocked, metav1.ConditionTrue, v1alpha1.ReasonPending)
	})
	one.Unavailable(false)
	deleteUser(t, u)
	if vhosts, err := admin(t, one).VHosts(t.Context()); err != nil || !slices.Contains(vhosts, "orders") || loginOn(t, one, "app").Hash != "" {
		t.Errorf("the user is left, or its vhost is gone: %v, %v", vhosts, err)
	}
}

func TestAWorkloadUserThatIsPartlyBlocked(t *testing.T) {
	t.Parallel()
	c, team := oneNodeCluster(newNamespace(t), "runtime"), newNamespace(t)
	c.Spec.Access.UserNamespaces, c.Spec.Access.PolicyNamespaces = []string{team}, []string{team}
	server := startCluster(t, c, brokertest.V4)
	u := newWorkloadUser(team, "app", c, func(u *v1alpha1.WorkloadUser) {
		u.Spec.Tags, u.Spec.TopologyOperatorSecret = []v1alpha1.UserTag{v1alpha1.TagPolicymaker}, true
	})
	must(t, kube.Create(t.Context(), u))
	userIs(t, u, v1alpha1.ReasonReady)
	first := publishedIsOn(t, team, "app-binding", server)

	var secret corev1.Secret
	must(t, get(t, team, "app-topology", &secret))
	edit(t, &secret, func() { secret.Immutable = ptr(true) })
	edit(t, u, func() { u.Spec.Password.Rotation = "2" })
	userIs(t, u, v1alpha1.ReasonApplyFailed)
	if publishedIsOn(t, team, "app-binding", server) == first {
		t.Error("the password was not rotated")
	}

	edit(t, c, func() { c.Spec.Access.PolicyNamespaces = nil })
	userIs(t, u, v1alpha1.ReasonTagNotAllowed)
	if tags := loginOn(t, server, "app").Tags; slices.Contains(tags, "policymaker") {
		t.Errorf("the tag outlives the grant: %v", tags)
	}

	edit(t, u, func() { u.Spec.Paused, u.Spec.DeletionPolicy = true, v1alpha1.RetainOnDelete })
	deleteUser(t, u)
	var kept corev1.Secret
	if must(t, get(t, team, "app-binding", &kept)); len(kept.OwnerReferences) > 0 {
		t.Errorf("the retained Secret will be collected: %v", kept.OwnerReferences)
	}
	publishedIsOn(t, team, "app-binding", server)
}

func TestAWorkloadUserFromAnotherNamespace(t *testing.T) {
	t.Parallel()
	c, team := oneNodeCluster(newNamespace(t), "runtime"), newNamespace(t)
	c.Spec.Access = v1alpha1.AccessSpec{PolicyNamespaces: []string{team}, MigrationNamespaces: []string{team}}
	server := startCluster(t, c, brokertest.V4)
	must(t, admin(t, server).PutUser(t.Context(), broker.User{Name: "shop", Password: "theirs"}))
	u := newWorkloadUser(team, "shop", c, func(u *v1alpha1.WorkloadUser) {
		u.Spec.Tags, u.Spec.Adopt, u.Spec.DeletionPolicy = []v1alpha1.UserTag{v1alpha1.TagAdministrator}, true, v1alpha1.RetainOnDelete
	})
	before := server.Writes()
	must(t, kube.Create(t.Context(), u))
	userIs(t, u, v1alpha1.ReasonClusterNotFound)
	edit(t, c, func() { c.Spec.Access.UserNamespaces = []string{team} })
	userIs(t, u, v1alpha1.ReasonTagNotAllowed)
	edit(t, u, func() { u.Spec.Tags = nil })
	userIs(t, u, v1alpha1.ReasonForeignUser)
	must(t, conditionIs(u.Status.Conditions, v1alpha1.ConditionStalled, metav1.ConditionTrue, v1alpha1.ReasonForeignUser))
	edit(t, u, func() { u.Spec.Password.SecretRef = &v1alpha1.PasswordReference{Name: "login"} })
	userIs(t, u, v1alpha1.ReasonSecretMissing)
	if n := server.Writes() - before; n > 0 {
		t.Errorf("%d writes before the object was accepted", n)
	}
	must(t, kube.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: team, Name: "login"}, StringData: map[string]string{"password": "theirs"},
	}))
	userIs(t, u, v1alpha1.ReasonReady)

	// Neither a second object nor the cluster's definitions take the user.
	rival := newWorkloadUser(c.Namespace, "shop", c, func(u *v1alpha1.WorkloadUser) { u.Spec.Adopt = true })
	must(t, kube.Create(t.Context(), rival))
	userIs(t, rival, v1alpha1.ReasonOtherWorkloadUser)
	deleteUser(t, rival)
	must(t, kube.Create(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: "old"},
		StringData: map[string]string{"definitions.json": `{"users":[{"name":"shop","password":"imported","tags":""}],"vhosts":[{"name":"new"}]}`}}))
	edit(t, c, func() {
		c.Spec.DefinitionsFrom = &v1alpha1.DefinitionsSource{SecretRef: &v1alpha1.LocalReference{Name: "old"}}
	})
	definitionsSay(t, c, metav1.ConditionTrue, v1alpha1.ReasonAsExpected)
	if hasEvent(t, c.Namespace, "shop", "UserKept") == nil {
		t.Error("an object that owned nothing reports that it kept the user")
	}
	if !definitions.IsHashOf("theirs", loginOn(t, server, "shop").Hash) || hasEvent(t, team, "shop", "DriftCorrected") == nil {
		t.Error("the user was overwritten")
	}

	edit(t, c, func() { c.Spec.Access.UserNamespaces, c.Spec.DefinitionsFrom = nil, nil })
	userIs(t, u, v1alpha1.ReasonClusterNotFound)
	if login := loginOn(t, server, "shop"); login.Hash != "" {
		t.Errorf("the user outlives the grant: %+v", login)
	}
}

func TestAProtectedUserIsRotatedAndRevoked(t *testing.T) {
	t.Parallel()
	c, team := oneNodeCluster(newNamespace(t), "runtime"), newNamespace(t)
	c.Spec.Access.UserNamespaces = []string{team}
	server := startCluster(t, c, brokertest.V4)
	must(t, admin(t, server).PutUser(t.Context(), broker.User{Name: "theirs", Password: "theirs", Tags: []string{broker.ProtectedTag}}))
	adopter := newWorkloadUser(c.Namespace, "theirs", c, func(u *v1alpha1.WorkloadUser) { u.Spec.Adopt = true })
	u := newWorkloadUser(team, "shop", c, func(u *v1alpha1.WorkloadUser) { u.Spec.Tags = []v1alpha1.UserTag{broker.ProtectedTag} })
	must(t, errors.Join(kube.Create(t.Context(), adopter), kube.Create(t.Context(), u)))
	userIs(t, adopter, v1alpha1.ReasonForeignUser)
	userIs(t, u, v1alpha1.ReasonReady)

	edit(t, u, func() { u.Spec.Password.None = true })
	userIs(t, u, v1alpha1.ReasonReady)
	if login := loginOn(t, server, "shop"); login.Hash != "" || !login.Protected() {
		t.Errorf("after the password was removed, the user is %+v", login)
	}
	edit(t, c, func() { c.Spec.Access.UserNamespaces = nil })
	userIs(t, u, v1alpha1.ReasonClusterNotFound)
	if login := loginOn(t, server, "shop"); len(login.Tags) > 0 {
		t.Errorf("the user outlives the grant: %+v", login)
	}
}

// An operator that was killed after it had revoked access left only the record in the status.
func TestARecordedRevocationClosesConnections(t *testing.T) {
	t.Parallel()
	c := oneNodeCluster(newNamespace(t), "a")
	server := startCluster(t, c, brokertest.V4)
	var closed atomic.Int32
	server.Clients("app", "orders", func() { closed.Add(1) })
	u := newWorkloadUser(c.Namespace, "app", c)
	must(t, kube.Create(t.Context(), u))
	userIs(t, u, v1alpha1.ReasonReady)
	if n := closed.Load(); n > 0 {
		t.Fatalf("a new user was disconnected %d times", n)
	}
	editStatus(t, u, func() {
		u.Status.Revocations = []v1alpha1.UserRevocation{{Cluster: c.Namespace + "/a", VHosts: []string{"orders"}}}
	})
	eventually(t, "the connections are closed", func() error {
		if must(t, get(t, u.Namespace, u.Name, u)); closed.Load() == 0 || len(u.Status.Revocations) > 0 {
			return fmt.Errorf("closed %d times, and the status is %+v", closed.Load(), u.Status)
		}
		return hasEvent(t, u.Namespace, u.Name, "ConnectionsClosed")
	})

	closed.Store(0)
	must(t, admin(t, server).PermitAll(t.Context(), "app", "orders"))
	eventually(t, "access that was granted by hand is revoked", func() error {
		if closed.Load() == 0 {
			return errors.New("the connections are open")
		}
		return hasEvent(t, u.Namespace, u.Name, "DriftCorrected")
	})
	deleteUser(t, u)
}

// The status records a copy that a split has made. The copy stays after clusterRef has named its cluster, and then another one.
func TestACopiedUserSurvivesChangesOfClusterRef(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	source, target := oneNodeCluster(namespace, "source"), oneNodeCluster(namespace, "target")
	startCluster(t, source, brokertest.V4)
	server := startCluster(t, target, brokertest.V4)
	u := newWorkloadUser(namespace, "app", source)
	must(t, kube.Create(t.Context(), u))
	userIs(t, u, v1alpha1.ReasonReady)
	editStatus(t, u, func() {
		u.Status.Clusters = append(u.Status.Clusters, v1alpha1.ClusterUserStatus{
			Cluster: namespace + "/target", OwnedIn: string(target.UID), Copied: true, Reason: v1alpha1.ReasonPending})
	})
	publishedIsOn(t, namespace, "app-binding", server)
	for _, name := range []string{"target", "source"} {
		edit(t, u, func() { u.Spec.ClusterRef.Name = name })
		userIs(t, u, v1alpha1.ReasonReady)
		if loginOn(t, server, "app").Hash == "" {
			t.Fatalf("the copy is deleted after clusterRef has changed to %s: the status is %+v", name, u.Status)
		}
	}
	deleteUser(t, u)
}
