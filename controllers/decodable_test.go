//go:build api

package controllers_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/test/operator"
)

// doubtfulValues are values, as JSON, that the OpenAPI type of a field admits and its Go type may not decode.
var doubtfulValues = map[reflect.Type][]string{
	reflect.TypeFor[metav1.Duration](): {`"1m"`, `"30s"`, `"1h"`, `"7d"`, `"5"`, `""`, `"1h 5m"`, `"9999999h"`, `"PT1H"`},
	reflect.TypeFor[resource.Quantity](): {`"1Gi"`, `1`, `1.5`, `"1e3"`, `"1e1.5"`, `"1e.5"`, `"1e1."`, `"1GB"`, `"."`,
		`"1e99999999999999999999"`},
	reflect.TypeFor[metav1.Time](): {`"2026-01-02T03:04:05Z"`, `"2026-01-02t03:04:05z"`, `"2026-01-02T03:04:05+99:00"`,
		`"2026-01-02T03:04:05x1Z"`, `"2026-02-30T03:04:05Z"`, `"2026-01-02T25:04:05Z"`},
	reflect.TypeFor[int32]():                {`1`, `100`, `2147483648`, `-2147483649`, `1.5`},
	reflect.TypeFor[intstr.IntOrString]():   {`1`, `"http"`, `2147483648`, `-2147483649`, `1.5`},
	reflect.TypeFor[int64]():                {`1`, `100`, `9223372036854775808`, `1e30`, `1.5`},
	reflect.TypeFor[runtime.RawExtension](): nil, // decodes anything
}

// schemaLeaf is the schema of fields of one Go type, and the path of one of them.
type schemaLeaf struct {
	path   string
	schema map[string]any
	goType reflect.Type
}

// collectLeaves walks a schema together with its Go type. Equal leaves are collected once.
func collectLeaves(t *testing.T, path string, schema map[string]any, goType reflect.Type, into map[string]schemaLeaf) {
	child := func(of map[string]any, key string) map[string]any { m, _ := of[key].(map[string]any); return m }
	if _, leaf := doubtfulValues[goType]; leaf {
		schema = maps.Clone(schema)
		delete(schema, "description")
		delete(schema, "default")
		into[fmt.Sprint(goType, schema)] = schemaLeaf{path, schema, goType}
		return
	}
	if reflect.PointerTo(goType).Implements(reflect.TypeFor[json.Unmarshaler]()) {
		t.Errorf("%s is a %s, which decodes itself: add it to doubtfulValues", path, goType)
	}
	switch goType.Kind() {
	case reflect.Pointer:
		collectLeaves(t, path, schema, goType.Elem(), into)
	case reflect.Slice:
		collectLeaves(t, path+"[]", child(schema, "items"), goType.Elem(), into)
	case reflect.Map:
		collectLeaves(t, path+"{}", child(schema, "additionalProperties"), goType.Elem(), into)
	case reflect.Struct:
		for field := range goType.Fields() {
			switch name, _, _ := strings.Cut(field.Tag.Get("json"), ","); {
			case field.Type == reflect.TypeFor[metav1.ObjectMeta](): // the API server decodes it itself
			case name == "":
				collectLeaves(t, path, schema, field.Type, into)
			default:
				collectLeaves(t, path+"."+name, child(child(schema, "properties"), name), field.Type, into)
			}
		}
	case reflect.String, reflect.Bool, reflect.Float64:
	default:
		t.Errorf("%s is a %s: add it to doubtfulValues", path, goType)
	}
}

// The schema of every field of every Kind becomes a property of one test Kind, so that each is tried without its siblings.
func TestWhateverTheSchemasAdmitDecodes(t *testing.T) {
	t.Parallel()
	found := map[string]schemaLeaf{}
	files, err := filepath.Glob("../config/crd/rabbitmq.warren.dev_*.yaml")
	must(t, err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		var definition struct {
			Spec struct{ Names struct{ Kind string } }
		}
		must(t, yaml.Unmarshal(text, &definition))
		schema, err := stored.SchemaOf(text)
		must(t, err)
		kind := definition.Spec.Names.Kind
		collectLeaves(t, kind, schema.Tree, kube.Scheme().KnownTypes(v1alpha1.GroupVersion)[kind], found)
	}
	leaves, properties := slices.Collect(maps.Values(found)), map[string]any{}
	for i, leaf := range leaves {
		properties[fmt.Sprint("f", i)] = leaf.schema
	}
	text, err := json.Marshal(properties)
	must(t, err)
	must(t, kube.Create(t.Context(), fromJSON(t, `{"apiVersion":"apiextensions.k8s.io/v1","kind":"CustomResourceDefinition",
		"metadata":{"name":"leaves.test.example"},"spec":{"group":"test.example",
		"scope":"Cluster","names":{"kind":"Leaf","plural":"leaves"},
		"versions":[{"name":"v1","served":true,"storage":true,"schema":{"openAPIV3Schema":{"type":"object","properties":%s}}}]}}`, text)))
	const object = `{"apiVersion":"test.example/v1","kind":"Leaf","metadata":{"name":"one"}%s}`
	eventually(t, "the test Kind is served", func() error { return kube.Create(t.Context(), fromJSON(t, object, ""), client.DryRunAll) })
	admitted := map[reflect.Type]bool{}
	for i, leaf := range leaves {
		for _, value := range doubtfulValues[leaf.goType] {
			if kube.Create(t.Context(), fromJSON(t, object, fmt.Sprintf(`,"f%d":%s`, i, value)), client.DryRunAll) != nil {
				continue
			}
			admitted[leaf.goType] = true
			if err := json.Unmarshal([]byte(value), reflect.New(leaf.goType).Interface()); err != nil {
				t.Errorf("%s admits %s, which does not decode: %v", leaf.path, value, err)
			}
		}
	}
	for goType, values := range doubtfulValues {
		if len(values) > 0 && !admitted[goType] {
			t.Errorf("no value of %s was admitted, so nothing is proved", goType)
		}
	}
}

