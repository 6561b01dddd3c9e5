package convert

import (
	"cmp"
	"path"
	"strings"
)

// fromArgo reads the Helm sources of an Application. Argo CD ignores spec.source if there are spec.sources.
func fromArgo(root *node) (out []*release) {
	sources := root.get("spec.sources").list()
	if len(sources) == 0 {
		sources = []*node{root.get("spec.source")}
	}
	for _, source := range sources {
		if hasAny(source, "chart", "helm") {
			out = append(out, argoSource(root, source))
		}
	}
	return out
}

// argoSource reads one source. Parameters override valuesObject, which replaces values; both override valueFiles.
func argoSource(root, source *node) *release {
	helm, namespace := source.get("helm"), root.get("spec.destination.namespace")
	r := &release{
		root: root, name: cmp.Or(helm.get("releaseName").text(), root.get("metadata.name").text()), namespace: namespace.text(),
		repository: source.get("repoURL").text(), chart: source.get("chart").text(),
	}
	if directory := source.get("path").text(); r.chart == "" {
		r.chart = path.Join(r.repository, directory)
		r.inGit = !strings.HasPrefix(r.repository, "oci://")
	}
	r.carry("the address of the old cluster", helm.get("releaseName"), namespace)
	for _, file := range append(helm.get("valueFiles").list(), helm.get("fileParameters").list()...) {
		if file.text() != "values.yaml" { // the chart's own
			r.unread = append(r.unread, file)
		}
	}
	for _, p := range helm.get("parameters").list() {
		r.settings = append(r.settings,
			helmSetting{path: p.get("name").text(), value: p.get("value").text(), text: p.get("forceString").on(false), from: p})
	}
	if object := helm.get("valuesObject"); object != nil && object.fields != nil {
		r.note(Redundant, first(helm.get("values")), "Argo CD ignores it beside valuesObject")
		r.takeValues(helm, "valuesObject")
	} else {
		r.takeValues(helm, "values")
	}
	return r
}
