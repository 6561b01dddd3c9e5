package main

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/cluster"
)

const (
	sourceName = "source"
	targetName = "target"
	queue      = "jobs"
)

var targetPlugins = append([]string{broker.EventPlugin}, split.LinkPlugins()...)

// move is a ClusterSplit with one class for all queues.
type move struct {
	*v1alpha1.ClusterSplit
	kube     client.Client
	patience time.Duration
}

func (b *bench) newMove(kube client.Client, namespace string, source v1alpha1.SplitSource) move {
	s := &v1alpha1.ClusterSplit{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "cost"}}
	s.Spec.Source = source
	s.Spec.Migration.Quiet.Duration = 15 * time.Second
	s.Spec.MaxMessageSize = new(resource.MustParse("16Mi"))
	s.Spec.Classes = []v1alpha1.SplitClass{{
		Name: targetName, Queues: []string{".*"}, ClientsDeclareQuorum: true,
		Target: v1alpha1.SplitTarget{ClusterRef: &v1alpha1.PolicyClusterReference{Name: targetName}},
	}}
	return move{ClusterSplit: s, kube: kube, patience: b.patience}
}

// runUntil creates and approves the split, and waits for a condition.
func (m move) runUntil(ctx context.Context, condition string) error {
	if err := m.kube.Create(ctx, m.ClusterSplit); err != nil {
		return err
	}
	if err := m.await(ctx, v1alpha1.ConditionExecutable); err != nil {
		return err
	}
	if err := m.edit(ctx, func() { m.Spec.ApprovedPlan = m.Status.Plan.Hash }); err != nil {
		return err
	}
	return m.await(ctx, condition)
}

func (m move) edit(ctx context.Context, change func()) error {
	before := client.MergeFrom(m.DeepCopy())
	change()
	return m.kube.Patch(ctx, m.ClusterSplit, before)
}

func (m move) await(ctx context.Context, condition string) error {
	return cluster.Wait(ctx, m.patience, func(ctx context.Context) (string, error) {
		err := m.kube.Get(ctx, client.ObjectKeyFromObject(m.ClusterSplit), m.ClusterSplit)
		if err != nil || meta.IsStatusConditionTrue(m.Status.Conditions, condition) {
			return "", err
		}
		return fmt.Sprintf("the split is not %s: %+v", condition, m.Status.Conditions), nil
	})
}
