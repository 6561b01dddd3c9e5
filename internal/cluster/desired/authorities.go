package desired

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// authoritiesFolder has the authorities of clusters that the nodes fetch queues from. Every node has it from its start, so that none restarts when a
// queue is to come by TLS.
const authoritiesFolder = "/etc/warren-authorities"

// AuthoritiesName of the ConfigMap that the folder shows; it is there once a link has needed it.
func AuthoritiesName(cluster string) string { return cluster + "-authorities" }

// AuthorityKey of a cluster in that ConfigMap, by what an object in a namespace calls the cluster. What the file holds may change, its name does not.
func AuthorityKey(namespace, cluster string) string {
	sum := sha256.Sum256([]byte(namespace + "\x00" + cluster))
	return hex.EncodeToString(sum[:8]) + ".pem"
}

// AuthorityFile is where nodes have what stands in the ConfigMap under a key.
func AuthorityFile(key string) string { return authoritiesFolder + "/" + key }

// HasAuthorities tells whether a pod was made with the folder.
func HasAuthorities(pod corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == volumeAuthorities })
}

func authorities(in Input) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: meta(in, AuthoritiesName(in.Cluster.Name)),
		Data:       in.Authorities,
	}
}

func authoritiesVolume(cluster string) corev1.Volume {
	optional := true
	return corev1.Volume{Name: volumeAuthorities, VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{
		LocalObjectReference: corev1.LocalObjectReference{Name: AuthoritiesName(cluster)}, Optional: &optional,
	}}}
}
