package desired

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/nodeops"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// foreignPrefix begins the termination message of an init container that has found the data of another node.
const foreignPrefix = "foreign data: "

// noData is the termination message of an init container that has found no data on the volume.
const noData = "no data"

// dataCheck is a script that reports a data directory of another node in the file report. RabbitMQ would ignore it and start empty, so
// the script fails, unless the node already has data of its own. Some charts mount the volume one level higher, hence mnesia/.
func dataCheck(directory, node, report string) string {
	return nodeops.DataCheck(directory, node, foreignPrefix, noData, report)
}

// streamRepairs is a script that repairs the stream files which this version of RabbitMQ cannot open. It has no repair that the version
// does not need, because a change of the script restarts the pods.
func streamRepairs(version broker.Capabilities, directory, node string) string {
	script := nodeops.RepairStreamIndexes(directory, node)
	if !version.OpensUnwrittenSegments {
		script += nodeops.RepairStreamSegments(directory, node)
	}
	return script
}

// withDataCheck has the init container check the volume, and then repair the streams in the directory of its own node.
func withDataCheck(in Input, init corev1.Container) corev1.Container {
	c := in.Cluster
	if c.Spec.Storage.Ephemeral {
		return init
	}
	node := NodeName(c.Namespace, c.Name, "$(hostname)")
	init.Command[len(init.Command)-1] += dataCheck(dataFolder, node, corev1.TerminationMessagePathDefault) +
		streamRepairs(in.Capabilities, dataFolder, node)
	init.VolumeMounts = append(init.VolumeMounts, corev1.VolumeMount{Name: DataVolume(c), MountPath: dataFolder})
	return init
}

// DataCheck is what the init container of a pod found on its volume.
type DataCheck struct {
	// Passed: the node may start.
	Passed bool
	// Foreign is a directory with the data of another node; "" if none is known.
	Foreign string
	// FoundEmptyAt is the time of the check if it found no data.
	FoundEmptyAt *metav1.Time
}

// DataCheckOf reads the result from the status of a pod.
func DataCheckOf(pod corev1.Pod) DataCheck {
	out := DataCheck{Passed: pod.Status.Phase == corev1.PodRunning}
	for _, c := range pod.Status.InitContainerStatuses {
		ended := c.State.Terminated
		if ended == nil {
			ended = c.LastTerminationState.Terminated
		}
		if c.Name != cookieContainerName || ended == nil {
			continue
		}
		out.Passed = ended.ExitCode == 0
		if directory, found := strings.CutPrefix(ended.Message, foreignPrefix); found {
			out.Foreign = strings.TrimSpace(directory)
		}
		if out.Passed && strings.TrimSpace(ended.Message) == noData {
			out.FoundEmptyAt = ended.FinishedAt.DeepCopy()
		}
	}
	return out
}

// Protected tells whether a claim must outlive the cluster, whatever the deletion policy. Such a claim is its own controller: the
// StatefulSet controller does not take a claim that has another, and the garbage collector keeps an object while one owner exists.
func Protected(claim *corev1.PersistentVolumeClaim) bool {
	return claim.UID != "" && slices.ContainsFunc(claim.OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID == claim.UID })
}

// PlanClaims are the changes that protect a claim with the data of another node, and one that the StatefulSet did not create until its
// pod has checked it. With adopt, a claim that has passed the check becomes the cluster's.
func PlanClaims(c *v1alpha1.WorkloadCluster, pods []corev1.Pod, claims []corev1.PersistentVolumeClaim, adopt bool) (edits []object.Edit) {
	for _, pod := range pods {
		i := slices.IndexFunc(claims, func(claim corev1.PersistentVolumeClaim) bool { return claim.Name == ClaimOfPod(c, pod.Name) })
		if i < 0 {
			continue
		}
		claim, check := &claims[i], DataCheckOf(pod)
		after, labels := claim.DeepCopy(), with(claim.Labels, claimLabels(c))
		switch adopted := maps.Equal(labels, claim.Labels); {
		case check.Foreign != "" || (!adopted && !check.Passed):
			protect(c, after)
		case check.Passed && adopt && checksData(pod):
			after.OwnerReferences = slices.DeleteFunc(after.OwnerReferences, func(o metav1.OwnerReference) bool {
				return o.UID == claim.UID
			})
		}
		if check.Passed && adopt {
			after.Labels = labels
		}
		if Protected(after) != Protected(claim) || !maps.Equal(after.Labels, claim.Labels) {
			edits = append(edits, object.Edit{Before: claim, After: after})
		}
	}
	return edits
}

// checksData tells whether the pod has the check: one of an older operator has not.
func checksData(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool {
		return c.Name == cookieContainerName && strings.Contains(strings.Join(c.Command, " "), foreignPrefix)
	})
}

func protect(c *v1alpha1.WorkloadCluster, claim *corev1.PersistentVolumeClaim) {
	if Protected(claim) {
		return
	}
	claim.OwnerReferences = slices.DeleteFunc(claim.OwnerReferences, func(o metav1.OwnerReference) bool {
		return o.UID == c.UID || (o.Kind == "StatefulSet" && o.Name == StatefulSetName(c))
	})
	claim.OwnerReferences = append(claim.OwnerReferences, metav1.OwnerReference{
		APIVersion: "v1", Kind: "PersistentVolumeClaim", Name: claim.Name, UID: claim.UID,
		Controller: new(metav1.GetControllerOf(claim) == nil),
	})
}
