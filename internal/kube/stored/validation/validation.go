// Package validation checks a manifest against its CustomResourceDefinition with the API server's own validators.
package validation

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/cel"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/defaulting"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/listtype"
	"k8s.io/apiextensions-apiserver/pkg/apiserver/schema/pruning"
	openapi "k8s.io/apiextensions-apiserver/pkg/apiserver/validation"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utiljson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"
	celconfig "k8s.io/apiserver/pkg/apis/cel"

	"github.com/warren-mq/warren/internal/kube/stored"
)

// maxFaults is how many faults an error lists.
const maxFaults = 20

// Validator checks the manifests of one Kind.
type Validator struct {
	structural *schema.Structural
	openAPI    openapi.SchemaValidator
	rules      *cel.Validator
}

// New compiles a schema and its CEL rules.
func New(s stored.Schema) (*Validator, error) {
	compiled, err := s.Compile()
	if err != nil {
		return nil, err
	}
	v := &Validator{structural: compiled.Structural}
	v.rules = cel.NewValidator(v.structural, true, celconfig.PerCallLimit)
	v.openAPI, _, err = openapi.NewSchemaValidator(compiled.Props)
	return v, err
}

// Decode reads a JSON manifest into object as the API server would create it: with defaults and without status. If the API server
// would reject it, the error has one line for each fault.
func (v *Validator) Decode(ctx context.Context, manifest []byte, object any) error {
	var value map[string]any
	if err := utiljson.Unmarshal(manifest, &value); err != nil {
		return err
	}
	delete(value, "status")
	var faults []string
	for _, path := range pruning.PruneWithOptions(value, v.structural, true, schema.UnknownFieldPathOptions{TrackUnknownFieldPaths: true}) {
		faults = append(faults, fmt.Sprintf("unknown field %q", path))
	}
	defaulting.PruneNonNullableNullsWithoutDefaults(value, v.structural)
	defaulting.Default(value, v.structural)
	var invalid []string
	for _, fault := range v.check(ctx, value) {
		invalid = append(invalid, strings.TrimPrefix(fault.Error(), "<nil>: "))
	}
	slices.Sort(invalid)
	if faults = append(faults, invalid...); len(faults) > maxFaults {
		faults = append(faults[:maxFaults], fmt.Sprintf("and %d more", len(faults)-maxFaults))
	}
	if len(faults) > 0 {
		return errors.New(strings.Join(faults, "\n"))
	}
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, object)
}

func (v *Validator) check(ctx context.Context, value map[string]any) field.ErrorList {
	faults := openapi.ValidateCustomResource(nil, value, v.openAPI)
	faults = append(faults, listtype.ValidateListSetsAndMaps(nil, v.structural, value)...)
	path := field.NewPath("metadata", "name")
	manifest := &unstructured.Unstructured{Object: value}
	if name := cmp.Or(manifest.GetName(), manifest.GetGenerateName()); name == "" {
		faults = append(faults, field.Required(path, ""))
	} else {
		for _, message := range apivalidation.NameIsDNSSubdomain(name, manifest.GetName() == "") {
			faults = append(faults, field.Invalid(path, name, message))
		}
	}
	if len(faults) > 0 {
		return faults // the rules assume the types and required fields of the schema
	}
	faults, _ = v.rules.Validate(ctx, nil, v.structural, value, nil, celconfig.RuntimeCELCostBudget)
	return faults
}
