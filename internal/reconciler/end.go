package reconciler

import (
	"fmt"
	"strings"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/target"
	"github.com/warren-mq/warren/internal/move/routes"
	"github.com/warren-mq/warren/internal/reconciler/observe"
)

// End is one of the two clusters of a QueueMigration.
type End struct {
	observe.Broker
	Where routes.Where
	At    target.Target
	// Behind is the WorkloadCluster, also if a connection Secret leads to it; nil if Warren does not run the broker.
	Behind *v1alpha1.WorkloadCluster
}

// WhereOf a cluster applications find it, which an object in a namespace names. One of another namespace has that in its name.
func WhereOf(at target.Target, hosts string, tls bool, namespace string) routes.Where {
	name := strings.TrimPrefix(strings.TrimPrefix(at.Key, target.SecretKey("")), namespace+"/")
	out := routes.Where{Name: strings.ReplaceAll(name, "/", "-"), Hosts: strings.Split(hosts, ",")}
	switch c := at.Cluster; {
	case c == nil:
		out.TLS = tls
	case c.Spec.TLS != nil && c.Spec.TLS.Required:
		out.TLS, out.Hosts = true, []string{fmt.Sprintf("%s:%d", desired.ClientHost(c.Namespace, c.Name), desired.PortAMQPS)}
	case c.Spec.TLS != nil:
		out.AlsoTLS = true
	}
	return out
}

// Where applications find a broker.
func Where(b observe.Broker, at target.Target, namespace string) routes.Where {
	return WhereOf(at, b.Target().Hosts, b.Target().TLS, namespace)
}
