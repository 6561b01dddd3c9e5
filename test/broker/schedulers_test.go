//go:build broker

package broker_test

import (
	"context"
	"strings"
	"testing"
	"time"

	amqp "github.com/rabbitmq/amqp091-go"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
)

// proveComparison: a running node takes other numbers of schedulers in turns, says what it did with each as package tuning reads it, and has the number of before
// in the end. That there was a load, and no more, is what the figures are held against: other tests have the machine too.
func proveComparison(t *testing.T, w world) {
	nodes, err := w.client.Nodes(t.Context())
	must(t, err)
	names := []string{nodes[0].Name}
	online := func() int {
		runtime, err := management.NewConnector(management.Options{}).Runtime(context.Background(), w.s.prometheus, "")
		must(t, err)
		return *runtime.SchedulersOnline
	}
	before := online()
	t.Cleanup(func() { w.run(t, desired.SetSchedulers(names, int32(before))) })
	w.run(t, desired.SetSchedulers(names, 1))
	if n := online(); n != 1 {
		t.Fatalf("%d schedulers are online, want 1", n)
	}
	channel := dial(t, w.at.AMQP, w.vhost)
	ctx, stop := context.WithCancel(t.Context())
	published := make(chan error, 1)
	go func() {
		for ctx.Err() == nil {
			if err := channel.PublishWithContext(ctx, "", "nowhere", false, false, amqp.Publishing{Body: []byte("load")}); err != nil && ctx.Err() == nil {
				published <- err
				return
			}
		}
		published <- nil
	}()
	said := w.run(t, desired.CompareSchedulers(names, 1, 2, "a test"))
	stop()
	must(t, <-published)
	if n := online(); n != 1 {
		t.Errorf("%d schedulers are online afterwards, want 1", n)
	}
	spec := v1alpha1.WorkloadClusterSpec{Erlang: v1alpha1.ErlangSpec{Schedulers: v1alpha1.SchedulersSpec{Mode: v1alpha1.SchedulersAuto}}}
	spec.Resources.Limits.CPU = resource.MustParse("1")
	facts := tuning.Searching{Spec: spec}
	facts.Before, facts.Job = tuning.NextSearch(facts, time.Now()).Search, tuning.ComparisonJob{Ended: true, Says: said}
	two := int32(2)
	facts.Before.Trying = &two
	change := tuning.NextSearch(facts, time.Now()).Change
	if change == nil || change.Before == nil {
		t.Fatalf("%q gives %+v", said, change)
	}
	for _, f := range []*v1alpha1.TuningFigures{change.Before, change.After} {
		if f.MessagesPerSecond <= 0 || f.CPUPerMessage.Duration <= 0 || f.SleepPercent < 0 || f.SleepPercent > 99 {
			t.Errorf("%+v, of %s", f, said)
		}
	}
}

// run an action beside the broker, with turns of half a second, and answer what its Job would say in the end.
func (w world) run(t *testing.T, action desired.Action) (said string) {
	t.Helper()
	for _, command := range action.Commands {
		for i := range command {
			command[i] = strings.NewReplacer(" > /dev/termination-log", "", "+ 8000,", "+ 500,", "sleep(2000)", "sleep(100)").Replace(command[i])
		}
		out, err := w.at.Run(command...)
		if err != nil {
			t.Fatalf("%q: %v %s", command, err, out)
		}
		said = string(out)
	}
	return said
}
