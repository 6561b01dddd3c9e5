package convert

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"path"
	"regexp"
	"strings"
)

// fromFlux reads a HelmRelease. Its inline values override those of valuesFrom, except for entries with a targetPath.
func fromFlux(root *node, others []*node) *release {
	spec, home := root.get("spec"), root.get("metadata.namespace").text()
	target, chart := spec.get("targetNamespace").text(), spec.get("chart.spec")
	r := &release{root: root, namespace: cmp.Or(target, home)}
	r.name = cmp.Or(spec.get("releaseName").text(), fluxName(target, root.get("metadata.name").text()))
	reference := first(chart.get("sourceRef"), spec.get("chartRef"))
	kind, name := reference.get("kind").text(), reference.get("name").text()
	address := findObject(others, kind, name, cmp.Or(reference.get("namespace").text(), home)).get("spec.url").text()
	r.chart, r.repository = cmp.Or(chart.get("chart").text(), address, name), cmp.Or(address, name)
	r.inGit = kind == "GitRepository" || kind == "Bucket"
	r.carry("the address of the old cluster", spec.get("releaseName"), spec.get("targetNamespace"))
	for _, file := range append(chart.get("valuesFiles").list(), chart.get("valuesFile")) {
		if file.set() && path.Clean(file.text()) != "values.yaml" {
			r.unread = append(r.unread, file)
		}
	}
	r.note(Action, first(spec.get("postRenderers")), "these patches of the chart's objects are not converted: "+
		"check whether the WorkloadCluster needs the same changes")
	for _, item := range spec.get("valuesFrom").list() {
		r.valuesFrom(item, others)
	}
	r.takeValues(spec, "values")
	return r
}

// fluxName is the default name of a release, shortened as Flux does.
func fluxName(targetNamespace, name string) string {
	const longest, kept = 53, 40
	if name = strings.TrimPrefix(targetNamespace+"-"+name, "-"); len(name) <= longest {
		return name
	}
	return fmt.Sprintf("%s-%x", name[:kept], sha256.Sum256([]byte(name)))[:longest]
}

// keptByChart are the values that a chart copies to its own Secret.
var keptByChart = regexp.MustCompile(`(^|\.)auth\.(password|erlangCookie)$`)

func (r *release) valuesFrom(item *node, others []*node) {
	home, target := r.root.get("metadata.namespace").text(), item.get("targetPath").text()
	kind, name, key := item.get("kind").text(), item.get("name").text(), cmp.Or(item.get("valuesKey").text(), "values.yaml")
	source := findObject(others, kind, name, home)
	text := source.get("data").field(key).text()
	if kind == "Secret" {
		text = secretValue(source, key)
	}
	switch found := text != "" && source.field("sops") == nil; {
	case keptByChart.MatchString(target):
		r.note(Redundant, item, "the chart keeps this value in its own Secret")
	case strings.HasSuffix("."+target, ".auth.username"):
		r.user = origin{kind: strings.ToLower(kind), namespace: home, name: name, key: key}
		r.note(Carried, item, "spec.admin.secretRef")
	case found && target != "":
		r.sources = append(r.sources, source)
		r.settings = append(r.settings, helmSetting{path: target, value: text, from: item})
	case found:
		r.sources = append(r.sources, source)
		r.markRead(item)
		r.parseValues(source.source, key, text)
	case item.get("optional").on(false):
		r.note(Action, item, "these optional values are not in the input: if the %s exists, pass it too, and convert again", kind)
	default:
		r.unread = append(r.unread, item)
	}
}

// findObject is an object of the input, or nil. One without a namespace is in every namespace, as kustomize may add it.
func findObject(objects []*node, kind, name, namespace string) *node {
	for _, object := range objects {
		own := object.get("metadata.namespace").text()
		if object.get("kind").text() == kind && object.get("metadata.name").text() == name && (own == namespace || own == "" || namespace == "") {
			return object
		}
	}
	return nil
}
