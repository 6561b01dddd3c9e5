package textfile

import (
	"bytes"
	"fmt"

	yamlnodes "go.yaml.in/yaml/v3"
)

// CheckYAML finds what a parser would accept or report misleadingly: the traces of copying from a page, and aliases that expand to more
// than the limit. It leaves all other faults to the parser.
func CheckYAML(text []byte, limit MaxBytes) error {
	if err := pastedYAMLError(text); err != nil {
		return err
	}
	if hasAliases := bytes.ContainsRune(text, '&') && bytes.ContainsRune(text, '*'); !hasAliases {
		return nil
	}

	// A tree of nodes refers to an anchor, where a decoded value repeats it.
	measured := expansion{limit: int64(limit), anchors: map[*yamlnodes.Node]int64{}}
	total := int64(0)
	decoder := yamlnodes.NewDecoder(bytes.NewReader(text))
	for document := new(yamlnodes.Node); decoder.Decode(document) == nil; document = new(yamlnodes.Node) {
		total += measured.size(document)
		if total > int64(limit) {
			return fmt.Errorf("it is %w, with what its YAML aliases expand to", limit.exceeded())
		}
	}
	return nil
}

// expansion measures YAML nodes without expanding their aliases.
type expansion struct {
	limit   int64
	anchors map[*yamlnodes.Node]int64
}

// size is the least length of a node as text. It stops counting just above the limit, because aliases of aliases could overflow.
func (e expansion) size(node *yamlnodes.Node) int64 {
	if node.Kind == yamlnodes.AliasNode {
		return e.anchors[node.Alias]
	}

	const separator = 1
	size := int64(len(node.Value)) + separator
	for _, child := range node.Content {
		size = min(size+e.size(child), e.limit+1)
	}
	if node.Anchor != "" {
		e.anchors[node] = size
	}
	return size
}
