// Package nodeops renders the Erlang and shell scripts that run in or against a broker node. It is pure.
//
// Pod revisions and Job names are hashes of the rendered text, so any edit of a script, even of a comment, changes them.
// docs/design/node-scripts.md lists the RabbitMQ internals that each script calls.
package nodeops

import (
	"embed"
	"strings"
)

//go:embed *.erl *.sh
var files embed.FS

// values replace the placeholders of a script: NAME is the key for @NAME@. They are inserted without quoting.
type values map[string]string

// render returns a script without its final newline. A placeholder inside a value is not replaced.
func render(file string, with values) string {
	text, err := files.ReadFile(file)
	if err != nil {
		panic(err) // file is a constant, and the tests render every script
	}
	var pairs []string
	for name, value := range with {
		pairs = append(pairs, "@"+name+"@", value)
	}
	return strings.NewReplacer(pairs...).Replace(strings.TrimSuffix(string(text), "\n"))
}
