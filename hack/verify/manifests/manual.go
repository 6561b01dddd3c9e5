package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
)

// manifest matches from the apiVersion of one of Warren's Kinds to the end of its code block or here-document.
var manifest = regexp.MustCompile("(?ms)^(apiVersion: " + regexp.QuoteMeta(group) + "/.*?)^(?:```|EOF)$")

// manual has a source for each page with complete manifests.
func manual() ([]source, error) {
	pages, err := filepath.Glob("docs/*/*.md")
	if err != nil {
		return nil, err
	}
	var out []source
	for _, page := range append(pages, "README.md") {
		text, err := os.ReadFile(page)
		if err != nil {
			return nil, err
		}
		found := source{name: page}
		for _, match := range manifest.FindAllSubmatch(text, -1) {
			objects, err := decode(match[1])
			if err != nil {
				return nil, fmt.Errorf("%s: %w", page, err)
			}
			found.objects = append(found.objects, objects...)
		}
		if len(found.objects) > 0 {
			out = append(out, found)
		}
	}
	if len(out) == 0 {
		return nil, errors.New("the manual has no manifest")
	}
	return out, nil
}
