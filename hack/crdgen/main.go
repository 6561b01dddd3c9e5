// Command crdgen tightens the CustomResourceDefinitions that controller-gen has written, so that the API server admits only values
// that the Go types can decode. Markers cannot do this: they do not reach the fields of embedded Kubernetes types.
// It also gives every Kind a default status, and prepares the descriptions for kubectl explain.
package main

import (
	"errors"
	"fmt"
	"math"
	"os"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const (
	// quantityPattern allows an exponent of two digits at most: a fraction does not parse, and a long one takes minutes to compare.
	quantityPattern = `^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?[0-9]{1,2}))?$`
	timePattern     = `^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(\.[0-9]+)?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$`
	// durationRule fails with an error, and so with its message, when Go cannot parse the value.
	durationRule    = "duration(self) == duration(self)"
	durationMessage = "a duration has the units h, m, s or ms, and there is none for days: write 168h for 7 days"
)

// node is an object of a YAML document.
type node = map[string]any

func main() {
	for _, path := range os.Args[1:] {
		if err := rewrite(path); err != nil {
			fmt.Fprintf(os.Stderr, "crdgen: %s: %v\n", path, err)
			os.Exit(1)
		}
	}
}

func rewrite(path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var definition node
	if err := yaml.Unmarshal(text, &definition); err != nil {
		return err
	}
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return err
	}
	kind, _ := child(definition, "spec", "names")["kind"].(string)
	versions, _ := child(definition, "spec")["versions"].([]any)
	goType, known := scheme.KnownTypes(v1alpha1.GroupVersion)[kind]
	if !known || len(versions) != 1 {
		return fmt.Errorf("want one version of a Kind of %s, got %d of %q", v1alpha1.GroupVersion, len(versions), kind)
	}
	version, _ := versions[0].(node)
	tighten(child(version, "schema", "openAPIV3Schema"), goType)
	describe(child(version, "schema", "openAPIV3Schema"))
	if err := defaultStatus(child(version, "schema", "openAPIV3Schema", "properties", "status")); err != nil {
		return err
	}
	if text, err = yaml.Marshal(definition); err != nil {
		return err
	}
	return os.WriteFile(path, append([]byte("---\n"), text...), 0o644)
}

// defaultStatus gives an object status.observedGeneration 0 from its creation. kstatus takes an object without that field for healthy.
func defaultStatus(status node) error {
	if child(status, "properties", "observedGeneration") == nil {
		return errors.New("every Kind needs status.observedGeneration")
	}
	status["default"] = node{"observedGeneration": 0}
	return nil
}

// child is the object under the keys; nil if there is none.
func child(parent node, keys ...string) node {
	for _, key := range keys {
		parent, _ = parent[key].(node)
	}
	return parent
}

// tighten walks a schema together with the Go type that it describes.
func tighten(schema node, t reflect.Type) {
	switch {
	case schema == nil:
	case t == reflect.TypeFor[resource.Quantity]():
		schema["pattern"] = quantityPattern
	case t == reflect.TypeFor[metav1.Time]():
		schema["pattern"] = timePattern
	case t == reflect.TypeFor[metav1.Duration]():
		addDurationRule(schema)
	case t.Kind() == reflect.Int32, t == reflect.TypeFor[intstr.IntOrString](): // older API servers ignore the format int32
		setDefault(schema, "minimum", math.MinInt32)
		setDefault(schema, "maximum", math.MaxInt32)
	case t.Kind() == reflect.Pointer:
		tighten(schema, t.Elem())
	case t.Kind() == reflect.Slice:
		tighten(child(schema, "items"), t.Elem())
	case t.Kind() == reflect.Map:
		tighten(child(schema, "additionalProperties"), t.Elem())
	case t.Kind() == reflect.Struct:
		tightenFields(schema, t)
	}
}

func tightenFields(schema node, t reflect.Type) {
	for field := range t.Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" && field.Anonymous {
			tighten(schema, field.Type)
			continue
		}
		tighten(child(schema, "properties", name), field.Type)
	}
}

func addDurationRule(schema node) {
	const key = "x-kubernetes-validations"
	rules, _ := schema[key].([]any)
	if !slices.ContainsFunc(rules, func(rule any) bool { return rule.(node)["rule"] == durationRule }) {
		schema[key] = append(rules, node{"rule": durationRule, "message": durationMessage})
	}
}

func setDefault(schema node, key string, value int) {
	if _, set := schema[key]; !set {
		schema[key] = value
	}
}
