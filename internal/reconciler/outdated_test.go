package reconciler

import (
	"context"
	"errors"
	"io"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/apply"
)

// cacheOf is a cache that stays at one version of an object, or has none.
func cacheOf(scheme *runtime.Scheme, objects ...client.Object) *fake.ClientBuilder {
	return fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...)
}

// serverOf is an API server whose status writes end in a failure, which may be nil.
func serverOf(scheme *runtime.Scheme, object client.Object, stores bool, failure error) client.Client {
	patch := func(ctx context.Context, c client.Client, _ string, o client.Object, p client.Patch, _ ...client.SubResourcePatchOption) error {
		if !stores {
			return failure
		}
		return errors.Join(c.Status().Patch(ctx, o, p), failure)
	}
	name := func(o client.Object) []string { return []string{o.GetName()} }
	return cacheOf(scheme, object).WithStatusSubresource(object).WithIndex(object, "metadata.name", name).
		WithInterceptorFuncs(interceptor.Funcs{SubResourcePatch: patch}).Build()
}

func TestAReconcileWaitsUntilTheCacheHasItsLastStatus(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		t.Fatal(err)
	}

	for name, test := range map[string]struct {
		stored, deleted bool
		failure         error
	}{
		"a write":                           {stored: true},
		"a write whose answer is lost":      {stored: true, failure: io.ErrUnexpectedEOF},
		"a write that never arrives":        {failure: io.ErrUnexpectedEOF},
		"a write before a deletion":         {stored: true, deleted: true},
		"a lost answer before the deletion": {stored: true, deleted: true, failure: io.ErrUnexpectedEOF},
	} {
		t.Run(name, func(t *testing.T) {
			m := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Namespace: "messaging", Name: "orders", ResourceVersion: "9"}}
			request := ctrl.Request{NamespacedName: client.ObjectKeyFromObject(m)}
			server, lagging := serverOf(scheme, m.DeepCopy(), test.stored, test.failure), cacheOf(scheme, m.DeepCopy()).Build()
			options := Options{Writer: apply.Writer{Client: server, StatusWrites: &apply.StatusWrites{}}}
			options.Reader.Direct = server

			runsWith := func(cache client.Reader) (ran bool) {
				inner := reconcile.Func(func(context.Context, ctrl.Request) (ctrl.Result, error) {
					ran = true
					return ctrl.Result{}, nil
				})
				options.Reader.Cached = cache
				result, err := options.Wrapped(inner, &v1alpha1.QueueMigration{}).Reconcile(t.Context(), request)
				if err != nil || (!ran && result.IsZero()) {
					t.Fatalf("the reconcile ends with %+v and %v", result, err)
				}
				return ran
			}

			if _, err := options.Writer.MigrationStatus(t.Context(), m, v1alpha1.QueueMigrationStatus{Source: "a"}); !errors.Is(err, test.failure) {
				t.Fatal(err)
			}
			if test.deleted {
				if err := server.Delete(t.Context(), m); err != nil {
					t.Fatal(err)
				}
			}

			if ran := runsWith(lagging); ran == test.stored {
				t.Errorf("with the version before the write in the cache, the reconcile ran: %t", ran)
			}
			if !runsWith(server) {
				t.Error("the reconcile still waits when the cache is current")
			}
			if write := options.Writer.StatusWrites.Last(m, request.NamespacedName); write != nil {
				t.Errorf("the write %+v is still remembered", write)
			}
		})
	}
}
