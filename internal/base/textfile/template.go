package textfile

import (
	"fmt"
	"regexp"
)

var (
	// bareAction matches a line with a template action that is neither in quotes nor in a comment.
	bareAction = regexp.MustCompile(`^([^"'#]|"[^"\\]*"|'[^']*')*\{\{`)
	// nestedQuotes matches a quoted action with quotes of its own, which end the YAML string: "{{ include "name" . }}".
	nestedQuotes = regexp.MustCompile(`^[^"'#]*"[^"]*\{\{[^"}]* "[^"]*".*\}\}`)
)

// templateError explains why text did not parse, if it is a template; otherwise it returns nil. Valid chart values have actions in
// strings, block scalars and comments, so those do not count.
func templateError(text []byte) error {
	for number, line := range yamlLines(text) {
		if bareAction.Match(line) || nestedQuotes.Match(line) {
			return fmt.Errorf("it is a template, with {{ in line %d: render it first, as with helm template", number)
		}
	}
	return nil
}
