package stored

import (
	"encoding/json"
	"slices"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestIntoSetsDefaults(t *testing.T) {
	const properties = `
properties:
  absent: {default: {}, properties: {child: {default: 1}}}
  empty: {default: a}
  set: {default: true}
  list: {items: {properties: {b: {default: 2}}}}
  map: {additionalProperties: {properties: {c: {default: 3}}}}`
	var s Schema
	if err := yaml.Unmarshal([]byte(properties), &s); err != nil {
		t.Fatal(err)
	}
	var got json.RawMessage
	err := s.Into([]byte("{empty: null, set: false, list: [{}], map: {key: {}}}"), &got)
	const want = `{"absent":{"child":1},"empty":"a","list":[{"b":2}],"map":{"key":{"c":3}},"set":false}`
	if err != nil || string(got) != want {
		t.Errorf("got %s, %v", got, err)
	}
}

func TestBeyond(t *testing.T) {
	const ours = `
properties:
  spec: {properties: {a: {type: string}, list: {items: {properties: {b: {type: string}, c: {type: string}}}}, map: {additionalProperties: {properties: {d: {type: string}}}}}}
  status: {properties: {e: {properties: {f: {type: string}}}}}`
	const theirs = `
properties:
  spec: {properties: {a: {type: string}, list: {items: {properties: {b: {type: string}}}}, map: {additionalProperties: {properties: {}}}, more: {type: string}}}
  status: {properties: {}}`
	var s, other Schema
	if err := yaml.Unmarshal([]byte(ours), &s); err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal([]byte(theirs), &other); err != nil {
		t.Fatal(err)
	}
	if got := s.Beyond(other); !slices.Equal(got, []string{"spec.list.c", "spec.map.d", "status.e"}) {
		t.Errorf("beyond are %v", got)
	}
	if got := s.Beyond(s); len(got) > 0 {
		t.Errorf("beyond itself are %v", got)
	}
}
