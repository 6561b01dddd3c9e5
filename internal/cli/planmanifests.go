package cli

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/textfile"
	"github.com/warren-mq/warren/internal/kube/object"
	"github.com/warren-mq/warren/internal/kube/stored"
	"github.com/warren-mq/warren/internal/kube/stored/validation"
	"github.com/warren-mq/warren/internal/move/split"
)

// splitFile is a ClusterSplit and the WorkloadClusters beside it.
type splitFile struct {
	split    v1alpha1.ClusterSplit
	clusters []*v1alpha1.WorkloadCluster
	used     map[*v1alpha1.WorkloadCluster]bool
}

// splitOf reads a file of manifests into the input of a plan, except for its source. The warnings name what has no effect on the plan.
func splitOf(ctx context.Context, text []byte) (in split.Input, warnings []string, err error) {
	file, err := readSplitFile(ctx, text)
	if err != nil {
		return in, nil, err
	}
	spec := file.split.Spec
	if err := checkPatterns(spec); err != nil {
		return in, nil, err
	}
	in = split.Read(spec, file.namespace())
	in.Name = file.split.Name
	for i, class := range spec.Classes {
		key := split.KeyOf(split.RefOf(class), file.namespace())
		// A template describes the target, whichever other classes refer to it.
		if class.Target.Template == nil && (in.Targets[key].Templated || slices.ContainsFunc(in.Classes[:i], hasTarget(key))) {
			continue
		}
		if in.Targets[key], err = file.describe(ctx, class, in.Targets[key]); err != nil {
			return in, nil, err
		}
	}
	if ref := spec.Source.ClusterRef; ref != nil {
		file.find(*ref)
	}
	for _, c := range file.clusters {
		if !file.used[c] {
			warnings = append(warnings, fmt.Sprintf("WorkloadCluster %s has no effect on the plan, because no class targets it: "+
				"check the name and namespace in clusterRef", file.keyOf(c)))
		}
	}
	return in, warnings, nil
}

func hasTarget(key string) func(split.Class) bool {
	return func(c split.Class) bool { return c.Target == key }
}

func (f *splitFile) describe(ctx context.Context, class v1alpha1.SplitClass, t split.Target) (split.Target, error) {
	c := f.find(split.RefOf(class))
	switch {
	case class.Target.Template == nil && c == nil:
		return t.Suppose(), nil
	case c != nil:
		t = t.Describe(c)
		if class.Target.Template != nil && c.Labels[v1alpha1.LabelSplit] != object.LabelValue(f.split.Name) {
			t.Unusable = "the class has a template, and the file has a WorkloadCluster of the same name: use clusterRef, or rename one"
		}
		return t, nil
	}
	c = &v1alpha1.WorkloadCluster{}
	manifest, err := split.Manifest(f.namespace(), f.split.Name, class)
	if err == nil {
		err = decodeManifest(ctx, clusterValidator, manifest, c)
	}
	if err != nil {
		return t, fmt.Errorf("the template of class %s is invalid:%w", class.Name, err)
	}
	split.KeepClientsWorking(c)
	return t.Describe(c), nil
}

func (f *splitFile) namespace() string { return cmp.Or(f.split.Namespace, "default") }

// keyOf a cluster. One without a namespace is applied to that of the ClusterSplit.
func (f *splitFile) keyOf(c *v1alpha1.WorkloadCluster) string {
	return split.KeyOf(v1alpha1.PolicyClusterReference{Name: c.Name, Namespace: c.Namespace}, f.namespace())
}

// find returns the cluster that ref names, or nil, and marks it as used.
func (f *splitFile) find(ref v1alpha1.PolicyClusterReference) *v1alpha1.WorkloadCluster {
	var named []*v1alpha1.WorkloadCluster
	for _, c := range f.clusters {
		if f.keyOf(c) == split.KeyOf(ref, f.namespace()) {
			f.used[c] = true
			return c
		}
		if c.Name == ref.Name {
			named = append(named, c)
		}
	}
	// A ClusterSplit without a namespace can be applied to any, so the name alone decides.
	if len(named) == 1 && f.split.Namespace == "" && (ref.Namespace == "" || named[0].Namespace == "") {
		f.used[named[0]] = true
		return named[0]
	}
	return nil
}

