//go:build e2e && (!suite || suite_upgrade_long)

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// returnedMessages are in the queue that no consumer ever acknowledges.
const returnedMessages = 10

// TestUpgradesKeepWhatApplicationsRelyOn upgrades from 3.13 while a consumer returns the same messages again and again. A client that the
// new version would reject has to block the upgrade first. After each step, applications must find the behaviour of 3.13.
func TestUpgradesKeepWhatApplicationsRelyOn(t *testing.T) {
	if !*long {
		t.Skip("takes many minutes: make upgrade-long")
	}
	if err := k.HaveRabbitMQ(t.Context(), "3.13", "4.1", "4.2"); err != nil {
		t.Fatal(err)
	}
	t.Parallel()
	for _, one := range []struct {
		name  string
		nodes int32
		steps []string
	}{{"three", 3, []string{"4.2"}}, {"one", 1, []string{"4.1", "4.2", "4.3"}}} {
		t.Run(one.name, func(t *testing.T) {
			r := &reliance{upgrades{T: t, rabbit: k.Rabbit("e2e-changes-"+one.name, "jobs")}}
			shareMachine(t, r.rabbit.Namespace)
			c := single(r.rabbit.Namespace, r.rabbit.Name, "3.13")
			c.Spec.Replicas, c.Spec.Plugins = &one.nodes, []string{"rabbitmq_mqtt", "rabbitmq_amqp1_0"}
			createAll(t, c)
			waitCluster(t, c.Namespace, c.Name)
			r.declare("quorum", "returned")
			r.declare("stream", "log")
			publish(t, r.rabbit, "returned", returnedMessages)
			r.wantBehaviour("3.13")
			r.blockedByAnOldClient(one.steps[0])
			for _, version := range one.steps {
				if version == "4.3" {
					r.namesGlobalQoS()
					r.blockedByAConsumerTimeout()
					r.limitWithTheOldLocator(10)
				}
				r.upgradeUnderReturns(version)
				r.wantBehaviour(version)
				if version == "4.3" {
					r.limitWithTheOldLocator(20)
				}
			}
		})
	}
	t.Run("never upgraded", rejectsOldHabits)
}

// rejectsOldHabits shows that each habit fails with the defaults of 4.3.
func rejectsOldHabits(t *testing.T) {
	r := &reliance{upgrades{T: t, rabbit: k.Rabbit("e2e-changes-new", "jobs")}}
	shareMachine(t, r.rabbit.Namespace)
	c := single(r.rabbit.Namespace, r.rabbit.Name, "4.3")
	c.Spec.Plugins = []string{"rabbitmq_mqtt"}
	createAll(t, c)
	waitCluster(t, c.Namespace, c.Name)
	r.declare("quorum", "returned")
	r.declare("stream", "log")
	r.wantHabits(modestHabits, "4.3")
	for _, h := range habits {
		err := r.attempt(t.Context(), h, "4.3")
		if t.Logf("%s: %v", h.change, err); err == nil {
			t.Errorf("%s has no effect on a new cluster", h.change)
		}
	}
}

// reliance is a cluster whose applications rely on the defaults of 3.13.
type reliance struct{ upgrades }

func (r *reliance) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *reliance) blockedByAnOldClient(version string) {
	user, password, err := r.rabbit.Admin(r.Context())
	r.must(err)
	socket, err := k.Dial(r.rabbit.Namespace, desired.PodName(r.rabbit.Name, 0), desired.PortAMQP)
	r.must(err)
	defer socket.Close()
	login := []amqp.Authentication{&amqp.PlainAuth{Username: user, Password: password}}
	_, err = amqp.Open(socket, amqp.Config{SASL: login, Vhost: "/", FrameSize: 4096})
	r.must(err)
	eventually(r.T, time.Minute, "the broker lists the client", func(ctx context.Context) (string, error) {
		var connections []broker.Connection
		err := r.rabbit.Call(ctx, http.MethodGet, "connections", nil, &connections)
		if !slices.ContainsFunc(connections, func(c broker.Connection) bool { return c.FrameMax.Value == 4096 }) {
			return "it does not", err
		}
		return "", err
	})
	r.refused(version, "frame-max", user)
	object, err := r.rabbit.Object(r.Context())
	r.must(err)
	named := map[string]string{}
	for _, change := range object.Status.Upgrade.Changes {
		named[change.Name] = strings.Join(change.Affected, " ")
	}
	if !mentions(named[broker.ChangeDeliveryLimit], "returned") || !mentions(named["frame-max"], user) {
		r.Errorf("status.upgrade is %+v", object.Status.Upgrade)
	}
}

