package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/hack/progress"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

const badLayout = `apiVersion: rabbitmq.warren.dev/v1alpha1
kind: ClusterSplit
metadata: {name: split}
spec:
  source: {connectionSecretRef: {name: source-rabbitmq}}
  classes:
    - {name: a, queues: ['^a\.'], queueType: Classic, service: true, target: {template: {spec: {replicas: 1, version: %[1]q}}}}
    - {name: b, queues: ['^b\.'], queueType: Classic, service: true, target: {template: {spec: {replicas: 1, version: %[1]q}}}}
`

// advice is what warren plan has printed. If it suggests no split, there is no plan.
type advice struct {
	split *v1alpha1.ClusterSplit
	plan  split.Plan
}

// plan runs warren plan while the applications use the source.
func (b *bench) plan(ctx context.Context, w workload) (_ *advice, err error) {
	progress.Say("%s: planning", w.name)
	var g generator
	defer g.close()
	if err := g.connect(w, allOn(b.pool.source(), w), b.size); err != nil {
		return nil, err
	}

	stop := make(chan struct{})
	ended := make(chan error)
	go func() {
		_, err := g.send(ctx, stop, b.sampleRate)
		ended <- err
	}()
	defer func() {
		close(stop)
		err = errors.Join(err, <-ended)
	}()

	if err := b.pool.source().awaitStatistics(ctx, w); err != nil {
		return nil, err
	}
	return b.advise(ctx, w)
}

// awaitStatistics waits until the management API has counted publishes and deliveries of every busy queue.
func (n *node) awaitStatistics(ctx context.Context, w workload) error {
	return wait.PollUntilContextCancel(ctx, 2*time.Second, false, func(ctx context.Context) (bool, error) {
		reading, err := n.api.Traffic(ctx)
		for queue := range w.keys() {
			for _, kind := range []broker.CounterKind{broker.QueuePublished, broker.QueueDelivered} {
				if reading.Counters[broker.Counter{Kind: kind, VHost: w.vhost(), Queue: queue}] == 0 {
					return false, err
				}
			}
		}
		return true, nil
	})
}

func (b *bench) advise(ctx context.Context, w workload) (_ *advice, err error) {
	manifest := fmt.Appendf(nil, badLayout, b.pool.source().Version)
	if !w.badLayout {
		manifest, err = b.warrenPlan(ctx, w.name+".yaml", nil, "--suggest", "--max-classes", fmt.Sprint(cmp.Or(w.divisible, 4)))
		if err != nil {
			return nil, err
		}
	}

	a := &advice{split: &v1alpha1.ClusterSplit{}}
	if err := yaml.UnmarshalStrict(manifest, a.split); err != nil {
		return nil, err
	}
	a.split.Namespace = w.vhost()
	if len(a.split.Spec.Classes) == 1 {
		return a, nil
	}

	printed, err := b.warrenPlan(ctx, w.name+"-plan.json", manifest, "--split", "-", "--output", "json")
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(printed, &a.plan); err != nil {
		return nil, err
	}
	if a.plan.Load.Forecast == nil {
		return nil, errors.New("the plan has no gain: " + a.plan.Load.Unknown)
	}
	return a, nil
}

// warrenPlan returns what the command prints, and saves it beside the results.
func (b *bench) warrenPlan(ctx context.Context, name string, input []byte, arguments ...string) ([]byte, error) {
	source := b.pool.source()
	command := exec.CommandContext(ctx, b.lab.Binary(), "plan", "--management", source.Management,
		"--prometheus", source.Prometheus, "--sample", b.sample.String())
	command.Args = append(command.Args, arguments...)
	command.Env = append(os.Environ(), "WARREN_USERNAME="+source.Username, "WARREN_PASSWORD="+source.Password)
	command.Stdin = bytes.NewReader(input)
	var log bytes.Buffer
	command.Stderr = &log

	file := strings.TrimSuffix(b.out, ".json") + "-" + name
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return nil, err
	}

	printed, err := command.Output()
	if err != nil {
		err = fmt.Errorf("warren plan: %w; its output is in %s\n%s", err, file, &log)
	}
	return printed, errors.Join(err, os.WriteFile(file, printed, 0o644))
}

// service returns the Service that the plan prints for an application, or else the first one.
func (a *advice) service(application string) (name string, printed bool) {
	for _, listed := range a.plan.Applications.List {
		if listed.Name == application && len(listed.Services) > 0 {
			return listed.Services[0], true
		}
	}
	return split.ServiceName(a.split.Name, a.split.Spec.Classes[0].Name), false
}
