package convert

import (
	"bytes"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
)

// node is a field of the input: a scalar, a map or a list. A nil node is an absent field, and all methods accept it.
type node struct {
	// source and path locate it in notes; key is the last element of the path.
	source, path, key string
	// value is a string, a bool or a json.Number.
	value  any
	fields map[string]*node
	items  []*node
	// noted is set by a Note about it, which covers everything below it.
	noted bool
	// implied: it is a default or a topic, and not in the input.
	implied bool
	// isPart: it is a line or a word of a text, such as a setting or a plugin.
	isPart bool
}

// maxDepth is far more than any manifest needs, and bounds the work of walking the tree.
const maxDepth = 64

func parse(file string, text []byte) (*node, error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	var object map[string]any
	if decoder.Decode(&object) != nil {
		return nil, fmt.Errorf("%s is not a Kubernetes object, chart values or a rabbitmq.conf", file)
	}
	root := &node{source: file}
	if !root.fill(object, 0) {
		return nil, fmt.Errorf("%s is nested more than %d levels deep", file, maxDepth)
	}
	return root, nil
}

func (n *node) fill(value any, depth int) bool {
	ok := depth <= maxDepth
	switch v := value.(type) {
	case map[string]any:
		n.fields = map[string]*node{}
		for key, field := range v {
			n.fields[key] = &node{source: n.source, path: strings.TrimPrefix(n.path+"."+key, "."), key: key}
			ok = ok && n.fields[key].fill(field, depth+1)
		}
	case []any:
		n.items = make([]*node, len(v))
		for i, item := range v {
			n.items[i] = &node{source: n.source, path: fmt.Sprintf("%s[%d]", n.path, i), key: n.key}
			ok = ok && n.items[i].fill(item, depth+1)
		}
	default:
		n.value = v
	}
	return ok
}

// merge overrides base as a later values file does: maps key by key, anything else as a whole.
func merge(base, later *node) *node {
	if base == nil || base.fields == nil || later.fields == nil {
		return later
	}
	for key, field := range later.fields {
		base.fields[key] = merge(base.fields[key], field)
	}
	return base
}

func (n *node) rename(source string) {
	for each := range n.all() {
		each.source = source
	}
}

// get follows a path of keys with dots between them.
func (n *node) get(path string) *node {
	for key := range strings.SplitSeq(path, ".") {
		n = n.field(key)
	}
	return n
}

func (n *node) field(key string) *node {
	if n == nil {
		return nil
	}
	return n.fields[key]
}

func (n *node) list() []*node {
	if n == nil {
		return nil
	}
	return n.items
}

// entries of a map, sorted by key.
func (n *node) entries() (out []*node) {
	if n == nil {
		return nil
	}
	for _, key := range slices.Sorted(maps.Keys(n.fields)) {
		out = append(out, n.fields[key])
	}
	return out
}

func (n *node) children() []*node { return append(n.entries(), n.list()...) }

// all yields the node and everything below it.
func (n *node) all() iter.Seq[*node] {
	return func(yield func(*node) bool) { n.walk(yield) }
}

func (n *node) walk(yield func(*node) bool) bool {
	return n == nil || (yield(n) && !slices.ContainsFunc(n.children(), func(child *node) bool { return !child.walk(yield) }))
}

func (n *node) has(match func(*node) bool) bool {
	return !n.walk(func(each *node) bool { return !match(each) })
}

// text of a scalar, and "" for anything else.
func (n *node) text() string {
	if n == nil || n.value == nil {
		return ""
	}
	return fmt.Sprint(n.value)
}

// set reports whether there is a value other than "" anywhere in it.
func (n *node) set() bool { return n.has(func(each *node) bool { return each.text() != "" }) }

// on is the value of a switch.
func (n *node) on(byDefault bool) bool {
	if n == nil {
		return byDefault
	}
	return n.text() != "" && n.text() != "false"
}

// plain is the node as encoding/json has it.
func (n *node) plain() any {
	switch {
	case n.fields != nil:
		out := map[string]any{}
		for key, field := range n.fields {
			out[key] = field.plain()
		}
		return out
	case n.items != nil:
		out := make([]any, len(n.items))
		for i, item := range n.items {
			out[i] = item.plain()
		}
		return out
	}
	return n.value
}

// part adds a child to a text, such as a line or a word. From then on the parts have to be noted instead of the text.
func (n *node) part(name, text string) *node {
	child := &node{source: n.source, path: strings.TrimPrefix(n.path+": "+name, ": "), key: name, value: text, isPart: true}
	n.value, n.items = nil, append(n.items, child)
	return child
}

// first is the first of the nodes that is set.
func first(nodes ...*node) *node {
	for _, n := range nodes {
		if n.set() {
			return n
		}
	}
	return nil
}