func readSplitFile(ctx context.Context, text []byte) (*splitFile, error) {
	all, err := textfile.Manifests(text)
	if err != nil {
		return nil, err
	}
	byKind := map[string][]textfile.Manifest{}
	for _, m := range all {
		if err := checkKind(m); err != nil {
			return nil, fmt.Errorf("%s: %w", m.Place, err)
		}
		byKind[m.Kind] = append(byKind[m.Kind], m)
	}
	if n := len(byKind["ClusterSplit"]); n != 1 {
		return nil, fmt.Errorf("the file must contain exactly one ClusterSplit, but has %d", n)
	}
	f, first := &splitFile{used: map[*v1alpha1.WorkloadCluster]bool{}}, byKind["ClusterSplit"][0]
	if err := decodeManifest(ctx, splitValidator, first.JSON, &f.split); err != nil {
		return nil, fmt.Errorf("%s: the ClusterSplit is invalid:%w", first.Place, err)
	}
	seen := map[string]bool{}
	for _, m := range byKind["WorkloadCluster"] {
		c := &v1alpha1.WorkloadCluster{}
		if err := decodeManifest(ctx, clusterValidator, m.JSON, c); err != nil {
			return nil, fmt.Errorf("%s: the WorkloadCluster is invalid:%w", m.Place, err)
		}
		if seen[f.keyOf(c)] {
			return nil, fmt.Errorf("%s: WorkloadCluster %s is in the file twice", m.Place, f.keyOf(c))
		}
		f.clusters, seen[f.keyOf(c)] = append(f.clusters, c), true
	}
	return f, nil
}

// checkKind rejects what was probably meant for the plan and would be skipped. Other objects, such as Secrets, may be in the file.
func checkKind(m textfile.Manifest) error {
	if m.Kind == "" {
		return errors.New("it has no kind: it must be a ClusterSplit or a WorkloadCluster")
	}
	version := v1alpha1.GroupVersion.String()
	known := []string{"ClusterSplit", "WorkloadCluster", "QueuePolicy", "QueueMigration", "Benchmark", "WorkloadUser", "WorkloadBackup"}
	similar := slices.ContainsFunc(known[:2], func(kind string) bool { return strings.EqualFold(kind, m.Kind) })
	switch {
	case (similar || m.APIVersion == version) && !slices.Contains(known, m.Kind):
		return fmt.Errorf("kind %q is unknown: use one of %s", m.Kind, strings.Join(known, ", "))
	case similar && cmp.Or(m.APIVersion, version) != version:
		return fmt.Errorf("apiVersion %q is unknown: use %s", m.APIVersion, version)
	}
	return nil
}

// Compiling the rules of a Kind takes longer than most plans, so it is done once and only when needed.
var splitValidator, clusterValidator = validatorOf("clustersplits"), validatorOf("workloadclusters")

func validatorOf(plural string) func() (*validation.Validator, error) {
	return sync.OnceValues(func() (*validation.Validator, error) {
		schema, err := schemaOf(plural)
		if err != nil {
			return nil, err
		}
		return validation.New(schema)
	})
}

// decodeManifest returns an error that starts on a new line, with one indented line for each fault.
func decodeManifest(ctx context.Context, validator func() (*validation.Validator, error), manifest []byte, into any) error {
	v, err := validator()
	if err == nil {
		err = v.Decode(ctx, manifest, into)
	}
	if err != nil {
		return errors.New(strings.ReplaceAll("\n"+err.Error(), "\n", "\n  "))
	}
	return nil
}

// schemaOf a Kind, by its plural.
func schemaOf(plural string) (stored.Schema, error) {
	definition, err := fs.ReadFile(kinds, "config/crd/rabbitmq.warren.dev_"+plural+".yaml")
	if err != nil {
		return stored.Schema{}, err
	}
	return stored.SchemaOf(bytes.TrimSpace(definition))
}

func checkPatterns(spec v1alpha1.ClusterSplitSpec) error {
	var faults []error
	check := func(where string, patterns []string) {
		for _, pattern := range patterns {
			if advice := patternFault(pattern); advice != "" {
				faults = append(faults, fmt.Errorf(`%s: "%s" is not a regular expression: %s`, where, pattern, advice))
			}
		}
	}
	for _, class := range spec.Classes {
		check("class "+class.Name, class.Queues)
	}
	check("sharedQueues", spec.SharedQueues)
	return errors.Join(faults...)
}

// patternFault describes why RabbitMQ could not compile a pattern either. Syntax that only Go lacks is no fault here: the plan
// reports the queues that depend on it.
func patternFault(pattern string) string {
	_, err := syntax.Parse(pattern, syntax.Perl)
	fault := new(syntax.Error)
	switch {
	case !errors.As(err, &fault) || strings.Contains(pattern, "(*"): // (*VERB) is PCRE
		return ""
	case strings.Trim(pattern, "*") == "":
		return `use ".*" to match every queue`
	case fault.Code == syntax.ErrMissingRepeatArgument && pattern[0] == '*':
		return fmt.Sprintf("for this wildcard, use '%s$'", strings.ReplaceAll(regexp.QuoteMeta(pattern), `\*`, ".*"))
	case slices.Contains([]syntax.ErrorCode{
		syntax.ErrMissingRepeatArgument, syntax.ErrMissingParen, syntax.ErrUnexpectedParen,
		syntax.ErrMissingBracket, syntax.ErrTrailingBackslash,
	}, fault.Code):
		return fault.Code.String()
	}
	return ""
}
