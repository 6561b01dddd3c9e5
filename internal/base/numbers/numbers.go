// Package numbers converts numbers, and writes them for people. It is pure.
package numbers

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// Brief writes a number in few digits, for columns: "950", "9.8k", "61k", "1.2M".
func Brief(n float64) string {
	for _, unit := range []struct {
		size float64
		name string
	}{{1e6, "M"}, {1e3, "k"}} {
		switch v := n / unit.size; {
		case v >= 9.95:
			return fmt.Sprintf("%.0f%s", v, unit.name)
		case v >= 0.9995:
			return fmt.Sprintf("%.1f%s", v, unit.name)
		}
	}
	return fmt.Sprintf("%.0f", n)
}

// Three writes a number with three significant digits, and without an exponent.
func Three(v float64) string {
	if v == 0 {
		return "0"
	}
	digits := 2 - int(math.Floor(math.Log10(math.Abs(v))))
	text := strconv.FormatFloat(v, 'f', max(digits, 0), 64)
	if strings.Contains(text, ".") {
		text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text
}

// Scaled writes three significant digits and a prefix of 1000: "61.2k".
func Scaled(v float64) string {
	for _, unit := range []struct {
		size float64
		name string
	}{{1e9, "G"}, {1e6, "M"}, {1e3, "k"}} {
		if math.Abs(v) >= unit.size*0.9995 {
			return Three(v/unit.size) + unit.name
		}
	}
	return Three(v)
}
