package brokertest

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Node is a running node without alarms: 1 GiB memory limit, 1 GB disk limit, 10 GB free.
func Node(name string) broker.Node {
	figure := func(n int64) *int64 { return &n }
	no := func() *bool { b := false; return &b }
	return broker.Node{
		Name: name, Running: true,
		Uptime: figure(3600_000), MemoryUsed: figure(100 << 20), MemoryLimit: figure(1 << 30),
		DiskFree: figure(10_000_000_000), DiskFreeLimit: figure(1_000_000_000),
		MemoryAlarm: no(), DiskAlarm: no(),
		EnabledPlugins: []string{"rabbitmq_management", "rabbitmq_prometheus"},
		Applications:   []string{"rabbitmq_management", "rabbitmq_prometheus"},
	}
}

// SetNodes replaces the cluster's nodes. Mirrors and members that exist stay where they are, policies are applied
// again.
func (s *Server) SetNodes(nodes ...broker.Node) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.nodes = append([]broker.Node(nil), nodes...)
	for name := range s.vhosts {
		s.applyPolicies(name)
	}
}

// SetRuntime is what every Prometheus endpoint says, unless SetRuntimeAt says otherwise. nil pointers are absent series.
func (s *Server) SetRuntime(runtime broker.Runtime) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runtime = runtime
}

// SetRuntimeAt is what the Prometheus endpoint at host ("HOST:PORT", as the URL asked for names it) says.
func (s *Server) SetRuntimeAt(host string, runtime broker.Runtime) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.runtimeAt[host] = runtime
}

// StallStatistics keeps the uptime of the nodes from advancing, as a long collect_statistics_interval does.
func (s *Server) StallStatistics(stalled bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stalled = stalled
}

func (s *Server) runningNodes() []string {
	var names []string
	for _, node := range s.nodes {
		if node.Running {
			names = append(names, node.Name)
		}
	}
	return names
}

// vhostStates is the state of a vhost on each running node, by the StoppedVHosts that SetNodes was given.
func (s *Server) vhostStates(vhost string) map[string]string {
	states := map[string]string{}
	for _, node := range s.nodes {
		switch {
		case !node.Running || node.VHostsUnknown:
		case slices.Contains(node.StoppedVHosts, vhost):
			states[node.Name] = "stopped"
		default:
			states[node.Name] = "running"
		}
	}
	return states
}

// nodeReply is a node as the API writes it. A stopped node has a name and running=false only, and without
// statistics there are no figures.
func (s *Server) nodeReply(node broker.Node) map[string]any {
	reply := map[string]any{"name": node.Name, "type": "disc", "running": node.Running}
	if !node.Running {
		return reply
	}
	if !s.mirrors {
		drained := node.BeingDrained != nil && *node.BeingDrained
		reply["being_drained"] = drained
	}
	if !s.statistics {
		return reply
	}
	put := func(key string, value *int64) {
		if value != nil {
			reply[key] = *value
		}
	}
	put("mem_used", node.MemoryUsed)
	put("mem_limit", node.MemoryLimit)
	put("disk_free", node.DiskFree)
	put("disk_free_limit", node.DiskFreeLimit)
	if node.Uptime != nil {
		if !s.stalled {
			s.collections++
		}
		reply["uptime"] = *node.Uptime + s.collections
	}
	if node.MemoryAlarm != nil {
		reply["mem_alarm"] = *node.MemoryAlarm
	}
	if node.DiskAlarm != nil {
		reply["disk_free_alarm"] = *node.DiskAlarm
	}
	reply["enabled_plugins"] = node.EnabledPlugins
	version := node.RabbitMQVersion
	if version == "" {
		version = s.overview.RabbitMQVersion
	}
	applications := []map[string]any{{"name": "rabbit", "description": "RabbitMQ", "version": version}}
	for _, name := range node.Applications {
		applications = append(applications, map[string]any{"name": name, "description": name, "version": version})
	}
	reply["applications"] = applications
	if !s.mirrors {
		reply["rabbitmq_version"], reply["erlang_version"] = version, s.overview.ErlangVersion
	}
	return reply
}

// SetEmptyMemberAt gives the node whose host name begins with prefix a quorum queue member without any log entry.
func (s *Server) SetEmptyMemberAt(prefix string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.emptyAt = prefix
}

// FailDetailedMetrics makes /metrics/detailed answer with an error, while /metrics still works.
func (s *Server) FailDetailedMetrics(on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.detailsFail = on
}

func (s *Server) serveDetailedMetrics(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.detailsFail {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	if s.emptyAt != "" && strings.HasPrefix(r.Host, s.emptyAt) {
		fmt.Fprintln(w, `rabbitmq_detailed_raft_log_last_written_index{vhost="/",queue="idle"} 0`)
	}
}
