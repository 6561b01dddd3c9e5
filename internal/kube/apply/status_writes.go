package apply

import (
	"reflect"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// StatusWrites remembers the last status write of each object until the cache has it. A nil StatusWrites remembers nothing.
type StatusWrites struct {
	last sync.Map // from objectKey to *StatusWrite
}

// StatusWrite is a write that the cache may not have yet.
type StatusWrite struct {
	// Version is the resource version after the write. It is empty if the write has failed in a way that leaves its outcome unknown.
	Version string

	key objectKey
}

type objectKey struct {
	kind reflect.Type
	name types.NamespacedName
}

func (s *StatusWrites) record(object client.Object, err error) {
	wasRejected := apierrors.IsConflict(err) || apierrors.IsNotFound(err)
	if s == nil || wasRejected {
		return
	}

	write := &StatusWrite{key: objectKey{reflect.TypeOf(object), client.ObjectKeyFromObject(object)}}
	if err == nil {
		write.Version = object.GetResourceVersion()
	}
	s.last.Store(write.key, write)
}

// Last returns the remembered write of an object, or nil. kind is any object of its Kind.
func (s *StatusWrites) Last(kind client.Object, name types.NamespacedName) *StatusWrite {
	if s == nil {
		return nil
	}

	stored, _ := s.last.Load(objectKey{reflect.TypeOf(kind), name})
	write, _ := stored.(*StatusWrite)
	return write
}

// Forget drops a write, but not a later one that another controller has made meanwhile.
func (s *StatusWrites) Forget(write *StatusWrite) { s.last.CompareAndDelete(write.key, write) }
