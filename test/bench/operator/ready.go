package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/cluster"
)

const (
	// readyNodes of a cluster whose forming is measured, and what the namespace is called.
	readyNodes     = 3
	readyNamespace = "bench-operator"
	// readyGoal is the longest time from apply to Ready, as a multiple of RabbitMQ's own start.
	readyGoal = 1.5
	// readyPatience is how long one may take to form or to go on a busy machine.
	readyPatience = 6 * time.Minute
)

// stage is a moment on the way from an apply to a cluster that is ready, for all of its nodes.
type stage int

// The stages, in order.
const (
	podsMade stage = iota
	podsPlaced
	podsRun
	podsReady
	clusterReady
	stages
)

// stageNames say what passed since the stage before.
var stageNames = [stages]string{
	"Warren and the StatefulSet make the pods", "they get volumes and a host", "their containers start",
	"RabbitMQ starts, forms a cluster and is found ready", "Warren looks at the nodes and says Ready",
}

// formation is one cluster on its way.
type formation struct {
	pods    map[string]*corev1.Pod
	cluster *v1alpha1.WorkloadCluster
	// reached is when each stage was, since the apply; 0 for not yet.
	reached [stages]time.Duration
}

// see takes in an object as it is after so long, and tells whether the cluster is ready.
func (f *formation) see(object client.Object, after time.Duration) (ready bool) {
	switch o := object.(type) {
	case *corev1.Pod:
		f.pods[o.Name] = o
	case *v1alpha1.WorkloadCluster:
		f.cluster = o
	}
	for s := range stages {
		if f.reached[s] == 0 && f.is(s) {
			f.reached[s] = after
		}
	}
	return f.reached[clusterReady] != 0
}

func (f *formation) is(s stage) bool {
	if s == clusterReady {
		return f.cluster != nil && meta.IsStatusConditionTrue(f.cluster.Status.Conditions, v1alpha1.ConditionReady)
	}
	there := 0
	for _, pod := range f.pods {
		running := len(pod.Status.ContainerStatuses) > 0 && pod.Status.ContainerStatuses[0].State.Running != nil
		if s == podsMade || s == podsPlaced && pod.Spec.NodeName != "" || s == podsRun && running || s == podsReady && cluster.PodReady(pod) {
			there++
		}
	}
	return there == readyNodes
}

// readiness measures how soon a cluster that is applied is Ready, on a Kubernetes with the image on its host, and where the time
// goes.
func readiness(ctx context.Context, report *figures.Report, times int) (err error) {
	k, err := cluster.New(cluster.FromEnvironment("operator"))
	if err != nil {
		return err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readyPatience)
		defer cancel()
		err = errors.Join(err, k.End(ctx, readyNamespace))
	}()
	if k, err = start(ctx, k); err != nil {
		return err
	}
	var all, ratios figures.Series
	parts := [stages]figures.Series{}
	for i := range times {
		f, err := form(ctx, k, fmt.Sprintf("ready-%d", i+1))
		if err != nil {
			return err
		}
		before := time.Duration(0)
		for s, at := range f.reached {
			parts[s] = append(parts[s], (at - before).Seconds())
			before = at
		}
		all, ratios = append(all, before.Seconds()), append(ratios, before.Seconds()/parts[podsReady][i])
	}
	report.AddSeries("apply -> 3 nodes Ready", all, "s", figures.Goal{}, fmt.Sprintf("median of %d, one after the other, RabbitMQ 4.3 with the image on the host", times))
	report.AddSeries("apply -> Ready / RabbitMQ's own start", ratios, "x", figures.AtMost(readyGoal), "what Kubernetes and Warren add to it")
	for s, part := range parts {
		report.AddSeries("of it: "+stageNames[s], part, "s", figures.Goal{}, "")
	}
	return nil
}

// start the Kubernetes with Warren and the namespace. The answer is k also when it fails, for who takes it down.
func start(ctx context.Context, k *cluster.Cluster) (*cluster.Cluster, error) {
	started, err := cluster.Start(ctx, k.Options)
	if err != nil {
		return k, err
	}
	err = started.Client.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: readyNamespace}})
	if apierrors.IsAlreadyExists(err) {
		err = nil
	}
	return started, err
}

// form applies a cluster, follows it until it is Ready, and removes it.
func form(ctx context.Context, k *cluster.Cluster, name string) (*formation, error) {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: readyNamespace, Name: name}}
	c.Spec.WorkloadClass, c.Spec.Version, c.Spec.Replicas = "runtime", "4.3", new(int32(readyNodes))
	c.Spec.Resources.Limits.CPU, c.Spec.Resources.Limits.Memory = resource.MustParse("1"), resource.MustParse("1Gi")
	cpu, memory := resource.MustParse("50m"), resource.MustParse("256Mi") // three nodes have a place on a small machine
	c.Spec.Resources.Requests = &v1alpha1.ResourceRequests{CPU: &cpu, Memory: &memory}
	c.Spec.Storage.Size, c.Spec.Storage.DeletionPolicy = resource.MustParse("1Gi"), v1alpha1.DeleteOnDelete
	pods, err := k.Client.Watch(ctx, &corev1.PodList{}, client.InNamespace(readyNamespace), client.MatchingLabels(desired.SelectorLabels(name)))
	if err != nil {
		return nil, err
	}
	defer pods.Stop()
	clusters, err := k.Client.Watch(ctx, &v1alpha1.WorkloadClusterList{}, client.InNamespace(readyNamespace), client.MatchingFields{"metadata.name": name})
	if err != nil {
		return nil, err
	}
	defer clusters.Stop()
	began := time.Now()
	if err := k.Client.Create(ctx, c); err != nil {
		return nil, err
	}
	f := &formation{pods: map[string]*corev1.Pod{}}
	if err := f.follow(ctx, began, pods.ResultChan(), clusters.ResultChan()); err != nil {
		return nil, fmt.Errorf("WorkloadCluster %s: %w", name, err)
	}
	return f, remove(ctx, k, c)
}

// follow what happens to a cluster and its pods until it is Ready.
func (f *formation) follow(ctx context.Context, began time.Time, pods, clusters <-chan watch.Event) error {
	limit := time.After(readyPatience)
	for {
		var event watch.Event
		select {
		case event = <-pods:
		case event = <-clusters:
		case <-limit:
		case <-ctx.Done():
			return ctx.Err()
		}
		object, is := event.Object.(client.Object)
		if !is { // the time is up, or the API server has ended a watch
			return fmt.Errorf("not Ready after %s; its stages were reached after %v", time.Since(began).Round(time.Second), f.reached)
		}
		if f.see(object, time.Since(began)) {
			return nil
		}
	}
}

// remove a cluster, and wait until nothing of it takes CPU from the next one.
func remove(ctx context.Context, k *cluster.Cluster, c *v1alpha1.WorkloadCluster) error {
	if err := k.Client.Delete(ctx, c); err != nil {
		return err
	}
	return cluster.Wait(ctx, readyPatience, func(ctx context.Context) (string, error) {
		pods, err := k.Rabbit(c.Namespace, c.Name).Pods(ctx)
		if err != nil || len(pods) > 0 {
			return fmt.Sprintf("%d pods of %s are still there", len(pods), c.Name), err
		}
		err = k.Client.Get(ctx, client.ObjectKeyFromObject(c), c)
		if apierrors.IsNotFound(err) {
			return "", nil
		}
		return c.Name + " is still there", err
	})
}
