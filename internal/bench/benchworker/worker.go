// Package benchworker is the benchmark pod: its run loop, the ConfigMaps that the pods of a run share, and cgroup sampling.
package benchworker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/warren-mq/warren/internal/bench"
	"github.com/warren-mq/warren/internal/bench/job"
	"github.com/warren-mq/warren/internal/bench/load"
	"github.com/warren-mq/warren/internal/bench/store"
	"github.com/warren-mq/warren/internal/kube/apply"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Options are what the command gives to Run.
type Options struct {
	PlanFile, Version string
	Log               io.Writer
	OnProgress        func(bench.Scenario, int, load.Progress)
	Open              func(job.Plan) (Broker, error)
}

// Broker is the cluster under test. Only the first pod connects to its management API.
type Broker struct {
	Endpoint           load.Endpoint
	Username, Password string
	Connect            func() (broker.Client, broker.Connector, error)
}

// Run does one pod's part of a run, and reports how it ended.
func Run(ctx context.Context, o Options) error {
	text, err := os.ReadFile(o.PlanFile)
	if err != nil {
		return err
	}
	p, err := job.DecodePlan(text)
	if err != nil {
		return err
	}
	number := 0
	if index := os.Getenv(job.EnvIndex); index != "" {
		if number, err = strconv.Atoi(index); err != nil || number < 0 || number >= p.Pods {
			return fmt.Errorf("%s is %q, and the run has %d pods", job.EnvIndex, index, p.Pods)
		}
	}
	kube, err := configMapClient()
	if err != nil {
		return err
	}
	m := &mailbox{plan: p, pod: number, client: kube, writer: apply.Writer{Client: kube}}
	if p.Store != nil && number == 0 {
		m.archive, m.unstored = &store.Archive{Root: storeRoot(), Store: *p.Store}, map[int]error{}
	}
	failed := measure(ctx, o, m)
	ending := job.Ending{Code: job.Done}
	var refused load.UnsafeError
	switch {
	case errors.As(failed, &refused):
		ending = job.Ending{Code: job.Refused, Message: refused.Explain("set spec.allowProduction: true")}
	case failed != nil && ctx.Err() != nil:
		ending = job.Ending{Code: job.Stopped, Message: failed.Error()}
	case failed != nil && !onlyCleanupFailed(failed):
		ending = job.Ending{Code: job.Failed, Message: failed.Error()}
	}
	m.store(context.WithoutCancel(ctx), &ending)
	return errors.Join(failed, m.end(context.WithoutCancel(ctx), ending))
}

// onlyCleanupFailed: all was measured, and the operator sweeps what is left.
func onlyCleanupFailed(err error) bool {
	joined, ok := err.(interface{ Unwrap() []error })
	return ok && !slices.ContainsFunc(joined.Unwrap(), func(e error) bool { return !errors.Is(e, load.ErrCleanupFailed) })
}

// measure makes this pod's part of all runs.
func measure(ctx context.Context, o Options, m *mailbox) error {
	p := m.plan
	at, err := o.Open(p)
	if err != nil {
		return err
	}
	m.fingerprint = p.Fingerprint
	own := load.ThisMachine()
	m.fingerprint.GeneratorCPUModel, m.fingerprint.GeneratorKernel, m.fingerprint.Generator = own.CPUModel, own.Kernel, o.Version
	m.fingerprint.SharedHost = slices.Contains(p.BrokerHosts, os.Getenv(job.EnvHost))
	for _, s := range p.Scenarios {
		if err := load.EnoughFiles(s); err != nil {
			return err
		}
	}
	w := load.Worker{
		Number: m.pod, Of: p.Pods, TenantID: p.RunID, Password: job.TenantPassword(p.RunID, at.Password),
		Owner: at.Username, Interval: 2 * time.Second, Endpoint: at.Endpoint, Scenarios: p.Scenarios,
		Meet: m.meet, HandBack: m.handBack, OnProgress: o.OnProgress,
	}
	if m.pod == 0 {
		if err := lead(ctx, o, at, m, &w); err != nil {
			return err
		}
	}
	awaitListeners(ctx, at.Endpoint.Hosts, new(net.Dialer).DialContext)
	return w.Do(ctx)
}

// lead does what only the first pod does before a run: remove what killed benchmarks left, refuse a cluster that must not
// be put under load, and look at the broker.
func lead(ctx context.Context, o Options, at Broker, m *mailbox, w *load.Worker) error {
	p := m.plan
	api, connector, err := at.Connect()
	if err != nil {
		return err
	}
	overview, err := reach(ctx, api)
	if err != nil {
		return err
	}
	m.fingerprint.BrokerVersion, m.fingerprint.ErlangVersion = overview.RabbitMQVersion, overview.ErlangVersion
	if found, err := load.Leftovers(ctx, api, time.Now(), load.Abandoned); err == nil {
		if _, err := load.Sweep(ctx, api, found); err != nil {
			fmt.Fprintln(o.Log, "cannot clean up after a killed benchmark:", err)
		}
	}
	if err := load.Safe(ctx, api, p.Scenarios, p.AllowProduction); err != nil {
		return err
	}
	w.API, w.Policies = api, api
	if m.cgroups, err = brokerCgroups(ctx, p); err != nil {
		return err
	}
	told, err := toldOf(ctx, api, m)
	if err != nil {
		return err
	}
	w.Sources = func(vhost string) []load.Source {
		sources := []load.Source{load.Management{API: api, VHost: vhost}, load.Prometheus{Scraper: connector, URLs: p.Prometheus, VHost: vhost}}
		return append(sources, told...)
	}
	return nil
}

// toldOf are the sources of what the broker does not know of its machines: by their control groups, and by the plan.
func toldOf(ctx context.Context, api load.API, m *mailbox) (sources []load.Source, err error) {
	nodes, err := api.Nodes(ctx)
	if err != nil {
		return nil, err
	}
	limit := load.CPULimit{Cores: m.plan.Fingerprint.CPUCores}
	for _, node := range nodes {
		limit.Nodes = append(limit.Nodes, node.Name)
	}
	if m.cgroups != nil {
		sources = append(sources, m.cgroups)
	}
	if limit.Cores > 0 { // a control group without a limit does not say how many there are
		sources = append(sources, limit)
	}
	if m.plan.Link != "" {
		link, err := load.LinkOf(nodes, m.plan.Link)
		if err != nil {
			return nil, fmt.Errorf("spec.link %q: %w", m.plan.Link, err)
		}
		sources = append(sources, link)
	}
	return sources, nil
}

// configMapClient can do nothing but read and write ConfigMaps, and asks the API server for nothing else.
func configMapClient() (client.Client, error) {
	config, err := ctrl.GetConfig()
	if err != nil {
		return nil, err
	}
	version := schema.GroupVersion{Version: "v1"}
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{version})
	mapper.Add(version.WithKind("ConfigMap"), meta.RESTScopeNamespace)
	return client.New(config, client.Options{Scheme: clientgoscheme.Scheme, Mapper: mapper})
}
