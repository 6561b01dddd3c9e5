//go:build api

package controllers_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/internal/move/split/splittest"
	"github.com/warren-mq/warren/internal/move/split/suggest"
)

func TestTheAPIServerAcceptsASuggestedClusterSplit(t *testing.T) {
	t.Parallel()
	suggestion, err := suggest.Make(suggest.Input{Source: splittest.ExampleInput().Source, MaxClasses: 4})
	must(t, err)
	var object unstructured.Unstructured
	must(t, yaml.Unmarshal(suggestion.Manifest(), &object))
	object.SetNamespace(newNamespace(t))
	must(t, kube.Create(t.Context(), &object, client.DryRunAll, client.FieldValidation("Strict")))
}
