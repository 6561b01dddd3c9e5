package workloadcluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
)

// deniesPods is an API server whose admission denies each patch of a pod.
type deniesPods struct{ client.Client }

func (r deniesPods) Patch(ctx context.Context, o client.Object, patch client.Patch, options ...client.PatchOption) error {
	if _, isPod := o.(*corev1.Pod); isPod {
		return errors.New("denied")
	}
	return r.Client.Patch(ctx, o, patch, options...)
}

func TestWhichPodsTheServiceSelectsAfterALoss(t *testing.T) {
	// Each letter is a pod.
	for name, c := range map[string]struct {
		emptied, marked, unready, want string
		onlyIntact, paused, denied     bool
	}{
		"no loss":                    {want: "abc"},
		"a new volume":               {emptied: "c", want: "ab"},
		"a label of an earlier loss": {emptied: "a", marked: "ab", want: "bc"},
		"the end of the refill":      {onlyIntact: true, marked: "ab", want: "abc"},
		"the loss of all data":       {emptied: "abc", want: "abc"},
		"no ready pod with data":     {onlyIntact: true, emptied: "bc", unready: "a", want: "abc"},
		"a loss during a pause":      {paused: true, emptied: "c", want: "abc"},
		"a restart during a pause":   {paused: true, onlyIntact: true, emptied: "c", marked: "a", want: "ab"},
		"labels that are denied":     {denied: true, emptied: "c", want: "abc"},
	} {
		s := &state{Object: &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Name: "r", UID: "r"}}}
		s.Object.Spec.Paused = c.paused
		api := fake.NewClientBuilder().Build()

		service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Name: "r"}}
		service.OwnerReferences = []metav1.OwnerReference{{UID: "r", Controller: new(true)}}
		if c.onlyIntact {
			service = desired.SelectIntact(service, true)[0].After.(*corev1.Service)
		}
		s.Live = map[object.Key]object.Object{{Kind: "Service", Name: "r"}: service}
		failures := []error{api.Create(t.Context(), service)}

		for _, letter := range []string{"a", "b", "c"} {
			pod := desired.MarkIntact(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: letter}}, strings.Contains(c.marked, letter))
			if !strings.Contains(c.unready, letter) {
				pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
			}
			if strings.Contains(c.emptied, letter) {
				s.Volumes = append(s.Volumes, v1alpha1.NodeVolume{Name: letter, RefillingSince: &metav1.Time{}})
			}
			failures = append(failures, api.Create(t.Context(), pod))
			s.Pods = append(s.Pods, *pod)
		}

		var r Reconciler
		r.Writer.Client = api
		if c.denied {
			r.Writer.Client = deniesPods{api}
		}
		if err := r.excludeEmptied(t.Context(), s); (err != nil) != c.denied {
			t.Errorf("%s: %v", name, err)
		}

		var pods corev1.PodList
		failures = append(failures, api.Get(t.Context(), client.ObjectKeyFromObject(service), service))
		failures = append(failures, api.List(t.Context(), &pods, client.MatchingLabels(service.Spec.Selector)))
		if err := errors.Join(failures...); err != nil {
			t.Fatal(err)
		}

		var selected []string
		for _, pod := range pods.Items {
			selected = append(selected, pod.Name)
		}
		slices.Sort(selected)
		if strings.Join(selected, "") != c.want {
			t.Errorf("%s: the Service selects %v, want %s", name, selected, c.want)
		}
	}
}
