package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/operator"
)

// relayClass is the one class of each ClusterSplit, and its target.
const relayClass = "worker"

// relayScenes measures the speed of one relay, and then the cost of many on new brokers, whose memory no earlier scene has used.
func (l *lab) relayScenes(ctx context.Context) (err error) {
	if l.rounds > 0 || l.probes > 0 || l.few > 0 {
		err = l.relayed(ctx, "bench-relays", (*pair).measureRelays)
	}
	if err == nil && l.relays > 0 {
		err = l.relayed(ctx, "bench-relays-many", (*pair).manyRelays)
	}
	return err
}

// relayed runs a scene with relays that the operator creates for ClusterSplits. The broker of 4.3 answers for a WorkloadCluster.
func (l *lab) relayed(ctx context.Context, relayNamespace string, scene func(*pair, context.Context) error) (err error) {
	p := &pair{lab: l, namespace: relayNamespace, cabled: !l.loopback}
	defer func() { err = errors.Join(err, p.stop()) }()
	if err := p.start(); err != nil {
		return err
	}
	network, err := operator.NewNetwork(0)
	if err != nil {
		return err
	}
	defer network.Close()
	target := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: relayNamespace, Name: relayClass}, Spec: v1alpha1.WorkloadClusterSpec{
		WorkloadClass: relayClass, Version: "4.3", Replicas: new(int32(1)), Plugins: split.LinkPlugins(),
	}}
	if err := errors.Join(l.Connect(ctx, relayNamespace, oldSecret, p.old.Target()), l.Kube.Create(ctx, target), network.Front(target, p.now.Broker)); err != nil {
		return err
	}
	hosts, err := l.Hosts(network.Address, network.Hosts())
	if err != nil {
		return err
	}
	pods, err := l.Play(ctx, relayNamespace)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, pods.Stop()) }()
	if p.operator, err = l.StartWith(operator.Settings{Namespace: relayNamespace, Poll: l.poll, HostsFile: hosts}); err != nil {
		return err
	}
	defer p.operator.Stop()
	if err := scene(p, ctx); err != nil {
		return fmt.Errorf("%w\n%s", err, p.operator.LogEnd())
	}
	return nil
}

func (p *pair) measureRelays(ctx context.Context) (err error) {
	if p.probes > 0 || p.rounds > 0 {
		err = p.oneRelay(ctx)
	}
	if err == nil && p.few > 0 {
		err = p.fewRelays(ctx)
	}
	return err
}

// oneRelay measures the latency and the rate of the relay that a cutover leaves on the source.
func (p *pair) oneRelay(ctx context.Context) error {
	const vhost = "relayed"
	if err := p.prepare(ctx, vhost, backlog); err != nil {
		return err
	}
	s, err := p.split(ctx, vhost, false)
	if err == nil {
		err = p.await(ctx, s, v1alpha1.ConditionMoved)
	}
	if err == nil && p.probes > 0 {
		err = p.latency(ctx, vhost)
	}
	if err == nil && p.rounds > 0 {
		err = p.rate(ctx, vhost)
	}
	if err != nil {
		return err
	}
	return errors.Join(p.endSplit(ctx, s), p.old.api.DeleteVHost(ctx, vhost), p.now.api.DeleteVHost(ctx, vhost))
}

// split creates and approves a ClusterSplit of one vhost. With stay its class is not cut over, so that the relays are on the target.
func (p *pair) split(ctx context.Context, vhost string, stay bool) (*v1alpha1.ClusterSplit, error) {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: p.namespace, Name: vhost}, Spec: v1alpha1.ClusterSplitSpec{
		Source:           v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: oldSecret}},
		UnassignedQueues: v1alpha1.UnassignedLeave,
		Migration:        v1alpha1.SplitMigration{Quiet: metav1.Duration{Duration: 15 * time.Second}},
		MaxMessageSize:   new(resource.MustParse("16Mi")),
		Classes: []v1alpha1.SplitClass{{
			Name: relayClass, Queues: []string{".*"}, VHosts: []string{vhost}, RollBack: stay, ClientsDeclareQuorum: true,
			Target:      v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: relayClass}},
			RelayBudget: new(resource.MustParse("256Mi")),
		}},
	}}
	if err := p.Kube.Create(ctx, s); err != nil {
		return nil, err
	}
	if err := p.await(ctx, s, v1alpha1.ConditionExecutable); err != nil {
		return nil, err
	}
	planned := client.MergeFrom(s.DeepCopy())
	s.Spec.ApprovedPlan = s.Status.Plan.Hash
	return s, p.Kube.Patch(ctx, s, planned)
}

