package benchworker

import (
	"context"
	"errors"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/benchtest"
	"github.com/warren-mq/warren/internal/bench/job"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/kube/apply"
)

// mailboxes of the pods of a run, whose ConfigMaps take no more than those of a real API server.
func mailboxes(t *testing.T, pods int) []*mailbox {
	t.Helper()
	s := bench.Defaults()
	s.Name = "Shared"
	p := job.Plan{Pods: pods, Namespace: "messaging", Control: "control", Exchange: "exchange", Measured: []string{"measured"}, Scenarios: []bench.Scenario{s}}
	var objects []client.Object
	for _, name := range []string{p.Control, p.Exchange, p.Measured[0]} {
		objects = append(objects, &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: p.Namespace, Name: name}})
	}
	kube := fake.NewClientBuilder().WithObjects(objects...).WithInterceptorFuncs(interceptor.Funcs{
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, patch client.Patch, options ...client.PatchOption) error {
			if err := c.Patch(ctx, o, patch, options...); err != nil {
				return err
			}
			size := 0
			for _, value := range o.(*corev1.ConfigMap).BinaryData {
				size += len(value)
			}
			if size > 1<<20 {
				t.Errorf("ConfigMap %s has %d bytes", o.GetName(), size)
			}
			return nil
		},
	}).Build()
	var all []*mailbox
	for pod := range pods {
		all = append(all, &mailbox{plan: p, pod: pod, client: kube, writer: apply.Writer{Client: kube}})
	}
	return all
}

// parts of a run of which each message was consumed in some pod: what each of them saw cannot be packed.
func parts(s bench.Scenario, pods, number, messages int) []bench.Part {
	chance := rand.New(rand.NewPCG(1, 2))
	out := make([]bench.Part, pods)
	for pod := range out {
		load := benchtest.Healthy(1000)
		load.Seconds = 5
		run := benchtest.Run(s, number, load)
		out[pod] = bench.Part{Run: run, Ledgers: []*bench.Ledger{bench.NewLedger("q", 7, true)}}
	}
	for n := range uint64(messages) {
		out[0].Ledgers[0].Sent(0, n)
		out[0].Ledgers[0].Acked(0, n)
		if pod := chance.IntN(pods); n != 1000 {
			out[pod].Ledgers[0].Received(uint32(pod), 7, 0, n, false)
		}
	}
	return out
}

// handBack has all pods hand back their parts at the same time.
func handBack(t *testing.T, all []*mailbox, parts []bench.Part, broken error) job.Measured {
	t.Helper()
	var together sync.WaitGroup
	for pod, m := range all {
		together.Go(func() {
			why := broken
			if pod > 0 {
				why = nil
			}
			if err := m.handBack(t.Context(), 0, parts[pod], map[string]int64{"q": 0}, why); err != nil {
				t.Errorf("pod %d: %v", pod, err)
			}
		})
	}
	together.Wait()
	back, err := all[0].read(t.Context(), "measured")
	if err != nil {
		t.Fatal(err)
	}
	return job.DecodeMeasured(all[0].plan.Scenarios[0], back.Data, back.BinaryData)
}

// The account of a fast run is larger than a ConfigMap, and nothing of it is lost on the way.
func TestPodsHandBackMoreThanAConfigMapHolds(t *testing.T) {
	const messages = 5_000_000
	all := mailboxes(t, 3)
	s := all[0].plan.Scenarios[0]
	first := parts(s, 3, 1, messages)
	packed, err := job.EncodePart(job.Part{Part: first[1]})
	t.Logf("one pod's part has %d KiB", len(packed)>>10)
	if err != nil || len(packed) <= job.MostOfPiece(3) {
		t.Fatalf("a part has %d bytes and fits, error %v", len(packed), err)
	}
	m := handBack(t, all, first, nil)
	if len(m.Result.Runs) != 1 || len(m.Faults) > 0 {
		t.Fatalf("%d runs, faults %q", len(m.Result.Runs), m.Faults)
	}
	run := m.Result.Runs[0]
	if q := run.Queues[0]; q.Published != messages || q.Consumed != messages-1 || q.Lost != 1 || q.Duplicated > 0 || run.Generator.Workers != 3 {
		t.Errorf("of %d workers: %+v", run.Generator.Workers, q)
	}
	// The next run is added, and one that broke off holds nobody up.
	if m = handBack(t, all, parts(s, 3, 2, 1000), nil); len(m.Result.Runs) != 2 {
		t.Errorf("%d runs, faults %q", len(m.Result.Runs), m.Faults)
	}
	m = handBack(t, all, parts(s, 3, 3, messages), errors.New("the broker raised an alarm"))
	if len(m.Result.Runs) != 2 || len(m.Faults) != 1 || !strings.Contains(m.Faults[0], "run 3: the broker raised an alarm") {
		t.Errorf("%d runs, faults %q", len(m.Result.Runs), m.Faults)
	}
}

// A pod whose run broke off early is not waited for, and waits itself until the first pod takes what it has.
func TestAPodWhoseRunBrokeOffHoldsNobodyUp(t *testing.T) {
	all := mailboxes(t, 2)
	parts := parts(all[0].plan.Scenarios[0], 2, 1, 1000)
	var together sync.WaitGroup
	together.Go(func() {
		if err := all[1].handBack(t.Context(), 0, parts[1], nil, errors.New("a connection was lost")); err != nil {
			t.Error(err)
		}
	})
	for _, step := range []load.Step{load.StepSent, load.StepEnded, load.StepCounted} {
		if err := all[0].meet(t.Context(), load.Place{Run: 1, Step: step}); err != nil {
			t.Fatal(err)
		}
	}
	if err := all[0].handBack(t.Context(), 0, parts[0], map[string]int64{"q": 0}, nil); err != nil {
		t.Fatal(err)
	}
	together.Wait()
	if n := len(all[0].measured.Result.Runs); n != 1 {
		t.Errorf("%d runs were made of the parts, faults %q", n, all[0].measured.Faults)
	}
}
