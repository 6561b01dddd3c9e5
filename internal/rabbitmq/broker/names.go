package broker

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// Unaddressable says why the management API cannot address a name, or "". The broker resolves "." and ".." even when they
// are escaped: asking for queue ".." would list all queues.
func Unaddressable(name string) string {
	switch {
	case name == "":
		return "the management API cannot address an empty name"
	case name == "." || name == "..":
		return fmt.Sprintf("the management API cannot address the name %q: it treats it as a relative path segment", name)
	case !utf8.ValidString(name):
		return fmt.Sprintf("the management API cannot address the name %q: it is not UTF-8", name)
	}
	return ""
}

// UndeclarableQueue says why no queue of this name can be declared over the management API, or "".
func UndeclarableQueue(name string) string {
	if strings.ContainsAny(name, "\r\n") {
		return "the broker would strip the line break from the name and declare a different queue"
	}
	return Unaddressable(name)
}
