package main

import (
	"fmt"
	"regexp"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/test/shapes"
)

// source is the WorkloadCluster that has the generated content.
const source = "source"

// scene is a namespace with objects of one Kind.
type scene struct {
	name, kind string
	// targets are further WorkloadClusters, which begin empty.
	targets []string
	objects func(*shapes.Broker) []client.Object
	// approved is for a ClusterSplit.
	approved bool
}

// brokerScenes depend on the content of a broker, and objectScenes only on the number of objects.
var (
	brokerScenes = []scene{
		{name: "WorkloadCluster", kind: "WorkloadCluster", objects: func(*shapes.Broker) []client.Object { return nil }},
		{name: "QueuePolicy", kind: "QueuePolicy", objects: oneFor(40, queuePolicy)},
		{name: "QueueMigration", kind: "QueueMigration", targets: []string{"first"}, objects: queueMigration},
		{name: "ClusterSplit, planned", kind: "ClusterSplit", targets: splitTargets, objects: clusterSplit},
		{name: "ClusterSplit, approved", kind: "ClusterSplit", targets: splitTargets, objects: clusterSplit, approved: true},
	}
	objectScenes = []scene{
		{name: "WorkloadUser", kind: "WorkloadUser", objects: oneFor(10, workloadUser)},
		{name: "WorkloadBackup", kind: "WorkloadBackup", objects: oneFor(10, fromYAML[v1alpha1.WorkloadBackup](
			`spec: {clusterRef: {name: source}, schedule: {cron: "0 2 1 1 *"}}`))},
		{name: "Benchmark", kind: "Benchmark", objects: oneFor(10, fromYAML[v1alpha1.Benchmark](
			`spec: {clusterRef: {name: source}, scenarios: [SmallMessages], trigger: {cron: "0 2 1 1 *"}}`))},
	}
	splitTargets = []string{"first", "second", "rest"}
)

// oneFor returns an object for every so many services.
func oneFor(services int, objectFor func(broker.Queue) client.Object) func(*shapes.Broker) []client.Object {
	return func(b *shapes.Broker) (objects []client.Object) {
		for i := 0; i < len(b.Services); i += services {
			object := objectFor(b.Services[i])
			object.SetName(fmt.Sprint("object-", i))
			objects = append(objects, object)
		}
		return objects
	}
}

// fromYAML panics on a manifest that is not valid, since all are constants.
func fromYAML[T any, P interface {
	*T
	client.Object
}](manifest string) func(broker.Queue) client.Object {
	return func(broker.Queue) client.Object {
		object := P(new(T))
		if err := yaml.UnmarshalStrict([]byte(manifest), object); err != nil {
			panic(err)
		}
		return object
	}
}

func queuePolicy(q broker.Queue) client.Object {
	p := fromYAML[v1alpha1.QueuePolicy](`spec: {clusterRef: {name: source}, priority: 20, replication: {mode: Quorum},
  limits: {maxLength: 5000000}, deadLetter: {exchange: rejected, queue: rejected}}`)(q).(*v1alpha1.QueuePolicy)
	p.Spec.VHost = q.VHost
	p.Spec.Pattern = "^" + regexp.QuoteMeta(q.Name) + "$"
	return p
}

func workloadUser(q broker.Queue) client.Object {
	return fromYAML[v1alpha1.WorkloadUser](`spec: {clusterRef: {name: source}, vhosts: [{name: /, permissions: {read: ".*"}}]}`)(q)
}

// queueMigration moves a tenth of the queues of one vhost.
func queueMigration(b *shapes.Broker) []client.Object {
	const mostQueues = 500
	cluster := func(name string) v1alpha1.SplitSource {
		return v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: name}}
	}
	m := &v1alpha1.QueueMigration{ObjectMeta: metav1.ObjectMeta{Name: "shape"}, Spec: v1alpha1.QueueMigrationSpec{
		Source: cluster(source), Target: cluster("first"), VHost: b.Services[0].VHost, WorkloadClass: "worker", ClientsDeclareQuorum: true,
		Quiet: metav1.Duration{Duration: 15 * time.Second},
	}}
	for i := 0; i < len(b.Services) && len(m.Spec.Queues) < mostQueues; i += 10 {
		if q := b.Services[i]; q.VHost == m.Spec.VHost {
			m.Spec.Queues = append(m.Spec.Queues, v1alpha1.MigratedQueue{Name: q.Name})
		}
	}
	return []client.Object{m}
}

func clusterSplit(*shapes.Broker) []client.Object {
	s := fromYAML[v1alpha1.ClusterSplit](fmt.Sprintf(splitManifest, v1alpha1.RelaysAuto))(broker.Queue{}).(*v1alpha1.ClusterSplit)
	s.Spec.Source = v1alpha1.SplitSource{ClusterRef: &v1alpha1.PolicyClusterReference{Name: source}}
	for i := range s.Spec.Classes {
		s.Spec.Classes[i].ClientsDeclareQuorum = true
	}
	return []client.Object{s}
}
