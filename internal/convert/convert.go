// Package convert turns the description of a RabbitMQ cluster that something else runs into Warren's manifests. It is pure.
//
// The input is a tree of nodes. Reading a node does not consume it; only a Note about it does, and every node that is left at the end
// gets a Note too. So no field is dropped silently. Notes name fields and never quote free text, which may hold a password.
package convert

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// Document is one input: a Kubernetes object or chart values in JSON, or else the text of a rabbitmq.conf.
type Document struct {
	// File names it in notes.
	File string
	JSON []byte
	Conf string
}

// Chart is a Helm chart whose values can be converted.
type Chart string

// The charts.
const (
	Bitnami      Chart = "bitnami"
	CloudPirates Chart = "cloudpirates"
)

// Options are what the documents do not specify. All but Admit are optional.
type Options struct {
	// Name and Class of the WorkloadCluster.
	Name, Class string
	// Namespace of the old cluster, if its documents have none, and TargetNamespace of the new one.
	Namespace, TargetNamespace string
	// Adopt takes over a RabbitmqCluster in place, instead of moving its queues to a second cluster.
	Adopt bool
	// Version of RabbitMQ for the new cluster.
	Version string
	// Chart of the values, the name of its Release, and the AppVersion of RabbitMQ that it runs by default.
	Chart               Chart
	Release, AppVersion string
	// ValuesKey is the path of the chart's values in those of a parent chart, or TopLevel.
	ValuesKey string
	// Admit decodes a manifest of a resource (as "workloadclusters") with the defaults of its schema, or returns why it is invalid.
	Admit func(resource string, manifest []byte, into any) error
}

// Manifest is an object of the output.
type Manifest = object.Object

// Result holds the manifests, and a Note for every field of the input.
type Result struct {
	Objects []Manifest
	Notes   []Note
}

// Blocked reports whether the manifests must not be applied as they are.
func (r Result) Blocked() bool {
	return slices.ContainsFunc(r.Notes, func(n Note) bool { return n.Outcome == Blocker })
}

// MaxClusters is the limit of clusters in one conversion.
const MaxClusters = 100

// inputs are the documents by what they are.
type inputs struct {
	clusters, topology, others, confs []*node
	// values of all files, merged as Helm does.
	values *node
	// releases of Flux and Argo CD.
	releases []*release
}

// Convert converts every cluster of the documents. An error means that the documents or options are unusable.
func Convert(documents []Document, options Options) (Result, error) {
	if err := options.check(); err != nil {
		return Result{}, err
	}
	in, err := classify(documents)
	if err == nil {
		err = in.readReleases()
	}
	if err != nil {
		return Result{}, err
	}
	conversions, err := in.start(options)
	if err != nil {
		return Result{}, err
	}
	var out Result
	var rest ledger
	for _, root := range in.topology {
		if i := slices.IndexFunc(conversions, func(c *conversion) bool { return c.owns(root, len(conversions) == 1) }); i >= 0 {
			conversions[i].topology = append(conversions[i].topology, root)
		} else {
			rest.note(NotCarried, root, "its rabbitmqClusterReference names no cluster of the input")
		}
	}
	for _, root := range slices.DeleteFunc(slices.Clone(in.others), func(n *node) bool { return n.noted }) {
		rest.note(NotCarried, root, "this Kind is not converted: keep the object if the new cluster or your applications need it")
	}
	for _, c := range conversions {
		c.others = in.others
		out.Objects = append(out.Objects, c.finish()...)
		out.Notes = append(out.Notes, c.notes...)
	}
	out.Notes = append(out.Notes, rest.notes...)
	return out, distinct(out.Objects)
}

func (o Options) check() error {
	if o.Chart != "" && o.Chart != Bitnami && o.Chart != CloudPirates {
		return fmt.Errorf("--chart %q is neither %s nor %s", o.Chart, Bitnami, CloudPirates)
	}
	for _, flag := range [][2]string{{"name", o.Name}, {"class", o.Class}} {
		if flag[1] != "" && flag[1] != shortLabel(flag[1], maxName) {
			return fmt.Errorf("--%s must be a DNS label of at most %d characters that begins with a letter", flag[0], maxName)
		}
	}
	if reservedClass(o.Class) {
		return errors.New("--class cannot be old or end with -old: applications find the previous cluster by such names")
	}
	if o.Version == "" {
		return nil
	}
	version, err := broker.ParseVersion(o.Version)
	if err == nil {
		_, err = broker.CapabilitiesOf(version)
	}
	if err != nil {
		return fmt.Errorf("--rabbitmq-version: %w", err)
	}
	return nil
}

