package controllers

import (
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// CacheOptions keep only what Warren made in memory: on a large cluster everybody's Secrets and ConfigMaps would not fit. Disruption budgets
// are few and small, and those of others count for the pods of clusters.
// namespaces are those to watch; none means all.
func CacheOptions(namespaces []string) cache.Options {
	byKind := map[client.Object]cache.ByObject{}
	for _, kind := range observe.KindsOfClusters() {
		byKind[kind] = cache.ByObject{Label: labels.SelectorFromSet(labels.Set{object.LabelManagedBy: object.ManagedBy})}
		switch kind.(type) {
		case *corev1.ConfigMap:
			byKind[kind] = cache.ByObject{Label: byKind[kind].Label, Transform: withoutFigures}
		case *corev1.Secret:
			byKind[kind] = cache.ByObject{Label: byKind[kind].Label, Transform: withoutBackups}
		case *policyv1.PodDisruptionBudget:
			byKind[kind] = cache.ByObject{}
		}
	}
	options := cache.Options{DefaultTransform: withNeeds, ByObject: byKind}
	if len(namespaces) > 0 {
		options.DefaultNamespaces = map[string]cache.Config{}
		for _, namespace := range namespaces {
			options.DefaultNamespaces[namespace] = cache.Config{}
		}
	}
	return options
}

// withNeeds adds to the spec of a cluster what its split needs, so that no controller ever sees the cluster without it. It is the default
// transform, because an entry for the Kind would keep the operator from starting before its CustomResourceDefinition exists.
func withNeeds(object any) (any, error) {
	if c, ok := object.(*v1alpha1.WorkloadCluster); ok {
		desired.RestoreSplitRecord(c)
		desired.AddNeeds(c)
	}
	return withSharedText(object)
}

// withoutFigures keeps the results of benchmarks and the plans of splits out of memory; they are read from the API server when they are needed.
func withoutFigures(object any) (any, error) {
	if m, ok := object.(*corev1.ConfigMap); ok && (m.Labels[v1alpha1.LabelBenchmark] != "" || m.Labels[v1alpha1.LabelSplit] != "") {
		m.Data, m.BinaryData = nil, nil
	}
	return cache.TransformStripManagedFields()(object)
}

// withoutBackups keeps saved definitions out of memory in the same way.
func withoutBackups(object any) (any, error) {
	if s, ok := object.(*corev1.Secret); ok && desired.IsBackup(s) {
		s.Data = nil
	}
	return cache.TransformStripManagedFields()(object)
}
