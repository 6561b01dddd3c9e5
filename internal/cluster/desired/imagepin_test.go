package desired

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

func TestWhichDigestIsPinned(t *testing.T) {
	a, b := "sha256:"+strings.Repeat("a", 64), "sha256:"+strings.Repeat("b", 64)
	const hub, floating = "docker.io/library/rabbitmq@", "rabbitmq:4.3-management"
	type node struct{ imageID, version string }
	for name, test := range map[string]struct {
		image, running, data string
		nodes                []node
		admitted, want       string
	}{
		"containerd":              {nodes: []node{{hub + a, "4.3.5"}}, want: a},
		"Docker":                  {nodes: []node{{"docker-pullable://rabbitmq@" + a, "4.3.5"}}, want: a},
		"a registry with a port":  {image: "mirror:5000/mq:4.3", nodes: []node{{"mirror:5000/mq@" + a, "4.3.5"}}, want: a},
		"rewritten to a mirror":   {admitted: "mirror/hub/rabbitmq:4.3", nodes: []node{{"mirror/hub/rabbitmq@" + a, "4.3.5"}}, want: a},
		"another repository":      {running: "other/mq:4.3.7-management", nodes: []node{{"other/mq@" + a, "4.3.7"}}},
		"imported":                {nodes: []node{{a, "4.3.5"}}},
		"imported by kind":        {nodes: []node{{"docker.io/library/import-2026-01-01@" + a, "4.3.5"}}},
		"built locally":           {image: "localhost/mq:4.3", nodes: []node{{"localhost/mq@" + a, "4.3.5"}}},
		"an exact version":        {image: "rabbitmq:4.3.5", nodes: []node{{hub + a, "4.3.5"}}},
		"a digest in the spec":    {image: floating + "@" + a, nodes: []node{{hub + a, "4.3.5"}}},
		"mixed patches":           {nodes: []node{{hub + a, "4.3.5"}, {hub + b, "4.3.10"}}, want: b},
		"the newest is imported":  {nodes: []node{{hub + a, "4.3.5"}, {b, "4.3.10"}}},
		"an unknown other digest": {nodes: []node{{hub + a, "4.3.5"}, {hub + b, ""}}},
		"an unknown same digest":  {nodes: []node{{hub + a, "4.3.5"}, {hub + a, ""}}, want: a},
		"newer data":              {data: "4.3.6", nodes: []node{{hub + a, "4.3.5"}}},
		"the previous series":     {running: "rabbitmq:4.2-management", nodes: []node{{hub + a, "4.2.9"}}},
		"back from an exact tag":  {running: "rabbitmq:4.3.7-management", nodes: []node{{hub + a, "4.3.7"}}, want: a},
		"another variant":         {running: "rabbitmq:4.3-alpine", nodes: []node{{hub + a, "4.3.7"}}},
	} {
		t.Run(name, func(t *testing.T) {
			c := read(t, "minimal", func(c *v1alpha1.WorkloadCluster) { c.Spec.Version, c.Spec.Image = "4.3", test.image })
			resolved, _ := Resolve(c, "rabbitmq:{version}-management")
			in := Input{Cluster: c, Image: resolved.Image, Capabilities: resolved.Capabilities, Tuning: tuning.Decide(c.Spec), Build: "test"}
			wanted := Build(in)
			set := wanted[len(wanted)-1].(*appsv1.StatefulSet)
			facts := ImageFacts{StatefulSet: set.DeepCopy(), Claims: make([]corev1.PersistentVolumeClaim, 1)}
			facts.StatefulSet.Status.UpdateRevision = "one"
			facts.Claims[0].Name = ClaimName(c, 0)
			facts.Claims[0].Annotations = map[string]string{v1alpha1.AnnotationDataVersion: test.data}
			for i, n := range test.nodes {
				pod := corev1.Pod{Spec: *set.Spec.Template.Spec.DeepCopy()}
				pod.Name, pod.Labels = PodName(c.Name, i), map[string]string{appsv1.ControllerRevisionHashLabelKey: "one"}
				pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: ContainerName, Ready: true, ImageID: n.imageID}}
				if test.running != "" {
					pod.Spec.Containers[0].Image, pod.Labels[appsv1.ControllerRevisionHashLabelKey] = test.running, "zero"
				}
				if test.admitted != "" {
					pod.Spec.Containers[0].Image = test.admitted
				}
				facts.Pods = append(facts.Pods, pod)
				node := NodeName(c.Namespace, c.Name, pod.Name)
				facts.Nodes = append(facts.Nodes, broker.Node{Name: node, Running: true, RabbitMQVersion: n.version})
			}
			PinImage(in, wanted, facts)
			image, pinned := PinnedImage(set)
			if _, digest, _ := strings.Cut(pinned, "@"); image != in.Image || digest != test.want {
				t.Fatalf("%s is pinned to %q, want %q", image, pinned, test.want)
			}
			if pinned == "" || test.running != "" {
				return
			}
			if facts.StatefulSet.Annotations[v1alpha1.AnnotationRendering] != set.Annotations[v1alpha1.AnnotationRendering] {
				t.Error("the pin changes what waits for approval")
			}
			set.Status.UpdateRevision = "two"
			for i, pod := range facts.Pods {
				serving := UpToDate(set, &pod)
				pod.Status.ContainerStatuses[0].Ready = false
				if failing := UpToDate(set, &pod); !serving || failing != strings.HasSuffix(test.nodes[i].imageID, test.want) {
					t.Errorf("pod %d is up to date while it serves: %t; while it does not start: %t", i, serving, failing)
				}
			}
		})
	}
}
