package broker

import (
	"context"
	"testing"
)

// vhostWithDefault records the declaration of a queue.
type vhostWithDefault struct {
	Client
	defaultType QueueType
	declared    Queue
}

func (v *vhostWithDefault) DefaultQueueType(context.Context, string) (QueueType, error) {
	return v.defaultType, nil
}

func (v *vhostWithDefault) PutQueue(_ context.Context, q Queue) error {
	v.declared = q
	return nil
}

func TestAnUntypedQueueStaysClassicInAnyVHost(t *testing.T) {
	for defaultType, want := range map[QueueType]QueueType{"": "", Quorum: Classic} {
		api := &vhostWithDefault{defaultType: defaultType}
		err := Send(t.Context(), api, Action{Verb: DeclareQueue, Untyped: true, Queue: Queue{Name: "a", Type: Classic}})
		if err != nil || api.declared.Name != "a" || api.declared.Type != want {
			t.Errorf("with the default %q: declared %+v, %v", defaultType, api.declared, err)
		}
	}
}
