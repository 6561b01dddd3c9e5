//go:build e2e && (!suite || suite_split_long)

package e2e_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/test/applications/ledger"
	"github.com/warren-mq/warren/test/cluster"
)

// classOfWork is what one team has: queues of its application, of one that knows no routes, and for bursts.
type classOfWork struct {
	name                 string
	queues, plain, burst []string
}

var classes = []classOfWork{
	{name: "runtime", queues: numbered("runtime.call-", 16)},
	{name: "worker", queues: append(numbered("worker.job-", 12), numbered("jobs>jobs.render-", 4)...)},
	{name: "analytics", queues: numbered("events.", 16), burst: numbered("analytics.report-", 4)},
	{name: "admin", queues: numbered("admin.task-", 16), plain: numbered("mail.", 4)},
}

func numbered(prefix string, n int) (out []string) {
	for i := range n {
		out = append(out, fmt.Sprint(prefix, i))
	}
	return out
}

// applications publish to queues and consume from them as pods, and tell a ledger what they did: test/applications.
type applications struct {
	t                *testing.T
	namespace, image string
	orders           ledger.Orders
}

func newApplications(t *testing.T, namespace string) *applications {
	t.Helper()
	image, err := k.Image(t.Context(), "applications", "./test/applications")
	if err != nil {
		t.Fatal(err)
	}
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	return &applications{t: t, namespace: namespace, image: image}
}

// manifest of testdata with its variables.
func (a *applications) manifest(file string, values map[string]string) string {
	a.t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", splitName, file))
	if err != nil {
		a.t.Fatal(err)
	}
	return os.Expand(string(text), func(name string) string {
		if name == "IMAGE" {
			return a.image
		}
		value, known := values[name]
		if !known {
			a.t.Errorf("%s: nobody says what %s is", file, name)
		}
		return value
	})
}

func (a *applications) apply(file string, values map[string]string) {
	a.t.Helper()
	path := filepath.Join(a.t.TempDir(), file)
	if err := os.WriteFile(path, []byte(a.manifest(file, values)), 0o600); err != nil {
		a.t.Fatal(err)
	}
	a.kubectl("apply", "-f", path)
}

// kubectl in the namespace. The log shows what an operator of clusters would have seen.
func (a *applications) kubectl(args ...string) string {
	a.t.Helper()
	out, err := k.Kubectl(a.t.Context(), append([]string{"-n", a.namespace}, args...)...)
	a.t.Logf("$ kubectl %s\n%s", strings.Join(args, " "), out)
	if err != nil {
		a.t.Fatal(err)
	}
	return strings.TrimSpace(out)
}

// deploy all applications, and wait until messages of each class are consumed.
func (a *applications) deploy() {
	a.kubectl("create", "secret", "generic", "app-rabbit", "--from-literal=username=app", "--from-literal=password=app-secret")
	a.apply("ledger.yaml", nil)
	a.kubectl("rollout", "status", "deployment", "ledger", "--timeout", "3m")
	for _, class := range classes {
		a.apply("follows.yaml", map[string]string{"CLASS": class.name, "QUEUES": strings.Join(class.queues, " ")})
		if len(class.plain) > 0 {
			a.apply("plain.yaml", map[string]string{"QUEUES": strings.Join(class.plain, " ")})
		}
	}
	eventually(a.t, 4*time.Minute, "all classes are consumed", func(ctx context.Context) (string, error) {
		sum, err := a.sum(ctx)
		for _, class := range classes {
			if got := sum.Classes[class.name]; err == nil && (got == nil || got.Consumed < 10*len(class.queues)) {
				return fmt.Sprintf("%s: %+v", class.name, got), nil
			}
		}
		return "", err
	})
}

// call the ledger.
func (a *applications) call(ctx context.Context, method, path string, body, into any) error {
	var pods corev1.PodList
	if err := k.Client.List(ctx, &pods, client.InNamespace(a.namespace), client.MatchingLabels{"app": "ledger"}); err != nil {
		return err
	}
	if len(pods.Items) != 1 || pods.Items[0].Status.ContainerStatuses[0].RestartCount > 0 {
		return fmt.Errorf("the ledger has %d pods, or one that was restarted and has forgotten all", len(pods.Items))
	}
	return ledger.Call(ctx, httpTo(a.namespace, pods.Items[0].Name), method, "http://ledger"+path, body, into)
}

func (a *applications) sum(ctx context.Context) (out ledger.Summary, err error) {
	return out, a.call(ctx, http.MethodGet, "/summary", nil, &out)
}

func (a *applications) summary() ledger.Summary {
	a.t.Helper()
	out, err := a.sum(a.t.Context())
	if err != nil {
		a.t.Fatal(err)
	}
	return out
}

// order applications to do something otherwise.
func (a *applications) order(change func(*ledger.Orders)) {
	a.t.Helper()
	change(&a.orders)
	if err := a.call(a.t.Context(), http.MethodPut, "/orders", a.orders, nil); err != nil {
		a.t.Fatal(err)
	}
}

// backlog: consumers take longer than publishers, until there are messages to move.
func (a *applications) backlog() {
	a.order(func(o *ledger.Orders) { o.Work = time.Second })
	const enough = 3000
	eventually(a.t, 5*time.Minute, "there is a backlog", func(ctx context.Context) (string, error) {
		sum, err := a.sum(ctx)
		waiting := 0
		for _, class := range sum.Classes {
			waiting += class.Confirmed - class.Consumed
		}
		if waiting < enough {
			return fmt.Sprintf("%d messages wait", waiting), err
		}
		a.t.Logf("%d messages wait to be consumed", waiting)
		return "", err
	})
}

// settled waits until nobody publishes and all that was confirmed is consumed, and lets them publish again.
func (a *applications) settled() {
	a.t.Helper()
	a.order(func(o *ledger.Orders) { o.Quiet, o.Work = true, 0 })
	before := -1
	err := cluster.WaitEvery(a.t.Context(), 3*time.Second, 5*time.Minute, func(ctx context.Context) (string, error) {
		sum, err := a.sum(ctx)
		confirmed := 0
		for _, class := range sum.Classes {
			confirmed += class.Confirmed
		}
		said := ""
		if lost := sum.Lost(); lost > 0 || confirmed != before {
			said = fmt.Sprintf("%d of %d confirmed messages are not consumed", lost, confirmed)
		}
		before = confirmed
		return said, err
	})
	if err != nil {
		a.t.Errorf("messages are lost: %v", err)
	}
	a.order(func(o *ledger.Orders) { o.Quiet = false })
}
