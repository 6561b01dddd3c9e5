package desired

import "github.com/warren-mq/warren/api/v1alpha1"

// ClientPorts are the names of RabbitMQ's own ports in the client Service, by number.
func ClientPorts(spec v1alpha1.WorkloadClusterSpec) map[int32]string {
	out := map[int32]string{}
	has := ways{plain: spec.TLS == nil || !spec.TLS.Required, tls: spec.TLS != nil}
	for _, l := range openTo(spec, has, forClients, forManagement, forMonitoring) {
		out[l.port] = l.name
	}
	return out
}
