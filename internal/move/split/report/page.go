package report

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"strings"
	"time"

	"github.com/warren-mq/warren/internal/move/split"
)

//go:embed page.html
var pageText string

var page = escapingControls(template.Must(template.New("page").Parse(pageText)))

const (
	// mostQueues of one class that a page lists, those that need a person first.
	mostQueues = 200
	// lane is the height of one way on the picture.
	lane = 40
	// colours of the ways.
	colours = 6
)

// Page draws a plan as one page of HTML that needs nothing but itself. The same plan gives the same bytes.
func Page(p *split.Plan, written time.Time) ([]byte, error) {
	var out bytes.Buffer
	if err := page.Execute(&out, viewOf(p, written)); err != nil {
		return nil, fmt.Errorf("render the plan: %w", err)
	}
	return out.Bytes(), nil
}

type view struct {
	*split.Plan
	Headline, Written string
	Changes           string
	Load              loadView
	Ways              []way
	Links             *linksView
	Applications      *applicationsView
	Height            int
	Rows              []row
	Blocks, Notes     []finding
	Targets           []targetView
	Classes           []classView
}

// way of the queues of a class on the picture: from their share of the source to their line.
type way struct {
	Path, Colour, Name, To, Count, Aside string
	Width                                float64
}

type finding struct{ Title, Text, Examples string }

type targetView struct {
	split.Sent
	Rate, Disk, Memory string
	Notes              []string
	Made, Dropped      int
	Changed            []policyView
}

type policyView struct{ Name, VHost, Changes string }

type classView struct {
	Name    string
	Count   int
	Queues  []queueView
	LeftOut int
}

type queueView struct{ Name, VHost, Fate, Class, Why string }

func viewOf(p *split.Plan, written time.Time) view {
	v := view{Plan: p, Headline: Headline(p), Changes: Changes(p), Load: loadOf(p), Ways: ways(p), Links: linksOf(p)}
	v.Applications = applicationsOf(p, split.MostApplications, split.MostNames)
	v.Height = lane * len(v.Ways)
	if !written.IsZero() {
		v.Written = written.UTC().Format("2 January 2006, 15:04 UTC")
	}
	for _, c := range p.Classes {
		v.Rows = append(v.Rows, rowOf(c))
	}
	for _, f := range p.Findings {
		one := finding{Title: string(f.Code), Text: f.Message, Examples: examples(f)}
		if f.Weight == split.Blocks {
			v.Blocks = append(v.Blocks, one)
		} else {
			v.Notes = append(v.Notes, one)
		}
	}
	for _, t := range p.Targets {
		v.Targets = append(v.Targets, targetOf(t))
	}
	v.Classes = classesOf(p)
	return v
}

// ways are those of each class that has queues which go somewhere, and of all that stay or cannot go.
func ways(p *split.Plan) []way {
	var out []way
	add := func(name, to, colour string, n int, aside string) {
		if n > 0 {
			out = append(out, way{Name: name, To: to, Colour: colour, Count: split.Counted(n, "queues"), Aside: aside, Width: float64(n)})
		}
	}
	for i, c := range p.Classes {
		if c.Class != "" {
			aside := ""
			if c.Blocked > 0 {
				aside = fmt.Sprintf("%d more blocked", c.Blocked)
			}
			add(c.Class, "to "+c.Target, fmt.Sprintf("l%d", i%colours+1), c.Move, aside)
		}
	}
	add("blocked", "until their blockers are resolved", "stop", p.Totals.Blocked, "")
	add("stay", "left on the source or redeclared by clients", "rest", p.Totals.Stay, "")
	draw(out)
	return out
}

// draw converts the width of each line from queues to units of the picture, and gives the line its path.
func draw(lines []way) {
	const thinnest, widest = 1.5, lane * 0.7

	most := 0.0
	for _, line := range lines {
		most = max(most, line.Width)
	}

	// All lines share one scale, so that their widths can be compared.
	total := 0.0
	for i := range lines {
		lines[i].Width = max(thinnest, widest*lines[i].Width/most)
		total += lines[i].Width
	}

	// The lines leave the middle of the source side by side.
	top := (float64(lane*len(lines)) - total) / 2
	for i := range lines {
		begin := top + lines[i].Width/2
		end := (float64(i) + 0.5) * lane
		lines[i].Path = fmt.Sprintf("M0 %.1fC40 %.1f 60 %.1f 100 %.1f", begin, begin, end, end)
		top += lines[i].Width
	}
}

func targetOf(t split.Sent) targetView {
	v := targetView{Sent: t, Rate: verdict(t.Capacity, 0), Disk: verdict(t.Capacity, 1), Memory: verdict(t.Capacity, 2)}
	v.Made, v.Dropped = made(t.Policies)
	for _, c := range t.Capacity {
		if c.Note != "" {
			v.Notes = append(v.Notes, c.Of+": "+c.Note)
		}
	}
	for _, p := range t.Policies {
		if len(p.Changes) > 0 {
			v.Changed = append(v.Changed, policyView{p.Name, p.VHost, strings.Join(p.Changes, "; ")})
		}
	}
	return v
}

// classesOf lists the queues of each class: those that are blocked first, then those that change or stay, then the others.
func classesOf(p *split.Plan) []classView {
	place := map[string]int{}
	var out []classView
	for _, c := range p.Classes {
		name := c.Class
		if name == "" {
			name = "no class"
		}
		place[c.Class] = len(out)
		out = append(out, classView{Name: name, Count: c.Queues})
	}
	for _, turn := range []func(*split.Queue) bool{
		func(q *split.Queue) bool { return q.Fate == split.Blocked },
		func(q *split.Queue) bool { return q.Fate != split.Blocked && len(q.Reasons) > 0 },
		func(q *split.Queue) bool { return q.Fate != split.Blocked && len(q.Reasons) == 0 },
	} {
		for i := range p.Queues {
			q := &p.Queues[i]
			if c := &out[place[q.Class]]; turn(q) {
				if len(c.Queues) < mostQueues {
					c.Queues = append(c.Queues, queueOf(q))
				} else {
					c.LeftOut++
				}
			}
		}
	}
	return out
}

func queueOf(q *split.Queue) queueView {
	v := queueView{Name: q.Name, VHost: q.VHost, Fate: string(q.Fate), Class: "plain"}
	switch q.Fate {
	case split.Moves:
		v.Class = "good"
	case split.Blocked:
		v.Class = "bad"
	}
	var why []string
	for _, r := range q.Reasons {
		text := string(r.Code)
		if r.Detail != "" {
			text += " (" + r.Detail + ")"
		}
		why = append(why, text)
	}
	v.Why = strings.Join(append(why, q.Changes...), "; ")
	return v
}
