package golden

import (
	"os"
	"sync"
	"testing"

	"github.com/warren-mq/warren/internal/kube/stored"
)

// Stored reads a manifest into object as the API server would store it: with the defaults of the schema in the
// CustomResourceDefinition at crd. A field that the Go type does not have is an error.
func Stored(t testing.TB, manifest []byte, crd string, object any) {
	t.Helper()
	schema, err := schemaOf(crd)
	if err == nil {
		err = schema.Into(manifest, object)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// schemas that were read, by file: reading one takes far longer than using it.
var schemas sync.Map

func schemaOf(crd string) (stored.Schema, error) {
	if schema, ok := schemas.Load(crd); ok {
		return schema.(stored.Schema), nil
	}
	text, err := os.ReadFile(crd)
	if err != nil {
		return stored.Schema{}, err
	}
	schema, err := stored.SchemaOf(text)
	if err != nil {
		return stored.Schema{}, err
	}
	schemas.Store(crd, schema)
	return schema, nil
}
