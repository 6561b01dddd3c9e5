// Package stored reads manifests as the API server would store them, without one.
package stored

import (
	"encoding/json"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"sigs.k8s.io/yaml"
)

// Schema of a Kind.
type Schema struct {
	// Tree is the schema as it was decoded.
	Tree map[string]any
	// Compile converts the schema, once. That takes thirty times as long as reading a manifest, and most schemas are only compared.
	Compile func() (Compiled, error)
}

// UnmarshalJSON implements json.Unmarshaler.
func (s *Schema) UnmarshalJSON(text []byte) error {
	var tree map[string]any
	err := json.Unmarshal(text, &tree)
	*s = Schema{Tree: tree, Compile: sync.OnceValues(func() (Compiled, error) { return compile(tree) })}
	return err
}

// SchemaOf reads the schema of a CustomResourceDefinition with one version.
func SchemaOf(definition []byte) (Schema, error) {
	var d struct {
		Spec struct {
			Versions []struct {
				Schema struct {
					OpenAPIV3Schema Schema `json:"openAPIV3Schema"`
				} `json:"schema"`
			} `json:"versions"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal(definition, &d); err != nil {
		return Schema{}, err
	}
	if n := len(d.Spec.Versions); n != 1 {
		return Schema{}, fmt.Errorf("the definition has %d versions, want 1", n)
	}
	return d.Spec.Versions[0].Schema.OpenAPIV3Schema, nil
}

// Compiled is a schema in the forms that the API server's libraries take.
type Compiled struct {
	Props      *apiextensions.JSONSchemaProps
	Structural *schema.Structural
}

func compile(tree map[string]any) (Compiled, error) {
	text, err := json.Marshal(tree)
	if err != nil {
		return Compiled{}, err
	}
	var versioned apiextensionsv1.JSONSchemaProps
	if err := json.Unmarshal(text, &versioned); err != nil {
		return Compiled{}, err
	}
	c := Compiled{Props: &apiextensions.JSONSchemaProps{}}
	if err := apiextensionsv1.Convert_v1_JSONSchemaProps_To_apiextensions_JSONSchemaProps(&versioned, c.Props, nil); err != nil {
		return Compiled{}, err
	}
	if c.Structural, err = schema.NewStructural(c.Props); err != nil {
		return Compiled{}, err
	}
	return c, nil
}

// Into reads a manifest into object, with the defaults of the schema. A field that the Go type does not have is an error.
func (s Schema) Into(manifest []byte, object any) error {
	c, err := s.Compile()
	if err != nil {
		return err
	}
	var value any
	if err := yaml.Unmarshal(manifest, &value); err != nil {
		return err
	}
	defaulting.Default(value, c.Structural)
	full, err := yaml.Marshal(value)
	if err != nil {
		return err
	}
	return yaml.UnmarshalStrict(full, object)
}

// Beyond are the fields that s has and another schema has not, as "spec.tls", sorted. What is below one of them is not named too.
func (s Schema) Beyond(other Schema) []string {
	var out []string
	properties, _ := s.Tree["properties"].(map[string]any)
	theirs, _ := other.Tree["properties"].(map[string]any)
	for name, property := range properties {
		their, has := theirs[name].(map[string]any)
		if !has {
			out = append(out, name)
			continue
		}
		p, _ := property.(map[string]any)
		for _, field := range (Schema{Tree: p}).Beyond(Schema{Tree: their}) {
			out = append(out, name+"."+field)
		}
	}
	for _, of := range []string{"items", "additionalProperties"} {
		if ours, has := s.Tree[of].(map[string]any); has {
			their, _ := other.Tree[of].(map[string]any)
			out = append(out, Schema{Tree: ours}.Beyond(Schema{Tree: their})...)
		}
	}
	slices.Sort(out)
	return out
}
