package targets

import (
	"encoding/json"
	"errors"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/internal/move/split"
)

// applied is the value of AnnotationAppliedTemplate.
type applied struct {
	// Spec is the template as the user wrote it. It gets its defaults only when it is compared, so a release of Warren with other defaults
	// sees no edit.
	Spec json.RawMessage `json:"spec"`
	// Conflicts are the fields whose edit was not applied, by path, with the value that the template had before.
	Conflicts fields `json:"conflicts,omitempty"`
	// Network are the rules that the cluster has inherited.
	Network *rules `json:"network,omitempty"`
}

// Result is what a template means for its cluster.
type Result struct {
	// Cluster has the next spec and annotations.
	Cluster *v1alpha1.WorkloadCluster
	// Changed are the paths of the fields that follow an edit of the template, and Conflicts of those that cannot. Kept are the other
	// fields in which the cluster differs from the template.
	Changed, Conflicts, Kept []string
}

// RecordTemplate gives a new cluster the network rules of its origin, which may be nil, and annotates it with them and with the template
// of its class.
func RecordTemplate(c *v1alpha1.WorkloadCluster, class v1alpha1.SplitClass, origin *v1alpha1.WorkloadCluster) error {
	template := class.Target.Template.Spec.Raw
	network := nextRules(c, origin, rules{})
	network.inheritInto(&c.Spec, template)
	return annotate(c, v1alpha1.AnnotationAppliedTemplate, applied{Spec: template, Network: &network})
}

// appliedTo returns the recorded template. A cluster of an earlier release has none, and takes the present one as applied.
func appliedTo(c *v1alpha1.WorkloadCluster, class v1alpha1.SplitClass) applied {
	var last applied
	if json.Unmarshal([]byte(c.Annotations[v1alpha1.AnnotationAppliedTemplate]), &last) != nil || !strings.HasPrefix(string(last.Spec), "{") {
		last = applied{Spec: class.Target.Template.Spec.Raw}
	}
	last.Network = new(recordedRules(c, last.Network))
	return last
}

// Pending reports whether the template of a class, or a network rule of its origin, has an edit that has not reached its cluster.
func Pending(c *v1alpha1.WorkloadCluster, class v1alpha1.SplitClass, origin *v1alpha1.WorkloadCluster) bool {
	last := appliedTo(c, class)
	if !equality.Semantic.DeepEqual(nextRules(c, origin, *last.Network), *last.Network) {
		return true
	}

	var before, now fields
	err := errors.Join(json.Unmarshal(last.Spec, &before), json.Unmarshal(class.Target.Template.Spec.Raw, &now))
	return err != nil || len(last.Conflicts) > 0 || !reflect.DeepEqual(before, now)
}

// Apply applies the edits of a class's template, and of the network rules of its origin, to a copy of its cluster. Without an origin,
// the cluster keeps the rules that it has inherited. An error rejects all edits.
func Apply(c *v1alpha1.WorkloadCluster, class v1alpha1.SplitClass, origin *v1alpha1.WorkloadCluster, schema stored.Schema) (Result, error) {
	last := appliedTo(c, class)
	template := class.Target.Template.Spec.Raw
	network := nextRules(c, origin, *last.Network)

	want, err := templateFields(class.Name, template, network, schema)
	if err != nil {
		return Result{}, err
	}
	base, baseErr := templateFields(class.Name, last.Spec, *last.Network, schema)
	live, liveErr := fieldsOf(c.Spec)
	needs := desired.NeedsOf(c)
	added, addedErr := fieldsOf(v1alpha1.WorkloadClusterSpec{Config: needs.Config, Plugins: needs.Plugins})
	if err := errors.Join(baseErr, liveErr, addedErr); err != nil {
		return Result{}, err
	}

	neededPaths := shareAdditions(added, base, want, live)
	m := merge{manifests: manifestsOf(c), earlier: last.Conflicts, conflicts: fields{}}
	merged := m.object("spec", base, want, live)

	out := Result{Cluster: c.DeepCopy(), Changed: m.changed, Conflicts: keysOf(m.conflicts)}
	out.Kept = slices.DeleteFunc(m.kept, func(path string) bool { return slices.Contains(neededPaths, path) })
	if len(m.changed) > 0 {
		out.Cluster.Spec, err = specOf(merged, c.Spec)
		if err != nil {
			return Result{}, err
		}
		if faults := desired.NewFaults(withNeeds(c), withNeeds(out.Cluster)); len(faults) > 0 {
			return Result{}, errors.New(strings.Join(faults, "; "))
		}
	}

	err = annotate(out.Cluster, v1alpha1.AnnotationAppliedTemplate, applied{Spec: template, Conflicts: m.conflicts, Network: &network})
	return out, err
}

// shareAdditions keeps the items that Warren has added from counting as direct edits: those that the template now sets are put into base.
// It returns the paths of all of them.
func shareAdditions(added, base, want, live fields) (paths []string) {
	for _, list := range keyedLists {
		items := func(spec fields) fields { return spec[list].(fields) }

		for key, item := range items(added) {
			paths = append(paths, "spec."+list+"."+key)

			newInTemplate := items(base)[key] == nil && items(want)[key] != nil
			if newInTemplate && items(live)[key] != nil {
				items(base)[key] = item
			}
		}
	}
	return paths
}

func withNeeds(c *v1alpha1.WorkloadCluster) *v1alpha1.WorkloadCluster {
	c = c.DeepCopy()
	desired.AddNeeds(c)
	return c
}

// templateFields returns a template with the inherited network rules, and with its defaults.
func templateFields(class string, spec []byte, network rules, schema stored.Schema) (fields, error) {
	template := &v1alpha1.ClusterTemplate{}
	template.Spec.Raw = spec
	manifest, err := split.Manifest("", "", v1alpha1.SplitClass{Name: class, Target: v1alpha1.SplitTarget{Template: template}})
	if err != nil {
		return nil, err
	}

	var c v1alpha1.WorkloadCluster
	if err := schema.Into(manifest, &c); err != nil {
		return nil, err
	}
	network.inheritInto(&c.Spec, spec)
	return fieldsOf(c.Spec)
}
