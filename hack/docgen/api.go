package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const apiIntro = "# API reference\n\nAll Kinds are namespaced and belong to `%s`. `kubectl explain` shows the same descriptions.\n" +
	"Types of Kubernetes itself, such as `Affinity`, are not expanded. A duration is written as `90s` or `168h`.\n"

type definition struct {
	Spec struct {
		Names    struct{ Kind string }
		Versions []struct {
			Schema struct{ OpenAPIV3Schema schema }
		}
	}
}

type schema struct {
	Type, Description             string
	Properties                    map[string]schema
	Items                         *schema
	Required                      []string
	Default                       json.RawMessage
	Enum                          []json.RawMessage
	Minimum, Maximum              *float64
	MinItems, MaxItems, MaxLength *float64
	Validations                   []struct{ Message string } `json:"x-kubernetes-validations"`
}

func apiPage(crdDir string) (string, error) {
	scheme := runtime.NewScheme()
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return "", err
	}
	paths, err := filepath.Glob(filepath.Join(crdDir, v1alpha1.GroupVersion.Group+"_*.yaml"))
	if err != nil {
		return "", err
	}
	page := fmt.Sprintf(apiIntro, v1alpha1.GroupVersion)
	for _, path := range slices.Backward(paths) { // WorkloadCluster first
		text, err := os.ReadFile(path)
		if err != nil {
			return "", err
		}
		var crd definition
		if err := yaml.Unmarshal(text, &crd); err != nil {
			return "", fmt.Errorf("%s: %w", path, err)
		}
		kind := crd.Spec.Names.Kind
		goType, known := scheme.KnownTypes(v1alpha1.GroupVersion)[kind]
		if !known || len(crd.Spec.Versions) != 1 {
			return "", fmt.Errorf("%s: want one version of a Kind of %s", path, v1alpha1.GroupVersion)
		}
		page += kindSection(kind, crd.Spec.Versions[0].Schema.OpenAPIV3Schema, goType)
	}
	return page, nil
}

func kindSection(kind string, root schema, goType reflect.Type) string {
	text := fmt.Sprintf("\n## %s\n\n%s\n", kind, plain(root.Description))
	for _, part := range []string{"spec", "status"} {
		s := root.Properties[part]
		text += fmt.Sprintf("\n### %s %s\n\n", kind, part)
		if rules := s.rules(); len(rules) > 0 {
			text += "Validation:\n\n- " + strings.Join(rules, "\n- ") + "\n\n"
		}
		text += tableHead("Field and type", "Description") + fieldRows("", s, fieldTypes(goType)[part])
	}
	return text
}

// fieldRows has a row for each field below s. The Go type tells Warren's own structs from those of Kubernetes.
func fieldRows(prefix string, s schema, goType reflect.Type) string {
	var rows strings.Builder
	types := fieldTypes(goType)
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		field, path := s.Properties[name], prefix+name
		element, suffix := field, ""
		if field.Items != nil {
			element, suffix = *field.Items, "[]"
		}
		typeName, own := describeType(element, types[name])
		// The default at the end of a description is for kubectl explain, and facts has it too.
		description := plain(strings.TrimSuffix(field.Description, " Default: "+strings.Trim(string(field.Default), `"`)+"."))
		if facts := field.facts(slices.Contains(s.Required, name)); len(facts) > 0 {
			description = strings.TrimPrefix(description+"<br>"+strings.Join(facts, " "), "<br>")
		}
		rows.WriteString(row(codes(path)+"<br>"+plain(typeName+suffix), description))
		if own {
			rows.WriteString(fieldRows(path+suffix+".", element, types[name]))
		}
	}
	return rows.String()
}

func describeType(s schema, goType reflect.Type) (name string, own bool) {
	switch {
	case goType.Kind() == reflect.Map:
		return "map", false
	case goType.Kind() != reflect.Struct:
		return s.Type, false
	case goType.PkgPath() == reflect.TypeFor[v1alpha1.WorkloadCluster]().PkgPath():
		return "object", true
	}
	return goType.Name(), false
}

// fieldTypes maps the JSON names of a struct's fields to their types, without pointers and slices.
func fieldTypes(goType reflect.Type) map[string]reflect.Type {
	types := map[string]reflect.Type{}
	for field := range goType.Fields() {
		t := field.Type
		for t.Kind() == reflect.Pointer || t.Kind() == reflect.Slice {
			t = t.Elem()
		}
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" && field.Anonymous && t != reflect.TypeFor[metav1.TypeMeta]() {
			maps.Copy(types, fieldTypes(t))
		}
		types[name] = t
	}
	return types
}

// facts are the constraints of a field, as sentences.
func (s schema) facts(required bool) []string {
	var facts []string
	if required {
		facts = append(facts, "**Required.**")
	}
	if value := string(s.Default); value != "" && value != "{}" {
		facts = append(facts, "Default: "+codes(strings.Trim(value, `"`))+".")
	}
	if len(s.Enum) > 0 {
		var values []string
		for _, value := range s.Enum {
			values = append(values, strings.Trim(string(value), `"`))
		}
		facts = append(facts, "Values: "+codes(values...)+".")
	}
	for i, bound := range []*float64{s.Minimum, s.Maximum, s.MinItems, s.MaxItems, s.MaxLength} {
		if bound != nil && *bound != math.MinInt32 && *bound != math.MaxInt32 {
			label := []string{"Minimum", "Maximum", "Minimum items", "Maximum items", "Maximum length"}[i]
			facts = append(facts, fmt.Sprintf("%s: %.15g.", label, *bound))
		}
	}
	for _, rule := range s.rules() {
		facts = append(facts, "Rule: "+rule+".")
	}
	if s.Items != nil {
		facts = append(facts, s.Items.facts(false)...)
	}
	return facts
}

// rules are the messages of the CEL rules, except the one that every duration has.
func (s schema) rules() []string {
	var rules []string
	for _, validation := range s.Validations {
		if validation.Message != "" && !strings.HasPrefix(validation.Message, "a duration has the units") {
			rules = append(rules, plain(validation.Message))
		}
	}
	return rules
}
