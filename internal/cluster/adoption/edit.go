package adoption

import (
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/warren-mq/warren/internal/kube/object"
)

// edit appends the change of an object, if it is one.
func edit[T object.Object](edits []object.Edit, before T, change func(after T)) []object.Edit {
	after := before.DeepCopyObject().(T)
	change(after)
	if equality.Semantic.DeepEqual(before, after) {
		return edits
	}
	return append(edits, object.Edit{Before: before, After: after})
}
