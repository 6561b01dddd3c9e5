package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/move/split"
)

// loadView answers whether the split helps. Without a sample it has only the Answer.
type loadView struct {
	Answer   string
	Caveats  []string
	Clusters []clusterLoadView
	Paths    []way
}

type clusterLoadView struct{ Name, Today, After, Sends, Receives, FromOthers string }

// gain is the expected gain of a plan in one or two sentences.
func gain(p *split.Plan) string {
	switch {
	case !p.Live:
		return "The gain is unknown: an export shows no load. To estimate it, run warren plan --management."
	case p.Load == nil:
		return "The gain is unknown: this plan has no sample of the traffic. To estimate it, run warren plan --management."
	case p.Load.Forecast == nil:
		return "The gain is unknown: " + p.Load.Unknown + "."
	}

	f := p.Load.Forecast
	if dependsOnUnknown(f) {
		return fmt.Sprintf("Estimated gain: %.2f to %.2f times the capacity of the source. In the best case, %s of the messages will cross clusters.",
			f.LowestGain, f.Gain, percent(f.Crossing))
	}
	return fmt.Sprintf("Estimated gain: %.2f times the capacity of the source. %s of the messages will cross clusters.",
		f.Gain, percent(f.Crossing))
}

// dependsOnUnknown reports whether unknown publishers change the gain in its two decimals.
func dependsOnUnknown(f *split.Forecast) bool { return f.Gain-f.LowestGain >= 0.01 }

func percent(share float64) string {
	if share > 1e-9 && share < 0.01 {
		return "<1%"
	}
	return fmt.Sprintf("%.0f%%", 100*share)
}

func perSecond(rate float64) string { return numbers.Scaled(rate) + "/s" }

// Caveats are sentences on what the gain of a plan is based on.
func Caveats(p *split.Plan) []string {
	if p.Load == nil || p.Load.Forecast == nil {
		return nil
	}

	f := p.Load.Forecast
	caveats := []string{fmt.Sprintf("The sample had %s messages per second for %.0f s. The estimate assumes that each target is as large "+
		"as the source, and that each application connects as the plan lists it.", numbers.Scaled(f.Rate), f.SampleSeconds)}
	if f.Inferred > 0 {
		caveats = append(caveats, "The publishers of "+percent(f.Inferred)+" of the messages are inferred from rates.")
	}
	if f.Unattributed > 0 {
		caveats = append(caveats, "The publishers of "+percent(f.Unattributed)+" of the messages are unknown. "+
			"warren plan --prometheus identifies them, unless their connections are short.")
	}
	if dependsOnUnknown(f) {
		caveats = append(caveats, "The higher gain needs each of them on the cluster of its queues; the lower one has them all on one cluster.")
	}
	return slices.Concat(caveats, f.Gaps)
}

func loadOf(p *split.Plan) loadView {
	v := loadView{Answer: gain(p), Caveats: Caveats(p)}
	if p.Load == nil || p.Load.Forecast == nil {
		return v
	}
	if p.Totals.Retyped > 0 {
		v.Answer += " " + split.ConversionCaveat
	}

	clusters := p.Load.Forecast.Clusters
	middle := func(i int) float64 { return 100 * (float64(i) + 0.5) / float64(len(clusters)) }
	sent := map[int]float64{}
	received := map[int]float64{}
	crossed := map[int]float64{}
	for from, cluster := range clusters {
		for to, rate := range cluster.Sends[:min(len(cluster.Sends), len(clusters))] {
			if rate == 0 {
				continue
			}

			sent[from] += rate
			received[to] += rate
			colour := "l1"
			if from != to {
				crossed[to] += rate
				colour = "stop"
			}
			v.Paths = append(v.Paths, way{
				Name: cluster.Name + " to " + clusters[to].Name, Count: perSecond(rate), Colour: colour,
				Width: max(1, lane*rate/p.Load.Forecast.Rate),
				Path:  fmt.Sprintf("M0 %.1fC40 %.1f 60 %.1f 100 %.1f", middle(from), middle(from), middle(to), middle(to)),
			})
		}
	}

	for i, cluster := range clusters {
		v.Clusters = append(v.Clusters, clusterLoadView{
			Name: cluster.Name, Today: percent(cluster.Today), After: percent(cluster.After),
			Sends: perSecond(sent[i]), Receives: perSecond(received[i]), FromOthers: perSecond(crossed[i]),
		})
	}
	return v
}

func load(out io.Writer, p *split.Plan) error {
	v := loadOf(p)
	paragraph := func(text string) {
		for _, line := range wrap(printable.Line(text), textWidth) {
			fmt.Fprintln(out, line)
		}
	}
	paragraph(v.Answer)

	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	if len(v.Clusters) > 0 {
		fmt.Fprintln(table, "\nCLUSTER\tSHARE OF LOAD\tWITH CROSSINGS\tMESSAGES\tFROM OTHER CLUSTERS")
	}
	for _, c := range v.Clusters {
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", printable.Line(c.Name), c.Today, c.After, c.Receives, c.FromOthers)
	}
	if err := table.Flush(); err != nil {
		return err
	}

	for _, caveat := range v.Caveats {
		paragraph(caveat)
	}
	_, err := fmt.Fprintln(out)
	return err
}

// destination is where an application should connect after the split.
func destination(a split.Application) string {
	place := or(strings.Join(a.Afterwards, ", "), a.Recommended)
	switch {
	case place == "" && a.Anywhere:
		return "any cluster; best that of its queues"
	case place == "":
		return unknown
	}

	if len(a.Services) > 0 {
		place += ": Service " + strings.Join(a.Services, ", ")
	}
	if a.Recommended != "" && a.Sends != nil && a.Sends.Estimated {
		place += " (estimate)"
	}
	return place
}
