package report

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/move/split"
)

const (
	// mostApplications that the text lists, and mostNames in one of its cells.
	mostApplications = 50
	mostNames        = 2
)

type applicationsView struct {
	Unknown string
	Rows    []applicationRow
	More    int
}

type applicationRow struct {
	Name, User, Address, VHost                      string
	Connections                                     int
	Consumes, Polls, PublishesTo, Calls, Afterwards string
}

// applicationsOf is nil for a plan from an export.
func applicationsOf(p *split.Plan, rows, names int) *applicationsView {
	all := p.Applications
	if all == nil || (len(all.List) == 0 && all.Unknown == "") {
		return nil
	}
	shown := all.List[:min(len(all.List), rows)]
	out := &applicationsView{Unknown: all.Unknown, More: all.More + len(all.List) - len(shown)}
	for _, a := range shown {
		row := applicationRow{Name: or(a.Name, "-"), User: or(a.User, unknown), Address: or(a.Address, unknown), VHost: a.VHost,
			Connections: a.Connections, Consumes: activity(a.Consumes, names), Polls: activity(a.Polls, names),
			PublishesTo: activity(a.PublishesTo, names), Calls: activity(a.Calls, names),
			Afterwards: destination(a)}
		if a.Sends != nil {
			row.PublishesTo += " (" + perSecond(a.Sends.Messages) + ")"
		}
		out.Rows = append(out.Rows, row)
	}
	return out
}

func or(text, otherwise string) string {
	if text == "" {
		return otherwise
	}
	return text
}

func activity(a split.Activity, most int) string {
	switch {
	case a.Does == nil:
		return unknown
	case !*a.Does:
		return "-"
	case len(a.Names) == 0:
		return "yes: " + unknown
	}
	var names []string
	for _, name := range a.Names[:min(len(a.Names), most)] {
		names = append(names, or(name, "(default)"))
	}
	separator := ", "
	if a.Inferred {
		separator = " or "
	}
	if more := a.More + len(a.Names) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	return strings.Join(names, separator)
}

func applications(out io.Writer, p *split.Plan) error {
	v := applicationsOf(p, mostApplications, mostNames)
	if v == nil || len(v.Rows) == 0 { // a note has the reason
		return nil
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\nAPPLICATION\tUSER\tADDRESS\tVHOST\tCONNECTIONS\tCONSUMES\tPOLLS\tPUBLISHES TO\tCALLS\tAFTERWARDS")
	for _, r := range v.Rows {
		cells := []string{r.Name, r.User, r.Address, r.VHost, fmt.Sprint(r.Connections), r.Consumes, r.Polls, r.PublishesTo, r.Calls}
		for _, cell := range cells {
			fmt.Fprint(w, printable.Line(cell), "\t")
		}
		fmt.Fprintln(w, printable.Line(r.Afterwards))
	}
	if v.More > 0 {
		fmt.Fprintf(w, "and %d more; --output json and --html list up to %d\n", v.More, split.MostApplications)
	}
	fmt.Fprintln(w, `"?" is what the broker does not report, such as the exchanges that a connection publishes to.`)
	return w.Flush()
}