// await a condition of a split.
func (p *pair) await(ctx context.Context, s *v1alpha1.ClusterSplit, condition string) error {
	return p.pollSplit(ctx, s, condition, func(err error) bool { return err == nil && meta.IsStatusConditionTrue(s.Status.Conditions, condition) })
}

func (p *pair) pollSplit(ctx context.Context, s *v1alpha1.ClusterSplit, what string, is func(error) bool) error {
	err := wait.PollUntilContextTimeout(ctx, 200*time.Millisecond, p.patience, true, func(ctx context.Context) (bool, error) {
		return is(p.Kube.Get(ctx, client.ObjectKeyFromObject(s), s)), nil
	})
	if err != nil {
		return fmt.Errorf("ClusterSplit %s is not %s: %w; its conditions are %+v", s.Name, what, err, s.Status.Conditions)
	}
	return nil
}

// endSplit deletes a split. Its relays go with their vhost.
func (p *pair) endSplit(ctx context.Context, s *v1alpha1.ClusterSplit) error {
	orphan := fmt.Sprintf(`{"metadata": {"annotations": {%q: "true"}}}`, v1alpha1.AnnotationOrphan)
	if err := p.Kube.Patch(ctx, s, client.RawPatch(types.MergePatchType, []byte(orphan))); err != nil {
		return err
	}
	if err := p.Kube.Delete(ctx, s); err != nil {
		return err
	}
	return p.pollSplit(ctx, s, "deleted", apierrors.IsNotFound)
}

// latency of single messages to a consumer on the target, published in turns there and on the source.
func (p *pair) latency(ctx context.Context, vhost string) error {
	direct, relayed, err := p.probe(ctx, vhost)
	if err != nil {
		return err
	}
	for _, percentile := range []int{50, 99} {
		at := func(all figures.Series) float64 { return slices.Sorted(slices.Values(all))[len(all)*percentile/100] }
		p.report.Add(fmt.Sprintf("latency that a relay adds, P%d", percentile), at(relayed)-at(direct), "ms", figures.Goal{}, fmt.Sprintf(
			"%.2f ms against %.2f ms from publish to delivery; %d persistent messages each, one at a time, to a quorum queue of 4.3.6",
			at(relayed), at(direct), p.probes))
	}
	return nil
}

// probe returns milliseconds, without those of a warm-up.
func (p *pair) probe(ctx context.Context, vhost string) (direct, relayed figures.Series, err error) {
	const warmUp = 100
	var channels [3]*amqp.Channel // the direct publisher, the relayed one, the consumer
	for i, e := range []end{p.now, p.old, p.now} {
		connection, err := amqp.Dial(e.uri(vhost))
		if err != nil {
			return nil, nil, err
		}
		defer connection.Close()
		if channels[i], err = connection.Channel(); err != nil {
			return nil, nil, err
		}
	}
	deliveries, err := channels[2].Consume(backlog, "", true, false, false, false, nil)
	if err != nil {
		return nil, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, p.patience)
	defer cancel()
	var took [2]figures.Series
	for i := range 2 * (warmUp + p.probes) {
		message, began := amqp.Publishing{MessageId: strconv.Itoa(i), DeliveryMode: amqp.Persistent, Body: make([]byte, p.size)}, time.Now()
		if err := channels[i%2].PublishWithContext(ctx, "", backlog, false, false, message); err != nil {
			return nil, nil, err
		}
		select {
		case <-ctx.Done():
			return nil, nil, fmt.Errorf("message %d did not arrive: %w", i, ctx.Err())
		case got := <-deliveries:
			if got.MessageId != message.MessageId {
				return nil, nil, fmt.Errorf("message %q arrived instead of %d", got.MessageId, i)
			}
		}
		took[i%2] = append(took[i%2], time.Since(began).Seconds()*1000)
	}
	return took[0][warmUp:], took[1][warmUp:], nil
}
