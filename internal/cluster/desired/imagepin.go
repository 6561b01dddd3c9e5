package desired

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// imagePin ties a floating tag to the digest that the nodes run. It is stored on the StatefulSet and on the volume claims, so it
// outlives the status and the WorkloadCluster.
type imagePin struct {
	// Image as the spec resolves it. Any other image ends the pin.
	Image   string `json:"image"`
	Digest  string `json:"digest"`
	Version string `json:"version"`
	// Revisions of the StatefulSet that differ from the latest one only in the pin. Their pods are not restarted.
	Revisions []string `json:"revisions,omitempty"`
}

// maxPinRevisions bounds Revisions. Each pin to a newer patch release adds one.
const maxPinRevisions = 8

var imageDigest = regexp.MustCompile(`^sha256:[0-9a-f]{64}$`)

// pinOf is the pin of an object; the zero value if it has no valid one.
func pinOf(o metav1.Object) (pin imagePin) {
	err := json.Unmarshal([]byte(o.GetAnnotations()[v1alpha1.AnnotationImagePin]), &pin)
	if err != nil || !imageDigest.MatchString(pin.Digest) {
		return imagePin{}
	}
	return pin
}

func (p imagePin) reference() string { return p.Image + "@" + p.Digest }

// annotation is "" for no pin.
func (p imagePin) annotation() string {
	if p.Digest == "" {
		return ""
	}
	text, _ := json.Marshal(p) // strings only
	return string(text)
}

// patchOf is the patch number of a version; -1 if it has none.
func patchOf(version string) int {
	if v, err := broker.ParseVersion(version); err == nil {
		return v.Patch
	}
	return -1
}

// ImageFacts are what a pin is derived from.
type ImageFacts struct {
	StatefulSet *appsv1.StatefulSet
	Pods        []corev1.Pod
	Claims      []corev1.PersistentVolumeClaim
	Nodes       []broker.Node
	Overview    broker.Overview
}

// PinImage adds the digest to a floating image in the wanted StatefulSet. It runs after Build, so the pin is no part of the
// rendering: it needs no approval, and does not change one that is pending.
func PinImage(in Input, wanted []object.Object, f ImageFacts) {
	if strings.Contains(in.Image, "@") || patchOf(imageTag(in.Image)) >= 0 {
		return
	}
	for _, o := range wanted {
		set, ok := o.(*appsv1.StatefulSet)
		if !ok {
			continue
		}
		pin := f.nextPin(in, set)
		if pin.Digest == "" {
			return
		}
		set.Annotations[v1alpha1.AnnotationImagePin] = pin.annotation()
		for _, containers := range [][]corev1.Container{set.Spec.Template.Spec.InitContainers, set.Spec.Template.Spec.Containers} {
			containers[0].Image = pin.reference() // those of spec.pod follow, and keep their images
		}
		if setsOwnership(in.Cluster) { // that container precedes Warren's other init container
			set.Spec.Template.Spec.InitContainers[1].Image = pin.reference()
		}
	}
}

// nextPin keeps the stored pin unless a node runs a newer patch release.
func (f ImageFacts) nextPin(in Input, wanted *appsv1.StatefulSet) imagePin {
	live := f.StatefulSet
	if live == nil {
		return f.claimsPin(in)
	}
	pin := pinOf(live)
	if pin.Image != in.Image {
		pin = imagePin{}
	}
	was, remembered := renderingOf(live)
	is, known := renderingOf(wanted)
	unchanged := was.template == is.template
	if !unchanged {
		pin.Revisions = nil
	}
	settled := live.Status.ObservedGeneration >= live.Generation && live.Status.UpdateRevision != ""
	running := f.runningPin(in)
	if !remembered || !known || (unchanged && !settled) || patchOf(running.Version) <= patchOf(pin.Version) {
		return pin
	}
	if unchanged {
		running.Revisions = slices.Concat(pin.Revisions[max(0, len(pin.Revisions)+1-maxPinRevisions):], []string{live.Status.UpdateRevision})
	}
	return running
}

// claimsPin is the newest pin of the kept volumes.
func (f ImageFacts) claimsPin(in Input) (newest imagePin) {
	for _, claim := range ClaimsOfNodes(in.Cluster, f.Claims) {
		pin := pinOf(&claim)
		if pin.Image == in.Image && claim.DeletionTimestamp.IsZero() && patchOf(pin.Version) > patchOf(newest.Version) {
			newest = pin
		}
	}
	return newest
}

// runningPin is the image of the newest patch release that a pod runs. There is none if it could downgrade a node or a volume.
func (f ImageFacts) runningPin(in Input) (newest imagePin) {
	line, floor := in.Capabilities.Version.Line(), -1
	for _, version := range DataVersions(in.Cluster, f.Claims) {
		if version.Line() == line {
			floor = max(floor, version.Patch)
		}
	}
	var unreported []string // digests of pods whose nodes have not reported their version
	for i := range f.Pods {
		pod := &f.Pods[i]
		image, digest := renderedImage(f.StatefulSet, pod), pulledDigest(pod, in.Image)
		version, err := broker.ParseVersion(f.versionIn(in.Cluster, pod))
		if err != nil && hasStarted(pod) {
			unreported = append(unreported, digest)
		}
		if err != nil || version.Line() != line {
			continue
		}
		floor = max(floor, version.Patch)
		// A spec that goes from "4.3.7" back to "4.3" keeps 4.3.7.
		sameTag := isImage(image, in.Image) || imageTag(image) == strings.Replace(imageTag(in.Image), line, version.String(), 1)
		if sameTag && repository(image) == repository(in.Image) && digest != "" && version.Patch > patchOf(newest.Version) {
			newest = imagePin{Image: in.Image, Digest: digest, Version: version.String()}
		}
	}
	if patchOf(newest.Version) < floor || slices.ContainsFunc(unreported, func(digest string) bool { return digest != newest.Digest }) {
		return imagePin{}
	}
	return newest
}

