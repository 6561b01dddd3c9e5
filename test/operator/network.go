package operator

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/brokertest"
	"github.com/warren-mq/warren/test/brokers"
)

// Network is the address on which the brokers of all clusters answer, told apart by the names that Warren asks for.
type Network struct {
	Address string

	answer    time.Duration
	listeners []net.Listener

	mu      sync.Mutex
	servers map[string]*brokertest.Server // by host
	real    map[string]http.Handler
	nodes   map[string][]broker.Node
}

// NewNetwork takes a loopback address that nobody else uses the ports of.
func NewNetwork(answer time.Duration) (n *Network, err error) {
	// Tests that run at once can draw the same address.
	for range 5 {
		n, err = networkAtRandomAddress(answer)
		if !errors.Is(err, syscall.EADDRINUSE) {
			break
		}
	}
	return n, err
}

func networkAtRandomAddress(answer time.Duration) (*Network, error) {
	n := &Network{answer: answer, servers: map[string]*brokertest.Server{}, real: map[string]http.Handler{}, nodes: map[string][]broker.Node{}, Address: fmt.Sprintf("127.%d.%d.1", 64+rand.IntN(64), rand.IntN(256))}
	for _, port := range []int{desired.PortManagement, desired.PortPrometheus} {
		listener, err := net.Listen("tcp", fmt.Sprintf("%s:%d", n.Address, port))
		if err != nil {
			n.Close()
			return nil, err
		}
		n.listeners = append(n.listeners, listener)
		go func() { _ = (&http.Server{Handler: n, ReadHeaderTimeout: time.Minute}).Serve(listener) }()
	}
	return n, nil
}

// Close ends all of them.
func (n *Network) Close() {
	for _, listener := range n.listeners {
		_ = listener.Close()
	}
	n.Forget()
}

// Forget the brokers.
func (n *Network) Forget() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, server := range n.servers {
		server.Close()
	}
	clear(n.servers)
	clear(n.real)
}

// ServeHTTP implements http.Handler.
func (n *Network) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	host, _, _ := net.SplitHostPort(r.Host)
	n.mu.Lock()
	server, real, nodes := n.servers[host], n.real[host], n.nodes[host]
	n.mu.Unlock()
	_, listsNodes := real.(realNodes)
	switch {
	case server == nil:
		http.NotFound(w, r)
	case listsNodes, real != nil && r.URL.Path != "/api/nodes":
		real.ServeHTTP(w, r)
	case real != nil:
		server.SetNodes(withReadings(nodes[0], real, r))
		server.ServeHTTP(w, r)
	default:
		server.ServeHTTP(w, r)
	}
}

// withReadings gives a node the alarms and the disk space of a real broker, and adds its uptime, so that a restart of the broker shows.
func withReadings(node broker.Node, real http.Handler, r *http.Request) broker.Node {
	var answer []struct {
		Uptime        int64
		MemoryAlarm   bool  `json:"mem_alarm"`
		DiskAlarm     bool  `json:"disk_free_alarm"`
		DiskFree      int64 `json:"disk_free"`
		DiskFreeLimit int64 `json:"disk_free_limit"`
	}
	recorder := httptest.NewRecorder()
	r = r.Clone(r.Context())
	r.Header.Del("Accept-Encoding")
	real.ServeHTTP(recorder, r)
	if json.Unmarshal(recorder.Body.Bytes(), &answer) == nil && len(answer) > 0 { // otherwise it is down, or rejects the operator
		is := answer[0]
		node.Uptime, node.MemoryAlarm, node.DiskAlarm = new(*node.Uptime+is.Uptime), &is.MemoryAlarm, &is.DiskAlarm
		if is.DiskFree > 0 {
			node.DiskFree = new(*node.DiskFreeLimit + is.DiskFree - is.DiskFreeLimit)
		}
	}
	return node
}

// Front has a real broker answer for a cluster of one node, in all but what it says of its node: that runs as a pod, tuned as Warren wants it.
func (n *Network) Front(c *v1alpha1.WorkloadCluster, b *brokers.Broker) error {
	if err := n.Add(c); err != nil {
		return err
	}
	at, err := url.Parse(b.Management)
	if err != nil {
		return err
	}
	cluster, err := url.Parse(desired.ManagementURL(c.Namespace, c.Name, false))
	if err != nil {
		return err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.servers[cluster.Hostname()].Pretend(b.Version)
	n.real[cluster.Hostname()] = &httputil.ReverseProxy{ErrorLog: log.New(io.Discard, "", 0), Rewrite: func(r *httputil.ProxyRequest) {
		r.SetURL(at)
		if attempts := "/api/auth/attempts/"; strings.HasPrefix(r.Out.URL.Path, attempts) { // the operator knows the node by its pod
			r.Out.URL.Path = attempts + b.Name + "@localhost"
		}
		r.Out.SetBasicAuth(b.Username, b.Password)
	}}
	return nil
}

// Add a broker for a cluster: its nodes run, tuned as Warren wants them.
func (n *Network) Add(c *v1alpha1.WorkloadCluster) error {
	version := brokertest.V4
	if c.Spec.Version == "3.10" {
		version = brokertest.V3
	}
	server, err := brokertest.Start(version)
	if err != nil {
		return err
	}
	settings := tuning.Decide(c.Spec)
	schedulers := int(*settings.Schedulers)
	server.SetRuntime(broker.Runtime{Schedulers: &schedulers, SchedulersOnline: &schedulers})
	server.Slow(n.answer)
	urls := []string{desired.ManagementURL(c.Namespace, c.Name, false)}
	var nodes []broker.Node
	for i := range int(c.Spec.Nodes()) {
		pod := desired.PodAt(c, i)
		node := brokertest.Node(desired.NodeName(c.Namespace, c.Name, pod))
		node.EnabledPlugins = append(node.EnabledPlugins, c.Spec.AllPlugins()...)
		node.Applications = append(node.Applications, c.Spec.AllPlugins()...)
		node.MemoryLimit, node.DiskFreeLimit = settings.MemoryHighWatermark, settings.DiskFreeLimit
		nodes = append(nodes, node)
		urls = append(urls, desired.PrometheusURL(c.Namespace, c.Name, pod, false))
	}
	server.SetNodes(nodes...)
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, text := range urls {
		at, err := url.Parse(text)
		if err != nil {
			return err
		}
		n.servers[at.Hostname()], n.nodes[at.Hostname()] = server, nodes
	}
	return nil
}

// Broker returns the fake that Add has started for a cluster.
func (n *Network) Broker(c *v1alpha1.WorkloadCluster) (*brokertest.Server, error) {
	at, err := url.Parse(desired.ManagementURL(c.Namespace, c.Name, false))
	if err != nil {
		return nil, err
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.servers[at.Hostname()], nil
}

// Hosts are the names of all brokers.
func (n *Network) Hosts() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	var out []string
	for host := range n.servers {
		out = append(out, host)
	}
	slices.Sort(out)
	return out
}

// Requests that the brokers had, and how many of them were no reads.
func (n *Network) Requests() (all, writes int) {
	n.mu.Lock()
	defer n.mu.Unlock()
	seen := map[*brokertest.Server]bool{}
	for _, server := range n.servers {
		if !seen[server] {
			seen[server] = true
			all += len(server.Requests())
			writes += server.Writes()
		}
	}
	return all, writes
}
