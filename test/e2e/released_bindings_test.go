//go:build e2e

package e2e_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/test/cluster"
)

// bindingProbe changes the bindings of one queue of a split as an application does, and checks their effect on all clusters.
type bindingProbe struct {
	t               *testing.T
	exchange, queue string
	// loginSecret has the application's login; "" for that of each cluster's administrator.
	loginSecret string
	home        *cluster.Rabbit
	clusters    []*cluster.Rabbit
	// keys that have ever been bound.
	keys []string
}

func (p *bindingProbe) on(r *cluster.Rabbit, do func(*amqp.Channel) error) {
	p.t.Helper()
	if p.loginSecret != "" {
		r = withLogin(r, p.loginSecret)
	}
	connection, err := r.AMQP(p.t.Context())
	if err != nil {
		p.t.Fatal(err)
	}
	defer connection.Close()
	channel, err := connection.Channel()
	if err == nil {
		err = do(channel)
	}
	if err != nil {
		p.t.Fatalf("%s: %v", r.Name, err)
	}
}

func (p *bindingProbe) bind(r *cluster.Rabbit, keys ...string) {
	p.t.Helper()
	p.keys = append(p.keys, keys...)
	for _, key := range keys {
		p.on(r, func(c *amqp.Channel) error { return c.QueueBind(p.queue, key, p.exchange, false, nil) })
	}
}

func (p *bindingProbe) unbind(r *cluster.Rabbit, keys ...string) {
	p.t.Helper()
	for _, key := range keys {
		p.on(r, func(c *amqp.Channel) error { return c.QueueUnbind(p.queue, key, p.exchange, nil) })
	}
}

// routes waits until every cluster has exactly these bindings. It then publishes with every key on every cluster, and checks that the
// home of the queue gets the messages of the bound keys, once each.
func (p *bindingProbe) routes(bound ...string) {
	p.t.Helper()
	slices.Sort(bound)
	p.waitBindings(bound)
	var want, got []string
	// A link keeps the order, so a message that should not be routed would arrive before the last of those that should.
	keys := append(slices.DeleteFunc(slices.Clone(p.keys), func(key string) bool { return slices.Contains(bound, key) }), bound...)
	for _, r := range p.clusters {
		p.on(r, func(c *amqp.Channel) error { return p.publish(c, r.Name, keys) })
		for _, key := range bound {
			want = append(want, r.Name+" "+key)
		}
	}
	p.on(p.home, func(c *amqp.Channel) error {
		return cluster.Wait(p.t.Context(), time.Minute, func(context.Context) (string, error) {
			message, found, err := c.Get(p.queue, true)
			for ; found; message, found, err = c.Get(p.queue, true) {
				got = append(got, string(message.Body))
			}
			if slices.ContainsFunc(want, func(body string) bool { return !slices.Contains(got, body) }) {
				return fmt.Sprintf("%s got %q, want %q", p.queue, got, want), err
			}
			return "", err
		})
	})
	if len(got) != len(want) {
		p.t.Errorf("%s got %q, want %q", p.queue, got, want)
	}
}

func (p *bindingProbe) publish(c *amqp.Channel, from string, keys []string) error {
	if err := c.Confirm(false); err != nil {
		return err
	}
	for _, key := range keys {
		confirm, err := c.PublishWithDeferredConfirm(p.exchange, key, false, false, amqp.Publishing{Body: []byte(from + " " + key)})
		if err != nil {
			return err
		}
		if !confirm.Wait() {
			return errors.New("the message with the key " + key + " was not confirmed")
		}
	}
	return nil
}

func (p *bindingProbe) waitBindings(want []string) {
	p.t.Helper()
	eventually(p.t, 3*time.Minute, fmt.Sprint("every cluster has the bindings ", want), func(ctx context.Context) (string, error) {
		for _, r := range p.clusters {
			var bindings []struct {
				Key string `json:"routing_key"`
			}
			err := r.Call(ctx, http.MethodGet, "bindings/%2F/e/"+p.exchange+"/q/"+p.queue, nil, &bindings)
			var keys []string
			for _, b := range bindings {
				keys = append(keys, b.Key)
			}
			if slices.Sort(keys); !slices.Equal(keys, want) {
				return fmt.Sprint(r.Name, " has ", keys), err
			}
		}
		return "", nil
	})
}
