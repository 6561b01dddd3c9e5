//go:build broker && (!suite || suite_test_broker)

package policy_test

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/operator"
)

const (
	userNamespace = "users"
	userPatience  = 2 * time.Minute
)

// One WorkloadUser gives an application the same login on RabbitMQ 3.10 and 4.3. Clients check what it can do.
func TestAWorkloadUserOnRealBrokers(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	both, program := userClustersIn(t, userNamespace)
	t.Run("revocation", func(t *testing.T) { testRevocation(t, both) })
	t.Run("without a known password", func(t *testing.T) { testHashAndNoPassword(t, both) })
	t.Run("protected", func(t *testing.T) { testProtected(t, both) })
	t.Run("all vhosts", func(t *testing.T) { testAllVHosts(t, both) })
	u := &v1alpha1.WorkloadUser{ObjectMeta: metav1.ObjectMeta{Namespace: userNamespace, Name: "shop"}, Spec: v1alpha1.WorkloadUserSpec{
		ClusterSelector: &v1alpha1.ClusterSelector{WorkloadClass: "runtime"}, TopologyOperatorSecret: true,
		Tags:   []v1alpha1.UserTag{v1alpha1.TagManagement},
		Limits: v1alpha1.WorkloadUserLimits{MaxConnections: new(int32(20)), MaxChannels: new(int32(50))},
		VHosts: []v1alpha1.UserVHost{{
			Name: "a/orders", Create: true,
			Permissions:      v1alpha1.UserPermissions{Configure: `^shop\.`, Write: `^events$`},
			TopicPermissions: []v1alpha1.UserTopicPermission{{Exchange: "events", Write: `^order\.`, CreateExchange: true}},
		}},
	}}
	must(t, lab.Kube.Create(ctx, u))
	changeUser(t, u, func() {})
	first := userSecret(t, "shop-binding")["password"]
	must(t, both["old"].api.PutExchange(ctx, broker.Exchange{VHost: "a/orders", Name: "events", Type: "topic", Durable: true}))
	for _, c := range both {
		eventually(t, userPatience, func() error { return c.grantsExactly(first) })
	}

	t.Log("drift")
	for _, c := range both {
		must(t, errors.Join(
			c.api.PutPermission(ctx, "shop", broker.Permission{VHost: "/", Configure: ".*"}),
			c.api.PermitAll(ctx, "shop", "a/orders"),
			c.api.PutTopicPermission(ctx, "shop", broker.TopicPermission{VHost: "a/orders", Exchange: "events", Write: "^refund"}),
			c.api.PutLimit(ctx, broker.Limit{OfUser: true, Of: "shop", Name: broker.MaxChannels, Value: 0}),
			c.api.PutUser(ctx, broker.User{Name: "shop", Password: "by hand", Tags: []string{broker.Administrator}}),
		))
		eventually(t, userPatience, func() error { return c.grantsExactly(first) })
	}

	t.Log("rotation")
	var open []*amqp.Connection
	for _, c := range both {
		connection, err := c.login(first, "a/orders")
		must(t, err)
		defer connection.Close()
		open = append(open, connection)
	}
	changeUser(t, u, func() { u.Spec.Password.Rotation = "2" })
	second := userSecret(t, "shop-binding")["password"]
	for name, c := range both {
		eventually(t, userPatience, func() error { return c.grantsExactly(second) })
		if _, err := c.login(first, "a/orders"); !errors.Is(err, amqp.ErrCredentials) {
			t.Errorf("%s: the previous password gives %v", name, err)
		}
		topology := userSecret(t, "shop."+name+"-topology")
		api, err := management.NewConnector(management.Options{CallTimeout: time.Minute}).Connect(
			broker.Target{Key: name, URL: c.target().URL, Username: topology["username"], Password: topology["password"]})
		must(t, err)
		must(t, api.PutQueue(ctx, broker.Queue{VHost: "a/orders", Name: "shop.declared", Durable: true}))
		if _, err := api.Users(ctx); broker.KindOf(err) != broker.Unauthorized {
			t.Errorf("%s: the user is an administrator: %v", name, err)
		}
	}

	t.Log("limits")
	changeUser(t, u, func() { u.Spec.Limits = v1alpha1.WorkloadUserLimits{MaxConnections: new(int32(1))} })
	for name, c := range both {
		if _, err := c.login(second, "a/orders"); err == nil {
			t.Errorf("%s: a connection beyond the limit is open", name)
		}
	}

	t.Log("steady state")
	count := func(name string, labels map[string]string) float64 {
		n, err := program.Sum(ctx, name, labels)
		must(t, err)
		return n
	}
	reconciles := func() float64 {
		return count("controller_runtime_reconcile_total", map[string]string{"controller": "workloaduser"})
	}
	written := func() string {
		n, err := program.Requests(ctx, "PUT", "POST", "DELETE")
		must(t, err)
		var secret corev1.Secret
		must(t, lab.Kube.Get(ctx, client.ObjectKey{Namespace: userNamespace, Name: "shop-binding"}, &secret))
		must(t, lab.Kube.Get(ctx, client.ObjectKeyFromObject(u), u))
		return fmt.Sprintf("%v broker writes, versions %s and %s", n, u.ResourceVersion, secret.ResourceVersion)
	}
	before, began := written(), reconciles()
	eventually(t, userPatience, func() error { return unless(reconciles() >= began+5, "too few reconciles") })
	if after := written(); after != before {
		t.Errorf("before: %s; after: %s", before, after)
	}

	t.Log("deletion")
	if slices.ContainsFunc(open, (*amqp.Connection).IsClosed) {
		t.Error("the rotation has closed a connection")
	}
	must(t, lab.Kube.Delete(ctx, u))
	eventually(t, userPatience, func() error {
		return errors.Join(unless(apierrors.IsNotFound(lab.Kube.Get(ctx, client.ObjectKeyFromObject(u), u)), "the object exists"),
			unless(open[0].IsClosed() && open[1].IsClosed(), "a connection is open"))
	})
	for name, c := range both {
		if _, err := c.login(second, "a/orders"); !errors.Is(err, amqp.ErrCredentials) {
			t.Errorf("%s: the deleted user's login gives %v", name, err)
		}
		_, err := c.api.Queue(ctx, "a/orders", "shop.declared")
		must(t, err)
	}
}