func (r *reliance) blockedByAConsumerTimeout() {
	queue := map[string]any{"durable": true, "arguments": map[string]any{"x-consumer-timeout": 600_000}}
	r.must(r.rabbit.Call(r.Context(), http.MethodPut, "queues/%2F/timed", queue, nil))
	r.refused("4.3", "consumer-timeout-argument", "timed")
	r.must(r.rabbit.Call(r.Context(), http.MethodDelete, "queues/%2F/timed", nil, nil))
}

// limitWithTheOldLocator applies a QueuePolicy that has queue-master-locator, and waits until the broker has its length limit.
func (r *reliance) limitWithTheOldLocator(length int) {
	manifest := fmt.Sprintf(`{"apiVersion": "rabbitmq.warren.dev/v1alpha1", "kind": "QueuePolicy", "metadata": {"name": "located"}, "spec": {
		"clusterRef": {"name": %q}, "pattern": "^located[.]", "limits": {"maxLength": %d},
		"definition": {"queue-master-locator": "client-local"}}}`, r.rabbit.Name, length)
	file := filepath.Join(r.TempDir(), "policy.json")
	r.must(os.WriteFile(file, []byte(manifest), 0o600))
	kubectlIn(r.T, r.rabbit.Namespace, "apply", "-f", file)

	eventually(r.T, patience, "the broker has the policy's limit", func(ctx context.Context) (string, error) {
		var policies []struct{ Definition map[string]any }
		err := r.rabbit.Call(ctx, http.MethodGet, "policies", nil, &policies)
		for _, p := range policies {
			if p.Definition["queue-master-locator"] == "client-local" && p.Definition["max-length"] == float64(length) {
				return "", err
			}
		}
		return fmt.Sprint("its policies are ", policies), err
	})
}

// namesGlobalQoS expects that change without a count, because RabbitMQ 4.2 does not report which channels it affects.
func (r *reliance) namesGlobalQoS() {
	eventually(r.T, time.Minute, "the status names global QoS", func(ctx context.Context) (string, error) {
		object, err := r.rabbit.Object(ctx)
		if upgrade := object.Status.Upgrade; upgrade == nil || !slices.ContainsFunc(upgrade.Changes, func(c v1alpha1.UpgradeChange) bool {
			return c.Name == broker.ChangeGlobalQoS && c.AffectedCount == nil
		}) {
			return fmt.Sprintf("status.upgrade is %+v", upgrade), err
		}
		return "", err
	})
}

// onChannel runs some work on a new connection.
func (r *reliance) onChannel(ctx context.Context, work func(*amqp.Channel) error) error {
	connection, err := r.rabbit.AMQP(ctx)
	if err != nil {
		return err
	}
	defer connection.Close()
	channel, err := connection.Channel()
	if err != nil {
		return err
	}
	return work(channel)
}

// returnAll rejects the next n deliveries of the queue "returned", one at a time, and returns how many different messages it saw.
func (r *reliance) returnAll(ctx context.Context, n int) (different int, err error) {
	seen := map[string]bool{}
	err = r.onChannel(ctx, func(channel *amqp.Channel) error {
		if err := channel.Qos(1, 0, false); err != nil {
			return err
		}
		deliveries, err := channel.Consume("returned", "", false, false, false, false, nil)
		for ; err == nil && n > 0; n-- {
			select {
			case d, open := <-deliveries:
				if !open {
					return amqp.ErrClosed
				}
				seen[d.MessageId+string(d.Body)], err = true, d.Reject(true)
			case <-time.After(20 * time.Second):
				return fmt.Errorf("%d deliveries are missing", n)
			}
		}
		return err
	})
	return len(seen), err
}

