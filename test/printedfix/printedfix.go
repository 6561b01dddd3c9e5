// Package printedfix edits the spec of a WorkloadCluster as the message of a blocker tells its reader to.
package printedfix

import (
	"regexp"
	"slices"

	"github.com/warren-mq/warren/api/v1alpha1"
)

var (
	addPlugin = regexp.MustCompile(`add (\w+) to plugins`)
	setConfig = regexp.MustCompile(`set ([^;]+?) in config\b`)
	line      = regexp.MustCompile(`([\w.]+) = ([^,\s]+)`)
)

// Lines returns each "key = value" of a text.
func Lines(text string) (lines []v1alpha1.ConfigLine) {
	for _, match := range line.FindAllStringSubmatch(text, -1) {
		lines = append(lines, v1alpha1.ConfigLine{Key: match[1], Value: match[2]})
	}
	return lines
}

// Apply adds the plugins and sets the lines that a message names.
func Apply(spec *v1alpha1.WorkloadClusterSpec, message string) {
	for _, match := range addPlugin.FindAllStringSubmatch(message, -1) {
		spec.Plugins = append(spec.Plugins, match[1])
	}

	for _, match := range setConfig.FindAllStringSubmatch(message, -1) {
		for _, wanted := range Lines(match[1]) {
			others := slices.DeleteFunc(spec.Config, func(has v1alpha1.ConfigLine) bool { return has.Key == wanted.Key })
			spec.Config = append(others, wanted)
		}
	}
}
