package convert

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/base/textfile"
)

// release is a Helm release that a deployment tool describes.
type release struct {
	ledger
	// root is the tool's object, and sources are the ConfigMaps and Secrets of the input that values came from.
	root    *node
	sources []*node
	// name and namespace of the release.
	name, namespace string
	// chart is the name or path of the chart, and repository names where it comes from. inGit: it is a directory of the user's.
	chart, repository string
	inGit             bool
	// layers of values, in the order in which they override each other, and single values that override them all.
	layers   []*node
	settings []helmSetting
	// unread are the fields that refer to values which the input does not have.
	unread []*node
	// user is where the name of the default user is, if it is not in the values.
	user origin
	// values are the result of merging.
	values *node
	// err is why values cannot be read. It matters only for a release of RabbitMQ.
	err error
}

// helmSetting is an argument of Helm's --set.
type helmSetting struct {
	path, value string
	// text: the value is a string whatever it looks like.
	text bool
	from *node
}

// readReleases takes the releases of a RabbitMQ chart out of the other objects. Values files then stand for what a release refers to.
func (in *inputs) readReleases() error {
	for _, root := range slices.Clone(in.others) {
		found := slices.DeleteFunc(releasesOf(root, in.others), func(r *release) bool { return !r.runsRabbitMQ() })
		if len(found) > 0 {
			in.releases = append(in.releases, found...)
			in.others = slices.DeleteFunc(in.others, func(n *node) bool { return n == root })
		}
	}
	if len(in.releases) > 1 && in.values != nil {
		return errors.New("the input has several releases, but values files apply to one: convert them separately")
	}
	for _, r := range in.releases {
		if r.err != nil {
			return fmt.Errorf("%s: %w", printable.Line(r.root.source), r.err)
		}
		r.merge(in.values)
		in.values = nil
	}
	return nil
}

func releasesOf(root *node, others []*node) []*release {
	switch group, _, _ := strings.Cut(root.get("apiVersion").text(), "/"); root.get("kind").text() + "." + group {
	case "HelmRelease.helm.toolkit.fluxcd.io":
		return []*release{fromFlux(root, others)}
	case "Application.argoproj.io":
		return fromArgo(root)
	}
	return nil
}

func (r *release) namedRabbitMQ() bool {
	return strings.HasSuffix("/"+strings.TrimRight(r.chart, "/"), "/rabbitmq")
}

func (r *release) runsRabbitMQ() bool {
	return r.namedRabbitMQ() || slices.ContainsFunc(r.layers, func(values *node) bool {
		nested := subchart(values)
		return hasAny(values, "auth.erlangCookie", "auth.existingErlangSecret", "peerDiscoveryK8sPlugin") ||
			(nested.get("enabled").on(true) && (ofBroker(nested) || hasAny(nested, "auth", "replicaCount", "persistence")))
	})
}

// takeValues moves a map of values, or a string with one in YAML, from the object to the layers.
func (r *release) takeValues(parent *node, key string) {
	switch n := parent.field(key); {
	case n == nil:
		return
	case n.fields != nil:
		r.layers = append(r.layers, n)
	case n.items != nil:
		r.err = fmt.Errorf("%s is not a map of values", n.path)
	default:
		r.parseValues(n.source, n.path, n.text())
	}
	delete(parent.fields, key)
}

// parseValues adds a layer for each document. Its error quotes nothing: the text may hold a password.
func (r *release) parseValues(source, path, text string) {
	documents, err := textfile.Manifests([]byte(text))
	if err != nil {
		r.err = fmt.Errorf("%s is not a map of values in YAML", printable.Line(path))
	}
	for _, d := range documents {
		values, err := parse(source, d.JSON)
		if err != nil {
			r.err = err
			return
		}
		for n := range values.all() {
			n.path = strings.TrimSuffix(path+"."+n.path, ".")
		}
		r.layers = append(r.layers, values)
	}
}

// merge computes the values, on top of the files of the input.
func (r *release) merge(files *node) {
	if r.inGit || !r.namedRabbitMQ() {
		r.unread = append(r.unread, &node{source: r.root.source, path: "(values.yaml of the chart)"})
	}
	for _, n := range r.unread {
		if files == nil {
			r.note(Blocker, n, "these values are not in the input: pass them as a file too, or the ConfigMap or Secret that has them, "+
				"or the output of helm get values --all")
		} else {
			r.note(Action, n, "check that the values files of the input have these values")
		}
	}
	r.values = &node{source: r.root.source, fields: map[string]*node{}}
	for _, layer := range append([]*node{files}, r.layers...) {
		if layer != nil {
			merge(r.values, layer)
		}
	}
	for _, s := range r.settings {
		if r.set(s) {
			r.markRead(s.from)
		} else {
			r.note(Blocker, s.from, "it is not a single value at a path such as a.b[0].c: write it as inline values, and convert again")
		}
	}
	for _, source := range r.sources {
		r.note(Redundant, source, "the values that the release takes from it are converted, so the new cluster does not need it")
	}
}