func classify(documents []Document) (in inputs, err error) {
	for _, d := range documents {
		if d.JSON == nil {
			in.confs = append(in.confs, &node{source: d.File, value: d.Conf})
			continue
		}
		root, err := parse(d.File, d.JSON)
		if err != nil {
			return in, err
		}
		kind := root.get("kind").text()
		if kind == "" {
			in.values = merge(in.values, root)
			continue
		}
		name := root.get("metadata.name").text()
		root.rename(kind + " " + strings.TrimPrefix(root.get("metadata.namespace").text()+"/"+name, "/"))
		switch group, _, _ := strings.Cut(root.get("apiVersion").text(), "/"); {
		case kind == "RabbitmqCluster" && len(validation.IsDNS1123Subdomain(name)) > 0:
			return in, fmt.Errorf("%s: a RabbitmqCluster has no metadata.name that is valid in Kubernetes", d.File)
		case kind == "RabbitmqCluster":
			in.clusters = append(in.clusters, root)
		case group == "rabbitmq.com":
			in.topology = append(in.topology, root)
		default:
			in.others = append(in.others, root)
		}
	}
	return in, nil
}

// start reads the clusters. A rabbitmq.conf belongs to the only cluster, or describes one by itself.
func (in inputs) start(options Options) ([]*conversion, error) {
	if count := len(in.clusters) + len(in.releases); count > MaxClusters {
		return nil, fmt.Errorf("the input has %d clusters, and the limit is %d", count, MaxClusters)
	}
	roots := slices.Concat(in.clusters, in.others, in.confs, []*node{in.values})
	for _, r := range in.releases {
		roots = append(roots, r.values)
	}
	known := knownPasswords(roots)
	out, err := in.described(options, known)
	if err != nil {
		return nil, err
	}
	switch {
	case len(out) == 0 && len(in.confs) == 0:
		return nil, fmt.Errorf("the input has no RabbitmqCluster, chart values, rabbitmq.conf, or HelmRelease or Application of a RabbitMQ "+
			"chart: found %s. For a chart that is deployed in another way, pass its values, or its release with --from-cluster", in.otherKinds())
	case len(out) == 0:
		out = append(out, fromConf(in.confs[0].source, options, known))
	case len(out) > 1 && (len(in.confs) > 0 || options.Name != ""):
		return nil, fmt.Errorf("the input has %d clusters, but --name and a rabbitmq.conf apply to one: convert them separately", len(out))
	}
	for _, conf := range in.confs {
		out[0].roots = append(out[0].roots, conf)
		out[0].readConf(conf)
	}
	return out, nil
}

// mostKinds is how many kinds an error lists.
const mostKinds = 10

// otherKinds lists the kinds that describe no cluster. Those of the group rabbitmq.com come first, because one may be a misspelt RabbitmqCluster.
func (in inputs) otherKinds() string {
	var kinds []string
	for _, root := range slices.Concat(in.topology, in.others) {
		if len(kinds) == mostKinds {
			break
		}
		kinds = appendNew(kinds, root.get("kind").text())
	}
	return cmp.Or(printable.Line(strings.Join(kinds, ", ")), "nothing")
}

// described reads the RabbitmqClusters, releases and values.
func (in inputs) described(options Options, known passwords) (out []*conversion, err error) {
	for _, root := range in.clusters {
		out = append(out, fromOperator(root, options, known))
	}
	for _, r := range in.releases {
		c, err := r.convert(options, known)
		if err != nil {
			return nil, err
		}
		out = append(out, c)
	}
	if in.values == nil {
		return out, nil
	}
	c, err := fromChart(in.values, options, known)
	return append(out, c), err
}

// distinct rejects two objects of one name: applying the second would overwrite the first.
func distinct(objects []Manifest) error {
	seen := map[string]bool{}
	for _, o := range objects {
		key := fmt.Sprintf("%s %s/%s", o.GetObjectKind().GroupVersionKind().Kind, cmp.Or(o.GetNamespace(), "default"), o.GetName())
		if seen[key] {
			return fmt.Errorf("two objects of the input would both become %s: remove or rename one", printable.Line(key))
		}
		seen[key] = true
	}
	return nil
}
