package desired

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/object"
)

// kubectl replace deletes the labels and annotations that a manifest omits, and keeps the status. So the status has a copy of those of a
// split, and the very version of a cluster that has lost them shows what they were.

// annotationRestored exists only in memory. It marks a cluster whose stored metadata lacks what RestoreSplitRecord has added.
const annotationRestored = "rabbitmq.warren.dev/restored-in-memory"

// SplitRecordOf returns the record for the next status. It follows an edit of an annotation, and outlasts its deletion.
func SplitRecordOf(c *v1alpha1.WorkloadCluster) v1alpha1.SplitRecord {
	record := c.Status.SplitRecord
	if needs, present := c.Annotations[v1alpha1.AnnotationSplitNeeds]; present {
		record.Needs = needs
	}

	// Only the label of a cluster from a template is Warren's.
	if template, present := c.Annotations[v1alpha1.AnnotationAppliedTemplate]; present {
		record.AppliedTemplate = template
		record.Split = c.Labels[v1alpha1.LabelSplit]
	}
	return record
}

// RestoreSplitRecord adds the recorded annotations and the label that a cluster has lost.
func RestoreSplitRecord(c *v1alpha1.WorkloadCluster) {
	record := SplitRecordOf(c)
	annotations := map[string]string{v1alpha1.AnnotationSplitNeeds: record.Needs, v1alpha1.AnnotationAppliedTemplate: record.AppliedTemplate}
	for key, value := range annotations {
		if c.Annotations[key] != value {
			metav1.SetMetaDataAnnotation(&c.ObjectMeta, key, value)
			metav1.SetMetaDataAnnotation(&c.ObjectMeta, annotationRestored, "true")
		}
	}

	if record.Split != "" && !metav1.HasLabel(c.ObjectMeta, v1alpha1.LabelSplit) {
		metav1.SetMetaDataLabel(&c.ObjectMeta, v1alpha1.LabelSplit, record.Split)
	}
}

// SplitRecordEdit returns the edit that stores what RestoreSplitRecord has added; nil if it has added nothing.
func SplitRecordEdit(c *v1alpha1.WorkloadCluster) *object.Edit {
	if c.Annotations[annotationRestored] == "" {
		return nil
	}

	before := c.DeepCopy()
	delete(before.Annotations, v1alpha1.AnnotationSplitNeeds)
	delete(before.Annotations, v1alpha1.AnnotationAppliedTemplate)
	delete(before.Labels, v1alpha1.LabelSplit)
	return &object.Edit{Before: before, After: c.DeepCopy()}
}
