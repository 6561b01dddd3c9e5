package stored

import (
	"slices"
	"testing"

	"sigs.k8s.io/yaml"
)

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
