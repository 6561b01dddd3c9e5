package main

import (
	"github.com/warren-mq/warren/internal/move/split"
	"github.com/warren-mq/warren/internal/move/split/planner"
)

const findingsIntro = `# Blockers and notes of a plan

A blocker keeps a [split](../migration/splitting-a-cluster.md) from starting. A note does not, but can warn of lost messages or a restart. The plan names up to three affected
objects for each, and its JSON has the reasons of every queue.
`

// findingsPage lists every finding that a plan can have.
func findingsPage() string {
	page, titles := findingsIntro, map[split.Weight]string{split.Blocks: "Blockers", split.Notes: "Notes, by importance"}
	for _, f := range planner.Findings() {
		if title := titles[f.Weight]; title != "" {
			page += "\n## " + title + "\n\n" + tableHead("Reason", "Meaning and fix")
			delete(titles, f.Weight)
		}
		page += row(codes(string(f.Code)), plain(f.Message))
	}
	return page
}
