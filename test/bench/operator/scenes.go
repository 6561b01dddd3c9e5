package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/test/audit"
	"github.com/warren-mq/warren/test/bench/figures"
	"github.com/warren-mq/warren/test/operator"
)

// scenes: a small one that is not counted, so that the API server is as warm for the first as for the last; then each size with one
// worker and with many.
func (l *lab) scenes(ctx context.Context, sizes []int) error {
	idle, err := l.idle(ctx)
	if err != nil {
		return err
	}
	if err := l.scene(ctx, "warm-up", 10, l.workers, func(*scene) error { return nil }); err != nil {
		return err
	}
	for _, n := range sizes {
		what := fmt.Sprintf("%d clusters: ", n)
		var one time.Duration
		err := l.scene(ctx, fmt.Sprintf("one-%d", n), n, 1, func(s *scene) error {
			one = s.took
			l.report.Add(what+"converged by 1 worker", one.Seconds(), "s", figures.Goal{}, s.note())
			return nil
		})
		if err != nil {
			return err
		}
		err = l.scene(ctx, fmt.Sprintf("many-%d", n), n, l.workers, func(s *scene) error {
			l.report.Add(fmt.Sprintf("%sconverged by %d workers", what, l.workers), s.took.Seconds(), "s", figures.Goal{}, s.note())
			l.report.Add(fmt.Sprintf("%s1 worker by %d workers", what, l.workers), one.Seconds()/s.took.Seconds(), "x", figures.Goal{}, "how often as fast; Warren, the API server, the pods and the brokers share the CPUs")
			return l.measure(ctx, s, what, idle)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// idle is the memory of the program when there is nothing to do.
func (l *lab) idle(ctx context.Context) (float64, error) {
	o, err := l.StartWith(operator.Settings{Namespace: "nobody", Poll: l.poll})
	if err != nil {
		return 0, err
	}
	defer o.Stop()
	err = pause(ctx, o, 5*time.Second)
	l.report.Add("memory without clusters", o.Memory(), "MiB", figures.Goal{}, "resident, the whole program")
	return o.Memory(), err
}

// scene is a namespace of clusters, all ready.
type scene struct {
	namespace string
	n         int
	operator  *operator.Operator
	took      time.Duration
	// from the start of the program until all were ready.
	cpu, reconciled float64
	log             audit.Log
}

func (s *scene) note() string {
	return fmt.Sprintf("%.1f s of CPU time and %.1f passes for each cluster of 3 nodes", s.cpu, s.reconciled/float64(s.n))
}

// scene makes n clusters, starts the program and waits until all are ready; then does what is to be done with them.
func (l *lab) scene(ctx context.Context, namespace string, n, workers int, do func(*scene) error) error {
	if err := l.Kube.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: namespace}}); err != nil {
		return err
	}
	l.brokers.Forget()
	if err := inParallel(n, func(i int) error {
		c := &v1alpha1.WorkloadCluster{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: nameOf(i)},
			Spec:       v1alpha1.WorkloadClusterSpec{WorkloadClass: "runtime", Version: "4.3"},
		}
		return errors.Join(l.Kube.Create(ctx, c), l.brokers.Add(c))
	}); err != nil {
		return err
	}
	hosts, err := l.Hosts(l.brokers.Address, l.brokers.Hosts())
	if err != nil {
		return err
	}
	pods, err := l.Play(ctx, namespace)
	if err != nil {
		return err
	}
	s := &scene{namespace: namespace, n: n}
	if s.log, err = l.Audit.Now(); err != nil {
		return err
	}
	s.operator, err = l.StartWith(operator.Settings{
		Namespace: namespace, Poll: l.poll, Arguments: []string{"--concurrency", fmt.Sprint(workers)}, HostsFile: hosts,
	})
	if err != nil {
		return err
	}
	defer s.operator.Stop()
	err = l.allReady(ctx, s)
	if err == nil {
		s.cpu = s.operator.CPU().Seconds()
		s.reconciled, err = s.operator.Sum(ctx, "controller_runtime_reconcile_total", map[string]string{"controller": "workloadcluster"})
	}
	if err == nil {
		err = do(s)
	}
	if err != nil {
		err = fmt.Errorf("%s: %w\n%s", namespace, err, s.operator.LogEnd())
	}
	return errors.Join(err, pods.Stop())
}

func nameOf(i int) string { return fmt.Sprintf("cluster-%04d", i) }

// inParallel does something for 0 to n-1, and answers the first failure of each maker.
func inParallel(n int, do func(i int) error) error {
	const makers = 8
	var wg sync.WaitGroup
	failures := make([]error, makers)
	for maker := range makers {
		wg.Go(func() {
			for i := maker; i < n && failures[maker] == nil; i += makers {
				failures[maker] = do(i)
			}
		})
	}
	wg.Wait()
	return errors.Join(failures...)
}

// allReady watches until all clusters are ready: asking the program for its metrics would cost it time.
func (l *lab) allReady(ctx context.Context, s *scene) error {
	ctx, cancel := context.WithTimeout(ctx, l.patience)
	defer cancel()
	watched, err := l.Kube.Watch(ctx, &v1alpha1.WorkloadClusterList{}, client.InNamespace(s.namespace))
	if err != nil {
		return err
	}
	defer watched.Stop()
	ready := map[string]bool{}
	for len(ready) < s.n {
		select {
		case <-s.operator.Ended():
			return errors.New("the operator ended")
		case event, more := <-watched.ResultChan():
			if !more {
				return fmt.Errorf("only %d of %d clusters are ready after %s", len(ready), s.n, time.Since(s.operator.Began()))
			}
			c, is := event.Object.(*v1alpha1.WorkloadCluster)
			if is && meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady) {
				ready[c.Name] = true
			}
		}
	}
	s.took = time.Since(s.operator.Began())
	return nil
}

