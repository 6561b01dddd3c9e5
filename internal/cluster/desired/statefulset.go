package desired

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const (
	volumeData        = "data"
	volumeHome        = "home"
	volumeConfig      = "config"
	volumePlugins     = "plugins"
	volumeCookie      = "erlang-cookie"
	volumeTemporary   = "tmp"
	volumeCertificate = "certificate"
	volumeAuthorities = "authorities"
	annotationConfig  = "rabbitmq.warren.dev/config"
	annotationPlugins = "rabbitmq.warren.dev/plugins"

	// revisions of the pod template that stay for a look back.
	revisionHistory = 5
)

func statefulSet(in Input) *appsv1.StatefulSet {
	c := in.Cluster
	replicas, history := in.nodes(), int32(revisionHistory)
	set := &appsv1.StatefulSet{
		TypeMeta:   metav1.TypeMeta{APIVersion: appsv1.SchemeGroupVersion.String(), Kind: "StatefulSet"},
		ObjectMeta: meta(in, StatefulSetName(c)),
		Spec: appsv1.StatefulSetSpec{
			Replicas:    &replicas,
			ServiceName: NodesServiceName(c.Name),
			Selector:    &metav1.LabelSelector{MatchLabels: SelectorLabels(c.Name)},
			// Nodes that boot one after the other cannot form a cluster again after all of them stopped.
			PodManagementPolicy: appsv1.ParallelPodManagement,
			// Package gate decides when a pod may go.
			UpdateStrategy:       appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType},
			RevisionHistoryLimit: &history,
			Template:             podTemplate(in),
		},
	}
	if !c.Spec.Storage.Ephemeral {
		set.Spec.VolumeClaimTemplates = []corev1.PersistentVolumeClaim{dataClaim(in)}
		set.Spec.PersistentVolumeClaimRetentionPolicy = &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{
			WhenDeleted: in.whenDeleted(),
			WhenScaled:  appsv1.RetainPersistentVolumeClaimRetentionPolicyType,
		}
	}
	set.Annotations = map[string]string{v1alpha1.AnnotationLine: in.Capabilities.Version.Line(), v1alpha1.AnnotationImage: in.Image}
	if in.Claims != nil && in.Claims.CreatedFor != "" {
		set.Annotations[annotationStorage] = in.Claims.CreatedFor
	}
	remember(in, set)
	return set
}

func dataClaim(in Input) corev1.PersistentVolumeClaim {
	template := templateOfSpec(in.Cluster)
	if in.Claims != nil {
		template = *in.Claims
	}
	claim := corev1.PersistentVolumeClaim{
		// No kind: nested objects lose theirs on the way through an informer, and would differ for ever.
		ObjectMeta: metav1.ObjectMeta{Name: DataVolume(in.Cluster), Labels: claimLabels(in.Cluster)},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources: corev1.VolumeResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceStorage: template.Size},
			},
		},
	}
	if class := template.ClassName; class != "" {
		claim.Spec.StorageClassName = &class
	}
	return claim
}

func volumes(in Input) []corev1.Volume {
	name := in.Cluster.Name
	ownerOnly, slot := secretMode(in.Cluster), in.Configuration.slot
	besides := []corev1.KeyToPath{{Key: keyPlugins + slot, Path: keyPlugins}}
	if _, found := in.Configuration.files[keyAdvanced]; found {
		besides = append(besides, corev1.KeyToPath{Key: keyAdvanced + slot, Path: keyAdvanced})
	}
	out := []corev1.Volume{
		{Name: volumeHome, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
		{Name: volumeTemporary, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
		{Name: volumeConfig, VolumeSource: corev1.VolumeSource{Projected: &corev1.ProjectedVolumeSource{Sources: append([]corev1.VolumeProjection{
			{ConfigMap: &corev1.ConfigMapProjection{
				LocalObjectReference: corev1.LocalObjectReference{Name: ConfigMapName(name)},
				Items:                []corev1.KeyToPath{{Key: keySizeHint, Path: keySizeHint}, {Key: keyConfig + slot, Path: keyConfig}},
			}},
			{Secret: &corev1.SecretProjection{
				LocalObjectReference: corev1.LocalObjectReference{Name: AdminSecretName(name)},
				Items:                []corev1.KeyToPath{{Key: keyDefaultUser, Path: "20-" + keyDefaultUser}},
			}},
		}, sourcesProjection(in)...)}}},
		{Name: volumePlugins, VolumeSource: corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{
			LocalObjectReference: corev1.LocalObjectReference{Name: ConfigMapName(name)},
			Items:                besides,
		}}},
		{Name: volumeCookie, VolumeSource: corev1.VolumeSource{Secret: &corev1.SecretVolumeSource{
			SecretName:  CookieSecretName(name),
			DefaultMode: &ownerOnly,
		}}},
		authoritiesVolume(name),
	}
	if in.ways().tls {
		out = append(out, certificateVolume(name))
	}
	if storage := in.Cluster.Spec.Storage; storage.Ephemeral {
		out = append(out, corev1.Volume{Name: volumeData, VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{SizeLimit: &storage.Size}}})
	}
	return append(out, pluginVolumes(in.Cluster.Spec)...)
}
