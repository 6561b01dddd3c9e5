package main

import (
	"cmp"
	_ "embed"
	"fmt"
	"go/ast"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/warren-mq/warren/internal/kube/status"
)

//go:embed conditions.yaml
var conditionNotes []byte

const conditionsIntro = `# Conditions and reasons

Ready summarises the other conditions and repeats the first that fails. Conditions marked *informational* do not affect it. A condition
that belongs to an optional field exists only while that field is set. For a guide by symptom, see
[Troubleshooting](../operations/troubleshooting.md).
`

// conditionsPage lists every Condition… and Reason… constant of the API. One without notes is described by its Go comment.
func conditionsPage(apiDir string, notesYAML []byte) (string, error) {
	var notes struct {
		Conditions map[string][2]string `json:"conditions"`
		Reasons    map[string][2]string `json:"reasons"`
	}
	if err := yaml.UnmarshalStrict(notesYAML, &notes); err != nil {
		return "", err
	}
	files, err := parseTrees(apiDir)
	if err != nil {
		return "", err
	}
	conditions, err := noteRows(constants(files, "Condition"), notes.Conditions)
	if err != nil {
		return "", err
	}
	reasons, err := noteRows(constants(files, "Reason"), notes.Reasons)
	if err != nil {
		return "", err
	}
	return conditionsIntro +
		"\n## Conditions\n\n" + tableHead("Condition", "True when", "Kinds") + conditions +
		"\n## Reasons\n\n" + tableHead("Reason", "Cause", "Action") + reasons +
		"\n## Stalled reasons\n\nThese reasons of Ready set `Stalled`: " + stalledReasons(constants(files, "Reason")) + ".\n", nil
}

func stalledReasons(reasons map[string]string) string {
	var stalled []string
	for _, name := range slices.Sorted(maps.Keys(reasons)) {
		if status.OutlookOf(name) == status.Stalled {
			stalled = append(stalled, codes(name))
		}
	}
	return strings.Join(stalled, ", ")
}

func noteRows(comments map[string]string, notes map[string][2]string) (string, error) {
	for name := range notes {
		if _, ok := comments[name]; !ok {
			return "", fmt.Errorf("conditions.yaml describes %s, which the API does not have: remove it", name)
		}
	}
	var rows strings.Builder
	for _, name := range slices.Sorted(maps.Keys(comments)) {
		rows.WriteString(row(codes(name), cmp.Or(notes[name][0], plain(comments[name])), notes[name][1]))
	}
	return rows.String(), nil
}

// constants maps the values of the string constants whose names have the prefix to their comments, without the leading name.
func constants(files []*ast.File, prefix string) map[string]string {
	found := map[string]string{}
	for _, file := range files {
		for _, declaration := range nodes[*ast.GenDecl](file) {
			for _, spec := range nodes[*ast.ValueSpec](declaration) {
				name := spec.Names[0].Name
				if !strings.HasPrefix(name, prefix) || len(spec.Values) != 1 || literal(spec.Values[0]) == "" {
					continue
				}
				comment := spec.Doc
				if !declaration.Lparen.IsValid() {
					comment = declaration.Doc
				}
				found[literal(spec.Values[0])] = strings.TrimLeft(strings.TrimPrefix(comment.Text(), name), ": ")
			}
		}
	}
	return found
}
