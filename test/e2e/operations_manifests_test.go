//go:build e2e && (!suite || suite_operations_long)

package e2e_test

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// specFields is a part of a manifest. It is untyped so that an apply sends only the fields that its author wrote.
type specFields = map[string]any

// The clusters of a QueuePolicy or a WorkloadUser.
const (
	onSource      = `clusterRef: {name: source}`
	onAllClusters = `{clusterRef: null, clusterSelector: {workloadClass: shop}}`
)

func parseFields(t *testing.T, text string) specFields {
	t.Helper()
	var parsed specFields
	succeed(t, yaml.Unmarshal([]byte(text), &parsed))
	return parsed
}

// apply edits the manifest of KIND/NAME, and applies all of it. Each edit replaces fields of the spec, or removes them with null.
func (d *dayTwo) apply(t *testing.T, object string, edits ...string) {
	t.Helper()
	spec := specFields{}
	maps.Copy(spec, d.manifests[object])
	for _, edit := range edits {
		maps.Copy(spec, parseFields(t, edit))
	}
	maps.DeleteFunc(spec, func(_ string, value any) bool { return value == nil })

	d.manifests[object] = spec
	applyClientSide(t, object, spec)
}

// applyWithTwin also applies the edit to a second object, which names the control.
func (d *dayTwo) applyWithTwin(t *testing.T, object, clusters, edit string) {
	t.Helper()
	d.apply(t, object, clusters, edit)
	d.apply(t, object+"-control", `clusterRef: {name: control}`, edit)
}

func (d *dayTwo) applyLayout(t *testing.T) {
	t.Helper()
	applyClientSide(t, "ClusterSplit/shop", d.layout)
}

// applyClientSide applies a manifest as Argo CD does by default.
func applyClientSide[Spec specFields | v1alpha1.ClusterSplitSpec](t *testing.T, object string, spec Spec) {
	t.Helper()
	kind, name, _ := strings.Cut(object, "/")
	manifest, err := json.Marshal(specFields{
		"apiVersion": v1alpha1.GroupVersion.String(),
		"kind":       kind,
		"metadata":   specFields{"name": name},
		"spec":       spec,
	})
	succeed(t, err)

	file := filepath.Join(t.TempDir(), "manifest.json")
	succeed(t, os.WriteFile(file, manifest, 0o600))
	kubectlIn(t, dayTwoNamespace, "apply", "-f", file)
}

// pruneInForeground deletes objects as Argo CD does by default.
func pruneInForeground(t *testing.T, objects ...string) {
	t.Helper()
	args := []string{"delete", "--cascade=foreground", "--timeout=" + rollsWithin.String()}
	kubectlIn(t, dayTwoNamespace, append(args, objects...)...)
}
