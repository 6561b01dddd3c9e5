package desired

import (
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// An adopted cluster keeps the names that the RabbitMQ Cluster Operator gave it: a node's data are filed under the name of its pod.
const (
	adoptedSuffix = "-server"
	adoptedVolume = "persistence"
	labelPartOf   = "app.kubernetes.io/part-of"
)

// Adopting tells whether an adoption has begun, and can still be abandoned.
func Adopting(c *v1alpha1.WorkloadCluster) bool {
	return slices.Contains(c.Finalizers, v1alpha1.FinalizerAdoption)
}

// DataVolume is the name of the claim template, and of the pods' volume with the data.
func DataVolume(c *v1alpha1.WorkloadCluster) string {
	if c.Spec.Adopt != nil {
		return adoptedVolume
	}
	return volumeData
}

// adopted adjusts an object of an adopted cluster. It keeps the labels that the user's Services, NetworkPolicies and monitors select.
// During the adoption the StatefulSet and the Services have no owner, because a foreground deletion would not wait for the finalizer.
func adopted(c *v1alpha1.WorkloadCluster, o object.Object) {
	if c.Spec.Adopt == nil {
		return
	}
	o.GetLabels()[labelName] = c.Name
	set, isSet := o.(*appsv1.StatefulSet)
	if isSet {
		set.Spec.Template.Labels = with(set.Spec.Template.Labels, map[string]string{labelName: c.Name, labelPartOf: component})
	}
	if _, isService := o.(*corev1.Service); (isSet || isService) && Adopting(c) {
		o.SetOwnerReferences(nil)
		delete(o.GetLabels(), labelInstance) // as in keptMeta
	}
}

// adoptedClaims is the fault of a cluster that would start empty next to the kept volumes of an adopted one.
func adoptedClaims(c *v1alpha1.WorkloadCluster, claims []corev1.PersistentVolumeClaim) []string {
	i := slices.IndexFunc(claims, func(claim corev1.PersistentVolumeClaim) bool {
		return strings.HasPrefix(claim.Name, adoptedVolume+"-"+c.Name+adoptedSuffix+"-")
	})
	if i < 0 || c.Spec.Adopt != nil {
		return nil
	}
	return []string{fmt.Sprintf("PersistentVolumeClaim %s holds the data of an adopted cluster of this name, whose nodes have other names: "+
		"recreate the WorkloadCluster with spec.adopt, or delete the claims if the data are not needed", claims[i].Name)}
}

// FirstAdmin is the administrator's Secret of a broker that has its users already. fresh is for nodes that start without data, if
// rabbitmq.conf cannot hold the login.
func FirstAdmin(in Input, fresh Login) *corev1.Secret {
	in.Secrets.FirstBoot = fmt.Sprintf("default_user = %s\ndefault_pass = %s\n", fresh.Username, fresh.Password)
	return adminSecret(in)
}

// Protect makes a claim outlive its owners, until a pod has checked its data (PlanClaims).
func Protect(c *v1alpha1.WorkloadCluster, claim *corev1.PersistentVolumeClaim) { protect(c, claim) }

// Plugins are all that the nodes of a spec enable.
func Plugins(spec v1alpha1.WorkloadClusterSpec) []string { return plugins(spec) }
