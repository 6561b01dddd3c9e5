package convert

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// oldCluster is what is known of the running cluster.
type oldCluster struct {
	// service for clients; empty if the input is only a rabbitmq.conf.
	service, namespace string
	// selector of that Service, and labels of the pods.
	selector, labels map[string]string
	// Ports of the Service, and management.path_prefix.
	amqpPort, managementPort, pathPrefix string
	// moved has the new number of each port that changes, and objects are the Secrets and ConfigMaps that are deleted with it.
	moved   map[int32]int32
	objects []string
	// tlsOnly: the plain ports are closed, and ca is the CA certificate.
	tlsOnly bool
	ca      origin
	// user and password of the default user; fixedLogin means that lines of rabbitmq.conf do not change where they are found.
	user, password origin
	fixedLogin     bool
	// version is nil if it is unknown.
	version *broker.Version
	// partitions and diskLimit apply unless a line sets them.
	partitions, diskLimit string
	// headroom: a relative watermark applies to the memory limit less the same headroom as in Warren.
	headroom bool
}

// conversion turns one old cluster into a WorkloadCluster and the objects around it.
type conversion struct {
	ledger
	options   Options
	passwords passwords
	// source names the cluster in notes; helm is set if its fields may have templates.
	source string
	helm   bool
	// deployed is set if a deployment tool may fill in placeholders.
	deployed bool
	// roots are its documents, and topology the objects of the topology operator that refer to it.
	roots, topology []*node
	old             oldCluster
	// others are the documents of other Kinds, such as Secrets.
	others []*node
	// catalog is set when the users are converted.
	catalog catalog

	cluster *v1alpha1.WorkloadCluster
	spec    *v1alpha1.WorkloadClusterSpec
	// can is what the chosen version can do, or the nearest one if it is unsupported.
	can         broker.Capabilities
	unsupported error
	// lines of rabbitmq.conf and variables in the order in which they override each other.
	lines     []line
	variables []envVar
	// ports are the additional ones of the old Service, and containerPorts those of RabbitMQ's container.
	ports, containerPorts []*node
	scrapes               []scrape
	// sourced is the configuration that goes to Secrets, and secrets are all that the user creates.
	sourced desired.Sourced
	secrets []secretPlan
}

// maxName is the length limit of a WorkloadCluster's name and of a class.
const maxName = 40

// newConversion names the new cluster differently from the old one: both run at once, and would claim the same Services and volumes.
func newConversion(source, service, namespace string, options Options, known passwords) *conversion {
	const suffix = "-warren"
	c := &conversion{options: options, passwords: known, source: source}
	c.old = oldCluster{service: service, namespace: cmp.Or(namespace, options.Namespace), amqpPort: "5672", managementPort: "15672"}
	c.old.moved = map[int32]int32{}
	base := shortLabel(service, maxName-len(suffix))
	c.cluster = &v1alpha1.WorkloadCluster{
		TypeMeta:   typeMeta("WorkloadCluster"),
		ObjectMeta: metav1.ObjectMeta{Name: cmp.Or(options.Name, base+suffix), Namespace: cmp.Or(options.TargetNamespace, c.old.namespace)},
	}
	c.spec = &c.cluster.Spec
	if reservedClass(base) {
		base = "default"
	}
	c.spec.WorkloadClass = cmp.Or(options.Class, base)
	return c
}

func typeMeta(kind string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: kind}
}

var notInLabel = regexp.MustCompile(`[^a-z0-9-]`)

// shortLabel is a DNS label that begins with a letter.
func shortLabel(name string, limit int) string {
	label := strings.TrimLeft(notInLabel.ReplaceAllString(strings.ToLower(name), "-"), "-0123456789")
	return cmp.Or(strings.TrimRight(label[:min(len(label), limit)], "-"), "rabbitmq")
}

func reservedClass(class string) bool { return class == "old" || strings.HasSuffix(class, "-old") }

// remark adds a note on the cluster as a whole.
func (c *conversion) remark(outcome Outcome, topic, format string, args ...any) {
	c.note(outcome, c.implied(topic), format, args...)
}

// implied stands for a setting that is not in the input, such as a default of the chart.
func (c *conversion) implied(topic string) *node {
	return &node{source: c.source, path: "(" + topic + ")", value: topic, implied: true}
}

// fromConf starts a cluster of which only the rabbitmq.conf is known.
func fromConf(file string, options Options, known passwords) *conversion {
	c := newConversion(file, "", "", options, known)
	c.chooseVersion(nil, nil, broker.NewestLine)
	c.remark(Action, "size", "a rabbitmq.conf has no number of nodes, resources, storage or plugins: "+
		"set spec.replicas, spec.resources, spec.storage and spec.plugins unless Warren's defaults fit")
	return c
}

// finish applies what depends on the whole input, and returns the manifests.
func (c *conversion) finish() []Manifest {
	c.applyVariables()
	c.applyLines()
	c.applyPorts()
	var objects []Manifest
	for _, object := range c.topology {
		objects = append(objects, c.convertTopology(object)...)
	}
	objects = append(objects, c.convertUsers()...)
	if c.options.Adopt {
		c.finishAdoption()
	} else if c.old.service != "" {
		objects = append(objects, c.split())
	} else {
		c.remark(Action, "queues", "to move queues and messages from the old cluster, write a ClusterSplit with a connectionSecretRef")
	}
	c.noteSecrets()
	objects = append([]Manifest{c.cluster}, objects...)
	c.validate(objects)
	for _, root := range append(c.roots, c.topology...) {
		c.noteSame(root)
		c.leftovers(root)
	}
	c.listTraces()
	c.qualifyPartlyCarried()
	c.rewordForAdoption()
	return objects
}

// toolKey matches the labels and annotations of Kubernetes, operators and deployment tools, which act on what carries them.
var toolKey = regexp.MustCompile(`(^|\.)(kubernetes\.io|k8s\.io|warren\.dev|argoproj\.io|helm\.sh|` +
	`fluxcd\.io|k14s\.io|cattle\.io|rabbitmq\.com)/`)

// metadata carries labels and annotations that the old cluster's objects all have.
func (c *conversion) metadata(labels, annotations *node) {
	rejected := func(key string) string {
		if toolKey.MatchString(key) {
			return "it belongs to Kubernetes, the old operator or a deployment tool"
		}
		return ""
	}
	c.stringMap(&c.cluster.Labels, labels, "metadata.labels and spec.inherit", rejected)
	c.stringMap(&c.cluster.Annotations, annotations, "metadata.annotations and spec.inherit", rejected)
	c.spec.Inherit = v1alpha1.InheritSpec{Labels: sortedKeys(c.cluster.Labels), Annotations: sortedKeys(c.cluster.Annotations)}
}

func sortedKeys(m map[string]string) []string { return slices.Sorted(maps.Keys(m)) }