// markRead accounts for a parameter or an entry of valuesFrom whose values have nodes, and so notes, of their own.
func (r *release) markRead(item *node) {
	for _, key := range []string{"kind", "name", "value", "forceString", "valuesKey", "targetPath", "optional"} {
		if n := item.field(key); n != nil {
			n.noted = true
		}
	}
}

var (
	settingPath = regexp.MustCompile(`^(\.([^.\[\]\\=,]|\\.)+(\[\d{1,2}\])*)+$`)
	settingStep = regexp.MustCompile(`\.((?:[^.\[\]\\]|\\.)+)|\[(\d+)\]`)
	helmInteger = regexp.MustCompile(`^(0|-?[1-9]\d{0,17})$`)
)

// set does what Helm does with --set, and reports whether it could.
func (r *release) set(s helmSetting) bool {
	steps := settingStep.FindAllStringSubmatch("."+s.path, -1)
	list := strings.HasPrefix(s.value, "{") && !strings.HasPrefix(s.value, "{{")
	if !settingPath.MatchString("."+s.path) || len(steps) > maxDepth || list {
		return false
	}
	n := r.values
	path, _, _ := strings.Cut(s.from.path, "[")
	for _, step := range steps {
		path += step[0]
		fresh := &node{source: s.from.source, path: path, key: cmp.Or(strings.ReplaceAll(step[1], `\`, ""), n.key)}
		n.value = nil
		if index, err := strconv.Atoi(step[2]); err == nil {
			for n.fields = nil; len(n.items) <= index; {
				n.items = append(n.items, new(*fresh))
			}
			n = n.items[index]
		} else {
			if n.items = nil; n.fields == nil {
				n.fields = map[string]*node{}
			}
			n.fields[fresh.key] = cmp.Or(n.fields[fresh.key], fresh)
			n = n.fields[fresh.key]
		}
	}
	*n = node{source: s.from.source, path: path, key: n.key, value: s.typed()}
	return true
}

func (s helmSetting) typed() any {
	switch {
	case s.text:
	case s.value == "null":
		return nil
	case s.value == "true" || s.value == "false":
		return s.value == "true"
	case helmInteger.MatchString(s.value):
		return json.Number(s.value)
	}
	return s.value
}

// convert reads the values as those of a chart. The options of the command override what the object specifies.
func (r *release) convert(options Options, known passwords) (*conversion, error) {
	options.Release, options.Namespace = cmp.Or(options.Release, r.name), cmp.Or(r.namespace, options.Namespace)
	if len(validation.IsDNS1123Subdomain(options.Release)) > 0 || len(validation.IsDNS1123Label(cmp.Or(r.namespace, "default"))) > 0 {
		return nil, fmt.Errorf("%s: the name or the namespace of the release is not valid in Kubernetes: if it is a placeholder, "+
			"replace it with its value", printable.Line(r.root.source))
	}
	if r.namedRabbitMQ() && !r.inGit {
		options.ValuesKey = cmp.Or(options.ValuesKey, TopLevel)
	}
	for _, chart := range []Chart{Bitnami, CloudPirates} {
		if r.namedRabbitMQ() && strings.Contains(strings.ToLower(r.repository), string(chart)) {
			options.Chart = cmp.Or(options.Chart, chart)
		}
	}
	c, err := fromChart(r.values, options, known)
	if err != nil {
		return nil, err
	}
	if r.user.kind != "" {
		c.old.user = r.user
	}
	c.deployed, c.notes = true, append(r.notes, c.notes...)
	c.identity(r.root, "the name of the release")
	for _, field := range r.root.get("spec").entries() {
		c.toolFields(field)
	}
	c.roots = append(c.roots, r.root)
	return c, nil
}

// toolFields accounts for the rest of a deployment tool's spec.
func (c *conversion) toolFields(n *node) {
	if n.noted {
		return
	}
	if !n.has(func(each *node) bool { return each.noted }) {
		c.note(Redundant, n, "it configures the deployment tool, not RabbitMQ")
		return
	}
	for _, child := range n.children() {
		c.toolFields(child)
	}
}
