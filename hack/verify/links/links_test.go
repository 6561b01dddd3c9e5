// Package links checks the repository's references to its own files: Markdown links, their anchors, and pages that code names.
package links

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

const repository = "https://github.com/warren-mq/warren/blob/main/"

var (
	fence       = regexp.MustCompile("(?ms)^ *```.*?^ *```")
	codeSpan    = regexp.MustCompile("`[^`\n]*`")
	link        = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	punctuation = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
	// mention is a page that a comment, message or manifest names by its path or URL.
	mention = regexp.MustCompile(`(?:` + regexp.QuoteMeta(repository) + `|[\s("'])(?:\.\./)*(docs/[\w/-]+\.md(?:#[\w-]+)?)`)
	alert   = regexp.MustCompile(`(?m)^- alert: (\w+)`)
)

// anchors of a page, as GitHub derives them.
func anchors(page string) []string {
	var found []string
	seen := map[string]int{}
	for _, match := range heading.FindAllStringSubmatch(fence.ReplaceAllString(page, ""), -1) {
		anchor := strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(match[1]), ""), " ", "-")
		if seen[anchor]++; seen[anchor] > 1 {
			anchor = fmt.Sprintf("%s-%d", anchor, seen[anchor]-1)
		}
		found = append(found, anchor)
	}
	return found
}

// targets of a file's references, relative to the root.
func targets(name, text string) []string {
	var found []string
	if path.Ext(name) != ".md" {
		for _, match := range mention.FindAllStringSubmatch(text, -1) {
			if match[1] != "docs/upgrade.md" { // a page of RabbitMQ's manual
				found = append(found, match[1])
			}
		}
		return found
	}
	for _, match := range link.FindAllStringSubmatch(codeSpan.ReplaceAllString(fence.ReplaceAllString(text, ""), ""), -1) {
		switch target := match[1]; {
		case strings.HasPrefix(target, repository):
			found = append(found, strings.TrimPrefix(target, repository))
		case strings.HasPrefix(target, "#"):
			found = append(found, name+target)
		case !strings.Contains(target, ":"):
			found = append(found, path.Join(path.Dir(name), target))
		}
	}
	return found
}

func exists(root fs.FS, target string) bool {
	file, anchor, _ := strings.Cut(target, "#")
	if anchor == "" || path.Ext(file) != ".md" {
		_, err := fs.Stat(root, file)
		return err == nil
	}
	page, err := fs.ReadFile(root, file)
	return err == nil && slices.Contains(anchors(string(page)), anchor)
}

func broken(t *testing.T, root fs.FS) []string {
	t.Helper()
	var found []string
	err := fs.WalkDir(root, ".", func(name string, _ fs.DirEntry, err error) error {
		if slices.Contains([]string{"out", "dist", "bin", "hack/verify/links"}, name) {
			return fs.SkipDir
		}
		if err != nil || (name != "Makefile" && !slices.Contains([]string{".md", ".go", ".yaml"}, path.Ext(name))) {
			return err
		}
		text, err := fs.ReadFile(root, name)
		for _, target := range targets(name, string(text)) {
			if !exists(root, target) {
				found = append(found, name+": "+target)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}

func TestLinksResolve(t *testing.T) {
	for _, reference := range broken(t, os.DirFS("../../..")) {
		t.Errorf("%s does not exist", reference)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	got := broken(t, fstest.MapFS{
		"docs/a.md": {Data: []byte("# A `b`, c\n[ok](#a-b-c) [ok](../x.go) [no](b.md) [no](#code) `[skipped](c.md)`\n```\n# code\n```\n")},
		"x.go":      {Data: []byte("// See docs/a.md and docs/gone.md, or " + repository + "docs/a.md#gone.")},
	})
	want := []string{"docs/a.md: docs/b.md", "docs/a.md: docs/a.md#code", "x.go: docs/gone.md", "x.go: docs/a.md#gone"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestEveryAlertLinksToItsRunbook(t *testing.T) {
	text, err := os.ReadFile("../../../charts/warren/alerts.yaml")
	alerts := alert.FindAllStringSubmatch(string(text), -1)
	if err != nil || len(alerts) == 0 {
		t.Fatalf("no alerts: %v", err)
	}
	for _, match := range alerts {
		want := "runbook_url: " + repository + "docs/operations/runbooks.md#" + strings.ToLower(match[1]) + "\n"
		if !strings.Contains(string(text), want) {
			t.Errorf("%s lacks the annotation %s", match[1], want)
		}
	}
}
