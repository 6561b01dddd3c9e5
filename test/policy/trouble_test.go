//go:build broker && (!suite || suite_policy_long)

package policy_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/brokers"
)

// keepsAll has a queue stay away until its node is back, where a mirror without all messages would take over.
const keepsAll = "ha-promote-on-failure"

// trouble is what happens to Warren and to the broker while policies reach their queues.
type trouble struct {
	*fleet
	watch  *watch
	chance *rand.Rand
	kills  int
	// done is what happened, in words, and failed what could not be made to happen.
	done, failed []string
	end          func()
}

// trouble begins: Warren is killed again and again, wherever it is; somebody removes and edits its policies; and in the long form a
// node dies and comes back, and another one answers nobody for a while.
func (f *fleet) trouble(w *watch) *trouble {
	m := &trouble{fleet: f, watch: w, chance: rand.New(rand.NewPCG(1, 2))}
	ctx, cancel := context.WithCancel(context.Background())
	var busy sync.WaitGroup
	busy.Go(func() { m.killWarren(ctx) })
	busy.Go(func() { m.meddle(ctx) })
	m.end = sync.OnceFunc(func() { cancel(); busy.Wait() })
	f.t.Cleanup(m.end)
	return m
}

// killWarren after some seconds, fewer and fewer times, so that the rollout comes to its end.
func (m *trouble) killWarren(ctx context.Context) {
	for {
		if !m.sleep(ctx, time.Duration(2000+m.chance.IntN(8000)+1000*m.kills)*time.Millisecond) {
			return
		}
		m.operator.Kill()
		m.kills++
		o, err := lab.Start(m.namespace, pollInterval)
		if err != nil {
			m.failed = append(m.failed, err.Error())
			return
		}
		m.operator = o
	}
}

func (m *trouble) sleep(ctx context.Context, d time.Duration) (slept bool) {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// step is one thing that goes wrong; it is tried until it can be done.
type step struct {
	what string
	do   func(context.Context) error
}

// meddle with the second class on its way, when the first one is done.
func (m *trouble) meddle(ctx context.Context) {
	steps := []step{
		{"a temporary policy removed", func(ctx context.Context) error {
			p, err := m.temporary(ctx)
			if err != nil {
				return err
			}
			return m.cluster.api.DeletePolicy(ctx, m.vhost, p.Name)
		}},
		{"a temporary policy edited", func(ctx context.Context) error {
			p, err := m.temporary(ctx)
			if err != nil {
				return err
			}
			return m.manual(ctx, p)
		}},
		{"the policy of the first class edited", func(ctx context.Context) error {
			p, err := m.find(ctx, func(name string) bool { return name == classes[0] })
			if err != nil {
				return err
			}
			return m.manual(ctx, p)
		}},
	}
	if *long {
		steps = append(steps, step{"a node killed, and back", m.killNode}, step{"a node that answered nobody", m.silenceNode})
	}
	for _, step := range steps {
		for {
			err := step.do(ctx)
			if err == nil {
				m.done = append(m.done, step.what)
				break
			}
			if !m.sleep(ctx, 200*time.Millisecond) {
				m.failed = append(m.failed, step.what+": "+err.Error())
				return
			}
		}
		m.sleep(ctx, 3*time.Second)
	}
}

// manual has nobody fill new mirrors, which changes nothing for queues that have theirs.
func (m *trouble) manual(ctx context.Context, p broker.Policy) error {
	p.Definition = broker.NormalizeDefinition(p.Definition)
	p.Definition["ha-sync-mode"] = "manual"
	return m.cluster.api.PutPolicy(ctx, p)
}

// temporary policy of the second class.
func (m *trouble) temporary(ctx context.Context) (broker.Policy, error) {
	return m.find(ctx, func(name string) bool { return strings.HasPrefix(name, classes[1]+"~") })
}

func (m *trouble) find(ctx context.Context, is func(name string) bool) (broker.Policy, error) {
	policies, err := m.cluster.api.Policies(ctx, m.vhost)
	if err != nil {
		return broker.Policy{}, err
	}
	for _, p := range policies {
		if is(p.Name) {
			return p, nil
		}
	}
	return broker.Policy{}, fmt.Errorf("no such policy")
}

// killNode takes the last node away for half a minute: the broker itself then makes new mirrors, of as many queues as it has to.
func (m *trouble) killNode(ctx context.Context) error {
	if _, err := m.temporary(ctx); err != nil {
		return err
	}
	m.watch.bereaved(true)
	defer m.watch.bereaved(false)
	node := m.cluster.mortal()
	if err := node.Kill(); err != nil {
		return err
	}
	m.sleep(ctx, 30*time.Second)
	if err := revive(node); err != nil {
		m.t.Errorf("the node does not come back: %v", err)
		return nil
	}
	for m.watch.behind() > m.watch.limit && m.sleep(ctx, time.Second) {
	}
	return nil
}

// mortal is the node that dies in these tests.
func (c *cluster) mortal() *brokers.Broker { return c.nodes[len(c.nodes)-1] }

// revive a node: one with hundreds of mirrored queues takes its time on a busy machine.
func revive(node *brokers.Broker) (err error) {
	for range 4 {
		if err = node.Restart(); err == nil {
			return nil
		}
	}
	return err
}

// silenceNode: a node that hangs, and is back before the others give it up.
func (m *trouble) silenceNode(ctx context.Context) error {
	node := m.cluster.nodes[1]
	if err := node.Pause(); err != nil {
		return err
	}
	m.sleep(ctx, 15*time.Second)
	return node.Resume()
}

// keepAll is what a policy of mirrors says beside them in this test.
func keepAll(spec *v1alpha1.QueuePolicySpec) {
	spec.Definition = &runtime.RawExtension{Raw: []byte(`{"` + keepsAll + `": "when-synced"}`)}
}
