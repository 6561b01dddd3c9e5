package observe

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/discovery"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/kube/stored"
)

// Kinds of Warren's whose objects can be read. Of the others the API server has no CustomResourceDefinition, or one of another version: what
// there is of them is unknown, and may be there again with the definition.
type Kinds struct{ names sync.Map }

// ErrNotServed is no error for who can do without the objects of a Kind.
var ErrNotServed = errors.New("its CustomResourceDefinition is missing")

// Add a Kind that has an informer, with the indexes that are asked for.
func (k *Kinds) Add(kind string) { k.names.Store(kind, true) }

// Has tells whether the objects of a Kind can be read. Those of all Kinds can where nobody looks.
func (k *Kinds) Has(kind string) bool {
	if k == nil {
		return true
	}
	_, has := k.names.Load(kind)
	return has
}

// Served are the Kinds of Warren's that the API server has.
func Served(ctx context.Context, api discovery.ServerResourcesInterfaceWithContext) (map[string]bool, error) {
	list, err := api.ServerResourcesForGroupVersionWithContext(ctx, v1alpha1.GroupVersion.String())
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("discover the Kinds of %s: %w", v1alpha1.GroupVersion, err)
	}
	served := map[string]bool{}
	for _, resource := range list.APIResources {
		served[resource.Kind] = true
	}
	return served, nil
}

// Dropped are the fields of these schemas that the API server would drop, by Kind: its CustomResourceDefinition is older.
func Dropped(ctx context.Context, api discovery.OpenAPIV3SchemaInterfaceWithContext, schemas map[string]stored.Schema) (map[string][]string, error) {
	paths, err := api.OpenAPIV3WithContext(ctx).PathsWithContext(ctx)
	if err != nil {
		return nil, err
	}
	path, has := paths["apis/"+v1alpha1.GroupVersion.String()]
	if !has {
		return nil, nil
	}
	text, err := path.SchemaWithContext(ctx, "application/json")
	if err != nil {
		return nil, err
	}
	var served struct {
		Components struct {
			Schemas map[string]stored.Schema `json:"schemas"`
		} `json:"components"`
	}
	if err := json.Unmarshal(text, &served); err != nil {
		return nil, err
	}
	dropped := map[string][]string{}
	for name, schema := range served.Components.Schemas {
		kind := name[strings.LastIndexByte(name, '.')+1:]
		if fields := schemas[kind].Beyond(schema); len(fields) > 0 {
			dropped[kind] = fields
		}
	}
	return dropped, nil
}
