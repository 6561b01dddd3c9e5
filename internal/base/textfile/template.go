package textfile

import (
	"bytes"
	"fmt"
	"regexp"
)

var (
	// bareAction matches a line with a template action that is neither in quotes nor in a comment.
	bareAction = regexp.MustCompile(`^([^"'#]|"[^"\\]*"|'[^']*')*\{\{`)
	// nestedQuotes matches a quoted action with quotes of its own, which end the YAML string: "{{ include "name" . }}".
	nestedQuotes = regexp.MustCompile(`^[^"'#]*"[^"]*\{\{[^"}]* "[^"]*".*\}\}`)
	// blockStart matches a line that opens a block scalar.
	blockStart = regexp.MustCompile(`[:-]\s+[|>][-+0-9]*\s*$`)
)

// templateError explains why text did not parse, if it is a template; otherwise it returns nil. Valid chart values have actions in
// strings, block scalars and comments, so those do not count.
func templateError(text []byte) error {
	const noBlock = -1

	blockIndent := noBlock
	number := 0
	for line := range bytes.Lines(text) {
		number++
		indent := len(line) - len(bytes.TrimLeft(line, " "))
		inBlock := blockIndent != noBlock && indent > blockIndent
		if inBlock || len(bytes.TrimSpace(line)) == 0 {
			continue
		}

		if bareAction.Match(line) || nestedQuotes.Match(line) {
			return fmt.Errorf("it is a template, with {{ in line %d: render it first, as with helm template", number)
		}

		blockIndent = noBlock
		if blockStart.Match(line) {
			blockIndent = indent
		}
	}
	return nil
}
