package observe

import (
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/object"
)

// scheme names the kinds of the objects that a cluster consists of: an informer's objects do not carry theirs.
var scheme = clientgoscheme.Scheme

// eachItem hands out a list's items, which are copies of the informer's own.
func eachItem(list client.ObjectList, f func(object.Object)) error {
	return meta.EachListItem(list, func(o runtime.Object) error {
		f(o.(object.Object))
		return nil
	})
}
