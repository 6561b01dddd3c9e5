// Package desired builds the Kubernetes objects that one RabbitMQ cluster consists of. It is pure: the objects are a
// function of one value, so that equal input gives equal objects, byte for byte.
package desired

import (
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/tuning"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Input is all that the objects depend on.
type Input struct {
	Cluster      *v1alpha1.WorkloadCluster
	Capabilities broker.Capabilities
	Image        string
	Tuning       tuning.Settings
	Secrets      Secrets
	Sourced
	// Claims is the claim template for now (Growth.Template); nil means what the spec says.
	Claims *ClaimTemplate
	// PullSecrets are for the images of clusters that name none themselves.
	PullSecrets []string
	// Manager is who has to reach the nodes whatever the spec says.
	Manager Manager
	// Linked are the clusters whose shovels and federation links connect to the nodes.
	Linked []types.NamespacedName
	// ScrapedThroughNodes is the result of the function of that name.
	ScrapedThroughNodes bool
	// Build tells one build of Warren from another; with "" nothing is remembered of it, and no update waits.
	Build string
	// SizeAsMade is the size of the volumes before they grew; nil means what the spec says.
	SizeAsMade *resource.Quantity
	// Nodes that there are to be now, where that is not what the spec says: nodes leave one by one. nil is what the spec says.
	Nodes *int32
	// Unbound: the volumes of a new cluster are on their way (Unbound).
	Unbound bool
	// Refilling: a node has lost its data, and no pod may be evicted until it has caught up.
	Refilling bool
	// OnlyIntact: the client Service selects only the pods that are marked as intact.
	OnlyIntact bool
	// Members are the pods whose nodes one with an empty disk has to join; with none, it may form a new cluster.
	Members []string
	// Configuration that the nodes are to have; nil means that of the spec, and that nothing is there yet.
	Configuration *Configuration
	// Kept are the lines of KeptConfig.
	Kept []broker.ConfigLine
	// TLS that was planned for the nodes.
	TLS TLS
	// Authorities of clusters that the nodes fetch from, by AuthorityKey.
	Authorities map[string]string

	// partitions is how nodes go on handling them; "" is as the number in the spec needs it.
	partitions string
	// isolated is set by Isolated.
	isolated bool
}

func (in Input) nodes() int32 {
	if in.Nodes != nil {
		return *in.Nodes
	}
	return in.Cluster.Spec.Nodes()
}

// Secrets are made once per cluster and carried over from then on.
type Secrets struct {
	ErlangCookie string
	Admin        Login
	// Rotation that the administrator's password was made for.
	Rotation string
	// FirstBoot is default_user.conf as it is.
	FirstBoot string
	// Salt keeps the revision of a configuration from telling what its Secrets hold.
	Salt string
}

// Login is a user of the broker with its password.
type Login struct{ Username, Password string }

// AdminUser is the name of the administrator whom every new cluster has.
const AdminUser = "warren"

// Build returns the objects in the order in which they are to be applied: what pods need comes before the pods.
func Build(in Input) []object.Object {
	if in.Configuration == nil {
		first := PlanConfiguration(in, nil, nil, nil)
		in.Configuration = &first
	}
	objects := []object.Object{serviceAccount(in)}
	if in.Capabilities.PeerDiscoveryNeedsAPI {
		objects = append(objects, role(in), roleBinding(in))
	}
	if in.TLS.Certificate != nil {
		objects = append(objects, in.TLS.secret(in))
	}
	objects = append(objects,
		cookieSecret(in),
		adminSecret(in),
		configMap(in),
		nodesService(in),
		clientService(in),
	)
	if secret := configSecret(in); secret != nil {
		objects = append(objects, secret)
	}
	if len(in.Authorities) > 0 {
		objects = append(objects, authorities(in))
	}
	if max(in.nodes(), in.Cluster.Spec.Nodes()) > 1 {
		objects = append(objects, disruptionBudget(in))
	}
	if in.Cluster.Spec.Network.Policy.Mode != v1alpha1.NetworkPolicyNone {
		objects = append(objects, networkPolicy(in))
	}
	objects = append(objects, statefulSet(in))
	for _, object := range objects {
		inherit(in.Cluster, object)
		adopted(in.Cluster, object)
	}
	return objects
}
