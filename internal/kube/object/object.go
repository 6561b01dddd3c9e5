// Package object holds what all Kinds share of Kubernetes objects: keys, plans, edits and common labels. It is pure.
package object

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// Object is any Kubernetes object.
type Object interface {
	metav1.Object
	runtime.Object
}

// Key names an object within the cluster's namespace.
type Key struct{ Kind, Name string }

// KeyOf is the key of an object that carries its kind.
func KeyOf(o Object) Key {
	return Key{Kind: o.GetObjectKind().GroupVersionKind().Kind, Name: o.GetName()}
}

// Plan is what to do so that the API server has what is wanted.
type Plan struct {
	// Apply these, in this order; whole intents as plain data, without status.
	Apply []map[string]any
	// Live are the objects with which Apply was compared. One that differs from its intent only by admission's changes is not written.
	Live map[Key]Object
	// Delete these: made for this cluster once, and wanted no more.
	Delete []Object
	// Taken are wanted objects whose name belongs to somebody else, with the reason; if there is one, nothing is done.
	Taken []string
	// Leaving are wanted objects of an earlier cluster of this name that Kubernetes is about to collect; until they are
	// gone nothing is done either, and there is nothing for a person to do.
	Leaving []string
}

// Edit is a change of an object that is there.
type Edit struct{ Before, After Object }
