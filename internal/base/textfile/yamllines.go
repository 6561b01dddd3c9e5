package textfile

import (
	"bytes"
	"iter"
	"regexp"
)

// blockStart matches a line that opens a block scalar.
var blockStart = regexp.MustCompile(`[:-]\s+[|>][-+0-9]*\s*(#.*)?$`)

// yamlLines yields the lines that have YAML's own syntax, with their numbers. It skips blank lines and the text of block scalars.
func yamlLines(text []byte) iter.Seq2[int, []byte] {
	const noBlock = -1

	return func(yield func(int, []byte) bool) {
		blockIndent := noBlock
		number := 0
		for line := range bytes.Lines(text) {
			number++
			line = bytes.TrimRight(line, " \t\r\n")
			indent := len(line) - len(bytes.TrimLeft(line, " "))
			inBlock := blockIndent != noBlock && indent > blockIndent
			if inBlock || len(line) == 0 {
				continue
			}

			if !yield(number, line) {
				return
			}

			blockIndent = noBlock
			if bytes.ContainsAny(line, "|>") && blockStart.Match(line) {
				blockIndent = indent
			}
		}
	}
}