func (r *reliance) upgradeUnderReturns(version string) {
	ctx, stop := context.WithCancel(r.Context())
	done := make(chan struct{})
	defer func() { stop(); <-done }()
	go func() {
		for ; ctx.Err() == nil; time.Sleep(time.Second) {
			_, _ = r.returnAll(ctx, 30) // nodes restart meanwhile
		}
		close(done)
	}()
	patch(r.T, r.rabbit.Namespace, r.rabbit.Name, `{"version":%q}`, version)
	eventually(r.T, patience, "the cluster runs "+version+" without a delivery limit", func(ctx context.Context) (string, error) {
		object, err := r.rabbit.Object(ctx)
		flags := condition(object, object.Status.Conditions, v1alpha1.ConditionFeatureFlagsEnabled)
		if waits := readiness(object, object.Status.Conditions); waits != "" || !strings.HasPrefix(flags, "True") ||
			!strings.HasPrefix(object.Status.Version, version+".") {
			return object.Status.Version + " " + waits, err
		}
		var policy struct{ Definition map[string]float64 }
		err = r.rabbit.Call(ctx, http.MethodGet, "operator-policies/%2F/"+broker.UnlimitedPolicy, nil, &policy)
		if policy.Definition["delivery-limit"] != -1 {
			return fmt.Sprint(policy), err
		}
		return "", err
	})
}

// attempt tries a habit on the first node.
func (r *reliance) attempt(ctx context.Context, h habit, version string) error {
	user, password, err := r.rabbit.Admin(ctx)
	if err != nil {
		return err
	}
	socket, err := k.Dial(r.rabbit.Namespace, desired.PodName(r.rabbit.Name, 0), h.port)
	if err != nil {
		return err
	}
	defer socket.Close()
	if err := socket.SetDeadline(time.Now().Add(30 * time.Second)); err != nil {
		return err
	}
	old := oldClient{socket: socket, user: user, password: password, queues: "/queues/"}
	if version == "3.13" {
		old.queues = "/amq/queue/"
	}
	return h.try(old)
}

func (r *reliance) wantHabits(all []habit, version string) {
	for _, h := range all {
		eventually(r.T, time.Minute, version+" is unaffected by "+h.change, func(ctx context.Context) (string, error) {
			return "", r.attempt(ctx, h, version)
		})
	}
}

func (r *reliance) wantBehaviour(version string) {
	ctx := r.Context()
	r.wantHabits(habits, version)
	different, err := r.returnAll(ctx, 25*returnedMessages)
	// From 4.3, a returned message always keeps its place: the change quorum-returns.
	if err != nil || (different != returnedMessages && version != "4.3") {
		r.Errorf("%s: the consumer saw %d of %d returned messages: %v", version, different, returnedMessages, err)
	}
	r.Logf("%s: the consumer saw %d different messages", version, different)
	eventually(r.T, time.Minute, "the returned messages are there on "+version, func(ctx context.Context) (waits string, err error) {
		err = r.onChannel(ctx, func(channel *amqp.Channel) error {
			q, err := channel.QueueDeclarePassive("returned", true, false, false, false, nil)
			if q.Messages != returnedMessages {
				waits = fmt.Sprint(q.Messages, " messages")
			}
			return err
		})
		return waits, err
	})
	r.must(r.onChannel(ctx, func(channel *amqp.Channel) error {
		locator := amqp.Table{"x-queue-master-locator": "client-local"}
		if _, err := channel.QueueDeclare("transient", false, false, false, false, locator); err != nil {
			return err
		}
		if err := channel.Confirm(false); err != nil {
			return err
		}
		confirm, err := channel.PublishWithDeferredConfirm("", "transient", false, false, amqp.Publishing{Body: make([]byte, 20_000_000)})
		if err != nil || !confirm.Wait() {
			return fmt.Errorf("%s did not confirm a message of 20 MB: %w", version, err)
		}
		_, err = channel.QueuePurge("transient", false)
		return err
	}))
}
