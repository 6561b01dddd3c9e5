// Package stored reads manifests as the API server would store them, without one.
package stored

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"sync"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"sigs.k8s.io/yaml"
)

// Schema of a Kind. It must not be changed.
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

// Compiled is a schema in the forms that the API server's libraries take.
type Compiled struct {
	Props      *apiextensions.JSONSchemaProps
	Structural *schema.Structural
}

// compiled has the results of Compile by the identity of their schema. Compiling takes thirty times as long as reading a manifest,
// and each reconcile of a split reads the templates of all its classes.
var compiled sync.Map

// Compile converts the schema, once.
func (s Schema) Compile() (Compiled, error) {
	identity := reflect.ValueOf(s).UnsafePointer()
	if known, found := compiled.Load(identity); found {
		return known.(Compiled), nil
	}

	text, err := json.Marshal(s)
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
	compiled.Store(identity, c)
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