// measure what clusters that are ready cost.
func (l *lab) measure(ctx context.Context, s *scene, what string, idle float64) error {
	if err := pause(ctx, s.operator, l.poll+l.poll/10); err != nil { // until the last event is dealt with, and each was polled once
		return err
	}
	n := float64(s.n)
	created, err := s.log.Requests(operator.User)
	if err != nil {
		return err
	}
	writes, reads := counts(created, s.namespace)
	l.report.Add(what+"API writes to create one", writes/n, "requests", figures.AtMost(20), breakdown(created, s.namespace, s.n))
	l.report.Add(what+"API reads to create one", reads/n, "requests", figures.Goal{}, "gets and lists past the informers")
	if err := l.steady(ctx, s, what); err != nil {
		return err
	}
	l.report.Add(what+"memory of one", (s.operator.Memory()-idle)/n, "MiB", figures.AtMost(1), fmt.Sprintf("resident: %.0f MiB, at the most %.0f MiB", s.operator.Memory(), s.operator.PeakMemory()))
	return l.edit(ctx, s, what)
}

// steady looks at two polls in which nothing changes.
func (l *lab) steady(ctx context.Context, s *scene, what string) error {
	log, err := l.Audit.Now()
	if err != nil {
		return err
	}
	const polls = 2
	n := float64(s.n)
	cpu := s.operator.CPU()
	all, written := l.brokers.Requests()
	if err := pause(ctx, s.operator, polls*l.poll); err != nil {
		return err
	}
	cpu = s.operator.CPU() - cpu
	allNow, writtenNow := l.brokers.Requests()
	requests, err := log.Requests(operator.User)
	if err != nil {
		return err
	}
	writes, reads := counts(requests, s.namespace)
	l.report.Add(what+"API writes in two polls", writes, "requests", figures.AtMost(0), "nothing changes")
	l.report.Add(what+"API reads in two polls", reads, "requests", figures.AtMost(0), "nothing changes; gets and lists past the informers")
	l.report.Add(what+"broker writes in two polls", float64(writtenNow-written), "requests", figures.AtMost(0), "nothing changes")
	l.report.Add(what+"broker reads of one in a poll", float64(allNow-all)/n/polls, "requests", figures.Goal{}, "3 nodes")
	l.report.Add(what+"CPU time of one in a poll", float64(cpu.Milliseconds())/n/polls, "ms", figures.Goal{}, "user and system")
	return nil
}

// edit changes objects one after the other, in a way that restarts nothing.
func (l *lab) edit(ctx context.Context, s *scene, what string) error {
	watched, err := l.Kube.Watch(ctx, &corev1.ServiceList{}, client.InNamespace(s.namespace))
	if err != nil {
		return err
	}
	defer watched.Stop()
	const annotation = "example.com/edited"
	var took figures.Series
	for i := range min(l.edits, s.n) {
		var c v1alpha1.WorkloadCluster
		if err := l.Kube.Get(ctx, client.ObjectKey{Namespace: s.namespace, Name: nameOf(i)}, &c); err != nil {
			return err
		}
		before := c.DeepCopy()
		c.Spec.Service.Annotations = map[string]string{annotation: "yes"}
		if err := l.Kube.Patch(ctx, &c, client.MergeFrom(before)); err != nil {
			return err
		}
		began := time.Now()
		for done := false; !done; {
			select {
			case <-time.After(time.Minute):
				return fmt.Errorf("the Service of %s was not changed within a minute", c.Name)
			case event := <-watched.ResultChan():
				service, is := event.Object.(*corev1.Service)
				done = is && service.Name == desired.ClientServiceName(c.Name) && service.Annotations[annotation] != ""
			}
		}
		took = append(took, time.Since(began).Seconds()*1000)
	}
	l.report.AddSeries(what+"from an edit to its write", took, "ms", figures.AtMost(500), fmt.Sprintf("median of %d, at the most %.0f ms", len(took), slices.Max(took)))
	return nil
}

func pause(ctx context.Context, o *operator.Operator, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-o.Ended():
		return errors.New("the operator ended")
	case <-time.After(d):
		return nil
	}
}

// counts requests about objects of a namespace; watches are not among them.
func counts(requests []audit.Request, namespace string) (writes, reads float64) {
	for _, r := range requests {
		switch {
		case r.Namespace != namespace || r.Verb == "watch":
		case r.Writes():
			writes++
		default:
			reads++
		}
	}
	return writes, reads
}

// breakdown says what the requests of one cluster were, the most frequent first.
func breakdown(requests []audit.Request, namespace string, n int) string {
	kinds := map[string]int{}
	for _, r := range requests {
		if r.Namespace == namespace && r.Verb != "watch" {
			kinds[strings.TrimSuffix(r.Verb+" "+r.Resource+"/"+r.Subresource, "/")]++
		}
	}
	var names []string
	for name := range kinds {
		names = append(names, name)
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(kinds[b]-kinds[a], strings.Compare(a, b)) })
	var out []string
	for _, name := range names {
		out = append(out, fmt.Sprintf("%s %.2f", name, float64(kinds[name])/float64(n)))
	}
	return strings.Join(out, ", ")
}
