//go:build broker && (!suite || suite_test_broker)

package migration

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// An application that knows nothing of routes publishes to the same queue as one that does. Its user is kept out of the old cluster until its people
// have given it the new address, and each consumer gets the messages of both in their order. Warren is killed again and again.
func TestOrderIsKeptWithAPlainPublisher(t *testing.T) {
	t.Parallel()
	const user, password = "legacy-shop", "secret"
	guest := admin(t, old)
	must(t, guest.PutUser(t.Context(), broker.User{Name: user, Password: password}))
	s := newScene(t, "fenced", func(m *v1alpha1.QueueMigration) {
		m.Spec.Strategy, m.Spec.Ordering, m.Spec.FencedUsers = v1alpha1.StrategyShovel, v1alpha1.OrderingStrict, []string{user}
	}, "jobs", "mail")
	must(t, guest.PermitAll(t.Context(), user, s.vhost))
	at, err := url.Parse(old.AMQP)
	must(t, err)
	at.User = url.UserPassword(user, password)
	before, after := at.String()+"/"+url.PathEscape(s.vhost), now.AMQP+"/"+url.PathEscape(s.vhost)
	var address atomic.Pointer[string]
	address.Store(&before)

	ctx, stop := context.WithCancel(context.Background())
	defer stop()
	var apps sync.WaitGroup
	defer apps.Wait()
	defer stop()
	a := newAccount()
	publish(ctx, t, &apps, s.router(ctx, &apps, time.Second), "", a, toBoth...)
	consume(ctx, t, &apps, s.router(ctx, &apps, 5*time.Second), a, "jobs", "mail")
	apps.Go(func() { publishPlainly(ctx, &address, a) })
	s.edit(func(m *v1alpha1.QueueMigration) { m.Spec.Paused = false })
	s.killed(ctx, &apps)
	s.await("publishers have gone", func(m *v1alpha1.QueueMigration) bool { return strings.ContainsAny(m.Status.Ledger, "FCM") })
	if _, err := amqp.Dial(before); err == nil {
		t.Error("the user can still connect to the old cluster")
	}
	address.Store(&after)
	s.await("all queues have moved", func(m *v1alpha1.QueueMigration) bool { return m.Status.Ledger == "MM" })
	a.end(t)
	s.nothingLeft()
	if len(a.disorder) > 0 || s.object.Status.OutOfOrder > 0 {
		t.Errorf("%d messages came after later ones, the first is %s; Warren counts %d", len(a.disorder), a.disorder[:min(1, len(a.disorder))], s.object.Status.OutOfOrder)
	}
	t.Logf("%d messages confirmed, the longest wait for one %s, the longest pause %v", a.count(), a.longest, s.object.Status.LongestPause)

	must(t, lab.Kube.Delete(t.Context(), s.object))
	until(t, "the user can connect when the migration is deleted", func() bool {
		connection, err := amqp.Dial(before)
		if err == nil {
			_ = connection.Close()
		}
		return err == nil && client.IgnoreNotFound(lab.Kube.Get(t.Context(), client.ObjectKeyFromObject(s.object), s.object)) == nil
	})
}

// publishPlainly sends one message after the other to the address of the moment, each until it is confirmed.
func publishPlainly(ctx context.Context, address *atomic.Pointer[string], a *account) {
	for i := 0; ctx.Err() == nil && a.goesOn(); {
		connection, err := amqp.Dial(*address.Load())
		if err != nil {
			time.Sleep(200 * time.Millisecond) // as programs do that are started anew
			continue
		}
		channel, err := connection.Channel()
		if err == nil {
			err = channel.Confirm(false)
		}
		for err == nil && ctx.Err() == nil && a.goesOn() {
			id, began := fmt.Sprintf("plain-%d", i), time.Now()
			var confirmation *amqp.DeferredConfirmation
			if confirmation, err = channel.PublishWithDeferredConfirm("", "jobs", false, false, amqp.Publishing{DeliveryMode: amqp.Persistent, MessageId: id}); err == nil {
				if !confirmation.Wait() {
					break
				}
				a.confirm(id, began)
				i++
				time.Sleep(10 * time.Millisecond) // 100 a second at most
			}
		}
		_ = connection.Close()
	}
}
