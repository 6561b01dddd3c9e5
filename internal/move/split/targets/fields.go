package targets

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// fields is a JSON object.
type fields = map[string]any

// keyedLists are the lists of a spec that are merged item by item, because Warren adds items to them. Any other list is one value.
var keyedLists = []string{"config", "plugins"}

// fieldsOf returns a spec with its keyedLists as objects. Quantities and durations have their canonical form.
func fieldsOf(spec v1alpha1.WorkloadClusterSpec) (fields, error) {
	var out fields
	if err := recode(spec, &out); err != nil {
		return nil, err
	}

	for _, name := range keyedLists {
		items, _ := out[name].([]any)
		byKey := fields{}
		for _, item := range items {
			byKey[keyOf(item)] = item
		}
		out[name] = byKey
	}
	return out, nil
}

// keyOf returns the key of a config line, or the name of a plugin.
func keyOf(item any) string {
	if line, isLine := item.(fields); isLine {
		item = line["key"]
	}
	key, _ := item.(string)
	return key
}

// specOf reverses fieldsOf. Items keep the order that they have in the previous spec, so that an unchanged list is not written.
func specOf(merged fields, previous v1alpha1.WorkloadClusterSpec) (spec v1alpha1.WorkloadClusterSpec, err error) {
	var before fields
	if err := recode(previous, &before); err != nil {
		return spec, err
	}

	merged = maps.Clone(merged)
	for _, name := range keyedLists {
		byKey, _ := merged[name].(fields)
		order, _ := before[name].([]any)
		merged[name] = listOf(byKey, order)
	}

	err = recode(merged, &spec)
	return spec, err
}

func listOf(byKey fields, order []any) (items []any) {
	left := maps.Clone(byKey)
	for _, previous := range order {
		if item := left[keyOf(previous)]; item != nil {
			items = append(items, item)
			delete(left, keyOf(previous))
		}
	}

	for _, key := range keysOf(left) {
		items = append(items, left[key])
	}
	return items
}

// keysOf returns the sorted keys of some objects together.
func keysOf(objects ...fields) []string {
	all := fields{}
	for _, object := range objects {
		maps.Copy(all, object)
	}
	return slices.Sorted(maps.Keys(all))
}

func recode(from, into any) error {
	text, err := json.Marshal(from)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// manifests are the paths of the fields that applied manifests of a cluster set. A GitOps tool would revert a change of one.
type manifests map[string]bool

func manifestsOf(c *v1alpha1.WorkloadCluster) manifests {
	set := manifests{}

	var clientSide fields
	if json.Unmarshal([]byte(c.Annotations[corev1.LastAppliedConfigAnnotation]), &clientSide) == nil {
		set.addManifest("spec", clientSide["spec"])
	}

	for _, entry := range c.ManagedFields {
		var owned fields
		if entry.Operation == metav1.ManagedFieldsOperationApply && recode(entry.FieldsV1, &owned) == nil {
			set.addOwned("spec", owned["f:spec"])
		}
	}
	return set
}

// everyItem ends the path of a list that a client-side apply replaces whole.
const everyItem = ".*"

func (m manifests) addManifest(path string, value any) {
	m[path] = true

	switch value := value.(type) {
	case []any:
		m[path+everyItem] = true
	case fields:
		for key, child := range value {
			m.addManifest(path+"."+key, child)
		}
	}
}

// addOwned adds a part of managedFields. Its keys are f:NAME for a field, and k:JSON or v:JSON for an item of a list.
func (m manifests) addOwned(path string, value any) {
	m[path] = true

	children, _ := value.(fields)
	for key, child := range children {
		kind, name, _ := strings.Cut(key, ":")
		var item any
		if kind != "f" && json.Unmarshal([]byte(name), &item) == nil {
			name = keyOf(item)
		}
		m.addOwned(path+"."+name, child)
	}
}

// set reports whether a manifest sets a field, or the whole list that it is in.
func (m manifests) set(path string) bool {
	inWholeList := func(list string) bool { return m["spec."+list+everyItem] && strings.HasPrefix(path, "spec."+list+".") }
	return m[path] || slices.ContainsFunc(keyedLists, inWholeList)
}
