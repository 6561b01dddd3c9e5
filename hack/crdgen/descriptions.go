package main

import (
	"encoding/json"
	"regexp"
	"strings"
)

// lineBreak is one within a paragraph. A line that begins with a mark or a space belongs to a list or an example.
var lineBreak = regexp.MustCompile(`([^\n])\n([^\n\s*-])`)

// describe joins the lines of each paragraph, which kubectl explain wraps itself, and adds the default, which it does not show.
func describe(schema node) {
	if schema == nil {
		return
	}
	if text, has := schema["description"].(string); has {
		text = lineBreak.ReplaceAllString(text, "$1 $2")
		value, _ := json.Marshal(schema["default"]) // it was decoded from YAML
		if shown := strings.Trim(string(value), `"`); schema["default"] != nil && shown != "{}" && shown != "" {
			text += " Default: " + shown + "."
		}
		schema["description"] = text
	}
	for name := range child(schema, "properties") {
		describe(child(schema, "properties", name))
	}
	describe(child(schema, "items"))
	describe(child(schema, "additionalProperties"))
}
