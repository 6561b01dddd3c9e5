package convert

import (
	"fmt"
	"regexp"
	"strings"
)

// line is a setting of rabbitmq.conf, and the field that it comes from.
type line struct {
	key, value string
	from       *node
}

var (
	confLine = regexp.MustCompile(`^([A-Za-z0-9_]+(?:\.(?:[A-Za-z0-9_$@-]|\\.)+)*)\s*=\s*([^=\s#].*)$`)
	// quotedValue and an optional comment.
	quotedValue = regexp.MustCompile(`^('[^']*')\s*(#.*)?$`)
	// confStart is how a rabbitmq.conf begins, and no YAML does.
	confStart = regexp.MustCompile(`^(\s*#.*\n|\s)*[A-Za-z0-9_][\w.\\$@-]*[ \t]*=`)

	blockStart = regexp.MustCompile(`\{\{-?\s*(if|range|with|define)\b`)
	blockEnd   = regexp.MustCompile(`\{\{-?\s*end\b`)
)

// IsConf reports whether a text is in the format of rabbitmq.conf.
func IsConf(text []byte) bool { return confStart.Match(text) }

// textLine is a line that is neither empty nor a comment.
type textLine struct {
	number int
	text   string
}

func (l textLine) name() string { return fmt.Sprintf("line %d", l.number) }

// splitLines takes the text of a field apart. The caller adds a part for each line.
func (c *conversion) splitLines(n *node) (out []textLine) {
	if n.set() && n.text() == "" {
		c.note(Blocker, n, "it must be a string")
	}
	for i, text := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(n.text()), "\n") {
		if text = strings.TrimSpace(text); text != "" && !strings.HasPrefix(text, "#") {
			out = append(out, textLine{i + 1, text})
		}
	}
	if n != nil {
		n.value = nil
	}
	return out
}

// readConf collects the lines of a rabbitmq.conf. A malformed line is named by its number only: it may be part of a password.
func (c *conversion) readConf(n *node) {
	c.readTemplate(n, func(line *node) { c.note(NotCarried, line, noHelm) })
}

// readTemplate is readConf with another way to account for the lines that have a Helm template or depend on one.
func (c *conversion) readTemplate(n *node, templated func(line *node)) {
	depth := 0
	for _, l := range c.splitLines(n) {
		match := confLine.FindStringSubmatch(l.text)
		name := l.name()
		if match != nil {
			name = match[1]
		}
		part := n.part(name, l.text)
		switch {
		case c.templated(part) || depth > 0:
			depth += len(blockStart.FindAllString(l.text, -1)) - len(blockEnd.FindAllString(l.text, -1))
			templated(part)
		case match == nil:
			c.note(NotCarried, part, "it is not of the form key = value")
		default:
			c.addLine(match[1], withoutComment(match[2]), part)
		}
	}
}

func withoutComment(value string) string {
	if match := quotedValue.FindStringSubmatch(value); match != nil {
		return match[1]
	}
	value, _, _ = strings.Cut(value, "#")
	return strings.TrimSpace(value)
}

func (c *conversion) addLine(key, value string, from *node) {
	c.lines = append(c.lines, line{key, value, from})
}

// setting adds the line that a value of a chart stands for, if the value is set.
func (c *conversion) setting(key string, n *node) {
	if c.templated(n) {
		c.note(NotCarried, n, noHelm)
	} else if n.text() != "" {
		c.addLine(key, n.text(), n)
	}
}

// settingOr is setting with the chart's default.
func (c *conversion) settingOr(key string, n *node, byDefault string) {
	if n.text() == "" {
		c.addLine(key, byDefault, c.implied("default "+key))
	}
	c.setting(key, n)
}

// plain is the value without the quotes that protect a #.
func (l line) plain() string {
	if quotedValue.MatchString(l.value) {
		return strings.Trim(l.value, "'")
	}
	return l.value
}

// takeLine removes the line with a key, and returns it; the zero line if there is none.
func (c *conversion) takeLine(key string) line {
	for i, l := range c.lines {
		if l.key == key {
			c.lines = append(c.lines[:i], c.lines[i+1:]...)
			return l
		}
	}
	return line{}
}

// dropOverridden keeps the last line of each key, as RabbitMQ does.
func (c *conversion) dropOverridden() {
	last := map[string]int{}
	for i, l := range c.lines {
		last[l.key] = i
	}
	var kept []line
	for i, l := range c.lines {
		if last[l.key] == i {
			kept = append(kept, l)
		} else {
			c.note(Redundant, l.from, "a later line overrides it")
		}
	}
	c.lines = kept
}
