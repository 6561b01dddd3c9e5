// Package stored reads manifests as the API server would store them, without one.
package stored

import (
	"fmt"
	"slices"

	"sigs.k8s.io/yaml"
)

// Schema of a Kind.
type Schema map[string]any

// SchemaOf reads the schema of a CustomResourceDefinition with one version.
func SchemaOf(definition []byte) (Schema, error) {
	var d struct {
		Spec struct {
			Versions []struct {
				Schema struct {
					OpenAPIV3Schema map[string]any `json:"openAPIV3Schema"`
				} `json:"schema"`
			} `json:"versions"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal(definition, &d); err != nil {
		return nil, err
	}
	if n := len(d.Spec.Versions); n != 1 {
		return nil, fmt.Errorf("the definition has %d versions, want 1", n)
	}
	return d.Spec.Versions[0].Schema.OpenAPIV3Schema, nil
}

// Into reads a manifest into object, with the defaults of the schema. A field that the Go type does not have is an error.
func (s Schema) Into(manifest []byte, object any) error {
	var value any
	if err := yaml.Unmarshal(manifest, &value); err != nil {
		return err
	}
	setDefaults(value, s)
	full, err := yaml.Marshal(value)
	if err != nil {
		return err
	}
	return yaml.UnmarshalStrict(full, object)
}

// Beyond are the fields that s has and another schema has not, as "spec.tls", sorted. What is below one of them is not named too.
func (s Schema) Beyond(other Schema) []string {
	var out []string
	properties, _ := s["properties"].(map[string]any)
	theirs, _ := other["properties"].(map[string]any)
	for name, property := range properties {
		their, has := theirs[name].(map[string]any)
		if !has {
			out = append(out, name)
			continue
		}
		p, _ := property.(map[string]any)
		for _, field := range Schema(p).Beyond(their) {
			out = append(out, name+"."+field)
		}
	}
	for _, of := range []string{"items", "additionalProperties"} {
		if ours, has := s[of].(map[string]any); has {
			their, _ := other[of].(map[string]any)
			out = append(out, Schema(ours).Beyond(their)...)
		}
	}
	slices.Sort(out)
	return out
}

// setDefaults sets what is absent, parents before children, as structural schemas do.
func setDefaults(value any, schema map[string]any) {
	switch v := value.(type) {
	case map[string]any:
		properties, _ := schema["properties"].(map[string]any)
		for name, property := range properties {
			p, _ := property.(map[string]any)
			if byDefault, has := p["default"]; has && v[name] == nil {
				v[name] = clone(byDefault)
			}
			setDefaults(v[name], p)
		}
	case []any:
		items, _ := schema["items"].(map[string]any)
		for _, item := range v {
			setDefaults(item, items)
		}
	}
}

func clone(value any) any {
	switch v := value.(type) {
	case map[string]any:
		out := make(map[string]any, len(v))
		for key, item := range v {
			out[key] = clone(item)
		}
		return out
	case []any:
		out := make([]any, len(v))
		for i := range v {
			out[i] = clone(v[i])
		}
		return out
	}
	return value
}