// versionIn is the version that the node in a pod reports; "" if it reports none.
func (f ImageFacts) versionIn(c *v1alpha1.WorkloadCluster, pod *corev1.Pod) string {
	name := NodeName(c.Namespace, c.Name, pod.Name)
	if name == f.Overview.Node {
		return f.Overview.RabbitMQVersion
	}
	if i := slices.IndexFunc(f.Nodes, func(n broker.Node) bool { return n.Name == name && n.Running }); i >= 0 {
		return f.Nodes[i].RabbitMQVersion
	}
	return ""
}

// isImage tells whether a container's image is the wanted one, pinned or not.
func isImage(image, wanted string) bool {
	return image == wanted || strings.HasPrefix(image, wanted+"@")
}

func rabbitStatus(pod *corev1.Pod) corev1.ContainerStatus {
	for _, status := range pod.Status.ContainerStatuses {
		if status.Name == ContainerName {
			return status
		}
	}
	return corev1.ContainerStatus{}
}

func hasStarted(pod *corev1.Pod) bool {
	status := rabbitStatus(pod)
	return status.Ready || (status.Started != nil && *status.Started)
}

// pulledDigest is the digest under which the repository of image serves what a pod runs; "" if there is none. An imported image has
// a bare ID (containerd), a repository of the importer (kind), or the registry localhost. If admission has rewritten the repository, it
// rewrites that of the pinned image too.
func pulledDigest(pod *corev1.Pod, image string) string {
	name, digest, _ := strings.Cut(strings.TrimPrefix(rabbitStatus(pod).ImageID, "docker-pullable://"), "@")
	served := repository(name) == repository(image) || repository(name) == repository(ImageOf(pod.Spec.Containers))
	if !imageDigest.MatchString(digest) || !served || strings.HasPrefix(name, "localhost/") {
		return ""
	}
	return digest
}

// repository is an image without its tag and digest, and without the defaults of Docker Hub.
func repository(image string) string {
	image, _, _ = strings.Cut(image, "@")
	return strings.TrimPrefix(strings.TrimPrefix(strings.TrimSuffix(image, ":"+imageTag(image)), "docker.io/"), "library/")
}

// PinnedImage splits the image of a StatefulSet into the one that the spec resolves to and the pinned one, which is "" without a pin.
func PinnedImage(set *appsv1.StatefulSet) (image, pinned string) {
	if set == nil {
		return "", ""
	}
	image = cmp.Or(set.Annotations[v1alpha1.AnnotationImage], ImageOf(set.Spec.Template.Spec.Containers))
	if pin := pinOf(set); pin.Digest != "" && isImage(image, pin.Image) {
		return pin.Image, pin.reference()
	}
	return image, ""
}

// UpToDate tells whether a pod has the latest template, or lacks only the pin. A pod that does not start with another digest is
// outdated: an older patch release may be unable to join.
func UpToDate(set *appsv1.StatefulSet, pod *corev1.Pod) bool {
	revision := pod.Labels[appsv1.ControllerRevisionHashLabelKey]
	if revision == set.Status.UpdateRevision {
		return true
	}
	pin := pinOf(set)
	return slices.Contains(pin.Revisions, revision) && (hasStarted(pod) || pulledDigest(pod, pin.Image) == pin.Digest)
}

// RecordPin copies the StatefulSet's pin to the volume claims. It also gives pods that lack only the pin the latest revision label,
// so that Kubernetes and its alerts see no unfinished rollout.
func RecordPin(c *v1alpha1.WorkloadCluster, f ImageFacts) (edits []object.Edit) {
	set := f.StatefulSet
	if set == nil || taken(c, set) != "" || set.Status.ObservedGeneration < set.Generation {
		return nil
	}
	for i := range f.Pods {
		if pod := &f.Pods[i]; pod.Labels[appsv1.ControllerRevisionHashLabelKey] != set.Status.UpdateRevision && UpToDate(set, pod) {
			after := pod.DeepCopy()
			after.Labels[appsv1.ControllerRevisionHashLabelKey] = set.Status.UpdateRevision
			edits = append(edits, object.Edit{Before: pod, After: after})
		}
	}
	pin := pinOf(set)
	pin.Revisions = nil
	for _, claim := range ClaimsOfNodes(c, f.Claims) {
		if claim.Annotations[v1alpha1.AnnotationImagePin] == pin.annotation() || !claim.DeletionTimestamp.IsZero() {
			continue
		}
		after := claim.DeepCopy()
		delete(after.Annotations, v1alpha1.AnnotationImagePin)
		if pin.Digest != "" {
			metav1.SetMetaDataAnnotation(&after.ObjectMeta, v1alpha1.AnnotationImagePin, pin.annotation())
		}
		edits = append(edits, object.Edit{Before: &claim, After: after})
	}
	return edits
}
