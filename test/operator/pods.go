package operator

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/cluster/desired"
)

// revision of every StatefulSet's template.
const revision = "one"

// Player plays the StatefulSet controller, the kubelet and the volumes: for every StatefulSet of a namespace its pods appear,
// ready at once.
type Player struct {
	kube      client.WithWatch
	namespace string
	sets      chan *appsv1.StatefulSet
	ended     sync.WaitGroup
	watch     watch.Interface

	mu   sync.Mutex
	errs []error
}

// players at once, so that Warren does not wait for them.
const players = 16

// Play for one namespace of the lab.
func (l *Lab) Play(ctx context.Context, namespace string) (*Player, error) {
	kube := l.Kube
	watched, err := kube.Watch(ctx, &appsv1.StatefulSetList{}, client.InNamespace(namespace))
	if err != nil {
		return nil, err
	}
	p := &Player{kube: kube, namespace: namespace, sets: make(chan *appsv1.StatefulSet, 10_000), watch: watched}
	p.ended.Go(func() {
		defer close(p.sets)
		for event := range watched.ResultChan() {
			if set, is := event.Object.(*appsv1.StatefulSet); is && event.Type != watch.Deleted && set.Status.ObservedGeneration < set.Generation {
				p.sets <- set
			}
		}
	})
	for range players {
		p.ended.Go(func() {
			for set := range p.sets {
				if err := p.play(ctx, set); err != nil && ctx.Err() == nil {
					p.mu.Lock()
					p.errs = append(p.errs, fmt.Errorf("play StatefulSet %s: %w", set.Name, err))
					p.mu.Unlock()
				}
			}
		})
	}
	return p, nil
}

// Stop answers what went wrong.
func (p *Player) Stop() error {
	p.watch.Stop()
	p.ended.Wait()
	return errors.Join(p.errs...)
}

func (p *Player) play(ctx context.Context, set *appsv1.StatefulSet) error {
	replicas := *set.Spec.Replicas
	if set.Status.Replicas != replicas {
		for i := range int(replicas) {
			if err := p.node(ctx, set, i); err != nil {
				return err
			}
		}
	}
	set.Status = appsv1.StatefulSetStatus{
		ObservedGeneration: set.Generation, Replicas: replicas, ReadyReplicas: replicas, AvailableReplicas: replicas,
		CurrentReplicas: replicas, UpdatedReplicas: replicas, CurrentRevision: revision, UpdateRevision: revision,
	}
	err := p.kube.Status().Update(ctx, set)
	if apierrors.IsConflict(err) { // its new version comes
		return nil
	}
	return err
}

// node makes one volume claim and one pod, as they are when both are there.
func (p *Player) node(ctx context.Context, set *appsv1.StatefulSet, index int) error {
	template := set.Spec.VolumeClaimTemplates[0]
	name := fmt.Sprintf("%s-%d", set.Name, index)
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: set.Namespace, Name: template.Name + "-" + name, Labels: template.Labels},
		Spec:       template.Spec,
	}
	bound := corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, Capacity: template.Spec.Resources.Requests}
	pod := PodOf(set, name, revision)
	ready := pod.Status
	if err := p.kube.Create(ctx, claim); err != nil && !apierrors.IsAlreadyExists(err) {
		return err
	}
	claim.Status = bound
	if err := p.kube.Status().Update(ctx, claim); err != nil && !apierrors.IsConflict(err) {
		return err
	}
	if err := p.kube.Create(ctx, pod); err != nil && !apierrors.IsAlreadyExists(err) {
		return err
	}
	pod.Status = ready
	return p.kube.Status().Update(ctx, pod)
}

// PodOf is the pod that a StatefulSet's controller makes, as the kubelet has it when it is ready. No API server that stands alone has the classes of priority.
func PodOf(set *appsv1.StatefulSet, name, revision string) *corev1.Pod {
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: set.Namespace, Name: name, Annotations: set.Spec.Template.Annotations, Labels: maps.Clone(set.Spec.Template.Labels),
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))},
		},
		Spec: *set.Spec.Template.Spec.DeepCopy(),
	}
	pod.Labels[appsv1.ControllerRevisionHashLabelKey] = revision
	pod.Spec.PriorityClassName = ""
	for _, claim := range set.Spec.VolumeClaimTemplates {
		pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: claim.Name, VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name + "-" + name},
		}})
	}
	limits := set.Spec.Template.Spec.Containers[0].Resources
	pod.Status = corev1.PodStatus{
		Phase:      corev1.PodRunning,
		Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
		ContainerStatuses: []corev1.ContainerStatus{{
			Name: desired.ContainerName, Ready: true, Image: "rabbitmq", ImageID: "rabbitmq", Resources: &limits,
		}},
	}
	return pod
}
