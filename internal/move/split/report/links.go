package report

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/warren-mq/warren/internal/move/split"
)

// linksView draws the clusters that have relays on the left, the classes that they deliver to on the right, and the links between.
type linksView struct {
	From, To []end
	Paths    []way
	Cost     string
	Budgets  []budgetView
}

// end is a cluster or a class on that picture.
type end struct {
	Name, Aside string
	Links       int
}

// budgetView is the relay budget of a cluster.
type budgetView struct{ Cluster, Size, Messages, Lasts string }

func budgetsOf(p *split.Plan) (out []budgetView) {
	for i := 0; p.Relays != nil && i < len(p.Relays.Budgets); i++ {
		b := p.Relays.Budgets[i]
		v := budgetView{b.Cluster, "a quarter of its free disk space", unknown, unknown}
		if b.Bytes != nil && b.Messages != nil {
			v.Size, v.Messages = size(float64(*b.Bytes)), strconv.FormatInt(*b.Messages, 10)
		}
		if b.Seconds != nil {
			v.Lasts = duration(*b.Seconds)
		}
		out = append(out, v)
	}
	return out
}

func linksOf(p *split.Plan) *linksView {
	if p.Relays == nil || p.Relays.Links == 0 {
		return nil
	}
	v := &linksView{Cost: fmt.Sprintf("%d shovels and as many connections; all relays take about %d MiB", p.Relays.Links, p.Relays.MemoryBytes>>20+1)}
	v.Budgets = budgetsOf(p)
	place := func(all *[]end, one end) int {
		at := slices.IndexFunc(*all, func(e end) bool { return e.Name == one.Name && e.Aside == one.Aside })
		if at < 0 {
			at, *all = len(*all), append(*all, end{Name: one.Name, Aside: one.Aside})
		}
		(*all)[at].Links += one.Links
		return at
	}
	place(&v.From, end{Name: p.Source})
	for _, t := range p.Targets {
		place(&v.From, end{Name: t.Name})
	}
	var ends [][2]int
	most := 0
	for _, d := range p.Relays.Directions {
		to := end{Name: d.Class, Aside: "on " + d.To, Links: d.Links}
		if d.Class == "" {
			to.Name = "queues that stay"
		}
		ends, most = append(ends, [2]int{place(&v.From, end{Name: d.From, Links: d.Links}), place(&v.To, to)}), max(most, d.Links)
	}
	for i, d := range p.Relays.Directions {
		begin, finish := 100*(float64(ends[i][0])+0.5)/float64(len(v.From)), 100*(float64(ends[i][1])+0.5)/float64(len(v.To))
		colour := "rest"
		if class := slices.IndexFunc(p.Classes, func(c split.Totals) bool { return c.Class == d.Class }); d.Class != "" {
			colour = fmt.Sprintf("l%d", class%colours+1)
		}
		v.Paths = append(v.Paths, way{
			Name: d.From + " to " + d.To, Count: split.Counted(d.Links, "relays"), Colour: colour, Width: 1.5 + 6*float64(d.Links)/float64(most),
			Path: fmt.Sprintf("M0 %.1fC40 %.1f 60 %.1f 100 %.1f", begin, begin, finish, finish),
		})
	}
	return v
}
