package clustersplit_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// call is one kind of request that the controller sends.
type call struct {
	name   string
	writes bool
}

// outcome is what becomes of a call.
type outcome int

const (
	answered outcome = iota
	refused
	// unanswered: the write takes effect, but its answer is lost.
	unanswered
)

var errInjected = errors.New("an injected fault")

// injector sees every call of the controller, and fails one kind of them.
type injector struct {
	victim call
	// lasting: every request of that kind fails. Otherwise only the first of a reconcile does, and a later reconcile has better luck.
	lasting bool

	mu sync.Mutex
	// seen are the calls of this stage.
	seen map[call]bool
	// active: the fault has not ended. struck: this reconcile has sent the victim.
	active, struck bool
	// strikes counts the earlier reconciles that have sent it.
	strikes int
}

func (i *injector) outcomeOf(c call) outcome {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.seen[c] = true
	if !i.active || c != i.victim {
		return answered
	}

	first := !i.struck
	i.struck = true
	switch {
	case i.lasting:
		return refused
	case !first:
		return answered
	case c.writes:
		return []outcome{refused, unanswered, answered}[i.strikes%3]
	}
	return []outcome{refused, answered}[i.strikes%2]
}

// send executes a call, or fails it.
func (i *injector) send(c call, execute func() error) error {
	switch i.outcomeOf(c) {
	case refused:
		return errInjected
	case unanswered:
		return errors.Join(execute(), errInjected)
	}
	return execute()
}

// endReconcile reports whether the fault has struck.
func (i *injector) endReconcile() bool {
	if !i.struck {
		return false
	}
	i.struck = false
	i.strikes++
	return true
}

// incidental matches what two requests of one kind differ in: vhosts, hashes, and the queues of the applications.
var incidental = regexp.MustCompile(`/(%2F|billing)|warren-stand-in-\w+|warren-[0-9a-f]{8,}-[0-9a-f-]*|[0-9a-f]{6}-[0-9a-f]{6}|orders\.\w+|mail`)

func kindOf(cluster string, request *http.Request) call {
	path := request.URL.EscapedPath()
	writes := request.Method != http.MethodGet

	// A rehearsal is repeated as a whole, wherever it has failed.
	if strings.Contains(path, "-rehearsal-") {
		return call{name: "rehearsal " + request.Method, writes: writes}
	}
	return call{name: cluster + " " + request.Method + " " + incidental.ReplaceAllString(path, ""), writes: writes}
}

// RoundTrip serves a request to a broker in memory, and checks the promises after each write.
func (w *world) RoundTrip(request *http.Request) (*http.Response, error) {
	name, _, _ := strings.Cut(request.URL.Host, ".")
	c := kindOf(name, request)

	answer := httptest.NewRecorder()
	err := w.injector.send(c, func() error {
		if !c.writes {
			w.brokers[name].ServeHTTP(answer, request)
			return nil
		}

		w.writing.Lock()
		defer w.writing.Unlock()
		w.brokers[name].ServeHTTP(answer, request)
		w.checkPromises(name, c.name)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return answer.Result(), nil
}

// intercept passes the calls to Kubernetes through the injector.
func (i *injector) intercept(api client.WithWatch) client.Client {
	named := func(verb string, o any, name string) call {
		kind := fmt.Sprintf("%T", o)
		return call{name: "kubernetes " + verb + " " + kind[strings.LastIndex(kind, ".")+1:] + " " + name, writes: verb != "get" && verb != "list"}
	}

	return interceptor.NewClient(api, interceptor.Funcs{
		Get: func(ctx context.Context, _ client.WithWatch, key client.ObjectKey, o client.Object, opts ...client.GetOption) error {
			return i.send(named("get", o, key.Name), func() error { return api.Get(ctx, key, o, opts...) })
		},
		List: func(ctx context.Context, _ client.WithWatch, list client.ObjectList, opts ...client.ListOption) error {
			selector := (&client.ListOptions{}).ApplyOptions(opts).AsListOptions().LabelSelector
			return i.send(named("list", list, selector), func() error { return api.List(ctx, list, opts...) })
		},
		Create: func(ctx context.Context, _ client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			return i.send(named("create", o, o.GetName()), func() error { return api.Create(ctx, o, opts...) })
		},
		Delete: func(ctx context.Context, _ client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
			return i.send(named("delete", o, o.GetName()), func() error { return api.Delete(ctx, o, opts...) })
		},
		Patch: func(ctx context.Context, _ client.WithWatch, o client.Object, patch client.Patch, opts ...client.PatchOption) error {
			return i.send(named("patch", o, o.GetName()), func() error { return api.Patch(ctx, o, patch, opts...) })
		},
		Apply: func(ctx context.Context, _ client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			intent := unstructured.Unstructured{Object: o.(runtime.Unstructured).UnstructuredContent()}
			c := call{name: "kubernetes apply " + intent.GetKind() + " " + intent.GetName(), writes: true}
			return i.send(c, func() error { return api.Apply(ctx, o, opts...) })
		},
		SubResourcePatch: func(ctx context.Context, _ client.Client, _ string, o client.Object, patch client.Patch,
			opts ...client.SubResourcePatchOption,
		) error {
			return i.send(named("patch the status of", o, o.GetName()), func() error { return api.Status().Patch(ctx, o, patch, opts...) })
		},
	})
}
