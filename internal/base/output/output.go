// Package output has the values of --output that all commands with a report accept.
package output

import (
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// The formats.
const (
	Text = "text"
	JSON = "json"
	YAML = "yaml"
)

// Parse returns the format that a value names. The default is Text, and more are the command's own formats.
func Parse(value string, more ...string) (string, error) {
	all := append([]string{Text, JSON, YAML}, more...)
	switch {
	case value == "":
		return Text, nil
	case slices.Contains(all, value):
		return value, nil
	}
	return "", fmt.Errorf("--output %q is unknown: use %s or %s", value, strings.Join(all[:len(all)-1], ", "), all[len(all)-1])
}

// As returns a JSON document in a format other than Text.
func As(format string, document []byte) ([]byte, error) {
	if format == YAML {
		return yaml.JSONToYAML(document)
	}
	return document, nil
}
