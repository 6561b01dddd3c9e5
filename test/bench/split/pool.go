package main

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/broker/management"
	"github.com/warren-mq/warren/test/brokers"
	"github.com/warren-mq/warren/test/operator"
)

// login is the name and the password of the applications' user.
const login = "application"

// plugins are those that the operator adds to a template.
var plugins = slices.Concat(split.ShovelPlugins, split.FederationPlugins, []string{"rabbitmq_event_exchange"})

// pool has the brokers of one split: the control, the source, and then the targets.
type pool struct {
	version string
	cpus    float64
	network *operator.Network
	nodes   []*node
}

type node struct {
	*brokers.Broker
	api broker.Client
	// address is a loopback address of its own, on which it has the standard AMQP port. Links need no proxy to reach it.
	address string
}

func (p *pool) control() *node   { return p.nodes[0] }
func (p *pool) source() *node    { return p.nodes[1] }
func (p *pool) targets() []*node { return p.nodes[2:] }

// grow starts brokers until there is this number of targets.
func (p *pool) grow(targets int) error {
	var starting sync.WaitGroup
	errs := make([]error, 2+targets)
	for i := len(p.nodes); i < len(errs); i++ {
		n := &node{address: fmt.Sprint(strings.TrimSuffix(p.network.Address, "1"), 2+i)}
		p.nodes = append(p.nodes, n)
		starting.Go(func() { errs[i] = p.start(n, fmt.Sprintf("split-%d-%d", os.Getpid(), i)) })
	}

	starting.Wait()
	return errors.Join(errs...)
}

// start gives the broker one scheduler, as the operator does for a limit of up to one CPU.
func (p *pool) start(n *node, name string) (err error) {
	n.Broker, err = brokers.Start(p.version, name, "--cpus", fmt.Sprint(p.cpus), "--erl-args", "+S 1:1",
		"--plugins", "rabbitmq_management,rabbitmq_prometheus,"+strings.Join(plugins, ","))
	if err != nil {
		return err
	}

	_, err = n.Run("rabbitmqctl", "eval", fmt.Sprintf("ok = rabbit_networking:start_tcp_listener({%q, %d}, 1, 1).", n.address, desired.PortAMQP))
	if err != nil {
		return err
	}

	n.api, err = management.NewConnector(management.Options{CallTimeout: time.Minute}).Connect(n.Target())
	return err
}

func (p *pool) stop() (err error) {
	for _, n := range p.nodes {
		err = errors.Join(err, n.Stop())
	}
	p.nodes = nil
	return err
}

// introduce makes brokers resolve the host names of each other's clusters.
func introduce(namespace string, clusters map[string]*node) error {
	script := ""
	for name, n := range clusters {
		script += fmt.Sprintf("inet_db:add_host({%s}, [%q]), ", strings.ReplaceAll(n.address, ".", ","), desired.ClientHost(namespace, name))
	}

	for _, n := range clusters {
		if _, err := n.Run("rabbitmqctl", "eval", script+"inet_db:set_lookup([file, native])."); err != nil {
			return err
		}
	}
	return nil
}