// userClustersIn starts the operator with two WorkloadClusters, for which real brokers answer.
func userClustersIn(t *testing.T, namespace string) (map[string]*cluster, *operator.Operator) {
	must(t, lab.Kube.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}))
	network, err := operator.NewNetwork(0)
	must(t, err)
	t.Cleanup(network.Close)
	both := map[string]*cluster{}
	for name, version := range map[string]string{"old": oldVersion, "new": newVersion} {
		both[name] = newCluster(t, version, 1)
		c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name},
			Spec: v1alpha1.WorkloadClusterSpec{WorkloadClass: "runtime", Version: version, Replicas: new(int32(1))}}
		c.Spec.Update.FeatureFlags = "Keep" // the WorkloadUser is the only writer
		must(t, errors.Join(lab.Kube.Create(t.Context(), c), network.Front(c, both[name].nodes[0])))
	}
	hosts, err := lab.Hosts(network.Address, network.Hosts())
	must(t, err)
	pods, err := lab.Play(context.Background(), namespace)
	must(t, err)
	t.Cleanup(func() { must(t, pods.Stop()) })
	program, err := lab.StartWith(operator.Settings{Namespace: namespace, Poll: time.Second, HostsFile: hosts})
	must(t, err)
	t.Cleanup(func() {
		if program.Stop(); t.Failed() {
			t.Log(program.LogEnd())
		}
	})
	return both, program
}

// changeUser edits the object, and waits until it is Ready.
func changeUser(t *testing.T, u *v1alpha1.WorkloadUser, change func()) {
	t.Helper()
	patch := client.MergeFrom(u.DeepCopy())
	change()
	must(t, lab.Kube.Patch(t.Context(), u, patch))
	eventually(t, userPatience, func() error {
		must(t, lab.Kube.Get(t.Context(), client.ObjectKeyFromObject(u), u))
		return unless(u.Status.ObservedGeneration == u.Generation && meta.IsStatusConditionTrue(u.Status.Conditions, v1alpha1.ConditionReady),
			fmt.Sprintf("the status is %+v", u.Status))
	})
}

func userSecret(t *testing.T, name string) map[string]string {
	t.Helper()
	var secret corev1.Secret
	must(t, lab.Kube.Get(t.Context(), client.ObjectKey{Namespace: userNamespace, Name: name}, &secret))
	return map[string]string{"username": string(secret.Data["username"]), "password": string(secret.Data["password"])}
}

func (c *cluster) login(password, vhost string) (*amqp.Connection, error) {
	return c.loginAs("shop", password, vhost)
}

func (c *cluster) loginAs(user, password, vhost string) (*amqp.Connection, error) {
	at, err := url.Parse(c.amqp(0, vhost))
	if err != nil {
		return nil, err
	}
	at.User = url.UserPassword(user, password)
	return amqp.Dial(at.String())
}

// grantsExactly checks as a client what the user can and cannot do.
func (c *cluster) grantsExactly(password string) error {
	if connection, err := c.login(password, "/"); err == nil {
		return errors.Join(errors.New("the user can enter the default vhost"), connection.Close())
	}
	connection, err := c.login(password, "a/orders")
	if err != nil {
		return err
	}
	defer connection.Close()
	try := func(what string, allowed bool, work func(*amqp.Channel) error) error {
		channel, err := connection.Channel()
		if err != nil {
			return err
		}
		defer channel.Close()
		var refusal *amqp.Error
		err = work(channel)
		refused := errors.As(err, &refusal) && refusal.Code == amqp.AccessRefused
		return unless(allowed && err == nil || !allowed && refused, fmt.Sprintf("%s: %v", what, err))
	}
	declare := func(name string) func(*amqp.Channel) error {
		return func(channel *amqp.Channel) error {
			_, err := channel.QueueDeclare(name, true, false, false, false, nil)
			return err
		}
	}
	publish := func(key string) func(*amqp.Channel) error {
		return func(channel *amqp.Channel) error {
			closed := channel.NotifyClose(make(chan *amqp.Error, 1))
			if err := channel.Confirm(false); err != nil {
				return err
			}
			confirmation, err := channel.PublishWithDeferredConfirm("events", key, false, false, amqp.Publishing{})
			if err != nil || confirmation.Wait() {
				return err
			}
			return <-closed
		}
	}
	return errors.Join(
		try("declare its queue", true, declare("shop.in")),
		try("declare another queue", false, declare("billing.in")),
		try("publish an order", true, publish("order.new")),
		try("publish a refund", false, publish("refund.new")),
		try("read", false, func(channel *amqp.Channel) error {
			_, _, err := channel.Get("shop.in", true)
			return err
		}),
	)
}
