package apply

import (
	"cmp"
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/base/writelog"
)

// logged logs a write that ended with err, and returns err.
func (w Writer) logged(ctx context.Context, action string, target client.Object, err error) error {
	result := "OK"
	if err != nil {
		result = cmp.Or(string(apierrors.ReasonForError(err)), "Failed")
	}
	kind, _ := w.Client.GroupVersionKindFor(target) // a kind that is unknown has failed the write
	writelog.Log(ctx, action, kind.Kind+" "+target.GetName(), result)
	return err
}
