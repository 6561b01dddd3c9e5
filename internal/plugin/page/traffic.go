package page

import (
	"cmp"
	"fmt"
	"io"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/base/printable"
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

	for _, c := range traffic.Crossings {
		publisher := cmp.Or(c.Publisher, "an unknown publisher")
		if c.Estimated {
			publisher = "probably " + publisher
		}
		crossing := fmt.Sprintf("%s from %s on %s to %s on %s", messageRate(&c.Rate), publisher, c.From, c.Queues, c.To)
		fmt.Fprintf(out, "\nCrossing: %s\n  Remedy: %s\n", printable.Line(crossing), printable.Line(c.Remedy))
	}
	for _, queue := range traffic.Unconsumed {
		fmt.Fprintf(out, "\nWarning: %s\n", printable.Line(queue))
	}
}

func splitForecast(out io.Writer, f *v1alpha1.SplitForecast) {
	gain := fmt.Sprintf("%.2f", f.Gain)
	if f.LowestGain < f.Gain {
		gain = fmt.Sprintf("%.2f to %s", f.LowestGain, gain)
	}
	fmt.Fprintf(out, "\nEstimated gain: %s times the capacity of the source. %d%% of the messages will cross clusters.\n", gain, f.CrossingPercent)

	rows := [][]string{{"PUBLISHER", "SHOULD USE"}}
	for _, p := range f.Publishers {
		rows = append(rows, []string{p.Application, p.Use})
	}
	section(out, rows)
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
