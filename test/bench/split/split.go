package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/hack/progress"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/test/operator"
)

const sourceName = "source"

// runningSplit is a ClusterSplit with its operator, which keeps running during the turns.
type runningSplit struct {
	*bench
	object   *v1alpha1.ClusterSplit
	clusters map[string]*node
	pods     *operator.Player
	operator *operator.Operator
}

// start returns when all classes have moved. The caller calls stop, also after an error.
func (s *runningSplit) start(ctx context.Context) error {
	if err := s.provideClusters(ctx); err != nil {
		return err
	}
	hosts, err := s.lab.Hosts(s.pool.network.Address, s.pool.network.Hosts())
	if err != nil {
		return err
	}
	s.pods, err = s.lab.Play(ctx, s.object.Namespace)
	if err != nil {
		return err
	}

	// A short poll interval speeds up the cutovers, but would cost the brokers more than a user's operator does.
	settings := operator.Settings{Namespace: s.object.Namespace, Poll: 4 * time.Second, HostsFile: hosts}
	s.operator, err = s.lab.StartWith(settings)
	if err != nil {
		return err
	}
	if err := s.move(ctx); err != nil {
		return err
	}

	s.operator.Stop()
	settings.Poll = s.poll
	s.operator, err = s.lab.StartWith(settings)
	return err
}

func (s *runningSplit) move(ctx context.Context) error {
	s.object.Spec.Migration.Quiet.Duration = 15 * time.Second // only shortens the cutovers
	if err := s.lab.Kube.Create(ctx, s.object); err != nil {
		return err
	}
	if err := s.await(ctx, v1alpha1.ConditionExecutable); err != nil {
		return err
	}

	unapproved := client.MergeFrom(s.object.DeepCopy())
	s.object.Spec.ApprovedPlan = s.object.Status.Plan.Hash
	if err := s.lab.Kube.Patch(ctx, s.object, unapproved); err != nil {
		return err
	}
	if err := s.await(ctx, v1alpha1.ConditionMoved); err != nil {
		return err
	}
	return s.await(ctx, v1alpha1.ConditionRelaysHealthy)
}

// provideClusters lets a broker answer for the source, and for each cluster that the operator will create from a template.
func (s *runningSplit) provideClusters(ctx context.Context) error {
	namespace := s.object.Namespace
	if err := s.pool.grow(len(s.object.Spec.Classes)); err != nil {
		return err
	}

	source := s.pool.source().Target()
	source.Hosts = fmt.Sprint(desired.ClientHost(namespace, sourceName), ":", desired.PortAMQP)
	if err := s.lab.Connect(ctx, namespace, s.object.Spec.Source.ConnectionSecretRef.Name, source); err != nil {
		return err
	}

	s.clusters = map[string]*node{sourceName: s.pool.source()}
	for i, class := range s.object.Spec.Classes {
		manifest, err := split.Manifest(namespace, s.object.Name, class)
		if err != nil {
			return err
		}
		cluster := &v1alpha1.WorkloadCluster{}
		if err := json.Unmarshal(manifest, cluster); err != nil {
			return err
		}

		cluster.Spec.Plugins = plugins
		if err := s.lab.Kube.Create(ctx, cluster, client.DryRunAll); err != nil { // fills in the defaults
			return err
		}
		s.clusters[class.Name] = s.pool.targets()[i]
		if err := s.pool.network.Front(cluster, s.clusters[class.Name].Broker); err != nil {
			return err
		}
	}
	return introduce(namespace, s.clusters)
}

func (s *runningSplit) await(ctx context.Context, condition string) error {
	reported := ""
	err := wait.PollUntilContextCancel(ctx, 500*time.Millisecond, true, func(ctx context.Context) (bool, error) {
		if err := s.lab.Kube.Get(ctx, client.ObjectKeyFromObject(s.object), s.object); err != nil {
			return false, err
		}

		ready := meta.FindStatusCondition(s.object.Status.Conditions, v1alpha1.ConditionReady)
		if ready != nil && ready.Message != reported {
			reported = ready.Message
			progress.Say("%s: %s", s.object.Namespace, reported)
		}
		return meta.IsStatusConditionTrue(s.object.Status.Conditions, condition), nil
	})
	if err != nil {
		return fmt.Errorf("wait for condition %s: %w\n%+v\n%s", condition, err, s.object.Status.Conditions, s.operator.LogEnd())
	}
	return nil
}

// resolve returns the broker that a Service leads to.
func (s *runningSplit) resolve(ctx context.Context, name string) (*node, error) {
	var service corev1.Service
	if err := s.lab.Kube.Get(ctx, client.ObjectKey{Namespace: s.object.Namespace, Name: name}, &service); err != nil {
		return nil, err
	}

	cluster, _, _ := strings.Cut(service.Spec.ExternalName, ".")
	if s.clusters[cluster] == nil {
		return nil, fmt.Errorf("Service %s leads to the unknown host %s", name, service.Spec.ExternalName)
	}
	return s.clusters[cluster], nil
}

func (s *runningSplit) stop() error {
	if s.operator != nil {
		s.operator.Stop()
	}
	if s.pods != nil {
		return s.pods.Stop()
	}
	return nil
}
