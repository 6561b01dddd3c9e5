package page

import (
	"cmp"
	"fmt"
	"io"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/base/printable"
	"github.com/warren-mq/warren/internal/move/split"
)

// splitTraffic writes what the operator has measured.
func splitTraffic(out io.Writer, traffic *v1alpha1.SplitTrafficStatus) {
	if traffic == nil {
		return
	}

	// From the first cutover on, measurements take the place of the forecast.
	if traffic.Forecast != nil && len(traffic.Cutovers) == 0 {
		splitForecast(out, traffic.Forecast)
	}
	for _, c := range traffic.Cutovers {
		splitCutover(out, c)
	}

	splitCrossings(out, traffic)
	for _, queue := range traffic.Unconsumed {
		fmt.Fprintf(out, "\nWarning: %s\n", printable.Line(queue))
	}
}

func splitCrossings(out io.Writer, traffic *v1alpha1.SplitTrafficStatus) {
	total := 0.0
	for _, c := range traffic.Crossings {
		total += c.Rate
		publisher := cmp.Or(c.Publisher, "an unknown publisher")
		if c.Estimated {
			publisher = "probably " + publisher
		}
		crossing := fmt.Sprintf("%s from %s on %s to %s on %s", messageRate(&c.Rate), publisher, c.From, c.Queues, c.To)
		fmt.Fprintf(out, "\nCrossing: %s\n  Remedy: %s\n", printable.Line(crossing), printable.Line(c.Remedy))
	}

	measured := traffic.CrossingsReadAt != nil
	switch {
	case len(traffic.Crossings) > 1:
		// The status has only the heaviest crossings.
		fmt.Fprintf(out, "\nIn total, at least %s messages per second cross clusters.\n", numbers.Scaled(total))
	case len(traffic.Crossings) == 0 && measured:
		fmt.Fprintf(out, "\nWarren has counted no crossing of %g/s or more between the clusters.\n", split.LeastCrossing)
	}
}

func splitForecast(out io.Writer, f *v1alpha1.SplitForecast) {
	gain := fmt.Sprintf("%.2f", f.Gain)
	crossing := fmt.Sprintf("%d%% of the messages will cross clusters.", f.CrossingPercent)
	if f.LowestGain < f.Gain {
		gain = fmt.Sprintf("%.2f to %s", f.LowestGain, gain)
		crossing = fmt.Sprintf("Some publishers are unknown, so the share of the messages that will cross clusters is unknown too: "+
			"%d%% in the best case.", f.CrossingPercent)
	}
	fmt.Fprintf(out, "\nEstimated gain: %s times the capacity of the source. %s\n", gain, crossing)

	rows := [][]string{{"PUBLISHER", "SHOULD USE"}}
	for _, p := range f.Publishers {
		rows = append(rows, []string{p.Application, p.Use})
	}
	section(out, rows)
	if len(f.Publishers) > 0 {
		fmt.Fprintln(out, "The queues of a publisher can be inferred from message rates, so check them before you change its address.")
	}
}

func splitCutover(out io.Writer, c v1alpha1.CutoverTraffic) {
	rows := [][]string{{fmt.Sprintf("TRAFFIC OF %s (%d/%d resumed)", c.Class, c.Resumed, c.Steady), "BEFORE", "AFTER", "STATE"}}
	for _, f := range c.Flows {
		rows = append(rows, []string{f.Name, messageRate(&f.Before), messageRate(f.After), string(f.State)})
	}
	section(out, rows)

	if c.Unknown != "" {
		fmt.Fprintf(out, "\n%s\n", printable.Line("Class "+c.Class+": "+c.Unknown))
	}
}

func messageRate(rate *float64) string {
	if rate == nil {
		return "?"
	}
	return numbers.Scaled(*rate) + "/s"
}
