package management

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// VHosts implements broker.Declarer: the vhosts that the user may see, sorted.
func (c *client) VHosts(ctx context.Context) ([]string, error) {
	var replies []struct {
		Name string `json:"name"`
	}
	if err := c.getList(ctx, "list vhosts", at("vhosts"), nil, &replies); err != nil {
		return nil, err
	}
	names := make([]string, 0, len(replies))
	for _, reply := range replies {
		names = append(names, reply.Name)
	}
	slices.Sort(names)
	return names, nil
}

// PutVHost implements broker.Declarer. An existing vhost stays as it is.
func (c *client) PutVHost(ctx context.Context, name string) error {
	_, err := c.do(ctx, call{
		op: fmt.Sprintf("put vhost %q", name), method: http.MethodPut,
		path: at("vhosts").named(name), body: struct{}{},
	})
	return err
}

// DefaultQueueType implements broker.Declarer.
func (c *client) DefaultQueueType(ctx context.Context, vhost string) (broker.QueueType, error) {
	kind, _, err := c.vhostTraits(ctx, vhost)
	return kind, err
}

// SetDefaultQueueType implements broker.Declarer. The broker forgets the description and tags of a vhost that is put without
// them, so they are sent along.
func (c *client) SetDefaultQueueType(ctx context.Context, vhost string, kind broker.QueueType) error {
	_, traits, err := c.vhostTraits(ctx, vhost)
	if err != nil {
		return err
	}
	traits["default_queue_type"] = string(kind)
	_, err = c.do(ctx, call{
		op: fmt.Sprintf("set the default queue type of vhost %q", vhost), method: http.MethodPut,
		path: at("vhosts").named(vhost), body: traits,
	})
	return err
}

// vhostTraits are what a vhost has that a PUT of it can change.
func (c *client) vhostTraits(ctx context.Context, vhost string) (kind broker.QueueType, traits map[string]string, err error) {
	op := fmt.Sprintf("get vhost %q", vhost)
	var reply struct {
		Name             string          `json:"name"`
		Description      json.RawMessage `json:"description"`
		Tags             json.RawMessage `json:"tags"`
		DefaultQueueType json.RawMessage `json:"default_queue_type"`
	}
	if err := c.get(ctx, op, at("vhosts").named(vhost), nil, &reply); err != nil {
		return "", nil, err
	}
	if reply.Name != vhost {
		return "", nil, misdirected(op, reply.Name)
	}
	kind = queueTypeOf(reply.DefaultQueueType)
	traits = map[string]string{"tags": strings.Join(tags(reply.Tags), ",")}
	if text := optionalName(reply.Description); text != nil {
		traits["description"] = *text
	}
	return kind, traits, nil
}

// DeleteVHost implements broker.Declarer. It removes all queues and policies of the vhost, one by one before it
// answers (over 10 s for 1200 queues on a busy host), so it has the time limit of a listing. It may be repeated.
func (c *client) DeleteVHost(ctx context.Context, name string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("delete vhost %q", name), long: true})
	return result(api.DeleteVhost(name))
}

type queueRequest struct {
	Durable    bool           `json:"durable"`
	AutoDelete bool           `json:"auto_delete"`
	Arguments  map[string]any `json:"arguments"`
}

// PutQueue implements broker.Declarer. Type, when set, becomes the argument x-queue-type unless that is given.
// A queue that exists with other properties is an error of kind Invalid. The broker drops line breaks from names of
// new queues without a word, so such names are refused here. A quorum queue that somebody began to declare and did not end is made anew.
func (c *client) PutQueue(ctx context.Context, queue broker.Queue) error {
	op := fmt.Sprintf("put queue %q in vhost %q", queue.Name, queue.VHost)
	if why := broker.UndeclarableQueue(queue.Name); why != "" {
		return refused(op, why)
	}
	arguments := map[string]any{}
	if queue.Type != "" {
		arguments["x-queue-type"] = string(queue.Type)
	}
	for key, value := range queue.Arguments {
		arguments[key] = value
	}
	declare := call{
		op: op, method: http.MethodPut, whole: true,
		path: at("queues").named(queue.VHost, queue.Name),
		body: queueRequest{Durable: queue.Durable, AutoDelete: queue.AutoDelete, Arguments: arguments},
	}
	got, err := c.ask(ctx, declare)
	if err != nil || got.status != http.StatusNoContent || arguments["x-queue-type"] != string(broker.Quorum) {
		return err // else it was there already
	}
	if hollow, err := c.hollow(ctx, queue.VHost, queue.Name); err != nil || !hollow {
		return err
	}
	if _, err := c.do(ctx, call{
		op: fmt.Sprintf("delete queue %q in vhost %q, which has never worked", queue.Name, queue.VHost), method: http.MethodDelete,
		path: declare.path, long: true, whole: true, // it asks each member for a while
	}); err != nil {
		return err
	}
	_, err = c.do(ctx, declare)
	return err
}

// betweenLooks is longer than RabbitMQ waits for a new quorum queue to have a leader (5 s): somebody may be declaring it, and publish to it right afterwards.
const betweenLooks = 6 * time.Second

// hollow tells whether a quorum queue has never had a leader. RabbitMQ stops in the midst of declaring one when the caller goes away, and its members then
// wait for ever: nobody can publish to it or consume from it. Lines before 4.0 do not say, which counts as no.
func (c *client) hollow(ctx context.Context, vhost, name string) (bool, error) {
	for look := range 2 {
		if look > 0 {
			timer := time.NewTimer(betweenLooks)
			defer timer.Stop()
			select {
			case <-timer.C:
			case <-ctx.Done():
				return false, ctx.Err()
			}
		}
		var members []struct {
			Term json.RawMessage `json:"Term"`
			Last json.RawMessage `json:"Last Log Index"`
		}
		err := c.get(ctx, fmt.Sprintf("read the members of queue %q in vhost %q", name, vhost), at("queues", "quorum").named(vhost, name).and("status"), nil, &members)
		if err != nil || len(members) == 0 {
			return false, nil //nolint:nilerr // the queue is there: who waits for it to work declares it again
		}
		for _, m := range members {
			if string(m.Term) != "0" || string(m.Last) != "0" {
				return false, nil
			}
		}
	}
	return true, nil
}

// DeleteQueue implements broker.Declarer. Messages in the queue are lost.
func (c *client) DeleteQueue(ctx context.Context, vhost, name string) error {
	api, result := c.write(ctx, call{op: fmt.Sprintf("delete queue %q in vhost %q", name, vhost)})
	return result(api.DeleteQueue(vhost, name))
}
