//go:build e2e && (!suite || suite_schedulers_long)

package e2e_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/warren-mq/warren/api/v1alpha1"
)

var measure = flag.Bool("measure", false, "also compares the scheduler count that the search found with fixed counts")

// TestSchedulersAreSearchedUnderLoad: a node with a part of a CPU begins with one scheduler, is compared with more under load, and ends with what the
// figures speak for, in five steps at most and without a restart. Which that is depends on what else the machine has to do; so -measure compares it with
// fixed numbers in the same run, up to the 36 of a node that counts the CPUs of a large machine.
func TestSchedulersAreSearchedUnderLoad(t *testing.T) {
	if !*long {
		t.Skip("takes minutes of load on a quiet machine: make schedulers-long")
	}
	const namespace = "e2e-schedulers"
	ownNamespace(t, namespace)
	explainFailure(t, namespace)
	c := single(namespace, "tuned", "4.3")
	c.Spec.Erlang.Schedulers = v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersAuto, Max: new(int32(36))}
	c.Spec.Resources.Limits.CPU = quantity("400m")
	if err := k.Client.Create(t.Context(), c); err != nil {
		t.Fatal(err)
	}
	waitCluster(t, namespace, "tuned")
	rabbit := k.Rabbit(namespace, "tuned")
	before := uids(t, rabbit)
	ctx, stop := context.WithCancel(t.Context())
	var (
		publishers sync.WaitGroup
		sent       atomic.Int64
	)
	for range 4 {
		connection, err := rabbit.AMQP(ctx)
		if err != nil {
			t.Fatal(err)
		}
		channel, err := connection.Channel()
		if err != nil {
			t.Fatal(err)
		}
		publishers.Go(func() {
			defer connection.Close()
			for ctx.Err() == nil { // no queue takes them, so that no disk is what limits
				if err := channel.PublishWithContext(ctx, "", "nowhere", false, false, amqp.Publishing{Body: []byte("load")}); err != nil {
					return
				}
				sent.Add(1)
			}
		})
	}
	var found *v1alpha1.WorkloadCluster
	eventually(t, patience, "the search ends", func(ctx context.Context) (missing string, err error) {
		if found, err = rabbit.Object(ctx); err != nil {
			return "", err
		}
		if s := found.Status.SchedulerSearch; s == nil || s.EndedAt == nil || found.Status.Schedulers != fmt.Sprintf("%d (auto)", s.Count) {
			return fmt.Sprintf("%s online, %+v", found.Status.Schedulers, s), nil
		}
		return "", nil
	})
	if *measure {
		compareSchedulers(t, namespace, "tuned", int(found.Status.SchedulerSearch.Count), &sent)
	}
	stop()
	publishers.Wait()
	if n := len(found.Status.Changes); n < 1 || n > 5 {
		t.Fatalf("%+v", found.Status.Changes)
	}
	for _, change := range found.Status.Changes {
		t.Logf("%s -> %s %s, %s: %+v, %+v", change.From, change.To, change.Verdict, change.Reason, change.Before, change.After)
		if change.Before == nil || change.Before.MessagesPerSecond == 0 || change.After.CPUPerMessage.Duration < time.Nanosecond {
			t.Errorf("there are no figures: %+v", change)
		}
	}
	if !maps.Equal(uids(t, rabbit), before) {
		t.Error("a pod was replaced")
	}
	said, err := events(t.Context(), namespace, "WorkloadCluster", "tuned")
	if err != nil || !slices.ContainsFunc(said, func(e string) bool { return strings.Contains(e, "1 -> 2") }) {
		t.Errorf("no event says it: %v, %v", said, err)
	}
}

// compareSchedulers prints what a node takes with the number that was found and with fixed ones, in turns, and how late its confirms are.
func compareSchedulers(t *testing.T, namespace, name string, found int, sent *atomic.Int64) {
	t.Helper()
	patch(t, namespace, name, `{"paused":true}`) // or Warren puts the number back
	connection, err := k.Rabbit(namespace, name).AMQP(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer connection.Close()
	channel, err := connection.Channel()
	if err == nil {
		err = channel.Confirm(false)
	}
	if err != nil {
		t.Fatal(err)
	}
	const turns, seconds = 3, 6
	rates, waits := map[int][]float64{}, map[int][]time.Duration{}
	numbers := []int{1, 2, 4, 36}
	if !slices.Contains(numbers, found) {
		numbers = append(numbers, found)
	}
	for range turns {
		for _, n := range numbers {
			if out, err := k.Exec(t.Context(), namespace, name+"-0", "rabbitmq", "rabbitmqctl", "eval", fmt.Sprintf("erlang:system_flag(schedulers_online, %d).", n)); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			before, began := sent.Load(), time.Now()
			for time.Since(began) < seconds*time.Second {
				asked := time.Now()
				confirm, err := channel.PublishWithDeferredConfirmWithContext(t.Context(), "", "nowhere", false, false, amqp.Publishing{Body: []byte("probe")})
				if err == nil {
					_, err = confirm.WaitContext(t.Context())
				}
				if err != nil {
					t.Fatal(err)
				}
				waits[n] = append(waits[n], time.Since(asked))
			}
			rates[n] = append(rates[n], float64(sent.Load()-before)/time.Since(began).Seconds())
		}
	}
	median := func(n int) float64 { return slices.Sorted(slices.Values(rates[n]))[turns/2] }
	best := slices.MaxFunc(numbers, func(a, b int) int { return cmp.Compare(median(a), median(b)) })
	for _, n := range numbers {
		slices.Sort(waits[n])
		t.Logf("%2d schedulers: %.2f of the messages of the best fixed number (%d); P99 of %d confirms %s", n, median(n)/median(best), best, len(waits[n]), waits[n][len(waits[n])*99/100].Round(time.Millisecond))
		t.Logf("%2d schedulers: P99.9 %s", n, waits[n][len(waits[n])*999/1000].Round(time.Millisecond))
	}
	t.Logf("found: %d", found)
}
