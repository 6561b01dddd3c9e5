package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/cluster"
	"github.com/warren-mq/warren/test/operator"
	"github.com/warren-mq/warren/test/shapes"
)

func (b *bench) measureScenes(ctx context.Context, name string, shape shapes.Shape, scenes []scene) error {
	var failures []error
	for _, s := range scenes {
		if !b.only.MatchString(s.name) {
			continue
		}

		var costs [2]cost
		var err error
		for size, services := range b.sizes() {
			if err == nil {
				costs[size], err = b.measureScene(ctx, s, shape.Generate(services))
			}
		}
		if err != nil {
			failures = append(failures, fmt.Errorf("%s, %s: %w", s.name, name, err))
			fmt.Fprintln(os.Stderr, failures[len(failures)-1])
			continue
		}
		b.add(s.name, name, costs)
	}
	return errors.Join(failures...)
}

// stage is one scene at one size.
type stage struct {
	*bench
	scene
	settings operator.Settings
	brokers  *operator.Network
	created  []client.Object
}

// measureScene lets one operator apply the objects. The cost is that of a second one, from its start until it has reconciled each
// object once: it has nothing in its caches, and so reads and decides everything.
func (b *bench) measureScene(ctx context.Context, s scene, generated *shapes.Broker) (cost, error) {
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "shape-"}}
	if err := b.Kube.Create(ctx, namespace); err != nil {
		return cost{}, err
	}
	brokers, err := operator.NewNetwork(0)
	if err != nil {
		return cost{}, err
	}
	defer brokers.Close()

	st := &stage{bench: b, scene: s, brokers: brokers, settings: operator.Settings{Namespace: namespace.Name, Poll: 30 * time.Second}}
	pods, err := b.Play(ctx, namespace.Name)
	if err != nil {
		return cost{}, err
	}
	if err := errors.Join(st.apply(ctx, generated), pods.Stop()); err != nil {
		return cost{}, err
	}

	o, err := b.StartWith(st.settings)
	if err != nil {
		return cost{}, err
	}
	defer o.Stop()
	err = st.awaitReconciles(ctx, o)
	return cost{cpu: o.CPU(), memory: o.PeakMemory()}, err
}

func (st *stage) apply(ctx context.Context, generated *shapes.Broker) error {
	clusters, err := st.createClusters(ctx, generated)
	if err != nil {
		return err
	}
	if st.settings.HostsFile, err = st.Hosts(st.brokers.Address, st.brokers.Hosts()); err != nil {
		return err
	}
	o, err := st.StartWith(st.settings)
	if err != nil {
		return err
	}
	defer o.Stop()

	for _, c := range clusters {
		if err := st.awaitCondition(ctx, c, &c.Status.Conditions, v1alpha1.ConditionReady); err != nil {
			return err
		}
	}

	st.created = st.objects(generated)
	for _, object := range st.created {
		object.SetNamespace(st.settings.Namespace)
		if err := st.Kube.Create(ctx, object); err != nil {
			return err
		}
	}
	if st.approved {
		if err := st.approve(ctx, st.created[0].(*v1alpha1.ClusterSplit)); err != nil {
			return err
		}
	}
	return errors.Join(st.awaitReconciles(ctx, o), st.awaitQuiet(ctx))
}

func (st *stage) createClusters(ctx context.Context, generated *shapes.Broker) (clusters []*v1alpha1.WorkloadCluster, _ error) {
	var origin *brokertest.Server
	for _, name := range append([]string{source}, st.targets...) {
		c := &v1alpha1.WorkloadCluster{
			ObjectMeta: metav1.ObjectMeta{Namespace: st.settings.Namespace, Name: name},
			Spec:       v1alpha1.WorkloadClusterSpec{WorkloadClass: name, Version: "4.3", Plugins: split.LinkPlugins()},
		}
		c.Spec.Resources.Limits.Memory = resource.MustParse("64Gi")
		if err := errors.Join(st.Kube.Create(ctx, c), st.brokers.Add(c)); err != nil {
			return nil, err
		}
		clusters = append(clusters, c)

		server, err := st.brokers.Broker(c)
		if err != nil {
			return nil, err
		}
		if name == source {
			origin = server
			load(server, generated)
		} else {
			server.RunShovels(origin)
		}
	}
	return clusters, nil
}

func load(server *brokertest.Server, generated *shapes.Broker) {
	for _, q := range generated.Queues {
		server.AddQueue(q)
	}
	for _, e := range generated.Exchanges {
		server.AddExchange(e)
	}
	server.Load(generated.Bindings, generated.Policies, generated.OperatorPolicies)
}

func (st *stage) approve(ctx context.Context, s *v1alpha1.ClusterSplit) error {
	if err := st.awaitCondition(ctx, s, &s.Status.Conditions, v1alpha1.ConditionExecutable); err != nil {
		return err
	}

	before := client.MergeFrom(s.DeepCopy())
	s.Spec.ApprovedPlan = s.Status.Plan.Hash
	if err := st.Kube.Patch(ctx, s, before); err != nil {
		return err
	}
	return cluster.Wait(ctx, st.patience, func(ctx context.Context) (string, error) {
		err := st.Kube.Get(ctx, client.ObjectKeyFromObject(s), s)
		if relays := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionRelaysHealthy); relays == nil {
			return "the relays are not reported", err
		}
		return "", err
	})
}

func (st *stage) awaitCondition(ctx context.Context, object client.Object, conditions *[]metav1.Condition, kind string) error {
	return cluster.Wait(ctx, st.patience, func(ctx context.Context) (string, error) {
		err := st.Kube.Get(ctx, client.ObjectKeyFromObject(object), object)
		if err != nil || meta.IsStatusConditionTrue(*conditions, kind) {
			return "", err
		}
		return fmt.Sprintf("%s has %+v", object.GetName(), meta.FindStatusCondition(*conditions, kind)), nil
	})
}

func (st *stage) awaitReconciles(ctx context.Context, o *operator.Operator) error {
	wanted := float64(max(1, len(st.created)))
	return cluster.Wait(ctx, st.patience, func(ctx context.Context) (string, error) {
		done, err := o.Sum(ctx, "controller_runtime_reconcile_total", map[string]string{"controller": strings.ToLower(st.kind)})
		if err == nil && done >= wanted {
			return "", nil
		}
		return fmt.Sprintf("%.0f of %.0f objects are reconciled (%v)", done, wanted, err), nil
	})
}

// awaitQuiet waits until the operator has stopped writing to the brokers.
func (st *stage) awaitQuiet(ctx context.Context) error {
	const quiet = 5 * time.Second
	written, since := -1, time.Now()
	return cluster.Wait(ctx, st.patience, func(context.Context) (string, error) {
		if _, writes := st.brokers.Requests(); writes != written {
			written, since = writes, time.Now()
		}
		if time.Since(since) < quiet {
			return fmt.Sprintf("the operator is still writing, after %d writes", written), nil
		}
		return "", nil
	})
}
