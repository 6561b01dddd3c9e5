package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/cluster"
)

// slowSource lets a source retire whose management API has become slow.
func (p *pair) slowSource(ctx context.Context) error {
	const vhost = "slow"
	if err := p.declare(ctx, vhost); err != nil {
		return err
	}
	if err := p.move.runUntil(ctx, v1alpha1.ConditionMoved); err != nil {
		return err
	}

	// After one more message, only slow readings show that the relay is unused.
	p.from.delay.Store(int64(p.delay))
	p.from.takeRequests()
	if err := p.from.api.Enqueue(ctx, vhost, queue, "last"); err != nil {
		return err
	}
	if err := p.move.edit(ctx, func() { p.move.Spec.SourceRetention = &metav1.Duration{} }); err != nil {
		return err
	}

	began := time.Now()
	err := cluster.WaitEvery(ctx, 2*time.Second, p.patience, func(ctx context.Context) (string, error) {
		_, err := p.from.api.Queue(ctx, vhost, queue)
		if broker.IsNotFound(err) {
			return "", nil
		}
		return "the source still has its relay", err
	})
	if err != nil {
		return err
	}

	readings := p.from.takeRequests()["/api/bindings/"+vhost]
	var gaps figures.Series
	for i := 1; i < len(readings); i++ {
		gaps = append(gaps, readings[i].Sub(readings[i-1]).Seconds())
	}
	if len(gaps) == 0 {
		return errors.New("the relay was removed without a second reading after its last message")
	}

	p.add("a slow source retires after", float64(len(readings)), "readings", figures.AtMost(10), fmt.Sprintf(
		"%.0f s in all; readings are %.0f to %.0f s apart, with %s for each request and the default poll interval",
		time.Since(began).Seconds(), slices.Min(gaps), slices.Max(gaps), p.delay))
	return nil
}
