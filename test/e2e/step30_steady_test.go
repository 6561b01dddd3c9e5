//go:build e2e && (!suite || suite_e2e)

package e2e_test

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/test/audit"
	"github.com/warren-mq/warren/test/cluster"
)

// polls is how many times every object is looked at while nothing may be written.
const polls = 4

// TestSteadyStateWritesNothing: the manifests are applied a second time and every object is looked at some times more;
// Warren writes nothing to Kubernetes but its lease, and sends the brokers nothing but GETs.
func TestSteadyStateWritesNothing(t *testing.T) {
	for _, l := range lines {
		l.ready(t)
		waitCluster(t, l.namespace, l.cluster)
		waitPolicy(t, l.namespace, l.policy)
	}
	waitForDeletedNamespaces(t)
	expectNoWrites(t, 3)
}

// expectNoWrites starts over if the effect of an earlier test's change, or a finding, is recorded meanwhile: each comes once, minutes later.
func expectNoWrites(t *testing.T, retries int) {
	recorded := measurements(t)
	log, err := k.AuditLog(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	before, err := metrics(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	versions := resourceVersions(t)
	for _, l := range lines {
		l.apply(t)
	}
	after := waitPolls(t, before)
	if retries > 0 && !reflect.DeepEqual(measurements(t), recorded) {
		expectNoWrites(t, retries-1)
		return
	}
	if n := brokerWrites(after) - brokerWrites(before); n != 0 {
		t.Errorf("%v requests to brokers were not GETs", n)
	}
	for name, version := range resourceVersions(t) {
		if versions[name] != version {
			t.Errorf("%s was written", name)
		}
	}
	if log.File == "" {
		t.Log("no audit log here; resource versions were compared")
		return
	}
	for _, write := range warrenWrites(t, log) {
		t.Errorf("Warren wrote: %s", write)
	}
}

func measurements(t *testing.T) (out []v1alpha1.WorkloadClusterStatus) {
	t.Helper()
	for _, l := range lines {
		var c v1alpha1.WorkloadCluster
		if err := k.Client.Get(t.Context(), client.ObjectKey{Namespace: l.namespace, Name: l.cluster}, &c); err != nil {
			t.Fatal(err)
		}
		out = append(out, v1alpha1.WorkloadClusterStatus{Changes: c.Status.Changes, ChangeBaseline: c.Status.ChangeBaseline, Findings: c.Status.Findings})
	}
	return out
}

// waitForDeletedNamespaces waits for those of earlier tests: the operator writes while it finalizes their objects.
func waitForDeletedNamespaces(t *testing.T) {
	t.Helper()
	eventually(t, 10*time.Minute, "deleted namespaces are gone", func(ctx context.Context) (string, error) {
		var list corev1.NamespaceList
		err := k.Client.List(ctx, &list, client.HasLabels{labelOurs})
		for _, namespace := range list.Items {
			if !namespace.DeletionTimestamp.IsZero() {
				return namespace.Name + " is still terminating", err
			}
		}
		return "", err
	})
}

// waitPolls waits until both controllers have looked at every object so many times more, and answers the figures then.
func waitPolls(t *testing.T, before map[string]float64) (after map[string]float64) {
	t.Helper()
	passes := func(figures map[string]float64, controller string) float64 {
		sum := 0.0
		for series, n := range figures {
			if strings.HasPrefix(series, "controller_runtime_reconcile_total") && strings.Contains(series, fmt.Sprintf("controller=%q", controller)) {
				sum += n
			}
		}
		return sum
	}
	eventually(t, 3*polls*cluster.PollInterval, fmt.Sprintf("%d polls", polls), func(ctx context.Context) (string, error) {
		var err error
		if after, err = metrics(ctx); err != nil {
			return "", err
		}
		for _, controller := range []string{"workloadcluster", "queuepolicy"} {
			if n := passes(after, controller) - passes(before, controller); n < float64(polls*len(lines)) {
				return fmt.Sprintf("%s: %v passes, wanted %d", controller, n, polls*len(lines)), nil
			}
		}
		return "", nil
	})
	get := `warren_broker_requests_total{method="GET"}`
	t.Logf("%v GETs to brokers meanwhile", after[get]-before[get])
	if after[get] <= before[get] {
		t.Errorf("%s did not grow from %v", get, before[get])
	}
	return after
}

// resourceVersions are the versions of all that Warren writes.
func resourceVersions(t *testing.T) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, l := range lines {
		found, err := objects(t.Context(), l.namespace, l.cluster)
		if err != nil {
			t.Fatal(err)
		}
		for name, object := range found {
			// The API server and its controllers write these for reasons of their own.
			if !slices.Contains([]string{"Pod", "EndpointSlice", "PersistentVolumeClaim"}, strings.Fields(name)[0]) {
				out[l.namespace+" "+name] = object.GetResourceVersion()
			}
		}
		var cluster v1alpha1.WorkloadCluster
		var policy v1alpha1.QueuePolicy
		for name, object := range map[string]client.Object{l.cluster: &cluster, l.policy: &policy} {
			if err := k.Client.Get(t.Context(), client.ObjectKey{Namespace: l.namespace, Name: name}, object); err != nil {
				t.Fatal(err)
			}
			out[fmt.Sprintf("%s %T %s", l.namespace, object, name)] = object.GetResourceVersion()
		}
	}
	return out
}

// warrenWrites reads the audit log for writes of Warren, but for its lease and the final counts of earlier events.
func warrenWrites(t *testing.T, log audit.Log) (writes []string) {
	t.Helper()
	requests, err := log.Requests(cluster.ServiceAccount)
	if err != nil {
		t.Fatal(err)
	}
	series, err := log.EarlierSeries(cluster.ServiceAccount)
	if err != nil {
		t.Fatal(err)
	}
	renewals := 0
	for _, request := range requests {
		switch {
		case !request.Writes():
		case request.Resource == "leases" && request.Namespace == cluster.Namespace:
			renewals++
		case request.Resource == "tokenreviews", request.Resource == "subjectaccessreviews": // of this test's scrapes; they store nothing
		case series.Contains(request): // client-go writes these minutes after their cause
		default:
			writes = append(writes, request.String())
		}
	}
	if renewals == 0 {
		t.Errorf("the audit log has no renewal of Warren's lease in %s: it is not the right log", time.Duration(polls)*cluster.PollInterval)
	}
	return writes
}
