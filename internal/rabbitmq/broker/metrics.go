package broker

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
)

// Metrics is a page of a node's Prometheus endpoint.
type Metrics struct {
	// lines has the text after the name, for each name of a series.
	lines map[string][]string
}

// point is one line of a page. Its value is NaN if the line is malformed, or has no number that a counter or a gauge of RabbitMQ can have.
type point struct {
	labels map[string]string
	value  float64
}

// ParseMetrics reads /metrics, /metrics/per-object or /metrics/detailed in the Prometheus text format.
// A malformed line makes only its own series unknown. A page that has only malformed lines is an error.
func ParseMetrics(page []byte) (Metrics, error) {
	m, valid := Metrics{lines: map[string][]string{}}, false
	for line := range strings.Lines(string(page)) {
		name, rest := cutName(line)
		if line == "\n" || line[0] == '#' {
			continue
		}
		if short, detailed := strings.CutPrefix(name, "rabbitmq_detailed_"); detailed {
			name = "rabbitmq_" + short
		}
		m.lines[name], valid = append(m.lines[name], rest), valid || !math.IsNaN(parsePoint(rest).value)
	}
	if len(m.lines) > 0 && !valid {
		return Metrics{}, errors.New("the response is not in the Prometheus text format")
	}
	return m, nil
}

func cutName(line string) (name, rest string) {
	end := strings.IndexAny(line, "{ \n")
	if end < 0 {
		return line, ""
	}
	return line[:end], line[end:]
}

// parsePoint reads what follows the name: optional labels, the value, an optional timestamp and the end of the line.
func parsePoint(text string) point {
	p := point{labels: map[string]string{}, value: math.NaN()}
	text, open := strings.CutPrefix(text, "{")
	for open && !strings.HasPrefix(text, "}") {
		name, rest, _ := strings.Cut(text, "=")
		quoted, err := strconv.QuotedPrefix(rest)
		if err != nil {
			return p
		}
		p.labels[name], _ = strconv.Unquote(strings.Clone(quoted)) // a label that is kept must not retain the page
		text = strings.TrimLeft(rest[len(quoted):], ", ")
	}
	if fields := strings.Fields(strings.TrimPrefix(text, "}")); len(fields) > 0 && strings.HasSuffix(text, "\n") {
		if value, err := strconv.ParseFloat(fields[0], 64); err == nil && value >= 0 && value < math.MaxInt64 {
			p.value = value
		}
	}
	return p
}

// points returns the lines that a selector matches.
func (m Metrics) points(selector string) (points []point) {
	name, labels := cutName(selector)
	wanted := parsePoint(labels).labels
	for _, line := range m.lines[name] {
		p, matches := parsePoint(line), true
		for label, want := range wanted {
			matches = matches && (p.labels[label] == want || (want == "*" && p.labels[label] != ""))
		}
		if matches {
			points = append(points, p)
		}
	}
	return points
}

// Value returns the value with this key in the table of series. It is nil if the page does not report it.
func (m Metrics) Value(key string) *float64 {
	s := seriesTable[key]
	var all []point
	for _, selector := range s.selectors {
		points := m.points(selector)
		if s.fold == lowestConsumed {
			points = m.consumed(points)
		}
		if s.fold == sumOfAll {
			all = append(all, points...)
		} else if value := s.fold.apply(points); value != nil {
			return value
		}
	}
	return s.fold.apply(all)
}

func (f fold) apply(points []point) (result *float64) {
	for _, p := range points {
		switch unknown := math.IsNaN(p.value); {
		case unknown && (f == sum || f == sumOfAll):
			return nil
		case unknown:
		case result == nil:
			result = &p.value
		case f == highest:
			*result = max(*result, p.value)
		case f == lowestConsumed:
			*result = min(*result, p.value)
		default:
			*result += p.value
		}
	}
	return result
}

// consumed removes the queues that have no consumers.
func (m Metrics) consumed(points []point) []point {
	idle := map[[2]string]bool{}
	for _, p := range m.points(consumersSeries) {
		idle[[2]string{p.labels["vhost"], p.labels["queue"]}] = p.value == 0
	}
	return slices.DeleteFunc(points, func(p point) bool { return idle[[2]string{p.labels["vhost"], p.labels["queue"]}] })
}

// Node is the name of the RabbitMQ node that served the page, or "" if the page does not report it.
func (m Metrics) Node() string {
	for _, p := range m.points(identitySeries) {
		return p.labels["rabbitmq_node"]
	}
	return ""
}

func (m Metrics) sentToPeers() (sent map[string]int64) {
	for _, p := range m.points(peersSeries) {
		if math.IsNaN(p.value) {
			return nil
		}
		if sent == nil {
			sent = map[string]int64{}
		}
		sent[p.labels["peer"]] += int64(p.value)
	}
	return sent
}

func (m Metrics) flag(key string) *bool {
	if value := m.Value(key); value != nil {
		return new(*value != 0)
	}
	return nil
}

func whole[T int | int64](m Metrics, key string) *T {
	if value := m.Value(key); value != nil {
		return new(T(*value))
	}
	return nil
}
