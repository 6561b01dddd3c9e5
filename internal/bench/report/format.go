package report

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/warren-mq/warren/internal/base/numbers"
	"github.com/warren-mq/warren/internal/bench"
)

// space does not break: a number stays with its unit.
const space = "\u00a0"

// none is written where nobody measured.
const none = "–"

// rate is "61.2k msg/s".
func rate(v float64, unit string) string {
	return numbers.Scaled(v) + space + strings.NewReplacer("messages", "msg", "connections", "conn").Replace(unit)
}

// latency is "8.1 ms".
func latency(seconds float64) string {
	switch {
	case seconds >= 0.9995:
		return numbers.Three(seconds) + space + "s"
	case seconds >= 0.0009995:
		return numbers.Three(seconds*1e3) + space + "ms"
	case seconds == 0:
		return "0" + space + "ms"
	}
	return numbers.Three(seconds*1e6) + space + "µs"
}

// percent is with one digit after the point, or three significant ones: "0.7 %", "85.5 %", "103 %".
func percent(ratio float64) string {
	if v := math.Abs(100 * ratio); v < 100 {
		return strings.TrimSuffix(strconv.FormatFloat(100*ratio, 'f', 1, 64), ".0") + space + "%"
	}
	return numbers.Three(100*ratio) + space + "%"
}

// change is "+2.1 %".
func change(ratio float64) string {
	if math.Abs(ratio) < 0.0005 {
		return "±0" + space + "%"
	}
	return strings.Replace(fmt.Sprintf("%+.1f"+space+"%%", 100*ratio), "-", "−", 1)
}

func optional(v *float64, write func(float64) string) string {
	if v == nil {
		return none
	}
	return write(*v)
}

// quantile of a distribution; a refused one says why.
func quantile(q *bench.Quantiles, name string, v *float64) string {
	switch {
	case q == nil:
		return none
	case v != nil:
		return latency(*v)
	}
	for _, refused := range q.Insufficient {
		if refused == name {
			return "insufficient samples"
		}
	}
	return none
}

// spread is "61.2k msg/s ± 0.3 %", or without runs a dash.
func spread(s *bench.Spread, write func(float64) string) string {
	if s == nil {
		return none
	}
	text := write(s.Median)
	if s.Runs > 1 && s.Median > 0 {
		text += " ±" + space + percent(s.MAD/s.Median)
	}
	return text
}

// evidence writes a value of a row of a verdict in the unit of the row.
func evidence(v float64, unit string) string {
	switch unit {
	case "ratio":
		return percent(v)
	case "s":
		return latency(v)
	case "":
		return numbers.Three(v)
	}
	return numbers.Scaled(v) + space + unit
}
