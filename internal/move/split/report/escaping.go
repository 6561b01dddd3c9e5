package report

import (
	"html/template"
	"reflect"
	"text/template/parse"

	"github.com/warren-mq/warren/internal/base/printable"
)

const escaper = "printable"

// escapingControls makes a template pass all that it prints through printable.Line. html/template escapes only markup, and any client
// can put a character into a name that hides or reverses the text around it.
func escapingControls(page *template.Template) *template.Template {
	for _, part := range page.Templates() {
		appendEscaper(part.Tree.Root)
	}
	return page.Funcs(template.FuncMap{escaper: escapeControls})
}

func escapeControls(value any) any {
	if text := reflect.ValueOf(value); text.Kind() == reflect.String {
		return printable.Line(text.String())
	}
	return value
}

func appendEscaper(list *parse.ListNode) {
	if list == nil {
		return
	}
	for _, node := range list.Nodes {
		switch node := node.(type) {
		case *parse.ActionNode:
			if prints := len(node.Pipe.Decl) == 0; prints {
				call := &parse.CommandNode{NodeType: parse.NodeCommand, Args: []parse.Node{parse.NewIdentifier(escaper)}}
				node.Pipe.Cmds = append(node.Pipe.Cmds, call)
			}
		case *parse.IfNode:
			appendEscaper(node.List)
			appendEscaper(node.ElseList)
		case *parse.RangeNode:
			appendEscaper(node.List)
			appendEscaper(node.ElseList)
		case *parse.WithNode:
			appendEscaper(node.List)
			appendEscaper(node.ElseList)
		}
	}
}