func fromJSON(t *testing.T, format string, arguments ...any) *unstructured.Unstructured {
	t.Helper()
	object := &unstructured.Unstructured{}
	must(t, object.UnmarshalJSON(fmt.Appendf(nil, format, arguments...)))
	return object
}

// policyWithLimits is a QueuePolicy with limits as a user writes them.
func policyWithLimits(t *testing.T, namespace, name, limits string) *unstructured.Unstructured {
	t.Helper()
	return fromJSON(t, `{"apiVersion":%q,"kind":"QueuePolicy","metadata":{"namespace":%q,"name":%q},
		"spec":{"clusterRef":{"name":"absent"},"pattern":"^a","replication":{"mode":"None"},"acceptDataLoss":true,"limits":%s}}`,
		v1alpha1.GroupVersion, namespace, name, limits)
}

func TestDaysAreRejectedWithTheSpellingThatWorks(t *testing.T) {
	t.Parallel()
	namespace := newNamespace(t)
	for limits, says := range map[string]string{
		`{"messageTTL":"7d"}`: "168h", `{"messageTTL":"168h"}`: "", `{"maxLengthBytes":"1e1.5"}`: "maxLengthBytes",
		`{"maxLengthBytes":"1e9"}`: "",
	} {
		check(t, says, kube.Create(t.Context(), policyWithLimits(t, namespace, "typo", limits), client.DryRunAll))
	}
}

// The operator starts with an undecodable object stored, meets another while it runs, and takes both up when they are corrected.
func TestAnUndecodableObjectStopsNoOther(t *testing.T) {
	t.Parallel()
	l := exclusiveLab(t)
	l.undefine(t, "QueuePolicy")
	defer func() {
		l.undefine(t, "QueuePolicy")
		l.define(t, definition(t, "QueuePolicy"), "QueuePolicy")
	}()
	old := definition(t, "QueuePolicy")
	versions, _, err := unstructured.NestedSlice(old.Object, "spec", "versions")
	must(t, err)
	unstructured.RemoveNestedField(versions[0].(map[string]any),
		"schema", "openAPIV3Schema", "properties", "spec", "properties", "limits", "properties", "messageTTL", "x-kubernetes-validations")
	must(t, unstructured.SetNestedSlice(old.Object, versions, "spec", "versions"))
	l.define(t, old, "QueuePolicy")
	l.namespace(t, "typos")
	typo, good := policyWithLimits(t, "typos", "typo", `{"messageTTL":"7d"}`), policyWithLimits(t, "typos", "good", `{"messageTTL":"1h"}`)
	must(t, l.Kube.Create(t.Context(), typo))
	must(t, l.Kube.Create(t.Context(), good))
	l.start(t, operator.Settings{Namespace: "typos"})
	reconciled := func(p *unstructured.Unstructured) {
		eventually(t, p.GetName()+" is reconciled", func() error {
			must(t, l.Kube.Get(t.Context(), client.ObjectKeyFromObject(p), p))
			if seen, _, _ := unstructured.NestedInt64(p.Object, "status", "observedGeneration"); seen != p.GetGeneration() {
				return fmt.Errorf("the status is %v", p.Object["status"])
			}
			return nil
		})
	}
	reported := func(p *unstructured.Unstructured) {
		eventually(t, p.GetName()+" is reported", func() error {
			var events corev1.EventList
			must(t, l.Kube.List(t.Context(), &events,
				client.MatchingFields{"involvedObject.uid": string(p.GetUID()), "reason": "Undecodable"}))
			if len(events.Items) == 0 || !strings.Contains(events.Items[0].Message, `"7d"`) {
				return fmt.Errorf("events are %v", events.Items)
			}
			return nil
		})
	}
	setTTL := func(p *unstructured.Unstructured, ttl string) {
		must(t, l.Kube.Patch(t.Context(), p, client.RawPatch(types.MergePatchType,
			fmt.Appendf(nil, `{"spec":{"limits":{"messageTTL":%q}}}`, ttl))))
	}
	reconciled(good)
	reported(typo)
	setTTL(good, "7d")
	reported(good)
	for _, p := range []*unstructured.Unstructured{typo, good} {
		setTTL(p, "168h")
		reconciled(p)
	}
}
