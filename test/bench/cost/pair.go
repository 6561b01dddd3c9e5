package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/operator"
)

// defaultPoll is the default of the operator's --poll-interval.
const defaultPoll = 30 * time.Second

// pair is two real brokers, and an operator that reaches them through proxies.
type pair struct {
	*bench
	from, to end
	network  *operator.Network
	operator *operator.Operator
	move     move
	cleanups []func() error
}

// end is one of the brokers. Its api bypasses the proxy.
type end struct {
	*brokers.Broker
	api broker.Client

	delay atomic.Int64
	mu    sync.Mutex
	// requests are the times at which the operator asked for each path.
	requests map[string][]time.Time
}

// onPair measures a row on new brokers, if it is wanted.
func (b *bench) onPair(ctx context.Context, row string, measure func(*pair, context.Context) error) (err error) {
	if !b.wants(row) {
		return nil
	}

	p := &pair{bench: b}
	defer func() {
		for i := len(p.cleanups) - 1; i >= 0; i-- {
			err = errors.Join(err, p.cleanups[i]())
		}
	}()

	namespace := "bench-cost-" + row
	if err := p.startBroker(&p.from, b.source, namespace+"-source"); err != nil {
		return err
	}
	if err := p.startBroker(&p.to, "4.3.6", namespace+"-target"); err != nil {
		return err
	}
	if err := p.startOperator(ctx, namespace); err != nil {
		return err
	}

	p.move = b.newMove(b.lab.Kube, namespace, v1alpha1.SplitSource{ConnectionSecretRef: &v1alpha1.LocalSecretReference{Name: sourceName}})
	if err := measure(p, ctx); err != nil {
		return fmt.Errorf("%s: %w\n%s", row, err, p.operator.LogEnd())
	}
	return nil
}

func (p *pair) atEnd(cleanup func()) {
	p.cleanups = append(p.cleanups, func() error {
		cleanup()
		return nil
	})
}

func (p *pair) startBroker(e *end, version, name string) (err error) {
	e.Broker, err = brokers.Start(version, name, "--plugins", "rabbitmq_management,rabbitmq_prometheus,"+strings.Join(targetPlugins, ","))
	p.cleanups = append(p.cleanups, e.Stop)
	if err != nil {
		return err
	}
	e.api, err = management.NewConnector(management.Options{CallTimeout: time.Minute}).Connect(e.Target())
	if err != nil {
		return err
	}

	address, err := url.Parse(e.Management)
	if err != nil {
		return err
	}
	e.requests = map[string][]time.Time{}
	forward := httputil.NewSingleHostReverseProxy(address)
	forward.ErrorLog = log.New(io.Discard, "", 0)
	forward.Transport = &http.Transport{MaxIdleConnsPerHost: 8, IdleConnTimeout: 4 * time.Second} // RabbitMQ closes one after 5 s

	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		e.note(r.URL.Path)
		time.Sleep(time.Duration(e.delay.Load()))
		forward.ServeHTTP(w, r)
	}))
	p.atEnd(proxy.Close)
	e.Management = proxy.URL
	return nil
}

func (e *end) note(path string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.requests[path] = append(e.requests[path], time.Now())
}

// takeRequests returns those since the last call.
func (e *end) takeRequests() map[string][]time.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	taken := e.requests
	e.requests = map[string][]time.Time{}
	return taken
}

func (p *pair) startOperator(ctx context.Context, namespace string) (err error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.network, err = operator.NewNetwork(0)
	if err != nil {
		return err
	}
	p.atEnd(p.network.Close)

	source := p.from.Target()
	source.Hosts, err = p.nameSource(namespace)
	if err != nil {
		return err
	}
	if err := p.lab.Connect(ctx, namespace, sourceName, source); err != nil {
		return err
	}

	target := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: targetName}}
	target.Spec = v1alpha1.WorkloadClusterSpec{WorkloadClass: targetName, Version: "4.3", Replicas: new(int32(1)), Plugins: targetPlugins}
	target.Spec.Resources.Limits.CPU = resource.MustParse("2")
	target.Spec.Resources.Limits.Memory = resource.MustParse("8Gi")
	if err := p.lab.Kube.Create(ctx, target); err != nil {
		return err
	}
	if err := p.network.Front(target, p.to.Broker); err != nil {
		return err
	}

	pods, err := p.lab.Play(ctx, namespace)
	if err != nil {
		return err
	}
	p.cleanups = append(p.cleanups, pods.Stop)

	settings := operator.Settings{Namespace: namespace, Poll: defaultPoll}
	settings.HostsFile, err = p.lab.Hosts(p.network.Address, p.network.Hosts())
	if err != nil {
		return err
	}
	p.operator, err = p.lab.StartWith(settings)
	if err == nil {
		p.atEnd(p.operator.Stop)
	}
	return err
}

// nameSource lets the target reach the source by a DNS name and the standard port, which the Service of a class needs.
func (p *pair) nameSource(namespace string) (hosts string, err error) {
	port := fmt.Sprint(":", desired.PortAMQP)
	line, err := brokers.NewLineAt(p.network.Address+port, nil, p.from.Target().Hosts)
	if err != nil {
		return "", err
	}
	p.cleanups = append(p.cleanups, line.Close)

	host := desired.ClientHost(namespace, sourceName)
	address := strings.ReplaceAll(p.network.Address, ".", ",")
	_, err = p.to.Run("rabbitmqctl", "eval", fmt.Sprintf("inet_db:add_host({%s}, [%q]), inet_db:set_lookup([file, native]).", address, host))
	return host + port, err
}

// declare creates a vhost of the source with one queue.
func (p *pair) declare(ctx context.Context, vhost string) error {
	if err := p.from.api.PutVHost(ctx, vhost); err != nil {
		return err
	}
	return p.from.api.PutQueue(ctx, broker.Queue{VHost: vhost, Name: queue, Durable: true})
}
